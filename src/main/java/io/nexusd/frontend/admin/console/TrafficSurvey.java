package io.nexusd.frontend.admin.console;

import com.google.protobuf.Message;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.Ledgers;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.frontend.admin.operation.ApiRequest;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.frontend.admin.operation.Operations.Joined;
import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.TopicTraffic;
import io.nexusd.proto.views.ClientsView;
import io.nexusd.proto.views.DroppedTopic;
import io.nexusd.proto.views.Ledger;
import io.nexusd.proto.views.MeshTraffic;
import io.nexusd.proto.views.TrafficQuestion;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The totals, topics and subscriptions of other nodes: asks for them, and answers the questions of these nodes. Runs on the event loop of the admin port. */
final class TrafficSurvey {
    private final Inspector inspector;
    private final Function<TrafficQuestion, Future<Joined<MeshTraffic>>> survey;

    TrafficSurvey(Inspector inspector, Operations operations) {
        this.inspector = inspector;
        survey = operations.addSurvey(
                "Traffic", TrafficQuestion.getDefaultInstance(), MeshTraffic.getDefaultInstance(), this::part);
    }

    /** Answers {@code GET /traffic}. */
    Future<JsonObject> answer(ApiRequest request) {
        VisibleTopics visible = VisibleTopics.to(request.caller(), request.access());
        return NodeChoice.of(inspector.bus(), request.text("node", NodeChoice.ALL))
                .compose(choice -> survey.apply(choice.question()).map(all -> {
                    MeshTraffic.Builder shown = MeshTraffic.newBuilder()
                            .setAtMs(System.currentTimeMillis())
                            .setMonoMs(MonotonicClock.nowMs())
                            .addAllSilentNodes(choice.among(all.silentNodes()));
                    all.response().getNodesList().forEach(node -> shown.addNodes(reduced(node, visible)));
                    return JsonRenderer.render("MeshTraffic", shown.build());
                }));
    }

    private static MeshTraffic.Node.Builder reduced(MeshTraffic.Node node, VisibleTopics visible) {
        return node.toBuilder()
                .clearTopics()
                .addAllTopics(visible.among(node.getTopicsList(), TopicTraffic::getTopic))
                .clearDroppedTopics()
                .addAllDroppedTopics(visible.among(node.getDroppedTopicsList(), DroppedTopic::getTopic))
                .clearClients()
                .addAllClients(visible.ofClients(node.getClientsList()));
    }

    private Future<MeshTraffic> part(TrafficQuestion question) {
        return inspector
                .status()
                .compose(self -> NodeChoice.includes(question, self)
                        ? read(self, Math.min(question.getMaxBytes(), NodeChoice.MAX_BYTES))
                        : Future.succeededFuture(MeshTraffic.getDefaultInstance()));
    }

    private Future<MeshTraffic> read(GetInfoResponse self, int maxBytes) {
        Future<GetTrafficResponse> traffic = inspector.traffic(Map.of());
        Future<ClientsView> subscriptions = inspector.slowestClients(VisibleTopics.ALL);
        return Future.all(traffic, subscriptions).map(all -> {
            Ledger ledger = Ledgers.read(inspector.meters(), System.currentTimeMillis() - LiveStreams.HISTORY_MS);
            List<TopicTraffic> topics = first(traffic.result().getTopicsList(), maxBytes / 4);
            List<Client> clients = first(subscriptions.result().getClientsList(), maxBytes / 2);
            return MeshTraffic.newBuilder()
                    .addNodes(MeshTraffic.Node.newBuilder()
                            .setId(self.getInstanceUuid())
                            .setName(self.getName())
                            .setTotals(LiveSampler.totals(self, ledger))
                            .addAllTopics(topics)
                            .setOmittedTopics(traffic.result().getTopicsCount() - topics.size())
                            .addAllDroppedTopics(first(ledger.getDroppedTopicsList(), maxBytes / 4))
                            .addAllClients(clients)
                            .setOmittedClients(subscriptions.result().getClientsCount() - clients.size()))
                    .build();
        });
    }

    /** The first entries that fit. One entry that is too large does not hide those behind it. */
    private static <M extends Message> List<M> first(List<M> all, int maxBytes) {
        List<M> taken = new ArrayList<>();
        int left = maxBytes;
        for (M entry : all) {
            if (entry.getSerializedSize() <= left) {
                left -= entry.getSerializedSize();
                taken.add(entry);
            }
        }
        return taken;
    }
}
