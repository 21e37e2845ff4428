package io.nexusd.frontend.admin.inspect;

import io.nexusd.model.QueueFill;
import io.nexusd.model.Settings;
import io.nexusd.proto.admin.NodeHealth;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.survey.SurveyWire.Backlog;
import io.nexusd.proto.survey.SurveyWire.Contact;
import io.nexusd.proto.survey.SurveyWire.Losses;
import io.nexusd.proto.survey.SurveyWire.NodeSummary;
import io.nexusd.proto.survey.SurveyWire.SlowSubscriber;
import io.nexusd.proto.survey.SurveyWire.Subscribers;
import io.nexusd.proto.survey.SurveyWire.Usage;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Judges one node. */
final class NodeVerdict {
    static final String SILENT = "silent";

    /** A shorter queue is the normal effect of a burst. */
    static final int LONG_QUEUE = 1000;

    static final double SLOW_FILL = 0.5;

    /** After this time without a further one, losses are no longer an acute problem. */
    private static final long ACUTE_MS = 10_000;

    /** Well above the error of the measurement on a busy link. */
    private static final long CLOCK_TOLERANCE_MS = 5000;

    private static final long REPLACED_MS = 60_000;
    private static final double FULL_QUEUE = 0.95;
    private static final int HIGH_PERCENT = 90;

    /** The most serious one first. */
    enum Level {
        BAD,
        WATCH,
        UNKNOWN,
        GOOD
    }

    private final NodeHealth.Builder health;
    private final SortedMap<Level, List<String>> findings = new TreeMap<>();

    /** Begins the verdict on a node, for which {@code inbound} messages wait on others. */
    NodeVerdict(Peer node, long inbound) {
        health = NodeHealth.newBuilder()
                .setInstanceUuid(node.getInstanceUuid())
                .setName(node.getName())
                .setEndpoint(node.getEndpoint())
                .setClusterId(node.getClusterId())
                .setVersion(node.getVersion())
                .setProtocolVersion(node.getProtocolVersion())
                .setAppPort(node.getAppPort())
                .setStartedAtMs(node.getStartedAtMs())
                .setRole(node.getRole())
                .setHasDisk(node.getHasDisk())
                .setPrincipal(node.getPrincipal())
                .setInbound(inbound);
    }

    void addMissingRules() {
        add(Level.WATCH, "has no access rules, so its applications may do everything");
    }

    NodeHealth silent(String reason) {
        add(Level.BAD, "did not answer: " + reason);
        return conclude(SILENT);
    }

    /** A node that has failed stays a problem for a minute, which is the usual time until another one does its work. */
    NodeHealth lost(long agoMs) {
        add(
                agoMs < REPLACED_MS ? Level.BAD : Level.WATCH,
                "did not answer: it was removed as dead " + agoMs / 1000 + " s ago");
        return conclude(SILENT);
    }

