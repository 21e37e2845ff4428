package io.nexusd.core.retained;

import io.nexusd.bus.Retention.Version;
import io.nexusd.model.Envelope;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * The retained messages of each principal, and the order of eviction: the oldest message of the largest holder goes first. The order depends
 * only on the messages, so all nodes evict the same ones. Not thread-safe.
 */
final class RetainedShares {
    /** The memory of a share and its entries in the indexes. */
    private static final int SHARE_BYTES = 240;

    /** The memory of the sender of a message, without its name. */
    private static final int SENDER_BYTES = 64;

    private static final class Share {
        private final TreeSet<Version> byAge = new TreeSet<>(VersionOrder.OLDEST_FIRST);
        private long bytes;
    }

    private final Map<String, Share> byPrincipal = new HashMap<>();
    private final NavigableSet<Share> byBytes = largestFirst(share -> share.bytes);
    private final NavigableSet<Share> byCount = largestFirst(share -> share.byAge.size());
    private long senderBytes;

    private static NavigableSet<Share> largestFirst(ToLongFunction<Share> size) {
        return new TreeSet<>(Comparator.comparingLong(size)
                .reversed()
                .thenComparing(share -> share.byAge.first(), VersionOrder.OLDEST_FIRST));
    }

    void add(Envelope message, Version version) {
        change(message, 1, versions -> versions.add(version));
    }

    void remove(Envelope message, Version version) {
        change(message, -1, versions -> versions.remove(version));
    }

    private void change(Envelope message, long sign, Consumer<Set<Version>> edit) {
        String principal = message.sender().principal();
        Share share = byPrincipal.computeIfAbsent(principal, first -> new Share());
        if (!share.byAge.isEmpty()) {
            byBytes.remove(share);
            byCount.remove(share);
        }
        edit.accept(share.byAge);
        share.bytes += sign * message.memoryBytes();
        senderBytes += principal.isEmpty() ? 0 : sign * (SENDER_BYTES + principal.length());
        if (share.byAge.isEmpty()) {
            byPrincipal.remove(principal);
        } else {
            byBytes.add(share);
            byCount.add(share);
        }
    }

    long bytesOf(String principal) {
        Share share = byPrincipal.get(principal);
        return share == null ? 0 : share.bytes;
    }

    /** The topic to evict for lack of bytes, or else for the number of messages. There must be one. */
    String nextToEvict(boolean lacksBytes) {
        return (lacksBytes ? byBytes : byCount).first().byAge.first().topic();
    }

    /** Whether a version would be evicted before all others. It does not state its sender, so that is known only where no message has one. */
    boolean wouldGoFirst(Version version) {
        return senderBytes == 0
                && !byCount.isEmpty()
                && VersionOrder.isNewer(byCount.first().byAge.first(), version);
    }

    /** The memory that principals add to that of the messages. */
    long memoryBytes() {
        return senderBytes == 0 ? 0 : senderBytes + (long) SHARE_BYTES * byPrincipal.size();
    }
}
