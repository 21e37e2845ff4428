package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdException;
import io.nexusd.client.Subscribe;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A sidecar that cannot serve says so, and no other failure becomes its own. */
@Simulated
@LongRun
class SidecarRefusalsSimulationTest {
    /** The simulated clock begins with the year 2030. */
    private static final Instant AFTER_A_MINUTE = Instant.parse("2030-01-01T00:01:00Z");

    private static NexusdException failureOf(Publisher publisher) {
        return (NexusdException) publisher.awaitAnswers().publications().get(0).failure();
    }

    private static String health(SimNode node) {
        return node.view("/api/v1/health").getJsonArray("nodes").encode();
    }

    @Test
    void shouldDeliverWhatWasPublishedBeforeTheRulesCame(@TempDir Path directory) {
        Simulation sim = new SecuredMesh(directory, 1, "shop").sim.up(1);
        Publisher publisher = sim.publisher(1).publish("shop/news", 50);
        sim.run(ofSeconds(5));
        assertThat(publisher.confirmed()).isEmpty();

        sim.up(0);

        assertThat(publisher.awaitConfirmed().confirmed()).hasSize(50);
    }

    @Test
    void shouldRefusePublishesFromTheExpiryOfItsCertificateUntilItsRenewal(@TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop");
        mesh.certifySidecar(1, "shop", AFTER_A_MINUTE);
        Simulation sim = mesh.sim.up();
        sim.publisher(1).publish("shop/news", 1).awaitConfirmed();

        sim.run(ofSeconds(62).minus(sim.now()));

        assertThat(failureOf(sim.publisher(1).publish("shop/news", 1)))
                .hasMessageContaining("expired at " + AFTER_A_MINUTE)
                .matches(NexusdException::isTemporary);
        assertThat(failureOf(sim.publisher(1)
                        .with(message -> message.awaitDelivery(ofSeconds(1)))
                        .publish("shop/news", 1)))
                .matches(NexusdException::isTemporary);
        assertThat(sim.node(1).view("/readyz").encode()).contains("expired at");

        mesh.certifySidecar(1, "shop");
        sim.run(ofSeconds(10));
        Subscriber subscriber = sim.subscriber("shop/later", 0);
        sim.publisher(1).publish("shop/later", 1).awaitConfirmed();
        sim.checkNothingLost();
        assertThat(subscriber.gaps()).isEmpty();
        assertThat(sim.node(1).view("/readyz").encode()).doesNotContain("expired at");
    }

    /** Why a server refuses a sidecar, and a part of what both report. */
    enum Mismatch {
        CLUSTER("cluster 'other'", "cluster 'other'"),
        AUTHORITY("TLS failed", "TLS handshake failed"),
        PLAINTEXT("requires TLS", "requires TLS");

        private final String atSidecar;
        private final String atServer;

        Mismatch(String atSidecar, String atServer) {
            this.atSidecar = atSidecar;
            this.atServer = atServer;
        }

