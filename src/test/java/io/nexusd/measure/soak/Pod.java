package io.nexusd.measure.soak;

import io.nexusd.k8s.Cgroup;
import io.nexusd.measure.Launch;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.yaml.snakeyaml.Yaml;

/** A daemon on the loopback interface with the limits, options and configuration of the default pod. It keeps its ports. */
final class Pod implements AutoCloseable {
    static final int COUNT = 3;

    private static final Duration GRACE = Duration.ofSeconds(30);
    private static final String HOST = "127.0.0.1";

    private enum Port {
        MESH,
        APP,
        ADMIN,
        MQTT
    }

    private final int index;
    private final int firstPort;
    private final Cgroup cgroup;
    private TestDaemon daemon;

    /** Starts the daemon without waiting for it. */
    Pod(int index, int firstPort) {
        this.index = index;
        this.firstPort = firstPort;
        cgroup = Launch.podLimits("nexusd-soak-" + port(index, Port.APP));
        daemon = start();
    }

    TestDaemon daemon() {
        return daemon;
    }

    String address() {
        return HOST + ":" + port(index, Port.APP);
    }

    int mqttPort() {
        return port(index, Port.MQTT);
    }

    /** False if the JVM was only told the limits, for lack of control groups. */
    boolean isLimitedByTheKernel() {
        return cgroup.javaOptions().isEmpty();
    }

    /** Drains or kills the daemon, and waits until its successor is ready. */
    void restart(boolean isKill) {
        if (isKill) {
            daemon.kill();
        } else {
            daemon.terminate();
        }
        daemon.exitCode(GRACE);
        daemon.close();
        daemon = start();
        daemon.awaitReady();
    }

    @Override
    public void close() {
        daemon.close();
        cgroup.close();
    }

    private TestDaemon start() {
        String peers = IntStream.range(0, COUNT)
                .filter(other -> other != index)
                .mapToObj(other -> HOST + ":" + port(other, Port.MESH))
                .collect(Collectors.joining(","));
        TestDaemon.Builder builder = Launch.bin(TestDaemon.builder("soak-" + index), "--config", configuration())
                .prefix(cgroup.prefix())
                .reachedAt(HOST, port(index, Port.APP), port(index, Port.ADMIN))
                .environment("NEXUSD_JAVA_OPTS", Launch.podOptions(cgroup))
                .environment("NEXUSD_CLUSTER_ID", "soak-" + firstPort)
                .environment("NEXUSD_NODE_NAME", "soak-" + index)
                .environment("NEXUSD_NODE_ADVERTISE", HOST)
                .environment("NEXUSD_DISCOVERY_MULTICAST_ENABLED", "false")
                .environment("NEXUSD_PEERS", peers);
        for (Port port : Port.values()) {
            builder.environment("NEXUSD_" + port + "_BIND", HOST)
                    .environment("NEXUSD_" + port + "_PORT", String.valueOf(port(index, port)));
        }
        return builder.start();
    }

    private int port(int pod, Port port) {
        int offset =
                switch (port) {
                    case MESH -> 0;
                    case APP -> 1;
                    case ADMIN -> 2;
                    case MQTT -> 3;
                };
        return firstPort + pod * Port.values().length + offset;
    }

    /** Writes the file of the ConfigMap without its DNS names, and returns its path. */
    private String configuration() {
        try {
            Map<String, Map<String, String>> configMap =
                    new Yaml().load(Files.readString(Path.of("k8s/base/configmap.yaml")));
            String text = configMap.get("data").get("nexusd.yaml").replaceAll("(?m)^ +dns: .*\n", "");
            return Files.writeString(TestDaemon.logDirectory().resolve("soak-" + index + ".yaml"), text)
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
