package io.nexusd.frontend.admin.console;

import io.nexusd.bus.Inspection.Subscriptions;
import io.nexusd.bus.Inspection.Traffic;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.frontend.admin.inspect.BudgetUse;
import io.nexusd.frontend.admin.inspect.DeliveryStatus;
import io.nexusd.frontend.admin.inspect.Ledger;
import io.nexusd.frontend.admin.inspect.MembershipCounts;
import io.nexusd.frontend.admin.inspect.PeerTable;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.telemetry.DroppedTopics.DroppedOnTopic;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;

/**
 * The state of a node at one moment, for all open streams.
 *
 * @param monoMs the time on the monotonic clock, from which clients compute rates
 * @param traffic the topics with the most messages since the previous sample first
 * @param dropped the topics with recently dropped messages, the latest first
 * @param subscriptions those that need attention first
 */
record LiveSample(
        long atMs,
        long monoMs,
        ReadinessChanged readiness,
        Ledger ledger,
        LedgerShape.State state,
        DeliveryStatus delivery,
        BudgetUse budget,
        MembershipCounts membership,
        PeerTable peers,
        Traffic traffic,
        List<DroppedOnTopic> dropped,
        Subscriptions subscriptions) {
    /** The parts of a sample that a client can leave out. */
    enum Part {
        PEERS,
        TOPICS,
        CLIENTS
    }

    /** Renders the parts, with the topics that a caller may see. */
    JsonObject render(Set<Part> parts, VisibleTopics visible) {
        JsonObject json = new JsonObject()
                .put("at_ms", atMs)
                .put("mono_ms", monoMs)
                .put("ready", readiness.ready())
                .put("reasons", new JsonArray(readiness.reasons()))
                .put("ledger", LedgerShape.of(ledger, state))
                .put("delivery", JsonRenderer.delivery(delivery))
                .put("memory", Shapes.budget(budget))
                .put(
                        "membership",
                        JsonRenderer.counts(membership.members())
                                .put("gone", JsonRenderer.counts(membership.removed()))
                                .put("reconnects", membership.reconnects()))
                .put("config_differs", membership.configDiffers());
        if (parts.contains(Part.PEERS)) {
            Shapes.putNodes(json, "peers", peers.table().peers(), Shapes.MAX_NODES, this::peer);
        }
        if (parts.contains(Part.TOPICS)) {
            Traffic shown = visible.of(traffic);
            Shapes.putList(
                    json,
                    "topics",
                    shown.topics(),
                    one -> JsonRenderer.traffic(one).put("topic", one.topic()));
            json.put("others", JsonRenderer.traffic(shown.others()));
            Shapes.putList(json, "dropped_topics", visible.ofDropped(dropped), Shapes::dropped);
        }
        if (parts.contains(Part.CLIENTS)) {
            Subscriptions shown = visible.of(subscriptions);
            json.put("total_clients", shown.subscriptions().size());
            Shapes.putList(json, "clients", shown.subscriptions(), one -> Shapes.client(one, atMs));
        }
        return json;
    }

    private JsonObject peer(PeerView member) {
        String name = member.peer().name();
        JsonObject json = Shapes.link(member, atMs).put("name", name).put("queued", peers.queuedFor(member));
        Long forwarded = ledger.forwarded().get(name);
        return forwarded == null ? json : json.put("forwarded", forwarded);
    }

    /** The totals of the sample, for the history. */
    JsonObject totals() {
        return new JsonObject()
                .put("at_ms", atMs)
                .put("mono_ms", monoMs)
                .put("published", ledger.published())
                .put("targets", ledger.targets())
                .put("delivered", sum(ledger.delivered().values()))
                .put("forwarded", sum(ledger.forwarded().values()))
                .put("dropped", sum(ledger.dropped().values()))
                .put("superseded", ledger.dropped().getOrDefault("superseded", 0L))
                .put("gaps", sum(delivery.gaps().values()))
                .put("queued", sum(ledger.queued().values()));
    }

    private static long sum(Iterable<Long> values) {
        long sum = 0;
        for (long value : values) {
            sum += value;
        }
        return sum;
    }
}
