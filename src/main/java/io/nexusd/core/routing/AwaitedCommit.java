package io.nexusd.core.routing;

import io.nexusd.model.Envelope;
import io.nexusd.model.Sender;
import java.util.BitSet;
import java.util.stream.Stream;

/** The publishes of a burst that the stored sessions of one other node want. */
final class AwaitedCommit {
    private final BitSet refusable = new BitSet();
    private long lastNumber;

    /** Whether a publisher can be told of a failure. An MQTT 3 device would repeat the message for ever, and send no other. */
    static boolean isRefusable(Envelope message) {
        return message.sender().retaining() == Sender.Retaining.OR_REFUSE;
    }

    void add(int index, Envelope message, boolean isForwarded) {
        refusable.set(index, isRefusable(message));
        if (isForwarded) {
            lastNumber = message.number();
        }
    }

    /** The number of the last one that is forwarded to the node; 0 if none is. */
    long lastNumber() {
        return lastNumber;
    }

    /** The indexes of those whose publishers can be told of a failure. */
    Stream<Integer> refusable() {
        return refusable.stream().boxed();
    }
}
