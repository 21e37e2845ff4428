package io.nexusd.sim;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.sim.world.SimDisk;
import io.nexusd.storage.Database.Entry;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** The jobs on the disk of one machine, and the jobs that were deleted from it. Follows the rows of the disk, whatever their format. */
final class StoredJobs implements SimDisk.Observer {
    /** Every other table that has messages has jobs. */
    private static final Set<Integer> OTHER_MESSAGES =
            Set.of(Table.RETAINED.id(), Table.SESSIONS.id(), Table.SESSION_REPLICAS.id(), Table.SESSION_MIRRORS.id());

    private final Simulation sim;
    private final Map<Publication, Integer> rows = new LinkedHashMap<>();
    private final Map<Publication, Long> deletedNs = new HashMap<>();

    private int count;

    StoredJobs(Simulation sim) {
        this.sim = sim;
    }

    static boolean isJob(Entry row) {
        return row != null && row.message().length > 0 && !OTHER_MESSAGES.contains(row.table());
    }

    @Override
    public void onChange(Entry before, Entry after) {
        count += (isJob(after) ? 1 : 0) - (isJob(before) ? 1 : 0);
        Publication added = jobIn(after);
        if (added != null) {
            rows.merge(added, 1, Integer::sum);
        }
        Publication removed = jobIn(before);
        if (removed != null && rows.compute(removed, (job, count) -> count == 1 ? null : count - 1) == null) {
            deletedNs.put(removed, sim.world.nowNs());
        }
    }

    private Publication jobIn(Entry row) {
        return isJob(row) ? sim.ledger.find(StoredMessageCodec.decode(row.message(), 0, 0)) : null;
    }

    /** The rows of jobs, also of those that the ledger does not know. */
    int count() {
        return count;
    }

    Set<Publication> jobs() {
        return rows.keySet();
    }

    /** When the last row of a job was deleted; empty if the disk has never had the job, or has forgotten the deletion. */
    OptionalLong deletedNs(Publication job) {
        return deletedNs.containsKey(job) ? OptionalLong.of(deletedNs.get(job)) : OptionalLong.empty();
    }

    /** A fault has undone the changes of the disk from this moment on. */
    void forgetSince(long sinceNs) {
        deletedNs.values().removeIf(ns -> ns >= sinceNs);
    }
}
