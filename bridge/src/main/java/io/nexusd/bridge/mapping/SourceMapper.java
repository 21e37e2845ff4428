package io.nexusd.bridge.mapping;

import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.mapping.Decision.Forward;
import io.nexusd.bridge.mapping.Decision.Reject;
import io.nexusd.bridge.mapping.Decision.Skip;
import io.nexusd.bridge.model.BridgeSettings.Identity;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.NameTemplate;
import io.nexusd.bridge.model.TopicRule;
import io.nexusd.bridge.model.UnmappableException;
import io.nexusd.client.Message;
import io.nexusd.model.Topic;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Turns records into messages for the mesh, by the rules of a route. Thread-safe. */
public final class SourceMapper {
    private final Identity bridge;
    private final MeshIds mesh;
    private final RouteSettings route;

    public SourceMapper(Identity bridge, MeshIds mesh, RouteSettings route) {
        this.mesh = mesh;
        this.bridge = bridge;
        this.route = route;
    }

    /** Decides about a record. */
    public Decision<Message> map(InboundRecord record) {
        Via via = Via.of(record.headers().get(BridgeHeaders.VIA));
        if (via.hops() > route.maxHops()
                || via.hasPassed(bridge.cluster(), mesh)
                || record.name().equals(route.deadLetter())) {
            return new Skip<>(Skipped.LOOP);
        }
        for (TopicRule rule : route.topics()) {
            Optional<List<String>> wildcards = rule.from().match(record.name());
            if (wildcards.isPresent()) {
                return rule.to().isEmpty()
                        ? new Skip<>(Skipped.FILTER)
                        : forward(record, rule.to().get(), wildcards.get(), via);
            }
        }
        return new Skip<>(Skipped.FILTER);
    }

    private Decision<Message> forward(InboundRecord record, NameTemplate to, List<String> wildcards, Via via) {
        String topic;
        try {
            topic = to.fill(
                    new NameTemplate.Parts(wildcards, record.name(), record.key(), record.headers()),
                    Subjects::toLevels,
                    UnaryOperator.identity());
        } catch (UnmappableException e) {
            return new Reject<>(e.getMessage());
        }
        Optional<String> problem = Topic.problemWithTopic(topic);
        if (problem.isPresent()) {
            return new Reject<>(problem.get());
        }
        Map<String, String> headers = new LinkedHashMap<>(record.headers());
        String contentType = RecordHeaders.take(headers, BridgeHeaders.CONTENT_TYPE);
        String correlationId = RecordHeaders.take(headers, BridgeHeaders.CORRELATION_ID);
        headers.put(BridgeHeaders.VIA, via.readBy(bridge.name()).toString());
        headers.put(BridgeHeaders.VIA_TOPIC, topic);
        headers.put(BridgeHeaders.RECORD, BridgeHeaders.record(record));
        headers.putIfAbsent(BridgeHeaders.TIME, String.valueOf(record.timestampMs()));
        RecordOptions.prepare(headers, record.timestampMs());
        return new Forward<>(Message.of(topic, record.payload())
                .contentType(contentType)
                .correlationId(correlationId)
                .headers(headers));
    }
}
