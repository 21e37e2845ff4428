package io.nexusd.bridge.mapping;

import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.mapping.Decision.Forward;
import io.nexusd.bridge.mapping.Decision.Reject;
import io.nexusd.bridge.mapping.Decision.Skip;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.Identity;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.NameTemplate;
import io.nexusd.bridge.model.TopicRule;
import io.nexusd.bridge.model.UnmappableException;
import io.nexusd.model.BoundedMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns messages of the mesh into records, by the rules of a route. Not thread-safe. */
public final class SinkMapper {
    private static final int MAX_TOPICS = 1000;

    /**
     * The rule for a topic.
     *
     * @param to empty if messages on the topic are left out
     * @param wildcards what the wildcards of the rule stand for
     */
    private record Match(Optional<NameTemplate> to, List<String> wildcards) {
        private static final Match NONE = new Match(Optional.empty(), List.of());
    }

    private final Identity bridge;
    private final MeshIds mesh;
    private final RouteSettings route;
    private final String routeName;
    private final boolean isBucket;
    private final boolean makesSubjects;
    /** The rules of the last topics. */
    private final Map<String, Match> matches = new BoundedMap<>(MAX_TOPICS);

    /** The way of a message that comes from the mesh itself, and the id of the mesh in it. Null before the first message. */
    private String firstVia;

    private String idOfFirstVia;

    /** The mapper of a route, by the rules of its engine. */
    public static SinkMapper of(BridgeSettings settings, MeshIds mesh, RouteSettings route) {
        boolean isNats = settings.engines().get(route.engine()).type() == BridgeSettings.EngineType.NATS;
        return new SinkMapper(settings.bridge(), mesh, route, isNats && route.direction() == Direction.SINK);
    }

    /** A mapper that escapes nothing. */
    public SinkMapper(Identity bridge, MeshIds mesh, RouteSettings route) {
        this(bridge, mesh, route, false);
    }

    private SinkMapper(Identity bridge, MeshIds mesh, RouteSettings route, boolean makesSubjects) {
        this.mesh = mesh;
        this.makesSubjects = makesSubjects;
        this.bridge = bridge;
        this.route = route;
        isBucket = route.direction() == Direction.RETAINED && route.table().startsWith(Subjects.BUCKETS);
        routeName = bridge.name() + "/" + route.name();
    }

    /** Decides about a message. */
    public Decision<OutboundRecord> map(MeshMessage message) {
        boolean isCopy =
                !message.topic().equals(message.headers().getOrDefault(BridgeHeaders.VIA_TOPIC, message.topic()));
        Via via = isCopy ? Via.NONE : Via.of(message.headers().get(BridgeHeaders.VIA));
        boolean isOwnDeadLetter = message.topic().equals(route.deadLetter())
                && routeName.equals(message.headers().get(BridgeHeaders.DEAD_LETTER_ROUTE));
        // Retained messages have versions, by which a repetition ends.
        boolean isLoop = via.hops() >= route.maxHops() && route.direction() != Direction.RETAINED;
        if (isLoop || isOwnDeadLetter) {
            return new Skip<>(Skipped.LOOP);
        }
        Match match = matches.computeIfAbsent(message.topic(), this::match);
        return match.to().isEmpty()
                ? new Skip<>(Skipped.FILTER)
                : forward(message, match.to().get(), match.wildcards(), via);
    }

    private Match match(String topic) {
        for (TopicRule rule : route.topics()) {
            Optional<List<String>> wildcards = rule.from().match(topic);
            if (wildcards.isPresent()) {
                return new Match(rule.to(), wildcards.get());
            }
        }
        return Match.NONE;
    }

    private Decision<OutboundRecord> forward(MeshMessage message, NameTemplate to, List<String> wildcards, Via via) {
        String key = route.key().keyOf(message.topic(), message.source(), message.correlationId(), message.headers());
        try {
            NameTemplate.Parts parts = new NameTemplate.Parts(
                    wildcards, message.topic(), isBucket ? Subjects.keyOf(key) : key, message.headers());
            String target = makesSubjects ? to.fill(parts, Subjects::ofLevels, Subjects::ofText) : to.fill(parts);
            boolean isClearing = route.direction() == Direction.RETAINED && message.payload().length == 0;
            return new Forward<>(new OutboundRecord(
                    target,
                    key,
                    isClearing ? null : message.payload(),
                    headers(message, via),
                    message.id(),
                    message.timestampMs()));
        } catch (UnmappableException e) {
            return new Reject<>(e.getMessage());
        }
    }

    private Map<String, String> headers(MeshMessage message, Via via) {
        Map<String, String> headers = new LinkedHashMap<>(message.headers());
        headers.remove(BridgeHeaders.VIA_TOPIC);
        put(headers, BridgeHeaders.CONTENT_TYPE, message.contentType());
        put(headers, BridgeHeaders.CORRELATION_ID, message.correlationId());
        headers.put(BridgeHeaders.ID, message.id());
        headers.put(BridgeHeaders.TOPIC, message.topic());
        put(headers, BridgeHeaders.SOURCE, message.source());
        headers.put(BridgeHeaders.TIME, String.valueOf(message.timestampMs()));
        headers.put(BridgeHeaders.VIA, extended(via));
        return headers;
    }

    private String extended(Via via) {
        String id = mesh.own();
        if (via.hops() > 0) {
            return via.writtenBy(bridge.cluster(), bridge.name(), id).toString();
        }
        if (!id.equals(idOfFirstVia)) {
            idOfFirstVia = id;
            firstVia = via.writtenBy(bridge.cluster(), bridge.name(), id).toString();
        }
        return firstVia;
    }

    private static void put(Map<String, String> headers, String name, String value) {
        if (!value.isEmpty()) {
            headers.put(name, value);
        }
    }
}
