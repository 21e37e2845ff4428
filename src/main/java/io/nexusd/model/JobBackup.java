package io.nexusd.model;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The jobs in a backup of a data directory. The message of each failure is for operators. Every method blocks. Not thread-safe. */
public interface JobBackup extends AutoCloseable {
    /** Opens backups, and changes nothing in them. */
    @FunctionalInterface
    interface Opener {
        JobBackup open(Path directory) throws IOException;
    }

    /**
     * The state of a job at the time of the backup.
     *
     * @param revision of two copies of one job, the later has the higher
     * @param dueMs the wall clock before which the job does not start; 0 for none
     */
    record State(long revision, boolean isFailed, long dueMs) {
        public static final State NEW = new State(0, false, 0);
    }

    /**
     * A job or a replica.
     *
     * @param row by which {@link #message} reads it again
     */
    record Job(long row, Envelope message, State state) {}

    /** Passes on the jobs of some groups in no particular order, and returns the number of damaged rows that it has left out. */
    long scan(Predicate<SharedFilter> groups, Consumer<Job> consumer) throws IOException;

    Envelope message(long row) throws IOException;

    @Override
    void close() throws IOException;
}
