package io.nexusd.measure.compare;

import io.nexusd.measure.Table;
import io.nexusd.measure.Turns;
import io.nexusd.measure.Usage;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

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

    private final Map<Case, Turns<Candidate, Turn>> turns = new EnumMap<>(Case.class);
    private final Map<String, Double> highestMb = new LinkedHashMap<>();
    private OptionalDouble allocatedBytes = OptionalDouble.empty();

    Turns<Candidate, Turn> of(Case each) {
        return turns.computeIfAbsent(each, any -> new Turns<>());
    }

    /** Notes a sample of memory; the highest of each subject is shown. */
    void memory(String subject, long bytes) {
        highestMb.merge(subject, bytes / Usage.MB, Math::max);
    }

    void allocation(double bytesPerMessage) {
        allocatedBytes = OptionalDouble.of(bytesPerMessage);
    }

    boolean hasNexusdMissed() {
        return missing(Candidate.GRPC_JAVA) + missing(Candidate.GRPC_JAVA_PAYLOADS) + missing(Candidate.JAVA_CLIENT)
                > 0;
    }

    void print() {
        print("rate", 0, "%,.0f/s", Turn::perSecond);
        print("server CPU per message", 0, "%.2f µs", Turn::cpuUs);
        print("latency, p50", Case.LATENCY.ratePerSecond, "%,.0f µs", turn -> turn.latencyUs("p50"));
        print("latency, p99", Case.LATENCY.ratePerSecond, "%,.0f µs", turn -> turn.latencyUs("p99"));
        Table memory = new Table("resident memory, highest sample", "", "MB");
        highestMb.forEach((subject, mb) -> memory.row(subject, mb));
        memory.print();
        allocatedBytes.ifPresent(bytes -> System.out.println(
                Table.format("The daemon allocates %,.0f bytes of heap for a message of 256 bytes.", bytes)));
        List<String> losses = Stream.of(Candidate.values())
                .filter(candidate -> missing(candidate) > 0)
                .map(candidate -> Table.format("%s: %,d messages missing.", candidate.title, missing(candidate)))
                .toList();
        System.out.println(losses.isEmpty() ? "No message was missing." : String.join(" ", losses));
    }

    private void print(String title, int ratePerSecond, String natsFormat, ToDoubleFunction<Turn> figure) {
        List<Case> cases = turns.keySet().stream()
                .filter(each -> each.ratePerSecond == ratePerSecond)
                .toList();
        List<Candidate> columns = Stream.of(Candidate.values())
                .filter(candidate ->
                        cases.stream().anyMatch(each -> !of(each).of(candidate).isEmpty()))
                .toList();
        Table table = new Table(
                title + ", against NATS",
                Stream.concat(Stream.of(""), columns.stream().map(candidate -> candidate.title))
                        .toArray(String[]::new));
        for (Case each : cases) {
            Stream<String> cells = columns.stream()
                    .map(candidate -> candidate == Candidate.NATS
                            ? String.format(Locale.ROOT, natsFormat, of(each).median(candidate, figure))
                            : of(each).ratio(candidate, Candidate.NATS, figure));
            table.row(Stream.concat(Stream.of(each.title), cells).toArray());
        }
        table.print();
    }

    private long missing(Candidate candidate) {
        return turns.values().stream()
                .mapToLong(of -> of.sum(candidate, turn -> Math.abs(turn.missing())))
                .sum();
    }
}
