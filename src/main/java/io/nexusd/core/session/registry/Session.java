package io.nexusd.core.session.registry;

import io.nexusd.bus.Inspection;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.Subscriber;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.core.session.resume.ResumePoint;
import io.nexusd.core.session.resume.ResumeReplay;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.Client;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of one subscription's stream: attached, resuming, streaming, paused or lingering. While it has a sink, its {@link Mailbox} is
 * written to it. Without one, messages wait in the mailbox. Lives on the event loop of the sessions.
 */
public final class Session {
    /** The messages of a session whose subscriber is away. A periodic pass counts them without a visit. */
    record Asleep(int queued, int inFlight) {}

    private final Subscriber subscriber;
    private final Mailbox mailbox;
    private final SinkWriter writer;
    private final SessionOutlet outlet;
    private final Runnable onRoom;

    private final long createdMs = System.currentTimeMillis();
    private SessionState state = new SessionState.Inactive();
    private OptionalLong resumedNs = OptionalLong.empty();
    private boolean awaitsFlush;
    private boolean isIdle;

    /** The counts of the last flush, if it has left messages that only wait for their subscriber to return; otherwise null. */
    private Asleep asleep;

    private Runnable onBusy = () -> {};

    /**
     * A session that is not attached yet.
     *
     * @param caller the application that has subscribed; only it may resume and end the subscription
     * @param limits the limits of the queue
     */
    public Session(
            Caller caller,
            String id,
            SubscribeOptions options,
            Settings.Delivery limits,
            Meters meters,
            SessionOutlet outlet) {
        this.outlet = outlet;
        subscriber = new Subscriber(id, caller, options);
        onRoom = () -> flush(outlet.nowNs());
        mailbox = new Mailbox(
                subscriber, limits, meters, outlet, () -> sink() == null || !sink().writable(), this::recovers, onRoom);
        writer = mailbox.newWriter(onRoom);
    }

    /** The messages of the subscription. */
    public Mailbox mailbox() {
        return mailbox;
    }

    /** A message that the queue drops while it waits for a stream or for a catch-up is read from its log. */
    private boolean recovers(QueuedMessage message, BoundedQueue.Loss loss) {
        boolean isAway =
                !(state instanceof SessionState.Streaming) && (options().positions() || !mailbox.keepsMessages());
        if (loss == BoundedQueue.Loss.DROPPED && (isAway || mailbox.isCatchingUp()) && mailbox.readsAgain(message)) {
            return true;
        }
        mailbox.onLost(message);
        return false;
    }

    /** Attaches the first sink of a new session. Nothing is written before {@link #start}. */
    public void attach(SubscriberSink sink, long nowNs) {
        enter(new SessionState.Attaching(sink), nowNs);
    }

    /**
     * Attaches a sink, which replaces a present one. Nothing is written before {@link #start}.
     *
     * @return messages for other members of the group
     */
    public List<Redelivery> resume(SubscriberSink sink, Caller resuming, long nowNs) {

        subscriber.setCaller(resuming);
        onResumed(nowNs);
        enter(new SessionState.Resuming(sink), nowNs);
        return mailbox.restart(Meters.Dropped.DISCONNECTED, nowNs);
    }

    /** A stream has taken the place of an earlier one, on this node or another. */
    public void onResumed(long nowNs) {
        resumedNs = OptionalLong.of(nowNs);
    }

    boolean wasResumedAfter(long atNs) {
        return resumedNs.isPresent() && resumedNs.getAsLong() - atNs > 0;
    }

    private void enter(SessionState.Attached attached, long nowNs) {
        state = attached;
        writer.reset(nowNs);
        mailbox.watch(-1, nowNs);
    }

    /** Writes the first event. From now on messages are written. */
    public void start(Notice.SubscriptionInfo info, long nowNs) {
        SubscriberSink sink = sink();
        state = new SessionState.Streaming(sink);
        Optional<Position> position = writer.position();
        if (writer.resumePoint().confirmed().isEmpty()) {
            position.ifPresent(writer.resumePoint()::confirm);
        }
        writer.notice(
                sink,
                info.at(
                        position.filter(any -> options().positions()),
                        position.map(Position::home).orElse("")),
                nowNs);
        flush(nowNs);
    }

    /** Sets the position of a session that continues a subscription of another node. Without one, the subscriber gets a gap. */
    void continueFrom(Optional<Position> stated) {
        stated.or(() -> mailbox.position().map(start -> start.with(Position.Flag.INEXACT)))
                .ifPresent(position -> {
                    mailbox.moveTo(position);
                    writer.resumePoint().confirm(position);
                });
    }

