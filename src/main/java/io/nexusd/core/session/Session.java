package io.nexusd.core.session;

import io.nexusd.bus.Inspection.SubscriptionState;
import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.model.Position;
import io.nexusd.model.Settings;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The session of one subscription. Owns its state and its queue. While it has a sink, messages are written to it. Without a sink, the
 * session counts missed messages, or keeps them if the application acknowledges messages. In: messages, ticks, acknowledgements, the events
 * of the sink. Lives on the event loop of the sessions.
 */
final class Session {
    private final String id;
    /** The application that subscribed or resumed last. */
    private Caller caller;

    private SubscribeOptions options;
    private final DeliveryQueue queue;
    private final Backlog backlog;
    private final CatchUp catchUp;
    private final SinkWriter writer;
    /** Null for a subscription without acknowledgements. */
    private final AcknowledgedDeliveries acknowledged;

    private final SessionOutlet outlet;
    private final SessionMemory memory;
    private final Runnable onRoom;

    private final Meters meters;
    private final long createdMs = System.currentTimeMillis();
    private SessionState state = new SessionState.Inactive();
    private long handle;
    /** The address of the application, for the operator. */
    private String address;

    private boolean awaitsFlush;
    /** Null until a sink sends the numbers of messages. */
    private EventCursor cursor;

    /**
     * A session that is not attached yet.
     *
     * @param caller the application that has subscribed; only it may resume and end the subscription
     * @param limits the limits of the queue
     */
    Session(
            Caller caller,
            String id,
            SubscribeOptions options,
            Settings.Delivery limits,
            Meters meters,
            SessionOutlet outlet) {
        this.id = id;
        this.caller = caller;
        this.address = caller.address();
        this.options = options;
        this.meters = meters;
        this.backlog =
                new Backlog(meters, outlet.memory(), options.acknowledgement().isPresent());
        this.queue = new DeliveryQueue(
                limits.subscriberQueueLimit(),
                limits.subscriberQueueBytes(),
                options.maxQueued(),
                meters,
                outlet.memory(),
                () -> sink() == null || !sink().writable(),
                this::recovers);
        this.onRoom = () -> flush(outlet.nowNs());
        this.catchUp = new CatchUp(options, queue, meters, outlet, onRoom);
        queue.admitBy(catchUp::admits);
        this.acknowledged = options.acknowledgement()
                .map(rules -> new AcknowledgedDeliveries(this, rules, backlog, queue, meters, outlet))
                .orElse(null);
        this.writer =
                new SinkWriter(backlog, catchUp, options.positions(), queue, meters, acknowledged, outlet, onRoom);
        this.outlet = outlet;
        this.memory = new SessionMemory(outlet.memory(), queue, backlog, catchUp, acknowledged);
    }

    /** Whether messages that arrive without a sink, or were not acknowledged, stay in this session until it is resumed. */
    boolean keepsMessages() {
        return acknowledged != null && !options.isShared();
    }

    /** A message that the queue loses while the router looks up the missed ones counts as missed too. One that had to wait is read from its log. */
    private boolean recovers(QueuedMessage message, BoundedQueue.Loss loss) {
        if (state instanceof SessionState.Resuming resuming && message.redelivery() == null && !keepsMessages()) {
            resuming.missed().note(message.envelope(), message.sequence());
            return true;
        }
        boolean isAway = !(state instanceof SessionState.Streaming) && options.positions();
        if (loss == BoundedQueue.Loss.DROPPED && (isAway || catchUp.holdsLive()) && catchUp.recovers(message)) {
            return true;
        }
        settled(message);
        return false;
    }

    /** Reports that a message is not delivered, if the router expects its outcome. */
    private void settled(QueuedMessage message) {
        if (message.receipt() != 0) {
            outlet.settled(message, false);
        }
    }

    /** Attaches the first sink of a new session. Nothing is written before {@link #start}. */
    void attach(SubscriberSink sink, long nowNs) {
        enter(new SessionState.Attaching(sink), nowNs);
    }

    /**
     * Attaches a sink, which replaces a present one. Messages are counted as missed until {@link #start}.
     *
     * @return messages for other members of the group
     */
    List<Redelivery> resume(SubscriberSink sink, Caller resuming, long nowNs) {
        MissedMessages missed = missedSoFar();
        caller = resuming;
        address = resuming.address();
        enter(new SessionState.Resuming(sink, missed), nowNs);
        return moveMessages(missed, Meters.Dropped.DISCONNECTED, nowNs);
    }

    private void enter(SessionState.Attached attached, long nowNs) {
        state = attached;
        writer.reset(nowNs);
        memory.watch(-1, nowNs);
    }

    /** Writes the first event. From now on messages are written. */
    void start(Notice.SubscriptionInfo info, long nowNs) {
        SubscriberSink sink = sink();
        state = new SessionState.Streaming(sink);
        Optional<Position> position = writer.position();
        writer.notice(
                sink,
                info.at(
                        position.filter(any -> options.positions()),
                        position.map(Position::home).orElse("")),
                nowNs);
        flush(nowNs);
    }

