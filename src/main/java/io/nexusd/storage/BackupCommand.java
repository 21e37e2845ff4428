package io.nexusd.storage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Arrays;

/** The command {@code backup}, which copies a data directory at one instant, also while its daemon runs. */
public final class BackupCommand {
    private static final String USAGE = """
            Usage: nexusd backup DATA_DIR NEW_DIR
            Copies the data directory of a node, which may be running, and checks the copy. To restore it, start the node with NEW_DIR
            as its data.dir. Exit codes: 0 done, 1 failed, 2 wrong usage.""";

    private BackupCommand() {}

    public static int run(String[] args, PrintStream out, PrintStream err) {
        if (Arrays.stream(args).anyMatch(arg -> arg.equals("-h") || arg.equals("--help"))) {
            out.println(USAGE);
            return 0;
        }
        if (args.length != 2) {
            err.println(USAGE);
            return 2;
        }
        try {
            out.println("copied " + copy(Path.of(args[0]), Path.of(args[1])) + " rows to " + args[1]);
            return 0;
        } catch (StorageException e) {
            err.println("nexusd backup: " + e.getMessage());
            return 1;
        }
    }

    private static long copy(Path from, Path to) throws StorageException {
        Path source = from.resolve(DataDirectory.DATABASE);
        Path target = to.resolve(DataDirectory.DATABASE);
        if (!Files.isReadable(source)) {
            throw new StorageException(
                    source + " is missing or not readable; name the data.dir of a node, as the user of its daemon");
        }
        try {
            if (Files.exists(target) || Files.exists(to.resolve(DataDirectory.DATABASE + "-wal"))) {
                throw new FileAlreadyExistsException(target.toString());
            }
            OwnerOnly.createDirectories(to);
            NativeLibrary.load(from);
            Path draft = OwnerOnly.createFile(to.resolve(DataDirectory.DATABASE + ".part"));
            try {
                long rows = copyFile(source, draft);
                Files.move(draft, target);
                OwnerOnly.sync(to);
                return rows;
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (FileAlreadyExistsException e) {
            throw new StorageException(e.getFile() + " exists, and is not overwritten; name a new directory", e);
        } catch (IOException | SQLException e) {
            throw new StorageException("no copy of " + from + " was made in " + to + ": " + e, e);
        }
    }

    private static long copyFile(Path source, Path draft) throws SQLException, IOException {
        try (Connection reader = Format.connect(source, true);
                PreparedStatement vacuum = reader.prepareStatement("VACUUM INTO ?")) {
            vacuum.setString(1, draft.toAbsolutePath().toString());
            vacuum.executeUpdate();
        }
        OwnerOnly.sync(draft);
        try (Connection copy = Format.connect(draft, true)) {
            return Format.check(copy, true).rows();
        }
    }
}
