package io.nexusd.frontend.mqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption.RetainedHandlingPolicy;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.nexusd.bus.Membership;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.SharedFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The SUBSCRIBE and UNSUBSCRIBE packets of one connection. */
final class Subscribes {
    /** A SUBACK waits this long for nodes that do not confirm the subscription. */
    private static final int AWAIT_INTEREST_MS = 1000;

    private final Connection connection;
    private final ClientSession session;
    private final MqttNode node;
    /** The values of {@link SystemTopics} that the client has. */
    private final Map<String, String> reported = new HashMap<>(0);

    private int pending;

    Subscribes(Connection connection, ClientSession session) {
        this.connection = connection;
        this.session = session;
        node = session.node();
    }

    /** Whether a SUBACK is due, which messages must not precede. */
    boolean isPending() {
        return pending > 0;
    }

    /** Answers when the other nodes know the filters, so that the client gets what is published anywhere after its SUBACK. */
    void onSubscribe(MqttSubscribeMessage packet) {
        int identifier = (int) Properties.number(
                packet.idAndPropertiesVariableHeader().properties(), MqttProperties.SUBSCRIPTION_IDENTIFIER, 0);
        List<MqttTopicSubscription> wanted = packet.payload().topicSubscriptions();
        if (wanted.stream().anyMatch(one -> one.option().isNoLocal() && SharedFilter.isShared(one.topicFilter()))) {
            throw new Violation(Reason.PROTOCOL_ERROR, "a shared subscription must not have the option No Local");
        }
        pending++;
        connection.wire().pause(Wire.Pause.REQUEST);
        List<Integer> codes = new ArrayList<>();
        List<Filter> retainedOf = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        List<String> added = new ArrayList<>();
        for (MqttTopicSubscription one : wanted) {
            try {
                add(one, identifier, retainedOf);
                added.add(one.topicFilter());
                codes.add(one.qualityOfService().value());
            } catch (Violation refused) {
                codes.add(refused.reason().code);
                problems.add(refused.getMessage());
            }
        }
        String problem = problems.stream().findFirst().orElse("");
        if (!problem.isEmpty()) {
            session.warn("a subscription is refused: " + problem);
        }
        int packetId = packet.variableHeader().messageId();
        session.filters()
                .apply(retainedOf)
                .compose(applied -> node.bus()
                        .request(Membership.AWAIT_INTEREST, new Membership.AwaitInterest(AWAIT_INTEREST_MS, added)))
                .onFailure(e -> connection.fail(Reason.BUSY, "the node is starting or stopping; connect again"))
                .onSuccess(informed -> {
                    connection.awaitCommit();
                    connection.writer().subAck(packetId, codes, problem);
                    reportRetained(retainedOf);
                    if (--pending == 0) {
                        connection.proceed();
                    }
                });
    }

    private void add(MqttTopicSubscription wanted, int identifier, List<Filter> retainedOf) {
        MqttSubscriptionOption option = wanted.option();
        RetainedHandlingPolicy handling = option.retainHandling();
        boolean isBridge = connection.wire().dialect().isBridge();
        Filter filter = Filter.of(
                wanted.topicFilter(),
                option.qos().value(),
                option.isNoLocal() || (isBridge && !SharedFilter.isShared(wanted.topicFilter())),
                option.isRetainAsPublished() || isBridge,
                handling != RetainedHandlingPolicy.DONT_SEND_AT_SUBSCRIBE,
                identifier);
        node.access()
                .partialSubscription(connection.caller(), List.of(filter.topics()), filter.group())
                .ifPresent(refusal -> {
                    node.audit().refused(connection.caller(), refusal);
                    // The interoperability tests of Eclipse Paho require this code, which both versions have.
                    throw new Violation(Reason.UNSPECIFIED, refusal.text());
                });
        boolean isNew = session.filters().put(filter);
        if (!filter.isShared()
                && filter.wantsRetained()
                && (isNew || handling == RetainedHandlingPolicy.SEND_AT_SUBSCRIBE)) {
            retainedOf.add(filter);
        }
    }

    /** Sends the values of {@link SystemTopics} as the retained messages of new filters. */
    private void reportRetained(List<Filter> filters) {
        List<Filter> wanting = filters.stream()
                .filter(filter -> SystemTopics.isWantedBy(filter.topics()))
                .toList();
        if (!wanting.isEmpty()) {
            connection.systemTopics().values().forEach((topic, value) -> report(topic, value, wanting, true));
        }
    }

    /** Sends the values that have changed. */
    void report(SystemTopics topics) {
        List<Filter> wanting = session.filters().all().stream()
                .filter(filter -> !filter.isShared() && SystemTopics.isWantedBy(filter.topics()))
                .toList();
        if (!wanting.isEmpty()) {
            topics.values().forEach((topic, value) -> {
                if (!value.equals(reported.get(topic))) {
                    report(topic, value, wanting, false);
                }
            });
            connection.wire().flush();
        }
    }

    private void report(String topic, String value, List<Filter> filters, boolean isRetained) {
        List<Filter> matching = filters.stream()
                .filter(filter -> MqttTopics.matches(filter.topics(), topic))
                .toList();
        if (matching.isEmpty() || !connection.wire().isWritable()) {
            return;
        }
        FilterSet.Match match = new FilterSet.Match(
                0,
                isRetained || matching.stream().anyMatch(Filter::retainAsPublished),
                matching.stream().map(Filter::identifier).filter(id -> id != 0).toList());
        Envelope message = new Envelope("", topic, Bytes.utf8(value), "", 0, "", true, "", 0, Map.of(), Envelope.NEVER);
        if (connection.writer().problemWith(message, match) == null) {
            reported.put(topic, value);
            connection.writer().publish(message, match, null, false, System.nanoTime());
        }
    }

    void onUnsubscribe(MqttUnsubscribeMessage packet) {
        List<Reason> reasons = packet.payload().topics().stream()
                .map(text -> session.filters().remove(text) ? Reason.SUCCESS : Reason.NO_SUBSCRIPTION)
                .toList();
        int packetId = packet.variableHeader().messageId();
        connection.wire().pause(Wire.Pause.REQUEST);
        session.filters()
                .apply(List.of())
                .onComplete(applied -> node.later(() -> {
                    connection.awaitCommit();
                    connection.writer().unsubAck(packetId, reasons);
                    connection.proceed();
                }));
    }
}