    /** Replays from a position. The first event follows when it is known whether messages are missing. */
    void recover(ResumeReplay replay, Position position, long nowNs) {
        state = new SessionState.Recovering(sink(), replay);
        catchUp.resume(replay, position, nowNs);
        flush(nowNs);
    }

    /** Writes the position for the last time, and returns it; empty for a member of a group. */
    Optional<Position> lastPosition(long nowNs) {
        if (state instanceof SessionState.Streaming streaming
                && streaming.sink().writable()) {
            writer.checkpoint(streaming.sink(), nowNs);
        }
        return writer.position();
    }

    /**
     * Detaches the sink, if there is one, at the request of the application.
     *
     * @return messages for other members of the group
     */
    List<Redelivery> pause(long untilNs) {
        return detach(new SessionState.Paused(missedSoFar(), untilNs));
    }

    /**
     * Detaches the sink, which was closed.
     *
     * @param left whether the application has closed it
     * @return messages for other members of the group
     */
    List<Redelivery> linger(boolean left, long untilNs) {
        return detach(new SessionState.Lingering(missedSoFar(), left, untilNs));
    }

    private List<Redelivery> detach(SessionState.Detached detached) {
        state = detached;
        // Until the session is resumed, the application may still acknowledge what it has.
        return keepsMessages() ? List.of() : moveMessages(detached.missed(), detached.outcome(), System.nanoTime());
    }

    private List<Redelivery> moveMessages(MissedMessages missed, Meters.Dropped outcome, long nowNs) {
        List<Redelivery> unacknowledged = acknowledged == null ? List.of() : acknowledged.restart(nowNs);
        if (keepsMessages()) {
            return unacknowledged;
        }
        catchUp.reset(Meters.Dropped.SUPERSEDED);
        List<Redelivery> shared = moveQueueTo(missed, outcome);
        shared.addAll(unacknowledged);
        return shared;
    }

    /**
     * Ends the session. Its queued and missed messages are counted as dropped.
     *
     * @param reason the reason for that count
     * @return messages for other members of the group
     */
    List<Redelivery> end(Meters.Dropped reason) {
        backlog.drop(reason);
        catchUp.reset(reason);
        missedSoFar().drop(reason, meters);
        state = new SessionState.Inactive();
        List<Redelivery> shared = new ArrayList<>();
        List<QueuedMessage> left = new ArrayList<>();
        if (acknowledged != null) {
            shared.addAll(options.isShared() ? acknowledged.restart(System.nanoTime()) : List.of());
            left.addAll(acknowledged.drain());
        }
        left.addAll(queue.drain());
        for (QueuedMessage message : left) {
            if (message.redelivery() != null) {
                shared.add(message.redelivery());
            } else {
                meters.dropped(reason, message.topic(), 1);
                settled(message);
            }
        }
        outlet.writes().remove(onRoom);
        memory.close();
        return shared;
    }

    private List<Redelivery> moveQueueTo(MissedMessages missed, Meters.Dropped outcome) {
        backlog.moveTo(missed, outcome);
        List<Redelivery> shared = new ArrayList<>();
        for (QueuedMessage message : queue.drain()) {
            if (message.redelivery() != null) {
                shared.add(message.redelivery());
            } else {
                missed.note(message.envelope(), message.sequence());
            }
        }
        return shared;
    }

    /** Counts messages as missed if the session has no queue for them at present; returns whether that is so. */
    boolean misses(QueuedMessage... messages) {
        if (state instanceof SessionState.Detached detached && !keepsMessages()) {
            if (outlet.memory().isCrowded(detached.missed().bytes(), 0)) {
                detached.missed().freeze();
            }
            detached.missed().note(messages);
            return true;
        }
        return false;
    }

    /** Queues a message, or counts it as missed; {@link #flush} writes it. */
    BoundedQueue.Offered offer(
            QueuedMessage message, Settings.Delivery rules, BoundedQueue.WaitingProducer producer, long nowNs) {
        if (misses(message)) {
            return BoundedQueue.Offered.QUEUED;
        }
        // A detached session does not empty its queue, so a producer would wait in vain.
        return queue.offer(message, policy(rules), rules.blockTimeoutMs(), isAway() ? null : producer, nowNs);
    }

    /** The backpressure policy for the queue. */
    Settings.BackpressurePolicy policy(Settings.Delivery rules) {
        return options.backpressure().orElse(rules.backpressurePolicy());
    }

