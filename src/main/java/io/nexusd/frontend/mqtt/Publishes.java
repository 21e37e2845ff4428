package io.nexusd.frontend.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.nexusd.bus.Routing;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.model.Envelope;
import io.nexusd.model.Sender;
import io.nexusd.model.Settings;
import io.nexusd.model.Topic;
import io.nexusd.security.Usage;
import io.nexusd.telemetry.Spans;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The PUBLISH packets of one connection. Those that arrive together go to the router together, and are acknowledged in order when it has
 * accepted them. While the router holds many back, the connection is not read.
 */
final class Publishes {
    private static final int MAX_UNROUTED_BYTES = 1024 * 1024;
    private static final int ANSWER_BYTES = 100;

    /** So few messages go to the router with those of other connections, because a request costs more than a message. */
    private static final int MAX_JOINED = 32;

    private static final long MAX_RATE_WAIT_NS = 10_000_000_000L;

    /** The answer to a packet; for an accepted one, {@code index} is that of its message in the burst. */
    private record Answer(int packetId, int qos, int index, Reason reason, String text) {
        MqttMessageType type() {
            return qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC;
        }
    }

    /** The packets between two flushes. */
    private static final class Burst {
        private final List<Envelope> messages = new ArrayList<>();
        private final List<Answer> answers = new ArrayList<>();
        private final List<Spans.Span> spans = new ArrayList<>();
        private final Promise<Void> answered = Promise.promise();
        private long bytes;
        /** Null until the burst has ended. */
        private Future<Routing.Published> routed;
    }

    private final Connection connection;
    private final ClientSession session;
    private final MqttNode node;
    private final Map<Long, String> aliases = new HashMap<>(2);
    /** The bursts that have ended, the oldest first. */
    private final Deque<Burst> unanswered = new ArrayDeque<>(1);
    /** Null between bursts. */
    private Burst burst;

    private long received;
    private long unroutedBytes;
    private int unacknowledged;
    /** The packets of QoS 2 that count against the Receive Maximum, which begins anew with each connection. */
    private int unreleased;

    Publishes(Connection connection, ClientSession session) {
        this.connection = connection;
        this.session = session;
        node = session.node();
    }

    /**
     * Takes a packet.
     *
     * @throws Violation if it breaks the protocol, or is refused and has no acknowledgement that could say so
     */
    void onPublish(MqttPublishMessage packet) {
        MqttPublishVariableHeader header = packet.variableHeader();
        int qos = packet.fixedHeader().qosLevel().value();
        int id = header.packetId();
        String topic = topic(header);
        node.meters().publishesReceived++;
        received++;
        if (qos == 0 && packet.fixedHeader().isDup()) {
            throw new Violation(Reason.PROTOCOL_ERROR, "a PUBLISH with QoS 0 must not have the flag DUP");
        }
        if (qos > 0 && connection.isDraining()) {
            // The client sends it again on its next connection.
            return;
        }
        burst = burst == null ? new Burst() : burst;
        if (qos == 2 && session.unreleased().contains(id)) {
            add(new Answer(id, qos, -1, Reason.SUCCESS, ""));
            return;
        }
        if (qos > 0 && connection.wire().isV5() && unacknowledged + unreleased >= ConnectRequest.WINDOW) {
            throw new Violation(
                    Reason.RECEIVE_MAXIMUM_EXCEEDED,
                    "more than " + ConnectRequest.WINDOW
                            + " packets with QoS 1 and 2 are open; wait for their answers");
        }
        PlainPublication publication = MessageMapping.toMesh(
                topic,
                ByteBufUtil.getBytes(packet.payload()),
                qos,
                packet.fixedHeader().isRetain(),
                header.properties(),
                session.filters().hasNoLocal() || connection.wire().dialect().isBridge() ? session.sender() : "");
        Optional<PublishRefusal> refusal =
                node.refusal(connection.caller(), publication).or(() -> pace(publication));
        if (refusal.isPresent() && refusal.get().skipsRouter()) {
            refuse(id, qos, publication.topic(), refusal.get());
            return;
        }
        if (qos > 0) {
            add(new Answer(id, qos, burst.messages.size(), Reason.SUCCESS, ""));
        }
        if (qos == 2) {
            session.onReceived(id);
            unreleased++;
        }
        node.publisher()
                .accept(
                        connection.caller(),
                        publication,
                        System.currentTimeMillis(),
                        System.nanoTime(),
                        (message, span) -> onAccepted(
                                withRetaining(
                                        refusal.map(due -> due.mark(message)).orElse(message), qos),
                                span));
        // A retained message is committed apart from the sessions, and its packet id must not precede it.
        if (qos == 2 && session.journal().isOn() && !publication.retain()) {
            String messageId = burst.messages.get(burst.messages.size() - 1).messageId();
            node.sessions().store().accompany(messageId, () -> session.storeReceived(id));
        }
    }

