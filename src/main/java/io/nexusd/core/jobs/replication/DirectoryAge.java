package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.model.Bytes;
import io.nexusd.proto.jobs.StoredServer;
import java.util.concurrent.TimeUnit;

/** Whether the data directory was out of use for longer than other servers remember the ends of its jobs. Does no I/O. Not thread-safe. */
final class DirectoryAge {
    /** The key of its row among the servers. Unlike the id of the directory, that row is part of a backup. */
    static final String KEY = "last use";

    private static final long STORED_EVERY_MS = TimeUnit.HOURS.toMillis(1);
    private static final long REMEMBERED_MS = TimeUnit.NANOSECONDS.toMillis(SegmentTable.REMEMBERED_ON_DISK_NS);

    private final JobDisk disk;
    private long storedMs;
    private long unusedMs;
    private boolean isOutdated;

    DirectoryAge(JobDisk disk) {
        this.disk = disk;
    }

    void restore(Row row) {
        storedMs = RowStates.parse(row, StoredServer.parser()).getChangedAt();
        unusedMs = Math.max(0, disk.rowMs() - storedMs);
    }

    /** For how long the directory was out of use; 0 once this process has caught up. */
    long unusedMs() {
        return unusedMs;
    }

    /** The same for other servers. A directory that has never had a job says nothing about the mesh, so it passes for the oldest. */
    long statedMs() {
        return storedMs == 0 ? Long.MAX_VALUE : unusedMs;
    }

    /** Takes the same time of another server. Servers that have stopped together have forgotten nothing that the other one lacks. */
    void compareWith(long otherUnusedMs) {
        isOutdated |= unusedMs - otherUnusedMs > REMEMBERED_MS;
    }

    boolean isOutdated() {
        return isOutdated;
    }

    /** The jobs of this node may run. To be called again and again. */
    void onInUse(boolean hasJobs) {
        unusedMs = 0;
        isOutdated = false;
        if (hasJobs && disk.isOn() && Math.abs(disk.rowMs() - storedMs) >= STORED_EVERY_MS) {
            storedMs = disk.rowMs();
            disk.put(
                    Table.SERVERS,
                    KEY,
                    0,
                    Bytes.wrap(StoredServer.newBuilder()
                            .setChangedAt(storedMs)
                            .build()
                            .toByteArray()),
                    null);
        }
    }
}
