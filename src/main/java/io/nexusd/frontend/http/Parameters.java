package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.telemetry.SafeText;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The parameters of one request. A value that is not valid, or that is given twice where one is expected, is refused with INVALID_ARGUMENT. */
record Parameters(Map<String, List<String>> values) {
    /**
     * Decodes a query.
     *
     * @param query null for none
     * @param known the names that are allowed
     */
    static Parameters of(String query, Set<String> known) {
        return new Parameters(UrlText.parameters(query, known));
    }

    List<String> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    /** Returns the value, empty if there is none. */
    String text(String name) {
        List<String> all = all(name);
        if (all.size() > 1) {
            throw invalid(name, "be given once");
        }
        return all.isEmpty() ? "" : all.get(0);
    }

    /** Returns the last value, empty if there is none. */
    String last(String name) {
        List<String> all = all(name);
        return all.isEmpty() ? "" : all.get(all.size() - 1);
    }

    /** Returns the value, false if there is none. */
    boolean flag(String name) {
        return flag(name, text(name));
    }

    /** Decodes a value of a parameter or a header; an empty one is false. */
    static boolean flag(String name, String value) {
        return switch (value) {
            case "", "false" -> false;
            case "true" -> true;
            default -> throw invalid(name, "be true or false, not '" + SafeText.excerpt(value) + "'");
        };
    }

    /** Returns the value, 0 if there is none. */
    int number(String name) {
        return (int) number(name, text(name), Integer.MAX_VALUE);
    }

    /** Decodes a value of a parameter or a header; an empty one is 0. */
    static long number(String name, String value, long max) {
        if (value.isEmpty()) {
            return 0;
        }
        try {
            long number = Long.parseLong(value);
            if (number >= 0 && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // As a number out of range.
        }
        throw invalid(name, "be an integer from 0 to " + max + ", not '" + SafeText.excerpt(value) + "'");
    }

    private static GrpcStatusException invalid(String name, String rule) {
        return new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, name + " must " + rule);
    }
}
