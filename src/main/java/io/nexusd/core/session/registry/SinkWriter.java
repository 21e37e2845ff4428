package io.nexusd.core.session.registry;

import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.ack.AcknowledgedDeliveries;
import io.nexusd.core.session.queue.Backlog;
import io.nexusd.core.session.queue.DeliveryQueue;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.core.session.resume.CatchUp;
import io.nexusd.core.session.resume.ResumePoint;
import io.nexusd.model.Position;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The writer of one session. It writes as many events as the sink accepts, several in one write. Takes them from the backlog first, then
 * from the queue, and counts the delivered messages. Lives on the event loop of the sessions.
 */
final class SinkWriter {

    private static final long HEARTBEAT_INTERVAL_NS = 30_000_000_000L;

    private final Backlog backlog;
    private final CatchUp catchUp;
    private final boolean keepsPosition;
    private final DeliveryQueue queue;
    private final Meters meters;
    /** Null for a subscription without acknowledgements. */
    private final AcknowledgedDeliveries acknowledged;

    private final SessionOutlet outlet;
    private final Runnable onRoom;
    private final BooleanSupplier isNextLarge = this::isNextLarge;

    private final ResumePoint resumePoint = new ResumePoint();
    private long lastWrittenNs;
    private long delivered;
    private long writes;
    private long checkpointNs;
    private long checkpointAcknowledged;
    /** The floor of the session when its position was last stated. */
    private long statedFloor;

    private boolean lacksRetained;

    SinkWriter(
            Backlog backlog,
            CatchUp catchUp,
            boolean keepsPosition,
            DeliveryQueue queue,
            Meters meters,
            AcknowledgedDeliveries acknowledged,
            SessionOutlet outlet,
            Runnable onRoom) {
        this.onRoom = onRoom;
        this.outlet = outlet;
        this.acknowledged = acknowledged;
        this.backlog = backlog;
        this.catchUp = catchUp;
        this.keepsPosition = keepsPosition;
        this.queue = queue;
        this.meters = meters;
    }

    /** Resets the state for a new sink. */
    void reset(long nowNs) {
        lastWrittenNs = nowNs;
        queue.resetWarning(nowNs);
        checkpointNs = nowNs;
    }

    void notice(SubscriberSink sink, Notice notice, long nowNs) {
        sink.notice(notice);
        lastWrittenNs = nowNs;
    }

    /** Writes queued events while the sink accepts them. If a write finds the stream closed, the session is detached when it returns. */
    void flush(SubscriberSink sink, long nowNs) {
        reportGaps(sink, nowNs);
        if (acknowledged == null) {
            writeAll(sink, nowNs);
        } else {
            writeUnacknowledged(sink, nowNs);
            acknowledged.onFlushed();
        }
        if (sink.writable() && (catchUp.takeNewPosition() || (lacksRetained && backlog.isEmpty()))) {
            checkpoint(sink, nowNs);
        }
        queue.releaseProducers(nowNs);
    }

    private void reportGaps(SubscriberSink sink, long nowNs) {
        if (sink.writable()) {
            for (Notice.Gap gap : catchUp.takeGaps()) {
                notice(sink, keepsPosition ? gap : gap.asWarning(), nowNs);
            }
        }
    }

    /** The position after what was written, or acknowledged where the application acknowledges; empty for a member of a group. */
    Optional<Position> position() {
        if (!catchUp.hasPosition()) {
            return Optional.empty();
        }
        Position position = (acknowledged == null ? catchUp.position() : acknowledged.before(catchUp.position()))
                .limitedTo(Position.MAX_ORIGINS);
        lacksRetained = backlog.size() > 0;
        statedFloor = catchUp.floor();
        return Optional.of(lacksRetained ? position.with(Position.Flag.LACKS_RETAINED) : position);
    }

    /** Writes the position, if the subscriber keeps one. */
    void checkpoint(SubscriberSink sink, long nowNs) {
        checkpointNs = nowNs;
        checkpointAcknowledged = delivered();
        if (keepsPosition) {
            position().ifPresent(position -> sink.notice(new Notice.Checkpoint(position)));
        }
    }

    /** The size of the next write; 0 if the sink or the memory accepts none now. */
    private int room(SubscriberSink sink) {
        return sink.writable() ? outlet.writes().room(sink.carrier(), isNextLarge, onRoom) : 0;
    }

    private boolean isNextLarge() {
        QueuedMessage next = queue.oldest();
        return backlog.isNextLarge()
                || catchUp.isNextLarge()
                || (acknowledged != null && acknowledged.isNextLarge())
                || (next != null && next.isLargeAndUnwritten());
    }

    private void writeAll(SubscriberSink sink, long nowNs) {
        int room = room(sink);
        for (; room > 0 && !backlog.isEmpty(); room = room(sink)) {
            List<SubscriberEvent> events = backlog.next(room, nowNs);
            if (!events.isEmpty()) {
                for (SubscriberEvent event : events) {
                    if (event instanceof QueuedMessage message) {
                        catchUp.pass(message);
                    }
                }
                sink.writeBacklog(events);
                onWritten(sink, events, nowNs);
            }
        }
        for (; room > 0 && backlog.isEmpty() && catchUp.holdsLive(); room = room(sink)) {
            List<SubscriberEvent> events = catchUp.next(room, Integer.MAX_VALUE, nowNs);
            if (events.isEmpty()) {
                break;
            }
            write(sink, events, nowNs);
            for (SubscriberEvent event : events) {
                if (event instanceof QueuedMessage message) {
                    countMerged(message);
                }
            }
        }
        List<QueuedMessage> ready = new ArrayList<>();
        for (; room > 0 && backlog.isEmpty() && !catchUp.holdsLive(); room = room(sink)) {
            warnIfDue(sink, nowNs);
            queue.pollTo(ready, room, nowNs);
            if (ready.isEmpty()) {
                break;
            }
            if (sink.mayRefuse() && ready.removeIf(message -> isRefused(sink, message)) && ready.isEmpty()) {
                continue;
            }
            sink.write(ready);
            onWritten(sink, ready, nowNs);
            countDelivered(ready);
            ready.clear();
        }
    }

