package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Surveys;
import io.nexusd.codec.RumourCodec;
import io.nexusd.model.NodeId;
import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.mesh.GossipFrame;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import io.nexusd.proto.survey.SurveyWire;
import io.nexusd.security.CertificateNames;
import io.nexusd.security.Pem;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.vertx.core.Future;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sidecars under the access rules of their servers. A parameter is {@code mesh.full-mesh-limit}. */
@Simulated
@LongRun
class SidecarRightsSimulationTest {
    private static void assertRefused(GrpcClient client, String topic, Status.Code code) {
        assertThat(client.trySubscribe(GrpcClient.awaiting(topic)).awaitEnd().getCode())
                .isEqualTo(code);
    }

    private static <T> Future<T> call(Simulation sim, int node, Function<Bus, Future<T>> request) {
        Future<T> answer = sim.node(node).daemon().withBus(request);
        sim.await("an answer", answer::isComplete);
        return answer;
    }

    @ParameterizedTest
    @ValueSource(ints = {32, 2})
    void shouldLoseAndRefuseNothingOfACorrectTeamThroughRestarts(int limit, @TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 3, "shop", "shop", "payroll");
        Simulation sim = mesh.sim.set("mesh.full-mesh-limit", limit);
        sim.select(0, 1, 2).forEach(server -> server.set("data.dir", "data"));
        sim.up();
        Subscriber subscriber = sim.subscriber("shop/news", 3, 4);
        sim.publisher(4, 3).every(ofMillis(200), "shop/news");
        sim.worker("packers", "shop/orders", 3, 4);
        List<Publisher> orders = List.of(
                sim.publisher(4, 3).every(ofMillis(200), "shop/orders"),
                sim.publisher(3, 4).with(order -> order.orderKey("key")).every(ofMillis(200), "shop/orders"));

        MqttDevice device = sim.mqtt(3);
        device.connect("till");
        device.subscribe("shop/till");
        device.disconnect();
        sim.run(ofSeconds(2));
        sim.node(4).client().publish(GrpcClient.message("shop/till", "price").setRetain(true));

        for (SimNode node : sim.nodes()) {
            sim.run(ofSeconds(2));
            assertThat(mesh.denials()).isEmpty();
            node.stop().start();
            sim.awaitMesh();
        }

        MqttDevice back = sim.mqtt(4);
        assertThat(back.connect("till").isSessionPresent()).isTrue();
        sim.await("the message of the session", () -> back.texts().contains("price"));
        sim.checkNothingLost();
        orders.forEach(Publisher::awaitConfirmed);
        assertThat(subscriber.gaps()).isEmpty();
        assertThat(sim.nodes())
                .extracting(node -> (int) node.metric("nexusd_retained_messages"))
                .containsExactly(1, 1, 1, 1, 1, 0);
        assertThat(sim.node(0).view("/api/v1/health").getJsonArray("silent_nodes"))
                .isEmpty();
        assertThat(mesh.denials()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {32, 2})
    void shouldGiveASidecarWithoutChecksNothingOfAnotherTeam(int limit, @TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop", "payroll");
        mesh.sim.node(0).set("jobs.groups", "pay/payroll/jobs");
        Simulation sim = mesh.sim.set("mesh.full-mesh-limit", limit).up();
        GrpcClient server = sim.node(0).client();
        GrpcClient shop = sim.node(1).client();
        GrpcClient payroll = sim.node(2).client();
        assertRefused(shop, "payroll/#", Status.Code.PERMISSION_DENIED);
        mesh.unlock(1);
        GrpcSubscription reader = shop.subscribe(GrpcClient.awaiting("#"));
        GrpcSubscription worker = shop.subscribe(JobDesk.worker("pay", "payroll/jobs"));
        List<GrpcSubscription> honest = List.of(
                server.subscribe(GrpcClient.awaiting("payroll/news")),
                payroll.subscribe(GrpcClient.awaiting("payroll/news")));

        server.publishNumbers("payroll/jobs", 0, 20);
        payroll.publish(GrpcClient.message("payroll/news", "true").setRetain(true));
        shop.publish("payroll/news", "false");
        assertThatThrownBy(() ->
                        shop.publish(GrpcClient.message("payroll/news", "false").setRetain(true)))
                .hasMessageContaining("may no longer set or clear");
        sim.run(ofSeconds(15));

        assertThat(reader.payloads()).containsOnly("false");
        assertThat(reader.retained()).isEmpty();
        assertThat(worker.messages()).isEmpty();
        assertThat(sim.node(0).metric("nexusd_jobs_waiting")).isEqualTo(20);
        assertThat(honest).allSatisfy(one -> assertThat(one.payloads()).containsExactly("true"));
        assertThat(call(
                                sim,
                                0,
                                bus -> bus.request(
                                        Retention.MESSAGES, new Retention.MessagesWanted(List.of("payroll/news"))))
                        .result()
                        .envelopes())
                .extracting(one -> one.payload().toUtf8String())
                .containsExactly("true");
        assertThat(sim.node(0).log())
                .anyMatch(line -> line.contains("denied action=publish principal=" + SecuredMesh.TEAMS + "shop"));
    }

