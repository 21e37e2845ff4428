package io.nexusd.launch;

import io.nexusd.bench.BenchCommand;
import io.nexusd.certs.CertsCommand;
import io.nexusd.cli.CliException;
import io.nexusd.cli.render.StandardOutput;
import io.nexusd.cli.shell.Cli;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.EffectiveConfig;
import io.nexusd.config.LoadResult;
import io.nexusd.model.Version;
import io.nexusd.storage.BackupCommand;
import io.nexusd.storage.BackupJobs;
import io.nexusd.storage.InspectCommand;
import io.nexusd.storage.RestoreCommand;
import io.nexusd.systemd.ServiceManager;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.transport.Transport;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Security;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entry point of the jar. Runs the daemon, or the command that the first argument names. */
public final class Main {
    public static final int FAILED = 1;
    public static final int USAGE = 2;

    private static final StandardOutput OUT = new StandardOutput();

    private Main() {}

    public static void main(String[] args) {
        prepare();
        String command = args.length == 0 ? "" : args[0];
        if (System.getenv("NOTIFY_SOCKET") == null) {
            disableNativeTransport();
        }
        String[] rest = args.length == 0 ? args : Arrays.copyOfRange(args, 1, args.length);
        switch (command) {
            case "demo" -> DemoCommand.run(rest);
            case DemoProcesses.COMMAND -> exit(DemoProcesses.serve(rest));
            case "bench" -> exit(BenchCommand.run(rest, System.out, System.err));
            case "certs" -> exit(CertsCommand.run(rest, System.out, System.err));
            case "cli" -> exit(Cli.run(rest, System.in, OUT, System.err, BackupJobs::open));
            case "backup" -> exit(BackupCommand.run(rest, System.out, System.err));
            case "restore" -> exit(RestoreCommand.run(rest, System.out, System.err));
            case "data" -> exit(InspectCommand.run(rest, System.out, System.err));
            case "acl" -> exit(AclCommand.run(rest, System.getenv(), System.out, System.err));
            case "token" -> exit(TokenCommand.run(rest, System.out, System.err));
            case "cds-train-cli" -> exit(CdsTraining.run(rest));
            case "cds-train-daemon" -> DaemonTraining.run(rest);
            case "cds-train-traffic" -> exit(TrafficTraining.run(rest));
            case "cds-train-resume" -> exit(ResumeTraining.run(rest));
            default -> daemon(args);
        }
    }

    /** Sets up the output and Netty, before any of its classes is loaded. */
    public static void prepare() {
        // Output is UTF-8 regardless of the locale.
        System.setOut(utf8(OUT));
        System.setErr(utf8(new FileOutputStream(FileDescriptor.err)));
        avoidClearingBuffers();
        avoidSearchForMachineId();
        avoidFlightRecorder();
        avoidLeakDetection();
        avoidEncryptionOfKeys();
        avoidCachingOfNames();
    }

