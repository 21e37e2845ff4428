package io.nexusd.frontend.admin.console;

import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.frontend.admin.inspect.BudgetUse;
import io.nexusd.frontend.admin.inspect.StateNames;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeIdentity;
import io.nexusd.telemetry.DroppedTopics.DroppedOnTopic;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.function.Function;

/** The JSON objects that several answers of the API contain. Values that are not known are omitted. */
final class Shapes {
    /** The subscriptions that need attention first. */
    static final Comparator<SubscriptionStatus> SLOWEST_FIRST = Comparator.comparingDouble((SubscriptionStatus one) ->
                    one.queueLimit() == 0 ? 0 : (double) one.queueDepth() / one.queueLimit())
            .thenComparingLong(one -> one.dropped() + one.expired())
            .thenComparingInt(SubscriptionStatus::inFlight)
            .reversed()
            .thenComparing(SubscriptionStatus::id);

    /** The limit of a list that has an entry for each node. */
    static final int MAX_NODES = 10_000;

    private Shapes() {}

    /** Adds a list that has an entry for each node, and the number of entries beyond the limit. */
    static <T> JsonObject putNodes(
            JsonObject json, String name, Collection<T> entries, int limit, Function<T, Object> renderer) {
        return new JsonRenderer(JsonRenderer.UNLIMITED).putList(json, name, entries, limit, renderer);
    }

    /** Adds a list, and the number of entries beyond the limit. */
    static <T> JsonObject putList(JsonObject json, String name, Collection<T> entries, Function<T, Object> renderer) {
        return new JsonRenderer(JsonRenderer.UNLIMITED).putList(json, name, entries, renderer);
    }

    static JsonObject identity(NodeIdentity node) {
        JsonObject json = new JsonObject().put("id", node.id().value()).put("name", node.name());
        if (!node.clusterId().isEmpty()) {
            // The tables of other nodes have neither.
            json.put("cluster", node.clusterId()).put("started_at_ms", node.startedAtMs());
        }
        return json.put("version", node.version())
                .put("endpoint", node.mesh().toString())
                .put("app_port", node.appPort())
                .put("protocol", node.protocolVersion());
    }

    /** A member as another node sees it. */
    static JsonObject link(PeerView member, long nowMs) {
        JsonObject json = new JsonObject()
                .put("id", member.peer().id().value())
                .put("state", StateNames.of(member.state()))
                .put("silent_ms", Math.max(0, nowMs - member.lastHeardMs()));
        JsonRenderer.putLinked(json, member);
        member.encrypted().ifPresent(encrypted -> json.put("tls", encrypted));
        member.roundTripUs().ifPresent(us -> json.put("round_trip_us", us));
        member.clockAheadMs().ifPresent(ms -> json.put("clock_ahead_ms", ms));
        return json;
    }

    static JsonObject client(SubscriptionStatus subscription, long nowMs) {
        JsonObject json = new JsonObject()
                .put("id", subscription.id())
                .put("state", StateNames.of(subscription.state()))
                .put("age_ms", Math.max(0, nowMs - subscription.createdMs()))
                .put("queue_depth", subscription.queueDepth())
                .put("queue_limit", subscription.queueLimit())
                .put("delivered", subscription.delivered())
                .put("dropped", subscription.dropped())
                .put("expired", subscription.expired())
                .put("missed", subscription.missed())
                .put("in_flight", subscription.inFlight())
                .put("redelivered", subscription.redelivered());
        putText(json, "address", subscription.address());
        putText(json, "group", subscription.group());
        return new JsonRenderer(JsonRenderer.UNLIMITED).putFilters(json, "filters", subscription.filters());
    }

    static JsonObject dropped(DroppedOnTopic dropped) {
        return new JsonObject()
                .put("topic", dropped.topic())
                .put("last_at_ms", dropped.lastAtMs())
                .put("dropped", JsonRenderer.counts(dropped.byReason()));
    }

    /** A message without its payload. */
    static JsonObject message(Envelope envelope) {
        JsonObject json = new JsonObject()
                .put("topic", envelope.topic())
                .put("message_id", envelope.messageId())
                .put("timestamp_ms", envelope.timestampMs())
                .put("source", envelope.source())
                .put("payload_bytes", envelope.payload().size());
        putText(json, "content_type", envelope.contentType());
        putText(json, "correlation_id", envelope.correlationId());
        if (!envelope.headers().isEmpty()) {
            JsonObject headers = new JsonObject();
            envelope.headers().forEach(headers::put);
            json.put("headers", headers);
        }
        return json;
    }

    /** The beginning of a payload in Base64. */
    static String base64(Bytes payload, int maxBytes) {
        int from = payload.offset();
        byte[] shown = Arrays.copyOfRange(payload.array(), from, from + Math.min(payload.size(), maxBytes));
        return Base64.getEncoder().encodeToString(shown);
    }

    static JsonObject putText(JsonObject json, String name, String text) {
        return text.isEmpty() ? json : json.put(name, text);
    }

    static JsonObject budget(BudgetUse budget) {
        return new JsonObject()
                .put("limit_bytes", budget.limitBytes())
                .put("held_bytes", JsonRenderer.counts(budget.heldBytes()));
    }
}
