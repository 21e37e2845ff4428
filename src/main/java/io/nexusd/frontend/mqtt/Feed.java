package io.nexusd.frontend.mqtt;

import io.netty.channel.Channel;
import io.nexusd.core.session.BacklogOwner;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.durable.HeldSubscription;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.transport.listen.SocketWrites;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One subscription of the core, as the sink that writes its messages to a client. While the client is away, the sink takes messages of QoS 1
 * and 2 without writing them, so that they wait in the core as unacknowledged deliveries.
 */
final class Feed implements SubscriberSink {
    private final ClientSession session;
    private final FilterSet filters;
    private final boolean isShared;
    private final List<Long> acknowledged = new ArrayList<>();
    private final EarlyMessages early = new EarlyMessages();
    private final ReadableTopics readable = new ReadableTopics();
    private final HeldSubscription subscription;

    /** Opens the subscription. */
    Feed(ClientSession session, FilterSet filters, SubscribeOptions options, HeldSubscription.Remainder moved) {
        this.session = session;
        this.filters = filters;
        isShared = !options.group().isEmpty();
        subscription = session.node()
                .sessions()
                .hold(session.caller(), options, this, moved, isShared ? Journal.NONE : session.journal());
    }

    HeldSubscription subscription() {
        return subscription;
    }

    FilterSet filters() {
        return filters;
    }

    EarlyMessages early() {
        return early;
    }

    boolean isShared() {
        return isShared;
    }

    /** Notes that the client has a message. The next {@link #flush} reports it. */
    void acknowledge(long deliveryId) {
        acknowledged.add(deliveryId);
    }

    /** Reports the acknowledgements, and writes what the client accepts. */
    void flush() {
        if (acknowledged.isEmpty()) {
            subscription.flush();
        } else {
            List<Long> ids = List.copyOf(acknowledged);
            acknowledged.clear();
            subscription.acknowledge(ids);
        }
    }

    @Override
    public void open(SubscribeOptions options, Listener listener) {}

    @Override
    public BacklogOwner backlogOwner() {
        return new SessionBacklog(session, filters);
    }

    @Override
    public boolean isAway() {
        return session.connection() == null;
    }

    @Override
    public boolean writable() {
        return isAway() ? !isShared : session.connection().acceptsMessages();
    }

    @Override
    public int freeDeliveries() {
        return isAway()
                ? Integer.MAX_VALUE
                : session.connection().window() - session.packets().open();
    }

    @Override
    public boolean awaitsAcknowledgement(QueuedMessage message) {
        FilterSet.Match match = match(message);
        return match != null && match.qos() > 0;
    }

    @Override
    public boolean mayDiscard(QueuedMessage message) {
        return !awaitsAcknowledgement(message);
    }

    /** How a message is sent; null if the client does not want it. A repeated one is sent as before, whatever the filters are now. */
    private FilterSet.Match match(QueuedMessage message) {
        PacketIds.Packet begun = isShared
                ? null
                : session.packets().interrupted(message.envelope().messageId());
        if (begun != null && begun.match != null) {
            return begun.match;
        }
        if (begun == null && !mayRead(message.envelope().topic())) {
            return null;
        }
        FilterSet.Match match = filters.match(message, session.sender());
        // While the subscription opens, its journal asks about the messages that it has brought.
        if (match == null && (subscription == null || subscription.precedesStart(message))) {
            match = filters.matchUndated(message, session.sender());
        }
        if (match != null && !isShared && filters.mayPrecede(message)) {
            early.add(message.envelope());
        }
        if (begun == null) {
            return match;
        }
        return match == null
                ? new FilterSet.Match(begun.qos, message.kind() == QueuedMessage.Kind.RETAINED, List.of())
                : new FilterSet.Match(begun.qos, match.retain(), match.identifiers());
    }

    @Override
    public boolean withholdsDenied() {
        return !isShared;
    }

    private boolean mayRead(String topic) {
        return isShared || readable.includes(session.node().access(), session.caller(), topic);
    }

    @Override
    public boolean mayRefuse() {
        return true;
    }

    @Override
    public boolean refuses(QueuedMessage message) {
        if (isAway() || !session.connection().writer().mayRefuse(message.envelope())) {
            return false;
        }
        FilterSet.Match match = match(message);
        PacketWriter writer = session.connection().writer();
        String problem = match == null ? null : writer.problemWith(message.envelope(), match);
        if (problem != null) {
            session.warn("a message on '" + message.envelope().topic() + "' is not sent to it: " + problem);
            if (!isShared) {
                session.packets().abandon(message.envelope().messageId(), session.connection()::release);
            }
        }
        return problem != null;
    }

