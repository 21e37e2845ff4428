package io.nexusd.cli;

import io.nexusd.client.NexusdException;
import io.nexusd.codec.GrpcStatusException;
import io.vertx.grpc.common.GrpcStatus;
import java.util.concurrent.TimeoutException;

/** The failure of a command, with the exit code of the process. */
public final class CliException extends RuntimeException {
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 3;
    public static final int DENIED = 4;
    public static final int TIMED_OUT = 5;
    public static final int REJECTED = 6;
    /** The reader of standard output has closed it: the code that shells report for SIGPIPE. No message is printed. */
    public static final int PIPE_CLOSED = 141;

    private static final long serialVersionUID = 1L;

    private final int exitCode;

    public CliException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }

    /** True if the daemon refuses this call, to this caller or altogether; calls open to every application may still work. */
    public boolean isRefused() {
        return exitCode == DENIED || exitCode == REJECTED;
    }

    /**
     * Converts the status of a call.
     *
     * @param text the daemon's message, if it sent one
     */
    public static CliException of(GrpcStatus status, String text, String target) {
        return switch (status) {
            case UNAVAILABLE -> new CliException(UNREACHABLE, target + " is not available: " + text);
            case UNAUTHENTICATED, PERMISSION_DENIED -> new CliException(DENIED, "denied by " + target + ": " + text);
            case DEADLINE_EXCEEDED, CANCELLED -> new CliException(TIMED_OUT, target + " did not respond in time");
            case INVALID_ARGUMENT, RESOURCE_EXHAUSTED, NOT_FOUND, UNIMPLEMENTED, FAILED_PRECONDITION, ALREADY_EXISTS ->
                new CliException(REJECTED, "rejected by " + target + ": " + text);
            default -> new CliException(FAILED, target + " failed with " + status.name() + ": " + text);
        };
    }

    /** Converts the failure of a call or of a connection. */
    public static CliException of(Throwable e, String target) {
        if (e instanceof CliException failure) {
            return failure;
        }
        if (e instanceof GrpcStatusException failure) {
            return of(failure.status(), failure.getMessage(), target);
        }
        if (e instanceof NexusdException failure && failure.isTemporary()) {
            return new CliException(UNREACHABLE, "refused for now by " + target + ": " + failure.getMessage());
        }
        if (e instanceof NexusdException failure) {
            return switch (failure.reason()) {
                case FAILED -> new CliException(FAILED, target + " has failed: " + failure.getMessage());
                case DENIED -> new CliException(DENIED, "denied by " + target + ": " + failure.getMessage());
                case REJECTED -> new CliException(REJECTED, "rejected by " + target + ": " + failure.getMessage());
                default -> new CliException(UNREACHABLE, target + " is not available: " + failure.getMessage());
            };
        }
        if (e instanceof TimeoutException) {
            return new CliException(TIMED_OUT, target + " did not respond in time; see --timeout");
        }
        return unreachable(target, String.valueOf(e.getMessage()));
    }

    /** The failure of a connection. A daemon with which TLS has failed is running. */
    public static CliException unreachable(String target, String reason) {
        String hint = reason.contains("TLS failed") ? "" : "; is the daemon running there?";
        return new CliException(UNREACHABLE, "cannot reach " + target + " (" + reason + ")" + hint);
    }
}
