package io.nexusd.core.session.durable;

import io.nexusd.core.session.BacklogOwner;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * The sink of a subscription with a name, which outlasts the streams of its applications. It passes events to the present stream, and without
 * one it notes the losses for the next. Lives on the event loop of the sessions.
 */
public final class NameSink implements SubscriberSink {
    /** The last message that counts as processed because it was written. */
    record Written(String origin, long number, long timestampMs) {
        static final Written NONE = new Written("", 0, 0);
    }

    private static final int MAX_GAPS = 16;

    /** The subscription. Its methods are called from within the session, so they must not call it. */
    public interface Owner extends BacklogOwner {
        /** The session has its position, and delivers. */
        void onStarted();

        /** The session was removed. */
        Future<Void> onEnded(EndReason reason, String detail);

        /** Ends the present stream and keeps the subscription. */
        void pause();
    }

    private final Owner owner;
    /** With {@link #dropped}, the losses that were not written to a stream yet. */
    private final List<Notice.Gap> gaps = new ArrayList<>(0);

    private long dropped;
    private Written written = Written.NONE;
    private Listener session;
    private boolean isStopped;
    /** Null while there is none, like its options. */
    private SubscriberSink stream;

    private SubscribeOptions options;

    NameSink(Owner owner) {
        this.owner = owner;
    }

    public Owner owner() {
        return owner;
    }

    /** The session, for the events of a stream. */
    @Override
    public BacklogOwner backlogOwner() {
        return owner;
    }

    Listener session() {
        return session;
    }

    /** Writes the first event of a stream, with the losses since the last one, and passes the later events to it. */
    void attach(SubscriberSink begun, SubscribeOptions itsOptions, Notice.SubscriptionInfo info) {
        stream = begun;
        options = itsOptions;
        begun.notice(info.missing(gaps.isEmpty() ? dropped : Notice.SubscriptionInfo.UNKNOWN)
                .because(gaps()));
        forgetReported();
    }

    /** Forgets the losses if the stream has written them. Returns whether there were any. */
    boolean forgetReported() {
        if ((dropped == 0 && gaps.isEmpty()) || !writesNotices()) {
            return false;
        }
        dropped = 0;
        gaps.clear();
        return true;
    }

    private boolean writesNotices() {
        return stream != null && !stream.withholdsFirstEvent();
    }

    void detach() {
        stream = null;
        options = null;
    }

    /** Begins no further delivery. */
    void stop() {
        isStopped = true;
    }

    void addDropped(long messages) {
        dropped += messages;
    }

    void addGap(Notice.Gap gap) {
        if (gaps.size() < MAX_GAPS && !gaps.contains(gap)) {
            gaps.add(gap);
        }
    }

    /** Forgets all gaps but the first ones. */
    void keepGaps(int count) {
        gaps.subList(Math.min(count, gaps.size()), gaps.size()).clear();
    }

    long dropped() {
        return dropped;
    }

    List<Notice.Gap> gaps() {
        return List.copyOf(gaps);
    }

    Written written() {
        return written;
    }

    void setWritten(Written last) {
        written = last;
    }

    @Override
    public void open(SubscribeOptions ofSession, Listener listener) {
        session = listener;
    }

    @Override
    public boolean writable() {
        return stream == null || stream.writable();
    }

    @Override
    public boolean isAway() {
        return stream == null;
    }

    @Override
    public boolean isNamed() {
        return true;
    }

    @Override
    public boolean collects() {
        return stream == null;
    }

    @Override
    public int freeDeliveries() {
        return isStopped ? 0 : Integer.MAX_VALUE;
    }

    @Override
    public boolean awaitsAcknowledgement(QueuedMessage message) {
        return stream == null || options.acknowledgement().isPresent();
    }

    @Override
    public SubscriberSink carrier() {
        return stream == null ? this : stream;
    }

    @Override
    public void write(List<QueuedMessage> messages) {
        if (stream != null) {
            noteWritten(messages.get(messages.size() - 1));
            stream.write(messages);
        }
    }

    /** An application cannot tell whether its predecessor was on this node, so recovered messages look like those that were queued. */
    @Override
    public void writeBacklog(List<SubscriberEvent> events) {
        List<SubscriberEvent> messages = new ArrayList<>();
        for (SubscriberEvent event : stream == null ? List.<SubscriberEvent>of() : events) {
            if (event instanceof QueuedMessage message) {
                noteWritten(message);
                messages.add(message.kind() == QueuedMessage.Kind.REPLAYED ? message.asLive() : message);
            }
        }
        if (!messages.isEmpty()) {
            stream.writeBacklog(messages);
        }
    }

    private void noteWritten(QueuedMessage message) {
        Envelope envelope = message.envelope();
        if (message.deliveryId() == 0 && envelope.number() != 0 && message.kind() != QueuedMessage.Kind.RETAINED) {
            written = new Written(envelope.source(), envelope.number(), envelope.timestampMs());
        }
    }

    @Override
    public void notice(Notice notice) {
        if (notice instanceof Notice.SubscriptionInfo info) {
            info.gaps().forEach(this::addGap);
            owner.onStarted();
            return;
        }
        if (!writesNotices()) {
            noteLoss(notice);
        }
        if (stream != null) {
            pass(notice);
        }
    }

    private void noteLoss(Notice notice) {
        if (notice instanceof Notice.Gap gap) {
            addGap(gap);
        } else if (notice instanceof Notice.BackpressureWarning warning) {
            addDropped(warning.dropped() + warning.expired());
        }
    }

    private void pass(Notice notice) {
        if (notice instanceof Notice.Gap gap && !options.positions()) {
            stream.notice(gap.asWarning());
        } else if (options.positions() || !(notice instanceof Notice.Checkpoint)) {
            stream.notice(notice);
        }
    }

    @Override
    public void onSignOfLife() {
        if (stream != null) {
            stream.onSignOfLife();
        }
    }

    @Override
    public void abort(Abort reason) {
        if (stream != null) {
            stream.abort(reason);
        }
    }

    @Override
    public Future<Void> end(EndReason reason, String detail) {
        return owner.onEnded(reason, detail);
    }
}
