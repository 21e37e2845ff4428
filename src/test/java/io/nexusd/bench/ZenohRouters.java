package io.nexusd.bench;

import io.nexusd.cli.CliException;
import io.nexusd.testkit.FreePort;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Two linked Zenoh routers and their load, both from scripts/client-loads/zenoh/load.c. Closing it ends the routers. */
final class ZenohRouters implements AutoCloseable {
    private static final String PROGRAM = "target/zenoh-load";

    private final List<String> endpoints = List.of(endpoint(), endpoint());
    private final List<Process> routers;

    /** Compiles the program against the library below a prefix, and starts the routers. */
    ZenohRouters(Path prefix) {
        Path libraries = prefix.resolve("lib").toAbsolutePath();
        Process compiler = start(
                "cc",
                "-O2",
                "-pthread",
                "-o" + PROGRAM,
                "scripts/client-loads/zenoh/load.c",
                "-I" + prefix.resolve("include"),
                "-L" + libraries,
                "-Wl,-rpath," + libraries,
                "-lzenohc");
        if (compiler.onExit().join().exitValue() != 0) {
            throw new CliException(
                    CliException.FAILED, "cannot compile against " + prefix + "; it must have zenoh-c of version 1");
        }
        routers = List.of(router(endpoints.get(0)), router(endpoints.get(1), endpoints.get(0)));
    }

    /** Returns the first of the usual prefixes that has zenoh-c. */
    static Optional<Path> installed() {
        return Stream.of(System.getenv("CONDA_PREFIX"), "/usr/local", "/usr")
                .filter(Objects::nonNull)
                .map(Path::of)
                .filter(prefix -> Files.exists(prefix.resolve("include/zenoh.h")))
                .findFirst();
    }

    /** Publishes at the first router, and subscribes at the last of the given number. */
    Turn load(int nodes, int subscribers, int payloadBytes, int ratePerSecond, double warmUpS, double durationS) {
        List<Long> pids = routers.stream().limit(nodes).map(Process::pid).toList();
        ProcessUse before = ProcessUse.of(pids);
        JsonObject result = Servers.json(Stream.<Object>of(
                        PROGRAM,
                        "load",
                        endpoints.get(0),
                        endpoints.get(nodes - 1),
                        subscribers,
                        payloadBytes,
                        BenchPlan.defaultWindow(payloadBytes),
                        ratePerSecond,
                        warmUpS,
                        durationS)
                .map(String::valueOf)
                .toList());
        return new Turn(
                result.getDouble("received_per_second"),
                ProcessUse.of(pids).since(before).cpuSeconds() * 1e6 / result.getLong("received_with_warm_up"),
                result.getDouble("p50_us"),
                result.getDouble("p99_us"),
                result.getLong("lost"));
    }

    long firstPid() {
        return routers.get(0).pid();
    }

    @Override
    public void close() {
        routers.forEach(Process::destroy);
        routers.forEach(Servers::awaitEnd);
    }

    private static String endpoint() {
        return "tcp/127.0.0.1:" + FreePort.tcp();
    }

    private static Process router(String... endpoints) {
        Process router = start(Stream.concat(Stream.of(PROGRAM, "router"), Stream.of(endpoints))
                .toArray(String[]::new));
        try {
            if (router.getInputStream().read() < 0) {
                throw new CliException(CliException.UNREACHABLE, "no Zenoh router started at " + endpoints[0]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return router;
    }

    private static Process start(String... command) {
        try {
            return new ProcessBuilder(command).redirectError(Redirect.INHERIT).start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + command[0] + "; is it installed?", e);
        }
    }
}
