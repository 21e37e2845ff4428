package io.nexusd.bench;

import io.nexusd.bench.ColdServer.Kind;
import io.nexusd.bench.SummaryTables.Candidate;
import io.nexusd.bench.SummaryTables.Case;
import io.nexusd.testkit.FreePort;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures the first section of docs/benchmarks.md: daemons as {@code bin/nexusd} starts them, beside NATS and Zenoh. All servers run
 * throughout, and in each round the candidates take their turns directly after each other, with new connections.
 */
@Command(
        name = "nexusd-compare --summary",
        sortOptions = false,
        usageHelpAutoWidth = true,
        mixinStandardHelpOptions = true)
public final class Summary implements Callable<Integer> {
    private static final double WARM_UP_S = 0.2;
    private static final double MB = 1e6;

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
    private final List<ColdServer> started = new ArrayList<>();
    private List<ColdServer> daemons;
    private List<ColdServer> nats;
    private Optional<ZenohRouters> zenoh = Optional.empty();

    /** Runs the comparison. The exit code is 1 if a subscriber of NexusD has missed a message. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Summary())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() {
        try {
            ColdServer idle = start(Kind.BIN, FreePort.tcp(), "");
            daemons = pair(Kind.BIN);
            nats = pair(Kind.NATS);
            List<Candidate> candidates = candidates();
            for (Case each : cases) {
                measure(
                        each,
                        candidates.stream()
                                .filter(candidate -> candidate.runs(each))
                                .toList());
            }
            tables.memory(
                    "`bin/nexusd`, never loaded, at its start", idle.atReady().residentBytes() / MB);
            tables.memory("`bin/nexusd`, never loaded, at the end", residentMb(idle.pid()));
            measurePlainJar();
        } finally {
            started.forEach(ColdServer::close);
            zenoh.ifPresent(ZenohRouters::close);
        }
        System.out.print(tables.markdown());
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
            for (Candidate candidate : candidates) {
                Turn turn = turn(each, candidate, durationS);
                System.err.printf(Locale.ROOT, "round %d %s %s %s%n", round, each, candidate, turn);
                tables.add(each, candidate, turn);
            }
            if (each.ratePerSecond == 0) {
                tables.memory(
                        "`bin/nexusd` under full load",
                        residentMb(daemons.get(0).pid()));
                tables.memory("its origin log", DaemonMemory.of(daemons.get(0)).logBytes() / MB);
                tables.memory("NATS under full load", residentMb(nats.get(0).pid()));
                zenoh.ifPresent(routers -> tables.memory("Zenoh under full load", residentMb(routers.firstPid())));
            }
        }
        if (each == Case.THOUSAND_TOPICS) {
            DaemonMemory before = DaemonMemory.of(daemons.get(0));
            long messages = load(Candidate.GRPC_JAVA, options(each, daemons, 0, durationS))
                    .published();
            tables.allocation((DaemonMemory.of(daemons.get(0)).allocatedBytes() - before.allocatedBytes()) / messages);
        }
    }

    private void measurePlainJar() {
        ColdServer plain = start(Kind.JAR, FreePort.tcp(), "");
        for (Case each : cases) {
            if (each.nodes == 1) {
                load(Candidate.GRPC_JAVA, options(each, List.of(plain), settleS, durationS));
                tables.memory("`java -jar` under full load", residentMb(plain.pid()));
            }
        }
    }

    private Turn turn(Case each, Candidate candidate, double seconds) {
        if (candidate == Candidate.ZENOH) {
            return zenoh.orElseThrow()
                    .load(each.nodes, each.subscribers, each.payloadBytes, each.ratePerSecond, WARM_UP_S, seconds);
        }
        return Turn.of(
                load(candidate, options(each, candidate == Candidate.NATS ? nats : daemons, WARM_UP_S, seconds)));
    }

    private static Result load(Candidate candidate, List<String> common) {
        List<String> options = new ArrayList<>(common);
        if (candidate == Candidate.JAVA_CLIENT) {
            options.add("--client=java");
        } else if (candidate == Candidate.GRPC_JAVA_PAYLOADS) {
            options.add("--payloads-only");
        }
        return candidate == Candidate.NATS || candidate == Candidate.JAVA_CLIENT
                ? InProcessLoad.run(options, progress -> {})
                : CommandLine.populateCommand(new GrpcJavaLoad(), options.toArray(String[]::new))
                        .measure(progress -> {});
    }

    private static List<String> options(Case each, List<ColdServer> servers, double warmUpS, double seconds) {
        List<ColdServer> nodes = servers.subList(0, each.nodes);
        List<String> options = new ArrayList<>(List.of(
                "--target",
                nodes.get(0).address(),
                "--target2=" + nodes.get(each.nodes - 1).address(),
                "--pid="
                        + nodes.stream().map(node -> String.valueOf(node.pid())).collect(Collectors.joining(",")),
                "--size=" + each.payloadBytes,
                "--subscribers=" + each.subscribers,
                "--rate=" + each.ratePerSecond,
                "--warm-up=" + warmUpS,
                "--duration=" + seconds));
        if (each.topics > 1) {
            options.add("--topics=" + each.topics);
        }
        return options;
    }

    private List<ColdServer> pair(Kind kind) {
        int first = FreePort.tcp();
        int second = FreePort.tcp();
        return List.of(start(kind, first, "127.0.0.1:" + second), start(kind, second, "127.0.0.1:" + first));
    }

    private ColdServer start(Kind kind, int meshPort, String peer) {
        ColdServer server = new ColdServer(kind, jar, Path.of(System.getProperty("java.home")), "", meshPort, peer);
        started.add(server);
        return server;
    }

    private static double residentMb(long pid) {
        return ProcessUse.of(List.of(pid)).residentBytes() / MB;
    }
}
