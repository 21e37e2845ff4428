package io.nexusd.frontend.mqtt;

import static io.nexusd.frontend.mqtt.RawClient.connect3;
import static io.nexusd.frontend.mqtt.RawClient.packet;
import static io.nexusd.frontend.mqtt.RawClient.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Routing;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import io.nexusd.launch.Node;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Daemons in this process, one of whose routers fails or delays one request. */
class FailedRoutingTest {
    private static final String PING = "c000";
    private static final int PUBLISH_QOS_1 = 0x32;
    private static final int PUBLISH_QOS_2 = 0x34;
    private static final int DUP = 0x08;

    @Test
    void shouldRouteTheRepetitionOfAQos2PacketThatWasNotRouted(@TempDir Path dir) throws Exception {
        int port = FreePort.tcp();
        Node node = start(dir, port, FailedRoutingTest::fail);
        String message = text("a/b") + "0007" + "01";
        try (RawClient subscriber = new RawClient(port);
                RawClient first = new RawClient(port);
                RawClient second = new RawClient(port)) {
            assertThat(subscriber.send(connect3("subscriber", true)).read()).isEqualTo("200000");
            assertThat(subscriber
                            .send(packet(0x82, "0001" + text("a/#") + "00"))
                            .read())
                    .isEqualTo("90000100");
            assertThat(first.send(connect3("publisher", false)).read()).isEqualTo("200000");

            assertThat(first.send(packet(PUBLISH_QOS_2, message)).read())
                    .as("the end, and no PUBREC")
                    .isEmpty();
            assertThat(second.send(connect3("publisher", false)).read())
                    .as("the same session")
                    .isEqualTo("200100");
            assertThat(second.send(packet(PUBLISH_QOS_2 | DUP, message)).read()).isEqualTo("500007");
            assertThat(second.send(packet(PUBLISH_QOS_2 | DUP, message)).read()).isEqualTo("500007");
            second.send(packet(0x30, text("a/end")));

            assertThat(subscriber.read()).isEqualTo("30" + text("a/b") + "01");
            assertThat(subscriber.read()).as("no second copy").isEqualTo("30" + text("a/end"));
        } finally {
            await(node.stop());
        }
    }

    @Test
    void shouldAnswerThousandsOfPublishesThatHaveWaitedBehindOne(@TempDir Path dir) throws Exception {
        int port = FreePort.tcp();
        CompletableFuture<Void> isDue = new CompletableFuture<>();
        Node node = start(dir, port, after(isDue, DeliveryContext::next));
        try (RawClient client = RawClient.connected(port, connect3("sensor", true))) {
            client.send(packet(PUBLISH_QOS_1, text("a") + "0001"));
            for (int i = 0; i < 2500; i++) {
                // The answer to the ping shows that the node has read the message by itself.
                assertThat(client.send(packet(0x30, text("a")) + PING).read()).isEqualTo("d0");
            }
            assertThat(client.send(packet(PUBLISH_QOS_1, text("a") + "0002") + PING)
                            .read())
                    .isEqualTo("d0");

            isDue.complete(null);

            assertThat(client.read()).isEqualTo("400001");
            assertThat(client.read()).isEqualTo("400002");
        } finally {
            await(node.stop());
        }
    }

    @Test
    void shouldConfirmNoRepetitionBeforeTheOutcomeOfItsOriginal(@TempDir Path dir) throws Exception {
        int port = FreePort.tcp();
        CompletableFuture<Void> isDue = new CompletableFuture<>();
        Node node = start(dir, port, after(isDue, FailedRoutingTest::fail));
        String message = text("a/b") + "0007" + "01";
        try (RawClient subscriber = RawClient.connected(port, connect3("subscriber", true));
                RawClient first = RawClient.connected(port, connect3("publisher", false));
                RawClient second = new RawClient(port);
                RawClient third = new RawClient(port)) {
            subscriber.send(packet(0x82, "0001" + text("a/#") + "00")).read();
            assertThat(first.send(packet(PUBLISH_QOS_2, message) + PING).read()).isEqualTo("d0");
            assertThat(second.send(connect3("publisher", false)).read()).isEqualTo("200100");
            third.send(connect3("publisher", false) + packet(PUBLISH_QOS_2 | DUP, message));
            assertThat(third.read()).isEqualTo("200100");

            isDue.complete(null);

            assertThat(third.read()).isEqualTo("500007");
            third.send(packet(0x30, text("a/end")));
            assertThat(subscriber.read()).isEqualTo("30" + text("a/b") + "01");
            assertThat(subscriber.read()).isEqualTo("30" + text("a/end"));
        } finally {
            await(node.stop());
        }
    }

