package io.nexusd.frontend.admin;

import static io.nexusd.testkit.Messages.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Inspection.Queues;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.http.HttpAnswer;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The views of the admin port. The test answers the queries on the bus in place of the other components. */
class HttpViewsTest {
    private static final NodeIdentity SELF = identity(1);

    private final Vertx vertx = Vertx.vertx();
    private final Bus bus = new Bus(vertx);
    private final EventLoopWatchdog watchdog = new EventLoopWatchdog();
    private final Readiness readiness = new Readiness();
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Meters meters = new Meters(registry);
    private final HttpViews views = new HttpViews(
            vertx,
            new Operations(
                    new Inspector(vertx, bus, meters, () -> new ReadinessChanged(false, readiness.reasons())),
                    new Audit(meters.security())),
            registry,
            watchdog,
            readiness,
            () -> Access.OPEN,
            new Audit(meters.security()));

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldListThePathsToARequestOfAnother() throws Exception {
        HttpAnswer answer = get("/nothing", Map.of(), true);
        assertThat(answer.status()).isEqualTo(404);
        assertThat(new JsonObject(answer.body()).getJsonArray("paths")).contains("/livez", "/peerz", "/explainz");
    }

    @Test
    void shouldAnswer503WhileAComponentIsNotDeployed() throws Exception {
        HttpAnswer answer = get("/peerz", Map.of(), true);
        assertThat(answer.status()).isEqualTo(503);
        assertThat(new JsonObject(answer.body()).getString("error")).contains("starting or stopping");
    }

    @Test
    void shouldShowMembersWithTheMessagesThatWaitForThem() throws Exception {
        answerPeers(member(2, List.of("a/#")), member(3, List.of()));
        bus.answer(
                Inspection.QUEUES,
                () -> Future.succeededFuture(new Queues(Map.of(identity(2).id(), 7), Map.of())));
        JsonObject body = json("/peerz");
        assertThat(body.getString("id")).isEqualTo(SELF.id().value());
        assertThat(body.getJsonArray("peers")).hasSize(2);
        JsonObject first = body.getJsonArray("peers").getJsonObject(0);
        assertThat(first.getString("name")).isEqualTo("node-2");
        assertThat(first.getString("state")).isEqualTo("alive");
        assertThat(first.getInteger("waiting")).isEqualTo(7);
        assertThat(first.getJsonArray("topics")).containsExactly("a/#");
        assertThat(first.getLong("round_trip_us")).isEqualTo(250);
        assertThat(first.containsKey("clock_ahead_ms")).isFalse();
        assertThat(body.getJsonArray("peers").getJsonObject(1).getInteger("waiting"))
                .isZero();
    }

    @Test
    void shouldBoundTheFiltersOfMembersAndCountTheOthers() throws Exception {
        List<String> filters =
                IntStream.range(0, 5000).mapToObj(i -> "sensors/" + i).toList();
        int members = 300;
        answerPeers(IntStream.range(0, members)
                .mapToObj(i -> member(i + 2, filters))
                .toArray(PeerView[]::new));
        bus.answer(Inspection.QUEUES, () -> Future.succeededFuture(new Queues(Map.of(), Map.of())));
        JsonObject body = json("/peerz");
        assertThat(body.getJsonArray("peers")).hasSize(members);
        int shown = 0;
        for (int i = 0; i < members; i++) {
            JsonObject member = body.getJsonArray("peers").getJsonObject(i);
            int topics = member.getJsonArray("topics").size();
            assertThat(topics).isLessThanOrEqualTo(100);
            assertThat(topics + member.getInteger("topics_not_shown")).isEqualTo(filters.size());
            shown += topics;
        }
        assertThat(members + shown).isEqualTo(Operations.MAX_VIEW_ENTRIES);
    }

