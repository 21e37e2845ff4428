package io.nexusd.measure;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.k8s.PodMeasurements;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.TestDaemon;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the figures that the documentation promises: spread of interest, usage of an idle daemon, start time of pods. Tests do
 * not assert them, since the result on a busy machine depends on the other load.
 */
@Command(name = "nexusd-measure")
public final class Measure implements Runnable {
    private static final int NODES = 5;
    private static final int IDLE_NODES = 3;
    private static final int WARM_UP_ROUNDS = 20;

    @Option(
            names = "--only",
            split = ",",
            defaultValue = "interest,idle",
            description = "What to measure; by default ${DEFAULT-VALUE}. Also pods, on the node of a cluster.")
    private List<String> only;

    @Option(
            names = "--rounds",
            defaultValue = "50",
            description = "Changes of interest in each series; ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--series",
            defaultValue = "5",
            description = "Series, of which each prints a line; ${DEFAULT-VALUE}.")
    private int series;

    @Option(names = "--seconds", defaultValue = "10", description = "Of idling or load; ${DEFAULT-VALUE}.")
    private int seconds;

    @Override
    public void run() {
        if (only.contains("interest")) {
            interest();
        }
        if (only.contains("idle")) {
            idle();
        }
        if (only.contains("pods")) {
            PodMeasurements.starts(System.out, series);
            PodMeasurements.load(System.out, seconds);
        }
    }

    /** Promise: the median time until four other nodes hold a new filter is below 100 ms. */
    private void interest() {
        Table table = new Table("A new filter at one of " + NODES + " nodes", "changes", "median ms until all know it");
        try (Fleet fleet = mesh(NODES)) {
            median(fleet.processes(), "warm-up", WARM_UP_ROUNDS);
            for (int i = 0; i < series; i++) {
                table.row(rounds, median(fleet.processes(), "series" + i, rounds));
            }
        }
        table.print();
    }

    private static double median(List<TestDaemon> daemons, String name, int rounds) {
        double[] tookMs = new double[rounds];
        for (int round = 0; round < rounds; round++) {
            TestDaemon subscriber = daemons.get(round % daemons.size());
            String filter = "spread/" + name + "/" + round;
            ForeignSubscription subscription = subscriber.client().subscribe(filter);
            tookMs[round] = untilAllKnow(daemons, subscriber, filter);
            subscription.close();
        }
        return Median.of(tookMs);
    }

    /** Queries the nodes in turn without a pause, to keep the error of the measurement small. */
    private static double untilAllKnow(List<TestDaemon> daemons, TestDaemon subscriber, String filter) {
        long startNs = System.nanoTime();
        List<TestDaemon> unaware = new ArrayList<>(daemons);
        unaware.remove(subscriber);
        while (!unaware.isEmpty()) {
            unaware.removeIf(daemon -> MeshState.interested(daemon, filter) == 1);
            if (System.nanoTime() - startNs > Waiting.LIMIT.toNanos()) {
                throw new IllegalStateException(filter + " is not known to " + unaware);
            }
        }
        return Waiting.millisSince(startNs);
    }

    /** Promise: an idle daemon in a mesh of three uses less than 1% of a core and less than 150 MiB, without any JVM option. */
    private void idle() {
        Table table = new Table("An idle daemon, mean of " + IDLE_NODES, "% of a core", "MiB resident");
        try (Fleet fleet = mesh(IDLE_NODES)) {
            for (int i = 0; i < series; i++) {
                table.row(
                        Usage.idle(fleet.pids(), seconds).percentOfACore() / IDLE_NODES,
                        new Usage(fleet.pids()).residentBytes() / Usage.MIB / IDLE_NODES);
            }
        }
        table.print();
    }

    private static Fleet mesh(int nodes) {
        return Fleet.of("measured", nodes, TestDaemon.Builder::javaOptions).awaitMesh();
    }
}
