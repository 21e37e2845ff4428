package io.nexusd.measure.soak;

import io.nexusd.measure.Ledger;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Runs three daemons in the limits of a pod under mixed traffic, and restarts two of them in turn. Fails if an application misses a
 * confirmed message, if a daemon ends by itself, or if the memory of the daemon that stays is not flat.
 */
@Command(name = "nexusd-soak")
public final class Soak implements Callable<Integer> {
    private static final Duration SETTLE_LIMIT = Duration.ofSeconds(90);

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
            Waiting.holdsWithin(SETTLE_LIMIT, traffic::isSettled);
            traffic.readRetained();
            Waiting.holdsWithin(SETTLE_LIMIT, traffic::isSettled);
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
                Table.progress(
                        "%s and restarted in %.1f s",
                        isKill ? "pod 2 killed" : "pod 1 drained", Waiting.secondsSince(stoppedNs));
            }
        }
        return intervals - 1;
    }

    private void sample(int interval, MixedTraffic traffic) {
        TestDaemon staying = pods.get(0).daemon();
        Usage use = new Usage(staying.pid());
        double residentMb = use.residentBytes() / Usage.MB;
        double heapMb = staying.heapAfterCollection() / Usage.MB;
        resident.add(residentMb);
        heap.add(heapMb);
        Table.progress(
                "%,d s: pod 0 has %.1f MB resident, %.1f MB of heap, %.0f s of CPU; %,d confirmed, %,d not yet received",
                interval * intervalS,
                residentMb,
                heapMb,
                use.earlierCpuSeconds(),
                traffic.balances().stream().mapToLong(Ledger.Balance::confirmed).sum(),
                traffic.balances().stream().mapToLong(Ledger.Balance::lost).sum());
    }

    private boolean report(MixedTraffic traffic, int restarts) {
        String limits = pods.get(0).isLimitedByTheKernel() ? "of control groups" : "only told to the JVMs";
        Ledger.table(minutes + " minutes, " + restarts + " restarts, limits " + limits, traffic.balances())
                .print();
        Table memory = new Table("MB of pod 0, median of each quarter", "", "1", "2", "3", "4");
        memory.row(heap.row());
        memory.row(resident.row());
        memory.print();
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
