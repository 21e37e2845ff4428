package io.nexusd.measure.compare;

import io.nexusd.bench.Loads;
import io.nexusd.cli.CliException;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Table;
import io.nexusd.measure.Turns;
import io.nexusd.measure.Usage;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares two daemons in a mesh with two NATS servers in a cluster, under the same load. All four run throughout. In each round
 * the candidates run each case one after the other, so that other activity on the machine affects them alike. Each load is a process of its own.
 */
@Command(name = "nexusd-compare")
public final class Compare implements Runnable {
    private static final String NATS = "nats";
    private static final String ECHO = "echo";
    private static final String LOAD_HEAP = "-Xmx768m";
    private static final List<String> CALLED = List.of("Publish", ECHO);
    private static final List<String> CANDIDATES = List.of(NATS, "stream", "batch", "unary", "java");

    @Option(names = "--rounds", defaultValue = "3", description = "Each takes every case once; ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--duration", defaultValue = "3", description = "Measured seconds of each run; ${DEFAULT-VALUE}.")
    private double durationS;

    @Option(names = "--warm-up", defaultValue = "2", description = "Seconds before; ${DEFAULT-VALUE}.")
    private double warmUpS;

    @Option(
            names = "--settle",
            defaultValue = "15",
            description =
                    "Seconds of load of each kind before the first round, for what compiles while it runs; 0: none."
                            + " ${DEFAULT-VALUE}.")
    private double settleS;

    @Option(
            names = "--sizes",
            split = ",",
            defaultValue = "16,256,4096,65536",
            description = "Payload bytes; ${DEFAULT-VALUE}.")
    private List<Integer> sizes;

    @Option(
            names = "--shapes",
            split = ",",
            defaultValue = "one-to-one,one-to-eight,cross-node",
            description = "${DEFAULT-VALUE}.")
    private List<String> shapes;

    @Option(
            names = "--candidates",
            split = ",",
            defaultValue = "nats,stream,batch,unary",
            description = "${DEFAULT-VALUE}.")
    private List<String> candidates;

    @Option(
            names = "--rate",
            defaultValue = "5000",
            description = "Of the latency runs, with 256 bytes; 0: none. ${DEFAULT-VALUE}.")
    private int ratePerSecond;

    @Option(names = "--jar", defaultValue = "target/nexusd.jar", description = "${DEFAULT-VALUE}.")
    private Path jar;

    @Option(names = "--java-options", defaultValue = "-Xmx512m", description = "Of the daemons; ${DEFAULT-VALUE}.")
    private String javaOptions;

    @Option(names = "--results", description = "Also append every run's JSON to this file.")
    private Path results;