    @Test
    void shouldApplyTheRulesOfCallsAndRumours(@TempDir Path directory) {
        Simulation sim = new SecuredMesh(directory, 1, "shop", "payroll")
                .sim
                .set("mesh.full-mesh-limit", 2)
                .up();
        NodeId server = new NodeId(sim.node(0).id());
        List<String> topics = List.of("shop/a", "payroll/a");
        topics.forEach(topic ->
                sim.node(0).client().publish(GrpcClient.message(topic, "x").setRetain(true)));

        assertThat(call(
                                sim,
                                1,
                                bus -> bus.request(
                                        Retention.FETCH_MESSAGES, new Retention.FetchMessages(server, topics)))
                        .result()
                        .envelopes())
                .extracting(one -> one.topic())
                .containsExactly("shop/a");
        assertThat(call(
                                sim,
                                1,
                                bus -> bus.request(
                                        Retention.FETCH_DIGEST,
                                        new Retention.FetchDigest(
                                                server, Collections.nCopies(Retention.BUCKETS, 0L), 0)))
                        .result()
                        .versions())
                .extracting(Retention.Version::topic)
                .containsExactly("shop/a");
        assertThat(call(sim, 1, bus -> bus.request(Inspection.FETCH_VIEW, server))
                        .result()
                        .peers())
                .hasSize(2);
        assertThat(call(sim, 1, bus -> bus.request(Inspection.FETCH_CONFIG, server))
                        .cause())
                .hasMessageContaining("needs a node certificate");
        assertThat(call(
                                sim,
                                1,
                                bus -> bus.request(
                                        Surveys.ASK,
                                        new Surveys.Ask(
                                                server,
                                                SurveyWire.Question.newBuilder()
                                                        .setSubject(SurveyWire.Subject.SUBJECT_GROUPS)
                                                        .build())))
                        .cause())
                .hasMessageContaining("needs a node certificate");
        assertThatThrownBy(() -> sim.node(1)
                        .client()
                        .admin("GetGroups", GetGroupsRequest.getDefaultInstance(), GetGroupsResponse.parser()))
                .hasMessageContaining("call a server");

        Rumour left = Rumour.newBuilder()
                .setLeft(GossipFrame.Left.newBuilder()
                        .setInstanceUuid(sim.node(2).id())
                        .setStartedAtMs(Long.MAX_VALUE))
                .build();
        sim.node(1).daemon().withBus(bus -> {
            bus.publish(
                    Gossip.SEND,
                    new Gossip.Frame(server, RumourCodec.encode(List.of(left)).get(0)));
            return bus;
        });
        assertThat(sim.runUntil(() -> sim.node(0).members() < 2, ofSeconds(3))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {32, 2})
    void shouldFollowTheRulesAndKeepTheLastOnes(int limit, @TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop", "payroll");
        Simulation sim = mesh.sim.set("mesh.full-mesh-limit", limit).up(1);
        GrpcClient shop = sim.node(1).client();
        assertRefused(shop, "shop/#", Status.Code.UNAVAILABLE);
        assertThat(sim.mqtt(1).connect("till").connectReturnCode())
                .isEqualTo(MqttConnectReturnCode.CONNECTION_REFUSED_SERVER_UNAVAILABLE_5);
        sim.up(0, 2);
        GrpcSubscription revoked = shop.subscribe("shop/#");
        sim.node(2).client().publish(GrpcClient.message("payroll/open", "kept").setRetain(true));

        mesh.setRules(SecuredMesh.RULES + SecuredMesh.allow("shop", "payroll/open"));

        assertThat(revoked.status().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        sim.await("the retained message", () -> sim.node(1).metric("nexusd_retained_messages") == 1);
        GrpcSubscription granted = shop.subscribe(GrpcClient.awaiting("payroll/open"));
        sim.node(0).kill();
        sim.awaitMesh();
        sim.node(2).client().publish("payroll/open", "live");
        assertThat(granted.awaitMessages(1).payloads()).containsExactly("live");
        assertRefused(shop, "payroll/#", Status.Code.PERMISSION_DENIED);
    }

    @Test
    void shouldLetOwnRulesOnlyNarrowAndLendThePrincipalOnlyLocally(@TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop");
        mesh.sim.node(1).set("acl.file", mesh.write("own.yaml", "rules:\n" + SecuredMesh.allow("shop", "+/open")));
        Simulation sim = mesh.sim.up();

        assertThat(sim.node(1).client().publish("shop/open", "x").getSuccess()).isTrue();
        assertRefused(sim.node(1).client(), "shop/other", Status.Code.PERMISSION_DENIED);
        assertRefused(sim.node(1).client(), "payroll/open", Status.Code.PERMISSION_DENIED);
        sim.applicationNetwork = "10.";
        assertRefused(sim.grpc(sim.node(1)), "shop/open", Status.Code.UNAUTHENTICATED);
    }

    @Test
    void shouldApplyTheRulesAtANodeCertificateAndNameAMemberWithoutAny(@TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "host", "open");
        mesh.certifyNode(1);
        mesh.certifyNode(2).set("node.role", "server");
        Simulation sim = mesh.sim.up();
        mesh.setRules(
                "rules:\n  - {who: [anonymous], allow: [admin, publish], topics: [public]}\n  - {who: ['*'], allow: [subscribe], topics: ['#']}\n");

        assertThat(sim.node(0).log())
                .filteredOn(line -> line.contains("has no access rules"))
                .singleElement()
                .asString()
                .contains("name=n2");
        assertThat(sim.node(0).view("/api/v1/health").getJsonArray("nodes").encode())
                .containsOnlyOnce("has no access rules")
                .containsOnlyOnce("\"role\":\"sidecar\"");
        assertThat(sim.nodes())
                .extracting(node -> (int) node.metric("nexusd_mesh_config_differs"))
                .containsExactly(1, 0, 1);
        assertThat(sim.node(0)
                        .view("/api/v1/config/differences")
                        .getJsonArray("differences")
                        .encode())
                .contains("n2")
                .doesNotContain("n1");
        sim.node(0).stop();
        sim.run(ofSeconds(5));
        assertThat(sim.node(1).client().publish("public", "x").getSuccess()).isTrue();
        assertRefused(sim.node(1).client(), "public", Status.Code.PERMISSION_DENIED);
    }

    @Test
    void shouldRenewACertificateAndRefuseADeniedOneEverywhere(@TempDir Path directory) throws Exception {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop", "shop");
        mesh.sim.node(0).set("tls.denied", mesh.write("denied", "# none\n"));
        Simulation sim = mesh.sim.up();
        sim.subscriber("shop/news", 1);
        sim.publisher(2).every(ofMillis(200), "shop/news");
        String former = fingerprint(directory.resolve("2.crt"));
        mesh.certifySidecar(1, "shop");
        mesh.certifySidecar(2, "shop");
        sim.await(
                "renewed links",
                () -> sim.node(2).log().stream()
                                .filter(line -> line.contains("link renewed"))
                                .count()
                        >= 2);
        sim.checkNothingLost();

        mesh.certifySidecar(1, "payroll");
        sim.await(
                "a rejected reload",
                () -> sim.node(1).log().stream().anyMatch(line -> line.contains("changes the principal")));
        mesh.write("denied", former + "\n" + fingerprint(directory.resolve("2.crt")));
        sim.await(
                "its removal",
                () -> sim.node(0).members() == 1
                        && sim.node(1).members() == 1
                        && sim.node(2).members() == 0);
    }

    @Test
    void shouldRepairASparseMeshWithoutTheWordOfSidecars(@TempDir Path directory) {
        Simulation sim = new SecuredMesh(directory, 3, "shop", "shop", "shop", "payroll")
                .sim
                .set("mesh.full-mesh-limit", 2)
                .up();
        Fault cut = sim.isolate(3);
        sim.await("its removal", () -> sim.node(4).metric("nexusd_mesh_peers") == 5);
        sim.run(ofSeconds(60));
        cut.end();
        sim.awaitMesh();

        sim.select(0, 1, 2, 5).forEach(SimNode::kill);
        sim.up(0, 1, 2);

        GrpcSubscription subscription = sim.node(3).client().subscribe(GrpcClient.awaiting("shop/news"));
        sim.node(4).client().publish("shop/news", "again");
        assertThat(subscription.awaitMessages(1).payloads()).containsExactly("again");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node.role=server", "node.placement=equal", "mesh.tls.mode=off", "jobs.groups=g/payroll/#"})
    void shouldNotStartWithASettingThatContradictsTheCertificate(String setting, @TempDir Path directory) {
        String[] parts = setting.split("=", 2);
        SimNode sidecar = new SecuredMesh(directory, 1, "shop").sim.node(1).set(parts[0], parts[1]);

        assertThatThrownBy(sidecar::start).hasMessageContaining(parts[0]).hasMessageContaining("sidecar certificate");
    }

    private static String fingerprint(Path file) throws Exception {
        return CertificateNames.fingerprint(
                Pem.certificates(Files.readString(file)).get(0));
    }
}