    @Test
    void shouldBoundSubscriptionsAndCountAllOfThem() throws Exception {
        List<Client> subscriptions = new ArrayList<>();
        for (int i = 0; i < 1000 + 5; i++) {
            subscriptions.add(subscription(i, "", "away", "all/#", "one/" + i));
        }
        bus.answer(Inspection.SUBSCRIPTIONS, () -> Future.succeededFuture(clients(subscriptions)));
        JsonObject body = json("/subz");
        assertThat(body.getInteger("total")).isEqualTo(subscriptions.size());
        assertThat(body.getJsonArray("subscriptions")).hasSize(1000);
        assertThat(body.getInteger("subscriptions_not_shown")).isEqualTo(5);
        assertThat(body.getJsonObject("topics").getInteger("all/#")).isEqualTo(subscriptions.size());
        assertThat(body.getJsonObject("topics")).hasSize(1000);
        assertThat(body.getInteger("topics_not_shown")).isEqualTo(6);
        JsonObject first = body.getJsonArray("subscriptions").getJsonObject(0);
        assertThat(first.getString("state")).isEqualTo("away");
        assertThat(first.containsKey("group")).isFalse();
    }

    @Test
    void shouldExplainTheReceiversOfATopicByName() throws Exception {
        answerPeers(member(2, List.of("a/+")));
        bus.answer(
                Inspection.SUBSCRIPTIONS,
                () -> Future.succeededFuture(clients(List.of(
                        subscription(10, "", "streaming", "a/b"), subscription(11, "workers", "streaming", "a/#")))));
        NodeId removed = identity(9).id();
        bus.answer(
                Inspection.EXPLANATION,
                wanted -> Future.succeededFuture(parse(ExplainResponse.class, """
    subscriptions { subscription_id: "10" filters: "%1$s" }
    subscriptions { subscription_id: "12" filters: "ended" }
    peers { instance_uuid: "%2$s" filters: "a/+" }
    peers { instance_uuid: "%3$s" filters: "a/+" }
    groups { group: "workers" filter: "a/#" subscription_ids: "11" nodes: ["%2$s", "%3$s"] next: "11" next_is_local: true }
    peers_if_retained: 4
    """.formatted(
                                wanted.getTopic(), identity(2).id(), removed))));
        HttpAnswer answer = get("/explainz", Map.of("topic", "a/b"), true);
        assertThat(answer.status()).isEqualTo(200);
        assertThat(new JsonObject(answer.body()))
                .isEqualTo(new JsonObject("""
                {"subscriptions": [{"id": "s10", "state": "streaming", "filters": ["a/b"]}],
                 "peers": [
                   {"id": "%s", "name": "node-2", "endpoint": "10.0.0.2:5671", "linked": true, "filters": ["a/+"]},
                   {"id": "%s", "filters": ["a/+"]}],
                 "groups": [{"group": "workers", "filter": "a/#", "subscriptions": ["s11"], "nodes": ["node-2", "%s"],
                   "next": "s11", "next_is_local": true}],
                 "peers_if_retained": 4}
                """.formatted(identity(2).id(), removed, removed)));
    }

    @Test
    void shouldRefuseInvalidTopics() throws Exception {
        assertThat(get("/explainz", Map.of("topic", "a/#"), true).status()).isEqualTo(400);
        HttpAnswer missing = get("/explainz", Map.of(), true);
        assertThat(missing.status()).isEqualTo(400);
        assertThat(missing.body()).contains("the parameter topic is missing");
    }

    @Test
    void shouldServeWhatTheAdminServiceShowsToCallersOnThisHostOnly() throws Exception {
        for (String path : List.of("/meshz", "/explainz", "/trafficz")) {
            HttpAnswer answer = get(path, Map.of("topic", "a"), false);
            assertThat(answer.status()).as(path).isEqualTo(403);
            assertThat(answer.body()).contains("admin.remote");
        }
        assertThat(get("/livez", Map.of(), false).status()).isEqualTo(200);
    }

