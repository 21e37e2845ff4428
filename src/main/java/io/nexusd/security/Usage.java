package io.nexusd.security;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The connections and the publish rate of each principal. Thread-safe, because the connections of one principal are on several event loops.
 * A principal that uses nothing is forgotten.
 */
public final class Usage {
    /** The result of {@link #publish} for messages that are refused. */
    public static final long REFUSED = -1;

    private static final long NS_PER_S = 1_000_000_000;
    private static final int MIN_SWEPT = 1024;

    private final Map<String, Long> connections = new ConcurrentHashMap<>();

    /** The time at which the earlier messages of a principal have been spread at its rate (the generic cell rate algorithm). */
    private final Map<String, Long> paidUntilNs = new ConcurrentHashMap<>();

    private volatile int sweepAbove = MIN_SWEPT;

    /** Counts a connection unless the principal has this many; returns whether it did. */
    public boolean connect(String principal, long limit) {
        if (connections.merge(principal, 1L, Long::sum) <= limit) {
            return true;
        }
        disconnect(principal);
        return false;
    }

    /** A counted connection has ended. */
    public void disconnect(String principal) {
        connections.computeIfPresent(principal, (same, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Counts messages. After a pause, those of one second may come at once. Only the first one has to fit; the others delay later calls.
     *
     * @return the time for which the publisher has to wait; or {@link #REFUSED}, without counting, if that is more than {@code maxWaitNs}
     */
    public long publish(String principal, long perSecond, int messages, long maxWaitNs, long nowNs) {
        long intervalNs = NS_PER_S / perSecond;
        while (true) {
            Long before = paidUntilNs.get(principal);
            long owedNs = before == null ? 0 : Math.max(0, before - nowNs);
            long waitNs = Math.max(0, owedNs + intervalNs - NS_PER_S);
            if (waitNs > maxWaitNs) {
                return REFUSED;
            }
            long after = nowNs + owedNs + messages * intervalNs;
            if (before == null ? addFirst(principal, after, nowNs) : paidUntilNs.replace(principal, before, after)) {
                return waitNs;
            }
        }
    }

    private boolean addFirst(String principal, long untilNs, long nowNs) {
        if (paidUntilNs.size() > sweepAbove) {
            paidUntilNs.values().removeIf(paidNs -> paidNs - nowNs < 0);
            sweepAbove = Math.max(MIN_SWEPT, 2 * paidUntilNs.size());
        }
        return paidUntilNs.putIfAbsent(principal, untilNs) == null;
    }

    /** The number of entries in memory. */
    int size() {
        return connections.size() + paidUntilNs.size();
    }
}