    private Envelope withRetaining(Envelope message, int qos) {
        return (message.retain() || qos > 0) && !hasAnswer(qos)
                ? message.sentBy(message.sender().with(Sender.Retaining.IF_POSSIBLE))
                : message;
    }

    /** Stops reading while the principal is above its rate. A refusal would close most connections, so it is the last resort. */
    private Optional<PublishRefusal> pace(PlainPublication publication) {
        long waitNs = node.publisher().pace(connection.caller(), MAX_RATE_WAIT_NS);
        if (waitNs == Usage.REFUSED) {
            return Optional.of(node.publisher().tooFast(connection.caller(), publication));
        }
        if (waitNs > 0) {
            connection.wire().pause(Wire.Pause.RATE);
            node.vertx()
                    .setTimer(
                            1 + TimeUnit.NANOSECONDS.toMillis(waitNs),
                            id -> connection.wire().resume(Wire.Pause.RATE));
        }
        return Optional.empty();
    }

    /** Whether the client can be told of a refusal. Otherwise it would repeat the packet for ever, or lose its connection. */
    private boolean hasAnswer(int qos) {
        return qos > 0 && connection.wire().isV5();
    }

    private void refuse(int packetId, int qos, String topic, PublishRefusal refusal) {
        boolean hasAnswer = hasAnswer(qos);
        // A message above the publish rate is accepted when it comes again. A bridge reports its state unasked.
        boolean isDropped = !hasAnswer
                && refusal.reason() != PublishRefusal.Reason.LIMITED
                && (node.settings().mqtt().onRefusedPublish() == Settings.RefusedPublish.DROP
                        || SystemTopics.isOfBridge(topic));
        if (isDropped) {
            node.meters().droppedPublishes.increment();
            session.warn("a message is dropped: " + refusal.text());
            if (qos > 0) {
                add(new Answer(packetId, qos, -1, Reason.SUCCESS, ""));
            }
            return;
        }
        add(new Answer(packetId, qos, -1, Reason.of(refusal), refusal.text()));
        if (!hasAnswer) {
            connection.wire().pause(Wire.Pause.REFUSAL);
        }
    }

    private void add(Answer answer) {
        burst.answers.add(answer);
        unacknowledged += answer.qos() == 1 ? 1 : 0;
        count(ANSWER_BYTES);
    }

    private void onAccepted(Envelope message, Spans.Span span) {
        burst.messages.add(message);
        if (span != null) {
            burst.spans.add(span);
        }
        count(message.memoryBytes());
    }

    private void count(int bytes) {
        burst.bytes += bytes;
        unroutedBytes += bytes;
        if (unroutedBytes > MAX_UNROUTED_BYTES) {
            connection.wire().pause(Wire.Pause.PUBLISHES);
        }
    }

    private String topic(MqttPublishVariableHeader header) {
        String topic = header.topicName();
        long alias = Properties.number(header.properties(), MqttProperties.TOPIC_ALIAS, -1);
        if (alias == 0 || alias > ConnectRequest.TOPIC_ALIASES) {
            throw new Violation(
                    Reason.INVALID_TOPIC_ALIAS,
                    "the topic alias is " + alias + "; it must be 1 to " + ConnectRequest.TOPIC_ALIASES);
        }
        if (alias > 0 && topic.isEmpty()) {
            topic = aliases.getOrDefault(alias, "");
        } else if (alias > 0) {
            // Longer topics are refused anyway.
            aliases.put(alias, topic.substring(0, Math.min(topic.length(), Topic.MAX_BYTES + 1)));
        }
        if (topic.isEmpty()) {
            throw new Violation(Reason.PROTOCOL_ERROR, "a PUBLISH needs a topic, or an alias that was sent with one");
        }
        return topic;
    }

    long count() {
        return received;
    }

    /** Completes the exchange of a QoS 2 packet. */
    void onRelease(int packetId) {
        boolean isKnown = session.unreleased().remove(packetId);
        unreleased = Math.max(0, unreleased - 1);
        session.storeReceived(packetId);
        connection.awaitCommit();
        connection
                .writer()
                .reply(MqttMessageType.PUBCOMP, packetId, isKnown ? Reason.SUCCESS : Reason.UNKNOWN_PACKET_ID, "");
    }

    /** Routes the messages that were taken, before whatever the caller does next. */
    void flush() {
        endRead();
        node.coalescer().flush();
    }

    /** Routes the messages that were taken since the last call, at the latest when this turn of the event loop ends. */
    void endRead() {
        Burst sent = burst;
        burst = null;
        if (sent == null) {
            return;
        }
        sent.routed = sent.messages.isEmpty()
                ? Future.succeededFuture(new Routing.Published(List.of(), List.of()))
                : route(sent.messages);
        unanswered.add(sent);
        sent.routed.onComplete(result -> answerRouted());
    }

