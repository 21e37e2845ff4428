package io.nexusd.core.routing;

import io.nexusd.bus.Interests.Numbered;
import io.nexusd.bus.Interests.Replay;
import io.nexusd.bus.Interests.Replayed;
import io.nexusd.bus.Interests.TopicReplay;
import io.nexusd.core.store.History;
import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/** Finds the messages that a resumed subscription has missed. Not thread-safe. */
public final class ReplayQuery {
    private final History history;
    private final Function<List<String>, List<Envelope>> retainedMatching;

    /**
     * Creates a query of a history.
     *
     * @param retainedMatching returns the retained messages on topics that match any of the filters
     */
    public ReplayQuery(History history, Function<List<String>, List<Envelope>> retainedMatching) {
        this.history = history;
        this.retainedMatching = retainedMatching;
    }

    /**
     * Finds the missed messages.
     *
     * @param maxBytes the memory for copies of messages. Those of the topics that exceed it count as missing
     */
    public Replayed of(Replay replay, long maxBytes, long nowNs) {
        TopicTrie<Boolean> filters = new TopicTrie<>();
        replay.filters().forEach(filter -> filters.add(filter, true));
        Map<String, Long> after = new LinkedHashMap<>();
        replay.after().forEach((topic, sequence) -> {
            if (matches(filters, topic)) {
                after.put(topic, sequence);
            }
        });
        Map<String, Long> newer = new LinkedHashMap<>(replay.writtenUpTo());
        boolean unknownMessage = !addNewerThan(replay.afterMessageId(), replay.filters(), newer, Math::min);
        if (unknownMessage) {
            history.topics(replay.filters()).forEach(topic -> newer.put(topic, 0L));
        }
        boolean exactOnOthers = addNewerThan(replay.missedAfterId(), replay.filters(), newer, (known, missed) -> known);
        newer.forEach(after::putIfAbsent);
        // The numbers that the application states are positions by themselves, whatever became of the message.
        boolean exact =
                exactOnOthers && (!unknownMessage || replay.after().keySet().containsAll(replay.filters()));
        for (String filter : replay.filters()) {
            if (!Topic.hasWildcard(filter)) {
                after.putIfAbsent(filter, history.lastSequence(filter));
            }
        }
        List<TopicReplay> topics = new ArrayList<>();
        long copiedBytes = 0;
        boolean isTruncated = false;
        for (Map.Entry<String, Long> from : after.entrySet()) {
            String topic = from.getKey();
            long last = history.lastSequence(topic);
            // A higher number is from another node, or from before the topic was removed from the history.
            boolean known = from.getValue() <= last;
            exact &= known;
            long sequence = known ? from.getValue() : 0;
            long bytes = replay.messages() ? history.bytesAfter(topic, sequence) : 0;
            boolean fits = copiedBytes + bytes <= maxBytes;
            copiedBytes += fits ? bytes : 0;
            isTruncated |= !fits;
            List<Numbered> messages = bytes > 0 && fits ? history.after(topic, sequence, nowNs) : List.of();
            topics.add(new TopicReplay(topic, sequence, messages, last, last - sequence - messages.size()));
        }
        return new Replayed(topics, retained(replay, topics, exact), exact, copiedBytes, isTruncated);
    }

    /** Where messages are missing from the history, the retained messages give at least the latest state. */
    private List<Envelope> retained(Replay replay, List<TopicReplay> topics, boolean exact) {
        if (replay.retained() || (replay.messages() && !exact)) {
            return retainedMatching.apply(replay.filters());
        }
        List<String> incomplete = replay.messages()
                ? topics.stream()
                        .filter(topic -> topic.missing() > 0)
                        .map(TopicReplay::topic)
                        .toList()
                : List.of();
        return incomplete.isEmpty() ? List.of() : retainedMatching.apply(incomplete);
    }

    /**
     * Adds the positions that the topics had when a message was recorded; none for an empty id.
     *
     * @param both decides between the position that a topic has already and the one at the message
     * @return false if the message is not known any more
     */
    private boolean addNewerThan(
            String messageId, List<String> filters, Map<String, Long> positions, BinaryOperator<Long> both) {
        Map<String, Long> newer = messageId.isEmpty() ? Map.of() : history.positionsAfter(messageId, filters);
        if (newer == null) {
            return false;
        }
        newer.forEach((topic, sequence) -> positions.merge(topic, sequence, both));
        return true;
    }

    private static boolean matches(TopicTrie<Boolean> filters, String topic) {
        if (Topic.problemWithTopic(topic).isPresent()) {
            return false;
        }
        Set<Boolean> matched = new LinkedHashSet<>();
        filters.match(topic, matched);
        return !matched.isEmpty();
    }
}
