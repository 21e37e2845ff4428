package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.Bytes;
import io.nexusd.model.Packed;
import io.nexusd.model.note.JobNote.JobCopy;
import java.nio.ByteBuffer;

/**
 * The rows of jobs in the data directory. Their numbers ascend over all processes of a directory, so that one number says which of them a
 * standby has. The state of a row is the number of deliveries. Does no I/O. Not thread-safe.
 */
final class JobRows {
    /** The bits below the generation of the process. */
    private static final int COUNTER_BITS = 40;

    private final JobDisk disk;
    private long lastOfPredecessors;
    private long last;

    JobRows(JobDisk disk) {
        this.disk = disk;
    }

    /** Sets how many processes the directory has had, this one included. */
    void setGeneration(long generation) {
        lastOfPredecessors = generation << COUNTER_BITS;
        last = lastOfPredecessors;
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

    /** Gives a job a row above all others, in the place of the one that it may have. */
    void store(Job job) {
        if (disk.isOn()) {
            remove(job);
            job.row = ++last;
            update(job, job.deliveries);
        }
    }

    void update(Job job, int deliveries) {
        if (job.row != 0) {
            disk.put(Table.JOBS, job.id.group(), job.row, encode(deliveries), job.message.unpack());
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

    /** Stores a job that is not kept in memory, as the last row. */
    void spill(JobCopy job) {
        disk.put(
                Table.SPILLED_JOBS,
                job.group(),
                ++last,
                encode(job.deliveries()),
                job.message().unpack());
    }

    static JobCopy job(Row row) {
        Packed packed = Packed.of(row.message().orElseThrow());
        return new JobCopy(
                row.key().intern(), new Packed(packed.source().intern(), packed.topic(), packed.records(), 0), (int)
                        decode(row.state()));
    }

    /** A number as a state: none for 0, otherwise eight bytes in big-endian order. */
    static Bytes encode(long number) {
        return number == 0
                ? Bytes.EMPTY
                : Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    static long decode(Bytes state) {
        return state.isEmpty()
                ? 0
                : ByteBuffer.wrap(state.array(), state.offset(), state.size()).getLong();
    }
}