    /** Judges a summary. The findings name only visible topics and filters. */
    NodeHealth answered(NodeSummary summary, VisibleTopics visible) {
        Backlog backlog = summary.getBacklog();
        Usage usage = summary.getUsage();
        addLosses(summary.getLosses(), visible);
        addSubscribers(summary.getSubscribers(), visible);
        addQueue(backlog.getLinks(), "message", " waiting for other nodes");
        addQueue(backlog.getJobs(), "open job", "");
        if (backlog.getLinkPercent() >= 100 * SLOW_FILL) {
            add(
                    backlog.getLinkPercent() >= 100 * FULL_QUEUE ? Level.BAD : Level.WATCH,
                    "its queue for another node is " + backlog.getLinkPercent() + "% full");
        }
        addUsage(usage);
        addRoom(summary);
        addRetained(summary);
        addClock(summary.getContactsList());
        // The server that reports a pair is sound itself.
        summary.getUnreachableList()
                .forEach(pair -> add(pair.startsWith(health.getName() + " ") ? Level.BAD : Level.WATCH, pair));
        if (!summary.getIsolation().isEmpty()) {
            add(Level.BAD, summary.getIsolation());
        }
        if (!summary.getRefusedNode().isEmpty()) {
            add(Level.WATCH, "refuses a node at " + summary.getRefusedNode());
        }
        addDisk(summary);
        if (summary.getRejectedConfig()) {
            add(Level.WATCH, "has not applied all of its configuration; its log and /configz say why");
        }
        if (!summary.getReady()) {
            add(Level.WATCH, "not ready");
        }
        health.getFiguresBuilder()
                .setDropped(summary.getLosses().getDropped())
                .setGaps(summary.getLosses().getGaps())
                .setDroppedSinceStart(summary.getLosses().getDroppedSinceStart())
                .setBacklog(backlog.getSubscribers() + backlog.getLinks() + backlog.getJobs())
                .setSubscriptions(summary.getSubscribers().getTotal())
                .setSlowSubscriptions(summary.getSubscribers().getSlow())
                .setCpuPercent(usage.getCpuPercent())
                .setHeapUsedBytes(usage.getHeapUsedBytes())
                .setHeapMaxBytes(usage.getHeapMaxBytes())
                .setResidentBytes(usage.getResidentBytes())
                .setAppConnections(usage.getAppConnections())
                .setMeshConnections(usage.getMeshConnections());
        return conclude("answered");
    }

    private NodeHealth conclude(String state) {
        addQueue(health.getInbound(), "message", " waiting for it on other nodes");
        findings.values().forEach(health::addAllFindings);
        return health.setState(state)
                .setLevel(Meters.text(findings.isEmpty() ? Level.GOOD : findings.firstKey()))
                .build();
    }

    private void add(Level level, String text) {
        findings.computeIfAbsent(level, first -> new ArrayList<>()).add(text);
    }

    private void addQueue(long length, String noun, String place) {
        if (length >= LONG_QUEUE) {
            add(Level.WATCH, count(length, noun) + place);
        }
    }

    /** The share of the queue that is full, 0 to 1. */
    static double fill(SlowSubscriber slow) {
        return QueueFill.of(
                slow.getQueueDepth(), slow.getQueueLimit(), slow.getQueueBytes(), slow.getQueueLimitBytes());
    }

    private void addLosses(Losses losses, VisibleTopics visible) {
        Level level = losses.hasLastAgoMs() && losses.getLastAgoMs() < ACUTE_MS ? Level.BAD : Level.WATCH;
        if (losses.getDropped() > 0) {
            String where = losses.getTopicsList().stream()
                    .filter(one -> visible.includes(one.getTopic()))
                    .findFirst()
                    .map(one -> ", lately on " + one.getTopic() + " ("
                            + String.join(
                                    ", ", new TreeSet<>(one.getDroppedMap().keySet())) + ")")
                    .orElse("");
            String reasons =
                    losses.getReasonsCount() > 1 ? " (" + String.join(", ", losses.getReasonsList()) + ")" : "";
            add(level, count(losses.getDropped(), "message") + " dropped" + reasons + where);
        }
        if (losses.getGaps() > 0) {
            add(level, count(losses.getGaps(), "gap") + " reported to subscribers");
        }
    }

    private void addSubscribers(Subscribers subscribers, VisibleTopics visible) {
        if (subscribers.getSlow() == 0) {
            return;
        }
        boolean isFull = subscribers.getSlowestList().stream().anyMatch(one -> fill(one) >= FULL_QUEUE);
        String example = subscribers.getSlowestList().stream()
                .flatMap(one -> visible.of(one.getFiltersList()).stream().map(filter -> describe(one, filter)))
                .findFirst()
                .orElse("");
        add(isFull ? Level.BAD : Level.WATCH, count(subscribers.getSlow(), "slow subscriber") + example);
    }

    private static String describe(SlowSubscriber slow, String filter) {
        return ": " + (slow.getApplication().isEmpty() ? "" : slow.getApplication() + " on ") + filter + ", queue "
                + Math.round(100 * fill(slow)) + "% full";
    }

