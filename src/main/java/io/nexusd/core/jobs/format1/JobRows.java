package io.nexusd.core.jobs.format1;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.proto.jobs.StoredReplica;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Reads the rows of jobs of format 1. Does no I/O.
 *
 * <p>The state of a row is empty for a new job. Otherwise it has, in big-endian order, the deliveries (8 bytes), and optionally a kind (1 byte),
 * the time of the failure or the due time in ms (8 bytes), and the error in UTF-8. The kind is 1 for a failed job, and 2 for a job with a lease,
 * whose holder and duration precede the error as 24 hexadecimal digits.
 */
final class JobRows {
    /** The number of a row has the generation of its process above these bits. */
    static final int COUNTER_BITS = 40;

    private static final byte FAILED = 1;
    private static final byte LEASED = 2;
    private static final int HOLDER_DIGITS = 16;
    private static final int LEASE_DIGITS = 24;
    private static final int FIXED_BYTES = 2 * Long.BYTES + 1;

    /** The row of an ordered job has the same number each time it is written, so this header identifies the write. */
    private static final String SPILL_COUNT = "nexusd-spill-count";

    private final JobDisk disk;
    private final MeshClock clock;

    JobRows(JobDisk disk, MeshClock clock) {
        this.disk = disk;
        this.clock = clock;
    }

    /** The job in a row that has a message. */
    JobCopy job(String group, Bytes state, Row row) {
        Envelope message = row.message().orElseThrow();
        return RowStates.job(
                group,
                message.headers().containsKey(SPILL_COUNT)
                        ? message.without(SPILL_COUNT).sentBy(message.sender())
                        : message,
                status(state));
    }

    /** The job in the replica of a job that its owner had in memory. */
    JobCopy replica(Row row) {
        StoredReplica state = RowStates.parse(row, StoredReplica.parser());
        return job(state.getGroup(), Bytes.wrap(state.getStatus().toByteArray()), row);
    }

    /** What tells a row from another row with its number. */
    static long stamp(Table table, Envelope message) {
        return table == Table.ORDERED_JOBS
                ? Long.parseLong(message.headers().getOrDefault(SPILL_COUNT, "0"))
                : message.number();
    }

    private JobStatus status(Bytes state) {
        int deliveries = (int) RowStates.decode(state);
        if (state.size() < FIXED_BYTES) {
            return JobStatus.due(deliveries, 0, "", 0);
        }
        ByteBuffer in = ByteBuffer.wrap(state.array(), state.offset() + Long.BYTES, state.size() - Long.BYTES);
        byte kind = in.get();
        long offsetMs = in.getLong() - disk.rowMs();
        String error = state.slice(FIXED_BYTES, state.size()).toUtf8String();
        if (kind == LEASED) {
            return JobStatus.due(deliveries, offsetMs, error.substring(LEASE_DIGITS), clock.nowNs())
                    .with(new JobStatus.Lease(
                            HexFormat.fromHexDigitsToLong(error, 0, HOLDER_DIGITS),
                            HexFormat.fromHexDigits(error, HOLDER_DIGITS, LEASE_DIGITS)));
        }
        return kind == FAILED
                ? JobStatus.failed(deliveries, -offsetMs, error, clock.nowNs())
                : JobStatus.due(deliveries, offsetMs, error, clock.nowNs());
    }
}
