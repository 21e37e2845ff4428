package io.nexusd.sim;

import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.world.SimDisk;
import io.nexusd.sim.world.World;
import io.nexusd.storage.Database.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The ways in which a disk fails without reporting it at the time. */
enum DiskLie {
    /** The machine returns with an earlier snapshot of its volume. */
    SNAPSHOT,
    /** The last commits before a power loss are missing from the write-ahead log. */
    CUT_LOG,
    /** An operator restores a backup while the other nodes run. */
    BACKUP,
    /** One row of a job has a wrong checksum. */
    ROW,
    /** Some adjacent rows of jobs cannot be read. */
    PAGE,
    /** Each commit takes up to two seconds. */
    SLOW_SYNC;

    private static final int ROWS_OF_PAGE = 12;

    /** Injects this fault into a running node, which may end. Returns the fault if it lasts until it is ended. */
    Optional<Fault> inject(Simulation sim, SimNode node, SplittableRandom random) {
        long nowNs = sim.world.nowNs();
        switch (this) {
            case SNAPSHOT -> node.rewindDisk(random.nextLong(nowNs));
            case CUT_LOG -> node.rewindDisk(nowNs - random.nextLong(500 * World.MS));
            case BACKUP -> node.rewindDisk(random.nextLong(nowNs)).disk().turnIntoBackup();
            case ROW, PAGE -> damage(sim, node.vanish(), random);
            case SLOW_SYNC -> {
                return Optional.of(slowDown(sim, node, Duration.ofMillis(random.nextInt(200, 2000))));
            }
        }
        return Optional.empty();
    }

    private void damage(Simulation sim, SimNode node, SplittableRandom random) {
        SimDisk disk = node.disk();
        List<Entry> jobs = disk.select(StoredJobs::isJob);
        if (!jobs.isEmpty()) {
            int first = random.nextInt(jobs.size());
            sim.note("damage a " + this + " on the disk of " + node);
            sim.copies.damage(
                    node,
                    this == ROW
                            ? () -> disk.damageRow(jobs.get(first))
                            : () -> disk.damagePage(jobs.subList(first, Math.min(jobs.size(), first + ROWS_OF_PAGE))));
        }
    }

    private static Fault slowDown(Simulation sim, SimNode node, Duration delay) {
        node.disk().setDelay(delay);
        return sim.fault(
                "slow disk of " + node,
                sim.timeline.begin(Kind.SLOW_DISK, node.ip()),
                () -> node.disk().setDelay(Duration.ZERO));
    }
}