    /** A chain of futures would overflow the stack, because thousands of routed bursts can wait behind a slow one. */
    private void answerRouted() {
        while (!unanswered.isEmpty() && unanswered.element().routed.isComplete()) {
            Burst sent = unanswered.remove();
            sent.spans.forEach(Spans.Span::end);
            if (sent.routed.succeeded()) {
                answer(sent, sent.routed.result());
            } else {
                onNotRouted(sent);
            }
            sent.answered.complete();
        }
    }

    /** Completes when the session has the ids of only those flushed QoS 2 packets that the router has accepted. */
    Future<Void> qos2Decided() {
        return unanswered.reversed().stream()
                .filter(sent -> sent.answers.stream().anyMatch(answer -> answer.qos() == 2))
                .findFirst()
                .map(sent -> sent.answered.future())
                .orElseGet(Future::succeededFuture);
    }

    /** Takes the ids of the QoS 2 packets that have no answer from the session. */
    void forgetUnanswered() {
        unanswered.forEach(this::forgetIds);
    }

    private void onNotRouted(Burst sent) {
        forgetIds(sent);
        connection.fail(Reason.BUSY, "the node is starting or stopping; connect again");
    }

    /** The client repeats these packets, which must not count as duplicates. */
    private void forgetIds(Burst sent) {
        for (Answer answer : sent.answers) {
            if (answer.qos() == 2 && answer.index() >= 0) {
                session.unreleased().remove(answer.packetId());
                store(sent, answer, false);
            }
        }
    }

    private Future<Routing.Published> route(List<Envelope> messages) {
        int client = Routing.Source.of(session.clientId());
        return messages.size() <= MAX_JOINED
                ? node.coalescer().join(messages, client)
                : node.coalescer().sendAlone(messages, client);
    }

    private void answer(Burst sent, Routing.Published published) {
        Map<Integer, String> originals = originals(published);
        Map<Integer, Routing.Refused> full = new HashMap<>();
        published.refused().forEach(one -> full.put(one.index(), one));
        for (Answer answer : sent.answers) {
            Routing.Refused problem = full.remove(answer.index());
            if (problem != null && answer.qos() == 2) {
                session.unreleased().remove(answer.packetId());
                unreleased = Math.max(0, unreleased - 1);
            }
            if (answer.qos() == 2) {
                store(sent, answer, problem == null);
            }
            unacknowledged -= answer.qos() == 1 ? 1 : 0;
            if (problem != null) {
                reply(answer, reasonOf(problem), problem.reason());
            } else if (originals.containsKey(answer.index())) {
                connection.writer().duplicate(answer.type(), answer.packetId(), originals.get(answer.index()));
            } else {
                reply(answer, answer.reason(), answer.text());
            }
        }
        published.refused().stream()
                .filter(one -> full.containsKey(one.index()))
                .forEach(one -> connection.fail(reasonOf(one), one.reason()));
        unroutedBytes -= sent.bytes;
        if (!sent.answers.isEmpty()) {
            connection.wire().flush();
        }
        if (unroutedBytes <= MAX_UNROUTED_BYTES / 2 && !connection.wire().isReading()) {
            node.later(() -> connection.wire().resume(Wire.Pause.PUBLISHES));
        }
    }

    private static Reason reasonOf(Routing.Refused refused) {
        return refused.cause() == Routing.Refused.Cause.DENIED ? Reason.NOT_AUTHORIZED : Reason.QUOTA_EXCEEDED;
    }

    /** By the index of each duplicate, the id of the first publish. */
    private static Map<Integer, String> originals(Routing.Published published) {
        return published.repeats().isEmpty()
                ? Map.of()
                : published.repeats().stream()
                        .filter(Routing.Repeat::isDuplicate)
                        .collect(Collectors.toMap(
                                Routing.Repeat::index, Routing.Repeat::messageId, (first, second) -> first));
    }

    /** Makes the answer to a QoS 2 packet wait until its id is stored, unless that was committed with its message. */
    private void store(Burst sent, Answer answer, boolean isAccepted) {
        if (node.sessions().store().isOn() && answer.reason() == Reason.SUCCESS) {
            Envelope message = answer.index() < 0 ? null : sent.messages.get(answer.index());
            boolean isCommitted =
                    message != null && !node.sessions().store().withdraw(message.messageId()) && !message.retain();
            if (!isCommitted || !isAccepted) {
                session.storeReceived(answer.packetId());
            }
            if (!isCommitted && isAccepted) {
                connection.awaitCommit();
            }
        }
    }

    private void reply(Answer answer, Reason reason, String text) {
        if (reason != Reason.SUCCESS && (answer.qos() == 0 || !connection.wire().isV5())) {
            connection.fail(reason, text);
        } else {
            if (reason != Reason.SUCCESS) {
                session.warn("a message is refused: " + text);
            }
            connection.writer().reply(answer.type(), answer.packetId(), reason, text);
        }
    }
}
