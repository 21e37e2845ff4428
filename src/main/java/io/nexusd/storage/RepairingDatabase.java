package io.nexusd.storage;

import io.nexusd.bus.Storage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Rebuilds the database when an operation meets a damaged page twice, and then repeats the operation. It holds the lock of the directory. */
final class RepairingDatabase implements Database {
    private static final long MIN_PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    /** A rebuild that is refused has read the whole file, so the next attempt waits this multiple of its duration. */
    private static final int PAUSE_FACTOR = 20;

    /** After a longer pause, the next check would take bad sectors for a new fault. */
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(ReadCheck.LASTING_MS / 2);

    private interface Operation<T> {
        T on(SqliteDatabase database) throws StorageException;
    }

    private final DataDirectory directory;

    /** It has what was found at the start. */
    private final SqliteDatabase first;

    /** Null from a rebuild until the new file is open. */
    private volatile SqliteDatabase present;

    private String cluster;

    /** Why the last rebuild has failed; null if none has. */
    private StorageException refusal;

    private long nextAttemptNs;

    RepairingDatabase(DataDirectory directory, SqliteDatabase opened) {
        this.directory = directory;
        first = opened;
        present = opened;
    }

    private SqliteDatabase present() throws StorageException {
        if (present == null) {
            present = directory.openDatabase(cluster);
        }
        return present;
    }

    private <T> T repairing(Operation<T> operation) throws StorageException {
        SqliteDatabase database = present();
        try {
            return operation.on(database);
        } catch (StorageException e) {
            if (!Format.isCorruption(e.getCause())) {
                throw e;
            }
        }
        long beganNs = System.nanoTime();
        if (refusal != null && beganNs - nextAttemptNs < 0) {
            throw refusal;
        }
        StorageException damage;
        try {
            directory.requireReadable();
        } catch (StorageException e) {
            throw refuse(e, beganNs);
        }
        try {
            // The disk may have recovered since the first attempt.
            return operation.on(database);
        } catch (StorageException e) {
            if (!Format.isCorruption(e.getCause())) {
                throw e;
            }
            damage = e;
        }
        try {
            database.rebuild(damage.getCause().getMessage());
        } catch (StorageException e) {
            throw refuse(e, beganNs);
        }
        refusal = null;
        cluster = database.cluster();
        present = null;
        database.abandon();
        return operation.on(present());
    }

    private StorageException refuse(StorageException reason, long beganNs) {
        refusal = reason;
        long pauseNs = Math.min(MAX_PAUSE_NS, PAUSE_FACTOR * (System.nanoTime() - beganNs));
        nextAttemptNs = System.nanoTime() + Math.max(MIN_PAUSE_NS, pauseNs);
        return reason;
    }

    @Override
    public long aliveAtMs() {
        return first.aliveAtMs();
    }

    @Override
    public List<Storage.Extent> jobs() {
        return first.jobs();
    }

    @Override
    public long jobBytes() {
        return first.jobBytes();
    }

    /** A rebuild makes no steps, so a long one counts as a stalled disk, and nobody waits for it. */
    @Override
    public long steps() {
        SqliteDatabase database = present;
        return database == null ? 0 : database.steps();
    }

    @Override
    public int repairs() {
        return directory.repairs();
    }

    @Override
    public void commit(List<Storage.Range> deletes, List<Entry> puts) throws StorageException {
        repairing(database -> {
            database.packed().commit(deletes, puts);
            return null;
        });
    }

    @Override
    public List<Entry> read(Storage.Read wanted) throws StorageException {
        return repairing(database -> database.read(wanted));
    }

    @Override
    public List<Entry> select(Storage.Select wanted) throws StorageException {
        return repairing(database -> database.packed().select(wanted));
    }

    @Override
    public List<Storage.Extent> count(Storage.Keys keys) throws StorageException {
        return repairing(database -> database.count(keys));
    }

    @Override
    public void maintain(String presentCluster) throws StorageException {
        repairing(database -> {
            database.maintain(presentCluster);
            return null;
        });
    }

    @Override
    public void onJobsComplete(int afterRepairs) throws StorageException {
        try {
            if (afterRepairs == repairs()) {
                Rebuild.deleteDamagedIfTight(directory.file().getParent());
            }
        } catch (IOException e) {
            throw new StorageException(e.toString(), e);
        }
    }

    @Override
    public boolean isDeleting() {
        return present != null && present.isDeleting();
    }

    @Override
    public long probe() throws StorageException {
        return repairing(SqliteDatabase::probe);
    }

    @Override
    public Usage usage() throws StorageException {
        return repairing(SqliteDatabase::usage);
    }

    @Override
    public void close() throws StorageException {
        try {
            if (present != null) {
                present.close();
            }
        } finally {
            directory.release();
        }
    }
}
