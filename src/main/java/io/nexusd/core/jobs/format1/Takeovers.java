package io.nexusd.core.jobs.format1;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The ended processes of older releases whose jobs were taken over, each with the last row of its data directory that is covered. The next
 * process of such a directory asks for it. Does no I/O. Not thread-safe.
 */
final class Takeovers {
    private static final int ENTRY_BYTES = 160;

    private final JobDisk disk;
    private final Map<String, Long> throughByOwner = new LinkedHashMap<>();

    Takeovers(JobDisk disk) {
        this.disk = disk;
    }

    void restore(Row row) {
        throughByOwner.put(row.key(), RowStates.decode(row.state()));
    }

    void add(String owner, long through) {
        if (through > throughByOwner.getOrDefault(owner, 0L)) {
            throughByOwner.put(owner, through);
            disk.put(Table.TAKEOVERS, owner, 0, RowStates.encode(through), null);
        }
    }

    /** All that was taken from these processes of one directory. */
    Wire.Succeeded.Builder takenFrom(List<String> owners) {
        return Wire.Succeeded.newBuilder()
                .setThrough(through(owners.stream()))
                .setOwnThrough(through(owners.stream().map(Takeovers::ownRowsOf)));
    }

    private long through(Stream<String> owners) {
        return owners.mapToLong(owner -> throughByOwner.getOrDefault(owner, 0L))
                .max()
                .orElse(0);
    }

    /** Names the entry for the rows that a process has written itself, while it had not yet loaded all earlier ones. */
    private static String ownRowsOf(String process) {
        String name = "own-" + process;
        return name.substring(0, Math.min(name.length(), NodeId.MAX_LENGTH));
    }

    long bytes() {
        return (long) ENTRY_BYTES * throughByOwner.size();
    }
}
