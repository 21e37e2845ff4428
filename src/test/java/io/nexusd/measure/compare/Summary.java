package io.nexusd.measure.compare;

import io.nexusd.bench.Loads;
import io.nexusd.measure.Table;
import io.nexusd.measure.compare.SummaryTables.Candidate;
import io.nexusd.measure.compare.SummaryTables.Case;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the first section of docs/reference/benchmarks.md: daemons as {@code bin/nexusd} starts them, beside NATS and Zenoh. All servers run
 * throughout, and in each round the candidates take their turns directly after each other, with new connections.
 */
@Command(name = "nexusd-compare --summary")
public final class Summary implements Callable<Integer> {
    private static final double WARM_UP_S = 0.2;

    @Option(names = "--summary", hidden = true)
    boolean isSelected;

    @Option(names = "--cases", split = ",", description = "Of ${COMPLETION-CANDIDATES}; all by default.")
    private List<Case> cases = List.of(Case.values());

    @Option(
            names = "--candidates",
            split = ",",
            description = "Of ${COMPLETION-CANDIDATES}; all that are installed by default. NATS always runs.")
    private List<Candidate> wanted = List.of();

    @Option(names = "--rounds", defaultValue = "5", description = "Turns of each candidate; ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--duration", defaultValue = "1", description = "Measured seconds of a turn; ${DEFAULT-VALUE}.")
    private double durationS;

    @Option(
            names = "--settle",
            defaultValue = "3",
            description = "Seconds of each client in Java before the rounds of a case, and twice as many before"
                    + " those of the first; ${DEFAULT-VALUE}.")
    private double settleS;

    @Option(names = "--zenoh", description = "The prefix of zenoh-c; by default $CONDA_PREFIX, /usr/local or /usr.")
    private Optional<Path> zenohPrefix = Optional.empty();

    @Option(names = "--jar", defaultValue = "target/nexusd.jar", description = "${DEFAULT-VALUE}.")
    private Path jar;

    private final SummaryTables tables = new SummaryTables();
    private Servers daemons;
    private Servers nats;
    private Optional<ZenohRouters> zenoh = Optional.empty();

    /** The exit code is 1 if a subscriber of NexusD has missed a message. */
    @Override
    public Integer call() {
        try (Servers idle = start(Servers.Kind.BIN, 1);
                Servers own = start(Servers.Kind.BIN, 2);
                Servers other = start(Servers.Kind.NATS, 2)) {
            daemons = own;
            nats = other;
            List<Candidate> candidates = candidates();
            for (Case each : cases) {
                measure(
                        each,
                        candidates.stream()
                                .filter(candidate -> candidate.runs(each))
                                .toList());
            }
            tables.memory(
                    "`bin/nexusd`, never loaded, at its start",
                    idle.firstStart().residentBytes());
            tables.memory("`bin/nexusd`, never loaded, at the end", idle.firstResidentBytes());
            measurePlainJar();
        } finally {
            zenoh.ifPresent(ZenohRouters::close);
        }
        tables.print();
        return tables.hasNexusdMissed() ? 1 : 0;
    }

    private List<Candidate> candidates() {
        List<Candidate> candidates = new ArrayList<>(wanted.isEmpty() ? List.of(Candidate.values()) : wanted);
        if (candidates.contains(Candidate.ZENOH)) {
            zenoh = zenohPrefix.or(ZenohRouters::installed).map(ZenohRouters::new);
            if (zenoh.isEmpty()) {
                System.err.println("Zenoh is left out; install libzenohc from conda-forge and name it with --zenoh");
                candidates.remove(Candidate.ZENOH);
            }
        }
        candidates.remove(Candidate.NATS);
        candidates.add(0, Candidate.NATS);
        return candidates;
    }

    private void measure(Case each, List<Candidate> candidates) {
        for (Candidate candidate : candidates) {
            if (candidate != Candidate.ZENOH && settleS > 0) {
                turn(each, candidate, each == cases.get(0) ? 2 * settleS : settleS);
            }
        }
        for (int round = 1; round <= rounds; round++) {
            tables.of(each).round(candidates, candidate -> turn(each, candidate, durationS));
            if (each.ratePerSecond == 0) {
                tables.memory("`bin/nexusd` under full load", daemons.firstResidentBytes());
                tables.memory("its origin log", (long) daemons.first().metric("nexusd_origin_log_bytes"));
                tables.memory("NATS under full load", nats.firstResidentBytes());
                zenoh.ifPresent(routers -> tables.memory("Zenoh under full load", routers.firstResidentBytes()));
            }
        }
        if (each == Case.THOUSAND_TOPICS) {
            double before = allocatedBytes();
            long messages =
                    load(each, Candidate.GRPC_JAVA, daemons, 0, durationS).count("published");
            tables.allocation((allocatedBytes() - before) / messages);
        }
    }

    /** The counter advances only at a collection; what was allocated since is in eden. */
    private double allocatedBytes() {
        return daemons.first()
                .body("/metrics")
                .lines()
                .filter(line -> line.startsWith("jvm_gc_memory_allocated_bytes_total")
                        || (line.startsWith("jvm_memory_used_bytes") && line.contains("Eden")))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private void measurePlainJar() {
        try (Servers plain = start(Servers.Kind.JAR, 1)) {
            for (Case each : cases) {
                if (each.nodes == 1) {
                    load(each, Candidate.GRPC_JAVA, plain, settleS, durationS);
                    tables.memory("`java -jar` under full load", plain.firstResidentBytes());
                }
            }
        }
    }

    private Turn turn(Case each, Candidate candidate, double seconds) {
        Turn turn = candidate == Candidate.ZENOH
                ? zenoh.orElseThrow().load(each, WARM_UP_S, seconds)
                : load(each, candidate, candidate == Candidate.NATS ? nats : daemons, WARM_UP_S, seconds);
        Table.progress("%s %s %s", each, candidate, turn);
        return turn;
    }

    private static Turn load(Case each, Candidate candidate, Servers servers, double warmUpS, double seconds) {
        List<String> options = servers.options(
                each.nodes,
                warmUpS,
                seconds,
                "--size=" + each.payloadBytes,
                "--subscribers=" + each.subscribers,
                "--rate=" + each.ratePerSecond);
        if (each.topics > 1) {
            options.add("--topics=" + each.topics);
        }
        if (candidate == Candidate.JAVA_CLIENT) {
            options.add("--client=java");
        } else if (candidate == Candidate.GRPC_JAVA_PAYLOADS) {
            options.add("--payloads-only");
        }
        String client = servers.isNats() ? "nats" : candidate == Candidate.JAVA_CLIENT ? "bench" : "grpc-java";
        return new Turn(Loads.run(client, options, perSecond -> {}));
    }

    private Servers start(Servers.Kind kind, int count) {
        return new Servers.Setup(kind, jar, "").start(count);
    }
}
