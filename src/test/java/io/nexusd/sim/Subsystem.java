package io.nexusd.sim;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** The part of the product whose promise a run has broken. Each violation begins with its {@link #label}. */
enum Subsystem {
    JOBS,
    /** Delays, ids, keys, and the commands of operators. */
    JOB_OPTIONS,
    MESSAGES,
    /** MQTT sessions and durable subscriptions. */
    SESSIONS,
    RETAINED,
    /** The memory budget, the ledger and errors in the log of a node. */
    NODE,
    /** The run has not reached its end, or the mesh stood still after it. */
    PROGRESS;

    String label() {
        return "[" + name().toLowerCase(Locale.ROOT).replace('_', ' ') + "] ";
    }

    /** The subsystems that the message of a failed run names. */
    static Set<Subsystem> in(String failure) {
        Set<Subsystem> named = EnumSet.allOf(Subsystem.class);
        named.removeIf(subsystem -> !failure.contains(subsystem.label()));
        return named.isEmpty() ? EnumSet.of(PROGRESS) : named;
    }
}
