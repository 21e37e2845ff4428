package io.nexusd.storage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The command {@code restore}, which makes a backup the content of a data directory. */
public final class RestoreCommand {
    public static final String USAGE = """
            Usage: nexusd restore BACKUP_DIR DATA_DIR

            Checks a backup, and makes it the content of the data directory of a stopped node. A database that is there moves with
            its log into DATA_DIR/replaced-N. Exit codes: 0 done, 1 failed, 2 wrong usage.""";

    private RestoreCommand() {}

    public static int run(String[] args, PrintStream out, PrintStream err) {
        return new StorageCommand("restore", USAGE, out, err)
                .run(args, args.length == 2, () -> restore(Path.of(args[0]), Path.of(args[1])));
    }

    private static String restore(Path from, Path to) throws StorageException {
        Snapshot.require(from);
        DataDirectory held = DataDirectory.hold(to);
        Path draft = to.resolve(DataDirectory.DATABASE + ".part");
        try {
            if (Files.isSameFile(from, to)) {
                throw new StorageException(from + " is both the backup and the data directory; name two directories");
            }
            Files.deleteIfExists(draft);
            Files.deleteIfExists(to.resolve(draft.getFileName() + "-journal"));
            try {
                Snapshot.Copy copy = Snapshot.copy(from, OwnerOnly.createFile(draft), false);
                return "restored " + copy.rows() + " rows to " + to
                        + install(draft, to)
                                .map(aside -> "; its former content is in " + aside + ", which you can delete")
                                .orElse("")
                        + "\nformat: " + copy.format();
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (IOException | SQLException e) {
            throw new StorageException(
                    from + " was not restored to " + to + ": " + e.getMessage()
                            + "; check it with 'nexusd data inspect', and make room for a copy of it",
                    e);
        } finally {
            held.release();
        }
    }

    /** Returns where the former files are. No node starts between the first and the last step, so a kill cannot leave a mixture in use. */
    private static Optional<Path> install(Path draft, Path directory) throws IOException {
        // Root restores for the user of the daemon.
        if ("root".equals(System.getProperty("user.name"))) {
            Files.setOwner(draft, Files.getOwner(directory));
            Files.setOwner(directory.resolve(DataDirectory.LOCK), Files.getOwner(directory));
        }
        Path restored = Files.move(draft, directory.resolve(DataDirectory.RESTORED), StandardCopyOption.ATOMIC_MOVE);
        OwnerOnly.sync(directory);
        List<Path> former = Stream.of(
                        DataDirectory.DATABASE,
                        DataDirectory.LOG_FILE,
                        DataDirectory.LOG_INDEX,
                        DataDirectory.JOURNAL,
                        LogPairing.MARK,
                        Rebuild.REBUILT)
                .map(directory::resolve)
                .filter(Files::exists)
                .toList();
        Path aside = IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> directory.resolve("replaced-" + number))
                .filter(path -> !Files.exists(path))
                .findFirst()
                .orElseThrow();
        for (Path file : former) {
            OwnerOnly.createDirectories(aside);
            Files.move(file, aside.resolve(file.getFileName()));
        }
        OwnerOnly.sync(directory);
        Files.move(restored, directory.resolve(DataDirectory.DATABASE), StandardCopyOption.ATOMIC_MOVE);
        OwnerOnly.sync(directory);
        return former.isEmpty() ? Optional.empty() : Optional.of(aside);
    }
}
