package io.nexusd.bridge.kafka;

import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.model.Crc64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides where a source begins in a partition. A committed position states the id of its topic, because a consumer can commit one of a deleted
 * topic to its successor, and a hash of the rules, which tells a new topic from one that is only new to the route. Outlives connections.
 */
final class KafkaStarts {
    private static final Pattern METADATA = Pattern.compile("topic=(\\S+) rules=(\\S+)");

    private final String rules;
    /** The first positions of the group, in the partitions whose earlier records the route leaves out. */
    private final Map<TopicPartition, OffsetAndMetadata> firstPositions = new HashMap<>();

    private boolean needsEnds;

    KafkaStarts(RouteSettings route, boolean beginsAtEnd) {
        rules = Long.toHexString(Crc64.ofLines(route.filters()));
        needsEnds = beginsAtEnd;
    }

    /** Whether the route has yet to learn where the existing records end. */
    boolean needsEnds() {
        return needsEnds;
    }

    /**
     * Returns the partitions that begin at their end. Those that were added while the group existed have only records that it has to read.
     *
     * @param committed the positions of the group in these partitions, null for none
     */
    List<TopicPartition> newToGroup(
            Collection<TopicPartition> partitions, Map<TopicPartition, OffsetAndMetadata> committed) {
        Set<String> known = new HashSet<>();
        for (TopicPartition partition : partitions) {
            OffsetAndMetadata position = committed.get(partition);
            if (position != null) {
                Matcher stated = METADATA.matcher(position.metadata());
                if (!stated.matches() || stated.group(2).equals(rules)) {
                    return List.of();
                }
                known.add(partition.topic());
            }
        }
        return partitions.stream()
                .filter(partition -> !known.contains(partition.topic()))
                .toList();
    }

    /**
     * Returns the offsets at which a new group begins: in each partition, the earliest at which one of its predecessors would continue. A
     * partition without an offset is read from its beginning.
     *
     * @param ends the ends of the partitions that the route reads
     * @param predecessors the positions of each group
     */
    Map<TopicPartition, Long> inherited(
            Map<TopicPartition, Long> ends,
            Map<String, String> topicIds,
            List<Map<TopicPartition, OffsetAndMetadata>> predecessors) {
        Map<TopicPartition, Long> earliest = new HashMap<>();
        Set<TopicPartition> unread = new HashSet<>();
        for (Map<TopicPartition, OffsetAndMetadata> positions : predecessors) {
            Set<TopicPartition> atEnd =
                    needsEnds && !positions.isEmpty() ? Set.copyOf(newToGroup(ends.keySet(), positions)) : Set.of();
            ends.forEach((partition, end) -> (atEnd.contains(partition)
                            ? Optional.of(end)
                            : offsetIn(topicIds.get(partition.topic()), positions.get(partition)))
                    .ifPresentOrElse(
                            offset -> earliest.merge(partition, offset, Math::min), () -> unread.add(partition)));
        }
        earliest.keySet().removeAll(unread);
        return earliest;
    }

    /** Notes where the group begins in some partitions, and returns these offsets as positions. */
    Map<TopicPartition, OffsetAndMetadata> beginAt(Map<TopicPartition, Long> offsets, Map<String, String> topicIds) {
        needsEnds = false;
        offsets.forEach((partition, offset) ->
                firstPositions.put(partition, position(offset, topicIds.get(partition.topic()))));
        return Map.copyOf(firstPositions);
    }

    /**
     * Returns the offset at which to continue; empty for the beginning.
     *
     * @param committed null for none
     */
    Optional<Long> offset(TopicPartition partition, String topicId, OffsetAndMetadata committed) {
        return offsetIn(topicId, committed == null ? firstPositions.get(partition) : committed);
    }

    /** Returns the offset of a position, unless the position is null or belongs to a deleted topic. */
    private static Optional<Long> offsetIn(String topicId, OffsetAndMetadata stored) {
        return Optional.ofNullable(stored)
                .filter(position -> {
                    Matcher stated = METADATA.matcher(position.metadata());
                    return !stated.matches() || stated.group(1).equals(topicId);
                })
                .map(OffsetAndMetadata::offset);
    }

    /** Returns the position to commit. */
    OffsetAndMetadata position(long offset, String topicId) {
        return new OffsetAndMetadata(offset, "topic=" + topicId + " rules=" + rules);
    }
}
