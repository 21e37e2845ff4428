package io.nexusd.frontend.admin.json;

import io.nexusd.bus.Configuration.Effective;
import io.nexusd.bus.Inspection.TopicTraffic;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.frontend.admin.inspect.DeliveryStatus;
import io.nexusd.frontend.admin.inspect.Ledger;
import io.nexusd.frontend.admin.inspect.MeshView;
import io.nexusd.frontend.admin.inspect.StateNames;
import io.nexusd.frontend.admin.inspect.TopicReceivers;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Renders parts of the read model as JSON, and limits the lists. One instance renders one answer. Where a list is cut, a field with the suffix
 * {@code _not_shown} has the number of its other entries.
 */
public final class JsonRenderer {
    /** The limit of a list. */
    public static final int MAX_ENTRIES = 1000;
    /** The limit of the filters of one subscription or member. */
    public static final int MAX_FILTERS = 100;
    /** No limit for all lists of an answer together. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private static final String NOT_SHOWN = "_not_shown";

    private int entriesLeft;

    /**
     * Creates the renderer of one answer.
     *
     * @param maxEntries the limit of all lists of the answer together
     */
    public JsonRenderer(int maxEntries) {
        entriesLeft = maxEntries;
    }

    /** Adds a list. */
    public <T> JsonObject putList(
            JsonObject json, String name, Collection<T> entries, Function<? super T, Object> renderer) {
        return putList(json, name, entries, MAX_ENTRIES, renderer);
    }

    /** Adds a list that has a limit of its own. */
    public <T> JsonObject putList(
            JsonObject json, String name, Collection<T> entries, int limit, Function<? super T, Object> renderer) {
        List<T> shown = take(entries, limit);
        JsonArray list = new JsonArray();
        shown.forEach(entry -> list.add(renderer.apply(entry)));
        json.put(name, list);
        return putNotShown(json, name, entries.size() - shown.size());
    }

    /** Adds the filters of one subscription or member. */
    public JsonObject putFilters(JsonObject json, String name, List<String> filters) {
        List<String> shown = take(filters, MAX_FILTERS);
        json.put(name, new JsonArray(shown));
        return putNotShown(json, name, filters.size() - shown.size());
    }

    /** Adds numbers by name. */
    public JsonObject putCounts(JsonObject json, String name, Map<String, Integer> counts) {
        JsonObject shown = new JsonObject();
        take(counts.entrySet(), MAX_ENTRIES).forEach(entry -> shown.put(entry.getKey(), entry.getValue()));
        json.put(name, shown);
        return putNotShown(json, name, counts.size() - shown.size());
    }

    private static JsonObject putNotShown(JsonObject json, String name, int notShown) {
        return notShown == 0 ? json : json.put(name + NOT_SHOWN, notShown);
    }

    /** The first entries, as many as the answer has space for. */
    private <T> List<T> take(Collection<T> entries, int max) {
        List<T> shown = entries.stream().limit(Math.min(max, entriesLeft)).toList();
        entriesLeft -= shown.size();
        return shown;
    }

    /** Adds the receivers of a topic, without its retained message. */
    public JsonObject putReceivers(JsonObject json, TopicReceivers receivers) {
        putList(json, "subscriptions", receivers.subscribers(), one -> {
            JsonObject subscriber = new JsonObject()
                    .put("id", one.subscription().id())
                    .put("state", StateNames.of(one.subscription().state()));
            return putFilters(subscriber, "filters", one.filters());
        });
        putList(json, "peers", receivers.peers(), one -> {
            JsonObject peer = new JsonObject().put("id", one.id().value());
            one.member()
                    .ifPresent(member -> putLinked(
                            peer.put("name", member.peer().name())
                                    .put("endpoint", member.peer().mesh().toString()),
                            member));
            return putFilters(peer, "filters", one.filters());
        });
        putList(json, "groups", receivers.groups(), one -> {
            JsonObject group = new JsonObject().put("group", one.group()).put("filter", one.filter());
            if (one.isJob()) {
                group.put("jobs", true);
            }
            putList(group, "subscriptions", one.subscriptions(), id -> id);
            return putList(group, "nodes", one.nodes(), name -> name)
                    .put("next", one.next())
                    .put("next_is_local", one.isNextLocal());
        });
        return json.put("peers_if_retained", receivers.members());
    }

    /** Adds whether there is a link to a member, and whether one is open only while it is needed. */
    public static JsonObject putLinked(JsonObject json, PeerView member) {
        json.put("linked", member.linked());
        return member.neighbour() ? json : json.put("on_demand", true);
    }

    /** Marks a table that has only the neighbours of its node, and adds the number of all its members. */
    public static void putExtent(JsonObject json, MeshView view) {
        if (view.isPartial()) {
            json.put("partial", true);
            view.members().ifPresent(members -> json.put("members", members));
        }
    }

    /** Renders how well a node protects messages. */
    public static JsonObject delivery(DeliveryStatus delivery) {
        return new JsonObject()
                .put("log_covered_ms", delivery.logCoveredMs())
                .put("recovered", delivery.recovered())
                .put("gaps", counts(delivery.gaps()))
                .put("job_copies", delivery.jobCopies());
    }

    /** Adds the state of the configuration, without its file and its keys. */
    public static JsonObject putConfiguration(JsonObject json, Effective effective) {
        JsonObject lastReload = new JsonObject()
                .put("at_ms", effective.lastReload().atMs())
                .put("successful", effective.lastReload().successful())
                .put("changed", new JsonArray(effective.lastReload().changedKeys()))
                .put("problems", new JsonArray(effective.lastReload().problems()));
        return json.put("watching", effective.watching())
                .put("digest", effective.digest())
                .put("last_reload", lastReload);
    }

    /** The accounts of a ledger. */
    public static JsonObject ledger(Ledger ledger) {
        return new JsonObject()
                .put("published", ledger.published())
                .put("targets", ledger.targets())
                .put("delivered", counts(ledger.delivered()))
                .put("forwarded", counts(ledger.forwarded()))
                .put("dropped", counts(ledger.dropped()))
                .put("queued", counts(ledger.queued()))
                .put("unaccounted", ledger.unaccounted());
    }

    public static JsonObject counts(Map<String, Long> counts) {
        JsonObject json = new JsonObject();
        counts.forEach(json::put);
        return json;
    }

    /** The counts of a topic, without its name. */
    public static JsonObject traffic(TopicTraffic traffic) {
        return new JsonObject()
                .put("published", traffic.published())
                .put("from_peers", traffic.fromPeers())
                .put("bytes", traffic.bytes());
    }
}
