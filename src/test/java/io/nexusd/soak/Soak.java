package io.nexusd.soak;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.nexusd.bench.ProcessUse;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Runs three daemons in the limits of a pod under mixed traffic, and restarts two of them in turn. Fails if an application misses a
 * confirmed message, if a daemon ends by itself, or if the memory of the daemon that stays is not flat.
 */
@Command(name = "nexusd-soak", sortOptions = false, usageHelpAutoWidth = true, mixinStandardHelpOptions = true)
public final class Soak implements Callable<Integer> {
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(90);
    private static final double MB = 1e6;

    @Spec
    private CommandSpec command;

    @Option(names = "--minutes", defaultValue = "60", description = "${DEFAULT-VALUE}.")
    private int minutes;

    @Option(
            names = "--restart-every",
            defaultValue = "150",
            description = "Seconds between restarts, and between samples of memory; ${DEFAULT-VALUE}.")
    private int intervalS;

    @Option(
            names = "--rate",
            defaultValue = "200",
            description = "Plain messages a second of each of two publishers; ${DEFAULT-VALUE}.")
    private int ratePerSecond;

    @Option(names = "--first-port", defaultValue = "7600", description = "Of twelve ports; ${DEFAULT-VALUE}.")
    private int firstPort;

    private final List<Pod> pods = new ArrayList<>();
    private final MemoryTrend heap = new MemoryTrend("heap after a collection");
    private final MemoryTrend resident = new MemoryTrend("resident");

    /** Prints Markdown to standard output and progress to standard error. */
    public static void main(String[] args) {
        ((Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)).setLevel(Level.ERROR);
        System.exit(new CommandLine(new Soak()).execute(args));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (intervalS < 1 || minutes * 60 / intervalS < MemoryTrend.MIN_SAMPLES) {
            throw new ParameterException(
                    command.commandLine(),
                    "--minutes " + minutes + " must hold " + MemoryTrend.MIN_SAMPLES + " intervals of " + intervalS
                            + " s; raise it or lower --restart-every");
        }
        for (int i = 0; i < Pod.COUNT; i++) {
            pods.add(new Pod(i, firstPort));
            // Also after a signal.
            Runtime.getRuntime().addShutdownHook(new Thread(pods.get(i)::close));
        }
        pods.forEach(pod -> pod.daemon().awaitReady());
        MeshState.awaitFull(SETTLE_LIMIT, pods.stream().map(Pod::daemon).toList());
        try (MixedTraffic traffic = new MixedTraffic(pods, ratePerSecond)) {
            int restarts = disturb(traffic);
            traffic.stopPublishing();
            settle(traffic);
            traffic.readRetained();
            settle(traffic);
            return report(traffic, restarts) ? 0 : 1;
        }
    }

    /** Returns the number of restarts. */
    private int disturb(MixedTraffic traffic) throws InterruptedException {
        long startNs = System.nanoTime();
        int intervals = minutes * 60 / intervalS;
        for (int i = 1; i <= intervals; i++) {
            TimeUnit.NANOSECONDS.sleep(startNs + TimeUnit.SECONDS.toNanos((long) i * intervalS) - System.nanoTime());
            for (Pod pod : pods) {
                if (!pod.daemon().isAlive()) {
                    throw new IllegalStateException(
                            "a daemon has ended by itself; see " + pod.daemon().log());
                }
            }
            sample(i, traffic);
            if (i < intervals) {
                boolean isKill = i % 2 == 0;
                long stoppedNs = System.nanoTime();
                pods.get(isKill ? 2 : 1).restart(isKill);
                System.err.printf(
                        Locale.ROOT,
                        "%s and restarted in %.1f s%n",
                        isKill ? "pod 2 killed" : "pod 1 drained",
                        (System.nanoTime() - stoppedNs) / 1e9);
            }
        }
        return intervals - 1;
    }

    private void sample(int interval, MixedTraffic traffic) {
        TestDaemon staying = pods.get(0).daemon();
        ProcessUse use = ProcessUse.of(List.of(staying.pid()));
        double heapMb = staying.heapAfterCollection() / MB;
        resident.add(use.residentBytes() / MB);
        heap.add(heapMb);
        System.err.printf(
                Locale.ROOT,
                "%,d s: pod 0 has %.1f MB resident, %.1f MB of heap, %.0f s of CPU; %,d confirmed, %,d not yet received%n",
                interval * intervalS,
                use.residentBytes() / MB,
                heapMb,
                use.cpuSeconds(),
                traffic.balances().stream().mapToLong(Ledger.Balance::confirmed).sum(),
                traffic.balances().stream().mapToLong(Ledger.Balance::lost).sum());
    }

    private static void settle(MixedTraffic traffic) throws InterruptedException {
        long deadlineNs = System.nanoTime() + SETTLE_LIMIT.toNanos();
        while (!traffic.isSettled() && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(100);
        }
    }

    private boolean report(MixedTraffic traffic, int restarts) {
        System.out.printf(
                "%d minutes, %d restarts, limits %s.%n%n",
                minutes, restarts, pods.get(0).isLimitedByTheKernel() ? "of control groups" : "only told to the JVMs");
        System.out.printf("%s%n|---|---:|---:|---:|---:|---:|%n", Ledger.Balance.HEAD);
        traffic.balances().forEach(balance -> System.out.println(balance.row()));
        System.out.printf("%n| MB of pod 0, median of quarter | 1 | 2 | 3 | 4 |%n|---|---:|---:|---:|---:|%n");
        System.out.printf("%s%n%s%n%n", heap.row(), resident.row());
        List<String> failures = new ArrayList<>();
        traffic.balances().stream()
                .filter(balance -> !balance.isKept())
                .forEach(balance -> failures.add("the promise was broken for \"" + balance.name() + "\""));
        if (!traffic.isSettled()) {
            failures.add("messages or results are outstanding");
        }
        if (!heap.isFlat() || !resident.isFlat()) {
            failures.add("memory is not flat");
        }
        System.out.println(failures.isEmpty() ? "Passed." : "Failed: " + String.join("; ", failures) + ".");
        return failures.isEmpty();
    }
}
