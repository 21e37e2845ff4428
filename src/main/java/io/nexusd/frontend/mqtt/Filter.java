package io.nexusd.frontend.mqtt;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import java.util.Optional;

/**
 * One subscription of a client, as MQTT counts them.
 *
 * @param text as the client has sent it
 * @param topics the filter under its name in the mesh
 * @param group empty unless the subscription is shared
 * @param identifier 0 for none
 * @param since the clock of the mesh when it was added; 0 until that is known
 * @param request the number of the last SUBSCRIBE that has asked for its retained messages; 0 for none
 */
record Filter(
        String text,
        String topics,
        String group,
        int qos,
        boolean noLocal,
        boolean retainAsPublished,
        boolean wantsRetained,
        int identifier,
        long since,
        int request) {
    /** The clocks of two nodes agree within the delay of a note, so a live message may seem a little older than it is. */
    private static final long SKEW_NS = 1_000_000_000L;

    /**
     * Parses a filter.
     *
     * @throws Violation if it breaks a rule of MQTT or of the mesh
     */
    static Filter of(
            String text, int qos, boolean noLocal, boolean retainAsPublished, boolean wantsRetained, int identifier) {
        String[] parts = SharedFilter.isShared(text) ? text.split("/", 3) : new String[] {"", "", text};
        String filter = parts.length == 3 ? parts[2] : "";
        String topics = filter.isEmpty() ? filter : MqttTopics.toMesh(filter);
        Topic.problemWithFilter(topics)
                .or(() -> SharedFilter.isShared(text) ? SharedFilter.problemWithGroup(parts[1]) : Optional.empty())
                .ifPresent(problem -> {
                    throw new Violation(Reason.INVALID_FILTER, problem);
                });
        return new Filter(text, topics, parts[1], qos, noLocal, retainAsPublished, wantsRetained, identifier, 0, 0);
    }

    boolean isShared() {
        return !group.isEmpty();
    }

    Filter since(long clock) {
        return new Filter(
                text, topics, group, qos, noLocal, retainAsPublished, wantsRetained, identifier, clock, request);
    }

    Filter requestedBy(int number) {
        return new Filter(
                text, topics, group, qos, noLocal, retainAsPublished, wantsRetained, identifier, since, number);
    }

    /**
     * Whether a message on a matching topic is for this subscription. All filters of a client share one position, so a replay can have
     * messages from before this one was added.
     */
    boolean isDue(QueuedMessage message) {
        long number = message.envelope().number();
        return switch (message.kind()) {
            case RETAINED -> wantsRetained;
            case REPLAYED -> number == 0 || number > since;
            case LIVE -> number == 0 || number > since - SKEW_NS;
        };
    }

    /** Whether No Local keeps a message from the client. */
    boolean isOwn(QueuedMessage message, String sender) {
        return noLocal && MessageMapping.isFrom(message.envelope(), sender);
    }
}
