package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.INSPECT;

import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.Ledgers;
import io.nexusd.frontend.admin.inspect.NearMatch;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.frontend.admin.operation.Operations.Joined;
import io.nexusd.model.Topic;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.ExplainRequest;
import io.nexusd.proto.views.DroppedTopic;
import io.nexusd.proto.views.Ledger;
import io.nexusd.proto.views.MeshDrops;
import io.nexusd.proto.views.MeshSubscribers;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The views of all nodes that name topics. The nodes state everything, and the asking node removes what its caller may not see. */
record MeshViewCalls(Inspector inspector) {
    /** The nodes share this number of entries, but each gets a few. */
    private static final int ALL_ENTRIES = 2000;

    private static final int MIN_ENTRIES = 3;
    private static final int MAX_NEAR_MATCHES = 20;

    void declare(Operations all) {
        Function<ExplainRequest, Future<Joined<MeshSubscribers>>> subscribers = all.addSurvey(
                "Subscribers",
                ExplainRequest.getDefaultInstance(),
                MeshSubscribers.getDefaultInstance(),
                request -> ownSubscribers(request.getTopic()));
        all.page("/api/v1/subscribers", INSPECT, "MeshSubscribers", (call, request) -> {
            String topic = request.required("topic", "/api/v1/subscribers?topic=sensors%2Fkitchen");
            TopicCalls.requireVisible(call, topic);
            return subscribers
                    .apply(ExplainRequest.newBuilder().setTopic(topic).build())
                    .map(found -> visibleSubscribers(found, call.visible()));
        });
        MeshDrops none = MeshDrops.getDefaultInstance();
        Function<MeshDrops, Future<Joined<MeshDrops>>> drops = all.addSurvey("Drops", none, none, any -> ownDrops());
        all.page(
                "/api/v1/drops",
                INSPECT,
                "MeshDrops",
                (call, request) -> drops.apply(none).map(found -> visibleDrops(found, call.visible())));
    }

    private static int share(int peers) {
        return Math.max(MIN_ENTRIES, ALL_ENTRIES / (peers + 1));
    }

    /** The subscriptions that need attention come first, so a list that is cut keeps them. */
    private Future<MeshSubscribers> ownSubscribers(String topic) {
        return inspector
                .status()
                .compose(self -> inspector.slowestClients(VisibleTopics.ALL).map(all -> {
                    MeshSubscribers.Builder part = MeshSubscribers.newBuilder();
                    MeshSubscribers.Node.Builder node = part.addNodesBuilder().setName(self.getName());
                    all.getClientsList().forEach(client -> add(node, client, topic, share(self.getPeers())));
                    return part.build();
                }));
    }

    private static void add(MeshSubscribers.Node.Builder node, Client client, String topic, int limit) {
        Optional<String> matching = client.getTopicsList().stream()
                .filter(filter -> Topic.matches(filter, topic))
                .findFirst();
        if (matching.isPresent() && node.getClientsCount() < limit) {
            node.addClients(client.toBuilder().clearTopics().addTopics(matching.get()));
        } else if (matching.isPresent()) {
            node.setOmittedClients(node.getOmittedClients() + 1);
        } else {
            client.getTopicsList().forEach(filter -> addIfNear(node, filter, topic, limit));
        }
    }

    private static void addIfNear(MeshSubscribers.Node.Builder node, String filter, String topic, int limit) {
        if (node.getNearMatchesCount() < Math.min(limit, MAX_NEAR_MATCHES)) {
            NearMatch.reason(filter, topic)
                    .map(reason -> MeshSubscribers.NearMatch.newBuilder()
                            .setFilter(filter)
                            .setReason(reason)
                            .build())
                    .filter(near -> !node.getNearMatchesList().contains(near))
                    .ifPresent(node::addNearMatches);
        }
    }

    private static MeshSubscribers visibleSubscribers(Joined<MeshSubscribers> found, VisibleTopics visible) {
        MeshSubscribers.Builder shown = MeshSubscribers.newBuilder().addAllSilentNodes(found.silentNodes());
        for (MeshSubscribers.Node node : found.response().getNodesList()) {
            shown.addNodes(node.toBuilder()
                    .clearClients()
                    .addAllClients(visible.ofClients(node.getClientsList()))
                    .clearNearMatches()
                    .addAllNearMatches(visible.among(node.getNearMatchesList(), MeshSubscribers.NearMatch::getFilter)));
        }
        return shown.build();
    }

    private Future<MeshDrops> ownDrops() {
        return inspector.status().map(self -> {
            Ledger ledger = Ledgers.read(inspector.meters(), 0);
            List<DroppedTopic> latest = ledger.getDroppedTopicsList().stream()
                    .limit(share(self.getPeers()))
                    .toList();
            return MeshDrops.newBuilder()
                    .addNodes(MeshDrops.Node.newBuilder()
                            .setId(self.getInstanceUuid())
                            .setName(self.getName())
                            .putAllDropped(ledger.getDroppedMap())
                            .addAllTopics(latest)
                            .setOmittedTopics(ledger.getDroppedTopicsCount() - latest.size()))
                    .build();
        });
    }

    private static MeshDrops visibleDrops(Joined<MeshDrops> found, VisibleTopics visible) {
        MeshDrops.Builder shown = MeshDrops.newBuilder().addAllSilentNodes(found.silentNodes());
        for (MeshDrops.Node node : found.response().getNodesList()) {
            shown.addNodes(node.toBuilder()
                    .clearTopics()
                    .addAllTopics(visible.among(node.getTopicsList(), DroppedTopic::getTopic)));
        }
        return shown.build();
    }
}
