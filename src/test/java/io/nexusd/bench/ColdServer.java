package io.nexusd.bench;

import io.nexusd.cli.CliException;
import io.nexusd.k8s.Cgroup;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.Image;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One server that has just been started, with the time and CPU that it took to be ready. Closing it ends the process. */
final class ColdServer implements AutoCloseable {
    /** The resource limits of a pod. */
    private static final long POD_BYTES = 512L << 20;

    private static final int POD_CPU_MILLIS = 500;

    private static final int LIMIT_S = 60;
    private static final int RETRY_MS = 5;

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

        boolean isLimited() {
            return this == POD || this == NATS_POD;
        }
    }

    private final Kind kind;
    private final int port = FreePort.tcp();
    private final int adminPort = FreePort.tcp();
    private final int meshPort;
    private final Cgroup cgroup;
    private final Process process;
    private final double readyS;
    private final ProcessUse atReady;

    /**
     * Starts a server and waits until it is ready.
     *
     * @param javaHome the Java installation that runs a daemon
     * @param javaOptions additional options of its JVM, separated by spaces
     * @param peers the endpoints of other nodes, for NATS only one; empty for none
     */
    ColdServer(Kind kind, Path jar, Path javaHome, String javaOptions, int meshPort, String peers) {
        this(kind, jar, javaHome, javaOptions, meshPort, peers, Map.of());
    }

    /** The same with further environment variables. */
    ColdServer(
            Kind kind,
            Path jar,
            Path javaHome,
            String javaOptions,
            int meshPort,
            String peers,
            Map<String, String> environment) {
        this.kind = kind;
        this.meshPort = meshPort;
        cgroup = kind.isLimited() ? new Cgroup("nexusd-cold-" + port, POD_BYTES, POD_CPU_MILLIS) : null;
        List<String> command = new ArrayList<>(cgroup == null ? List.of() : cgroup.prefix());
        command.addAll(kind.isNats() ? nats(peers) : daemon(jar, javaHome, javaOptions, peers));
        ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(Redirect.DISCARD);
        builder.redirectError(kind.isNats() ? Redirect.DISCARD : Redirect.INHERIT);
        builder.environment().putAll(environment);
        builder.environment().put("NEXUSD_JAR", jar.toAbsolutePath().toString());
        builder.environment().put("JAVA_HOME", javaHome.toString());
        builder.environment().merge("PATH", javaHome + "/bin", (path, own) -> own + ":" + path);
        builder.environment()
                .put(
                        "NEXUSD_JAVA_OPTS",
                        (kind == Kind.POD ? Image.javaOptions() + " " + cgroup.javaOptions() : "") + " " + javaOptions);
        long startedNs = System.nanoTime();
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command, e);
        }
        awaitReady();
        readyS = (System.nanoTime() - startedNs) / 1e9;
        atReady = ProcessUse.of(List.of(process.pid()));
    }

    private List<String> nats(String peer) {
        List<String> command = new ArrayList<>(List.of("nats-server", "-a", "127.0.0.1", "-p", String.valueOf(port)));
        if (!peer.isEmpty()) {
            command.addAll(List.of("--cluster_name", "cold", "--cluster", "nats://127.0.0.1:" + meshPort));
            command.addAll(List.of("--routes", "nats://" + peer));
        }
        return command;
    }

    private List<String> daemon(Path jar, Path javaHome, String javaOptions, String peers) {
        List<String> command = new ArrayList<>();
        if (kind == Kind.JAR) {
            command.add(javaHome.resolve("bin/java").toString());
            Stream.of(javaOptions.split(" ", -1))
                    .filter(option -> !option.isEmpty())
                    .forEach(command::add);
            command.addAll(List.of("-jar", jar.toString()));
        } else {
            command.add("bin/nexusd");
        }
        command.addAll(List.of("--name", "cold-" + port, "--config", configuration()));
        command.addAll(List.of("--bind", "127.0.0.1", "--advertise", "127.0.0.1", "--multicast", "false"));
        command.addAll(List.of("--app-port", String.valueOf(port), "--admin-port", String.valueOf(adminPort)));
        command.addAll(List.of("--mesh-port", String.valueOf(meshPort), "--log-level", "WARN"));
        if (!peers.isEmpty()) {
            command.addAll(List.of("--peers", peers));
        }
        return command;
    }

    /** Writes a file that every version of the daemon accepts, unlike conf/nexusd.yaml, and returns its path. */
    private static String configuration() {
        try {
            Path file = Files.createTempFile("nexusd-cold-", ".yaml");
            file.toFile().deleteOnExit();
            Files.writeString(file, "cluster:\n  id: " + cluster() + "\n");
            return file.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String cluster() {
        return "cold-" + ProcessHandle.current().pid();
    }

    private void awaitReady() {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_S);
        while (!isReady()) {
            if (!process.isAlive() || System.nanoTime() - deadlineNs > 0) {
                close();
                throw new CliException(
                        CliException.UNREACHABLE, kind + " did not become ready within " + LIMIT_S + " s");
            }
            try {
                Thread.sleep(RETRY_MS);
            } catch (InterruptedException e) {
                close();
                Thread.currentThread().interrupt();
                throw new CliException(CliException.FAILED, "interrupted");
            }
        }
    }

    private boolean isReady() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), kind.isNats() ? port : adminPort));
            if (kind.isNats()) {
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

    /** The address for clients. */
    String address() {
        return (kind.isNats() ? "nats://" : "") + "127.0.0.1:" + port;
    }

    /** The port of a daemon's probes and metrics. */
    int adminPort() {
        return adminPort;
    }

    long pid() {
        return process.pid();
    }

    /** The seconds from the start of the process until it was ready. */
    double readyS() {
        return readyS;
    }

    /** The CPU time and memory when it was ready. */
    ProcessUse atReady() {
        return atReady;
    }

    @Override
    public void close() {
        process.destroy();
        Servers.awaitEnd(process);
        if (cgroup != null) {
            cgroup.close();
        }
    }
}
