package io.nexusd.frontend.http;

import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;

/** An event on its way from a session to the event loop of a connection, which encodes it. */
sealed interface StreamEvent {
    /** The {@link EventId} as text, empty for an event with which no subscriber resumes. */
    String id();

    /**
     * A message.
     *
     * @param deliveryId 0 without acknowledgements
     * @param payloadField a large payload as a field of JSON, shared by all subscribers; otherwise empty
     */
    record Message(
            String id, Envelope envelope, QueuedMessage.Kind kind, long deliveryId, int deliveries, Bytes payloadField)
            implements StreamEvent {
        /** A message whose payload is encoded with the rest. */
        public Message(String id, Envelope envelope, QueuedMessage.Kind kind, long deliveryId, int deliveries) {
            this(id, envelope, kind, deliveryId, deliveries, Bytes.EMPTY);
        }
    }

    /** An event without a message. */
    record Other(String id, Notice notice) implements StreamEvent {}
}
