package io.nexusd.demo;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscribe.WhenBehind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/**
 * The applications of a demo that stays: some fifteen messages a second on several topics, with retained ones, a group that shares orders, a
 * subscriber that acknowledges and sometimes rejects them, and one that is too slow. All use the Java client.
 */
final class DemoTraffic {
    private static final int WEATHER_MS = 200;
    private static final int ORDERS_MS = 250;
    private static final int SENSORS_MS = 200;
    private static final int STATUS_MS = 5_000;
    private static final int SENSORS = 5;
    /** The slow subscriber processes one message in this time, and so a fifth of them. */
    private static final int SLOW_MS = 1_000;

    private static final int SLOW_QUEUE = 100;
    private static final int REJECTED_OF = 20;
    private static final Duration ACK_TIMEOUT = Duration.ofSeconds(30);

    private final Vertx vertx;
    private final DemoMesh mesh;
    private final Random random = new Random();
    private final List<Long> timers = new ArrayList<>();
    /** The clients of the subscribers. */
    private final List<NexusdClient> clients = new ArrayList<>();

    private long orders;
    private double celsius = 21;

    DemoTraffic(Vertx vertx, DemoMesh mesh) {
        this.vertx = vertx;
        this.mesh = mesh;
    }

    /** Opens the subscriptions, then begins to publish. */
    Future<Void> start() {
        Subscribe worker = Subscribe.to("demo/orders/#").group("workers").acknowledged();
        Subscribe billing = Subscribe.to("demo/orders/#").manual().inFlight(16, ACK_TIMEOUT);
        Subscribe slow =
                Subscribe.to("demo/sensors/#").manual().inFlight(1, ACK_TIMEOUT).queue(SLOW_QUEUE, WhenBehind.DEFAULT);
        return Future.all(List.of(
                        subscribe(1, "dashboard", Subscribe.to("demo/#").withRetained(), 0),
                        subscribe(2, "worker", worker, 0),
                        subscribe(3, "worker", worker, 0),
                        subscribe(2, "billing", billing, 1),
                        subscribe(1, "archive", slow, SLOW_MS)))
                .onSuccess(v -> publish())
                .mapEmpty();
    }

    /** Stops publishing and ends the subscriptions, because the daemons would wait for the slow one. */
    Future<Void> stop() {
        timers.forEach(vertx::cancelTimer);
        return DemoMesh.close(clients);
    }

    /**
     * Opens a subscription.
     *
     * @param processingMs the time after which a message is acknowledged, 0 for a subscription without acknowledgements
     */
    private Future<Void> subscribe(int node, String application, Subscribe options, int processingMs) {
        NexusdClient client = LiveDemo.connect(application, mesh.node(node));
        clients.add(client);
        return Future.fromCompletionStage(client.subscribeAsync(options, message -> {
                    if (processingMs > 0) {
                        vertx.setTimer(processingMs, timer -> acknowledge(message));
                    }
                }))
                .mapEmpty();
    }

    private void acknowledge(ReceivedMessage message) {
        if (message.deliveryCount() == 1 && random.nextInt(REJECTED_OF) == 0) {
            message.reject();
        } else {
            message.acknowledge();
        }
    }

    private void publish() {
        publishStatus();
        every(STATUS_MS, this::publishStatus);
        every(WEATHER_MS, () -> {
            celsius += random.nextGaussian() / 10;
            publish(1, "demo/weather/temperature", String.format(Locale.ROOT, "{\"celsius\":%.1f}", celsius), false);
            if (random.nextInt(3) == 0) {
                publish(2, "demo/weather/wind", "{\"kmh\":%d}".formatted(random.nextInt(60)), false);
            }
        });
        every(ORDERS_MS, () -> {
            orders++;
            String text = "{\"order\":%d,\"euro\":%d}".formatted(orders, 1 + random.nextInt(500));
            publish(1 + (int) (orders % DemoMesh.SIZE), "demo/orders/new", text, false);
        });
        every(SENSORS_MS, () -> {
            String topic = "demo/sensors/" + (1 + random.nextInt(SENSORS));
            publish(3, topic, Integer.toString(random.nextInt(1000)), false);
        });
    }

    private void every(int intervalMs, Runnable action) {
        timers.add(vertx.setPeriodic(intervalMs, timer -> action.run()));
    }

    private void publishStatus() {
        for (int number = 1; number <= DemoMesh.SIZE; number++) {
            publish(number, "demo/status/node" + number, "{\"online\":true}", true);
        }
    }

    private void publish(int node, String topic, String text, boolean retain) {
        Message message = Message.of(topic, text).contentType("application/json");
        mesh.client(node).publishAsync(retain ? message.retained() : message);
    }
}
