package io.nexusd.measure.compare;

import io.nexusd.bench.Loads;
import io.nexusd.measure.Fleet;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Usage;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Two linked Zenoh routers and their load, both from scripts/client-loads/zenoh/load.c. Closing it ends the routers. */
final class ZenohRouters implements AutoCloseable {
    private static final String PROGRAM =
            Path.of("target/zenoh-load").toAbsolutePath().toString();

    private final Fleet routers = new Fleet();

    /** Compiles the program against zenoh-c of version 1 below a prefix, and starts the routers. */
    ZenohRouters(Path prefix) {
        Path libraries = prefix.resolve("lib").toAbsolutePath();
        ShellCommand.run(
                "cc",
                "-O2",
                "-pthread",
                "-o" + PROGRAM,
                "scripts/client-loads/zenoh/load.c",
                "-I" + prefix.resolve("include"),
                "-L" + libraries,
                "-Wl,-rpath," + libraries,
                "-lzenohc");
        startRouter();
        startRouter(endpoint(0));
    }

    /** Returns the first of the usual prefixes that has zenoh-c. */
    static Optional<Path> installed() {
        return Stream.of(System.getenv("CONDA_PREFIX"), "/usr/local", "/usr")
                .filter(Objects::nonNull)
                .map(Path::of)
                .filter(prefix -> Files.exists(prefix.resolve("include/zenoh.h")))
                .findFirst();
    }

    /** Publishes at the first router, and subscribes at the last one of the case. */
    Turn load(SummaryTables.Case each, double warmUpS, double durationS) {
        Usage usage = new Usage(routers.pids().subList(0, each.nodes));
        JsonObject result = Launch.json(Stream.<Object>of(
                        PROGRAM,
                        "load",
                        endpoint(0),
                        endpoint(each.nodes - 1),
                        each.subscribers,
                        each.payloadBytes,
                        Loads.window(each.payloadBytes),
                        each.ratePerSecond,
                        warmUpS,
                        durationS)
                .map(String::valueOf)
                .toList());
        return new Turn(result.put(
                        "server_cpu_seconds_per_million_received",
                        usage.cpuSeconds() * 1e6 / result.getLong("received_with_warm_up"))
                .put(
                        "latency_us",
                        JsonObject.of("p50", result.getDouble("p50_us"), "p99", result.getDouble("p99_us"))));
    }

    long firstResidentBytes() {
        return new Usage(routers.node(0).pid()).residentBytes();
    }

    @Override
    public void close() {
        routers.close();
    }

    private String endpoint(int router) {
        return "tcp/" + routers.address(router);
    }

    private void startRouter(String... peers) {
        int port = FreePort.tcp();
        List<String> command = new ArrayList<>(List.of(PROGRAM, "router", "tcp/" + Fleet.HOST + ":" + port));
        command.addAll(List.of(peers));
        routers.start(TestDaemon.builder("zenoh").command(command).reachedAt(Fleet.HOST, port, 0))
                .awaitServing();
    }
}
