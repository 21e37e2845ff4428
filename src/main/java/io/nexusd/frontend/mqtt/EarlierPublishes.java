package io.nexusd.frontend.mqtt;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * The ended connections of one session whose QoS 2 packets the router has yet to accept or refuse. The session has the
 * ids of these packets, so it would confirm a repetition whose original may still fail. Not thread-safe.
 */
final class EarlierPublishes {
    private final List<Publishes> undecided = new ArrayList<>(0);

    /** Adds a connection that has ended, and has flushed its packets. */
    void add(Publishes ended) {
        Future<Void> decided = ended.qos2Decided();
        if (!decided.isComplete()) {
            undecided.add(ended);
            decided.onComplete(result -> undecided.remove(ended));
        }
    }

    boolean isEmpty() {
        return undecided.isEmpty();
    }

    /** Completes when the router has decided about the packets of the connections that have ended so far. */
    Future<?> decided() {
        return Future.join(undecided.stream().map(Publishes::qos2Decided).toList());
    }

    /** Stops waiting. A repetition then counts as a new message, because a second copy is better than none. */
    void abandon() {
        undecided.forEach(Publishes::forgetUnanswered);
        undecided.clear();
    }
}