    /**
     * Starts the stream of a resuming session. If logs have to be read, the first event follows when it is known whether messages are missing.
     *
     * @param isKnown whether the session existed on this node before
     * @param retained the retained messages on its topics
     */
    void start(ResumeOptions request, boolean isKnown, List<Envelope> retained, long nowNs) {
        ResumePoint point = writer.resumePoint();
        Optional<Position> reached = request.position().or(point::confirmed);
        if (reached.isEmpty() || mailbox.position().isEmpty()) {
            // The messages of a group went to its other members meanwhile. Only jobs have waited.
            long missed = options().isWorker() ? 0 : Notice.SubscriptionInfo.UNKNOWN;
            start(new Notice.SubscriptionInfo(id(), options().filters(), missed != 0, missed, false), nowNs);
            return;
        }
        Position position = reached.get();
        boolean wantsRetained = request.retained() || position.is(Position.Flag.LACKS_RETAINED);
        ResumeReplay replay = new ResumeReplay(
                options().filters(), retained, wantsRetained, isKnown ? OptionalLong.of(nowNs) : OptionalLong.empty());
        state = new SessionState.Recovering(sink(), replay);
        mailbox.replayFrom(replay, position, point, nowNs);
        flush(nowNs);
    }

    /** Writes the position for the last time. A member of a group has none. */
    public void leave(long nowNs) {
        if (state instanceof SessionState.Streaming streaming
                && streaming.sink().writable()) {
            writer.checkpoint(streaming.sink(), nowNs);
        }
    }

    /**
     * Detaches the sink, if there is one, at the request of the application.
     *
     * @return messages for other members of the group
     */
    public List<Redelivery> pause(long untilNs) {
        if (state instanceof SessionState.Streaming) {
            // The stream ends after all that was written.
            writer.position().ifPresent(writer.resumePoint()::confirm);
        }
        return detach(new SessionState.Paused(untilNs));
    }

    /**
     * Detaches the sink, which was closed.
     *
     * @param left whether the application has closed it
     * @return messages for other members of the group
     */
    List<Redelivery> linger(boolean left, long untilNs) {
        return detach(new SessionState.Lingering(left, untilNs));
    }

    private List<Redelivery> detach(SessionState.Detached detached) {
        state = detached;
        // Until the session is resumed, the application may still acknowledge what it has.
        return mailbox.keepsMessages() ? List.of() : mailbox.restart(detached.outcome(), System.nanoTime());
    }

    /**
     * Ends the session. Its queued messages are counted as dropped.
     *
     * @param reason the reason for that count
     * @return messages for other members of the group
     */
    List<Redelivery> end(Meters.Dropped reason) {
        state = new SessionState.Inactive();
        List<Redelivery> shared = mailbox.close(reason);
        outlet.writes().remove(onRoom);
        return shared;
    }

    /** Queues a message; {@link #flush} writes it. */
    public BoundedQueue.Offered offer(
            QueuedMessage message, Settings.Delivery rules, BoundedQueue.WaitingProducer producer, long nowNs) {
        // A detached session does not empty its queue, so a producer would wait in vain.
        return mailbox.offer(message, rules, isAway() ? null : producer, nowNs);
    }

    /** Applies the report of the application about deliveries, and writes what then has room. */
    public Acknowledgement.Outcome acknowledge(Acknowledgement report, long nowNs) {
        Acknowledgement.Outcome outcome = mailbox.acknowledge(report, nowNs);
        if (report.handlers().blockedAfter() > 0 && sink() != null) {
            sink().onSignOfLife();
        }
        flush(nowNs);
        return outcome;
    }

    /** Sets whether the session is to be flushed at the end of the turn; returns the previous value. */
    boolean awaitsFlush(boolean now) {
        boolean before = awaitsFlush;
        awaitsFlush = now;
        return before;
    }

    /** Writes queued messages while the sink accepts them. */
    public void flush(long nowNs) {
        if (state instanceof SessionState.Streaming streaming) {
            mailbox.advance(nowNs);
            writer.flush(streaming.sink(), nowNs);
            if (mailbox.pager() != null) {
                mailbox.pager().advance(nowNs);
            }
        } else if (state instanceof SessionState.Recovering recovering) {
            mailbox.advance(nowNs);
            mailbox.takeInitialGaps(recovering.sink())
                    .ifPresent(gaps -> start(recovering.replay().info(id(), gaps), nowNs));
        }
        mailbox.watch(writer.progress(), nowNs);
        charge();
        isIdle = mailbox.queued() == 0 && !mailbox.isCatchingUp() && writer.isSettled();
        asleep = !isIdle && sink() != null && sink().isAway() && mailbox.isQueueEmpty() && !mailbox.isBehind()
                ? new Asleep(mailbox.queued(), mailbox.inFlight())
                : null;
        if (!isIdle() || mailbox.isBehind()) {
            onBusy.run();
        }
    }

