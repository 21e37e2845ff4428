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
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A daemon in this process, whose router fails one request. */
class FailedRoutingTest {
    private static final int PUBLISH_QOS_2 = 0x34;
    private static final int DUP = 0x08;

    @Test
    void shouldRouteTheRepetitionOfAQos2PacketThatWasNotRouted(@TempDir Path dir) throws Exception {
        int port = FreePort.tcp();
        Path config = LiveFile.alone(dir.resolve("nexusd.yaml"), FreePort.tcp(), 0, 0)
                .set("mqtt.bind", "127.0.0.1")
                .set("mqtt.port", port)
                .write()
                .path();
        var loaded =
                (LoadResult.Loaded) ConfigLoader.parse(new String[] {"--config", config.toString()}, Map.of(), dir);
        Node node = await(Node.start(loaded.config())
                .onSuccess(started -> failFirstPublish(Vertx.currentContext().owner())));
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

    private static void failFirstPublish(Vertx vertx) {
        AtomicBoolean hasFailed = new AtomicBoolean();
        vertx.eventBus().addInboundInterceptor(delivery -> {
            if (delivery.message().address().equals(Routing.PUBLISH.name()) && !hasFailed.getAndSet(true)) {
                ((Completable<?>) delivery.body()).fail("the router is not there");
            } else {
                delivery.next();
            }
        });
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(2, TimeUnit.MINUTES);
    }
}