    /** Applies the report of the application about deliveries; refuses it if the subscription has no acknowledgements. */
    Acknowledgement.Outcome acknowledge(Acknowledgement report, long nowNs) {
        if (acknowledged == null) {
            throw new SessionException(
                    SessionException.Reason.FAILED_PRECONDITION,
                    "the subscription does not acknowledge messages; subscribe with ack_mode ACK_EXPLICIT");
        }
        Acknowledgement.Outcome outcome = acknowledged.apply(report, nowNs);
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
    void flush(long nowNs) {
        if (state instanceof SessionState.Streaming streaming) {
            catchUp.advance(nowNs);
            writer.flush(streaming.sink(), nowNs);
        } else if (state instanceof SessionState.Recovering recovering) {
            catchUp.advance(nowNs);
            if (catchUp.canStart()) {
                start(recovering.replay().info(id, catchUp.takeGaps()), nowNs);
            }
        }
        memory.watch(writer.progress(), nowNs);
        charge();
    }

    /** Charges what the session holds at present. */
    void charge() {
        memory.charge((missed() == null ? 0 : missed().bytes()) + (cursor == null ? 0 : cursor.bytes()));
    }

    /** The memory of its messages if no other subscription had them. */
    long heldBytes() {
        return memory.weight();
    }

    /** Whether the application is away, or has taken nothing for some time although messages wait. */
    boolean isStalled(long nowNs) {
        return isAway() || memory.isStalled(nowNs);
    }

    /** Drops messages until it holds at most this much; returns their number. A stalled catch-up ends with its stream. */
    int shedTo(long bytes, boolean isStalled, Settings.Delivery rules) {
        if (heldBytes() <= bytes) {
            return 0;
        }
        int dropped = memory.shedTo(bytes, policy(rules), isStalled);
        if (isStalled && !isAway() && !sink().writable() && catchUp.bytes() > bytes) {
            sink().abort(SubscriberSink.Abort.NO_MEMORY);
        }
        charge();
        return dropped;
    }

    /** Performs periodic work: drops expired messages, writes messages and warnings, and sends a heartbeat on an idle stream. */
    void tick(long nowNs) {
        queue.removeExpired(nowNs);
        if (acknowledged != null) {
            acknowledged.removeExpired(nowNs);
            if (sink() != null) {
                acknowledged.tick(nowNs);
            }
        }
        flush(nowNs);
        if (state instanceof SessionState.Streaming streaming) {
            writer.tick(streaming.sink(), nowNs);
        }
    }

    String id() {
        return id;
    }

    SubscribeOptions options() {
        return options;
    }

    /** Replaces the filters of a subscription without a group. */
    void setFilters(List<String> filters) {
        options = options.with(filters, options.retained());
        catchUp.setOptions(options);
    }

    /** Sets the caller that has connected again to a sink that stays. */
    void setCaller(Caller returned) {
        caller = returned;
        address = returned.address();
    }

    /** Whether no application reads the messages at present. */
    boolean isAway() {
        return sink() == null || sink().isAway();
    }

    /** The owner. Only callers with the same principal may resume and end the subscription. */
    Caller caller() {
        return caller;
    }

    /** The numbers of its messages; null if no sink has sent them. */
    EventCursor cursor() {
        return cursor;
    }

    void setCursor(EventCursor newCursor) {
        cursor = newCursor;
    }

    /** The number of the subscription in the router. */
    long handle() {
        return handle;
    }

    void setHandle(long newHandle) {
        handle = newHandle;
    }

    SessionState state() {
        return state;
    }

    /** The present sink, null while there is none. */
    SubscriberSink sink() {
        return state instanceof SessionState.Attached attached ? attached.sink() : null;
    }

    /** The missed messages whose outcome is not known yet; empty while the session is attached. */
    private MissedMessages missedSoFar() {
        MissedMessages missed = missed();
        return missed == null ? new MissedMessages() : missed;
    }

    /** The missed messages; null while the session is attached. */
    MissedMessages missed() {
        if (state instanceof SessionState.Detached detached) {
            return detached.missed();
        }
        return state instanceof SessionState.Resuming resuming ? resuming.missed() : null;
    }

    private long missedCount() {
        return missed() == null ? 0 : missed().count();
    }

    /** The id of the last message that was written to one of its sinks, empty before the first. */
    String lastWrittenId() {
        return writer.lastMessageId();
    }

    /** The position of an application that has received no message yet. */
    StartPosition start() {
        return writer.start();
    }

    DeliveryQueue queue() {
        return queue;
    }

    /** Null for a subscription without acknowledgements. */
    AcknowledgedDeliveries acknowledged() {
        return acknowledged;
    }

    CatchUp catchUp() {
        return catchUp;
    }

    Backlog backlog() {
        return backlog;
    }

    /** The number of messages that wait for the sink. */
    int queued() {
        return queue.size() + backlog.size() + catchUp.size();
    }

    /** The number of messages that were delivered and are not acknowledged; 0 where the application does not acknowledge. */
    int inFlight() {
        return acknowledged == null ? 0 : acknowledged.inFlight();
    }

    /** The subscription as operators see it. */
    SubscriptionStatus view() {
        boolean attached = !isAway();
        return new SubscriptionStatus(
                handle,
                id,
                options.filters(),
                options.group(),
                attached
                        ? SubscriptionState.STREAMING
                        : state instanceof SessionState.Paused || sink() != null
                                ? SubscriptionState.PAUSED
                                : SubscriptionState.LINGERING,
                attached ? address : "",
                createdMs,
                queued(),
                queue.limit(),
                writer.delivered(),
                queue.dropped(),
                queue.expired(),
                missedCount(),
                options.batches(),
                options.retained(),
                inFlight(),
                acknowledged == null ? 0 : acknowledged.redelivered());
    }
}
