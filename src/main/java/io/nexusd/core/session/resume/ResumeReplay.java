package io.nexusd.core.session.resume;

import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.queue.MissedMessages;
import io.nexusd.core.session.queue.QueueMemory;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.nexusd.model.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The part of a {@link CatchUp} that follows a resume: the messages that the history of this node contributes, the events that mark the
 * replay, and the number of missing messages. Not thread-safe.
 */
public final class ResumeReplay {
    private final List<String> filters;
    private final List<QueuedMessage> history;
    private final List<Envelope> retained;
    private final long missing;
    private final boolean isSurveyed;
    private final Map<String, Notice.ReplayComplete> byTopic = new BoundedMap<>(MissedMessages.MAX_TOPICS);
    private boolean needsRetained;
    private long recovered;
    private long historyBytes;
    private boolean isComplete;
    private boolean hasMessages;

    /**
     * Creates a replay.
     *
     * @param history counted as targets already
     * @param retained delivered if they are wanted, or to give at least the latest state after a gap
     * @param missing the number of messages that the history lacks, or {@link Notice.SubscriptionInfo#UNKNOWN}
     * @param isSurveyed whether these are read from the logs
     */
    ResumeReplay(
            List<String> filters,
            List<QueuedMessage> history,
            List<Envelope> retained,
            boolean wantsRetained,
            long missing,
            boolean isSurveyed) {
        this.filters = filters;
        this.history = new ArrayList<>(history);
        history.forEach(message -> historyBytes += message.bytes());
        this.retained = retained;
        this.missing = missing;
        this.isSurveyed = isSurveyed;
        needsRetained = wantsRetained || (missing != 0 && !isSurveyed);
    }

    /** The messages of the history that are not merged yet. */
    List<QueuedMessage> history() {
        return history;
    }

    /** Removes the messages of the history up to a number. */
    List<QueuedMessage> takeThrough(long number) {
        List<QueuedMessage> taken = new ArrayList<>();
        history.removeIf(message -> message.envelope().number() <= number && taken.add(message));
        taken.forEach(message -> historyBytes -= message.bytes());
        return taken;
    }

    /** Marks sorted messages up to a number as replayed. After the last of all, the replay of each topic ends. */
    List<SubscriberEvent> label(List<QueuedMessage> messages, long through, int fromLogs, boolean isLast) {
        List<SubscriberEvent> events = new ArrayList<>();
        int at = 0;
        for (; at < messages.size() && messages.get(at).envelope().number() <= through; at++) {
            QueuedMessage message = messages.get(at);
            events.add(message.asReplayed());
            byTopic.merge(
                    message.topic(),
                    new Notice.ReplayComplete(message.topic(), 1, message.sequence()),
                    (sum, one) -> new Notice.ReplayComplete(
                            sum.topic(), sum.replayed() + 1, Math.max(sum.latestSequence(), one.latestSequence())));
        }
        hasMessages |= at > 0;
        recovered += fromLogs;
        isComplete = isLast;
        if (isLast) {
            events.addAll(byTopic.values());
            filters.stream()
                    .filter(filter -> Topic.hasWildcard(filter) ? !hasMessages : !byTopic.containsKey(filter))
                    .forEach(filter -> events.add(new Notice.ReplayComplete(filter, 0, 0)));
        }
        events.addAll(messages.subList(at, messages.size()));
        return events;
    }

    void onGap() {
        needsRetained = true;
    }

    List<Envelope> retained(boolean hasGap) {
        return needsRetained || hasGap ? retained : List.of();
    }

    /** The first event of the stream, with the gaps that are known by then. */
    public Notice.SubscriptionInfo info(String id, List<Notice.Gap> gaps) {
        long missed = isSurveyed ? 0 : missing;
        if (!gaps.isEmpty()) {
            boolean isCounted = isSurveyed
                    && isComplete
                    && missing > recovered
                    && gaps.stream().allMatch(gap -> gap.reason() == Loss.EVICTED);
            missed = isCounted ? missing - recovered : Notice.SubscriptionInfo.UNKNOWN;
        }
        return new Notice.SubscriptionInfo(id, filters, missed != 0, missed, hasMessages).because(gaps);
    }

    /** The memory of what is not merged yet. */
    long bytes() {
        return QueueMemory.weight(historyBytes, history.size() + byTopic.size())
                + (long) Integer.BYTES * retained.size();
    }

    int size() {
        return history.size();
    }
}
