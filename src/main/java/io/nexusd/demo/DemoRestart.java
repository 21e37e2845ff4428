package io.nexusd.demo;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The step of the demo that restarts the node of a subscriber while a publisher goes on, and counts at both applications. */
final class DemoRestart {
    private static final String TOPIC = "demo/numbers";
    private static final int INTERVAL_MS = 5;
    private static final int PER_INTERVAL = 5;
    /** The messages before the restart, and again after it. */
    private static final int MARGIN = 300;

    private static final int ARRIVAL_TIMEOUT_MS = 20_000;

    private final Vertx vertx;
    private final DemoMesh mesh;
    private final NexusdClient publisher;
    private final Consumer<String> output;
    private final MessageTally tally = new MessageTally();
    private final AtomicInteger sent = new AtomicInteger();
    private final Promise<Void> allConfirmed = Promise.promise();
    /** The number of messages in all, which is known once the node is back. */
    private volatile int total = Integer.MAX_VALUE;

    DemoRestart(Vertx vertx, DemoMesh mesh, NexusdClient publisher, Consumer<String> output) {
        this.vertx = vertx;
        this.mesh = mesh;
        this.publisher = publisher;
        this.output = output;
    }

    /** Completes with whether each message has arrived once and in order. The subscriber has the addresses of nodes 3 and 2. */
    Future<Boolean> run(NexusdClient subscriber) {
        Subscribe options = Subscribe.to(TOPIC).awaitInterest(DemoMesh.INTEREST_TIMEOUT);
        return mesh.closeLastClient()
                .compose(v -> Future.fromCompletionStage(subscriber.subscribeAsync(
                        options, message -> tally.onReceived(Integer.parseInt(message.text())))))
                .compose(subscription -> {
                    output.accept("node 1 publishes " + PER_INTERVAL * 1000 / INTERVAL_MS
                            + " numbered messages a second to a subscriber at " + nodeOf(subscriber));
                    return restartUnderTraffic();
                })
                // What has not arrived by then is reported as lost.
                .compose(v -> until("messages did not arrive", () -> tally.lost() == 0)
                        .otherwiseEmpty())
                .map(v -> {
                    output.accept("the subscriber is now at " + nodeOf(subscriber));
                    output.accept("across the restart: " + tally.summary());
                    return tally.isExact();
                });
    }

    private Future<Void> restartUnderTraffic() {
        long timer = vertx.setPeriodic(INTERVAL_MS, id -> publish());
        return until("messages were not confirmed", () -> tally.confirmed() >= MARGIN)
                .compose(v -> mesh.restartLast())
                .compose(v -> {
                    total = sent.get() + MARGIN;
                    return allConfirmed.future();
                })
                .onComplete(v -> vertx.cancelTimer(timer));
    }

    private void publish() {
        for (int i = 0; i < PER_INTERVAL && sent.get() < total; i++) {
            int number = sent.getAndIncrement();
            Future.fromCompletionStage(publisher.publishAsync(Message.of(TOPIC, Integer.toString(number))))
                    .onFailure(allConfirmed::tryFail)
                    .onSuccess(receipt -> {
                        tally.onConfirmed(number);
                        if (tally.confirmed() >= total) {
                            allConfirmed.tryComplete();
                        }
                    });
        }
    }

    private String nodeOf(NexusdClient client) {
        String address = client.connection().daemon();
        return IntStream.rangeClosed(1, DemoMesh.SIZE)
                .filter(number -> address.endsWith(":" + mesh.node(number).appPort()))
                .mapToObj(number -> "node " + number)
                .findFirst()
                .orElse("no node");
    }

    private Future<Void> until(String failure, BooleanSupplier condition) {
        return Demo.until(vertx, failure, ARRIVAL_TIMEOUT_MS, () -> Future.succeededFuture(condition.getAsBoolean()));
    }
}
