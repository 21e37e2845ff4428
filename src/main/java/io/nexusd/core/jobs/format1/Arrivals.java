package io.nexusd.core.jobs.format1;

import io.nexusd.core.jobs.dispatch.Attempts;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.JobCopy;
import java.util.Collection;

/** Turns jobs of older releases into new jobs of this node. Does no I/O. Not thread-safe. */
final class Arrivals {
    private final JobParts parts;
    private final JobStore store;
    private final Room room;
    private final Attempts attempts;

    Arrivals(JobParts parts, Room room, Attempts attempts) {
        this.parts = parts;
        store = parts.store();
        this.room = room;
        this.attempts = attempts;
    }

    /** Adds a job, or merges its status if this node has it. If it {@code mayRun}, the workers are asked for it as far as the memory allows. */
    void add(JobCopy job, boolean mayRun) {
        Job known = store.get(job.id());
        Group group = parts.groups().obtain(job.group(), parts.peers().clock().next(), 0);
        if (known != null) {
            attempts.merge(known, job.status());
        } else if (job.status().hasLease() || (mayRun && (!room.spills() || room.hasRoomToAsk()))) {
            store.admit(job, JobStore.Entry.UNCERTAIN, false);
            store.segments().inquire();
        } else {
            store.admit(job, JobStore.Entry.AT_ONCE, room.spills() && !room.fitsInMemory(group, job));
        }
    }

    void addIds(IdTable ids) {
        ids.groups().forEach(group -> addIds(group, ids.of(group)));
    }

    /** Gives the ids versions, and so sends them to the replica or the holder. */
    void addIds(String group, Collection<IdTable.Entry> entries) {
        store.ids().putAll(group, entries.stream().filter(store.ids()::isNew).toList());
    }
}
