package io.nexusd.frontend.admin;

import io.nexusd.bus.Configuration.Effective;
import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Inspection.Subscriptions;
import io.nexusd.bus.Inspection.TopicTraffic;
import io.nexusd.bus.Inspection.Traffic;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.frontend.admin.inspect.DeliveryStatus;
import io.nexusd.frontend.admin.inspect.Ledger;
import io.nexusd.frontend.admin.inspect.MeshView;
import io.nexusd.frontend.admin.inspect.NodeStatus;
import io.nexusd.frontend.admin.inspect.PeerTable;
import io.nexusd.frontend.admin.inspect.StateNames;
import io.nexusd.frontend.admin.inspect.TopicReceivers;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeIdentity;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The read model as JSON, for the views of the admin port. One instance renders one answer, whose size is bounded. */
final class JsonViews {
    /** The entries of all lists of an answer together, which bounds it to a few megabytes. */
    static final int MAX_ENTRIES_IN_ALL = 10_000;

    private final long nowMs;
    private final JsonRenderer renderer = new JsonRenderer(MAX_ENTRIES_IN_ALL);

    /**
     * Creates the renderer of one answer.
     *
     * @param nowMs wall clock, from which ages are computed
     */
    JsonViews(long nowMs) {
        this.nowMs = nowMs;
    }

    JsonObject node(NodeStatus node, Ledger ledger, DeliveryStatus delivery) {
        return identity(node.self())
                .put("uptime_ms", node.process().uptimeMs())
                .put("pid", node.process().pid())
                .put("java", node.process().javaVersion())
                .put("heap_used_bytes", node.process().heapUsedBytes())
                .put("heap_max_bytes", node.process().heapMaxBytes())
                .put("peers", node.members())
                .put("ready", node.readiness().ready())
                .put("reasons", new JsonArray(node.readiness().reasons()))
                .put("handler_failures", node.handlerFailures())
                .put("delivery", JsonRenderer.delivery(delivery))
                .put("ledger", JsonRenderer.ledger(ledger));
    }

    private static JsonObject identity(NodeIdentity node) {
        return new JsonObject()
                .put("id", node.id().value())
                .put("name", node.name())
                .put("cluster", node.clusterId())
                .put("version", node.version())
                .put("started_at_ms", node.startedAtMs())
                .put("endpoint", node.mesh().toString())
                .put("app_port", node.appPort());
    }

    JsonObject peers(PeerTable peers) {
        return renderer.putList(
                identity(peers.table().self()),
                "peers",
                peers.table().peers(),
                member -> peer(member).put("waiting", peers.queuedFor(member)));
    }

    private JsonObject peer(PeerView member) {
        JsonObject json = identity(member.peer())
                .put("state", StateNames.of(member.state()))
                .put("protocol", member.peer().protocolVersion())
                .put("last_heard_ms", member.lastHeardMs())
                .put("silent_ms", Math.max(0, nowMs - member.lastHeardMs()));
        JsonRenderer.putLinked(json, member);
        renderer.putFilters(json, "topics", member.filters());
        member.reachedAt().ifPresent(endpoint -> json.put("reached_at", endpoint.toString()));
        member.roundTripUs().ifPresent(us -> json.put("round_trip_us", us));
        member.clockAheadMs().ifPresent(ms -> json.put("clock_ahead_ms", ms));
        return json;
    }

    JsonObject mesh(List<MeshView> views) {
        return renderer.putList(new JsonObject(), "views", views, view -> {
            JsonObject json = new JsonObject()
                    .put("id", view.node().id().value())
                    .put("name", view.node().name())
                    .put("endpoint", view.node().mesh().toString());
            if (!view.problem().isEmpty()) {
                json.put("problem", view.problem());
            }
            JsonRenderer.putExtent(json, view);
            return renderer.putList(json, "peers", view.peers(), this::peer);
        });
    }

    /** Without {@code showsIds}, each id is replaced by a text that tells the subscriptions apart and that no call accepts. */
    JsonObject subscriptions(Subscriptions subscriptions, boolean showsIds) {
        Map<String, Integer> countByFilter = new TreeMap<>();
        subscriptions
                .subscriptions()
                .forEach(one -> one.filters().forEach(filter -> countByFilter.merge(filter, 1, Integer::sum)));
        JsonObject json = renderer.putCounts(new JsonObject(), "topics", countByFilter);
        json.put("total", subscriptions.subscriptions().size());
        return renderer.putList(
                json, "subscriptions", subscriptions.subscriptions(), one -> subscription(one, showsIds));
    }

    private JsonObject subscription(SubscriptionStatus subscription, boolean showsId) {
        JsonObject json = new JsonObject()
                .put("id", showsId ? subscription.id() : "hidden-" + subscription.handle())
                .put("state", StateNames.of(subscription.state()))
                .put("address", subscription.address())
                .put("age_ms", Math.max(0, nowMs - subscription.createdMs()));
        renderer.putFilters(json, "topics", subscription.filters())
                .put("queue_depth", subscription.queueDepth())
                .put("queue_limit", subscription.queueLimit())
                .put("delivered", subscription.delivered())
                .put("dropped", subscription.dropped())
                .put("expired", subscription.expired())
                .put("missed", subscription.missed())
                .put("in_flight", subscription.inFlight())
                .put("redelivered", subscription.redelivered());
        if (!subscription.group().isEmpty()) {
            json.put("group", subscription.group());
        }
        return json;
    }

    JsonObject configuration(Effective effective) {
        JsonObject keys = new JsonObject();
        effective
                .entries()
                .forEach(entry -> keys.put(
                        entry.key(),
                        new JsonObject().put("value", entry.value()).put("source", entry.source())));
        JsonObject json = new JsonObject().put("file", effective.file());
        return JsonRenderer.putConfiguration(json, effective).put("keys", keys);
    }

    JsonObject receivers(TopicReceivers receivers) {
        JsonObject json = renderer.putReceivers(new JsonObject(), receivers);
        receivers.retained().ifPresent(envelope -> json.put("retained", retained(envelope)));
        return json;
    }

    private static JsonObject retained(Envelope envelope) {
        return new JsonObject()
                .put("message_id", envelope.messageId())
                .put("timestamp_ms", envelope.timestampMs())
                .put("payload_bytes", envelope.payload().size())
                .put("content_type", envelope.contentType())
                .put("source", envelope.source());
    }

    /** Renders the counts, the busiest topics first. */
    JsonObject traffic(Traffic traffic, long atMonoMs) {
        List<TopicTraffic> busiestFirst = new ArrayList<>(traffic.topics());
        busiestFirst.sort(Comparator.comparingLong((TopicTraffic topic) -> topic.published() + topic.fromPeers())
                .reversed()
                .thenComparing(TopicTraffic::topic));
        return renderer.putList(
                        new JsonObject().put("at_mono_ms", atMonoMs),
                        "topics",
                        busiestFirst,
                        topic -> JsonRenderer.traffic(topic).put("topic", topic.topic()))
                .put("others", JsonRenderer.traffic(traffic.others()));
    }
}
