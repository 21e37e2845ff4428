package io.nexusd.bench;

import io.nexusd.testkit.Median;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Collects the figures of {@link Summary} and writes them as Markdown. */
final class SummaryTables {
    enum Case {
        THOUSAND_TOPICS("one to one, 1,000 topics", 1, 1000),
        MANY_TOPICS("one to one, 100,000 topics", 1, 100_000),
        CROSS_NODE_MANY_TOPICS("across nodes, 100,000 topics", 2, 100_000),
        ONE_TO_ONE("one to one, 256 bytes", 1, 1, 256, 0),
        ONE_TO_EIGHT("one to eight, 256 bytes", 1, 8, 256, 0),
        CROSS_NODE("across nodes, 256 bytes", 2, 1, 256, 0),
        ONE_TO_ONE_4_KIB("one to one, 4 KiB", 1, 1, 4096, 0),
        CROSS_NODE_4_KIB("across nodes, 4 KiB", 2, 1, 4096, 0),
        LATENCY("across nodes, 256 bytes at 5,000/s", 2, 1, 256, 5000);

        final String title;
        final int nodes;
        final int subscribers;
        final int payloadBytes;
        final int ratePerSecond;
        final int topics;

        Case(String title, int nodes, int topics) {
            this(title, nodes, 1, 256, 0, topics);
        }

        Case(String title, int nodes, int subscribers, int payloadBytes, int ratePerSecond) {
            this(title, nodes, subscribers, payloadBytes, ratePerSecond, 1);
        }

        Case(String title, int nodes, int subscribers, int payloadBytes, int ratePerSecond, int topics) {
            this.title = title;
            this.nodes = nodes;
            this.subscribers = subscribers;
            this.payloadBytes = payloadBytes;
            this.ratePerSecond = ratePerSecond;
            this.topics = topics;
        }
    }

    enum Candidate {
        NATS("NATS"),
        GRPC_JAVA("grpc-java"),
        GRPC_JAVA_PAYLOADS("grpc-java, payloads only"),
        JAVA_CLIENT("Java client"),
        ZENOH("Zenoh");

        final String title;

        Candidate(String title) {
            this.title = title;
        }

        /** The loads of the Java client and of Zenoh have one topic. */
        boolean runs(Case each) {
            return each.topics == 1 || (this != JAVA_CLIENT && this != ZENOH);
        }
    }

    private final Map<Case, Map<Candidate, List<Turn>>> turns = new EnumMap<>(Case.class);
    private final Map<String, Double> highestMb = new LinkedHashMap<>();
    private OptionalDouble allocatedBytes = OptionalDouble.empty();

    void add(Case each, Candidate candidate, Turn turn) {
        turns.computeIfAbsent(each, any -> new EnumMap<>(Candidate.class))
                .computeIfAbsent(candidate, any -> new ArrayList<>())
                .add(turn);
    }

    /** Notes a sample of memory; the highest of each subject is shown. */
    void memory(String subject, double mb) {
        highestMb.merge(subject, mb, Math::max);
    }

    void allocation(double bytesPerMessage) {
        allocatedBytes = OptionalDouble.of(bytesPerMessage);
    }

    boolean hasNexusdMissed() {
        return missing(Candidate.GRPC_JAVA) + missing(Candidate.GRPC_JAVA_PAYLOADS) + missing(Candidate.JAVA_CLIENT)
                > 0;
    }

    String markdown() {
        StringBuilder text = new StringBuilder();
        table(text, "rate, against NATS", 0, new Row("", "%,.0f/s", Turn::receivedPerSecond));
        table(text, "server CPU per message, against NATS", 0, new Row("", "%.2f µs", Turn::cpuUs));
        table(
                text,
                "latency, against NATS",
                Case.LATENCY.ratePerSecond,
                new Row(", p50", "%,.0f µs", Turn::p50Us),
                new Row(", p99", "%,.0f µs", Turn::p99Us));
        text.append("| resident memory, highest sample | MB |\n|---|---:|\n");
        highestMb.forEach((subject, mb) -> text.append(String.format(Locale.ROOT, "| %s | %,.0f |", subject, mb))
                .append('\n'));
        text.append('\n');
        allocatedBytes.ifPresent(bytes -> text.append(String.format(
                Locale.ROOT, "The daemon allocates %,.0f bytes of heap for a message of 256 bytes. ", bytes)));
        List<String> losses = new ArrayList<>();
        for (Candidate candidate : Candidate.values()) {
            if (missing(candidate) > 0) {
                losses.add(
                        String.format(Locale.ROOT, "%s: %,d messages missing.", candidate.title, missing(candidate)));
            }
        }
        return text + (losses.isEmpty() ? "No message was missing." : String.join(" ", losses)) + "\n";
    }

    private record Row(String suffix, String natsFormat, ToDoubleFunction<Turn> figure) {}

    private void table(StringBuilder text, String title, int ratePerSecond, Row... rows) {
        List<Case> cases = turns.keySet().stream()
                .filter(each -> each.ratePerSecond == ratePerSecond)
                .toList();
        if (cases.isEmpty()) {
            return;
        }
        Set<Candidate> columns = EnumSet.noneOf(Candidate.class);
        cases.forEach(each -> columns.addAll(turns.get(each).keySet()));
        text.append("| ").append(title).append(" |");
        columns.forEach(candidate -> text.append(String.format(Locale.ROOT, " %s |", candidate.title)));
        text.append("\n|---|---:|").append("---|".repeat(columns.size() - 1)).append('\n');
        for (Case each : cases) {
            for (Row row : rows) {
                text.append(String.format(Locale.ROOT, "| %s%s |", each.title, row.suffix()));
                columns.forEach(
                        candidate -> text.append(String.format(Locale.ROOT, " %s |", cell(each, candidate, row))));
                text.append('\n');
            }
        }
        text.append('\n');
    }

    private String cell(Case each, Candidate candidate, Row row) {
        List<Turn> nats = turns.get(each).get(Candidate.NATS);
        List<Turn> own = turns.get(each).get(candidate);
        if (own == null) {
            return "";
        }
        return candidate == Candidate.NATS
                ? String.format(Locale.ROOT, row.natsFormat(), Median.of(nats, row.figure()))
                : Median.withRange(IntStream.range(0, own.size())
                        .mapToDouble(round -> row.figure().applyAsDouble(own.get(round))
                                / row.figure().applyAsDouble(nats.get(round)))
                        .toArray());
    }

    private long missing(Candidate candidate) {
        return turns.values().stream()
                .flatMap(candidates -> candidates.getOrDefault(candidate, List.of()).stream())
                .mapToLong(turn -> Math.abs(turn.missing()))
                .sum();
    }
}
