package io.nexusd.bench;

import io.nexusd.cli.CliException;
import io.nexusd.cli.SecurityOptions;
import io.nexusd.client.NexusdClient;
import io.nexusd.codec.Amounts;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Settings;
import io.nexusd.security.Secrets;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.connect.ClientOptions;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code bench}, with its options and exit codes. */
@Command(
        name = "nexusd bench",
        description = "Measures the throughput and latency of a running daemon, or between two nodes of a mesh.",
        sortOptions = false,
        usageHelpAutoWidth = true)
public final class BenchCommand implements Callable<Integer> {
    /** The default limit of a daemon. */
    private static final int MAX_PAYLOAD_BYTES = Settings.App.DEFAULT_MAX_PAYLOAD_BYTES;

    private static final int MAX_CLIENTS = 10_000;

    @Option(
            names = "--target",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:" + Settings.App.DEFAULT_PORT,
            description = "Node of the publishers. Default: ${DEFAULT-VALUE}.")
    private String target;

    @Option(
            names = "--target2",
            paramLabel = "HOST:PORT",
            description = "Node of the subscribers. Default: that of the publishers.")
    private String target2;

    @Option(
            names = "--mode",
            defaultValue = "stream",
            description =
                    "unary: one call for each message. stream: PublishStream. batch: PublishBatchStream, and batches"
                            + " for subscribers. Default: ${DEFAULT-VALUE}.")
    private BenchPlan.Mode mode;

