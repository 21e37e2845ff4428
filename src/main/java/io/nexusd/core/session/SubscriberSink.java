package io.nexusd.core.session;

import io.vertx.core.Future;
import java.util.List;

/**
 * The stream of one subscriber, as its session uses it. Each frontend implements it with the encoding of its protocol. All methods are
 * called on the event loop of the sessions.
 */
public interface SubscriberSink {
    /** The session that writes to a sink. Its methods are called on the event loop of the sessions; {@code onWritable} and
     * {@code onClosed} never from {@link #open}. */
    interface Listener {
        /** The sink accepts events again. */
        void onWritable();

        /** The sink was closed by either side. Called exactly once. */
        void onClosed();
    }

    /** The reason for which a stream is broken off. */
    enum Abort {
        /** Its subscriber does not read, and what waits for it is needed for others. */
        NO_MEMORY,
        WRITE_FAILED
    }

    /** Called once, before anything is written. */
    void open(SubscribeOptions options, Listener listener);

    /** Whether the sink accepts more now. The session asks before it writes messages. */
    boolean writable();

    /** Whether the first event was given to this sink, but is not written yet. */
    default boolean withholdsFirstEvent() {
        return false;
    }

    /** Whether this sink checks the rights for each message, so that its filters may be wider than those. */
    default boolean withholdsDenied() {
        return false;
    }

    /** Whether the subscriber is not connected, although the sink stays. Publishers do not wait for such a subscriber. */
    default boolean isAway() {
        return false;
    }

    /** Whether the subscriber is away, and its messages are kept up to the byte limit of its queue, however many they are. */
    default boolean collects() {
        return false;
    }

    /** Whether it is the sink of a subscription with a name, which keeps a message that has failed. */
    default boolean isNamed() {
        return false;
    }

    /** Only for the sink of a subscription that is stored. */
    default BacklogOwner backlogOwner() {
        return List::of;
    }

    /** The sink that has sent the last write and sends the next: this one, unless it passes its events to changing streams. */
    default SubscriberSink carrier() {
        return this;
    }

    /** The number of further deliveries of an acknowledged subscription that may await their acknowledgements now. */
    default int freeDeliveries() {
        return Integer.MAX_VALUE;
    }

    /** Whether this message of an acknowledged subscription is to be acknowledged. Otherwise it counts as delivered once it is written. */
    default boolean awaitsAcknowledgement(QueuedMessage message) {
        return true;
    }

    /** Whether the protocol allows that this message is lost. Where room is short, such messages give way to all others. */
    default boolean mayDiscard(QueuedMessage message) {
        return false;
    }

    /** Whether the first event of a resumed stream tells the subscriber of gaps, so that it has to wait for the origins. */
    default boolean announcesGaps() {
        return true;
    }

    /** Whether the sink may have messages that it {@link #refuses}. */
    default boolean mayRefuse() {
        return false;
    }

    /** Whether the protocol cannot carry this message to the subscriber. It is then no delivery, and the sink skips it if it is written. */
    default boolean refuses(QueuedMessage message) {
        return false;
    }

    /** Whether the protocol requires that an interrupted delivery of this message is repeated, even if the message has expired. */
    default boolean mustRepeat(QueuedMessage message) {
        return false;
    }

    /**
     * Writes live messages, in order. A sink whose subscriber accepts batches may write them as one event.
     *
     * @param messages valid during the call only
     */
    void write(List<QueuedMessage> messages);

    /** Writes events that precede the live messages: retained and replayed messages, in order. */
    default void writeBacklog(List<SubscriberEvent> events) {
        for (SubscriberEvent event : events) {
            if (event instanceof QueuedMessage message) {
                write(List.of(message));
            } else {
                notice((Notice) event);
            }
        }
    }

    /** Completes, on any thread, when the last write of messages has left this process; fails if it never will. */
    default Future<?> lastWrite() {
        return Future.succeededFuture();
    }

    /** The memory that the write of a message takes for this sink alone. The payload of a large message must be shared. */
    default int copiedBytes(QueuedMessage message) {
        return message.bytes()
                - (message.isLarge() ? message.envelope().payload().size() : 0);
    }

    /** Breaks the stream off and discards what was not sent, so that the subscriber resumes. Has no effect on a closed stream. */
    default void abort(Abort reason) {
        end(EndReason.NOT_READY);
    }

    /** The subscriber has shown on another connection that it lives, although it cannot answer on this one. */
    default void onSignOfLife() {}

    /** Writes an event that is not a message. */
    void notice(Notice notice);

    /**
     * Ends the stream after all earlier writes. Later writes and ends are ignored.
     *
     * @param detail an explanation in addition to {@code reason}, otherwise empty
     * @return completes when everything has left this process, or the stream is closed
     */
    Future<Void> end(EndReason reason, String detail);

    /** As {@link #end(EndReason, String)}, without an explanation. */
    default Future<Void> end(EndReason reason) {
        return end(reason, "");
    }

    /**
     * Whether the subscriber has closed the stream itself, as opposed to a lost connection. Such a subscription lingers for a shorter time,
     * since its application has probably finished with it.
     */
    default boolean hasLeft() {
        return false;
    }
}
