package io.nexusd.junit;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import io.nexusd.junit.daemon.MeshNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * A mesh of NexusD daemons for tests, in the JVM of the tests and on free ports of the loopback interface. Each test begins with empty daemons, and its
 * clients are closed afterwards. In a static field, the addresses stay the same for all tests of the class. For Spring's test classes, whose
 * cached context outlives the class, they stay until the JVM ends.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final NexusdExtension MESH = NexusdExtension.nodes(2);
 * }</pre>
 */
public final class NexusdExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final long MESH_LIMIT_NS = Duration.ofSeconds(120).toNanos();
    private static final Duration INTEREST_LIMIT = Duration.ofSeconds(5);
    /** The subscriptions of closed clients, such as durable ones, never return. */
    private static final Duration RETURN_LIMIT = Duration.ofSeconds(3);

    private static final int POLL_MS = 20;

    private final int size;
    private final List<MeshNode> nodes = new ArrayList<>();
    private final List<NexusdClient> clients = new ArrayList<>();
    private String configuration = "# The defaults.\n";
    private Path file;
    /** The test classes that are running with this mesh, nested ones included. */
    private int classes;

    private boolean isKept;

    private NexusdExtension(int size) {
        this.size = size;
    }

    /** Creates a mesh with a number of nodes, which starts before the tests. */
    public static NexusdExtension nodes(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("a mesh of " + number + " nodes is not possible; use 1 or more");
        }
        return new NexusdExtension(number);
    }

    /** Sets the configuration of all nodes, as in a file {@code nexusd.yaml}. Names and ports of the nodes do not change. */
    public NexusdExtension configuration(String yaml) {
        configuration = yaml;
        return this;
    }

    /** Keeps the mesh of a static field until the JVM ends, so that all classes that use the field have the same addresses. */
    public NexusdExtension forAllClasses() {
        isKept = true;
        return this;
    }

    /** Returns the address of a node for applications, as {@code host:port}. The first node has the number 0. */
    public String address(int node) {
        // With one instance for each class, Spring loads its context before the mesh would start.
        start();
        return "127.0.0.1:" + nodes.get(node).appPort();
    }

    /** Connects a client to a node. It is closed after the test. */
    public NexusdClient client(int node) {
        NexusdClient client = NexusdClient.connect(address(node));
        clients.add(client);
        return client;
    }

    /** Resets the connections between two nodes, and refuses new ones until {@link #heal}. */
    public void cut(int node, int other) {
        nodes.get(node).cut(nodes.get(other).meshPort());
        nodes.get(other).cut(nodes.get(node).meshPort());
    }

    /** Separates a node from all others, as {@link #cut}. */
    public void isolate(int node) {
        for (int other = 0; other < size; other++) {
            if (other != node) {
                cut(node, other);
            }
        }
    }

    /** Heals all links, and waits until each node knows all others again. */
    public void heal() {
        nodes.forEach(MeshNode::heal);
        awaitMesh();
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        classes++;
        isKept |= AnnotationSupport.findRepeatableAnnotations(context.getRequiredTestClass(), ExtendWith.class).stream()
                .flatMap(annotation -> Stream.of(annotation.value()))
                .anyMatch(extension -> extension.getSimpleName().equals("SpringExtension"));
        start();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        clients.forEach(NexusdClient::close);
        clients.clear();
        if (classes == 0) {
            stop();
        } else {
            restart();
        }
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        if (--classes == 0 && !isKept) {
            stop();
        }
    }

    /** Replaces the daemons by empty ones, and waits for the subscriptions of clients that outlive a test. */
    private synchronized void restart() {
        List<Integer> ports = nodes.stream().map(MeshNode::appPort).toList();
        List<String> before = filters();
        stop();
        start(ports);
        long startNs = System.nanoTime();
        while (!filters().equals(before) && System.nanoTime() - startNs < RETURN_LIMIT.toNanos()) {
            LockSupport.parkNanos(Duration.ofMillis(POLL_MS).toNanos());
        }
    }

    /** For each node, the filters of its subscriptions with their numbers; empty if the configuration demands a credential. */
    private List<String> filters() {
        List<String> all = new ArrayList<>();
        for (MeshNode node : nodes) {
            URI topics = URI.create("http://127.0.0.1:" + node.appPort() + "/v1/topics");
            try (InputStream body =
                    topics.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
                all.add(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            } catch (IOException e) {
                all.add("");
            }
        }
        return all;
    }

    private void start() {
        start(Collections.nCopies(size, 0));
    }

    private synchronized void start(List<Integer> appPorts) {
        if (!nodes.isEmpty()) {
            return;
        }
        try {
            file = Files.writeString(Files.createTempFile("nexusd", ".yaml"), configuration);
            file.toFile().deleteOnExit();
        } catch (IOException e) {
            throw new IllegalStateException("the configuration cannot be written: " + e.getMessage(), e);
        }
        String cluster = "test-" + UUID.randomUUID();
        for (int i = 0; i < size; i++) {
            List<String> flags = new ArrayList<>(List.of(
                    "--config=" + file,
                    "--cluster=" + cluster,
                    "--name=node" + i,
                    "--bind=127.0.0.1",
                    "--advertise=127.0.0.1",
                    "--mesh-port=0",
                    "--app-port=" + appPorts.get(i),
                    "--admin-port=0",
                    "--multicast=false",
                    // A healed link is renewed soon, however long it was cut.
                    "--peer-retry-interval=50",
                    "--peer-retry-count=1000000"));
            if (appPorts.get(i) != 0) {
                // A restarted node must not find a directory.
                flags.add("--data-dir=memory");
            }
            if (i > 0) {
                flags.add("--peers="
                        + nodes.stream()
                                .map(node -> "127.0.0.1:" + node.meshPort())
                                .collect(Collectors.joining(",")));
            }
            nodes.add(DaemonClasses.start(flags.toArray(String[]::new)));
        }
        awaitMesh();
    }

    private void stop() {
        List<CompletableFuture<Void>> stopped =
                nodes.stream().map(node -> node.stop().toCompletableFuture()).toList();
        stopped.forEach(CompletableFuture::join);
        nodes.clear();
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            // The operating system deletes temporary files.
        }
    }

    /** Waits until the subscriptions of each node are known to all others. */
    private void awaitMesh() {
        long startNs = System.nanoTime();
        for (int i = 0; i < size; i++) {
            try (NexusdClient client = NexusdClient.connect(address(i))) {
                while (!isKnown(client)) {
                    if (System.nanoTime() - startNs > MESH_LIMIT_NS) {
                        throw new IllegalStateException("node " + i + " is not connected to all others");
                    }
                    Thread.sleep(POLL_MS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while the mesh forms", e);
            }
        }
    }

    private boolean isKnown(NexusdClient client) {
        Subscribe options = Subscribe.to("nexusd-testkit/ready").awaitInterest(INTEREST_LIMIT);
        try (Subscription subscription = client.subscribe(options, message -> {})) {
            Subscription.Informed informed = subscription.informed();
            return informed.members() == size - 1 && informed.isComplete();
        }
    }
}
