package io.nexusd.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Daemons on loopback that know each other, and keep their ports when they are started again. */
public final class LoopbackMesh implements AutoCloseable {
    public static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<TestDaemon.Builder> builders = new ArrayList<>();
    private final List<TestDaemon> nodes = new CopyOnWriteArrayList<>();

    private final String peers;

    /** Starts three daemons with default settings, apart from what {@code options} changes. */
    public LoopbackMesh(String name, UnaryOperator<TestDaemon.Builder> options) {
        List<Integer> ports = Stream.generate(FreePort::tcp).limit(3).toList();
        peers = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int port : ports) {
            builders.add(options.apply(TestDaemon.onLoopback(name + "-" + builders.size())
                    .environment("NEXUSD_MESH_PORT", String.valueOf(port))
                    .environment("NEXUSD_PEERS", peers)));
        }
        builders.forEach(builder -> nodes.add(builder.start()));
    }

    /** The mesh addresses of all nodes, separated by commas. */
    public String peers() {
        return peers;
    }

    public TestDaemon node(int index) {
        return nodes.get(index);
    }

    public List<TestDaemon> nodes() {
        return nodes;
    }

    /** Returns the addresses of nodes, separated by commas. */
    public String at(int... indexes) {
        return IntStream.of(indexes)
                .mapToObj(index -> "127.0.0.1:" + node(index).appPort())
                .collect(Collectors.joining(","));
    }

    /** Sends SIGTERM to nodes at the same time, and waits for their end. */
    public void stop(int... indexes) {
        IntStream.of(indexes).forEach(index -> node(index).terminate());
        IntStream.of(indexes)
                .forEach(index -> assertThat(node(index).exitCode(LIMIT)).isZero());
    }

    /** Starts the nodes that have ended, and waits until all are ready, as a rollout does. */
    public void restart() {
        for (int i = 0; i < nodes.size(); i++) {
            if (!node(i).isAlive()) {
                node(i).close();
                nodes.set(i, builders.get(i).start());
            }
        }
        nodes.forEach(TestDaemon::awaitReady);
    }

    /** As {@link #restart}, and waits until all know each other. */
    public void complete() {
        restart();
        MeshState.awaitFull(LIMIT, nodes);
    }

    @Override
    public void close() {
        nodes.forEach(TestDaemon::close);
    }
}
