package io.nexusd.measure.bridge;

import io.nexusd.measure.Harness;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Ledger;
import io.nexusd.measure.Median;
import io.nexusd.measure.Table;
import io.nexusd.measure.bridge.CrashRun.Victim;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Long runs of the bridge with engines of their own. Prints the figures of the documentation. */
@Command(name = "nexusd-bridge-measure")
public final class BridgeMeasure {
    private static final int LAG_S = 20;

    public static void main(String[] args) {
        Harness.run(List.of(BridgeMeasure.class), args);
    }

    /** The engines that can be measured. */
    enum Kind {
        NATS,
        KAFKA;

        StoringEngine start() throws Exception {
            Path directory = Launch.directory("engine");
            return this == NATS ? new NatsStore(directory) : new KafkaStore(directory);
        }
    }

    /** The options of all commands. */
    static final class Engines {
        @Option(names = "--engines", split = ",", defaultValue = "nats,kafka", description = "${DEFAULT-VALUE}.")
        List<Kind> kinds;

        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Show this help.")
        boolean help;
    }

    @Command(description = "Carries messages both ways while bridge, daemon and engine are killed at random moments.")
    int crash(
            @Mixin Engines engines,
            @Option(names = "--messages", defaultValue = "200000", description = "In each direction; ${DEFAULT-VALUE}.")
                    int messages,
            @Option(names = "--rounds", defaultValue = "20", description = "${DEFAULT-VALUE}.") int rounds,
            @Option(names = "--seed", description = "Repeats the disturbances of another run.") Long seed)
            throws Exception {
        long used = seed == null ? System.nanoTime() : seed;
        boolean isComplete = true;
        for (Kind kind : engines.kinds) {
            Table.progress("%s: %,d messages each way in %d rounds, seed %d", kind, messages, rounds, used);
            Random random = new Random(used);
            StoringEngine engine = kind.start();
            List<Victim> all = Victim.of(engine);
            try (CrashRun run = new CrashRun(engine, Launch.directory("bridge"), random, messages / rounds)) {
                for (int round = 0; round < rounds; round++) {
                    List<Victim> victims = new ArrayList<>();
                    for (int i = random.nextInt(3); i >= 0; i--) {
                        victims.add(all.get(random.nextInt(all.size())));
                    }
                    run.round(victims);
                    Table.progress("round %d, after %s: %s", round + 1, victims, run.ledgers());
                }
                List<Ledger.Balance> balances = List.of(run.outwards(), run.inwards());
                Ledger.table(kind + ", seed " + used + ", " + run.kills() + " processes killed", balances)
                        .print();
                isComplete &= balances.stream().allMatch(balance -> balance.lost() == 0);
            }
        }
        return isComplete ? 0 : 1;
    }

    @Command(
            description =
                    "Writes to an engine in turns, with its own client, and over a daemon and the bridge. Prints rates and lag.")
    int throughput(
            @Mixin Engines engines,
            @Option(names = "--messages", defaultValue = "500000", description = "In each turn; ${DEFAULT-VALUE}.")
                    int messages,
            @Option(names = "--size", defaultValue = "256", description = "Payload bytes; ${DEFAULT-VALUE}.") int size,
            @Option(names = "--rounds", defaultValue = "7", description = "That count; ${DEFAULT-VALUE}.") int rounds,
            @Option(
                            names = "--warm-up",
                            defaultValue = "8",
                            description = "Rounds before them, in which the JVM compiles; ${DEFAULT-VALUE}.")
                    int warmUp,
            @Option(
                            names = "--java-options",
                            split = " ",
                            defaultValue = "-Xmx512m",
                            description = "Of the bridge; ${DEFAULT-VALUE}.")
                    String[] javaOptions,
            @Option(names = "--route", defaultValue = "", description = "A further key of the route, as NAME: VALUE.")
                    String option,
            @Option(names = "--headers", description = "The engine's own client writes the headers of the bridge too.")
                    boolean withHeaders,
            @Option(
                            names = "--cpu-each",
                            defaultValue = "0",
                            description =
                                    "Thousandths of a processor for each process after the warm-up, as if it had one"
                                            + " of its own. Needs root. 0: no limit. ${DEFAULT-VALUE}.")
                    int cpuMillis,
            @Option(
                            names = "--rate",
                            defaultValue = "1000",
                            description = "Messages per second for the lag; ${DEFAULT-VALUE}.")
                    int rate)
            throws Exception {
        byte[] payload = new byte[size];
        new Random(1).nextBytes(payload);
        for (Kind kind : engines.kinds) {
            try (Throughput run =
                    new Throughput(new SinkRoute(kind.start(), "throughput", option, javaOptions), withHeaders)) {
                Table table = new Table(
                        kind + ", rounds",
                        "",
                        "own client, messages/s",
                        "bridge",
                        "ratio",
                        "CPU µs a message: own client and engine",
                        "everything with the bridge",
                        "the daemon",
                        "the bridge",
                        "its busiest thread",
                        "which is");
                double[] ratios = new double[warmUp + rounds];
                for (int round = 0; round < ratios.length; round++) {
                    if (round == warmUp && cpuMillis > 0) {
                        run.limitEach(cpuMillis);
                    }
                    Throughput.Round result = run.round(messages, payload);
                    ratios[round] = result.ratio();
                    table.row(
                            round < warmUp ? "warm-up" : "",
                            result.direct(),
                            result.bridged(),
                            result.ratio(),
                            result.directUs(),
                            result.bridgedUs(),
                            result.daemonUs(),
                            result.bridgeUs(),
                            result.busiestUs(),
                            result.busiest());
                }
                table.print();
                Lag direct = run.directLag(rate * LAG_S, rate, payload);
                Lag bridged = run.bridgedLag(rate * LAG_S, rate, payload);
                Table result = new Table(
                        kind.toString(),
                        "ratio of the rates",
                        "stored after, ms at " + rate + "/s: own client",
                        "p99",
                        "bridge",
                        "p99");
                result.row(
                        Median.withRange(Arrays.copyOfRange(ratios, warmUp, ratios.length)),
                        direct.medianMs(),
                        direct.p99Ms(),
                        bridged.medianMs(),
                        bridged.p99Ms());
                result.print();
            }
        }
        return 0;
    }

    @Command(description = "Publishes while the engine is not available, and prints the memory that is in use.")
    int outage(
            @Mixin Engines engines,
            @Option(names = "--rate", defaultValue = "5000", description = "Messages per second; ${DEFAULT-VALUE}.")
                    int rate,
            @Option(names = "--size", defaultValue = "256", description = "Payload bytes; ${DEFAULT-VALUE}.") int size,
            @Option(names = "--seconds", defaultValue = "60", description = "Of the outage; ${DEFAULT-VALUE}.")
                    int seconds)
            throws Exception {
        for (Kind kind : engines.kinds) {
            try (SinkRoute route = new SinkRoute(kind.start(), "outage", "", "-Xmx512m")) {
                Outage.run(kind.toString(), route, rate, size, seconds, Math.max(1, seconds / 6));
            }
        }
        return 0;
    }
}
