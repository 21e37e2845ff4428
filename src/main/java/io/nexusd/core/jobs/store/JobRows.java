package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The rows of jobs in the data directory. Their numbers ascend over all processes of a directory, so that one number says which of them a
 * standby has. Does no I/O. Not thread-safe.
 *
 * <p>The state of a row is empty for a new job. Otherwise it has, in big-endian order, the deliveries (8 bytes), and optionally whether
 * the job has failed (1 byte), the wall clock of that failure or of its due time in ms (8 bytes), and its error in UTF-8. Release 0.3
 * reads the deliveries only. For a job with a lease that byte is 2, and holder and duration precede the error as 24 hexadecimal digits, so that
 * release 0.4 reads a delayed job.
 */
final class JobRows {
    /** The bits below the generation of the process. */
    private static final int COUNTER_BITS = 40;

    /** The row of a delayed job has the second in which it is due, and below it a count of these bits. */
    static final int DELAYED_COUNT_BITS = 30;

    /** More rows than one commit has. A kill may leave those of a large one without their count. */
    private static final int UNCOUNTED = 1 << 20;

    private static final byte LEASED = 2;
    private static final int HOLDER_DIGITS = 16;
    private static final int LEASE_DIGITS = 24;
    private static final int FIXED_BYTES = 2 * Long.BYTES + 1;

    private final JobDisk disk;
    private final MeshClock clock;
    private long lastOfPredecessors;
    private long last;
    private long delayedCount;
    private long countOfPredecessors;
    /** What the next delayed row adds to the count besides itself. */
    private long uncounted;

    JobRows(JobDisk disk, MeshClock clock) {
        this.clock = clock;
        this.disk = disk;
    }

    /** Sets how many processes the directory has had, this one included. */
    void setGeneration(long generation) {
        lastOfPredecessors = generation << COUNTER_BITS;
        last = lastOfPredecessors;
    }

    static long generationOf(long row) {
        return row >> COUNTER_BITS;
    }

    /** No row of an earlier process is above this number. */
    long lastOfPredecessors() {
        return lastOfPredecessors;
    }

    boolean isOn() {
        return disk.isOn();
    }

    /** The highest number so far; 0 without a directory. */
    long last() {
        return last;
    }

    /** The number for a row above all others; 0 without a directory. */
    long reserve() {
        return disk.isOn() ? ++last : 0;
    }

    /** Gives a job a row above all others, in the place of the one that it may have. */
    void store(Job job) {
        if (disk.isOn()) {
            remove(job);
            job.row = ++last;
            update(job, job.status);
        }
    }

    /** Writes the row that was reserved for a job, unless that has ended. */
    void write(Job job) {
        if (job.isOpen()) {
            update(job, job.status);
        }
    }

    void update(Job job, JobStatus status) {
        if (job.row != 0) {
            disk.put(Row.ofJob(Table.JOBS, job.id.group(), job.row, state(status), job.copy()));
        }
    }

    void remove(Job job) {
        remove(job.id.group(), job.row);
    }

    void remove(String group, long row) {
        if (row != 0) {
            disk.delete(Table.JOBS, group, row, row);
        }
    }

    /** The table for a job that is not kept in memory. */
    Table tableOf(JobStatus status) {
        return status.isFailed()
                ? Table.FAILED_JOBS
                : status.delayMs(clock.nowNs()) > 0 ? Table.DELAYED_JOBS : Table.SPILLED_JOBS;
    }

    void restoreDelayedCount(Row row) {
        delayedCount = RowStates.decode(row.state());
        countOfPredecessors = delayedCount;
        uncounted = UNCOUNTED;
    }

    /** How far the earlier processes had got. */
    SpillPosition start() {
        return new SpillPosition(lastOfPredecessors, countOfPredecessors);
    }

    SpillPosition position() {
        return new SpillPosition(last, delayedCount);
    }

    /** Counts a row of a sorted table. */
    long nextCount() {
        delayedCount += uncounted;
        uncounted = 0;
        disk.put(Table.DELAYED_COUNT, "", 0, RowStates.encode(++delayedCount), null);
        return delayedCount;
    }

    private long delayedRow(JobStatus status) {
        long second = (disk.rowMs() + status.delayMs(clock.nowNs())) / 1000;
        return (second << DELAYED_COUNT_BITS) + nextCount() % (1 << DELAYED_COUNT_BITS);
    }

    /** The wall clock at the start of the second in which the delayed job of a row is due. */
    static long dueSecondMs(long row) {
        return (row >> DELAYED_COUNT_BITS) * 1000;
    }

    /** Stores a job that is not kept in memory, and returns its row. That is the last one, unless the table is sorted. */
    long spill(Table table, JobCopy job) {
        long row =
                switch (table) {
                    case DELAYED_JOBS -> delayedRow(job.status());
                    case ORDERED_JOBS -> OrderKey.of(job.message()).number();
                    default -> ++last;
                };
        disk.put(Row.ofJob(table, job.group(), row, state(job.status()), job));
        return row;
    }

    JobCopy job(Row row) {
        return job(row.key(), row.state(), row);
    }

    JobCopy job(String group, Bytes state, Row row) {
        Packed packed = Packed.of(row.message().orElseThrow());
        return new JobCopy(
                group.intern(),
                new Packed(packed.source().intern(), packed.topic(), packed.records(), 0),
                status(state),
                row.message().orElseThrow().sender().principal().intern());
    }

    Bytes state(JobStatus status) {
        if (status.phase() == JobStatus.Phase.READY && status.error().isEmpty() && !status.hasLease()) {
            return RowStates.encode(status.deliveries());
        }
        long offsetMs = status.isFailed() ? -status.failedMs(clock.nowNs()) : status.delayMs(clock.nowNs());
        String lease = status.hasLease()
                ? HexFormat.of().toHexDigits(status.lease().holder())
                        + HexFormat.of().toHexDigits(status.lease().durationMs())
                : "";
        byte[] error = (lease + status.error()).getBytes(StandardCharsets.UTF_8);
        return Bytes.wrap(ByteBuffer.allocate(FIXED_BYTES + error.length)
                .putLong(status.deliveries())
                .put(status.isFailed() ? 1 : status.hasLease() ? LEASED : 0)
                .putLong(status.isFailed() || offsetMs > 0 ? disk.rowMs() + offsetMs : 0)
                .put(error)
                .array());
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
        return kind == 1
                ? JobStatus.failed(deliveries, -offsetMs, error, clock.nowNs())
                : JobStatus.due(deliveries, offsetMs, error, clock.nowNs());
    }
}
