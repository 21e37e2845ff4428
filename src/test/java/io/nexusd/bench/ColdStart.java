package io.nexusd.bench;

import io.nexusd.bench.ColdServer.Kind;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.Median;
import io.nexusd.testkit.Pause;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures servers that have just been started: time and CPU until they are ready, and messages and CPU in each second of full load after that.
 * The client is warm: it runs in this process, under load from another server before the first round. In each round the candidates are started one
 * after the other. Prints Markdown tables to standard output and progress to standard error.
 */
@Command(
        name = "nexusd-compare --cold",
        sortOptions = false,
        usageHelpAutoWidth = true,
        mixinStandardHelpOptions = true)
public final class ColdStart implements Runnable {
    private static final int FIRST_SECONDS = 5;
    private static final double NEARLY = 0.9;

    @Option(names = "--cold", required = true, description = "Measure servers that have just been started.")
    private boolean isCold;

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
    private List<Path> javaHomes = List.of(Path.of(System.getProperty("java.home")));

    @Option(
            names = "--java-options",
            description = "Additional options of the daemons' JVM; with several of these, each is tried in turn.")
    private List<String> javaOptions = List.of("");

    @Option(names = "--mesh", description = "Start two daemons, publish at the first one and subscribe at the second.")
    private boolean isMesh;

    @Option(names = "--jar", defaultValue = "target/nexusd.jar", description = "${DEFAULT-VALUE}.")
    private Path jar;

    private final Map<Candidate, List<Run>> runs = new LinkedHashMap<>();

    private record Candidate(Kind kind, Path javaHome, String javaOptions) {
        @Override
        public String toString() {
            String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
            return kind.isNats()
                    ? name
                    : name + ", " + javaHome.getFileName() + (javaOptions.isEmpty() ? "" : ", " + javaOptions);
        }
    }

    /** Figures of one second. */
    private record Second(double perSecond, double cpuSeconds) {}

