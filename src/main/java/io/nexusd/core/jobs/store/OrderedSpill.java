package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.model.JobCopy;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.notes.Wire.Capability;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Moves the ordered jobs for which their holder has no room to its disk. Every ordered job enters the memory first, whether it is new, moved
 * or from a lost volume. Does no I/O. Not thread-safe.
 */
public final class OrderedSpill implements RowVisitor {
    /** Publishers wait while this many pages do. */
    private static final int MAX_PAGES = 4;

    private static final int PROBE_BYTES = 32 * 1024;

    private final JobParts parts;
    private final JobStore store;
    private final Room room;
    private final Horizons horizons;
    /** The jobs that had no room when they came, with their sizes. Less than a page stays, so that workers can catch up with a publisher. */
    private final Map<Job, Integer> surplus = new LinkedHashMap<>();
    /** Those that are written next, by order number. They belong to one run. */
    private final NavigableMap<Long, Job> batch = new TreeMap<>();

    private RunId run;
    private long surplusBytes;
    /** The batch has no number up to this one that a row has too. */
    private long probedThrough;
    /** Whether no hint is open that would delete a new replica under the number of an earlier one. Null before the probes end. */
    private BooleanSupplier areHintsApplied;

    private boolean isReading;
    private boolean isSupported;
    private boolean isShedding;

    public OrderedSpill(JobParts parts, Room room) {
        this.parts = parts;
        this.room = room;
        store = parts.store();
        horizons = store.horizons();
        store.keyQueues().onJoined(this::onJoined);
    }

    /** Whether this node can store ordered jobs alone, and each possible holder would fetch them. */
    public boolean isOn() {
        return isSupported && room.spills() && !parts.disk().isFailing();
    }

    /** To be called when the members have changed, and about once a second. */
    public void review() {
        NotePeers peers = parts.peers();
        isSupported = parts.disk().isOn()
                && !peers.placement().isSidecar(peers.self())
                && peers.placement().jobOwners(Capability.JOB_STATUS).stream()
                        .allMatch(member -> peers.has(member, Capability.ORDERED_SPILL));
    }

    /** Whether further ordered jobs have to wait for the disk. */
    public boolean isCongested() {
        return surplusBytes >= (long) MAX_PAGES * room.pageBytes()
                || (!(batch.isEmpty() && store.stowing().isEmpty()) && !room.hasMemory(room.pageBytes()));
    }

    /** Whether a job that has just been added is about to leave the memory. */
    public boolean isSurplus(Job job) {
        return surplus.containsKey(job);
    }

    /** Adds a job that a visitor takes from {@link Table#ORDERED_JOBS}. */
    public void load(JobCopy job) {
        store.load(SpillStamp.remove(job), 0);
    }

    private void onJoined(Job job) {
        Horizon horizon = horizons.get(job.id.group());
        if (isOn() && (horizon == null || !horizon.isFetching(job.order)) && lacksRoom(job)) {
            add(job);
        }
    }

    private void add(Job job) {
        if (surplus.putIfAbsent(job, Job.bytes(job.message)) == null) {
            surplusBytes += Job.bytes(job.message);
        }
    }

    /** Spills a job although ordered jobs may be within their limit. */
    void shed(Job job) {
        isShedding = true;
        add(job);
    }

    private boolean lacksRoom(Job job) {
        Group group = parts.groups().get(job.id.group());
        return group != null
                && (horizons.hides(job)
                        || !room.reserveKeyed(group, 0, true)
                        || !room.hasMemory(2L * MAX_PAGES * room.pageBytes())
                        || room.isKeyFull(group, job.order.key()));
    }

    /** Takes the next step for the names that this node {@code holds}; returns whether work remains. */
    public boolean advance(Predicate<String> holds) {
        if (batch.isEmpty() && !isReading && !surplus.isEmpty() && surplusBytes >= room.pageBytes()) {
            collect();
        }
        isShedding &= !batch.isEmpty();
        if (batch.isEmpty() || isReading) {
            return isReading;
        }
        Long unprobed = store.spilled(run) == 0 ? null : batch.higherKey(probedThrough);
        if (!isOn() || !holds.test(SharedFilter.nameOf(run.group()))) {
            batch.clear();
        } else if (unprobed != null) {
            isReading = true;
            store.visit(run, unprobed - 1, this);
        } else {
            areHintsApplied = areHintsApplied == null ? store.spill().listener().watchRemovals() : areHintsApplied;
            if (areHintsApplied.getAsBoolean()) {
                batch.values().forEach(this::write);
                batch.clear();
            } else if (isShedding && store.replicator().node().isEmpty()) {
                store.spill().listener().expedite();
            }
        }
        return true;
    }

    private void collect() {
        run = RunId.own(
                Table.ORDERED_JOBS, surplus.keySet().iterator().next().id.group());
        probedThrough = Horizon.UNKNOWN;
        areHintsApplied = null;
        for (Iterator<Map.Entry<Job, Integer>> all = surplus.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Job, Integer> next = all.next();
            Job job = next.getKey();
            if (job.state == Job.State.UNCONFIRMED || job.state == Job.State.UNCERTAIN) {
                return;
            }
            if (job.id.group().equals(run.group())) {
                surplusBytes -= next.getValue();
                batch.put(job.order.number(), job);
                all.remove();
            }
        }
    }

    private void write(Job job) {
        if ((job.state == Job.State.BLOCKED || job.state == Job.State.WAITING)
                && job.order.number() > Horizon.UNKNOWN
                && (isShedding || lacksRoom(job))) {
            horizons.obtain(run.group()).onSpilled(job.order);
            horizons.noteRows(run.group());
            room.stow(job);
        }
    }

    /** A job whose number has a row stays in memory: it is a second copy, or two holders have chosen the same number. */
    @Override
    public boolean take(JobCopy job, long row) {
        batch.remove(row);
        return false;
    }

    @Override
    public int pageBytes(int maxBytes) {
        return Math.min(maxBytes, PROBE_BYTES);
    }

    @Override
    public void onPage(long lastRow) {
        isReading = false;
        probedThrough = lastRow == 0 ? Horizon.END : Math.max(probedThrough, lastRow);
    }
}
