package io.nexusd.frontend.admin.console;

import static io.nexusd.frontend.admin.console.Shapes.putList;
import static io.nexusd.frontend.admin.console.Shapes.putText;

import io.nexusd.bus.Configuration.Effective;
import io.nexusd.bus.Inspection.RetainedPage;
import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Inspection.TopicTraffic;
import io.nexusd.bus.Inspection.Traffic;
import io.nexusd.frontend.admin.inspect.FilterInterest;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.Ledger;
import io.nexusd.frontend.admin.inspect.MemoryUse;
import io.nexusd.frontend.admin.inspect.NodeStatus;
import io.nexusd.frontend.admin.inspect.TopicReceivers;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.model.Envelope;
import io.nexusd.model.MonotonicClock;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The requests of the API that read the state of this node. */
final class NodeQueries {
    private static final int MAX_PAYLOAD_BYTES = 1024 * 1024;

    private final Inspector inspector;

    /**
     * Creates the queries.
     *
     * @param inspector shows everything; each answer is reduced to what its caller may see
     */
    NodeQueries(Inspector inspector) {
        this.inspector = inspector;
    }

    private Inspector seenBy(ApiRequest request) {
        return inspector.seenBy(request.visible());
    }

    Future<JsonObject> node(ApiRequest request) {
        Future<NodeStatus> node = inspector.node();
        Future<MemoryUse> memory = inspector.memory();
        return Future.all(node, memory)
                .map(all -> node(node.result(), memory.result())
                        .put("delivery", JsonRenderer.delivery(inspector.delivery())));
    }

    private static JsonObject node(NodeStatus node, MemoryUse memory) {
        return Shapes.identity(node.self())
                .put("at_ms", System.currentTimeMillis())
                .put("uptime_ms", node.process().uptimeMs())
                .put("ready", node.readiness().ready())
                .put("reasons", new JsonArray(node.readiness().reasons()))
                .put("pid", node.process().pid())
                .put("java", node.process().javaVersion())
                .put("os", node.process().os())
                .put("members", node.members())
                .put("subscriptions", memory.holdings().subscriptions())
                .put("filters", memory.holdings().filters())
                .put(
                        "memory",
                        new JsonObject()
                                .put("heap_used_bytes", memory.process().heapUsed())
                                .put("heap_max_bytes", memory.process().heapMax())
                                .put("resident_bytes", memory.process().resident())
                                .put("direct_bytes", memory.process().directBuffers())
                                .put("history_bytes", memory.holdings().historyBytes())
                                .put("history_messages", memory.holdings().historyMessages())
                                .put("retained_bytes", memory.holdings().retainedBytes())
                                .put("retained_messages", memory.holdings().retainedMessages())
                                .mergeIn(Shapes.budget(memory.budget())));
    }

    Future<JsonObject> ledger(ApiRequest request) {
        Ledger ledger = inspector.ledger();
        // One reading cannot show that messages are lost.
        LedgerShape.State state = ledger.unaccounted() == 0 ? LedgerShape.State.BALANCED : LedgerShape.State.MOVING;
        JsonObject json = LedgerShape.of(ledger, state).put("mono_ms", MonotonicClock.nowMs());
        return Future.succeededFuture(
                putList(json, "dropped_topics", seenBy(request).droppedTopics(), Shapes::dropped));
    }

    Future<JsonObject> clients(ApiRequest request) {
        return seenBy(request).subscriptions().map(all -> {
            long nowMs = System.currentTimeMillis();
            List<SubscriptionStatus> sorted = new ArrayList<>(all.subscriptions());
            sorted.sort(Shapes.SLOWEST_FIRST);
            JsonObject json =
                    new JsonObject().put("mono_ms", MonotonicClock.nowMs()).put("total", sorted.size());
            return putList(json, "clients", sorted, one -> Shapes.client(one, nowMs));
        });
    }

