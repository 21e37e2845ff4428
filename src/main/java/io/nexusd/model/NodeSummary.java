package io.nexusd.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a node tells operators elsewhere about itself. Its size does not depend on the size of the mesh or on the load.
 *
 * @param members the number of other members that it knows
 * @param contacts its neighbours, and the members for which most messages wait
 */
public record NodeSummary(
        NodeIdentity self,
        boolean ready,
        int members,
        Losses losses,
        Backlog backlog,
        Subscribers subscribers,
        Usage usage,
        List<Contact> contacts) {
    /** A shorter queue is the normal effect of a burst. */
    public static final int LONG_QUEUE = 1000;

    public NodeSummary {
        contacts = List.copyOf(contacts);
    }

    /**
     * The losses of the last five minutes. Superseded messages are none.
     *
     * @param gaps reports to subscribers that messages cannot be recovered
     * @param lastAgoMs the age of the latest loss; empty if there is none
     * @param topics those with the latest dropped messages
     */
    public record Losses(
            long dropped, long gaps, OptionalLong lastAgoMs, long droppedSinceStart, List<LosingTopic> topics) {
        public Losses {
            topics = List.copyOf(topics);
        }
    }

    /** A topic, and its dropped messages since the start of the node, by reason. */
    public record LosingTopic(String topic, Map<String, Long> dropped) {
        public LosingTopic {
            dropped = Map.copyOf(dropped);
        }
    }

    /** The messages that wait on the node, by what they wait for. */
    public record Backlog(long subscribers, long links, long jobs) {
        public long total() {
            return subscribers + links + jobs;
        }
    }

    /**
     * The subscriptions of the node.
     *
     * @param slow those whose queue is half full or long
     * @param slowest the first of these, the fullest queue first
     */
    public record Subscribers(int total, int slow, List<SlowSubscriber> slowest) {
        public Subscribers {
            slowest = List.copyOf(slowest);
        }
    }

    /**
     * A subscription that is behind. Its id stays on its node, because it allows a caller to resume or end it.
     *
     * @param application the name that the application gave itself, empty for none
     * @param filters the first of its filters
     */
    public record SlowSubscriber(
            String application, List<String> filters, int queueDepth, int queueLimit, long dropped) {
        public SlowSubscriber {
            filters = List.copyOf(filters);
        }

        /** The share of the queue that is full, 0 to 1. */
        public double fill() {
            return queueLimit <= 0 ? 0 : Math.min(1, (double) queueDepth / queueLimit);
        }
    }

    /**
     * What the process uses.
     *
     * @param cpuPercent of one processor, in the last seconds
     * @param residentBytes 0 where the system does not report it
     * @param appConnections to the application port and the MQTT port
     * @param meshConnections in both directions
     */
    public record Usage(
            int cpuPercent,
            int processors,
            long heapUsedBytes,
            long heapMaxBytes,
            long residentBytes,
            int appConnections,
            int meshConnections) {}

    /**
     * Another member as the node sees it.
     *
     * @param queued the messages that wait for it
     */
    public record Contact(
            NodeId node,
            boolean neighbour,
            boolean suspected,
            boolean linked,
            long silentMs,
            int queued,
            Optional<Boolean> encrypted,
            OptionalLong roundTripUs,
            OptionalLong clockAheadMs) {}
}
