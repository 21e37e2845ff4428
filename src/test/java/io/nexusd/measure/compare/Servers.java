package io.nexusd.measure.compare;

import io.nexusd.k8s.Cgroup;
import io.nexusd.measure.Fleet;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.model.Endpoint;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** One server or two linked ones, each started when the one before is ready. Closing it ends them. */
final class Servers implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(5);
    private static final String CERTIFICATE = "server";

    /** What is started, and with what. */
    enum Kind {
        /** nats-server with its defaults. */
        NATS,
        /** nats-server with the limits of a pod. */
        NATS_POD,
        /** {@code java -jar nexusd.jar}. */
        JAR,
        /** {@code bin/nexusd}. */
        BIN,
        /** {@code bin/nexusd} with the options of the image and the limits of a pod. */
        POD;

        boolean isNats() {
            return this == NATS || this == NATS_POD;
        }
    }

    /**
     * How servers are started.
     *
     * @param javaOptions additional options of the JVM of a daemon, separated by spaces
     */
    record Setup(Kind kind, Path jar, Path javaHome, String javaOptions) {
        Setup(Kind kind, Path jar, String javaOptions) {
            this(kind, jar, Launch.JAVA_HOME, javaOptions);
        }

        Servers start(int count) {
            return new Servers(this, count, Optional.empty(), Map.of());
        }

        @Override
        public String toString() {
            String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
            return kind.isNats()
                    ? name
                    : name + ", " + javaHome.getFileName() + (javaOptions.isEmpty() ? "" : ", " + javaOptions);
        }
    }

    /** The time, CPU time and resident memory of a server when it was ready. */
    record Start(double seconds, double cpuSeconds, long residentBytes) {}

    private final Setup setup;
    private final Optional<TestCertificates> tls;
    private final Fleet fleet = new Fleet();
    private final List<Cgroup> limits = new ArrayList<>();
    private final List<Start> starts = new ArrayList<>();

    /**
     * Starts the servers.
     *
     * @param tls from {@link #certificates}, to encrypt all connections
     */
    Servers(Setup setup, int count, Optional<TestCertificates> tls, Map<String, String> environment) {
        this(setup, count, tls, index -> environment);
    }

    Servers(Setup setup, int count, Optional<TestCertificates> tls, IntFunction<Map<String, String>> environment) {
        this.setup = setup;
        this.tls = tls;
        try {
            for (int i = 0; i < count; i++) {
                start(next(count > 1).environment(environment.apply(i)));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    static TestCertificates certificates() {
        return new TestCertificates(Launch.directory("certificates")).node(CERTIFICATE);
    }

    private TestDaemon.Builder next(boolean isLinked) {
        Optional<Cgroup> limit = setup.kind() == Kind.POD || setup.kind() == Kind.NATS_POD
                ? Optional.of(Launch.podLimits("nexusd-cold-" + FreePort.tcp()))
                : Optional.empty();
        limit.ifPresent(limits::add);
        TestDaemon.Builder server = isNats()
                ? fleet.nextNats(isLinked, tls.map(Servers::natsTls).orElse(List.of()))
                : daemon(limit.map(Launch::podOptions).orElse("") + " " + setup.javaOptions());
        return server.prefix(limit.map(Cgroup::prefix).orElse(List.of()));
    }

    private TestDaemon.Builder daemon(String javaOptions) {
        String jar = setup.jar().toAbsolutePath().toString();
        TestDaemon.Builder daemon = fleet.nextDaemon("compared")
                .environment("NEXUSD_LOG_LEVEL", "WARN")
                .environment(tls.map(Servers::daemonTls).orElse(Map.of()));
        if (setup.kind() == Kind.JAR) {
            return daemon.command(Launch.java(setup.javaHome(), javaOptions, "-jar", jar));
        }
        Path javaHome = setup.javaHome().toAbsolutePath();
        return Launch.bin(daemon)
                .environment("NEXUSD_JAR", jar)
                .environment("NEXUSD_JAVA_OPTS", javaOptions)
                .environment("JAVA_HOME", javaHome.toString())
                .environment("PATH", javaHome + "/bin:" + System.getenv("PATH"));
    }

    private static Map<String, String> daemonTls(TestCertificates files) {
        return Map.of(
                "NEXUSD_TLS_CERT", files.certificate(CERTIFICATE).toString(),
                "NEXUSD_TLS_KEY", files.key(CERTIFICATE).toString(),
                "NEXUSD_TLS_CA", files.authorities().toString(),
                "NEXUSD_MESH_TLS_MODE", "required",
                "NEXUSD_APP_TLS_MODE", "required");
    }

    private static List<String> natsTls(TestCertificates files) {
        String tls = "tls { cert_file: '%s', key_file: '%s', ca_file: '%s' }"
                .formatted(files.certificate(CERTIFICATE), files.key(CERTIFICATE), files.authorities());
        return List.of(
                "-c",
                files.write("nats.conf", tls + "\ncluster { " + tls + " }\n").toString());
    }

    private void start(TestDaemon.Builder builder) {
        long startedNs = System.nanoTime();
        TestDaemon server = fleet.start(builder);
        Waiting.until("the readiness of " + server, POLL, () -> isReady(server));
        double seconds = Waiting.secondsSince(startedNs);
        Usage usage = new Usage(server.pid());
        starts.add(new Start(seconds, usage.earlierCpuSeconds(), usage.residentBytes()));
    }

    /** Asks without an HTTP client, whose attempts would take CPU time from the start. */
    private boolean isReady(TestDaemon server) {
        if (!server.isAlive()) {
            throw new IllegalStateException("a server has ended: " + server.logLines());
        }
        int port = isNats()
                ? server.appPort()
                : Endpoint.parse(server.adminAddress()).port();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            if (isNats()) {
                return socket.getInputStream().read() > 0;
            }
            socket.getOutputStream()
                    .write("GET /readyz HTTP/1.0\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes("HTTP/1.0 200".length()), StandardCharsets.US_ASCII)
                    .endsWith(" 200");
        } catch (IOException notYet) {
            return false;
        }
    }

    boolean isNats() {
        return setup.kind().isNats();
    }

    List<TestDaemon> all() {
        return fleet.processes();
    }

    TestDaemon first() {
        return fleet.node(0);
    }

    Start firstStart() {
        return starts.get(0);
    }

    long firstResidentBytes() {
        return new Usage(first().pid()).residentBytes();
    }

    /** The options of a load that publishes at the first server, and subscribes at the last of the given number. */
    List<String> options(int nodes, double warmUpS, double seconds, String... more) {
        String scheme = !isNats() ? "" : tls.isPresent() ? "tls://" : "nats://";
        List<String> options = new ArrayList<>(List.of(
                "--target=" + scheme + fleet.address(0),
                "--target2=" + scheme + fleet.address(nodes - 1),
                "--pid="
                        + fleet.pids().stream()
                                .limit(nodes)
                                .map(String::valueOf)
                                .collect(Collectors.joining(",")),
                "--warm-up=" + warmUpS,
                "--duration=" + seconds));
        tls.ifPresent(files -> options.add("--ca=" + files.authorities()));
        options.addAll(List.of(more));
        return options;
    }

    @Override
    public void close() {
        fleet.close();
        limits.forEach(Cgroup::close);
    }
}
