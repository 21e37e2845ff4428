package io.nexusd.sim;

import static io.nexusd.sim.world.Stores.field;

import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.StoreInvariants;
import io.nexusd.sim.world.Stores;

/** Checks the invariants of the job store of a daemon throughout its life, and fails the run at the first that is broken. */
final class StoreWatch {
    /** A check takes time in proportion to the jobs, so a large store is checked less often. */
    private static final int JOBS_PER_CALL = 200;

    private final Simulation sim;
    private final Daemon daemon;

    private long checkedVersion;
    private long credit;

    StoreWatch(Simulation sim, Daemon daemon) {
        this.sim = sim;
        this.daemon = daemon;
    }

    void check() {
        JobStore store = (JobStore) Stores.of(daemon.host, "JobStore").orElseThrow();
        long version = store.memory()
                + store.lastSerial()
                + store.spilled()
                + store.queues().stream()
                        .mapToLong(queue -> 31 * queue.done() + 7 * queue.redelivered() + queue.queued())
                        .sum();
        credit += JOBS_PER_CALL;
        if (version == checkedVersion
                || credit
                        < store.all().size() + store.spilled() + store.queues().size()) {
            return;
        }
        credit = 0;
        StoreInvariants.checkMemory(store);
        if (daemon.hasDisk) {
            SegmentTable table =
                    (SegmentTable) Stores.of(daemon.host, "SegmentTable").orElseThrow();
            if ((boolean) field(field(field(table, "disk"), "disk"), "isBusy") || StoreInvariants.defersEnds(store)) {
                return;
            }
            // A copy finds damage only when it reads the rows.
            if (!sim.timeline.any(span -> span.kind == Timeline.Kind.DAMAGE, 0, sim.world.nowNs())) {
                StoreInvariants.checkRows(
                        table,
                        sim.world.disk(daemon.ip).select(StoredJobs::isJob).size());
            }
        }
        checkedVersion = version;
    }
}
