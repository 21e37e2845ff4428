package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.DAY;
import static io.nexusd.core.jobs.JobFixture.SECOND;

import io.nexusd.measure.Table;
import io.nexusd.model.JobHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A month in the life of three default {@link Pods}, with a rollout each day. The jobs of a day come in bursts, and the time between them is skipped. */
@Command(
        name = "nexusd-measure --month",
        description =
                "Fails unless heap and CPU time of the job store follow the open jobs, and the charge follows the heap.")
public final class Month implements Callable<Integer> {
    private static final int FIRST_DAY = 3;
    private static final int BURSTS_PER_DAY = 4;
    private static final int JOBS_PER_TURN = 5000;
    private static final int IDLE_SECONDS = 60;
    private static final int LONGEST_DELAY_DAYS = 7;
    private static final double MIB = 1 << 20;

    /** The deviation of the growth of the charge from that of the heap. */
    private static final double TOLERANCE = 0.1;

    /** CPU times of one thread vary this much on a shared machine. */
    private static final double CPU_NOISE = 1.5;

    private record Day(
            int number, long open, long segments, Pods.Memory memory, double idleMillicores, double busyUs) {}

    @Option(names = "--month", hidden = true)
    boolean isSelected;

    @Option(names = "--days", description = "The last day; by default ${DEFAULT-VALUE}.")
    int days = 30;

    @Option(names = "--jobs-per-day", description = "By default ${DEFAULT-VALUE}.")
    int jobsPerDay = 1_000_000;

    @Option(names = "--groups", description = "By default ${DEFAULT-VALUE}.")
    int groups = 1000;

    @Option(
            names = "--rare",
            description =
                    "One job in this many is delayed for days, one fails, one is ordered, and one has an id; by default ${DEFAULT-VALUE}.")
    int rare = 1000;

    private final SplittableRandom random = new SplittableRandom(1);
    private Pods pods;

    @Override
    public Integer call() {
        pods = new Pods(groups);
        pods.startWorkers();
        List<Day> measured = new ArrayList<>();
        for (int day = 1; day <= days; day++) {
            long endNs = pods.mesh.nowNs + DAY * 1_000_000;
            long busyNs = Pods.cpuNs(this::liveThroughADay);
            Table.progress(
                    "day %d: %,d jobs, %,d open, %,d ms", day, pods.confirmed, pods.mesh.open(), busyNs / 1_000_000);
            if (day == FIRST_DAY || day == days) {
                measured.add(measure(day, busyNs));
            }
            pods.skip((endNs - pods.mesh.nowNs) / 1_000_000 / SECOND * SECOND);
        }
        if (pods.confirmed != pods.done + pods.mesh.open()) {
            throw new IllegalStateException(pods.confirmed + " jobs were confirmed, " + pods.done + " done, and "
                    + pods.mesh.open() + " are open");
        }
        return report(measured.getFirst(), measured.getLast());
    }

    private void liveThroughADay() {
        IntStream.range(0, Pods.SERVERS).forEach(pods::replace);
        for (int burst = 0; burst < BURSTS_PER_DAY; burst++) {
            pods.skip(DAY / (BURSTS_PER_DAY + 1));
            pods.run(2);
            for (int left = jobsPerDay / BURSTS_PER_DAY; left > 0; left -= JOBS_PER_TURN) {
                publish(Math.min(left, JOBS_PER_TURN));
                pods.awaitConfirmations();
            }
            pods.run(2);
        }
    }

    /** A publisher sends a few jobs of one group at a time. */
    private void publish(int jobs) {
        MeshNode server = null;
        int group = 0;
        for (int i = 0; i < jobs; i++) {
            if (i % 25 == 0) {
                server = pods.servers.get(random.nextInt(Pods.SERVERS));
                group = random.nextInt(groups);
            }
            pods.publish(server, group, headers());
        }
    }

    private String[] headers() {
        return switch (random.nextInt(rare)) {
            case 0 ->
                new String[] {JobHeaders.DELAY_MS, String.valueOf(random.nextLong(DAY, LONGEST_DELAY_DAYS * DAY))};
            case 1 -> new String[] {Pods.FAILS, "yes"};
            case 2 -> new String[] {JobHeaders.ORDER_KEY, "key" + random.nextInt(100)};
            case 3 -> new String[] {JobHeaders.DEDUP_ID, "id" + pods.published};
            default -> new String[0];
        };
    }

    private Day measure(int day, long busyNs) {
        // Ids expire, and idle segments finish.
        pods.skip(10 * JobFixture.MINUTE);
        pods.run(IDLE_SECONDS);
        long idleNs = Pods.cpuNs(() -> pods.run(IDLE_SECONDS));
        return new Day(
                day,
                pods.mesh.open(),
                pods.segments(),
                pods.memory(),
                idleNs / 1e6 / IDLE_SECONDS / Pods.SERVERS,
                busyNs / 1e3 / jobsPerDay);
    }

    private int report(Day first, Day last) {
        Table table = new Table(
                Table.format("%,d jobs in %,d groups, the mean of three servers", pods.confirmed, groups),
                "day",
                "open jobs in the mesh",
                "segments",
                "heap, KiB",
                "charged, KiB",
                "rows, KiB",
                "idle millicores",
                "µs for each job in the mesh");
        for (Day day : List.of(first, last)) {
            table.row(
                    day.number(),
                    day.open(),
                    day.segments() / Pods.SERVERS,
                    day.memory().heap() / 1024 / Pods.SERVERS,
                    day.memory().charged() / 1024 / Pods.SERVERS,
                    day.memory().rows() / 1024 / Pods.SERVERS,
                    day.idleMillicores(),
                    day.busyUs());
        }
        table.print();
        double heap = last.memory().heap() - first.memory().heap();
        double charge = last.memory().charged() - first.memory().charged();
        double moreJobs = (double) last.open() / first.open();
        System.out.println(Table.format(
                "The heap of all servers has grown by %.1f MiB, or %.0f bytes for each further open job, and the charge by %.1f MiB.",
                heap / MIB, heap / (last.open() - first.open()), charge / MIB));
        List<String> misses = new ArrayList<>();
        if (Math.abs(charge - heap) > TOLERANCE * heap) {
            misses.add("the charge has not grown as the heap has");
        }
        if (last.memory().heap() > moreJobs * first.memory().heap()) {
            misses.add("the heap has grown faster than the open jobs");
        }
        if (last.idleMillicores() > CPU_NOISE * moreJobs * first.idleMillicores()
                || last.busyUs() > CPU_NOISE * moreJobs * first.busyUs()) {
            misses.add("the CPU time has grown faster than the open jobs");
        }
        misses.forEach(miss -> System.out.println("FAILED: " + miss));
        return misses.isEmpty() ? 0 : 1;
    }
}
