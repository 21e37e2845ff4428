package io.nexusd.certs;

import io.nexusd.security.CredentialFiles;
import io.nexusd.security.FilePermissions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The directory of certificates, {@code NAME.crt}, and their keys, {@code NAME.key}.
 *
 * <p>A file is written under a temporary name and then renamed, so readers never find a part of one. The key is renamed before its
 * certificate: a reader that finds a key which does not belong to the certificate must read both again.
 */
public final class CertificateFiles {
    /** Name of the files of the CA. */
    static final String CA = "ca";

    private static final int MAX_BYTES = 1 << 20;
    private static final String DIRECTORY_MODE = "rwx------";
    private static final String KEY_MODE = "rw-------";
    /** The mode that a renewed key can have if the former one had it. */
    private static final String MAX_KEY_MODE = "rw-r-----";

    private static final String CERTIFICATE_MODE = "rw-r--r--";

    private final Path directory;

    public CertificateFiles(Path directory) {
        this.directory = directory;
    }

    public Path certificate(String name) {
        return directory.resolve(name + ".crt");
    }

    public Path key(String name) {
        return directory.resolve(name + ".key");
    }

    /**
     * Writes a certificate and its key, and creates the directory if it is missing.
     *
     * @param replaces whether existing files are replaced. The new ones get their owner, group and mode, so that a daemon of another
     *     user can still read them
     * @throws IOException with a message for the user
     */
    public void write(String name, PemPair pair, boolean replaces) throws IOException {
        Path key = key(name);
        Path certificate = certificate(name);
        if (!replaces) {
            checkMissing(key);
            checkMissing(certificate);
        }
        try {
            // Files.createDirectories fails for a symbolic link to a directory.
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(directory, FilePermissions.ofNewFile(DIRECTORY_MODE));
            }
            write(key, certificate, pair, replaces);
        } catch (IOException e) {
            throw new IOException("cannot write " + key + " and " + certificate + ": " + reason(e), e);
        }
    }

    /**
     * Reads a file of certificates or keys.
     *
     * @throws IOException with a message for the user
     */
    static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("it has more than " + MAX_BYTES + " bytes");
            }
            return CredentialFiles.decode(bytes);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + reason(e), e);
        }
    }

    /**
     * Returns the certificates in a directory.
     *
     * @throws IOException with a message for the user
     */
    static List<Path> all(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().endsWith(".crt"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new IOException("cannot read the directory " + directory + ": " + reason(e), e);
        }
    }

    private static void write(Path key, Path certificate, PemPair pair, boolean replaces) throws IOException {
        Path newKey = temporary(key);
        Path newCertificate = temporary(certificate);
        try {
            create(newKey, pair.key(), KEY_MODE);
            create(newCertificate, pair.certificate(), CERTIFICATE_MODE);
            if (replaces) {
                copyAccess(key, newKey, MAX_KEY_MODE);
                copyAccess(certificate, newCertificate, CERTIFICATE_MODE);
            }
            rename(newKey, key, replaces);
            rename(newCertificate, certificate, replaces);
        } finally {
            Files.deleteIfExists(newKey);
            Files.deleteIfExists(newCertificate);
        }
    }

    private static void checkMissing(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " exists; choose another name or directory, or use --force to replace the"
                    + " certificate and its key");
        }
    }

    private static Path temporary(Path file) {
        long random = ThreadLocalRandom.current().nextLong();
        return file.resolveSibling("." + file.getFileName() + "." + Long.toHexString(random) + ".tmp");
    }

    /** Creates a file with its final mode, so that a key is at no time readable by others. */
    private static void create(Path file, String text, String mode) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(file, options, FilePermissions.ofNewFile(mode))) {
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
    }

    /** Gives a new file the owner, the group and, within a limit, the mode of an existing one. */
    private static void copyAccess(Path existing, Path created, String maxMode) throws IOException {
        PosixFileAttributeView access = Files.getFileAttributeView(created, PosixFileAttributeView.class);
        if (access == null || !Files.exists(existing)) {
            return;
        }
        PosixFileAttributes former = Files.readAttributes(existing, PosixFileAttributes.class);
        Set<PosixFilePermission> permissions = former.permissions();
        permissions.retainAll(PosixFilePermissions.fromString(maxMode));
        access.setOwner(former.owner());
        access.setGroup(former.group());
        access.setPermissions(permissions);
    }

    private static void rename(Path from, Path to, boolean replaces) throws IOException {
        if (replaces) {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } else {
            // Fails if another process has created the file in the meantime.
            Files.move(from, to);
        }
    }

    private static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof NoSuchFileException) {
            return "it does not exist";
        }
        if (e instanceof FileAlreadyExistsException existing) {
            return existing.getFile() + " exists";
        }
        return e instanceof FileSystemException failure && failure.getReason() != null
                ? failure.getReason()
                : String.valueOf(e.getMessage());
    }
}
