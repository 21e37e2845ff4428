package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.TestDaemon;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Three daemons with default settings and an MQTT port each. */
final class MqttMesh implements AutoCloseable {
    private final List<Integer> ports = new ArrayList<>();
    final LoopbackMesh nodes;

    MqttMesh(String name, UnaryOperator<TestDaemon.Builder> options) {
        nodes = new LoopbackMesh(name, node -> {
            ports.add(FreePort.tcp());
            return options.apply(withPort(node, ports.get(ports.size() - 1)));
        });
        nodes.complete();
    }

    static TestDaemon.Builder withPort(TestDaemon.Builder node, int port) {
        return node.arguments("--mqtt-port", String.valueOf(port), "--mqtt-bind", "127.0.0.1");
    }

    int port(int node) {
        return ports.get(node);
    }

    /** Checks that every running node accounts for all its messages, and that no handler has failed. */
    void assertSound() {
        nodes.nodes().stream().filter(TestDaemon::isAlive).forEach(MqttMesh::assertSound);
    }

    static void assertSound(TestDaemon node) {
        LedgerCheck.awaitBalance(node);
        assertThat(node.metric("nexusd_bus_handler_failures_total")).isZero();
        assertThat(node.logLines()).noneMatch(line -> line.contains(" ERROR "));
    }

    @Override
    public void close() {
        nodes.close();
    }
}
