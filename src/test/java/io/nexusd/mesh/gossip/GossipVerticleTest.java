package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Links;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Settings;
import io.nexusd.security.TlsSettings;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GossipVerticleTest {
    private static final NodeId SELF = new NodeId("self");
    private static final NodeIdentity PEER =
            new NodeIdentity(new NodeId("peer"), "default", "p", new Endpoint("10.0.0.1", 5671), 5672, 2, "", 1);

    private static final long LOCAL_REVISION = 3;
    private static final int PATIENCE_MS = 60_000;

    private final List<Links.LocalHeartbeat> heartbeats = new CopyOnWriteArrayList<>();
    private final List<Object> events = new CopyOnWriteArrayList<>();
    private Vertx vertx;
    private Bus bus;

    @BeforeEach
    void deploy() throws Exception {
        vertx = Vertx.vertx();
        bus = new Bus(vertx);
        bus.on(Links.LOCAL_HEARTBEAT, heartbeats::add);
        bus.on(Membership.PEER_UP, events::add);
        bus.on(Membership.PEER_DOWN, events::add);
        bus.on(Membership.PEER_INTEREST, events::add);
        bus.answer(
                Links.FETCH_INTEREST,
                fetch -> Future.succeededFuture(new Links.NodeInterest(fetch.id(), List.of("x"), 9)));
        bus.answer(
                Interests.INTEREST_REVISION,
                () -> Future.succeededFuture(new Interests.InterestRevision(LOCAL_REVISION)));
        LoadResult loaded = ConfigLoader.parse(
                new String[] {"--name", "me", "--advertise", "10.0.0.9"},
                Map.of(
                        "NEXUSD_DISCOVERY_BEACON_INTERVAL_MS", "100",
                        "NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "500"),
                Path.of("target"));
        Settings settings = ((LoadResult.Loaded) loaded).config().settings();
        vertx.deployVerticle(new GossipVerticle(
                        bus, settings, TlsSettings.OFF, SELF, "1.0", 1, new Meters(new SimpleMeterRegistry())))
                .toCompletionStage()
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        bus.publish(
                Lifecycle.LISTENER_BOUND, new Lifecycle.ListenerBound(Lifecycle.ListenerRole.MESH, "0.0.0.0", 4711));
        await().until(() -> !heartbeats.isEmpty());
    }

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldPublishHeartbeatsPeriodicallyAndAfterChanges() {
        assertThat(heartbeats.get(0).self().mesh()).isEqualTo(new Endpoint("10.0.0.9", 4711));
        bus.publish(Interests.LOCAL_INTEREST, new Interests.LocalInterest(List.of("a"), 42, 1));
        await().until(() ->
                heartbeats.stream().anyMatch(heartbeat -> heartbeat.heartbeat().topicHash() == 42));
        int count = heartbeats.size();
        await().until(() -> heartbeats.size() > count + 3);
        bus.publish(Lifecycle.LEAVING);
        await().until(() -> heartbeats.get(heartbeats.size() - 1).heartbeat().leaving());
    }

    @Test
    void shouldPublishJoinInterestAndDeathOfAPeer() {
        bus.publish(Links.LINK_UP, new Links.LinkUp(PEER, PEER.mesh(), 9));
        await().until(() -> events.size() == 2);
        assertThat(events)
                .containsExactly(new Membership.PeerUp(PEER), new Membership.PeerInterest(PEER.id(), List.of("x")));
        await().until(() -> events.size() == 3);
        assertThat(events).last().isEqualTo(new Membership.PeerDown(PEER.id(), RemovalReason.DEAD, Optional.empty()));
    }

    private Future<InformedMembers> awaitInterest(int withinMs) {
        return bus.request(Membership.AWAIT_INTEREST, new Membership.AwaitInterest(withinMs, List.of("a")));
    }

    private boolean isAsking() {
        return heartbeats.get(heartbeats.size() - 1).awaitedRevision() == LOCAL_REVISION;
    }

    @Test
    void shouldAnswerAtOnceWithoutMembers() {
        Future<InformedMembers> informed = awaitInterest(PATIENCE_MS);
        await().until(informed::succeeded);
        assertThat(informed.result()).isEqualTo(new InformedMembers(0, 0));
        assertThat(heartbeats).allMatch(heartbeat -> heartbeat.awaitedRevision() == 0);
    }

    @Test
    void shouldWaitUntilEveryMemberHasConfirmedTheInterest() {
        long timer = vertx.setPeriodic(50, id -> bus.publish(Links.PEER_ACTIVE, new Links.PeerActive(PEER.id(), 0)));
        bus.publish(Links.LINK_UP, new Links.LinkUp(PEER, PEER.mesh(), 9));
        await().until(() -> events.size() >= 2);
        Future<InformedMembers> informed = awaitInterest(PATIENCE_MS);
        bus.publish(Interests.LOCAL_INTEREST, new Interests.LocalInterest(List.of("a"), 42, LOCAL_REVISION));
        await().until(this::isAsking);
        bus.publish(Links.INTEREST_CONFIRMED, new Links.InterestConfirmed(PEER.id(), LOCAL_REVISION - 1));
        Future<InformedMembers> limited = awaitInterest(1);
        await().until(limited::succeeded);
        assertThat(limited.result()).isEqualTo(new InformedMembers(1, 0));
        assertThat(informed.isComplete()).isFalse();
        bus.publish(Links.INTEREST_CONFIRMED, new Links.InterestConfirmed(PEER.id(), LOCAL_REVISION));
        await().until(informed::succeeded);
        assertThat(informed.result()).isEqualTo(new InformedMembers(1, 1));
        await().until(() -> !isAsking());
        vertx.cancelTimer(timer);
    }

    @Test
    void shouldNotWaitForAMemberThatDies() {
        bus.publish(Links.LINK_UP, new Links.LinkUp(PEER, PEER.mesh(), 9));
        await().until(() -> events.size() >= 2);
        Future<InformedMembers> informed = awaitInterest(PATIENCE_MS);
        await().until(informed::succeeded);
        assertThat(informed.result()).isEqualTo(new InformedMembers(0, 0));
    }

    @Test
    void shouldKeepAPeerThatSendsOnlyMessages() {
        bus.publish(Links.LINK_UP, new Links.LinkUp(PEER, PEER.mesh(), 9));
        await().until(() -> events.size() == 2);
        int before = heartbeats.size();
        long timer = vertx.setPeriodic(50, id -> bus.publish(Links.PEER_ACTIVE, new Links.PeerActive(PEER.id(), 0)));
        await().until(() -> heartbeats.size() > before + 15);
        assertThat(events).hasSize(2);
        vertx.cancelTimer(timer);
        await().until(() -> events.size() == 3);
    }
}
