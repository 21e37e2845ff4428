package io.nexusd.launch;

import io.nexusd.bus.Lifecycle.ListenerBound;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.EffectiveConfig;
import io.nexusd.config.LoadResult;
import io.nexusd.demo.Demo;
import io.nexusd.demo.DemoNode;
import io.nexusd.demo.LiveDemo;
import io.nexusd.transport.FileAccess;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The command {@code demo}. It provides the demo with daemons and ends the process with an exit code. */
public final class DemoCommand {
    public static final String USAGE = """
            Usage: nexusd demo [--quick | --secure | --stay]
            Starts three daemons in this process, on free ports of the loopback interface, and restarts one while messages
            flow. Then it kills a fourth that has waiting jobs, and finds and retries a failed job. It prints what arrived,
            needs no configuration and leaves no files.

              --quick    Leaves out the jobs.
              --secure   Uses TLS, certificates and access rules, which it creates in a temporary directory. In place of jobs, shows a call that
                         the rules forbid, and new certificates for all nodes while messages flow.
              --stay     Keeps the daemons running, with a little traffic, and prints the address of the web console. Ctrl-C stops
                         them.

            Exit codes: 0 all messages arrived, 1 some did not, 2 wrong usage.""";

    private DemoCommand() {}

    static void run(String[] args) {
        if (args.length > 0 && Set.of("-h", "--help").contains(args[0])) {
            System.out.println(USAGE);
            Main.exit(0);
        }
        boolean isSecure = args.length == 1 && args[0].equals("--secure");
        boolean isStaying = args.length == 1 && args[0].equals("--stay");
        boolean isQuick = args.length == 1 && args[0].equals("--quick");
        if (args.length > 0 && !isSecure && !isStaying && !isQuick) {
            System.err.println("nexusd demo: unexpected argument '" + args[args.length - 1] + "'; see --help");
            Main.exit(Main.USAGE);
        }
        // The failures that the demo causes would fill its output with warnings.
        logFrom(args.length == 0 ? "ERROR" : "WARN");
        Vertx vertx = Vertx.vertx(new VertxOptions().setFileSystemOptions(FileAccess.withoutCache()));
        if (isStaying) {
            stay(vertx);
            return;
        }
        Demo.run(
                        vertx,
                        DemoCommand::start,
                        isSecure ? Optional.of(files()) : Optional.empty(),
                        isSecure || isQuick ? Optional.empty() : Optional.of(new DemoProcesses()),
                        System.out)
                .onComplete(result -> {
                    if (result.failed()) {
                        System.err.println("nexusd demo: " + result.cause().getMessage());
                    }
                    Main.exit(result.succeeded() && result.result() ? 0 : Main.FAILED);
                });
    }

    static void logFrom(String level) {
        Logging.configure(load("--log-level", level).settings());
    }

    /** Runs until a signal. The first one stops the daemons and exits with 0; a second one ends the process at once. */
    private static void stay(Vertx vertx) {
        Promise<LiveDemo> running = Promise.promise();
        ProcessSignals.onStop(() -> {
            LiveDemo demo = running.future().result();
            if (demo == null) {
                Main.exit(0);
            } else {
                demo.stop().onComplete(stopped -> Main.exit(0));
            }
        });
        LiveDemo.start(vertx, DemoCommand::start, System.out)
                .onSuccess(running::complete)
                .onFailure(e -> {
                    System.err.println("nexusd demo: " + e.getMessage());
                    Main.exit(Main.FAILED);
                });
    }

    /** Creates the files of the secure demo, which are deleted when the process ends. */
    private static DemoFiles files() {
        try {
            DemoFiles files = new DemoFiles();
            Runtime.getRuntime().addShutdownHook(new Thread(files::delete, "demo-files"));
            System.out.println("Certificates and access rules are in " + files.directory() + " while the demo runs.");
            return files;
        } catch (IOException e) {
            System.err.println("nexusd demo: cannot create a temporary directory: " + e.getMessage());
            Main.exit(Main.FAILED);
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a daemon in this process that is configured by flags only. */
    public static Future<DemoNode> start(String... flags) {
        // Started on a separate thread, so that the node does not inherit a context of the clients' Vertx.
        Promise<DemoNode> started = Promise.promise();
        Thread thread = new Thread(
                () -> Node.start(load(flags))
                        .onSuccess(node -> started.complete(adapted(node)))
                        .onFailure(started::fail),
                "demo-node-start");
        thread.setUncaughtExceptionHandler((failed, e) -> started.fail(e));
        thread.start();
        return started.future();
    }

    private static DemoNode adapted(Node node) {
        return new DemoNode() {
            @Override
            public int appPort() {
                return node.listeners().get(ListenerRole.APP).port();
            }

            @Override
            public int meshPort() {
                return node.listeners().get(ListenerRole.MESH).port();
            }

            @Override
            public int adminPort() {
                ListenerBound admin = node.listeners().get(ListenerRole.ADMIN);
                return admin == null ? 0 : admin.port();
            }

            @Override
            public int renewedLinks() {
                return node.renewedLinks();
            }

            @Override
            public Future<Void> stop() {
                return node.stop();
            }
        };
    }

    /** Loads flags without the environment, and a configuration file only if a flag names it. */
    private static EffectiveConfig load(String... flags) {
        boolean hasFile = List.of(flags).contains("--config");
        LoadResult result = hasFile ? ConfigLoader.parse(flags, Map.of(), Path.of("")) : ConfigLoader.parseFlags(flags);
        if (result instanceof LoadResult.Loaded loaded) {
            return loaded.config();
        }
        throw new IllegalStateException("invalid configuration: " + result);
    }
}