    Future<JsonObject> topics(ApiRequest request) {
        Inspector visible = seenBy(request);
        Future<Traffic> traffic = visible.traffic();
        Future<RetainedPage> retained = visible.retained("", JsonRenderer.MAX_ENTRIES);
        Future<List<FilterInterest>> interest = visible.interest();
        return Future.all(traffic, retained, interest)
                .map(all -> topics(traffic.result(), retained.result(), interest.result()));
    }

    private static JsonObject topics(Traffic traffic, RetainedPage retained, List<FilterInterest> interest) {
        Map<String, JsonObject> byTopic = new TreeMap<>();
        traffic.topics().forEach(one -> byTopic.put(one.topic(), JsonRenderer.traffic(one)));
        for (Envelope envelope : retained.envelopes()) {
            byTopic.computeIfAbsent(envelope.topic(), topic -> JsonRenderer.traffic(new TopicTraffic(topic, 0, 0, 0)))
                    .put("retained_bytes", envelope.payload().size());
        }
        JsonObject json = new JsonObject().put("mono_ms", MonotonicClock.nowMs());
        putList(json, "topics", byTopic.entrySet(), topic -> topic.getValue().put("topic", topic.getKey()));
        json.put("others", JsonRenderer.traffic(traffic.others()));
        return putList(json, "filters", interest, NodeQueries::interest);
    }

    private static JsonObject interest(FilterInterest interest) {
        JsonObject json = new JsonObject()
                .put("filter", interest.filter())
                .put("subscriptions", interest.streaming())
                .put("waiting", interest.waiting())
                .put("peers", interest.peers())
                .put("retained", interest.retained());
        interest.messages().ifPresent(messages -> json.put("messages", messages));
        return putText(json, "group", interest.group());
    }

    Future<JsonObject> retained(ApiRequest request) {
        int limit = request.number("limit", 1, JsonRenderer.MAX_ENTRIES, JsonRenderer.MAX_ENTRIES);
        int maxPayloadBytes = request.number("max_payload_bytes", 0, MAX_PAYLOAD_BYTES, 0);
        return seenBy(request).retained(request.text("filter", ""), limit).map(page -> {
            JsonArray messages = new JsonArray();
            int bytesLeft = MAX_PAYLOAD_BYTES;
            for (Envelope envelope : page.envelopes()) {
                JsonObject message = Shapes.message(envelope);
                int shown = Math.min(maxPayloadBytes, envelope.payload().size());
                if (maxPayloadBytes > 0 && shown <= bytesLeft) {
                    message.put("payload", Shapes.base64(envelope.payload(), shown));
                    bytesLeft -= shown;
                }
                if (envelope.expiresNs() != Envelope.NEVER) {
                    message.put("remaining_ms", Math.max(0, (envelope.expiresNs() - System.nanoTime()) / 1_000_000));
                }
                messages.add(message);
            }
            return new JsonObject().put("messages", messages).put("more", page.more());
        });
    }

    Future<JsonObject> explain(ApiRequest request) {
        String topic = request.required("topic", "/api/v1/explain?topic=sensors%2Fkitchen");
        return seenBy(request).receivers(topic).map(receivers -> receivers(topic, receivers));
    }

    private static JsonObject receivers(String topic, TopicReceivers receivers) {
        JsonObject json =
                new JsonRenderer(JsonRenderer.UNLIMITED).putReceivers(new JsonObject().put("topic", topic), receivers);
        receivers.retained().ifPresent(envelope -> json.put("retained", Shapes.message(envelope)));
        return json;
    }

    Future<JsonObject> configuration(ApiRequest request) {
        return inspector.configuration().map(NodeQueries::configuration);
    }

    private static JsonObject configuration(Effective effective) {
        JsonArray entries = new JsonArray();
        effective
                .entries()
                .forEach(entry -> entries.add(new JsonObject()
                        .put("key", entry.key())
                        .put("value", entry.value())
                        .put("source", entry.source())));
        JsonObject json = putText(new JsonObject(), "file", effective.file());
        return JsonRenderer.putConfiguration(json, effective).put("entries", entries);
    }
}
