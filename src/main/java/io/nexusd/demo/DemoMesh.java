package io.nexusd.demo;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The three daemons of a demo, on free ports of the loopback interface. They discover each other by multicast if that works. Otherwise, or if
 * they do not find each other, nodes 2 and 3 get the address of node 1.
 */
final class DemoMesh {
    static final int SIZE = 3;
    static final Duration INTEREST_TIMEOUT = Duration.ofSeconds(30);
    private static final int MULTICAST_TIMEOUT_MS = 5_000;

    /** Returns flags for a node, from 1. */
    @FunctionalInterface
    interface Flags {
        List<String> of(int number);
    }

    private final Vertx vertx;
    private final Function<DemoNode, NexusdClient> connect;
    private final DemoNode.Starter starter;
    private final Flags flags;
    private final Consumer<String> output;
    private final List<DemoNode> nodes = new ArrayList<>();
    /** One for each node. */
    private final List<NexusdClient> clients = new ArrayList<>();

    /** Starts the last node again; null until the nodes were started. */
    private Supplier<Future<Void>> startLast;

    private String clusterId = "";

    /**
     * Creates a mesh without nodes.
     *
     * @param connect creates the client of an application at a node; the mesh closes it
     * @param flags flags besides those of names and ports
     * @param output prints each step
     */
    DemoMesh(
            Vertx vertx,
            Function<DemoNode, NexusdClient> connect,
            DemoNode.Starter starter,
            Flags flags,
            Consumer<String> output) {
        this.vertx = vertx;
        this.connect = connect;
        this.starter = starter;
        this.flags = flags;
        this.output = output;
    }

    /** Starts the nodes and waits until each knows the others. */
    Future<Void> start() {
        output.accept("Starting three daemons in this process, on free ports of the loopback interface.");
        return vertx.executeBlocking(MulticastProbe::freePort).compose(this::start);
    }

    /** The node with a number from 1. */
    DemoNode node(int number) {
        return nodes.get(number - 1);
    }

    List<DemoNode> nodes() {
        return nodes;
    }

    /** The client of an application at the node with a number from 1. */
    NexusdClient client(int number) {
        return clients.get(number - 1);
    }

    /** The flags with which a further node joins. */
    List<String> flagsOfGuest() {
        return List.of(
                ("--name node4 --cluster " + clusterId + " --bind 127.0.0.1 --mesh-port 0 --app-port 0 --admin-port 0"
                                + " --multicast false --peers 127.0.0.1:" + node(1).meshPort())
                        .split(" ", -1));
    }

    /** Closes the client of the last node, which has to precede {@link #restartLast}. */
    Future<Void> closeLastClient() {
        return close(clients.subList(SIZE - 1, SIZE));
    }

    /** Drains and stops the last node, and starts another in its place. */
    Future<Void> restartLast() {
        output.accept("stopping node " + SIZE + " while messages flow");
        return nodes.remove(SIZE - 1).stop().compose(v -> {
            output.accept("node " + SIZE + " has stopped");
            return startLast.get();
        });
    }

    /** Closes the clients, then drains and stops the nodes. */
    Future<Void> stop() {
        return close(clients)
                .compose(v -> Future.join(nodes.stream().map(DemoNode::stop).toList()))
                .onComplete(v -> {
                    output.accept("stopped " + nodes.size() + " daemons");
                    nodes.clear();
                })
                .otherwiseEmpty()
                .mapEmpty();
    }

    /** Closes and removes clients. */
    static Future<Void> close(List<NexusdClient> clients) {
        List<Future<Void>> closed = clients.stream()
                .map(client -> Future.fromCompletionStage(client.closeAsync()))
                .toList();
        clients.clear();
        return Future.join(closed).otherwiseEmpty().mapEmpty();
    }

    /**
     * Starts the nodes.
     *
     * @param multicastPort 0 if multicast does not work
     */
    private Future<Void> start(int multicastPort) {
        if (multicastPort == 0) {
            output.accept("Multicast does not work here: nodes 2 and 3 are configured with the address of node 1.");
            return startNodes(0).compose(v -> awaitMesh(Demo.STEP_TIMEOUT_MS));
        }
        output.accept("Multicast works here: the nodes discover each other without configured addresses.");
        return startNodes(multicastPort)
                .compose(v -> awaitMesh(MULTICAST_TIMEOUT_MS))
                .recover(e -> {
                    output.accept("Discovery by multicast failed; restarting the nodes with configured addresses.");
                    return stop().compose(v -> start(0));
                });
    }

    private Future<Void> startNodes(int multicastPort) {
        String cluster = "demo-" + UUID.randomUUID().toString().substring(0, 8);
        clusterId = cluster;
        startLast = () -> startNode(SIZE, cluster, multicastPort);
        Future<Void> started = Future.succeededFuture();
        for (int i = 1; i <= SIZE; i++) {
            int number = i;
            started = started.compose(v -> startNode(number, cluster, multicastPort));
        }
        return started;
    }

    private Future<Void> startNode(int number, String cluster, int multicastPort) {
        List<String> all = new ArrayList<>(List.of(
                "--name", "node" + number,
                "--cluster", cluster,
                "--bind", "127.0.0.1",
                "--mesh-port", "0",
                "--app-port", "0"));
        all.addAll(flags.of(number));
        if (multicastPort > 0) {
            all.addAll(List.of("--multicast", "true", "--mcast-port", Integer.toString(multicastPort)));
        } else {
            all.addAll(List.of("--multicast", "false"));
            if (number > 1) {
                all.addAll(List.of("--peers", "127.0.0.1:" + node(1).meshPort()));
            }
        }
        return starter.start(all.toArray(String[]::new))
                .onSuccess(node -> {
                    nodes.add(node);
                    clients.add(connect.apply(node));
                    output.accept("node " + number + " is up: applications on port " + node.appPort()
                            + ", other nodes on port " + node.meshPort());
                })
                .mapEmpty();
    }

    private Future<Void> awaitMesh(int timeoutMs) {
        return Demo.until(
                        vertx,
                        "the mesh did not form",
                        timeoutMs,
                        () -> Future.all(clients.stream()
                                        .map(DemoMesh::otherNodes)
                                        .toList())
                                .map(all -> all.<Integer>list().stream().allMatch(others -> others == SIZE - 1)))
                .onSuccess(v -> output.accept("every node knows the other two"));
    }

    /** Returns the number of nodes that know a new subscription at the node of a client. */
    private static Future<Integer> otherNodes(NexusdClient client) {
        Subscribe options = Subscribe.to("demo/mesh").awaitInterest(INTEREST_TIMEOUT);
        return Future.fromCompletionStage(client.subscribeAsync(options, message -> {}))
                .map(subscription -> {
                    subscription.close();
                    return subscription.informed().informed();
                });
    }
}