    @ParameterizedTest(name = "the original fails: {0}")
    @ValueSource(booleans = {true, false})
    void shouldPublishOnceWhenTheSessionMovesBeforeTheOutcome(boolean fails, @TempDir Path dir) throws Exception {
        CompletableFuture<Void> isDue = new CompletableFuture<>();
        String message = text("a/b") + "0007" + "01";
        try (Pair nodes = new Pair(dir, after(isDue, fails ? FailedRoutingTest::fail : DeliveryContext::next));
                RawClient subscriber = RawClient.connected(nodes.firstPort, connect3("subscriber", false));
                RawClient first = RawClient.connected(nodes.firstPort, connect3("publisher", false));
                RawClient second = new RawClient(nodes.secondPort)) {
            subscriber.send(packet(0x82, "0001" + text("a/#") + "01")).read();
            assertThat(first.send(packet(PUBLISH_QOS_2, message) + PING).read()).isEqualTo("d0");
            second.send(connect3("publisher", false) + packet(PUBLISH_QOS_2 | DUP, message));
            assertThat(first.read()).as("the takeover").isEmpty();

            isDue.complete(null);

            assertThat(second.read()).isEqualTo("200100");
            assertThat(second.read()).isEqualTo("500007");
            second.send(packet(0x30, text("a/end")));
            assertThat(subscriber.read()).isEqualTo("32" + text("a/b") + "0001" + "01");
            assertThat(subscriber.read()).isEqualTo("30" + text("a/end"));
        }
    }

    @ParameterizedTest(name = "the original fails: {0}")
    @ValueSource(booleans = {true, false})
    void shouldPublishOnceForASessionThatSubscribesToItsOwnTopic(boolean fails, @TempDir Path dir) throws Exception {
        CompletableFuture<Void> isDue = new CompletableFuture<>();
        String message = text("a/b") + "0007" + "01";
        try (Pair nodes = new Pair(dir, after(isDue, fails ? FailedRoutingTest::fail : DeliveryContext::next));
                RawClient first = RawClient.connected(nodes.firstPort, connect3("publisher", false));
                RawClient second = new RawClient(nodes.secondPort)) {
            first.send(packet(0x82, "0001" + text("a/#") + "01")).read();
            assertThat(first.send(packet(PUBLISH_QOS_2, message) + PING).read()).isEqualTo("d0");
            second.send(connect3("publisher", false) + packet(PUBLISH_QOS_2 | DUP, message));
            assertThat(first.read()).as("the takeover").isEmpty();

            isDue.complete(null);

            assertThat(second.read()).isEqualTo("200100");
            assertThat(List.of(second.read(), second.read()))
                    .containsExactlyInAnyOrder("500007", "32" + text("a/b") + "0001" + "01");
            assertThat(second.send(packet(0x30, text("a/end"))).read()).isEqualTo("30" + text("a/end"));
        }
    }

    @Nested
    @LongRun
    class HangingRouter {
        @Test
        void shouldPublishTheRepetitionIfADrainLeavesTheOriginalUndecided(@TempDir Path dir) throws Exception {
            String message = text("a/b") + "0007" + "01";
            try (Pair nodes = new Pair(dir, never -> {});
                    RawClient subscriber = RawClient.connected(nodes.secondPort, connect3("subscriber", true));
                    RawClient first = RawClient.connected(nodes.firstPort, connect3("publisher", false));
                    RawClient second = new RawClient(nodes.secondPort)) {
                subscriber.send(packet(0x82, "0001" + text("a/#") + "00")).read();
                assertThat(first.send(packet(PUBLISH_QOS_2, message) + PING).read())
                        .isEqualTo("d0");

                await(nodes.stopFirst());

                assertThat(second.send(connect3("publisher", false)).read()).isEqualTo("200100");
                assertThat(second.send(packet(PUBLISH_QOS_2 | DUP, message)).read())
                        .isEqualTo("500007");
                second.send(packet(0x30, text("a/end")));
                assertThat(subscriber.read()).isEqualTo("30" + text("a/b") + "01");
            }
        }

