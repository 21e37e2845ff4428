package io.nexusd.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.SteppedClock;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Servers with the same settings, which keep their names, ports and data directories when they start with another jar. */
final class JobServers implements AutoCloseable {
    private final List<TestDaemon.Builder> builders = new ArrayList<>();
    private final TestDaemon[] nodes;
    private final Map<String, String> settings;
    private final String peers;
    private TestDaemon sidecar;

    JobServers(int count, Map<String, String> settings) {
        this.settings = settings;
        nodes = new TestDaemon[count];
        List<Integer> ports = Stream.generate(FreePort::tcp).limit(count).toList();
        peers = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int i = 0; i < count; i++) {
            builders.add(builder("server-" + i)
                    .environment("NEXUSD_MESH_PORT", ports.get(i).toString()));
        }
    }

    private TestDaemon.Builder builder(String name) {
        return TestDaemon.onLoopback(name)
                .quickWith("-Xmx512m")
                .environment(settings)
                .environment("NEXUSD_NODE_NAME", name)
                .environment("NEXUSD_PEERS", peers);
    }

    /** Gives each server the directory with its index as the name, in a parent. */
    JobServers withDisks(Path parent) {
        for (int i = 0; i < nodes.length; i++) {
            builders.get(i)
                    .environment(
                            "NEXUSD_DATA_DIR", parent.resolve(String.valueOf(i)).toString());
        }
        return this;
    }

    /** Sets variables for the later starts of a server. */
    JobServers change(int index, Map<String, String> environment) {
        builders.get(index).environment(environment);
        return this;
    }

    JobServers withClock(SteppedClock clock) {
        builders.forEach(clock::on);
        return this;
    }

    private static TestDaemon start(TestDaemon.Builder builder, Path jar) {
        // The AOT cache fits the current jar only.
        return builder.command(jar.equals(TestDaemon.jar()) ? List.of() : Program.java("-jar", jar.toString()))
                .start();
    }

    TestDaemon start(int index, Path jar) {
        if (nodes[index] != null) {
            nodes[index].close();
        }
        nodes[index] = start(builders.get(index), jar);
        return nodes[index];
    }

    /** Starts all servers at once, and waits until they have met. */
    void startAll(Path jar) {
        IntStream.range(0, nodes.length).forEach(index -> start(index, jar));
        all().forEach(TestDaemon::awaitReady);
        MeshState.awaitFull(MixedMesh.LIMIT, all());
    }

    TestDaemon startSidecar(Path jar) {
        sidecar = start(builder("sidecar").environment("NEXUSD_NODE_ROLE", "sidecar"), jar);
        return sidecar;
    }

    /** Stops servers at the same moment, and waits for their orderly end. */
    static void stop(List<TestDaemon> servers) {
        servers.forEach(TestDaemon::terminate);
        servers.forEach(server -> assertThat(server.exitCode(MixedMesh.LIMIT)).isZero());
    }

    /** Kills servers so that none sees the end of another. */
    static void kill(List<TestDaemon> servers) {
        servers.forEach(TestDaemon::freeze);
        servers.forEach(TestDaemon::kill);
    }

    TestDaemon get(int index) {
        return nodes[index];
    }

    List<TestDaemon> all() {
        return List.of(nodes);
    }

    static NexusdClient connect(TestDaemon node) {
        return NexusdClient.connect(node.address() + ":" + node.appPort());
    }

    /** Publishes messages of more than 256 bytes, and returns their texts once all are confirmed. */
    static List<String> publish(TestDaemon node, int count, IntFunction<Message> byNumber) {
        List<Message> messages = IntStream.range(0, count)
                .mapToObj(byNumber)
                .map(message -> message.header("padding", "x".repeat(256)))
                .toList();
        try (NexusdClient client = connect(node)) {
            messages.stream()
                    .map(client::publishAsync)
                    .toList()
                    .forEach(confirmed -> confirmed.toCompletableFuture().join());
        }
        return messages.stream()
                .map(message -> new String(message.payload(), UTF_8))
                .toList();
    }

    /** Waits until a figure of a group, summed over the mesh, has a value. */
    static void awaitFigure(TestDaemon node, String group, String figure, long value) {
        await().atMost(MixedMesh.LIMIT).untilAsserted(() -> {
            JsonObject answer = new JsonObject(node.body("/api/v1/groups"));
            assertThat(answer.getJsonArray("groups").stream()
                            .map(JsonObject.class::cast)
                            .filter(one -> one.getString("group").equals(group))
                            .map(one -> one.getLong(figure)))
                    .as("%s of %s in %s", figure, group, answer)
                    .containsExactly(value);
        });
    }

    /** Checks the order within each key, for texts of the form "keyN:NUMBER". A job may run again before its successor starts. */
    static void assertKeysInOrder(List<String> done) {
        done.stream()
                .filter(text -> text.startsWith("key"))
                .map(text -> text.split(":", -1))
                .collect(Collectors.groupingBy(
                        parts -> parts[0], Collectors.mapping(parts -> Integer.valueOf(parts[1]), Collectors.toList())))
                .forEach((key, numbers) -> assertThat(numbers).as(key).isSorted());
    }

    @Override
    public void close() {
        Stream.concat(Stream.of(nodes), Stream.of(sidecar))
                .filter(Objects::nonNull)
                .forEach(TestDaemon::close);
    }
}
