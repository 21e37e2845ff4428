package io.nexusd.frontend.admin.inspect;

import io.nexusd.model.NodeIdentity;
import io.nexusd.model.NodeSummary;
import io.nexusd.model.NodeSummary.Losses;
import io.nexusd.model.NodeSummary.SlowSubscriber;
import io.nexusd.model.NodeSummary.Usage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * The verdict on one node.
 *
 * @param summary empty unless it has answered
 * @param inbound the messages that wait for it on other nodes, as far as these list it
 * @param findings phrases for operators, the most serious one first
 */
public record NodeHealth(
        NodeIdentity node,
        State state,
        Optional<NodeSummary> summary,
        long inbound,
        Level level,
        List<String> findings) {
    /** After this time without a further one, losses are no longer an acute problem. */
    private static final long ACUTE_MS = 10_000;

    private static final long REPLACED_MS = 60_000;
    private static final double FULL_QUEUE = 0.95;
    private static final int HIGH_PERCENT = 90;

    static final Comparator<NodeHealth> WORST_FIRST = Comparator.comparing(NodeHealth::level)
            .thenComparingLong(one ->
                    -one.figure(own -> own.losses().dropped() + own.losses().gaps()))
            .thenComparing(one -> one.state() != State.SILENT)
            .thenComparingLong(one -> -one.figure(own -> own.subscribers().slow()))
            // Short queues and the load change all the time; to sort by them would move every row of a healthy mesh.
            .thenComparingLong(
                    one -> -(one.figure(own -> own.backlog().total()) + one.inbound()) / NodeSummary.LONG_QUEUE)
            .thenComparing(one -> one.node().name())
            .thenComparing(one -> one.node().id());

    /** Whether there is a summary, and the reason if not. */
    public enum State {
        ANSWERED,
        SILENT,
        /** Its version has no summaries. */
        OLDER
    }

    /** The most serious one first. */
    public enum Level {
        BAD,
        WATCH,
        UNKNOWN,
        GOOD
    }

    private record Finding(Level level, String text) {}

    public NodeHealth {
        findings = List.copyOf(findings);
    }

    /** A figure of the summary, 0 without one. */
    public long figure(ToLongFunction<NodeSummary> figure) {
        return summary.isPresent() ? figure.applyAsLong(summary.get()) : 0;
    }

    static NodeHealth silent(NodeIdentity node, String reason, long inbound) {
        return of(
                node,
                State.SILENT,
                Optional.empty(),
                inbound,
                List.of(new Finding(Level.BAD, "did not answer: " + reason)));
    }

    /** A node that has failed stays a problem for a minute, which is the usual time until another one does its work. */
    static NodeHealth lost(NodeIdentity node, long agoMs) {
        Finding finding = new Finding(
                agoMs < REPLACED_MS ? Level.BAD : Level.WATCH,
                "did not answer: it was removed as dead " + agoMs / 1000 + " s ago");
        return of(node, State.SILENT, Optional.empty(), 0, List.of(finding));
    }

    static NodeHealth older(NodeIdentity node, long inbound) {
        Finding finding = new Finding(Level.UNKNOWN, "its version reports no figures; ask it directly");
        return of(node, State.OLDER, Optional.empty(), inbound, List.of(finding));
    }

    /**
     * Judges a summary.
     *
     * @param visible the findings name no other topics and filters
     */
    static NodeHealth answered(NodeSummary summary, long inbound, VisibleTopics visible) {
        List<Finding> findings = new ArrayList<>();
        addLosses(summary.losses(), visible, findings);
        addSubscribers(summary.subscribers(), visible, findings);
        if (summary.backlog().links() >= NodeSummary.LONG_QUEUE) {
            findings.add(
                    new Finding(Level.WATCH, count(summary.backlog().links(), "message") + " waiting for other nodes"));
        }
        if (summary.backlog().jobs() >= NodeSummary.LONG_QUEUE) {
            findings.add(new Finding(Level.WATCH, count(summary.backlog().jobs(), "open job")));
        }
        addUsage(summary.usage(), findings);
        if (!summary.ready()) {
            findings.add(new Finding(Level.WATCH, "not ready"));
        }
        return of(summary.self(), State.ANSWERED, Optional.of(summary), inbound, findings);
    }

    private static NodeHealth of(
            NodeIdentity node, State state, Optional<NodeSummary> summary, long inbound, List<Finding> own) {
        List<Finding> findings = new ArrayList<>(own);
        if (inbound >= NodeSummary.LONG_QUEUE) {
            findings.add(new Finding(Level.WATCH, count(inbound, "message") + " waiting for it on other nodes"));
        }
        findings.sort(Comparator.comparing(Finding::level));
        Level level = findings.isEmpty() ? Level.GOOD : findings.get(0).level();
        return new NodeHealth(
                node,
                state,
                summary,
                inbound,
                level,
                findings.stream().map(Finding::text).toList());
    }

    private static void addLosses(Losses losses, VisibleTopics visible, List<Finding> findings) {
        Level level = losses.lastAgoMs().orElse(ACUTE_MS) < ACUTE_MS ? Level.BAD : Level.WATCH;
        if (losses.dropped() > 0) {
            String where = losses.topics().stream()
                    .filter(one -> visible.includes(one.topic()))
                    .findFirst()
                    .map(one -> ", lately on " + one.topic() + " ("
                            + String.join(", ", new TreeSet<>(one.dropped().keySet())) + ")")
                    .orElse("");
            findings.add(new Finding(level, count(losses.dropped(), "message") + " dropped" + where));
        }
        if (losses.gaps() > 0) {
            findings.add(new Finding(level, count(losses.gaps(), "gap") + " reported to subscribers"));
        }
    }

    private static void addSubscribers(
            NodeSummary.Subscribers subscribers, VisibleTopics visible, List<Finding> findings) {
        if (subscribers.slow() == 0) {
            return;
        }
        boolean isFull = subscribers.slowest().stream().anyMatch(one -> one.fill() >= FULL_QUEUE);
        String example = visible.ofSlow(subscribers.slowest()).stream()
                .findFirst()
                .map(NodeHealth::describe)
                .orElse("");
        findings.add(
                new Finding(isFull ? Level.BAD : Level.WATCH, count(subscribers.slow(), "slow subscriber") + example));
    }

    private static String describe(SlowSubscriber slow) {
        return ": " + (slow.application().isEmpty() ? "" : slow.application() + " on ")
                + slow.filters().get(0) + ", queue " + Math.round(100 * slow.fill()) + "% full";
    }

    private static void addUsage(Usage usage, List<Finding> findings) {
        if (usage.processors() > 0 && usage.cpuPercent() >= HIGH_PERCENT * usage.processors()) {
            findings.add(new Finding(
                    Level.WATCH, "CPU at " + usage.cpuPercent() + "% with " + count(usage.processors(), "processor")));
        }
        long heapPercent = usage.heapMaxBytes() <= 0 ? 0 : 100 * usage.heapUsedBytes() / usage.heapMaxBytes();
        if (heapPercent >= HIGH_PERCENT) {
            findings.add(new Finding(Level.WATCH, "heap " + heapPercent + "% full"));
        }
    }

    private static String count(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }
}