    @Override
    public boolean announcesGaps() {
        return false;
    }

    @Override
    public boolean mustRepeat(QueuedMessage message) {
        return !isShared && session.packets().isInterrupted(message.envelope().messageId());
    }

    @Override
    public void write(List<QueuedMessage> messages) {
        if (!isAway()) {
            long nowNs = System.nanoTime();
            messages.forEach(message -> send(message, nowNs));
            session.connection().wire().flush();
        }
    }

    @Override
    public Future<?> lastWrite() {
        return isAway()
                ? Future.succeededFuture()
                : SocketWrites.sent(session.connection().wire().channel());
    }

    @Override
    public void abort(Abort reason) {
        // After a failed write, its connection is closed already, and the client may have another one.
        if (reason == Abort.NO_MEMORY && !isAway()) {
            Channel channel = session.connection().wire().channel();
            session.node().later(() -> session.node().transport().abort(channel, true));
        }
    }

    @Override
    public void writeBacklog(List<SubscriberEvent> events) {
        write(events.stream()
                .filter(QueuedMessage.class::isInstance)
                .map(QueuedMessage.class::cast)
                .toList());
    }

    /** Tells a connected client that a topic has no retained message, with QoS 0. */
    void sendCleared(String topic) {
        long nowNs = System.nanoTime();
        Envelope cleared = new Envelope("", topic, Bytes.EMPTY, "", 0, "", true, "", 0, Map.of(), Envelope.NEVER);
        FilterSet.Match match =
                filters.match(new QueuedMessage(cleared, 0, QueuedMessage.Kind.LIVE, false, nowNs), session.sender());
        if (match != null
                && mayRead(topic)
                && !isAway()
                && !session.connection().isClosed()
                && session.connection().writer().problemWith(cleared, match) == null) {
            session.connection().writer().publish(cleared, match, null, false, nowNs);
            session.connection().wire().flush();
        }
    }

    private void send(QueuedMessage message, long nowNs) {
        PacketWriter writer = session.connection().writer();
        PacketIds packets = session.packets();
        Envelope envelope = message.envelope();
        FilterSet.Match match = match(message);
        if (envelope.retain() && match != null && !isShared) {
            session.services().order().onSent(session.epoch().getKey(), envelope, nowNs);
        }
        if (message.deliveryId() == 0) {
            if (match != null && writer.problemWith(envelope, match) == null) {
                writer.publish(envelope, match, null, false, nowNs);
            }
            return;
        }
        PacketIds.Packet packet = isShared ? null : packets.resume(envelope.messageId(), session.connection()::release);
        boolean isRepeated = packet != null;
        // Two copies of a retained message in one write have both passed for the repetition of one exchange.
        match = match == null ? new FilterSet.Match(1, true, List.of()) : match;
        packet = isRepeated ? packet : packets.begin(Math.max(1, match.qos()), envelope.messageId());
        packet.feed = this;
        packet.deliveryId = message.deliveryId();
        packet.match = match;
        if (packet.qos == 2 && !isRepeated) {
            // After a restart, the client recognizes the message only by this id.
            session.connection().awaitCommit();
        }
        writer.publish(envelope, match, packet, isRepeated, nowNs);
    }

    @Override
    public void notice(Notice notice) {
        if (notice instanceof Notice.BackpressureWarning warning && warning.dropped() > 0) {
            session.warn(
                    warning.cause() == Notice.BackpressureWarning.Cause.GAP
                            ? "messages may be missing, see nexusd_gaps_total"
                            : warning.dropped()
                                    + " messages were dropped because its queue is full (delivery.subscriber-queue-limit)");
        } else if (notice instanceof Notice.SubscriptionInfo info && info.gapDetected()) {
            session.warn("messages may have been lost while its session moved, see nexusd_gaps_total");
        }
    }

    @Override
    public Future<Void> end(EndReason reason, String detail) {
        session.node()
                .later(() -> session.end(
                        reason == EndReason.ACCESS_DENIED ? Reason.NOT_AUTHORIZED : Reason.SHUTTING_DOWN, detail));
        return Future.succeededFuture();
    }
}