    /** A clock counts as wrong if it differs from those of most contacts. Of two nodes that disagree, both are named. */
    private void addClock(List<Contact> contacts) {
        long[] aheadMs = contacts.stream()
                .filter(Contact::hasClockAheadMs)
                .mapToLong(contact -> -contact.getClockAheadMs())
                .sorted()
                .toArray();
        if (2
                        * LongStream.of(aheadMs)
                                .filter(ms -> Math.abs(ms) > CLOCK_TOLERANCE_MS)
                                .count()
                > aheadMs.length) {
            long medianMs = aheadMs[aheadMs.length / 2];
            if (Math.abs(medianMs) > CLOCK_TOLERANCE_MS) {
                add(
                        Level.WATCH,
                        "its clock is " + count(Math.round(Math.abs(medianMs) / 1000.0), "second")
                                + (medianMs > 0 ? " ahead of" : " behind") + " its peers; check NTP");
            }
        }
    }

    private void addDisk(NodeSummary summary) {
        if (summary.getRefusingDisk()) {
            add(Level.BAD, "refuses writes to data.dir, which is full, fails or hangs; its log has the cause");
        }
        if (summary.getSlowDisk()) {
            add(Level.WATCH, "its disk is slow to sync; check the disk of data.dir and its limits");
        }
    }

    private void addRoom(NodeSummary summary) {
        int percent = summary.getJobsPercent();
        if (percent >= 50) {
            add(
                    percent >= 100 ? Level.BAD : Level.WATCH,
                    "its backlog takes " + percent
                            + "% of the room of one group, and publishes are refused at 100%; `nexusd-cli GROUPS` shows which group needs workers or is unused");
        }
        if (summary.getSessionsPercent() >= 50) {
            add(
                    summary.getSessionsPercent() >= 100 ? Level.BAD : Level.WATCH,
                    "its stored sessions hold " + summary.getSessionsPercent()
                            + "% of the room of one session, whose publishers are refused at 100%; `nexusd-cli DURABLES` and `nexusd-cli MQTT` show which subscriber is slow or unused");
        }
        if (summary.getEvictedSessions() > 0) {
            add(
                    Level.WATCH,
                    count(summary.getEvictedSessions(), "absent MQTT session")
                            + " ended for lack of room; raise mqtt.max-sessions, data.max-bytes or the memory");
        }
        if (summary.getLacksPlace()) {
            add(
                    Level.WATCH,
                    "keeps retained messages and MQTT sessions only in memory, and needs another server for jobs: "
                            + Settings.Data.NO_PLACE);
        }
    }

    private void addRetained(NodeSummary summary) {
        int percent = summary.getRetainedPercent();
        if (percent >= 50) {
            add(
                    percent >= 100 ? Level.BAD : Level.WATCH,
                    "retained messages take " + percent
                            + "% of their room, and new ones are refused at 100%; clear unused topics with"
                            + " `nexusd-cli PUB TOPIC '' --retain`, or raise retained.max-messages, retained.max-bytes or the memory");
        }
        if (summary.getRetainedMissing() > 0) {
            add(
                    Level.BAD,
                    "has no room for at least " + count(summary.getRetainedMissing(), "retained message")
                            + " of the mesh, so reads of them fail; raise retained.max-bytes or the memory");
        }
        if (summary.getRetainedUnstored() > 0) {
            add(
                    Level.WATCH,
                    count(summary.getRetainedUnstored(), "retained MQTT message")
                            + " delivered but not stored, for lack of room or of a server");
        }
    }

    private void addUsage(Usage usage) {
        if (usage.getProcessors() > 0 && usage.getCpuPercent() >= HIGH_PERCENT * usage.getProcessors()) {
            add(Level.WATCH, "CPU at " + usage.getCpuPercent() + "% with " + count(usage.getProcessors(), "processor"));
        }
        long heapPercent = usage.getHeapMaxBytes() <= 0 ? 0 : 100 * usage.getHeapUsedBytes() / usage.getHeapMaxBytes();
        if (heapPercent >= HIGH_PERCENT) {
            add(Level.WATCH, "heap " + heapPercent + "% full");
        }
    }

    private static String count(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }
}
