package io.nexusd.sim;

import java.util.Map;
import java.util.TreeMap;

/** Counts how often each exception to a promise applies. */
final class Excuses {
    final Map<String, Long> counts = new TreeMap<>();

    /** Returns the condition. */
    boolean apply(Excuse excuse, boolean holds) {
        if (holds) {
            counts.merge(excuse.name(), 1L, Long::sum);
        }
        return holds;
    }
}
