package io.nexusd.core.retained;

import io.nexusd.model.Envelope;
import io.nexusd.model.PresentValues;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The present values among the messages of a {@link RetainedStore}, by host. They may take half of each limit of the store. Not thread-safe. */
final class PresentIndex {
    private static final int ENTRY_BYTES = 48;

    private final Map<String, Set<String>> topicsByHost = new HashMap<>();
    private final RetainedShares shares = new RetainedShares();
    private int size;
    private long bytes;

    void add(Envelope value) {
        topicsByHost.computeIfAbsent(value.source(), first -> new HashSet<>()).add(value.topic());
        shares.add(value);
        size++;
        bytes += value.memoryBytes();
    }

    void remove(Envelope value) {
        topicsByHost.computeIfPresent(
                value.source(), (host, topics) -> topics.remove(value.topic()) && topics.isEmpty() ? null : topics);
        shares.remove(value);
        size--;
        bytes -= value.memoryBytes();
    }

    Set<String> hosts() {
        return topicsByHost.keySet();
    }

    List<String> topicsOf(String host) {
        return List.copyOf(topicsByHost.getOrDefault(host, Set.of()));
    }

    RetainedShares shares() {
        return shares;
    }

    int size() {
        return size;
    }

    /** The memory of the index. */
    long memoryBytes() {
        return shares.memoryBytes() + (long) ENTRY_BYTES * size;
    }

    /**
     * The reason to refuse a value; empty if it fits. A present value may always be replaced by one that is no larger.
     *
     * @param replaced the message on its topic; null for none
     */
    Optional<String> refusal(Envelope value, Envelope replaced, int maxMessages, long maxBytes) {
        boolean replaces = replaced != null && PresentValues.isValue(replaced);
        long growth = (long) value.memoryBytes() - (replaces ? replaced.memoryBytes() : 0);
        if (!replaces && size >= maxMessages / 2) {
            return Optional.of("the mesh has " + size + " present values, and may have half of retained.max-messages ("
                    + maxMessages + "); withdraw values, or raise that key on all nodes");
        }
        if (growth > 0 && bytes + growth > maxBytes / 2) {
            return Optional.of("present values would take " + (bytes + growth) + " bytes, and may take half of the "
                    + maxBytes + " bytes that this node has for retained messages; use smaller values, or raise"
                    + " retained.max-bytes and the memory on all nodes");
        }
        return Optional.empty();
    }
}
