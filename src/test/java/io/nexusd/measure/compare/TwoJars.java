package io.nexusd.measure.compare;

import io.nexusd.bench.Loads;
import io.nexusd.measure.Table;
import io.nexusd.measure.Turns;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares two versions of the daemon. Two nodes of each run throughout, and one client in this process loads them in many short turns, so
 * that other activity on the machine affects both alike.
 */
@Command(name = "nexusd-compare --against")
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

    @Override
    public void run() {
        Table table = new Table(
                jar + " against " + against,
                "",
                "messages/s",
                "against the other jar",
                "CPU s a million",
                "against the other jar",
                "lost or dropped");
        try (Servers own = new Servers.Setup(Servers.Kind.JAR, jar, javaOptions).start(2);
                Servers other = new Servers.Setup(Servers.Kind.JAR, against, javaOptions).start(2)) {
            for (Case each : cases) {
                Turns<Servers, Turn> turns =
                        Turns.take(List.of(own, other), settleRounds, rounds, servers -> load(each, servers));
                table.row(
                        each.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        turns.median(own, Turn::perSecond),
                        turns.ratio(own, other, Turn::perSecond),
                        turns.median(own, Turn::cpuUs),
                        turns.ratio(own, other, Turn::cpuUs),
                        turns.sum(own, Turn::missing));
            }
        }
        table.print();
    }

    private Turn load(Case each, Servers servers) {
        List<String> options = servers.options(
                each == Case.CROSS_NODE ? 2 : 1, WARM_UP_S, durationS, each.benchOptions.split(" ", -1));
        return new Turn(Loads.run("bench", options, perSecond -> {}));
    }
}
