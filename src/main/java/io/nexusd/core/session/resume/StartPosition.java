package io.nexusd.core.session.resume;

import io.nexusd.core.session.QueuedMessage;
import java.util.HashMap;
import java.util.Map;

/**
 * The position of an application that has received no message of its subscription yet, although some may have been written to its stream.
 * Not thread-safe.
 */
public final class StartPosition {
    /** By topic, the number before the first message that was missed while there was no stream. */
    private final Map<String, Long> missed = new HashMap<>();

    private String firstId = "";
    private String firstTopic = "";
    private long firstSequence;

    /** Notes a live message that was written to the stream. */
    public void onWritten(QueuedMessage message) {
        if (firstSequence == 0) {
            firstId = message.envelope().messageId();
            firstTopic = message.topic();
            firstSequence = message.sequence();
        }
    }

    /** Returns by topic the number after which messages have to be replayed; {@link #firstId} covers other topics. */
    public Map<String, Long> resume(Map<String, Long> missedNow) {
        missedNow.forEach((topic, sequence) -> missed.merge(topic, sequence, Math::min));
        Map<String, Long> positions = new HashMap<>(missed);
        if (firstSequence > 0) {
            positions.merge(firstTopic, firstSequence - 1, Math::min);
        }
        return positions;
    }

    /** The first live message that was written; empty if there was none. All later ones came to this node after it. */
    public String firstId() {
        return firstId;
    }
}
