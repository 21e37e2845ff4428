package io.nexusd.demo;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.NexusdException.Reason;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Starts a mesh of three daemons in this process, sends messages from an application at one to an application at another, and prints
 * each step. It restarts a node under traffic, and ends with {@link DemoJobs}. The applications use the Java client. With {@link DemoSecurity}, all connections
 * use TLS, the applications have certificates and few rights, and the certificates of the nodes are replaced while messages flow.
 */
public final class Demo {
    /** The names of the applications in their certificates. */
    public static final String PUBLISHER = "publisher";

    public static final String SUBSCRIBER = "subscriber";

    private static final int MESSAGES = 1_000;
    private static final int SHOWN = 1;
    private static final String TOPIC = "demo/greetings";
    static final int STEP_TIMEOUT_MS = 60_000;
    private static final int POLL_MS = 20;

    private final Vertx vertx;
    private final DemoMesh mesh;
    private final Optional<DemoSecurity> security;
    private final PrintStream out;
    /** Null until the mesh has formed. */
    private NexusdClient publisher;

    private Promise<Void> allReceived = Promise.promise();
    /** Whether to publish another message after the given number has arrived. */
    private IntPredicate isMore = count -> false;

    private final long startedNs = System.nanoTime();

    private int received;
    private Optional<DemoJobs> jobs = Optional.empty();

    private Demo(Vertx vertx, DemoNode.Starter starter, Optional<DemoSecurity> security, PrintStream out) {
        this.vertx = vertx;
        this.mesh = new DemoMesh(vertx, node -> connect(SUBSCRIBER, node), starter, this::flags, this::print);
        this.security = security;
        this.out = out;
    }

    /**
     * Runs the demo.
     *
     * @param vertx runs the steps; it is not closed
     * @param security empty for a mesh without TLS
     * @param tools empty to leave out the jobs
     * @return whether all messages arrived; fails with the name of the step if a step timed out
     */
    public static Future<Boolean> run(
            Vertx vertx,
            DemoNode.Starter starter,
            Optional<DemoSecurity> security,
            Optional<DemoTools> tools,
            PrintStream out) {
        Demo demo = new Demo(vertx, starter, security, out);
        return demo.mesh
                .start()
                .compose(v -> demo.step("subscribing failed", demo.subscribe()))
                .compose(v -> tools.map(demo::prepareJobs).orElseGet(Future::succeededFuture))
                .compose(v -> demo.step("not all messages arrived", demo.publish()))
                .map(v -> demo.summarize())
                .compose(complete -> security.isEmpty()
                        ? Future.succeededFuture(complete)
                        : demo.showSecurity(security.get()).map(complete))
                .compose(complete -> demo.showRestart().map(isExact -> complete && isExact))
                .compose(complete -> demo.jobs
                        .map(demo::showJobs)
                        .orElseGet(Future::succeededFuture)
                        .map(complete))
                .transform(result -> demo.stop()
                        .transform(stopped -> Future.future(promise -> {
                            if (result.succeeded()) {
                                promise.complete(result.result());
                            } else {
                                promise.fail(result.cause());
                            }
                        })));
    }

    private List<String> flags(int number) {
        List<String> flags = new ArrayList<>(List.of("--admin-port", "0"));
        security.ifPresent(files -> flags.addAll(files.flags("node" + number)));
        return flags;
    }

    private NexusdClient connect(String application, DemoNode... nodes) {
        String[] addresses =
                Stream.of(nodes).map(node -> "127.0.0.1:" + node.appPort()).toArray(String[]::new);
        return security.map(files -> files.application(application, addresses))
                .orElseGet(() -> NexusdClient.builder(addresses))
                .clientId("demo")
                // The handlers do not block.
                .handlerExecutor(Runnable::run)
                .connect();
    }

    private Future<Void> subscribe() {
        Subscribe options = Subscribe.to("demo/#").awaitInterest(DemoMesh.INTEREST_TIMEOUT);
        return Future.fromCompletionStage(mesh.client(3).subscribeAsync(options, this::onMessage))
                .compose(subscription -> {
                    print("an application at node 3 subscribes to demo/#");
                    Subscription.Informed informed = subscription.informed();
                    if (!informed.isComplete()) {
                        return Future.failedFuture("node 1 did not receive the interest of node 3");
                    }
                    print("node 1 knows that node 3 is interested in demo/#");
                    return Future.succeededFuture();
                });
    }

    private void onMessage(ReceivedMessage message) {
        received++;
        if (received <= SHOWN) {
            print("   received at node 3: \"" + message.text() + "\" on " + message.topic());
        }
        if (isMore.test(received)) {
            publishNext();
        } else if (received >= MESSAGES) {
            allReceived.tryComplete();
        }
    }

