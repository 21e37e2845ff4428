package io.nexusd.storage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;

/** The command {@code backup}, which copies a data directory at one instant, also while its daemon runs. */
public final class BackupCommand {
    public static final String USAGE = """
            Usage: nexusd backup DATA_DIR NEW_DIR
            Copies the data directory of a node, which may be running, and checks the copy. DATA_DIR may be read-only.
            'nexusd restore' puts the copy back. Exit codes: 0 done, 1 failed, 2 wrong usage.""";

    private BackupCommand() {}

    public static int run(String[] args, PrintStream out, PrintStream err) {
        return new StorageCommand("backup", USAGE, out, err)
                .run(args, args.length == 2, () -> report(copy(Path.of(args[0]), Path.of(args[1])), args[1]));
    }

    private static String report(Snapshot.Copy copy, String directory) {
        return "copied " + copy.rows() + " rows to " + directory + "\nformat: " + copy.format()
                + (copy.damagedRows() == 0
                        ? ""
                        : "\nwarning: left out " + copy.damagedRows()
                                + " damaged rows of jobs; check the disk of the node");
    }

    private static Snapshot.Copy copy(Path from, Path to) throws StorageException {
        Snapshot.require(from);
        Path target = to.resolve(DataDirectory.DATABASE);
        try {
            if (Files.exists(target) || Files.exists(to.resolve(DataDirectory.DATABASE + "-wal"))) {
                throw new FileAlreadyExistsException(target.toString());
            }
            OwnerOnly.createDirectories(to);
            Path draft = OwnerOnly.createFile(to.resolve(DataDirectory.DATABASE + ".part"));
            try {
                Snapshot.Copy copy = Snapshot.copy(from, draft, true);
                Files.move(draft, target);
                OwnerOnly.sync(to);
                return copy;
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (FileAlreadyExistsException e) {
            throw new StorageException(e.getFile() + " exists, and is not overwritten; name a new directory", e);
        } catch (IOException | SQLException e) {
            throw new StorageException("no copy of " + from + " was made in " + to + ": " + e, e);
        }
    }
}
