package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.DAY;

import io.nexusd.measure.Table;
import io.nexusd.model.JobHeaders;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Each dimension of the job store at a usual size and at ten times that, on three default {@link Pods}. */
@Command(
        name = "nexusd-measure --ten-times",
        description = "Fails if ten times the size costs the job store much more than ten times the CPU time.")
public final class TenTimes implements Callable<Integer> {
    private static final int FACTOR = 10;

    /** Larger tables miss the caches, and CPU times vary on a shared machine. A quadratic cost would be a hundred times. */
    private static final int MOST_TIMES = 25;

    private static final int JOBS_PER_TURN = 5000;
    private static final int IDLE_SECONDS = 20;

    /** A usual size, and how to fill the servers to any size. */
    enum Dimension {
        GROUPS(1000),
        DELAYED_JOBS(50_000),
        KEYS(5000),
        IDS(60_000),
        SIDECARS(10),
        STORED_JOBS(100_000);

        private final int usual;

        Dimension(int usual) {
            this.usual = usual;
        }
    }

    @Option(names = "--ten-times", hidden = true)
    boolean isSelected;

    @Option(names = "--only", split = ",", description = "Some of: ${COMPLETION-CANDIDATES}.")
    List<Dimension> dimensions = List.of(Dimension.values());

    private final Table table = new Table(
            "Three servers together, CPU time in ms",
            "of",
            "size",
            "publishing",
            "an idle second",
            "takeover",
            "restart",
            "heap, KiB",
            "charged, KiB");

    @Override
    public Integer call() {
        boolean isLinear = true;
        for (Dimension dimension : dimensions) {
            // The first run compiles the code.
            measure(dimension, dimension.usual, new Table("warm-up"));
            long usualNs = measure(dimension, dimension.usual, table);
            if (measure(dimension, FACTOR * dimension.usual, table) > MOST_TIMES * usualNs) {
                isLinear = false;
                System.out.println("FAILED: the CPU time grows faster than the " + dimension);
            }
        }
        table.print();
        return isLinear ? 0 : 1;
    }

    /** Returns the CPU time of all phases. */
    private static long measure(Dimension dimension, int size, Table results) {
        long emptyHeap = Pods.liveHeap();
        int groups = dimension == Dimension.GROUPS ? size : 10;
        Pods pods = new Pods(groups);
        long fillNs = Pods.cpuNs(() -> fill(pods, dimension, size, groups));
        pods.run(2);
        long idleNs = Pods.cpuNs(() -> pods.run(IDLE_SECONDS)) / IDLE_SECONDS;
        Pods.Memory memory = pods.memory();
        long takeoverNs = Pods.cpuNs(() -> {
            pods.mesh.kill(pods.servers.getFirst());
            publish(pods, pods.servers.getLast(), groups, groups, job -> new String[] {JobHeaders.ORDER_KEY, "next"});
            pods.await("all jobs", () -> pods.mesh.open() == pods.confirmed);
        });
        long restartNs = Pods.cpuNs(() -> pods.restart(0));
        results.row(
                dimension,
                size,
                fillNs / 1e6,
                idleNs / 1e6,
                takeoverNs / 1e6,
                restartNs / 1e6,
                (memory.heap() - emptyHeap) / 1024,
                memory.charged() / 1024);
        return fillNs + idleNs + takeoverNs + restartNs;
    }

    private static void fill(Pods pods, Dimension dimension, int size, int groups) {
        IntFunction<String[]> headers = job -> switch (dimension) {
            case GROUPS, KEYS -> new String[] {JobHeaders.ORDER_KEY, "key" + job};
            case DELAYED_JOBS -> new String[] {JobHeaders.DELAY_MS, String.valueOf(DAY + job)};
            case IDS -> new String[] {JobHeaders.DEDUP_ID, "id" + job};
            case SIDECARS -> job < groups ? new String[] {JobHeaders.ORDER_KEY, "key"} : new String[0];
            case STORED_JOBS -> new String[0];
        };
        if (dimension == Dimension.SIDECARS) {
            IntStream.range(0, size)
                    .forEach(i -> publish(pods, pods.mesh.sidecar("sidecar" + i), 1000, groups, headers));
        } else {
            publish(pods, pods.servers.getFirst(), size, groups, headers);
        }
    }

    private static void publish(Pods pods, MeshNode node, int jobs, int groups, IntFunction<String[]> headers) {
        for (int job = 0; job < jobs; job++) {
            pods.publish(node, job % groups, headers.apply(job));
            if ((job + 1) % JOBS_PER_TURN == 0) {
                pods.awaitConfirmations();
            }
        }
        pods.awaitConfirmations();
    }
}