    private Future<Void> publish() {
        publisher = connect(PUBLISHER, mesh.node(1));
        print("an application at node 1 publishes " + MESSAGES + " messages on " + TOPIC);
        for (int number = 1; number <= MESSAGES; number++) {
            send(number);
        }
        return allReceived.future();
    }

    private void publishNext() {
        send(received + 1);
    }

    private void send(int number) {
        Message message = Message.of(TOPIC, "hello number " + number);

        publisher.publishAsync(message).whenComplete((receipt, failure) -> {
            if (failure != null) {
                allReceived.tryFail(failure);
            } else if (number <= SHOWN) {
                print("   published at node 1: id " + receipt.messageId() + ", receivers " + receipt.receivers());
            }
        });
    }

    private boolean summarize() {

        print("published " + MESSAGES + ", received " + received + ", lost " + (MESSAGES - received));

        return received == MESSAGES;
    }

    /** Shows a refused call, and that no message is lost while the nodes change to new certificates. */
    private Future<Void> showSecurity(DemoSecurity files) {
        int before = received;
        int renewed = renewedLinks() + DemoMesh.SIZE * (DemoMesh.SIZE - 1);
        allReceived = Promise.promise();
        return step("the forbidden call failed", publishWithoutRight())
                .onSuccess(v -> print("replacing the certificates of all nodes while messages flow"))
                .compose(v -> vertx.executeBlocking(() -> {
                    files.renewNodes();
                    return null;
                }))
                .compose(v -> {
                    isMore = count -> renewedLinks() < renewed;
                    publishNext();
                    return step("the certificates were not replaced without a loss", allReceived.future());
                })
                .onSuccess(v -> print("all links use the new certificates; received " + (received - before)
                        + " messages in the meantime, lost 0"));
    }

    private Future<Void> publishWithoutRight() {
        // A message with a receipt has a call of its own, which ends with the status of the refusal.
        Message message = Message.of(TOPIC, "").awaitDelivery(DemoMesh.INTEREST_TIMEOUT);
        return Future.fromCompletionStage(mesh.client(3).publishAsync(message)).transform(result -> {
            if (result.cause() instanceof NexusdException failure && failure.reason() == Reason.DENIED) {
                print("the subscriber tries to publish: PERMISSION_DENIED: " + failure.getMessage());
                return Future.succeededFuture();
            }
            return Future.failedFuture("it was not refused");
        });
    }

    private Future<Boolean> showRestart() {
        NexusdClient subscriber = connect(SUBSCRIBER, mesh.node(3), mesh.node(2));
        return step("the restart failed", new DemoRestart(vertx, mesh, publisher, this::print).run(subscriber))
                .eventually(() -> Future.fromCompletionStage(subscriber.closeAsync()));
    }

    private Future<Void> prepareJobs(DemoTools tools) {
        return vertx.executeBlocking(() -> {
            jobs = Optional.of(new DemoJobs(mesh, tools, this::print));
            return null;
        });
    }

    private Future<Void> showJobs(DemoJobs prepared) {
        return vertx.executeBlocking(() -> {
            prepared.run();
            return null;
        });
    }

    private int renewedLinks() {
        return mesh.nodes().stream().mapToInt(DemoNode::renewedLinks).sum();
    }

    private Future<Void> stop() {
        List<NexusdClient> own = new ArrayList<>();
        if (publisher != null) {
            own.add(publisher);
        }
        return DemoMesh.close(own).compose(v -> mesh.stop());
    }

    private <T> Future<T> step(String failure, Future<T> step) {
        return step.timeout(STEP_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .recover(e -> Future.failedFuture(new IllegalStateException(failure + ": " + e.getMessage(), e)));
    }

    /** Evaluates the condition repeatedly until it holds. The time limit includes an evaluation that never completes. */
    static Future<Void> until(Vertx vertx, String failure, int timeoutMs, Supplier<Future<Boolean>> condition) {
        Promise<Void> holds = Promise.promise();
        long deadline = vertx.setTimer(timeoutMs, timer -> holds.tryFail(failure + " within " + timeoutMs + " ms"));
        poll(vertx, condition, holds);
        return holds.future().onComplete(v -> vertx.cancelTimer(deadline));
    }

    private static void poll(Vertx vertx, Supplier<Future<Boolean>> condition, Promise<Void> holds) {
        condition.get().onComplete(result -> {
            if (result.succeeded() && result.result()) {
                holds.tryComplete();
            } else if (!holds.future().isComplete()) {
                vertx.setTimer(POLL_MS, timer -> poll(vertx, condition, holds));
            }
        });
    }

    private void print(String text) {
        out.printf("%6d ms  %s%n", (System.nanoTime() - startedNs) / 1_000_000, text);
    }
}
