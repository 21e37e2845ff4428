package io.nexusd.core.session.resume;

import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The part of a {@link CatchUp} that follows a resume: it marks the missed messages, and has the retained ones. Not thread-safe. */
public final class ResumeReplay {
    private final List<String> filters;
    private final List<Envelope> retained;
    private final OptionalLong queuedUntilNs;
    private boolean needsRetained;
    private boolean hasMessages;

    /**
     * Creates a replay.
     *
     * @param retained delivered if they are wanted, or to give at least the latest state after a gap
     * @param queuedUntilNs the messages that were queued until then count as missed; empty for a session that is new on this node
     */
    public ResumeReplay(
            List<String> filters, List<Envelope> retained, boolean wantsRetained, OptionalLong queuedUntilNs) {
        this.filters = filters;
        this.retained = retained;
        this.queuedUntilNs = queuedUntilNs;
        needsRetained = wantsRetained;
    }

    /** Marks sorted messages as replayed: those up to a number, and up to the last one that has waited for the resume. */
    List<QueuedMessage> label(List<QueuedMessage> messages, long through) {
        long last = through;
        for (QueuedMessage message : messages) {
            if (queuedUntilNs.isPresent() && message.queuedNs() - queuedUntilNs.getAsLong() <= 0) {
                last = Math.max(last, message.envelope().number());
            }
        }
        List<QueuedMessage> labelled = new ArrayList<>(messages.size());
        for (QueuedMessage message : messages) {
            boolean isMissed = message.envelope().number() <= last;
            labelled.add(isMissed ? message.asReplayed() : message);
            hasMessages |= isMissed;
        }
        return labelled;
    }

    void onGap() {
        needsRetained = true;
    }

    List<Envelope> retained(boolean hasGap) {
        return needsRetained || hasGap ? retained : List.of();
    }

    /** The first event of the stream, with the gaps that are known by then. */
    public Notice.SubscriptionInfo info(String id, List<Notice.Gap> gaps) {
        long missed = gaps.isEmpty() ? 0 : Notice.SubscriptionInfo.UNKNOWN;
        return new Notice.SubscriptionInfo(id, filters, missed != 0, missed, hasMessages).because(gaps);
    }

    /** The memory of the references to the retained messages. */
    long bytes() {
        return (long) Integer.BYTES * retained.size();
    }
}
