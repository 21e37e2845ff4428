package io.nexusd.storage;

import io.nexusd.bus.Storage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The rows of a data directory. Every method blocks, and all are called on one thread. */
public interface Database {
    /** The tables whose rows are counted at the start, and read later. */
    List<Storage.Table> JOB_TABLES = List.of(
            Storage.Table.JOBS,
            Storage.Table.SPILLED_JOBS,
            Storage.Table.FAILED_JOBS,
            Storage.Table.DELAYED_JOBS,
            Storage.Table.ORDERED_JOBS,
            Storage.Table.SEGMENT_JOBS,
            Storage.Table.SEGMENT_REPLICAS);

    /** A row in its stored form. Without a message, that array is empty. */
    @SuppressWarnings("ArrayRecordComponent") // It is passed on, and never compared.
    record Entry(int table, String key, long number, byte[] state, byte[] message) {
        public int bytes() {
            return state.length + message.length;
        }

        public Entry withoutMessage() {
            return new Entry(table, key, number, state, new byte[0]);
        }
    }

    /**
     * The use of the disk.
     *
     * @param bytes the size of the data, without pages that wait for reuse
     * @param freeBytes those pages, and what the file system still gives to this process
     * @param totalBytes the size of the file system
     * @param shares the size of the rows of the largest holders
     */
    record Usage(long bytes, long freeBytes, long totalBytes, Map<Storage.Share, Long> shares) {}

    /** Opens a directory for this process alone, after it has created or checked it. */
    static Database open(Path directory, String cluster) throws StorageException {
        return DataDirectory.open(directory, cluster);
    }

    /** When the last process was known to run, by the wall clock. */
    long aliveAtMs();

    /** The rows of jobs at the time of opening. */
    List<Storage.Extent> jobs();

    /** The size of those rows, and of the replicas of format 1. */
    long jobBytes();

    /** A number that changes while a long operation makes progress. May be called on any thread. */
    default long steps() {
        return 0;
    }

    /** How often this process has rebuilt a damaged file, which may have lost rows of jobs. May be called on any thread. */
    default int repairs() {
        return 0;
    }

    /**
     * Deletes and then writes rows, and returns when that would survive a power loss. After a failure or a kill, all or none of it is done,
     * except that a commit of several megabytes may have written rows with messages only. These are unreferenced or duplicates then. Such a
     * commit may also have left deleted bodies of jobs, whose ends it has written.
     */
    void commit(List<Storage.Range> deletes, List<Entry> puts) throws StorageException;

    /** Reads a page of any table but those with the bodies of segments. A damaged row of jobs is left out. */
    List<Entry> read(Storage.Read wanted) throws StorageException;

    /** Reads rows of jobs. A damaged row is left out, because another node can supply it. */
    List<Entry> select(Storage.Select wanted) throws StorageException;

    List<Storage.Extent> count(Storage.Keys keys) throws StorageException;

    /** Notes the cluster of this process and that it runs, and returns unused space to the file system. */
    void maintain(String cluster) throws StorageException;

    /** No job is missing after this many {@link #repairs}, so the damaged files may give way if the volume has little room. */
    default void onJobsComplete(int afterRepairs) throws StorageException {}

    /** Whether a large deletion is committed, and {@link #maintain} has yet to free its rows. */
    default boolean isDeleting() {
        return false;
    }

    /** Commits one page, and returns the milliseconds for which that has waited for the disk. */
    long probe() throws StorageException;

    Usage usage() throws StorageException;

    void close() throws StorageException;
}
