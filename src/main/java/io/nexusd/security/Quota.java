package io.nexusd.security;

import io.nexusd.model.Sizes;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;

/** What a rule can limit for each principal on one node. */
public enum Quota {
    CONNECTIONS("connections", "close one"),
    SUBSCRIPTIONS("subscriptions", "end one"),
    HELD_BYTES("bytes", "read faster"),
    RETAINED_BYTES("bytes", "clear retained messages"),
    JOB_BYTES("bytes", "wait until workers have done its jobs"),
    PUBLISH_RATE("messages a second", "publish more slowly");

    /** The value of a limit that lifts those of less specific rules. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final long MAX_COUNT = 1_000_000_000;
    /** A smaller number probably lacks its unit. */
    private static final long MIN_BYTES = 1024;

    private static final long MAX_BYTES = 1L << 40;

    private final String unit;
    private final String remedy;

    Quota(String unit, String remedy) {
        this.unit = unit;
        this.remedy = remedy;
    }

    /** The name in rules, logs and metrics. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Parses the value of a limit; empty if it breaks the {@link #rule}. */
    Optional<Long> parse(String value) {
        if (value.equals("unlimited")) {
            return Optional.of(UNLIMITED);
        }
        if (isSize()) {
            return Sizes.bytes(value)
                    .filter(size -> size.compareTo(BigInteger.valueOf(MIN_BYTES)) >= 0
                            && size.compareTo(BigInteger.valueOf(MAX_BYTES)) <= 0)
                    .map(BigInteger::longValue);
        }
        return Optional.of(value)
                .filter(text -> text.matches("[1-9][0-9]{0,9}"))
                .map(Long::valueOf)
                .filter(count -> count <= MAX_COUNT);
    }

    private boolean isSize() {
        return unit.equals("bytes");
    }

    String rule() {
        return isSize()
                ? "a size from 1K to 1T, such as 16M, or unlimited"
                : "a number of " + unit + " from 1 to " + MAX_COUNT + ", in digits only, or unlimited";
    }

    /**
     * The limit of a principal.
     *
     * @param rule the file and line that set it
     */
    public record Limit(Quota quota, long value, String rule) {
        /** The refusal of a caller who has reached this limit. */
        public Refusal refusal(Caller caller) {
            return refusal(caller.principal());
        }

        Refusal refusal(String principal) {
            return new Refusal(
                    Refusal.Kind.LIMITED,
                    "'" + principal + "' has reached its limit of " + value + " " + quota.unit
                            + " on this node (" + quota.text() + "); " + quota.remedy
                            + ", or ask who keeps the ACL of this node",
                    quota.text(),
                    "",
                    rule);
        }
    }
}
