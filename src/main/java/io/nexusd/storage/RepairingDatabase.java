package io.nexusd.storage;

import io.nexusd.bus.Storage;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Rebuilds the database when an operation meets a damaged page, and then repeats the operation. It holds the lock of the directory. */
final class RepairingDatabase implements Database {
    private static final long MIN_PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    /** A rebuild that is refused has read the whole file, so the next attempt waits this multiple of its duration. */
    private static final int PAUSE_FACTOR = 20;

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
            rebuild(database, e.getCause().getMessage());
            return operation.on(present());
        }
    }

    private void rebuild(SqliteDatabase damaged, String damage) throws StorageException {
        long beganNs = System.nanoTime();
        if (refusal != null && beganNs - nextAttemptNs < 0) {
            throw refusal;
        }
        try {
            damaged.rebuild(damage);
        } catch (StorageException e) {
            refusal = e;
            nextAttemptNs = System.nanoTime() + Math.max(MIN_PAUSE_NS, PAUSE_FACTOR * (System.nanoTime() - beganNs));
            throw e;
        }
        refusal = null;
        cluster = damaged.cluster();
        present = null;
        damaged.abandon();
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
            database.commit(deletes, puts);
            return null;
        });
    }

    @Override
    public List<Entry> read(Storage.Read wanted) throws StorageException {
        return repairing(database -> database.read(wanted));
    }

    @Override
    public List<Entry> select(Storage.Select wanted) throws StorageException {
        return repairing(database -> database.select(wanted));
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
