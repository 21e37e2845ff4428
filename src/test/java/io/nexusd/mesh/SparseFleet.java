package io.nexusd.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignClient;
import io.nexusd.client.NexusdClient;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import io.nexusd.launch.Node;
import io.nexusd.testkit.FreePort;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Daemons in this process that form a sparse mesh on loopback. Each has the addresses of all. */
final class SparseFleet implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private record Ports(int mesh, int app, int admin) {}

    private final Path configuration;
    private final Map<String, String> environment;
    private final List<Ports> ports;
    private final Map<Integer, Node> nodes = new TreeMap<>();

    /** Starts the daemons with a configuration file, which is written to a directory. */
    SparseFleet(int size, Path directory, String yaml, Map<String, String> environment) throws IOException {
        this.environment = environment;
        configuration = Files.writeString(directory.resolve("nexusd.yaml"), yaml);
        ports = Stream.generate(() -> new Ports(FreePort.tcp(), FreePort.tcp(), FreePort.tcp()))
                .limit(size)
                .toList();
        IntStream.range(0, size).forEach(index -> nodes.put(index, start(index)));
    }

    private Node start(int index) {
        Ports own = ports.get(index);
        String[] flags = {
            "--config", configuration.toString(),
            "--name", "sparse-" + index,
            "--bind", "127.0.0.1",
            "--advertise", "127.0.0.1",
            "--mesh-port", String.valueOf(own.mesh()),
            "--app-port", String.valueOf(own.app()),
            "--admin-port", String.valueOf(own.admin()),
            "--multicast", "false",
            "--peers", IntStream.range(0, size()).mapToObj(this::meshAddress).collect(Collectors.joining(","))
        };
        LoadResult result = ConfigLoader.parse(flags, environment, Path.of(""));
        assertThat(result).isInstanceOf(LoadResult.Loaded.class);
        Promise<Node> started = Promise.promise();
        // On a separate thread, so that the daemon does not inherit the context of another one.
        new Thread(() -> Node.start(((LoadResult.Loaded) result).config()).onComplete(started), "start").start();
        return result(started.future());
    }

    private static <T> T result(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    int size() {
        return ports.size();
    }

    String meshAddress(int index) {
        return "127.0.0.1:" + ports.get(index).mesh();
    }

    /** A client that prefers the first of these nodes. */
    NexusdClient client(int... indexes) {
        return NexusdClient.builder(IntStream.of(indexes)
                        .mapToObj(index ->
                                "127.0.0.1:" + ports.get(index % size()).app())
                        .toArray(String[]::new))
                .timeout(LIMIT)
                .connect();
    }

    /** Waits until each node has this many members. */
    void awaitMembers(int count) {
        for (int index : nodes.keySet()) {
            try (ForeignClient client =
                    new ForeignClient("127.0.0.1", ports.get(index).app())) {
                await().atMost(LIMIT).until(() -> client.peers().size() == count);
            }
        }
    }

    /** The sum of the series of a metric on a node. */
    double metric(int index, String name) {
        return get(index, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    /** The sum over all nodes. */
    double metric(String name) {
        return nodes.keySet().stream().mapToDouble(index -> metric(index, name)).sum();
    }

    private HttpResponse<String> get(int index, String path) {
        URI uri = URI.create("http://127.0.0.1:" + ports.get(index).admin() + path);
        return HTTP.sendAsync(HttpRequest.newBuilder(uri).timeout(LIMIT).build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Override
    public void close() {
        result(Future.all(nodes.values().stream().map(Node::stop).toList()));
    }
}
