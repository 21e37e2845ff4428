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
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A daemon in this process, whose router fails or delays one request. */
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

    private static Node start(Path dir, int port, Consumer<DeliveryContext<?>> onFirstPublish) throws Exception {
        Path config = LiveFile.alone(dir.resolve("nexusd.yaml"), FreePort.tcp(), 0, 0)
                .set("mqtt.bind", "127.0.0.1")
                .set("mqtt.port", port)
                .write()
                .path();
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