    private boolean isRefused(SubscriberSink sink, QueuedMessage message) {
        boolean isRefused = sink.refuses(message);
        if (isRefused) {
            meters.dropped(Meters.Dropped.UNDELIVERABLE, message.topic(), 1);
            outlet.settled(message, false);
        }
        return isRefused;
    }

    /** Charges a write. A publisher that waits for receipts gets them when it has left, so that a failed write is no delivery. */
    private void onWritten(SubscriberSink sink, List<? extends SubscriberEvent> events, long nowNs) {
        lastWrittenNs = nowNs;
        writes++;
        resumePoint.onWritten(events, catchUp.floor());
        List<QueuedMessage> awaited = new ArrayList<>(0);
        for (int i = 0; acknowledged == null && i < events.size(); i++) {
            if (events.get(i) instanceof QueuedMessage message && message.receipt() != 0) {
                awaited.add(message);
            }
        }
        outlet.writes()
                .add(
                        sink.carrier(),
                        events,
                        awaited.isEmpty()
                                ? null
                                : isSent -> awaited.forEach(message -> outlet.settled(message, isSent)),
                        nowNs);
    }

    /** A number that changes whenever the subscriber takes or acknowledges messages. */
    long progress() {
        return acknowledged == null ? writes : acknowledged.acknowledged();
    }

    /** Writes as many messages as may be in flight. They count as delivered when they are acknowledged. */
    private void writeUnacknowledged(SubscriberSink sink, long nowNs) {
        for (int room = room(sink); room > 0; room = room(sink)) {
            warnIfDue(sink, nowNs);
            List<SubscriberEvent> events = acknowledged.next(sink, room, nowNs);
            if (events.isEmpty()) {
                return;
            }
            write(sink, events, nowNs);
        }
    }

    private void write(SubscriberSink sink, List<SubscriberEvent> events, long nowNs) {
        List<QueuedMessage> live = new ArrayList<>(events.size());
        for (SubscriberEvent event : events) {
            if (event instanceof QueuedMessage message) {
                if (message.kind() == QueuedMessage.Kind.LIVE) {
                    live.add(message);
                }
            }
        }
        if (live.size() == events.size()) {
            sink.write(live);
        } else {
            sink.writeBacklog(events);
        }
        onWritten(sink, events, nowNs);
    }

    private void countMerged(QueuedMessage message) {
        meters.delivered(message.deliveryType(), 1);
        if (message.kind() == QueuedMessage.Kind.LIVE) {
            delivered++;
        }
        if (message.span() != null) {
            message.span().end();
        }
    }

    /** Writes a warning if messages were lost, and a heartbeat on an idle stream. */
    void tick(SubscriberSink sink, long nowNs) {
        if (sink.writable()) {
            warnIfDue(sink, nowNs);
            long expired = catchUp.takeExpired();
            if (expired > 0) {
                notice(
                        sink,
                        new Notice.BackpressureWarning(
                                0,
                                expired,
                                queue.size(),
                                queue.limit(),
                                Notice.BackpressureWarning.Cause.TTL_EXPIRED,
                                0),
                        nowNs);
            }
            // A client whose streams are all short must learn of the floor too, or its position outlives the memory of
            // origins.
            if (nowNs - checkpointNs >= HEARTBEAT_INTERVAL_NS
                    || catchUp.floor() - statedFloor >= HEARTBEAT_INTERVAL_NS
                    || (acknowledged != null && checkpointAcknowledged != delivered())) {
                checkpoint(sink, nowNs);
            }
            if (nowNs - lastWrittenNs >= HEARTBEAT_INTERVAL_NS) {
                notice(sink, new Notice.Heartbeat(), nowNs);
            }
        }
    }

    /** Whether no acknowledgement is awaited, and the application has its position after the last one. */
    boolean isSettled() {
        return acknowledged == null || (acknowledged.inFlight() == 0 && checkpointAcknowledged == delivered());
    }

    ResumePoint resumePoint() {
        return resumePoint;
    }

    /** The number of live messages that were delivered: written, or acknowledged where the application acknowledges. */
    long delivered() {
        return acknowledged == null ? delivered : acknowledged.acknowledged();
    }

    private void warnIfDue(SubscriberSink sink, long nowNs) {
        if (queue.isWarningDue(nowNs)) {
            notice(sink, queue.warning(nowNs), nowNs);
        }
    }

    private void countDelivered(List<QueuedMessage> written) {
        long remote = 0;
        for (QueuedMessage message : written) {
            remote += message.fromPeer() ? 1 : 0;
            if (message.span() != null) {
                message.span().end();
            }
        }
        delivered += written.size();
        // The first message has waited longest. One sample for each write keeps the cost off the single message.
        QueuedMessage oldest = written.get(0);
        meters.latency(oldest.fromPeer(), oldest.envelope().ageNs(System.nanoTime()));
        meters.delivered(Meters.Delivered.REMOTE, remote);
        meters.delivered(Meters.Delivered.LOCAL, written.size() - remote);
    }
}
