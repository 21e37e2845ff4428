package io.nexusd.storage;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.StoredJobCodec;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobBackup;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Tracked;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the jobs and replicas in a backup of any format. */
public final class BackupJobs implements JobBackup {
    /** In format 1, the key of spilled replicas has the volume of their owner, their table there, and their group. */
    private static final Pattern SPILLED_REPLICAS = Pattern.compile("\\S+ \\d+ (.+)", Pattern.DOTALL);

    private static final String SELECT = "SELECT " + Format.COLUMNS + ", rowid FROM entries WHERE ";

    /** A row, or a member of a {@link Run}. Its id is made of the rowid and its index among the members. */
    private record Row(long id, Database.Entry entry) {}

    private interface Rows {
        void accept(Row row) throws SQLException;
    }

    private final Path directory;
    private final Connection connection;
    private final Statements statements;
    private final LogWatch watch;
    private DeletedRows deleted;
    private long aheadMs;
    private long damagedRows;

    private BackupJobs(Path directory, Connection connection) {
        this.directory = directory;
        this.connection = connection;
        statements = new Statements(connection);
        watch = LogWatch.of(directory, connection);
    }

    public static JobBackup open(Path directory) throws IOException {
        try {
            Snapshot.require(directory);
            NativeLibrary.loadBeside(directory);
            return new BackupJobs(directory, Snapshot.connect(directory));
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        } catch (SQLException e) {
            throw failure(directory, e);
        }
    }

    @Override
    public long scan(Predicate<SharedFilter> groups, Consumer<Job> consumer) throws IOException {
        Predicate<String> isWanted = key -> !key.equals(Tracked.OUTCOMES)
                && SharedFilter.of(key).filter(groups).isPresent();
        damagedRows = 0;
        try {
            // All later reads see the same rows, even in the directory of a running node.
            connection.setAutoCommit(false);
            Format.content(connection);
            deleted = new DeletedRows(connection);
            read(
                    Table.CLOCK,
                    "",
                    row -> aheadMs = ByteBuffer.wrap(row.entry.state()).getLong());
            for (Table table : List.of(Table.SEGMENT_JOBS, Table.SEGMENT_REPLICAS)) {
                for (String key : keys(table)) {
                    if (isWanted.test(key.substring(key.indexOf(' ') + 1))) {
                        scanSeries(table, key, consumer);
                    }
                }
            }
            for (Table table : UpgradeRoom.TABLES) {
                for (String key : keys(table)) {
                    scanFormat1(table, key, isWanted, consumer);
                }
            }
            requireIntact();
            return damagedRows;
        } catch (SQLException | IllegalArgumentException e) {
            requireIntact();
            throw failure(directory, e);
        }
    }

    /** A body has an even number, and its status the next. */
    private void scanSeries(Table table, String key, Consumer<Job> consumer) throws SQLException {
        read(table, key, row -> {
            if (row.entry.number() % 2 == 0) {
                State first = StoredJobCodec.ofSegment(row.entry.state(), aheadMs);
                State state = status(row.entry)
                        .filter(later -> later.revision() >= first.revision())
                        .orElse(first);
                consumer.accept(new Job(row.id, decode(row.entry), state));
            }
        });
    }

    private Optional<State> status(Database.Entry body) throws SQLException {
        PreparedStatement select = statements.get(SELECT + "tbl = ? AND key = ? AND number = ?");
        select.setInt(1, body.table());
        select.setString(2, body.key());
        select.setLong(3, body.number() + 1);
        try (ResultSet row = select.executeQuery()) {
            return row.next()
                    ? Optional.of(Format.entry(row))
                            .filter(status -> !deleted.contains(status))
                            .map(status -> StoredJobCodec.ofSegment(status.state(), aheadMs))
                    : Optional.empty();
        } catch (Format.ChecksumException e) {
            // The scan counts that row next.
            return Optional.empty();
        }
    }

    private void scanFormat1(Table table, String key, Predicate<String> isWanted, Consumer<Job> consumer)
            throws SQLException {
        Matcher spilled = SPILLED_REPLICAS.matcher(key);
        if (table == Table.JOB_REPLICAS && !spilled.matches()) {
            read(table, key, row -> {
                // The rows without a message are deduplication ids.
                if (row.entry.message().length > 0) {
                    StoredJobCodec.Replica replica = StoredJobCodec.ofReplica(row.entry.state(), aheadMs);
                    if (isWanted.test(replica.group())) {
                        consumer.accept(new Job(row.id, decode(row.entry), replica.state()));
                    }
                }
            });
        } else if (isWanted.test(table == Table.JOB_REPLICAS ? spilled.group(1) : key)) {
            read(
                    table,
                    key,
                    row -> consumer.accept(
                            new Job(row.id, decode(row.entry), StoredJobCodec.ofFormat1(row.entry.state(), aheadMs))));
        }
    }

    private List<String> keys(Table table) throws SQLException {
        List<String> keys = new ArrayList<>();
        try (Statement sql = connection.createStatement();
                ResultSet rows = sql.executeQuery("SELECT DISTINCT key FROM entries WHERE tbl = " + table.id())) {
            while (rows.next()) {
                keys.add(rows.getString(1));
            }
        }
        return keys;
    }

    private void read(Table table, String key, Rows consumer) throws SQLException {
        PreparedStatement select = statements.get(SELECT + "tbl = ? AND key = ? ORDER BY number");
        select.setInt(1, table.id());
        select.setString(2, key);
        try (ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                try {
                    Database.Entry stored = Format.entry(rows);
                    if (deleted.contains(stored)) {
                        continue;
                    }
                    long id = rows.getLong(7) * Run.MAX_MEMBERS;
                    for (Database.Entry member : Run.unpack(stored)) {
                        consumer.accept(new Row(id++, member));
                    }
                } catch (Format.ChecksumException e) {
                    damagedRows++;
                }
            }
        }
    }

    @Override
    public Envelope message(long row) throws IOException {
        try {
            PreparedStatement select = statements.get(SELECT + "rowid = ?");
            select.setLong(1, row / Run.MAX_MEMBERS);
            try (ResultSet found = select.executeQuery()) {
                if (!found.next()) {
                    throw new SQLException("it has changed meanwhile");
                }
                requireIntact();
                return decode(Run.unpack(Format.entry(found)).get((int) (row % Run.MAX_MEMBERS)));
            }
        } catch (SQLException e) {
            requireIntact();
            throw failure(directory, e);
        }
    }

    private void requireIntact() throws IOException {
        try {
            watch.requireIntact();
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Envelope decode(Database.Entry body) {
        return StoredMessageCodec.decode(body.message(), System.nanoTime(), System.currentTimeMillis());
    }

    @Override
    public void close() throws IOException {
        watch.close();
        try {
            connection.close();
        } catch (SQLException e) {
            throw failure(directory, e);
        }
    }

    private static IOException failure(Path directory, Exception cause) {
        return new IOException(
                "the backup " + directory + " cannot be read (" + cause.getMessage()
                        + "); check it with 'nexusd data inspect', or name another backup",
                cause);
    }
}