        SimNode applyTo(SecuredMesh mesh) {
            return switch (this) {
                case CLUSTER -> mesh.sim.node(1).set("cluster.id", "other");
                case AUTHORITY -> mesh.certifyByAnotherAuthority(1, "shop");
                case PLAINTEXT -> mesh.certifyNode(1).set("mesh.tls.mode", "off");
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldNameTheRefusalOfItsServers(Mismatch mismatch, @TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop");
        mismatch.applyTo(mesh);
        Simulation sim = mesh.sim;
        sim.nodes().forEach(SimNode::start);
        sim.run(ofSeconds(40));

        assertThat(health(sim.node(0))).contains("refuses a node at", mismatch.atServer);
        assertThat(sim.node(1).log())
                .anyMatch(line -> line.contains("publishes are refused") && line.contains(mismatch.atSidecar));
        if (mismatch == Mismatch.PLAINTEXT) {
            assertThat(health(sim.node(1))).contains("\"level\":\"bad\"", "was refused", mismatch.atSidecar);
            assertThat(failureOf(sim.publisher(1).publish("shop/news", 1))).hasMessageContaining(mismatch.atSidecar);
        }

        sim.node(1).kill();
        sim.run(ofSeconds(20));
        assertThat(health(sim.node(0))).doesNotContain("refuses a node");
    }

    @ParameterizedTest
    @ValueSource(ints = {32, 2})
    void shouldFindTheServersSoonAfterALongOutage(int limit) {
        Simulation sim = new Simulation(1, 5).set("mesh.full-mesh-limit", limit);
        sim.nodes().forEach(node -> node.peers(0));
        sim.select(1, 2, 3, 4).forEach(node -> node.set("node.role", "sidecar"));
        sim.up();
        sim.node(0).kill();
        sim.run(ofMinutes(5));
        assertThat(health(sim.node(1))).contains("reaches no server");
        sim.subscriber("news", 2);
        sim.publisher(1).publish("news", 1).awaitConfirmed();

        sim.node(0).start();

        assertThat(sim.runUntil(() -> sim.node(0).isStarted() && sim.node(0).members() == 4, ofSeconds(5)))
                .isTrue();
        sim.run(ofSeconds(10));
        assertThat(health(sim.node(1))).doesNotContain("reaches no server");
    }

    @ParameterizedTest
    @ValueSource(strings = {"job", "ordered", "retained"})
    void shouldDenyAtOnceWhatTheServersNoLongerAllow(String kind, @TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 2, "shop");
        mesh.sim.select(0, 1).forEach(server -> server.set("jobs.groups", "packers/+/orders"));
        Simulation sim = mesh.sim.up();
        sim.run(ofSeconds(5));
        // The sidecar now allows what its servers deny, as between two changes of the rules.
        mesh.unlock(2);
        Application application = sim.application(2);
        List<Publisher> publishers = List.of(new Publisher(sim, application), new Publisher(sim, application));
        for (int i = 0; i < 5; i++) {
            for (Publisher publisher : publishers) {
                String team = publisher == publishers.get(0) ? "payroll" : "shop";
                switch (kind) {
                    case "retained" -> publisher.retain(team + "/price");
                    case "ordered" ->
                        publisher.with(order -> order.orderKey(team)).publish(team + "/orders", 1);
                    default -> publisher.publish(team + "/orders", 1);
                }
            }
        }

        sim.run(ofSeconds(2));

        assertThat(publishers.get(1).confirmed()).hasSize(5);
        assertThat(publishers.get(0).publications())
                .allSatisfy(one -> assertThat((NexusdException) one.failure()).matches(NexusdException::isDenied));
        assertThat(sim.node(0).metric("nexusd_jobs_waiting") + sim.node(1).metric("nexusd_jobs_waiting"))
                .isEqualTo(kind.equals("retained") ? 0 : 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPassLeftoversToASiblingOrCountThem(boolean hasSibling, @TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "reader", "reader");
        mesh.write("acl.yaml", SecuredMesh.RULES + "  - {who: ['*'], allow: [subscribe], topics: [news]}\n");
        Simulation sim = mesh.sim.up();
        Supplier<SubscribeRequest.Builder> member =
                () -> GrpcClient.awaiting("news").setGroup("g");
        GrpcSubscription leaving = sim.node(1).client().subscribe(member.get()).pause();
        for (int i = 0; i < 200; i++) {
            sim.node(0).client().publish("news", "x".repeat(20_000));
        }
        sim.run(ofSeconds(1));
        GrpcSubscription atServer = sim.node(0).client().subscribe(member.get());
        List<GrpcSubscription> members =
                hasSibling ? List.of(leaving, sim.node(2).client().subscribe(member.get())) : List.of(leaving);

        sim.grpc(sim.node(1)).unsubscribe(leaving.id());
        leaving.resume();
        sim.run(ofMinutes(2));

        int received = members.stream().mapToInt(one -> one.messages().size()).sum();
        assertThat(leaving.messages().size()).isLessThan(200);
        assertThat(atServer.messages()).isEmpty();
        assertThat(sim.node(1).metric("nexusd_messages_dropped_total"))
                .isEqualTo(200 - received)
                .matches(dropped -> hasSibling == (dropped == 0));
        assertThat(mesh.denials()).isEmpty();
    }

    @Test
    void shouldAnswerARequestBesideTheFailedSidecarOfAnotherTeam(@TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop", "shop", "payroll");
        mesh.write(
                "acl.yaml",
                SecuredMesh.RULES + SecuredMesh.allow("shop", "shop/#") + SecuredMesh.allow("shop", "replies/#"));
        Simulation sim = mesh.sim.up(0, 1, 2, 3);
        sim.node(3).vanish();

        Duration before = sim.now();
        assertThat(sim.node(1)
                        .client()
                        .subscribe(GrpcClient.awaiting("shop/a"))
                        .info()
                        .getMembersInformed())
                .isEqualTo(3);
        assertThat(sim.now().minus(before)).isLessThan(ofSeconds(1));

        // The next one to fail might have replied.
        sim.application(0)
                .await(client -> client.subscribeAsync(
                        Subscribe.to("shop/price").awaitInterest(ofMillis(200)),
                        request -> client.publishAsync(request.reply("0.40"))));
        sim.node(2).vanish();
        assertThat(sim.application(1)
                        .await(client -> client.requestAsync(Message.of("shop/price", "apple"), ofSeconds(2)))
                        .text())
                .isEqualTo("0.40");
    }

    @Test
    void shouldMoveTeamByTeamToSidecarCertificatesWithoutALoss(@TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop", "shop");
        Simulation sim = mesh.sim.set("mesh.tls.mode", "optional");
        List.of(1, 2).forEach(node -> mesh.certifyNode(node).set("mesh.tls.mode", "off"));
        sim.up();
        Subscriber subscriber = sim.subscriber("shop/news", 1, 2);
        Subscriber other = sim.subscriber("shop/news", 2, 1);
        List<Publisher> publishers = List.of(
                sim.publisher(1, 2).every(ofMillis(200), "shop/news"),
                sim.publisher(2, 1).every(ofMillis(200), "shop/news"));

        for (String mode : List.of("optional", "required")) {
            for (int node : List.of(1, 2)) {
                sim.node(node).stop();
                mesh.certifySidecar(node, "shop").set("mesh.tls.mode", mode).start();
                sim.awaitMesh();
                sim.run(ofSeconds(3));
            }
        }

        sim.checkNothingLost();
        publishers.forEach(Publisher::awaitConfirmed);
        assertThat(subscriber.gaps()).isEmpty();
        assertThat(other.gaps()).isEmpty();
    }

    @Test
    void shouldRestrictADeclaredNameAndWarnOfAnUndeclaredOne(@TempDir Path directory) {
        String name = "spiffe://nexusd.local/default/node/n";
        SecuredMesh mesh = new SecuredMesh(directory, 1, "shop", "shop");
        mesh.write(
                "acl.yaml",
                SecuredMesh.RULES
                        + "  - {who: ['" + name + "1'], allow: [publish, subscribe], topics: ['shop/#']}\n"
                        + "  - {who: ['*'], allow: [subscribe], topics: ['replies/{principal}/#']}\n");
        mesh.certifyNode(1).set("mesh.tls.sidecars", name + "1");
        mesh.certifyNode(2);
        Simulation sim = mesh.sim.up();
        assertThat(sim.node(0).log())
                .filteredOn(line -> line.contains("trusted like a server"))
                .singleElement()
                .asString()
                .contains(name + "2");
        assertThat(sim.node(0).log()).anyMatch(line -> line.contains("nothing by {principal}"));

        sim.node(0)
                .stop()
                .set("mesh.tls.peers", name + "0")
                .set("mesh.tls.sidecars", name + "*")
                .start();
        sim.run(ofSeconds(15));

        assertThat(sim.node(0).members()).isEqualTo(1);
        assertThat(health(sim.node(0))).contains("\"principal\":\"" + name + "1", "with its name in mesh.tls.sidecars");
        GrpcSubscription reader = sim.node(0).client().subscribe(GrpcClient.awaiting("#"));
        mesh.unlock(1);
        sim.node(1).client().publish("payroll/news", "denied");
        sim.node(1).client().publish("shop/news", "allowed");
        assertThat(reader.awaitMessages(1).payloads()).containsExactly("allowed");
    }
}
