package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Daemons of several versions with default settings, each on ports that a successor takes over. */
final class MixedMesh implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(90);

    private final List<TestDaemon.Builder> builders = new ArrayList<>();
    private final List<TestDaemon> nodes = new ArrayList<>();

    /** Starts one node of each jar. */
    MixedMesh(Path... jars) {
        List<Integer> ports = Stream.generate(FreePort::tcp).limit(jars.length).toList();
        String peers = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        for (int i = 0; i < jars.length; i++) {
            builders.add(TestDaemon.onLoopback("mixed-" + ports.get(i))
                    .environment("NEXUSD_NODE_NAME", "node-" + i)
                    .environment("NEXUSD_MESH_PORT", ports.get(i).toString())
                    .environment("NEXUSD_PEERS", peers));
            nodes.add(start(i, jars[i]));
        }
    }

    private TestDaemon start(int index, Path jar) {
        // The AOT cache fits the current jar only.
        List<String> command = jar.equals(TestDaemon.jar()) ? List.of() : Program.java("-jar", jar.toString());
        return builders.get(index).quickWith("-Xmx512m").command(command).start();
    }

    TestDaemon node(int index) {
        return nodes.get(index);
    }

    void awaitFull() {
        nodes.forEach(TestDaemon::awaitReady);
        MeshState.awaitFull(LIMIT, nodes);
    }

    /** Waits for the orderly end of a node that was told to stop, and starts its successor. */
    void replace(int index, Path jar) {
        assertThat(node(index).exitCode(LIMIT)).isZero();
        node(index).close();
        nodes.set(index, start(index, jar));
        awaitFull();
    }

    /** Starts the released command line client at a node. */
    Program releasedCli(int index, String words) {
        List<String> command = new ArrayList<>(Program.java(
                "-jar",
                Baseline.file("nexusd.jar").toString(),
                "cli",
                "--timeout",
                "60000",
                "-p",
                String.valueOf(node(index).appPort())));
        command.addAll(List.of(words.split(" ", -1)));
        return new Program(command);
    }

    /** Runs the released command line client at a node and returns its output. */
    String runReleasedCli(int index, String words) {
        try (Program cli = releasedCli(index, words)) {
            return cli.awaitSuccess();
        }
    }

    @Override
    public void close() {
        nodes.forEach(TestDaemon::close);
    }
}
