package io.nexusd.client;

import java.util.List;

/**
 * The answer of the daemon to a publish.
 *
 * @param messageId the id that subscribers see
 * @param receivers subscriptions on the node of the daemon and other nodes with subscriptions
 * @param dropped subscriptions whose full queues lost a message to this publish
 * @param waiting subscriptions without a stream at the moment, which get the message when they resume
 * @param nodes the outcome of each node with receivers; only with {@link Message#awaitDelivery}
 */
public record Receipt(String messageId, int receivers, int dropped, int waiting, List<Node> nodes) {
    /** The outcomes of a message on one node. */
    public enum Outcome {
        DELIVERED,
        /** At least one subscription will not get the message. */
        DROPPED,
        /** No link to the node was up. */
        UNREACHABLE,
        TIMED_OUT
    }

    /**
     * The outcome of a message on one node.
     *
     * @param subscribers subscriptions that have the message
     * @param dropped subscriptions that will not get it
     */
    public record Node(String id, String name, Outcome outcome, int subscribers, int dropped) {}

    private record Job(int copies, int disks, List<String> missedGroups, boolean isDuplicate) {
        static final Job NONE = new Job(0, 0, List.of(), false);
    }

    public Receipt {
        nodes = TaggedList.copyOf(nodes);
    }

    /** Returns this receipt with a number of {@link #copies}. */
    public Receipt withCopies(int copies) {
        return copies == copies() ? this : with(new Job(copies, disks(), missedGroups(), isDuplicate()));
    }

    /** Returns this receipt with a number of {@link #disks}. */
    public Receipt withDisks(int disks) {
        return disks == disks() ? this : with(new Job(copies(), disks, missedGroups(), isDuplicate()));
    }

    /** The number of data directories that had the job when it was confirmed, from 0 to 2. */
    public int disks() {
        return TaggedList.tagOf(nodes, Job.class, Job.NONE).disks();
    }

    /** Returns this receipt with {@link #missedGroups}. */
    public Receipt withMissedGroups(List<String> groups) {
        return groups.equals(missedGroups())
                ? this
                : with(new Job(copies(), disks(), List.copyOf(groups), isDuplicate()));
    }

    /** Returns this receipt with {@link #isDuplicate}. */
    public Receipt withDuplicate(boolean duplicate) {
        return duplicate == isDuplicate() ? this : with(new Job(copies(), disks(), missedGroups(), duplicate));
    }

    /** Whether an earlier publish has made this job already. {@link #messageId} is then the id of that one. */
    public boolean isDuplicate() {
        return TaggedList.tagOf(nodes, Job.class, Job.NONE).isDuplicate();
    }

    private Receipt with(Job job) {
        return new Receipt(messageId, receivers, dropped, waiting, new TaggedList<>(nodes, job));
    }

    /** The groups, as name/filter, that did not get the message because they are full. See {@link Message#requireJob}. */
    public List<String> missedGroups() {
        return TaggedList.tagOf(nodes, Job.class, Job.NONE).missedGroups();
    }

    /** The number of nodes that had the job when it was confirmed, 1 or 2. It is 0 for other messages. */
    public int copies() {
        return TaggedList.tagOf(nodes, Job.class, Job.NONE).copies();
    }

    @Override
    public String toString() {
        return "Receipt[messageId=" + messageId + ", receivers=" + receivers + ", dropped=" + dropped + ", waiting="
                + waiting + ", nodes=" + nodes + (copies() == 0 ? "" : ", copies=" + copies())
                + (disks() == 0 ? "" : ", disks=" + disks())
                + (missedGroups().isEmpty() ? "" : ", missedGroups=" + missedGroups())
                + (isDuplicate() ? ", duplicate]" : "]");
    }

    /** Whether the message has reached every receiver; known only with {@link Message#awaitDelivery}. */
    public boolean isDelivered() {
        return !nodes.isEmpty() && nodes.stream().allMatch(node -> node.outcome() == Outcome.DELIVERED);
    }
}
