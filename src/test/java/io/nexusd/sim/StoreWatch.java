package io.nexusd.sim;

import static io.nexusd.sim.world.Stores.field;

import io.nexusd.bus.Storage;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.StoreInvariants;
import io.nexusd.sim.world.SimDisk;
import io.nexusd.sim.world.Stores;
import io.nexusd.storage.Database;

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
                + store.lastRow()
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
            if ((boolean) field(field(field(field(store, "rows"), "disk"), "disk"), "isBusy")) {
                return;
            }
            SimDisk disk = sim.world.disk(daemon.ip);
            StoreInvariants.checkRows(
                    store,
                    Database.JOB_TABLES.stream().mapToLong(disk::rows).sum(),
                    (group, row) -> disk.has(Storage.Table.JOBS, group, row));
        }
        checkedVersion = version;
    }
}
