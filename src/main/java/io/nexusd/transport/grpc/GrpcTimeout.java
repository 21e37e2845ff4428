package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The header {@code grpc-timeout}: digits and a unit, as in {@code 250m}. */
final class GrpcTimeout {
    static final String HEADER = "grpc-timeout";
    static final long NONE = Long.MAX_VALUE;
    static final long INVALID = -1;

    private static final String LETTERS = "numSMH";
    private static final List<TimeUnit> UNITS = List.of(
            TimeUnit.NANOSECONDS,
            TimeUnit.MICROSECONDS,
            TimeUnit.MILLISECONDS,
            TimeUnit.SECONDS,
            TimeUnit.MINUTES,
            TimeUnit.HOURS);

    private GrpcTimeout() {}

    /** Returns the time in nanoseconds, {@link #INVALID}, or {@link #NONE} for null and for centuries. */
    static long nanos(String header) {
        if (header == null) {
            return NONE;
        }
        int digits = header.length() - 1;
        int unit = digits < 1 ? -1 : LETTERS.indexOf(header.charAt(digits));
        if (unit < 0 || !Character.isDigit(header.charAt(0))) {
            return INVALID;
        }
        try {
            return UNITS.get(unit).toNanos(Long.parseLong(header, 0, digits, 10));
        } catch (NumberFormatException e) {
            return INVALID;
        }
    }

    static GrpcStatusException exceeded() {
        return new GrpcStatusException(
                GrpcStatus.DEADLINE_EXCEEDED, "the deadline of the call has passed (grpc-timeout)");
    }
}
