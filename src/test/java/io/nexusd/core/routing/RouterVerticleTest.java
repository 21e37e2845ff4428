package io.nexusd.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Routing;
import io.nexusd.core.memory.Holder;
import io.nexusd.model.Bytes;
import io.nexusd.model.Crc64;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.SharedFilter;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.Timeout;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
@Timeout(value = 5, timeUnit = TimeUnit.MINUTES)
class RouterVerticleTest {
    private static final NodeId PEER = new NodeId("peer");
    private static final long STARTED_AT_MS = 1000;

    private final List<Routing.Delivery> deliveries = new ArrayList<>();
    private final List<Routing.Forwarding> forwardings = new ArrayList<>();
    private final MessageIds ids = new MessageIds();
    private Bus bus;
    private volatile Context routerContext;

    @BeforeEach
    void deploy(Vertx vertx, VertxTestContext context) {
        bus = new Bus(vertx);
        bus.answer(Routing.DELIVER, deliver -> {
            deliveries.addAll(deliver.deliveries());
            return Future.succeededFuture(new Routing.Delivered(List.of()));
        });
        bus.answer(Routing.FORWARD, forward -> {
            forwardings.addAll(forward.forwardings());
            return Future.succeededFuture(new Routing.Forwarded(List.of()));
        });
        RouterVerticle router = new RouterVerticle(
                bus,
                new TestSettings().build(),
                new NodeId("self"),
                STARTED_AT_MS,
                new Meters(new SimpleMeterRegistry()));
        Deployable deployable = own -> {
            routerContext = own;
            return router.deploy(own);
        };
        vertx.deployVerticle(deployable).onComplete(context.succeedingThenComplete());
    }

    @Test
    void shouldRouteAPublishToLocalSubscriptionsAndOnceToEachInterestedPeer(VertxTestContext context) {
        bus.publish(
                Membership.PEER_UP,
                new Membership.PeerUp(new NodeIdentity(PEER, "c", "p", new Endpoint("h", 1), 0, 2, "", 0)));
        bus.publish(Membership.PEER_INTEREST, new Membership.PeerInterest(PEER, List.of("a/+", "a/b")));
        bus.request(Interests.SUBSCRIBE, new Interests.Subscribe(7, List.of("a/#"), "", false))
                .compose(subscribed -> bus.request(
                        Routing.PUBLISH, new Routing.Publish(List.of(envelope("1", "a/b"), envelope("2", "x")))))
                .onComplete(context.succeeding(published -> context.verify(() -> {
                    assertThat(published.receivers()).containsExactly(2, 0);
                    long number = deliveries.get(0).envelope().number();
                    assertThat(number).isPositive();
                    assertThat(deliveries)
                            .containsExactly(new Routing.Delivery(
                                    envelope("1", "a/b").numbered(number), List.of(7L), List.of(), false));
                    assertThat(forwardings)
                            .containsExactly(new Routing.Forwarding(
                                    envelope("1", "a/b").numbered(number),
                                    List.of(new Routing.Receiver(PEER, true, List.of(), 0))));
                    context.completeNow();
                })));
    }

    @Test
    void shouldRoutePeerMessagesToLocalSubscriptionsOnly(VertxTestContext context) {
        bus.publish(
                Membership.PEER_UP,
                new Membership.PeerUp(new NodeIdentity(PEER, "c", "p", new Endpoint("h", 1), 0, 2, "", 0)));
        bus.publish(Membership.PEER_INTEREST, new Membership.PeerInterest(PEER, List.of("#")));
        Routing.Incoming once = new Routing.Incoming(envelope("1", "a"), true, List.of(), 0);
        bus.request(Interests.SUBSCRIBE, new Interests.Subscribe(7, List.of("a"), "", false))
                .compose(subscribed -> bus.request(Routing.PEER_MESSAGES, new Routing.PeerMessages(List.of(once))))
                .onComplete(context.succeeding(taken -> context.verify(() -> {
                    assertThat(deliveries)
                            .containsExactly(new Routing.Delivery(envelope("1", "a"), List.of(7L), List.of(), true));
                    assertThat(forwardings).isEmpty();
                    context.completeNow();
                })));
    }

