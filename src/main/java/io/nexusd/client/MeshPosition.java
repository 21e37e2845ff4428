package io.nexusd.client;

import java.util.HashMap;
import java.util.Map;

/**
 * The point from which any node of the mesh resumes a subscription: the last position that a daemon has sent, and the highest number of each
 * source since then. Lives on the event loop of its client.
 */
final class MeshPosition {
    /** Each value is one mutable number, so that a message allocates nothing. */
    private final Map<String, long[]> highestBySource = new HashMap<>();

    private String token = "";

    /** Sets the position, which covers all messages so far; empty for none. */
    void moveTo(String position) {
        token = position;
        highestBySource.clear();
    }

    /** Notes a message that needs no acknowledgement. */
    void received(ReceivedMessage message) {
        long sequence = message.sourceSequence();
        if (sequence != 0 && !token.isEmpty() && message.kind() != ReceivedMessage.Kind.RETAINED) {
            long[] highest = highestBySource.computeIfAbsent(message.sourceNode(), source -> new long[1]);
            if (Long.compareUnsigned(sequence, highest[0]) > 0) {
                highest[0] = sequence;
            }
        }
    }

    String token() {
        return token;
    }

    Map<String, Long> lastSequences() {
        Map<String, Long> sequences = new HashMap<>();
        highestBySource.forEach((source, highest) -> sequences.put(source, highest[0]));
        return sequences;
    }
}
