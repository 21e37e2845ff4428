package io.nexusd.measure.storm;

import io.nexusd.measure.Table;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The pauses of a publisher and a worker in a rollout, a kill and a freeze: first with NexusD, then with JetStream. */
@Command(name = "nexusd-compare --pauses")
public final class PauseRace implements Callable<Integer> {
    private static final List<Disturbance> FAULTS = List.of(Disturbance.ROLLOUT, Disturbance.KILL, Disturbance.FREEZE);

    /** The length of the warm-up, of the period without a fault, and of the end of a fault's period after all servers are back. */
    private static final int QUIET_S = 5;

    @Option(names = "--pauses", hidden = true)
    boolean isSelected;

    @Option(
            names = "--backlog",
            defaultValue = "90000",
            description = "The number of jobs before the first fault; ${DEFAULT-VALUE}.")
    int backlog;

    private final Table table = new Table(
            "Pauses",
            "system",
            "fault",
            "backlog",
            "longest wait of a publish, s",
            "publishes",
            "waited over 1 s",
            "failed",
            "longest pause of the worker, s");

    @Override
    public Integer call() throws Exception {
        measure("NexusD", new NexusdQueue());
        measure("JetStream", new JetStreamQueue());
        table.print();
        return 0;
    }

    private void measure(String system, ReplicatedQueue queue) throws Exception {
        try (queue;
                SteadyLoad load = new SteadyLoad(queue)) {
            load.fill(backlog);
            load.begin();
            TimeUnit.SECONDS.sleep(QUIET_S);
            load.takePeriod();
            record(system, "none", load);
            for (Disturbance fault : FAULTS) {
                String target = queue.suffer(fault);
                record(system, fault + " (" + (fault == Disturbance.ROLLOUT ? "each server" : target) + ")", load);
            }
        }
    }

    private void record(String system, String fault, SteadyLoad load) throws InterruptedException {
        TimeUnit.SECONDS.sleep(QUIET_S);
        SteadyLoad.Period period = load.takePeriod();
        table.row(
                system,
                fault,
                load.backlog(),
                seconds(Collections.max(period.waitsS())),
                period.waitsS().size(),
                period.waitsS().stream().filter(waitS -> waitS > 1).count(),
                period.failed(),
                seconds(period.workerPauseS()));
    }

    /** Keeps the decimals that a table drops from ten upward. */
    private static String seconds(double value) {
        return Table.format("%.2f", value);
    }
}
