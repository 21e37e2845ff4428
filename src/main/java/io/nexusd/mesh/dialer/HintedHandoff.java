package io.nexusd.mesh.dialer;

import io.nexusd.model.NodeId;
import io.nexusd.model.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Messages that a restarted node has not acknowledged, kept for its next instance until that one has stated its interest. They serve
 * subscribers without a position, which cannot read the origin log after a kill. Bounded by the
 * limits of an outbound queue and by time. Not thread-safe.
 */
final class HintedHandoff {
    private record Hints(List<Outbox.Entry> entries, long untilNs) {}

    private final Map<NodeId, Hints> bySuccessor = new HashMap<>();

    /** Keeps messages for the next instance of a node. */
    void keep(NodeId successor, List<Outbox.Entry> entries, long untilNs) {
        Hints before = bySuccessor.get(successor);
        List<Outbox.Entry> all = new ArrayList<>(before == null ? List.of() : before.entries());
        all.addAll(entries);
        bySuccessor.put(successor, new Hints(all, untilNs));
    }

    boolean isEmpty() {
        return bySuccessor.isEmpty();
    }

    /** Removes and returns the messages that match the interest of the successor, in order. */
    List<Outbox.Entry> claim(NodeId successor, List<String> filters) {
        Hints hints = bySuccessor.get(successor);
        List<Outbox.Entry> claimed = new ArrayList<>();
        if (hints == null) {
            return claimed;
        }
        Map<String, Boolean> matches = new HashMap<>();
        hints.entries().removeIf(entry -> {
            boolean isWanted = entry.envelope.retain()
                    || matches.computeIfAbsent(
                            entry.envelope.topic(),
                            topic -> filters.stream().anyMatch(filter -> Topic.matches(filter, topic)));
            if (isWanted) {
                claimed.add(entry);
            }
            return isWanted;
        });
        if (hints.entries().isEmpty()) {
            bySuccessor.remove(successor);
        }
        return claimed;
    }

    /** Removes and returns the messages that were not claimed in time. */
    List<Outbox.Entry> takeExpired(long nowNs) {
        List<Outbox.Entry> expired = new ArrayList<>();
        bySuccessor.values().removeIf(hints -> {
            boolean isExpired = hints.untilNs() - nowNs <= 0;
            if (isExpired) {
                expired.addAll(hints.entries());
            }
            return isExpired;
        });
        return expired;
    }

    /** Removes and returns the messages kept for a successor that was removed itself. */
    List<Outbox.Entry> takeBack(NodeId successor) {
        Hints hints = bySuccessor.remove(successor);
        return hints == null ? List.of() : hints.entries();
    }

    /** The number of kept messages. */
    int size() {
        return bySuccessor.isEmpty()
                ? 0
                : bySuccessor.values().stream()
                        .mapToInt(hints -> hints.entries().size())
                        .sum();
    }
}
