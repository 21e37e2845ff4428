package io.nexusd.storage;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file that keeps room for the write-ahead log. Without that room, a node on a volume that others have filled could not start or delete. */
final class Ballast {
    private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
    private static final long MAX_BYTES = 8L << 20;
    private static final int VOLUME_DIVISOR = 16;
    /** It is created when this multiple of its size is free. */
    private static final int AMPLE = 6;

    private static final int BLOCK_BYTES = 64 * 1024;

    private Ballast() {}

    /** Deletes the file if the volume is full. */
    static void releaseIfNeeded(Path directory) {
        File volume = directory.toFile();
        if (volume.getUsableSpace() < size(volume) && file(directory).toFile().delete()) {
            LOG.warn("the volume of the data directory is full, so its reserve is in use path={}", directory);
        }
    }

    /** Creates the file if it is missing and the volume has ample room. */
    static void restore(Path directory) throws IOException {
        File volume = directory.toFile();
        if (file(directory).toFile().length() < size(volume) && volume.getUsableSpace() > AMPLE * size(volume)) {
            // Zeros would take no room on a file system that compresses.
            byte[] block = new byte[BLOCK_BYTES];
            Files.deleteIfExists(file(directory));
            try (OutputStream out = Files.newOutputStream(OwnerOnly.createFile(file(directory)))) {
                for (long left = size(volume); left > 0; left -= block.length) {
                    ThreadLocalRandom.current().nextBytes(block);
                    out.write(block);
                }
            }
        }
    }

    private static Path file(Path directory) {
        return directory.resolve("reserve");
    }

    private static long size(File volume) {
        return Math.min(MAX_BYTES, volume.getTotalSpace() / VOLUME_DIVISOR);
    }
}
