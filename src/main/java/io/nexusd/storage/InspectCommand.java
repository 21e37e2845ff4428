package io.nexusd.storage;

import io.nexusd.telemetry.SafeText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;

/** The command {@code data inspect}, which checks a data directory and lists what it holds. It shows no payload. */
public final class InspectCommand {
    public static final String USAGE = """
            Usage: nexusd data inspect DIR

            Checks every row of a data directory or a backup, and lists what it holds. It changes nothing, and the node may be running.
            Exit codes: 0 sound, 1 damaged or not readable, 2 wrong usage.""";

    private static final int BLOCK_BYTES = 64 * 1024;

    private InspectCommand() {}

    public static int run(String[] args, PrintStream out, PrintStream err) {
        return new StorageCommand("data inspect", USAGE, out, err)
                .run(args, args.length == 2 && args[0].equals("inspect"), () -> inspect(Path.of(args[1])));
    }

    private static String inspect(Path directory) throws StorageException {
        Snapshot.require(directory);
        NativeLibrary.loadBeside(directory);
        Path file = directory.resolve(DataDirectory.DATABASE);
        try {
            return Snapshot.read(directory, connection -> report(directory, connection));
        } catch (Format.NewerException e) {
            throw new StorageException(file + " " + e.getMessage() + "; use the later release that wrote it", e);
        } catch (IOException | SQLException | IllegalArgumentException e) {
            boolean isDamage = e instanceof SQLException failure
                    ? DataDirectory.isDamage(failure)
                    : e instanceof IllegalArgumentException;
            if (isDamage) {
                requireReadable(file);
            }
            throw new StorageException(
                    file
                            + (isDamage
                                    ? " is damaged (" + e.getMessage() + "); restore a backup"
                                    : " cannot be read: " + e),
                    e);
        }
    }

    private static String report(Path directory, Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        Format.Content content = Format.check(connection, true);
        Inventory inventory = new Inventory();
        DeletedRows deleted = new DeletedRows(connection);
        try (Statement sql = connection.createStatement();
                ResultSet rows =
                        sql.executeQuery("SELECT " + Format.COLUMNS + " FROM entries ORDER BY tbl, key, number")) {
            while (rows.next()) {
                Database.Entry row = Format.entry(rows);
                if (!deleted.contains(row)) {
                    Run.unpack(row).forEach(inventory::add);
                }
            }
        }
        return """
                check: ok
                format: %s
                cluster: %s
                last in use: %s
                database: %s bytes
                write-ahead log: %s bytes
                %s""".formatted(
                        content.version(),
                        SafeText.escaped(content.cluster()),
                        Instant.ofEpochMilli(content.aliveAtMs()),
                        directory.resolve(DataDirectory.DATABASE).toFile().length(),
                        directory.resolve(DataDirectory.LOG_FILE).toFile().length(),
                        inventory.text());
    }

    /** SQLite reports a read error as a damaged page. */
    private static void requireReadable(Path file) throws StorageException {
        try (FileChannel in = FileChannel.open(file)) {
            ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
            for (long offset = 0; offset < in.size(); offset += BLOCK_BYTES) {
                in.read(block.clear(), offset);
            }
        } catch (IOException e) {
            throw new StorageException(file + " cannot be read: " + e + "; check its disk", e);
        }
    }
}