    private record Run(
            double readyS,
            double readyCpuS,
            long idleBytes,
            long loadedBytes,
            long missing,
            List<Second> seconds,
            List<Second> afterPause) {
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

    /** Runs the measurement. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new ColdStart()).setExpandAtFiles(false).execute(args));
    }

    @Override
    public void run() {
        List<Candidate> all = new ArrayList<>();
        for (String name : candidates) {
            Kind kind = Kind.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
            if (kind.isNats()) {
                all.add(new Candidate(kind, javaHomes.get(0), ""));
            } else {
                javaHomes.forEach(home -> javaOptions.forEach(options -> all.add(new Candidate(kind, home, options))));
            }
        }
        if (settleS > 0) {
            all.stream().filter(one -> one.kind().isNats()).findFirst().ifPresent(one -> measure(one, settleS));
            all.stream().filter(one -> !one.kind().isNats()).findFirst().ifPresent(one -> measure(one, settleS));
        }
        for (int round = 1; round <= rounds; round++) {
            for (Candidate one : all) {
                Run run = measure(one, durationS);
                runs.computeIfAbsent(one, c -> new ArrayList<>()).add(run);
                System.err.printf(
                        Locale.ROOT,
                        "round %d  %-28s ready %.2f s (CPU %.2f s)  first %d s %,.0f/s  warm %,.0f/s  from second %.0f on  missing %d%n",
                        round,
                        one,
                        run.readyS(),
                        run.readyCpuS(),
                        FIRST_SECONDS,
                        run.mean(0, FIRST_SECONDS),
                        run.warm(),
                        run.secondsToWarm(),
                        run.missing());
            }
        }
        print(System.out);
    }

    private Run measure(Candidate one, int seconds) {
        int[] meshPorts = {FreePort.tcp(), FreePort.tcp()};
        String peers = isMesh && !one.kind().isNats() ? "127.0.0.1:" + meshPorts[0] + ",127.0.0.1:" + meshPorts[1] : "";
        try (ColdServer server =
                        new ColdServer(one.kind(), jar, one.javaHome(), one.javaOptions(), meshPorts[0], peers);
                ColdServer second = !peers.isEmpty()
                        ? new ColdServer(one.kind(), jar, one.javaHome(), one.javaOptions(), meshPorts[1], peers)
                        : null) {
            Pause.seconds(idleS);
            List<Second> figures = new ArrayList<>();
            Result result = load(server, second == null ? server : second, seconds, figures);
            long loadedBytes = ProcessUse.of(List.of(server.pid())).residentBytes();
            List<Second> afterPause = new ArrayList<>();
            if (pauseS > 0) {
                Pause.seconds(pauseS);
                load(server, second == null ? server : second, 2 * FIRST_SECONDS, afterPause);
            }
            return new Run(
                    server.readyS(),
                    server.atReady().cpuSeconds(),
                    server.atReady().residentBytes(),
                    loadedBytes,
                    result.lost() + result.dropped(),
                    figures,
                    afterPause);
        }
    }

    private Result load(ColdServer publishTo, ColdServer subscribeAt, int seconds, List<Second> figures) {
        List<Long> pids = List.of(publishTo.pid());
        double[] cpuBefore = {ProcessUse.of(pids).cpuSeconds()};
        return load(publishTo, subscribeAt, seconds, progress -> {
            if (progress instanceof Phases.Progress.Second now) {
                double cpu = ProcessUse.of(pids).cpuSeconds();
                figures.add(new Second(now.receivedPerSecond(), cpu - cpuBefore[0]));
                cpuBefore[0] = cpu;
            }
        });
    }

    private Result load(ColdServer publishTo, ColdServer subscribeAt, int seconds, Consumer<Phases.Progress> progress) {
        List<String> options = new ArrayList<>(List.of(
                "--target", publishTo.address(),
                "--target2", subscribeAt.address(),
                "--size", String.valueOf(payloadBytes),
                "--warm-up", "0",
                "--duration", String.valueOf(seconds)));
        if (subscribeAt != publishTo) {
            // Only the answers of the first daemon limit the publisher, as in an application.
            options.addAll(List.of("--wait-for", "answers"));
        }
        return InProcessLoad.run(options, progress);
    }

    private void print(PrintStream out) {
        out.println(
                "| | ready s | CPU s to ready | MiB idle, loaded | messages/s in the first 5 s | seconds 6 to 10 | warm"
                        + " | first 5 s of warm | seconds to 90% | CPU s a million, first 5 s, warm | lost, dropped |");
        out.println("|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|---:|");
        runs.forEach((one, of) -> out.printf(
                Locale.ROOT,
                "| %s | %.2f | %.2f | %.0f, %.0f | %,.0f | %,.0f | %,.0f | %.0f%% | %.0f | %.2f, %.2f | %d |%n",
                one,
                Median.of(of, Run::readyS),
                Median.of(of, Run::readyCpuS),
                Median.of(of, run -> run.idleBytes() / 1048576.0),
                Median.of(of, run -> run.loadedBytes() / 1048576.0),
                Median.of(of, run -> run.mean(0, FIRST_SECONDS)),
                Median.of(of, run -> run.mean(FIRST_SECONDS, 2 * FIRST_SECONDS)),
                Median.of(of, Run::warm),
                Median.of(of, run -> 100 * run.mean(0, FIRST_SECONDS) / run.warm()),
                Median.of(of, Run::secondsToWarm),
                Median.of(of, run -> run.cpuPerMillion(0, FIRST_SECONDS)),
                Median.of(of, run -> run.cpuPerMillion(durationS - FIRST_SECONDS, durationS)),
                of.stream().mapToLong(Run::missing).sum()));
        if (pauseS > 0) {
            out.printf("%nMessages per second in the first %d s after a pause of %d s:%n%n", FIRST_SECONDS, pauseS);
            runs.forEach((one, of) -> out.printf(
                    Locale.ROOT, "- %s: %,.0f%n", one, Median.of(of, run -> mean(run.afterPause(), 0, FIRST_SECONDS))));
        }
        out.printf("%nMessages per second (thousands) in each second, medians:%n%n");
        runs.forEach((one, of) -> {
            StringBuilder line = new StringBuilder("- " + one + ":");
            int shown = of.stream().mapToInt(run -> run.seconds().size()).min().orElse(0);
            for (int i = 0; i < shown; i++) {
                int second = i;
                line.append(String.format(
                        Locale.ROOT,
                        " %.0f",
                        Median.of(of, run -> run.seconds().get(second).perSecond() / 1000)));
            }
            out.println(line);
        });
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
