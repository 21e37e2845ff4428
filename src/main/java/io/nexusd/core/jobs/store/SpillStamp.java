package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Table;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.Packed;

/** The count under which an ordered job was spilled. Its row has the same number each time, so this header identifies the write. */
public final class SpillStamp {
    private static final String HEADER = "nexusd-spill-count";
    private static final Bytes NAME = Bytes.utf8(HEADER);

    private SpillStamp() {}

    static JobCopy add(JobCopy job, long count) {
        return with(job, job.message().unpack().with(HEADER, Long.toString(count)));
    }

    public static JobCopy remove(JobCopy job) {
        return with(job, job.message().unpack().without(HEADER));
    }

    public static long of(JobCopy job) {
        return Long.parseLong(job.message().header(NAME));
    }

    /** What tells a row from another one with its number: this count, or in other tables the number of the message. */
    public static long of(Table table, JobCopy job) {
        return table == Table.ORDERED_JOBS ? of(job) : job.message().number();
    }

    private static JobCopy with(JobCopy job, Envelope message) {
        return new JobCopy(job.group(), Packed.of(message), job.status(), job.principal());
    }
}
