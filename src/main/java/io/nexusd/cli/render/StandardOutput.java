package io.nexusd.cli.render;

import io.nexusd.cli.CliException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The standard output of the process, unbuffered. Unlike {@link java.io.PrintStream} it does not swallow errors: the first failed
 * write is kept for the exit code, and later writes fail at once. Thread-safe.
 */
public final class StandardOutput extends OutputStream {
    private static final Path FILE = Path.of("/dev/stdout");
    private static final int TYPE_MASK = 0xF000;
    private static final int TYPE_PIPE = 0x1000;
    private static final int TYPE_SOCKET = 0xC000;

    private final OutputStream stream = new FileOutputStream(FileDescriptor.out);
    private volatile IOException failure;

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        if (failure != null) {
            throw failure;
        }
        try {
            stream.write(bytes, from, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** Returns the first failed write, empty if all writes succeeded. */
    public Optional<CliException> failure() {
        return Optional.ofNullable(failure).map(StandardOutput::failureOf);
    }

    /**
     * Converts a failed write. A pipe closed by its reader, such as {@code head}, is an exit code without a message; any other failure
     * means that the output is incomplete.
     */
    static CliException failureOf(IOException e) {
        String text = String.valueOf(e.getMessage());
        // Writing to a pipe has no other failure.
        return isPipe()
                ? new CliException(CliException.PIPE_CLOSED, "standard output was closed by its reader")
                : new CliException(CliException.FAILED, "standard output cannot be written: " + text);
    }

    /** True if standard output is a pipe or a socket. */
    public static boolean isPipe() {
        try {
            int type = (int) Files.getAttribute(FILE, "unix:mode") & TYPE_MASK;
            return type == TYPE_PIPE || type == TYPE_SOCKET;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            // The platform does not report the type of a file.
            return false;
        }
    }
}
