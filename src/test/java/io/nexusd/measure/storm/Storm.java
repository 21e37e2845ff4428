package io.nexusd.measure.storm;

import io.nexusd.measure.Table;
import io.nexusd.measure.Waiting;
import io.nexusd.sim.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Faults in turn beside a backlog of real size, with real processes. Counts at the application. */
@Command(name = "nexusd-storm")
public final class Storm implements Callable<Integer> {
    /** The time for which the mesh runs undisturbed after it is whole again. */
    private static final int RECOVERY_S = 20;

    /** The least time that a fault takes with its recovery. The workers are slow enough to leave half of the backlog after all faults. */
    private static final int FAULT_S = 40;

    /** The time without progress after which the open jobs count as lost. It exceeds the longest delay. */
    private static final Duration STANDSTILL = Duration.ofSeconds(150);

    /** In this period the publisher has stopped and the jobs run out, so pauses mean nothing. */
    private static final String REST = "the rest of the backlog";

    @Option(
            names = "--seed",
            description = "Decides the order of the faults and their targets; by default a random one.")
    long seed = new Random().nextInt(1_000_000);

    @Option(
            names = "--jobs",
            defaultValue = "400000",
            description = "The backlog before the first fault; ${DEFAULT-VALUE}.")
    int jobs;

    @Option(
            names = "--messages",
            defaultValue = "100000",
            description = "The backlog of a durable subscription before the first fault; ${DEFAULT-VALUE}.")
    int messages;

    @Option(
            names = "--faults",
            split = ",",
            description = "The faults in their order; by default all in a random order: ${COMPLETION-CANDIDATES}.")
    List<Disturbance> faults;

    private final List<String> failures = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        Random random = Seeds.random(seed);
        if (faults == null) {
            faults = new ArrayList<>(List.of(Disturbance.values()));
            Collections.shuffle(faults, random);
        }
        Table table = new Table(
                "Storm " + seed,
                "fault",
                "open jobs before it",
                "longest pause of the publisher, s",
                "of the workers, s",
                "failed publishes",
                "repeated jobs",
                "out of order");
        try (Site site = new Site()) {
            site.awaitMesh();
            try (Traffic traffic = new Traffic(site);
                    StormSessions sessions = new StormSessions(site, messages)) {
                run(site, traffic, random, table);
                int lost = sessions.finish();
                if (lost > 0) {
                    failures.add(lost + " confirmed messages never reached their stored sessions");
                }
            }
        }
        table.print();
        failures.forEach(failure -> System.out.println("FAILED: " + failure));
        return failures.isEmpty() ? 0 : 1;
    }

    private void run(Site site, Traffic traffic, Random random, Table table) throws InterruptedException {
        Tally tally = traffic.tally;
        traffic.fill(jobs);
        if (tally.confirmed() < jobs) {
            failures.add("only " + tally.confirmed() + " of " + jobs + " jobs were confirmed before the first fault");
        }
        traffic.begin(Duration.ofSeconds(2L * FAULT_S * faults.size() * Traffic.CONCURRENCY)
                .dividedBy(jobs));
        tally.takePeriod(System.nanoTime());
        for (Disturbance fault : faults) {
            Site.Node server =
                    random.nextBoolean() ? site.busiest() : site.servers.get(random.nextInt(site.servers.size()));
            int open = tally.open();
            fault.inject(site, server);
            site.awaitMesh();
            TimeUnit.SECONDS.sleep(RECOVERY_S);
            record(table, fault + " (" + server + ")", open, tally, fault.keepsOrder());
        }
        int open = tally.open();
        traffic.finish();
        awaitEnd(tally);
        record(table, REST, open, tally, faults.stream().allMatch(Disturbance::keepsOrder));
        if (tally.open() > 0) {
            failures.add(tally.open() + " of " + tally.confirmed() + " confirmed jobs never ran");
        }
    }

    /** Waits until no job is open or none ends any more, and then for late repeats. */
    private static void awaitEnd(Tally tally) throws InterruptedException {
        boolean hasProgressed = true;
        while (tally.open() > 0 && hasProgressed) {
            int before = tally.open();
            hasProgressed = Waiting.holdsWithin(STANDSTILL, () -> tally.open() < before);
        }
        TimeUnit.SECONDS.sleep(RECOVERY_S);
    }

    private void record(Table table, String name, int open, Tally tally, boolean keepsOrder) {
        Tally.Period period = tally.takePeriod(System.nanoTime());
        table.row(
                name,
                open,
                name.equals(REST) ? "" : period.publisherPauseNs() / 1e9,
                name.equals(REST) ? "" : period.workerPauseNs() / 1e9,
                period.refused(),
                period.repeated(),
                period.disordered());
        if (period.repeated() > Traffic.LEASES) {
            failures.add(name + ": " + period.repeated() + " jobs ran again, but the workers held at most "
                    + Traffic.LEASES);
        }
        if (period.disordered() > 0 && keepsOrder) {
            failures.add(name + ": " + period.disordered() + " jobs broke the order of their key");
        }
        if (period.early() > 0) {
            failures.add(name + ": " + period.early() + " jobs started before they were due");
        }
    }
}
