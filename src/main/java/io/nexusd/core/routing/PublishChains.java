package io.nexusd.core.routing;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobHeaders;
import java.util.Map;

/**
 * Keeps the publishes of a chain from overtaking a refused one. A publish passes only if the one before it has passed on this node. So a
 * chain also ends where a frontend has refused a publish, where its client has changed the node, and when this node has forgotten it. The
 * client then begins a new chain. Does no I/O. Not thread-safe.
 */
final class PublishChains {
    static final String BROKEN =
            "the message is not published, because this node has not accepted the one before it in its chain; repeat both in a new chain";

    static final int MAX_CHAINS = 1024;

    /** An entry with the longest name, at two bytes for each character. */
    private static final int CHAIN_BYTES = 640;

    private static final class Chain {
        /** The number of the first publish that has not passed. */
        private long next;

        private long firstRefused = Long.MAX_VALUE;
    }

    private final Map<String, Chain> byName = BoundedMap.leastRecentlyUsed(MAX_CHAINS);

    /** Returns whether a publish may pass, and if so lets its successor follow. A publish may be checked again. */
    boolean admit(String resendId) {
        long number = numberOf(resendId);
        if (number < 0) {
            return true;
        }
        Chain chain = chainOf(resendId);
        if (number > chain.next || number >= chain.firstRefused) {
            return false;
        }
        chain.next = Math.max(chain.next, number + 1);
        return true;
    }

    /** Stops the publishes behind a refused one, also those that have passed a first check. */
    void onRefused(String resendId) {
        long number = numberOf(resendId);
        if (number >= 0) {
            Chain chain = chainOf(resendId);
            chain.firstRefused = Math.min(chain.firstRefused, number);
        }
    }

    long bytes() {
        return (long) CHAIN_BYTES * byName.size();
    }

    private Chain chainOf(String resendId) {
        return byName.computeIfAbsent(resendId.substring(0, resendId.lastIndexOf('/')), _ -> new Chain());
    }

    /** Negative for a publish without a chain. */
    private static long numberOf(String resendId) {
        if (!resendId.startsWith(JobHeaders.CHAIN)) {
            return -1;
        }
        try {
            return Long.parseLong(resendId, resendId.lastIndexOf('/') + 1, resendId.length(), 10);
        } catch (NumberFormatException _) {
            return -1;
        }
    }
}
