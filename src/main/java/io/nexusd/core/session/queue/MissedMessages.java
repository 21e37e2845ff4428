package io.nexusd.core.session.queue;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Envelope;
import io.nexusd.telemetry.Meters;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;

/**
 * The messages that a subscription misses while it has no stream: for each topic the last number that it has received, and the number of
 * later messages. The messages themselves are in the router's history. Not thread-safe.
 */
public final class MissedMessages {
    /** The largest number of topics with a position of their own. The position on further ones is that of {@link #lastPositioned}. */
    public static final int MAX_TOPICS = 10_000;

    /** A topic with its entry, about. */
    private static final int TOPIC_BYTES = 128;

    private final MissedByTopic byTopic = new MissedByTopic();
    private long missed;
    private int maxTopics = MAX_TOPICS;
    private long beyondTopics;
    /** The id of the last message that was recorded before there were too many topics; empty before the first. */
    private String lastPositioned = "";

    /** Records a message that arrived for the subscription, or was queued. Messages of a topic may be recorded in any order. */
    public void note(Envelope envelope, long sequence) {
        note(envelope, sequence, 1);
    }

    /** Records messages, in the order of their arrival. */
    @SuppressWarnings(
            "ReferenceEquality") // Equal topics are mostly one instance, and a shorter run gives the same result.
    public void note(QueuedMessage[] messages) {
        int first = 0;
        long lowest = Long.MAX_VALUE;
        for (int i = 0; i < messages.length; i++) {
            lowest = Math.min(lowest, messages[i].sequence());
            if (i + 1 == messages.length || messages[i + 1].topic() != messages[i].topic()) {
                note(messages[i].envelope(), lowest, i + 1 - first);
                first = i + 1;
                lowest = Long.MAX_VALUE;
            }
        }
    }

    private void note(Envelope last, long lowestSequence, int count) {
        String topic = last.topic();
        missed += count;
        int index = byTopic.indexOf(topic);
        if (index == MissedByTopic.NONE && byTopic.size() < maxTopics) {
            index = byTopic.add(topic);
        }
        if (index == MissedByTopic.NONE) {
            beyondTopics += count;
            return;
        }
        lastPositioned = beyondTopics == 0 ? last.messageId() : lastPositioned;
        // A message that was dropped as the newest one is recorded before the messages that were queued at that time.
        byTopic.note(index, lowestSequence, count);
    }

    /** The last number that the subscription has received, by topic, for topics with missed messages. */
    public Map<String, Long> lastByTopic() {
        return toMap(byTopic::lastSequence);
    }

    /** The numbers of messages missed by topic; without those beyond the topics with a position of their own. */
    public Map<String, Long> countByTopic() {
        return toMap(byTopic::messages);
    }

    private Map<String, Long> toMap(IntToLongFunction valueAt) {
        Map<String, Long> values = new HashMap<>();
        for (int i = 0; i < byTopic.size(); i++) {
            values.put(byTopic.topic(i), valueAt.applyAsLong(i));
        }
        return values;
    }

    /** Whether messages were missed on a topic that has a position of its own. */
    public boolean hasPosition(String topic) {
        return byTopic.indexOf(topic) != MissedByTopic.NONE;
    }

    /** The message after which the missed ones on topics without a position of their own have arrived; empty if there are none. */
    public String beforeOtherTopics() {
        return beyondTopics == 0 ? "" : lastPositioned;
    }

    /** The number of messages missed on topics without a position of their own. */
    public long countBeyondTopics() {
        return beyondTopics;
    }

    /** Counts all of them as dropped for the reason. */
    public void drop(Meters.Dropped reason, Meters meters) {
        countByTopic().forEach((topic, messages) -> meters.dropped(reason, topic, messages));
        meters.dropped(reason, beyondTopics);
    }

    /** Gives no further topic a position of its own, because memory is short. */
    public void freeze() {
        maxTopics = Math.max(1, byTopic.size());
    }

    /** The memory of the positions. */
    public long bytes() {
        return (long) TOPIC_BYTES * byTopic.size();
    }

    /** The number of messages missed. */
    public long count() {
        return missed;
    }

    /** The number of messages missed on other topics than these, including topics without a position of their own. */
    public long countExceptOn(Set<String> topics) {
        long others = beyondTopics;
        for (int i = 0; i < byTopic.size(); i++) {
            others += topics.contains(byTopic.topic(i)) ? 0 : byTopic.messages(i);
        }
        return others;
    }
}
