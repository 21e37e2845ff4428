package io.nexusd.measure.compare;

import io.nexusd.bench.Loads;
import io.nexusd.measure.Launch;
import io.nexusd.measure.Table;
import io.nexusd.measure.Turns;
import io.nexusd.measure.Usage;
import io.nexusd.testkit.Pause;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures servers that have just been started: time and CPU until they are ready, and messages and CPU in each second of full load after that.
 * The client is warm: it runs in this process, under load from another server before the first round. In each round the candidates are started one
 * after the other.
 */
@Command(name = "nexusd-compare --cold")
public final class ColdStart implements Runnable {
    private static final int FIRST_SECONDS = 5;
    private static final double NEARLY = 0.9;

    @Option(names = "--cold", required = true, description = "Measure servers that have just been started.")
    boolean isSelected;

    @Option(names = "--rounds", defaultValue = "5", description = "Each starts every candidate once; ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--duration",
            defaultValue = "60",
            description = "Seconds of load after each start; ${DEFAULT-VALUE}.")
    private int durationS;

    @Option(
            names = "--settle",
            defaultValue = "20",
            description = "Seconds in which the client warms up; ${DEFAULT-VALUE}.")
    private int settleS;

    @Option(
            names = "--pause",
            defaultValue = "0",
            description = "Seconds without load after which the load continues for 10 s; 0: none. ${DEFAULT-VALUE}.")
    private int pauseS;

    @Option(
            names = "--idle",
            defaultValue = "0",
            description = "Seconds between the start of a server and the load; ${DEFAULT-VALUE}.")
    private int idleS;

    @Option(names = "--size", defaultValue = "256", description = "Payload bytes; ${DEFAULT-VALUE}.")
    private int payloadBytes;

    @Option(
            names = "--candidates",
            split = ",",
            defaultValue = "nats,jar,bin,nats-pod,pod",
            description = "${DEFAULT-VALUE}. pod is bin/nexusd with half a CPU and 512 MiB, which needs root.")
    private List<String> candidates;

    @Option(
            names = "--java-homes",
            split = ",",
            description = "Java installations, with each of which the daemons run in turn; the current one.")
    private List<Path> javaHomes = List.of(Launch.JAVA_HOME);

    @Option(
            names = "--java-options",
            description = "Additional options of the daemons' JVM; with several of these, each is tried in turn.")
    private List<String> javaOptions = List.of("");

    @Option(names = "--mesh", description = "Start two daemons, publish at the first one and subscribe at the second.")
    private boolean isMesh;

    @Option(names = "--jar", defaultValue = "target/nexusd.jar", description = "${DEFAULT-VALUE}.")
    private Path jar;

    /** Figures of one second. */
    private record Second(double perSecond, double cpuSeconds) {}

    private record Run(
            Servers.Start start, long loadedBytes, long missing, List<Second> seconds, List<Second> afterPause) {
        /** The rate of the last seconds. */
        double warm() {
            return mean(seconds.size() - FIRST_SECONDS, seconds.size());
        }

        double mean(int from, int to) {
            return ColdStart.mean(seconds, from, to);
        }

        /** The second from which on the rate is nearly that of the end. */
        double secondsToWarm() {
            for (int i = 0; i < seconds.size(); i++) {
                if (mean(i, i + FIRST_SECONDS) >= NEARLY * warm()) {
                    return i;
                }
            }
            return seconds.size();
        }

        double cpuPerMillion(int from, int to) {
            List<Second> part = part(seconds, from, to);
            return part.stream().mapToDouble(Second::cpuSeconds).sum()
                    * 1e6
                    / part.stream().mapToDouble(Second::perSecond).sum();
        }
    }

    @Override
    public void run() {
        List<Servers.Setup> all = new ArrayList<>();
        for (String name : candidates) {
            Servers.Kind kind =
                    Servers.Kind.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
            if (kind.isNats()) {
                all.add(new Servers.Setup(kind, jar, ""));
            } else {
                javaHomes.forEach(
                        home -> javaOptions.forEach(options -> all.add(new Servers.Setup(kind, jar, home, options))));
            }
        }
        if (settleS > 0) {
            all.stream().filter(one -> one.kind().isNats()).findFirst().ifPresent(one -> measure(one, settleS));
            all.stream().filter(one -> !one.kind().isNats()).findFirst().ifPresent(one -> measure(one, settleS));
        }
        Turns<Servers.Setup, Run> runs = Turns.take(all, 0, rounds, one -> measure(one, durationS));
        printStarts(all, runs);
        printSeconds(all, runs);
    }

