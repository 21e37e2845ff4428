package io.nexusd.core.jobs.store;

import java.util.HashMap;
import java.util.Map;

/** The size of jobs by publisher, for those that have a limit. Not thread-safe. */
final class PrincipalBytes {
    private final Map<String, Long> bytes = new HashMap<>();

    /** Adds a size, or subtracts a negative one. A sum never falls below 0. */
    void add(String principal, long change) {
        if (!principal.isEmpty()) {
            long sum = of(principal) + change;
            bytes.compute(principal, (same, before) -> sum > 0 ? sum : null);
        }
    }

    long of(String principal) {
        return bytes.getOrDefault(principal, 0L);
    }

    /** Subtracts all sizes from a total, and forgets them. */
    void moveOutOf(PrincipalBytes total) {
        bytes.forEach((principal, size) -> total.add(principal, -size));
        bytes.clear();
    }
}
