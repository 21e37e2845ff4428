package io.nexusd.measure.bridge;

import io.nexusd.client.ReceivedMessage;
import io.nexusd.measure.Arrivals;
import io.nexusd.measure.Waiting;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The messages that a source route has brought into the mesh. Thread-safe. */
final class SourceMessages {
    private static final Duration WAIT = Duration.ofSeconds(15);

    private final Arrivals arrivals;
    private final Set<String> ended = ConcurrentHashMap.newKeySet();

    SourceMessages(Arrivals arrivals) {
        this.arrivals = arrivals;
    }

    void onMessage(ReceivedMessage message) {
        if (message.text().equals(CrashRun.END)) {
            ended.add(message.topic());
            return;
        }
        int number = Integer.parseInt(message.text());
        // The header has name, partition and offset.
        String record = message.header("nexusd-record");
        arrivals.add(number, message.topic(), Long.parseLong(record.substring(record.lastIndexOf(' ') + 1)));
        arrivals.identify(number, record);
    }

    /** Begins to wait for the last message on each topic. */
    void expectEnds() {
        ended.clear();
    }

    /** Waits for some time; returns whether the last messages of that many topics are there. */
    boolean awaitEnds(int topics) {
        return Waiting.holdsWithin(WAIT, () -> ended.size() == topics);
    }
}