    /** The addresses behind a name change with each restart of a pod, and the JVM would keep them for 30 s. */
    private static void avoidCachingOfNames() {
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    /**
     * Lets Netty allocate direct buffers without filling them with zeros. This needs a package of the JDK that the manifest of the jar
     * opens; if it is not open, the property has no effect. With large messages between nodes, it saves about 5% of the CPU time.
     */
    private static void avoidClearingBuffers() {
        System.setProperty("io.netty.tryReflectionSetAccessible", "true");
    }

    /**
     * Prevents Vert.x from loading Netty's native transport, which is in the jar only for notifications to the service manager.
     */
    public static void disableNativeTransport() {
        System.setProperty("io.netty.transport.noNative", "true");
    }

    /**
     * Gives Netty a random machine id for its channel ids, which are not used outside this process. Otherwise it would search all network
     * interfaces for a hardware address, and log a warning in a container without a network.
     */
    private static void avoidSearchForMachineId() {
        byte[] address = new byte[6];
        ThreadLocalRandom.current().nextBytes(address);
        System.setProperty("io.netty.machineId", HexFormat.ofDelimiter(":").formatHex(address));
    }

    /**
     * Keeps Netty from describing its buffers to Java Flight Recorder. Otherwise the first buffer starts a part of the recorder, which takes
     * some 200 ms. The option {@code -Dio.netty.jfr.enabled=true} turns the descriptions on.
     */
    static void avoidFlightRecorder() {
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
    }

    /**
     * Lets the JDK encrypt keys in key stores with one round of hashing instead of 10,000. Netty puts a key into such a store when it first uses
     * the TLS of the JDK, which takes half a second of CPU time. This program writes no key store to a file.
     */
    static void avoidEncryptionOfKeys() {
        System.getProperties().putIfAbsent("keystore.pkcs12.keyPbeIterationCount", "1");
    }

    /** Netty would record a stack trace for one buffer in 128. The option {@code -Dio.netty.leakDetection.level=simple} restores that. */
    private static void avoidLeakDetection() {
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
    }

    private static PrintStream utf8(OutputStream stream) {
        return new PrintStream(new BufferedOutputStream(stream), true, StandardCharsets.UTF_8);
    }

    /** Starts the daemon of this process. If it cannot start, the process ends. */
    static Future<Node> daemon(String[] args) {
        // Install the handlers first, since a stop may be requested during the start.
        Promise<Node> running = Promise.promise();
        ProcessSignals.handle(running);
        LoadResult result = ConfigLoader.parse(args, System.getenv(), Path.of(""));
        if (result instanceof LoadResult.ShowAndExit show) {
            System.out.print(show.stdout());
            System.err.print(show.stderr());
            exit(show.exitCode());
        } else if (result instanceof LoadResult.Loaded loaded) {
            run(loaded, running);
        }
        return running.future();
    }

    private static void run(LoadResult.Loaded loaded, Promise<Node> running) {
        EffectiveConfig config = loaded.config();
        Logging.configure(config.settings());
        Logger log = LoggerFactory.getLogger(Main.class);
        log.info(
                "starting version={} cluster={} name={} role={} config={} digest={}",
                Version.current(),
                config.settings().cluster().id(),
                config.settings().node().name(),
                config.settings().node().role().name().toLowerCase(Locale.ROOT),
                config.file().orElse("none"),
                config.digest());
        Reach.describe(config.settings()).forEach(log::info);
        DataNotes.log(log, config.settings(), config.isDataDirDefault());
        loaded.warnings().forEach(warning -> log.warn("config warning {}", warning));

        Thread.setDefaultUncaughtExceptionHandler(
                (thread, e) -> log.error("uncaught exception thread={}", thread.getName(), e));
        Node.start(
                        config,
                        Transport.NIO,
                        ServiceManager.of(
                                System.getenv(), ProcessHandle.current().pid()))
                .onSuccess(node -> {
                    running.complete(node);
                    node.onSettings(Logging::apply);
                    node.onLevel(Logging::setLevel);
                    HeapTrimmer.start(node::heldBytes);
                    log.info("started id={} took_ms={}", node.id(), uptimeMs());
                })
                .onFailure(e -> {
                    log.error(LogFields.FATAL, "cannot start: {}", e.getMessage());
                    exit(FAILED);
                });
    }

    /** Ends the process. If the command has succeeded but its output could not be written, the exit code is that of the failure. */
    public static void exit(int code) {
        System.out.flush();
        Optional<CliException> outputFailure = code == 0 ? OUT.failure() : Optional.empty();
        outputFailure
                .filter(failure -> failure.exitCode() != CliException.PIPE_CLOSED)
                .ifPresent(failure -> System.err.println("nexusd: " + failure.getMessage()));
        System.err.flush();
        Logging.finish();
        System.exit(outputFailure.map(CliException::exitCode).orElse(code));
    }

    private static long uptimeMs() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }
}