    /** Whether the log of an origin, or without one any log in reach, may have messages that the session has yet to take in. */
    boolean mayLack(Optional<String> origin) {
        return state instanceof SessionState.Attaching
                || state instanceof SessionState.Resuming
                || mailbox.mayLack(origin);
    }

    /** Null unless its messages only wait for their subscriber to return. */
    Asleep asleep() {
        return state instanceof SessionState.Streaming ? asleep : null;
    }

    /** Whether the waiting messages of a stored session can be moved to the disk. */
    boolean canWritePages() {
        return state instanceof SessionState.Streaming && mailbox.pager().canWrite();
    }

    /** Does that, as far as the next commit has room. */
    void writePages(long nowNs) {
        mailbox.pager().write(nowNs);
        charge();
    }

    /** Sets what runs when a flush leaves work that depends on time. */
    void onBusy(Runnable handler) {
        onBusy = handler;
    }

    /** Whether it streams, and had no message left at its last flush. Its periodic work is then not urgent. */
    boolean isIdle() {
        return isIdle && state instanceof SessionState.Streaming;
    }

    /** Charges what the session holds at present. */
    public void charge() {
        mailbox.charge();
    }

    /** Whether the application is away, or has taken nothing for some time although messages wait. */
    boolean isStalled(long nowNs) {
        return isAway() || mailbox.isStalled(nowNs);
    }

    /** Drops messages until it holds at most this much; returns their number. A stalled catch-up ends with its stream. */
    int shedTo(long bytes, boolean isStalled, Settings.Delivery rules) {
        if (mailbox.heldBytes() <= bytes) {
            return 0;
        }
        int dropped = mailbox.shedTo(bytes, isStalled, rules);
        if (isStalled && !isAway() && !sink().writable() && mailbox.catchUpBytes() > bytes) {
            sink().abort(SubscriberSink.Abort.NO_MEMORY);
        }
        charge();
        return dropped;
    }

    /** Performs periodic work: drops expired messages, writes messages and warnings, and sends a heartbeat on an idle stream. */
    void tick(long nowNs) {
        mailbox.tick(sink() != null, nowNs);
        flush(nowNs);
        if (state instanceof SessionState.Streaming streaming) {
            writer.tick(streaming.sink(), nowNs);
        }
    }

    public String id() {
        return subscriber.id();
    }

    /** To be called by the registry only. */
    void setId(String id) {
        subscriber.setId(id);
    }

    public SubscribeOptions options() {
        return subscriber.options();
    }

    /** Replaces the filters of a subscription without a group. */
    public void setFilters(List<String> filters) {
        subscriber.setFilters(filters);
        mailbox.onFiltersChanged();
    }

    /** Sets the caller that has connected again to a sink that stays. */
    public void setCaller(Caller returned) {
        subscriber.setCaller(returned);
    }

    /** Whether no application reads the messages at present. */
    boolean isAway() {
        return sink() == null || sink().isAway();
    }

    /** The owner. Only callers with the same principal may resume and end the subscription. */
    public Caller caller() {
        return subscriber.caller();
    }

    /** The number of the subscription in the router. */
    public long handle() {
        return subscriber.handle();
    }

    void setHandle(long newHandle) {
        subscriber.setHandle(newHandle);
    }

    public SessionState state() {
        return state;
    }

    /** The present sink, null while there is none. */
    public SubscriberSink sink() {
        return state instanceof SessionState.Attached attached ? attached.sink() : null;
    }

    /** The subscription as operators see it. */
    Client view(long nowMs) {
        boolean attached = !isAway();
        SubscribeOptions options = options();
        Mailbox.Counts counts = mailbox.counts();
        boolean isPaused = state instanceof SessionState.Paused || sink() != null;
        return Client.newBuilder()
                .setHandle(handle())
                .setSubscriptionId(id())
                .addAllTopics(options.filters())
                .setGroup(options.group())
                .setState(attached ? Inspection.STREAMING : isPaused ? "paused" : "away")
                .setAddress(attached ? caller().address() : "")
                .setCreatedMs(createdMs)
                .setNowMs(nowMs)
                .setAgeDurationMs(Math.max(0, nowMs - createdMs))
                .setQueueDepth(mailbox.queued())
                .setQueueLimit(counts.limit())
                .setQueueBytes(counts.bytes())
                .setQueueLimitBytes(counts.byteLimit())
                .setDelivered(writer.delivered())
                .setDropped(counts.dropped())
                .setExpired(counts.expired())
                .setMissed(sink() == null && !mailbox.keepsMessages() ? mailbox.queued() : 0)
                .setBatches(options.batches())
                .setRetained(options.retained())
                .setInFlight(mailbox.inFlight())
                .setRedelivered(counts.redelivered())
                .build();
    }
}