    private Run measure(Servers.Setup one, int seconds) {
        int nodes = isMesh && !one.kind().isNats() ? 2 : 1;
        try (Servers servers = one.start(nodes)) {
            Pause.seconds(idleS);
            List<Second> figures = new ArrayList<>();
            Turn turn = load(servers, nodes, seconds, figures);
            long loadedBytes = servers.firstResidentBytes();
            List<Second> afterPause = new ArrayList<>();
            if (pauseS > 0) {
                Pause.seconds(pauseS);
                load(servers, nodes, 2 * FIRST_SECONDS, afterPause);
            }
            Table.progress("%-28s ready %.2f s %s", one, servers.firstStart().seconds(), turn);
            return new Run(servers.firstStart(), loadedBytes, turn.missing(), figures, afterPause);
        }
    }

    private Turn load(Servers servers, int nodes, int seconds, List<Second> figures) {
        List<String> options = servers.options(nodes, 0, seconds, "--size=" + payloadBytes);
        if (nodes > 1) {
            // Only the answers of the first daemon limit the publisher, as in an application.
            options.add("--wait-for=answers");
        }
        Usage usage = new Usage(servers.first().pid());
        return new Turn(Loads.run(servers.isNats() ? "nats" : "bench", options, perSecond -> {
            double earlierS = figures.stream().mapToDouble(Second::cpuSeconds).sum();
            figures.add(new Second(perSecond, usage.cpuSeconds() - earlierS));
        }));
    }

    private void printStarts(List<Servers.Setup> all, Turns<Servers.Setup, Run> runs) {
        Table table = new Table(
                "Cold starts",
                "",
                "ready s",
                "CPU s to ready",
                "MiB idle",
                "loaded",
                "messages/s in the first 5 s",
                "seconds 6 to 10",
                "warm",
                "first 5 s, % of warm",
                "seconds to 90%",
                "CPU s a million: first 5 s",
                "warm",
                "lost or dropped");
        all.forEach(one -> table.row(
                one,
                runs.median(one, run -> run.start().seconds()),
                runs.median(one, run -> run.start().cpuSeconds()),
                runs.median(one, run -> run.start().residentBytes() / Usage.MIB),
                runs.median(one, run -> run.loadedBytes() / Usage.MIB),
                runs.median(one, run -> run.mean(0, FIRST_SECONDS)),
                runs.median(one, run -> run.mean(FIRST_SECONDS, 2 * FIRST_SECONDS)),
                runs.median(one, Run::warm),
                runs.median(one, run -> 100 * run.mean(0, FIRST_SECONDS) / run.warm()),
                Math.round(runs.median(one, Run::secondsToWarm)),
                runs.median(one, run -> run.cpuPerMillion(0, FIRST_SECONDS)),
                runs.median(one, run -> run.cpuPerMillion(durationS - FIRST_SECONDS, durationS)),
                runs.sum(one, Run::missing)));
        table.print();
        if (pauseS > 0) {
            Table paused = new Table("After a pause of " + pauseS + " s", "", "messages/s in the first 5 s");
            all.forEach(one -> paused.row(one, runs.median(one, run -> mean(run.afterPause(), 0, FIRST_SECONDS))));
            paused.print();
        }
    }

    private static void printSeconds(List<Servers.Setup> all, Turns<Servers.Setup, Run> runs) {
        Table table = new Table("Each second", "", "thousands of messages");
        for (Servers.Setup one : all) {
            int shown = runs.of(one).stream()
                    .mapToInt(run -> run.seconds().size())
                    .min()
                    .orElse(0);
            table.row(
                    one,
                    IntStream.range(0, shown)
                            .mapToObj(second ->
                                    Table.format("%.0f", runs.median(one, run -> run.mean(second, second + 1)) / 1000))
                            .collect(Collectors.joining(" ")));
        }
        table.print();
    }

    private static double mean(List<Second> seconds, int from, int to) {
        return part(seconds, from, to).stream()
                .mapToDouble(Second::perSecond)
                .average()
                .orElse(Double.NaN);
    }

    /** The seconds of a range, as far as they exist. */
    private static List<Second> part(List<Second> seconds, int from, int to) {
        int first = Math.min(Math.max(0, from), seconds.size());
        return seconds.subList(first, Math.min(Math.max(first, to), seconds.size()));
    }
}