    @Option(
            names = "--echo",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Compare unary calls with a server that only answers.")
    private boolean echo;

    @Option(names = "--tls", description = "Use TLS everywhere: for clients and between nodes. Implies --no-echo.")
    private boolean isTls;

    private final Map<Case, Turns<String, Turn>> turns = new LinkedHashMap<>();
    private final Turns<String, Turn> calls = new Turns<>();
    private Servers daemons;
    private Servers nats;
    private TestDaemon echoServer;

    private record Case(String shape, int payloadBytes, int ratePerSecond) {
        boolean isCrossNode() {
            return shape.equals("cross-node");
        }

        int subscribers() {
            return shape.equals("one-to-eight") ? 8 : 1;
        }
    }

    @Override
    public void run() {
        for (String candidate : candidates) {
            if (!CANDIDATES.contains(candidate)) {
                throw new CliException(CliException.USAGE, "--candidates: " + candidate + " is none of " + CANDIDATES);
            }
        }
        echo &= !isTls;
        Optional<TestCertificates> tls = isTls ? Optional.of(Servers.certificates()) : Optional.empty();
        try (Servers own = new Servers(new Servers.Setup(Servers.Kind.JAR, jar, javaOptions), 2, tls, Map.of());
                Servers other = new Servers(new Servers.Setup(Servers.Kind.NATS, jar, ""), 2, tls, Map.of());
                TestDaemon echoes = EchoServer.start(javaOptions)) {
            daemons = own;
            nats = other;
            echoServer = echoes;
            if (settleS > 0) {
                settle();
            }
            IntStream.rangeClosed(1, rounds).forEach(this::round);
        }
        shapes.forEach(this::printRates);
        printLatencies();
        if (echo) {
            printCalls();
        }
    }

    private void settle() {
        for (String shape : shapes) {
            candidates.stream()
                    .filter(candidate -> !candidate.equals(NATS))
                    .forEach(candidate -> turn(0, new Case(shape, 256, 0), candidate, settleS));
        }
        if (echo) {
            CALLED.forEach(server -> call(0, server, settleS));
        }
    }

    private void round(int round) {
        for (Case each : cases()) {
            turns.computeIfAbsent(each, any -> new Turns<>())
                    .round(candidates, candidate -> turn(round, each, candidate, warmUpS));
        }
        if (echo) {
            calls.round(CALLED, server -> call(round, server, warmUpS));
        }
    }

    private List<Case> cases() {
        List<Case> cases = new ArrayList<>();
        for (String shape : shapes) {
            sizes.forEach(size -> cases.add(new Case(shape, size, 0)));
        }
        for (String shape : shapes) {
            if (ratePerSecond > 0 && !shape.equals("one-to-eight")) {
                cases.add(new Case(shape, 256, ratePerSecond));
            }
        }
        return cases;
    }

    private Turn turn(int round, Case each, String candidate, double warmUp) {
        boolean isNats = candidate.equals(NATS);
        List<String> command = isNats
                ? Launch.program(Loads.class, LOAD_HEAP, NATS)
                : bench(candidate.equals("java") ? "--client=java" : "--mode=" + candidate);
        command.addAll((isNats ? nats : daemons)
                .options(
                        each.isCrossNode() ? 2 : 1,
                        warmUp,
                        durationS,
                        "--size=" + each.payloadBytes(),
                        "--subscribers=" + each.subscribers(),
                        "--rate=" + each.ratePerSecond()));
        Turn turn = new Turn(Launch.json(command));
        Table.progress("round %d  %s  %-7s %s", round, each, candidate, turn);
        if (results != null && round > 0) {
            append(new JsonObject()
                    .put("round", round)
                    .put("shape", each.shape())
                    .put("candidate", candidate)
                    .put("mode", candidate)
                    .mergeIn(turn.json()));
        }
        return turn;
    }

    /** Calls Publish without subscribers, with many calls at a time. */
    private Turn call(int round, String name, double warmUp) {
        TestDaemon server = name.equals(ECHO) ? echoServer : daemons.first();
        List<String> command = bench("--mode=unary");
        command.addAll(List.of("--subscribers=0", "--size=256", "--duration=" + durationS, "--warm-up=" + warmUp));
        command.addAll(List.of("--target=" + server.address() + ":" + server.appPort(), "--pid=" + server.pid()));
        Turn turn = new Turn(Launch.json(command));
        Table.progress("round %d  calls  %-7s %,12.0f answered/s", round, name, answered(turn));
        return turn;
    }

    private List<String> bench(String client) {
        return Launch.java(
                Launch.JAVA_HOME,
                LOAD_HEAP,
                "-jar",
                jar.toAbsolutePath().toString(),
                "bench",
                "--json",
                "--quiet",
                client);
    }

    private void append(JsonObject line) {
        try {
            Files.writeString(results, line.encode() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void printRates(String shape) {
        Table table = new Table(
                shape,
                "bytes",
                "",
                "messages/s received",
                "against NATS",
                "CPU s a million",
                "MiB resident",
                "lost",
                "dropped");
        turns.forEach((each, of) -> {
            if (each.shape().equals(shape) && each.ratePerSecond() == 0) {
                candidates.forEach(candidate -> table.row(
                        each.payloadBytes(),
                        candidate,
                        of.median(candidate, Turn::perSecond),
                        of.ratio(candidate, NATS, Turn::perSecond),
                        of.median(candidate, Turn::cpuUs),
                        of.median(candidate, turn -> turn.count("server_resident_bytes") / Usage.MIB),
                        of.sum(candidate, turn -> turn.count("lost")),
                        of.sum(candidate, turn -> turn.count("dropped"))));
            }
        });
        table.print();
    }

    private void printLatencies() {
        Table table = new Table(
                "latency at " + ratePerSecond + "/s, 256 bytes",
                "",
                "",
                "p50 µs",
                "against NATS",
                "p99 µs",
                "against NATS",
                "p99.9 µs",
                "CPU s a million");
        turns.forEach((each, of) -> {
            if (each.ratePerSecond() > 0) {
                candidates.forEach(candidate -> table.row(
                        each.shape(),
                        candidate,
                        of.median(candidate, turn -> turn.latencyUs("p50")),
                        of.ratio(candidate, NATS, turn -> turn.latencyUs("p50")),
                        of.median(candidate, turn -> turn.latencyUs("p99")),
                        of.ratio(candidate, NATS, turn -> turn.latencyUs("p99")),
                        of.median(candidate, turn -> turn.latencyUs("p99_9")),
                        of.median(candidate, Turn::cpuUs)));
            }
        });
        table.print();
    }

    private void printCalls() {
        Table table = new Table(
                "unary calls, 64 in flight, 256 bytes, nobody subscribed",
                "",
                "calls/s",
                "against the echo",
                "CPU s a million");
        CALLED.forEach(server -> table.row(
                server,
                calls.median(server, Compare::answered),
                calls.ratio(server, ECHO, Compare::answered),
                calls.median(
                        server, turn -> turn.json().getDouble("server_cpu_seconds") * 1e6 / turn.count("published"))));
        table.print();
    }

    private static double answered(Turn turn) {
        return turn.json().getDouble("published_per_second");
    }
}
