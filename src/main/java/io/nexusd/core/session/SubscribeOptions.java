package io.nexusd.core.session;

import io.nexusd.model.Settings.BackpressurePolicy;
import java.util.List;
import java.util.Optional;

/**
 * The properties of a subscription that its application chooses. They stay the same when the subscription is resumed.
 *
 * @param clientId part of the subscription id, may be empty
 * @param filters topic filters
 * @param group name of the group that shares the messages, empty for none
 * @param maxQueued the largest number of queued messages, 0 for the limit of the daemon
 * @param batches whether the application accepts several messages in one event
 * @param retained whether the subscription gets retained messages
 * @param acknowledgement the rules for acknowledgements; empty if messages count as delivered once they are written
 * @param backpressure the policy for a full queue; empty for that of the daemon
 * @param awaitInterestMs how long its first event waits until the other nodes know the subscription, 0 for not at all
 * @param positions whether the subscriber keeps a position
 * @param durable the name under which a later subscription continues this one, empty for none
 */
public record SubscribeOptions(
        String clientId,
        List<String> filters,
        String group,
        int maxQueued,
        boolean batches,
        boolean retained,
        Optional<AcknowledgementRules> acknowledgement,
        Optional<BackpressurePolicy> backpressure,
        int awaitInterestMs,
        boolean positions,
        String durable) {
    public SubscribeOptions {
        filters = List.copyOf(filters);
    }

    /** The options of a subscription without a name. */
    public SubscribeOptions(
            String clientId,
            List<String> filters,
            String group,
            int maxQueued,
            boolean batches,
            boolean retained,
            Optional<AcknowledgementRules> acknowledgement,
            Optional<BackpressurePolicy> backpressure,
            int awaitInterestMs,
            boolean positions) {
        this(
                clientId,
                filters,
                group,
                maxQueued,
                batches,
                retained,
                acknowledgement,
                backpressure,
                awaitInterestMs,
                positions,
                "");
    }

    /** The options of a subscriber that keeps no position. */
    public SubscribeOptions(
            String clientId,
            List<String> filters,
            String group,
            int maxQueued,
            boolean batches,
            boolean retained,
            Optional<AcknowledgementRules> acknowledgement,
            Optional<BackpressurePolicy> backpressure,
            int awaitInterestMs) {
        this(
                clientId,
                filters,
                group,
                maxQueued,
                batches,
                retained,
                acknowledgement,
                backpressure,
                awaitInterestMs,
                false);
    }

    /** Options without acknowledgements, with the backpressure policy of the daemon, and without a wait for other nodes. */
    public SubscribeOptions(
            String clientId, List<String> filters, String group, int maxQueued, boolean batches, boolean retained) {
        this(clientId, filters, group, maxQueued, batches, retained, Optional.empty(), Optional.empty(), 0);
    }

    /** These options with other filters, each once. */
    public SubscribeOptions with(List<String> otherFilters, boolean wantsRetained) {
        List<String> distinct = otherFilters.stream().distinct().toList();
        return new SubscribeOptions(
                clientId,
                distinct,
                group,
                maxQueued,
                batches,
                wantsRetained,
                acknowledgement,
                backpressure,
                awaitInterestMs,
                positions,
                durable);
    }

    public boolean isNamed() {
        return !durable.isEmpty();
    }

    public boolean isShared() {
        return !group.isEmpty();
    }

    /** Whether the messages of the subscription are jobs. */
    public boolean isWorker() {
        return isShared() && acknowledgement.isPresent();
    }
}
