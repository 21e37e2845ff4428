package io.nexusd.core.session;

import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.model.Loss;
import io.nexusd.model.Position;
import java.util.List;
import java.util.Optional;

/** An event on the stream of a subscriber that is not a message. */
public sealed interface Notice extends SubscriberEvent {
    /**
     * The first event of every stream.
     *
     * @param gapDetected whether messages were missed that will not be replayed
     * @param missedMessages the number of those messages, or {@link #UNKNOWN}
     * @param replayStarted whether replayed messages follow
     * @param members the other nodes that know the subscription; none if the application did not wait for them
     * @param position where the stream begins, for a subscriber that keeps a position
     * @param node the instance of this node; may be empty
     * @param gaps what is known about the missed messages
     * @param durable the name of the subscription; empty for none
     */
    record SubscriptionInfo(
            String id,
            List<String> filters,
            boolean gapDetected,
            long missedMessages,
            boolean replayStarted,
            InformedMembers members,
            Optional<Position> position,
            String node,
            List<Gap> gaps,
            String durable)
            implements Notice {
        /** The value for an unknown number of missed messages. */
        public static final long UNKNOWN = -1;

        private static final InformedMembers NOBODY = new InformedMembers(0, 0);

        public SubscriptionInfo {
            filters = List.copyOf(filters);
            gaps = List.copyOf(gaps);
        }

        public SubscriptionInfo(
                String id, List<String> filters, boolean gapDetected, long missedMessages, boolean replayStarted) {
            this(id, filters, gapDetected, missedMessages, replayStarted, NOBODY, Optional.empty(), "", List.of(), "");
        }

        /** The same event with the other nodes that know the subscription. */
        public SubscriptionInfo with(InformedMembers informed) {
            return new SubscriptionInfo(
                    id, filters, gapDetected, missedMessages, replayStarted, informed, position, node, gaps, durable);
        }

        /** The same event with another number of missed messages. */
        public SubscriptionInfo missing(long missed) {
            return new SubscriptionInfo(
                    id, filters, missed != 0, missed, replayStarted, members, position, node, gaps, durable);
        }

        /** The same event for a subscription with a name. */
        public SubscriptionInfo named(String name) {
            return new SubscriptionInfo(
                    id, filters, gapDetected, missedMessages, replayStarted, members, position, node, gaps, name);
        }

        /** The same event with the causes of its gap. */
        public SubscriptionInfo because(List<Gap> causes) {
            return new SubscriptionInfo(
                    id, filters, gapDetected, missedMessages, replayStarted, members, position, node, causes, durable);
        }

        /** The same event with the place at which the stream begins. */
        public SubscriptionInfo at(Optional<Position> start, String instance) {
            return new SubscriptionInfo(
                    id, filters, gapDetected, missedMessages, replayStarted, members, start, instance, gaps, durable);
        }
    }

    /** The jobs of these deliveries are cancelled. */
    record Cancelled(List<Long> deliveryIds) implements Notice {
        public Cancelled {
            deliveryIds = List.copyOf(deliveryIds);
        }
    }

    /** A sign of life on a stream without other events. */
    record Heartbeat() implements Notice {}

    /** The position after all earlier events, for a subscriber that keeps one. */
    record Checkpoint(Position position) implements Notice {}

    /**
     * An unknown number of messages cannot be recovered. They were published between two times, each 0 if it is not known.
     *
     * @param origin the node on which they were published; empty if it is not known, or for several
     */
    record Gap(Loss reason, String origin, long fromMs, long untilMs) implements Notice {
        /** The form in which subscribers that do not know this event learn of the loss. */
        public BackpressureWarning asWarning() {
            return new BackpressureWarning(1, 0, 0, 0, BackpressureWarning.Cause.GAP, 0);
        }
    }

    /**
     * Messages were lost in the queue of the subscriber since the last warning.
     *
     * @param oldestAgeMs the time that the oldest queued message has waited
     */
    record BackpressureWarning(
            long dropped, long expired, int queueDepth, int queueLimit, Cause cause, long oldestAgeMs)
            implements Notice {
        /** The cause of the losses. */
        public enum Cause {
            /** Messages were dropped while the stream accepted nothing. */
            SLOW_CONSUMER,
            /** Messages were dropped although the stream accepted more. */
            BURST,
            /** No message was dropped, but some have expired. */
            TTL_EXPIRED,
            /** See {@link Gap}. */
            GAP
        }
    }
}
