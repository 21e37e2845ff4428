package io.nexusd.frontend.mqtt;

import io.nexusd.model.Envelope;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages that a session has accepted although they are older than its filter, because they were on their way. A merge with another copy
 * of the session must not add them again. Not thread-safe.
 */
final class EarlyMessages {
    private static final int MAX_RUNS = 16;
    private static final int RUN_BYTES = 96;

    /** The messages of an origin on a topic, from a number on. */
    private record Run(String origin, String topic, long first) {
        boolean contains(Envelope message) {
            return message.number() >= first && origin.equals(message.source()) && topic.equals(message.topic());
        }
    }

    private final List<Run> runs = new ArrayList<>(0);

    void add(Envelope message) {
        if (!contains(message)) {
            if (runs.size() == MAX_RUNS) {
                runs.remove(0);
            }
            runs.add(new Run(message.source(), message.topic(), message.number()));
        }
    }

    long bytes() {
        long bytes = 0;
        for (Run run : runs) {
            bytes += RUN_BYTES + run.topic().length();
        }
        return bytes;
    }

    /** Whether the session has accepted a message, if it has arrived. */
    boolean contains(Envelope message) {
        for (Run run : runs) {
            if (run.contains(message)) {
                return true;
            }
        }
        return false;
    }
}
