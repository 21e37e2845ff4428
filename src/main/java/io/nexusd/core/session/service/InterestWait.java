package io.nexusd.core.session.service;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.AwaitInterest;
import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SessionException.Reason;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * A sink that delays the first event until the other nodes know the subscription, and accepts no messages until then. So the subscription
 * receives what the application publishes on another node after this event. Lives on the event loop of the sessions.
 */
final class InterestWait implements SubscriberSink {
    /** The longest wait, in milliseconds. */
    static final int MAX_MS = 60_000;

    /** The other nodes. */
    @FunctionalInterface
    private interface Members {
        /** Completes when all of them know the subscription, or the time has expired. */
        Future<InformedMembers> informed();
    }

    private final SubscriberSink sink;
    private final Members members;
    /** The notices that follow the first event. Only the merge of a durable subscription causes any during the wait. */
    private final List<Notice> deferred = new ArrayList<>(0);

    private Listener listener;
    private boolean isOver;

    private InterestWait(SubscriberSink sink, Members members) {
        this.sink = sink;
        this.members = members;
    }

    /** Wraps a sink if the options require a wait. */
    static SubscriberSink before(SubscriberSink sink, SubscribeOptions options, Bus bus) {
        int withinMs = options.awaitInterestMs();
        return withinMs == 0
                ? sink
                : new InterestWait(
                        sink,
                        () -> bus.request(Membership.AWAIT_INTEREST, new AwaitInterest(withinMs, options.filters())));
    }

    /** Refuses an invalid time. */
    static void check(int awaitInterestMs) {
        if (awaitInterestMs < 0 || awaitInterestMs > MAX_MS) {
            throw new SessionException(
                    Reason.INVALID,
                    "await_interest_ms is " + awaitInterestMs + "; it must be from 0 (do not wait) to " + MAX_MS);
        }
    }

    @Override
    public void open(SubscribeOptions options, Listener newListener) {
        listener = newListener;
        sink.open(options, newListener);
    }

    @Override
    public boolean writable() {
        return isOver && sink.writable();
    }

    @Override
    public boolean withholdsFirstEvent() {
        return !isOver;
    }

    @Override
    public void write(List<QueuedMessage> messages) {
        sink.write(messages);
    }

    @Override
    public void writeBacklog(List<SubscriberEvent> events) {
        sink.writeBacklog(events);
    }

    /** The session writes the first event when the router has added the subscription. The wait begins at that time. */
    @Override
    public void notice(Notice notice) {
        if (notice instanceof Notice.SubscriptionInfo info) {
            members.informed()
                    .onSuccess(informed -> {
                        isOver = true;
                        sink.notice(info.with(informed));
                        deferred.forEach(sink::notice);
                        deferred.clear();
                        listener.onWritable();
                    })
                    .onFailure(e -> sink.end(EndReason.NOT_READY));
        } else if (isOver) {
            sink.notice(notice);
        } else {
            deferred.add(notice);
        }
    }

    @Override
    public Future<Void> end(EndReason reason, String detail) {
        return sink.end(reason, detail);
    }

    @Override
    public boolean hasLeft() {
        return sink.hasLeft();
    }

    @Override
    public Future<?> lastWrite() {
        return sink.lastWrite();
    }

    @Override
    public int copiedBytes(QueuedMessage message) {
        return sink.copiedBytes(message);
    }

    @Override
    public void onSignOfLife() {
        sink.onSignOfLife();
    }

    @Override
    public void abort(Abort reason) {
        sink.abort(reason);
    }
}