    @Test
    void shouldCombineChangesOfInterestInByteOrder(VertxTestContext context) {
        List<Interests.LocalInterest> announced = new ArrayList<>();
        bus.on(Interests.LOCAL_INTEREST, interest -> {
            announced.add(interest);
            context.verify(() -> {
                if (announced.size() == 1) {
                    List<String> expected = List.of("a", "z", "ﾰ", "😀");
                    assertThat(interest.filters()).isEqualTo(expected);
                    assertThat(interest.topicHash()).isEqualTo(Crc64.ofLines(expected));
                    routerContext.runOnContext(v -> {
                        for (long handle = 1; handle <= 5; handle++) {
                            bus.publish(Interests.UNSUBSCRIBE, new Interests.Unsubscribe(handle));
                        }
                    });
                } else {
                    assertThat(interest.filters()).isEmpty();
                    assertThat(interest.topicHash()).isZero();
                    context.completeNow();
                }
            });
        });
        List<String> filters = List.of("😀", "z", "a", "a", "ﾰ");
        // On the loop of the router, so that no pause of this thread separates them.
        routerContext.runOnContext(v -> {
            for (int i = 0; i < filters.size(); i++) {
                bus.request(Interests.SUBSCRIBE, new Interests.Subscribe(i + 1, List.of(filters.get(i)), "", false));
            }
        });
    }

    @Test
    void shouldKeepTheOriginOfARedeliveredMessage(VertxTestContext context) {
        String sharedFilter = new SharedFilter("g", "a").interest();
        List<Envelope> published = List.of(published("1"), published("2"));
        bus.request(Interests.SUBSCRIBE, new Interests.Subscribe(7, List.of("a"), "", false))
                .compose(subscribed ->
                        bus.request(Interests.SUBSCRIBE, new Interests.Subscribe(8, List.of("a"), "g", false)))
                .compose(subscribed -> bus.request(Routing.PUBLISH, new Routing.Publish(published)))
                .compose(done -> {
                    bus.publish(
                            Routing.REDELIVER,
                            new Routing.Redeliver(List.of(
                                    new Routing.Redelivery(published("2"), sharedFilter, 0),
                                    new Routing.Redelivery(published("1"), sharedFilter, 1))));
                    return bus.request(Routing.PUBLISH, new Routing.Publish(List.of(published("3"))));
                })
                .onComplete(context.succeeding(done -> context.verify(() -> {
                    assertThat(deliveries)
                            .extracting(delivery ->
                                    delivery.envelope().messageId() + (delivery.fromPeer() ? " remote" : " local"))
                            .containsExactly("1 local", "2 local", "2 local", "1 local", "3 local");
                    context.completeNow();
                })));
    }

    @Test
    void shouldRefuseAKeyWithoutAGroupUnlessTheMessageIsPlain(VertxTestContext context) {
        Envelope ordered = published(ids.next(1)).with(JobHeaders.ORDER_KEY, "k");
        Envelope plain = published(ids.next(1)).with(JobHeaders.ORDER_KEY, "k").with(JobHeaders.REQUIRE_JOB, "false");
        bus.request(Routing.PUBLISH, new Routing.Publish(List.of(ordered, plain)))
                .compose(first -> {
                    context.verify(() -> assertThat(first.refused())
                            .map(Routing.Refused::index)
                            .containsExactly(0));
                    return bus.request(Interests.SUBSCRIBE, new Interests.Subscribe(7, List.of("a"), "", false));
                })
                .compose(subscribed -> bus.request(Routing.PUBLISH, new Routing.Publish(List.of(ordered))))
                .onComplete(context.succeeding(second -> context.verify(() -> {
                    assertThat(second.refused()).isEmpty();
                    context.completeNow();
                })));
    }

    @Test
    void shouldChargeTheChainsThatItRemembers(VertxTestContext context) {
        long before = bus.memory().held(Holder.SUBSCRIPTIONS);
        List<Envelope> firsts = IntStream.range(0, 2 * PublishChains.MAX_CHAINS)
                .mapToObj(i -> published(ids.next(1)).with(JobHeaders.RESEND_ID, "chain/" + "n".repeat(240) + i + "/0"))
                .toList();
        bus.request(Routing.PUBLISH, new Routing.Publish(firsts))
                .onComplete(context.succeeding(published -> context.verify(() -> {
                    assertThat(bus.memory().held(Holder.SUBSCRIPTIONS) - before)
                            .isBetween(256L * PublishChains.MAX_CHAINS, 1024L * PublishChains.MAX_CHAINS);
                    context.completeNow();
                })));
    }

    /** A message that an application on this node has published. */
    private static Envelope published(String id) {
        return new Envelope(id, "a", Bytes.EMPTY, "", 0, "self", false, "", 0, Map.of(), Envelope.NEVER);
    }

    private static Envelope envelope(String id, String topic) {
        return new Envelope(id, topic, Bytes.EMPTY, "", 0, "n", false, "", 0, Map.of(), Envelope.NEVER);
    }
}
