package io.nexusd.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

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

        private record Extent(String reason, String sourceNode, long fromMs, long untilMs) {
            static final Extent NOT_STATED = new Extent("", "", 0, 0);
        }

        public Gap {
            filters = TaggedList.copyOf(filters);
        }

        /** Returns this gap with what the daemon knows about it. Times are milliseconds since 1970; 0 and empty texts are unknown. */
        public Gap withExtent(String reason, String sourceNode, long fromMs, long untilMs) {
            return new Gap(new TaggedList<>(filters, new Extent(reason, sourceNode, fromMs, untilMs)), missed);
        }

        /** One of {@code evicted}, {@code node_lost} and {@code unknown_position}, or several with commas; empty if the daemon states none. */
        public String reason() {
            return extent().reason();
        }

        /** The {@link ReceivedMessage#sourceNode} of the missing messages; empty if it is unknown, or there are several. */
        public String sourceNode() {
            return extent().sourceNode();
        }

        /** No missing message was published before this time. */
        public Optional<Instant> from() {
            return time(extent().fromMs());
        }

        /** No missing message was published after this time. */
        public Optional<Instant> until() {
            return time(extent().untilMs());
        }

        /** What is known beside the number, such as {@code reason=evicted source=...}; empty if nothing is. */
        public String details() {
            return ((reason().isEmpty() ? "" : " reason=" + reason())
                            + (sourceNode().isEmpty() ? "" : " source=" + sourceNode())
                            + from().map(time -> " from=" + time).orElse("")
                            + until().map(time -> " until=" + time).orElse(""))
                    .strip();
        }

        @Override
        public String toString() {
            return "Gap[filters=" + filters + ", missed=" + missed + (details().isEmpty() ? "" : ", " + details())
                    + "]";
        }

        private Extent extent() {
            return TaggedList.tagOf(filters, Extent.class, Extent.NOT_STATED);
        }

        private static Optional<Instant> time(long ms) {
            return ms == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(ms));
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
