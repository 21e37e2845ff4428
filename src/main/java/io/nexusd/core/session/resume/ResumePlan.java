package io.nexusd.core.session.resume;

import io.nexusd.bus.Interests.Replayed;
import io.nexusd.bus.Interests.TopicReplay;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.ResumeOptions.GapRecovery;
import io.nexusd.core.session.Subscriber;
import io.nexusd.core.session.queue.Backlog;
import io.nexusd.core.session.queue.DeliveryQueue;
import io.nexusd.core.session.queue.MissedMessages;
import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import io.nexusd.telemetry.Meters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The resumption of a subscription. It puts the messages that the router has found before the live ones, so that each message is delivered
 * once, and computes the number of missing ones. The queue has received live messages since the request to the router; those that are also
 * in the reply are removed from it.
 */
public final class ResumePlan {
    private final Subscriber subscriber;
    private final DeliveryQueue queue;
    private final Backlog backlog;
    private final MissedMessages missed;
    private final GapRecovery recovery;
    private final Replayed replayed;
    private final Meters meters;

    public ResumePlan(
            Subscriber subscriber,
            DeliveryQueue queue,
            Backlog backlog,
            MissedMessages missed,
            GapRecovery recovery,
            Replayed replayed,
            Meters meters) {
        this.subscriber = subscriber;
        this.queue = queue;
        this.backlog = backlog;
        this.missed = missed;
        this.recovery = recovery;
        this.replayed = replayed;
        this.meters = meters;
    }

    /** Fills the backlog; returns the number of messages that the subscription has missed and that are not replayed. */
    public long fillBacklog() {
        long missing = settle(recovery == GapRecovery.REPLAY ? Meters.Dropped.QUEUE_FULL : Meters.Dropped.DISCONNECTED);
        Set<String> ids = new HashSet<>();
        for (TopicReplay replay : replayed.topics()) {
            replay.messages().forEach(numbered -> ids.add(numbered.envelope().messageId()));
        }
        // A retained message that is replayed is not delivered a second time.
        List<Envelope> retained = replayed.retained().stream()
                .filter(envelope -> !ids.contains(envelope.messageId()))
                .toList();
        backlog.addRetained(retained);
        if (recovery == GapRecovery.REPLAY) {
            replayed.topics().forEach(backlog::addReplay);
            completeEmptyFilters();
        }
        return missing;
    }

    /** Removes the replayed messages from the queue. Returns the number of missed messages that are not replayed, and counts them for the reason. */
    long settle(Meters.Dropped reason) {
        Map<String, TopicReplay> byTopic = new HashMap<>();
        replayed.topics().forEach(replay -> byTopic.put(replay.topic(), replay));
        List<QueuedMessage> covered = queue.removeIf(message -> {
            TopicReplay replay = byTopic.get(message.topic());
            return replay != null && message.sequence() > replay.after() && message.sequence() <= replay.lastSequence();
        });
        account(covered, reason);

        long unanswered = missed.countExceptOn(byTopic.keySet());
        return unanswered
                - answeredWithoutPosition()
                + replayed.topics().stream().mapToLong(TopicReplay::missing).sum();
    }

    /** The number of missed messages on topics without a position of their own for which there is a replay. */
    private long answeredWithoutPosition() {
        long answered = 0;
        for (TopicReplay replay : replayed.topics()) {
            answered += missed.hasPosition(replay.topic()) ? 0 : replay.lastSequence() - replay.after();
        }
        return Math.min(answered, missed.countBeyondTopics());
    }

    /** The first event of the stream. */
    Notice.SubscriptionInfo info(long missing) {
        return new Notice.SubscriptionInfo(
                subscriber.id(), subscriber.options().filters(), missing != 0, missing, hasReplay());
    }

    private boolean hasReplay() {
        return recovery == GapRecovery.REPLAY
                && replayed.topics().stream()
                        .anyMatch(topic -> !topic.messages().isEmpty());
    }

    /** An application that waits for the end of the replay of a filter with wildcards receives it even if no topic has matched. */
    private void completeEmptyFilters() {
        if (replayed.topics().isEmpty()) {
            for (String filter : subscriber.options().filters()) {
                if (Topic.hasWildcard(filter)) {
                    backlog.addReplay(new TopicReplay(filter, 0, List.of(), 0, 0));
                }
            }
        }
    }

    /**
     * Counts the targets. A missed message that is replayed was counted as a target before. A message that is replayed although it was
     * written, or reported as dropped, is a new target. Missed messages that have left the history are counted first.
     */
    private void account(List<QueuedMessage> covered, Meters.Dropped reason) {
        Map<String, Long> lost = missed.countByTopic();
        covered.forEach(message -> lost.merge(message.topic(), 1L, Long::sum));
        long lostBeyond = missed.countBeyondTopics();
        long again = 0;
        for (TopicReplay replay : replayed.topics()) {
            long onTopic = lost.getOrDefault(replay.topic(), 0L);
            long foundMissed = Math.min(replay.messages().size(), Math.max(0, onTopic - replay.missing()));
            lost.put(replay.topic(), onTopic - foundMissed);
            long others = replay.messages().size() - foundMissed;
            long foundBeyond = missed.hasPosition(replay.topic()) ? 0 : Math.min(others, lostBeyond);
            lostBeyond -= foundBeyond;
            again += others - foundBeyond;
        }
        meters.targets(again);

        lost.forEach((topic, messages) -> meters.dropped(reason, topic, messages));
        meters.dropped(reason, lostBeyond);
    }
}
