package io.nexusd.security;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;

/** The permissions of files with secrets. */
public final class FilePermissions {
    /** The kubelet replaces the files of a volume together, through this link. */
    private static final String KUBELET_LINK = "..data";

    private FilePermissions() {}

    /**
     * Whether every user of the host can read a file; false where the file system has no such permissions. Only the containers that mount a
     * Secret of Kubernetes reach its files, whatever their mode.
     */
    public static boolean isReadableByOthers(Path path) {
        try {
            return Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ)
                    && !Files.isSymbolicLink(path.resolveSibling(KUBELET_LINK));
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /**
     * Returns the attributes with which a file or directory is created; none on Windows, where it has the access list of its directory.
     *
     * @param mode such as {@code rw-------}
     */
    public static FileAttribute<?>[] ofNewFile(String mode) {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