    @Test
    void shouldShowNoIdOfASubscriptionOnAnyPathToACallerWhoMayNotAdminister() throws Exception {
        answerPeers();
        GetClientsResponse one = clients(List.of(subscription(4711, "", "streaming", "a")));
        bus.answer(Inspection.SUBSCRIPTIONS, () -> Future.succeededFuture(one));
        List<String> served = new ArrayList<>();
        for (Object path : new JsonObject(get("/nothing", Map.of(), false).body()).getJsonArray("paths")) {
            HttpAnswer answer = get(path.toString(), Map.of("topic", "a"), false);
            assertThat(answer.body()).as(path.toString()).doesNotContain("s4711");
            if (answer.status() != 403) {
                served.add(path.toString());
            }
        }
        assertThat(served)
                .as("paths for other hosts; SECURITY.md says what each shows")
                .containsExactlyInAnyOrder(
                        "/livez",
                        "/healthz",
                        "/health",
                        "/readyz",
                        "/ready",
                        "/metrics",
                        "/varz",
                        "/peerz",
                        "/subz",
                        "/configz");
        JsonObject shown = json("/subz").getJsonArray("subscriptions").getJsonObject(0);
        JsonObject hidden = new JsonObject(get("/subz", Map.of(), false).body())
                .getJsonArray("subscriptions")
                .getJsonObject(0);
        assertThat(shown.getString("id")).isEqualTo("s4711");
        assertThat(hidden.getString("id")).isEqualTo("hidden-4711");
        assertThat(hidden.fieldNames()).isEqualTo(shown.fieldNames());
    }

    @Test
    void shouldShowTheMeshAsEachMemberSeesItWithTheReasonsOfFailures() throws Exception {
        PeerView linked = member(2, List.of());
        PeerView broken = member(3, List.of());
        answerPeers(linked, broken, unlinked(4));
        bus.answer(
                Inspection.FETCH_VIEW,
                id -> id.equals(linked.peer().id())
                        ? Future.succeededFuture(new Peers(linked.peer(), List.of(broken)))
                        : Future.failedFuture("the link was closed"));
        JsonObject body = json("/meshz");
        assertThat(body.getJsonArray("views").stream()
                        .map(JsonObject.class::cast)
                        .map(view -> view.getString("name") + " "
                                + view.getJsonArray("peers").size() + " " + view.getString("problem")))
                .containsExactly(
                        "node-1 3 null",
                        "node-2 1 null",
                        "node-3 0 fetching its view failed: the link was closed",
                        "node-4 0 there is no link to it");
    }

    private void answerPeers(PeerView... members) {
        bus.answer(Membership.PEERS, () -> Future.succeededFuture(new Peers(SELF, List.of(members))));
    }

    private JsonObject json(String path) throws Exception {
        HttpAnswer answer = get(path, Map.of(), true);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return new JsonObject(answer.body());
    }

    private HttpAnswer get(String path, Map<String, String> parameters, boolean isLocal) throws Exception {
        MultiMap all = MultiMap.caseInsensitiveMultiMap().addAll(parameters);
        return views.get(Caller.anonymous("", isLocal), path, () -> all)
                .toCompletionStage()
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }

    private static NodeIdentity identity(int number) {
        return new NodeIdentity(
                new NodeId("00000000-0000-4000-8000-%012d".formatted(number)),
                "default",
                "node-" + number,
                new Endpoint("10.0.0." + number % 250, 5671),
                5672,
                2,
                "1",
                0);
    }

    private static PeerView member(int number, List<String> filters) {
        return new PeerView(
                identity(number),
                State.ALIVE,
                0,
                0,
                filters,
                true,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.of(250),
                OptionalLong.empty());
    }

    private static PeerView unlinked(int number) {
        return new PeerView(
                identity(number),
                State.SUSPECTED,
                0,
                0,
                List.of(),
                false,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                OptionalLong.empty());
    }

    private static Client subscription(long handle, String group, String state, String... filters) {
        return Client.newBuilder()
                .setHandle(handle)
                .setSubscriptionId("s" + handle)
                .setGroup(group)
                .setState(state)
                .addAllTopics(List.of(filters))
                .build();
    }

    private static GetClientsResponse clients(List<Client> all) {
        return GetClientsResponse.newBuilder().addAllClients(all).build();
    }
}
