package io.nexusd.client;

import java.util.List;

/** An event of a subscription, other than a message. It is reported in order with the messages, on the thread of the handler. */
public sealed interface SubscriptionEvent {
    /**
     * Messages were missed, and will not come.
     *
     * @param filters the topics of the subscription
     * @param missed the number of messages, or {@link #UNKNOWN}
     */
    record Gap(List<String> filters, long missed) implements SubscriptionEvent {
        /** The mesh no longer has the messages, and cannot count them. */
        public static final long UNKNOWN = -1;

        public Gap {
            filters = List.copyOf(filters);
        }
    }

    /**
     * The daemon has dropped messages of this subscription.
     *
     * @param dropped messages that did not fit the queue, because the handler is too slow
     * @param expired messages whose lifetime ended in the queue
     * @param reason the explanation of the daemon
     */
    record Dropped(long dropped, long expired, String reason) implements SubscriptionEvent {}

    /** The stream of the subscription has ended. It is resumed as soon as a daemon can be reached. */
    record Interrupted(String reason) implements SubscriptionEvent {}

    /** The subscription has a stream again. A gap is reported separately. */
    record Resumed(String daemon) implements SubscriptionEvent {}

    /** The subscription cannot continue, for example because its right was withdrawn. The last event. */
    record Ended(NexusdException failure) implements SubscriptionEvent {}
}
