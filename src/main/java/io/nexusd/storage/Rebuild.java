package io.nexusd.storage;

import io.nexusd.bus.Storage.Table;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a damaged database by a new file with its readable rows. Until that file is complete and has the name {@link #REBUILT}, a kill
 * leaves the damaged database in use. From then on, the next start finishes the replacement.
 */
final class Rebuild {
    static final String DRAFT = DataDirectory.DATABASE + ".rebuilding";
    static final String REBUILT = DataDirectory.DATABASE + ".rebuilt";
    static final String DAMAGED = DataDirectory.DATABASE + ".damaged";

    private static final Logger LOG = LoggerFactory.getLogger(Rebuild.class);

    /** For the log of the new file. */
    private static final long MARGIN_BYTES = 4L << 20;

    /** The database moves first, so that no backup reads it without its log. */
    private static final List<String> SUFFIXES = List.of("", "-wal");

    private Rebuild() {}

    /**
     * Writes the new file, and changes nothing in the damaged one.
     *
     * @param damage what was found, for the log
     * @throws StorageException with the reason for which the database must not or cannot be rebuilt
     */
    static void write(Path directory, Connection damaged, Format.Content content, String damage, ReadCheck disk)
            throws SQLException, IOException, StorageException {
        Path draft = directory.resolve(DRAFT);
        Files.deleteIfExists(draft);
        requireRoom(directory, damaged);
        try {
            Salvage salvage = new Salvage(damaged);
            boolean hasDeletions = fill(OwnerOnly.createFile(draft), salvage, content, disk);
            Map<Table, Long> losses = salvage.losses();
            OwnerOnly.sync(draft);
            setAsideDamaged(directory);
            // Logged before the step that a kill does not undo.
            LOG.error(
                    "{} is damaged ({}), and is rebuilt from {} readable rows. It has lost {}{}. A lost job returns if another node has it; check the disk of data.dir",
                    directory.resolve(DataDirectory.DATABASE),
                    damage,
                    salvage.copiedRows(),
                    Damage.text(losses),
                    hasDeletions ? "" : ", and its notes of unfinished deletions");
            Files.move(draft, directory.resolve(REBUILT), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private static void requireRoom(Path directory, Connection damaged)
            throws SQLException, IOException, StorageException {
        long pages = Format.number(damaged, "PRAGMA page_count") - Format.number(damaged, "PRAGMA freelist_count");
        long neededBytes = pages * Format.number(damaged, "PRAGMA page_size") + MARGIN_BYTES;
        File volume = directory.toFile();

        if (volume.getUsableSpace() < neededBytes) {
            throw new StorageException("it needs " + neededBytes + " free bytes, and the volume has "
                    + volume.getUsableSpace() + ", so make room on it");
        }
    }

    /** Returns whether the notes of deletions were readable. */
    private static boolean fill(Path draft, Salvage salvage, Format.Content content, ReadCheck disk)
            throws SQLException, StorageException {
        try (Connection target = Format.connect(draft, false);
                Statement sql = target.createStatement()) {
            // A draft that is not complete is deleted, so it needs no journal.
            sql.executeUpdate("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF");
            Format.create(target, content.cluster());
            sql.executeUpdate("BEGIN");
            Format.extend(target);
            sql.executeUpdate("PRAGMA user_version = " + content.version() + "; UPDATE node SET alive_at_ms = "
                    + content.aliveAtMs());
            Inserts rows = new Inserts(new Statements(target));
            salvage.copyRows(rows);
            // A row is given up only if it has failed both before and after the disk has returned all pages.
            do {
                disk.requireReadable();
            } while (salvage.copyRows(rows));
            boolean hasDeletions = salvage.copyDeletions(target);
            sql.executeUpdate("COMMIT");
            return hasDeletions;
        }
    }

    /** Makes a complete new file the database, and deletes an incomplete one. To be called without a connection to the database. */
    static void install(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(DRAFT));
        if (!Files.exists(directory.resolve(REBUILT))) {
            return;
        }
        OwnerOnly.sync(directory);
        for (String suffix : SUFFIXES) {
            Path former = directory.resolve(DataDirectory.DATABASE + suffix);
            if (Files.exists(former)) {
                Files.move(former, directory.resolve(DAMAGED + suffix), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        Files.deleteIfExists(directory.resolve(DataDirectory.LOG_INDEX));
        Files.deleteIfExists(directory.resolve(LogPairing.MARK));
        Files.deleteIfExists(directory.resolve(ReadCheck.RECORD));
        OwnerOnly.sync(directory);
        Files.move(
                directory.resolve(REBUILT), directory.resolve(DataDirectory.DATABASE), StandardCopyOption.ATOMIC_MOVE);
        OwnerOnly.sync(directory);
        LOG.warn("the damaged database is kept file={}", directory.resolve(DAMAGED));
    }

    /** The file from an earlier repair may have the only rows of some jobs, so it gets a number instead of being replaced. */
    private static void setAsideDamaged(Path directory) throws IOException {
        int number = 1;
        while (Files.exists(directory.resolve(DAMAGED + "." + number))) {
            number++;
        }
        for (String suffix : SUFFIXES) {
            if (Files.exists(directory.resolve(DAMAGED + suffix))) {
                Files.move(directory.resolve(DAMAGED + suffix), directory.resolve(DAMAGED + "." + number + suffix));
            }
        }
    }

    /** Deletes the damaged files if they take the room that a growing backlog or another rebuild needs. No job may be missing. */
    static void deleteDamagedIfTight(Path directory) throws IOException {
        File volume = directory.toFile();
        long neededBytes = Capacity.reserveBytes(volume.getTotalSpace())
                + directory.resolve(DataDirectory.DATABASE).toFile().length();
        if (volume.getUsableSpace() < neededBytes) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, DAMAGED + "*")) {
                for (Path file : files) {
                    Files.delete(file);
                    LOG.warn(
                            "a damaged database is deleted, because no job is missing and its volume has little room file={}",
                            file);
                }
            }
        }
    }
}
