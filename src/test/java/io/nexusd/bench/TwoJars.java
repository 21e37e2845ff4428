package io.nexusd.bench;

import io.nexusd.bench.ColdServer.Kind;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.Median;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares two versions of the daemon. Two nodes of each run throughout, and one client in this process loads them in many short turns, so
 * that other activity on the machine affects both alike. Prints a Markdown table to standard output.
 */
@Command(
        name = "nexusd-compare --against",
        sortOptions = false,
        usageHelpAutoWidth = true,
        mixinStandardHelpOptions = true)
public final class TwoJars implements Runnable {
    private static final double WARM_UP_S = 0.2;

    @Option(names = "--against", required = true, description = "The jar of the other version.")
    private Path against;

    @Option(names = "--jar", defaultValue = "target/nexusd.jar", description = "${DEFAULT-VALUE}.")
    private Path jar;

    @Option(
            names = "--cases",
            split = ",",
            defaultValue = "BATCH,STREAM,BATCH_4_KIB,ONE_TO_EIGHT,CROSS_NODE,UNARY",
            description = "${DEFAULT-VALUE}.")
    private List<Case> cases;

    @Option(names = "--rounds", defaultValue = "15", description = "Turns of each jar in each case; ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--settle",
            defaultValue = "15",
            description = "Further turns before, which do not count; ${DEFAULT-VALUE}.")
    private int settleRounds;

    @Option(names = "--duration", defaultValue = "1", description = "Measured seconds of each turn; ${DEFAULT-VALUE}.")
    private double durationS;

    @Option(names = "--java-options", defaultValue = "-Xmx512m", description = "Of the daemons; ${DEFAULT-VALUE}.")
    private String javaOptions;

    private enum Case {
        BATCH("--mode batch"),
        STREAM("--mode stream"),
        BATCH_4_KIB("--mode batch --size 4096"),
        ONE_TO_EIGHT("--mode batch --subscribers 8"),
        CROSS_NODE("--mode batch"),
        UNARY("--mode unary");

        private final String benchOptions;

        Case(String benchOptions) {
            this.benchOptions = benchOptions;
        }
    }

    private record Round(Result own, Result other) {}

    /** Runs the comparison. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new TwoJars())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public void run() {
        int ownPort = FreePort.tcp();
        int otherPort = FreePort.tcp();
        try (ColdServer own = start(jar, ownPort, "");
                ColdServer ownPeer = start(jar, FreePort.tcp(), "127.0.0.1:" + ownPort);
                ColdServer other = start(against, otherPort, "");
                ColdServer otherPeer = start(against, FreePort.tcp(), "127.0.0.1:" + otherPort)) {
            System.out.println(
                    "| | messages/s | against the other jar | CPU s a million | against the other jar | lost, dropped |");
            System.out.println("|---|---:|---|---:|---|---:|");
            for (Case each : cases) {
                print(
                        each,
                        each == Case.CROSS_NODE
                                ? compare(each, List.of(own, ownPeer), List.of(other, otherPeer))
                                : compare(each, List.of(own), List.of(other)));
            }
        }
    }

    private ColdServer start(Path version, int meshPort, String peers) {
        return new ColdServer(
                Kind.JAR, version, Path.of(System.getProperty("java.home")), javaOptions, meshPort, peers);
    }

    private List<Round> compare(Case each, List<ColdServer> own, List<ColdServer> other) {
        List<Round> all = new ArrayList<>();
        for (int round = 0; round < settleRounds + rounds; round++) {
            all.add(new Round(load(each, own), load(each, other)));
        }
        return all.subList(settleRounds, all.size());
    }

    /** Publishes at the first node and subscribes at the last. */
    private Result load(Case each, List<ColdServer> nodes) {
        List<String> options = new ArrayList<>(List.of(each.benchOptions.split(" ", -1)));
        options.addAll(List.of(
                "--target", nodes.get(0).address(),
                "--target2", nodes.get(nodes.size() - 1).address(),
                "--pid", nodes.stream().map(node -> String.valueOf(node.pid())).collect(Collectors.joining(",")),
                "--warm-up", String.valueOf(WARM_UP_S),
                "--duration", String.valueOf(durationS)));
        return InProcessLoad.run(options, progress -> {});
    }

    private static void print(Case each, List<Round> rounds) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %,.0f | %s | %.2f | %s | %d |%n",
                each.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                Median.of(rounds, round -> round.own().receivedPerSecond()),
                ratio(rounds, Result::receivedPerSecond),
                Median.of(rounds, round -> cpuPerMillion(round.own())),
                ratio(rounds, TwoJars::cpuPerMillion),
                rounds.stream()
                        .map(Round::own)
                        .mapToLong(own -> own.lost() + own.dropped())
                        .sum());
    }

    private static String ratio(List<Round> rounds, ToDoubleFunction<Result> figure) {
        return Median.withRange(rounds.stream()
                .mapToDouble(round -> figure.applyAsDouble(round.own()) / figure.applyAsDouble(round.other()))
                .toArray());
    }

    private static double cpuPerMillion(Result result) {
        return result.servers().orElseThrow().cpuSeconds() * 1e6 / result.received();
    }
}
