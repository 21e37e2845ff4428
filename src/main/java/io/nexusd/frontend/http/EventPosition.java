package io.nexusd.frontend.http;

import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import java.util.Map;
import java.util.Optional;

/** The position in the event ids of one stream. A client over HTTP returns only its last id, so each id has a complete position. */
final class EventPosition {
    /** An id has to fit into the 8 KiB that proxies allow for a header. */
    private static final int MAX_ORIGINS = 150;

    private Optional<Position> position = Optional.empty();

    void set(Optional<Position> checkpoint) {
        position = checkpoint;
    }

    void onWritten(QueuedMessage message) {
        Envelope envelope = message.envelope();
        if (envelope.number() != 0 && message.kind() != QueuedMessage.Kind.RETAINED && message.deliveryId() == 0) {
            position = position.map(known -> known.after(Map.of(envelope.source(), envelope.number())));
        }
    }

    /** Empty for a subscription without a position. */
    String text() {
        return position.map(known -> known.limitedTo(MAX_ORIGINS).text()).orElse("");
    }
}
