package io.nexusd.core.routing;

import io.nexusd.bus.Routing.Redelivery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The messages of groups for which no member was found. They wait, because a member may reconnect, or the interest of other nodes may be
 * outdated. Bounded by number and bytes. Times are monotonic nanoseconds. Not thread-safe.
 */
final class UnassignedMessages {
    /** A message that waits for a member until a time. */
    record Waiting(Redelivery message, long untilNs) {}

    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private int limit;
    private long byteLimit;
    private long bytes;

    UnassignedMessages(int limit, long byteLimit) {
        setLimits(limit, byteLimit);
    }

    /** Applies to messages that are added later. */
    final void setLimits(int messages, long maxBytes) {
        limit = messages;
        byteLimit = maxBytes;
    }

    /** Adds a message; returns false if there is no room for it. */
    boolean add(Waiting message) {
        int size = message.message().envelope().memoryBytes();
        if (waiting.size() >= limit || bytes + size > byteLimit && !waiting.isEmpty()) {
            return false;
        }
        waiting.add(message);
        bytes += size;
        return true;
    }

    /** Removes and returns all messages, in order. */
    List<Waiting> takeAll() {
        List<Waiting> all = new ArrayList<>(waiting);
        waiting.clear();
        bytes = 0;
        return all;
    }

    int size() {
        return waiting.size();
    }

    long bytes() {
        return bytes;
    }
}