        @Test
        @ReleaseRun
        void shouldPublishTheRepetitionIfTheRouterOfTheOriginalHangs(@TempDir Path dir) throws Exception {
            CompletableFuture<Void> isDue = new CompletableFuture<>();
            String message = text("a/b") + "0007" + "01";
            try (Pair nodes = new Pair(dir, after(isDue, FailedRoutingTest::fail));
                    RawClient subscriber = RawClient.connected(nodes.secondPort, connect3("subscriber", true));
                    RawClient first = RawClient.connected(nodes.firstPort, connect3("publisher", false))) {
                subscriber.send(packet(0x82, "0001" + text("a/#") + "00")).read();
                assertThat(first.send(packet(PUBLISH_QOS_2, message) + PING).read())
                        .isEqualTo("d0");

                Awaitility.await().atMost(2, TimeUnit.MINUTES).untilAsserted(() -> {
                    try (RawClient second = new RawClient(nodes.secondPort)) {
                        assertThat(second.send(connect3("publisher", false)).read())
                                .isEqualTo("200100");
                        assertThat(second.send(packet(PUBLISH_QOS_2 | DUP, message))
                                        .read())
                                .isEqualTo("500007");
                    }
                });

                assertThat(subscriber.read()).isEqualTo("30" + text("a/b") + "01");
                isDue.complete(null);
            }
        }
    }

    /** A mesh of two nodes. The first one intercepts a request. */
    private static final class Pair implements AutoCloseable {
        private final int firstPort = FreePort.tcp();
        private final int secondPort = FreePort.tcp();
        private final Node first;
        private final Node second;
        private Future<?> firstStopped;

        Pair(Path dir, Consumer<DeliveryContext<?>> onFirstPublish) throws Exception {
            int meshPort = FreePort.tcp();
            first = start(member(dir.resolve("first"), firstPort, meshPort), onFirstPublish);
            second = start(
                    member(dir.resolve("second"), secondPort, FreePort.tcp())
                            .set("peers.static", "127.0.0.1:" + meshPort),
                    DeliveryContext::next);
            awaitMesh();
        }

        private static LiveFile member(Path dir, int port, int meshPort) {
            return file(dir, port).set("mesh.port", meshPort).set("data.dir", dir.resolve("data"));
        }

        private void awaitMesh() throws IOException {
            try (RawClient writer = RawClient.connected(secondPort, connect3("writer", true));
                    RawClient reader = RawClient.connected(firstPort, connect3("reader", true))) {
                reader.send(packet(0x82, "0001" + text("ready") + "00")).read();
                writer.send(packet(0x31, text("ready") + "01"));
                assertThat(reader.read()).endsWith(text("ready") + "01");
            }
        }

        Future<?> stopFirst() {
            firstStopped = firstStopped == null ? first.stop() : firstStopped;
            return firstStopped;
        }

        @Override
        public void close() {
            Future.join(stopFirst(), second.stop()).await();
        }
    }

    private static Node start(Path dir, int port, Consumer<DeliveryContext<?>> onFirstPublish) throws Exception {
        return start(file(dir, port), onFirstPublish);
    }

    private static LiveFile file(Path dir, int port) {
        return LiveFile.alone(dir.resolve("nexusd.yaml"), FreePort.tcp(), 0, 0)
                .set("mqtt.bind", "127.0.0.1")
                .set("mqtt.port", port);
    }

    private static Node start(LiveFile file, Consumer<DeliveryContext<?>> onFirstPublish) throws Exception {
        Path config = file.write().path();
        Path dir = config.getParent();
        var loaded =
                (LoadResult.Loaded) ConfigLoader.parse(new String[] {"--config", config.toString()}, Map.of(), dir);
        return await(Node.start(loaded.config())
                .onSuccess(started -> intercept(Vertx.currentContext().owner(), onFirstPublish)));
    }

    private static void intercept(Vertx vertx, Consumer<DeliveryContext<?>> onFirstPublish) {
        AtomicBoolean hasSeen = new AtomicBoolean();
        vertx.eventBus().addInboundInterceptor(delivery -> {
            if (delivery.message().address().equals(Routing.PUBLISH.name()) && !hasSeen.getAndSet(true)) {
                onFirstPublish.accept(delivery);
            } else {
                delivery.next();
            }
        });
    }

    private static Consumer<DeliveryContext<?>> after(
            CompletableFuture<Void> isDue, Consumer<DeliveryContext<?>> action) {
        return delivery ->
                Future.fromCompletionStage(isDue, Vertx.currentContext()).onSuccess(due -> action.accept(delivery));
    }

    private static void fail(DeliveryContext<?> delivery) {
        ((Completable<?>) delivery.body()).fail("the router is not there");
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(2, TimeUnit.MINUTES);
    }
}