    @Option(
            names = "--client",
            defaultValue = "raw",
            description =
                    "raw: the calls of --mode, made by the benchmark itself. java: the Java client for applications, which"
                            + " chooses calls and batches by itself. Default: ${DEFAULT-VALUE}.")
    private Client client;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            converter = Amounts.Bytes.class,
            defaultValue = "256",
            description = "Payload size, such as 256 or 64K; at least 16. Default: ${DEFAULT-VALUE}.")
    private int payloadBytes;

    @Option(
            names = "--publishers",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of publishers, each with its own connection. Default: ${DEFAULT-VALUE}.")
    private int publishers;

    @Option(
            names = "--subscribers",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of subscribers, each of which receives every message. 0 measures the responses only."
                    + " Default: ${DEFAULT-VALUE}.")
    private int subscribers;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Total rate of the publishers in messages per second, 0 for full speed. Latencies are measured from"
                            + " the time at which a message was due. Default: ${DEFAULT-VALUE}.")
    private long ratePerSecond;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = Amounts.Seconds.class,
            defaultValue = "10",
            description =
                    "Duration of the measurement: seconds, or a number with ms, s, m or h. Default: ${DEFAULT-VALUE}.")
    private double durationS;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = Amounts.Seconds.class,
            defaultValue = "3",
            description =
                    "Duration of the warm-up, which is not measured: seconds, or a number with ms, s, m or h. Default: ${DEFAULT-VALUE}.")
    private double warmUpS;

    @Option(
            names = "--window",
            paramLabel = "N",
            defaultValue = "0",
            description = "Maximum number of messages in flight. Default: 8192 or 16 MiB, whichever is less.")
    private int window;

    @Option(
            names = "--wait-for",
            defaultValue = "subscribers",
            description =
                    "subscribers: a message is in flight until all subscribers have received it, so none is dropped."
                            + " answers: until the daemon has responded, which it delays for slow subscribers within limits."
                            + " Default: ${DEFAULT-VALUE}.")
    private WaitFor waitFor;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            defaultValue = "64",
            description = "Mode unary: maximum number of open calls of each publisher. Default: ${DEFAULT-VALUE}.")
    private int callsInFlight;

    @Option(
            names = "--batch",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Mode batch: maximum number of messages in a batch. Default: 256 or 64 KiB, whichever is less.")
    private int batch;

    @Option(
            names = "--codec",
            defaultValue = "raw",
            description =
                    "raw: the client encodes messages itself, to use little CPU. protobuf: generated classes, as in"
                            + " applications. Default: ${DEFAULT-VALUE}.")
    private BenchPlan.Codec codec;

    @Option(
            names = "--pid",
            paramLabel = "PID",
            split = ",",
            description = "Processes on this host, separated by commas, whose CPU time and memory to report.")
    private List<Long> pids = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = Amounts.IntMillis.class,
            defaultValue = "5000",
            description =
                    "Time limit of connection attempts and responses: " + Amounts.TIME + " Default: ${DEFAULT-VALUE}.")
    private int timeoutMs;

    @Mixin
    private SecurityOptions security;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Option(
            names = {"-q", "--quiet"},
            description = "No progress on standard error.")
    private boolean quiet;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    private final PrintStream out;
    private final PrintStream err;

    /** The event that ends the flight of a message. */
    enum WaitFor {
        SUBSCRIBERS,
        ANSWERS
    }

    /** The clients that create the load. */
    enum Client {
        RAW,
        JAVA
    }

    private BenchCommand(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    /** Returns the model of the command, from which manual pages and completion scripts are generated. */
    public static CommandLine commandLine(PrintStream out, PrintStream err) {
        return new CommandLine(new BenchCommand(out, err));
    }

    /**
     * Runs the command.
     *
     * @return the exit code: 0 done, 1 messages were lost or the run failed, 2 usage, 3 unreachable, 4 denied, 5 timed out, 6
     *     rejected by the daemon
     */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        return commandLine(out, err)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .setParameterExceptionHandler((e, given) -> failed(CliException.USAGE, e.getMessage(), err))
                .setExecutionExceptionHandler((e, command, parsed) -> e instanceof CliException failure
                        ? failed(failure.exitCode(), failure.getMessage(), err)
                        : failed(CliException.FAILED, e.toString(), err))
                .execute(args);
    }

    @Override
    public Integer call() {
        BenchPlan plan = plan();
        try (BenchRun run = new BenchRun(plan)) {
            Result result = run.run(quiet ? progress -> {} : err::println);
            if (json) {
                out.println(Report.json(plan, result).encode());
            } else {
                Report.table(plan, result, out);
            }
            return exitCode(result);
        }
    }

    private int exitCode(Result result) {
        if (result.rejected() > 0) {
            return failed(CliException.REJECTED, result.rejected() + " messages were rejected by the daemon", err);
        }
        if (result.lost() != 0 || result.outOfOrder() > 0) {
            return failed(
                    CliException.FAILED,
                    result.lost() + " messages are unaccounted for, " + result.outOfOrder()
                            + " arrived out of order; nexusd_messages_dropped_total of the nodes counts messages dropped"
                            + " between them",
                    err);
        }
        return 0;
    }

    /** Returns the parameters that the options stand for. */
    BenchPlan plan() {
        checkRange("--size", payloadBytes, PayloadStamp.BYTES, MAX_PAYLOAD_BYTES);
        checkRange("--publishers", publishers, 1, MAX_CLIENTS);
        checkRange("--subscribers", subscribers, 0, MAX_CLIENTS);
        checkRange("--rate", ratePerSecond, 0, 10_000_000);
        checkRange("--duration", durationS, 0.1, 86_400);
        checkRange("--warm-up", warmUpS, 0, 86_400);
        checkRange("--window", window, 0, 1_000_000);
        checkRange("--in-flight", callsInFlight, 1, 10_000);
        checkRange("--batch", batch, 0, 10_000);
        checkRange("--timeout", timeoutMs, 1, 3_600_000);
        Endpoint publishTo = endpoint("--target", target);
        ClientOptions options = security.load(System.getenv(), err::println);
        return new BenchPlan(
                publishTo,
                target2 == null ? publishTo : endpoint("--target2", target2),
                options,
                client == Client.JAVA ? Optional.of(daemon -> connect(daemon, options)) : Optional.empty(),
                // The Java client sends and receives batches.
                client == Client.JAVA ? BenchPlan.Mode.BATCH : mode,
                codec,
                "bench/" + UUID.randomUUID().toString().substring(0, 8),
                payloadBytes,
                publishers,
                subscribers,
                ratePerSecond,
                callsInFlight,
                window == 0 ? BenchPlan.defaultWindow(payloadBytes) : window,
                batch,
                waitFor == WaitFor.SUBSCRIBERS && subscribers > 0,
                (int) (warmUpS * 1000),
                (int) (durationS * 1000),
                timeoutMs,
                pids);
    }

    private NexusdClient connect(Endpoint daemon, ClientOptions options) {
        return security.clients(System.getenv(), options)
                .apply(daemon.toString())
                .clientId("nexusd-bench")
                .timeout(Duration.ofMillis(timeoutMs))
                .connect();
    }

    private static Endpoint endpoint(String option, String text) {
        try {
            return Endpoint.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CliException(CliException.USAGE, option + ": " + e.getMessage());
        }
    }

    private static void checkRange(String option, double value, double min, double max) {
        if (value < min || value > max) {
            throw new CliException(
                    CliException.USAGE,
                    String.format(
                            Locale.ROOT,
                            "%s: %s is not between %s and %s",
                            option,
                            plain(value),
                            plain(min),
                            plain(max)));
        }
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? String.valueOf((long) value) : String.valueOf(value);
    }

    private static int failed(int code, String message, PrintStream err) {
        err.println("nexusd bench: " + SafeText.escaped(Secrets.hidden(String.valueOf(message))));
        return code;
    }
}
