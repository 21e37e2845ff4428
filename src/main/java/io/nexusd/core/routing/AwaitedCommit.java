package io.nexusd.core.routing;

import io.nexusd.core.replay.StoredGap;
import io.nexusd.model.Envelope;
import io.nexusd.model.Sender;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/** The publishes of a burst that the stored sessions of one node want. */
final class AwaitedCommit {
    /** A wait can be long, so it keeps no payload. */
    private record Published(String topic, long number) {}

    private final BitSet refusable = new BitSet();

    /** The publishes that a stored session did not find in the origin log. */
    private final BitSet evicted = new BitSet(0);

    /** By index in the burst; null for the other publishes. */
    private final List<Published> messages = new ArrayList<>();

    private long lastNumber;

    /** The same for those without a lifetime. */
    private long lastLastingNumber;

    /** The forwarded one whose lifetime ends last; null if none has a lifetime. */
    private Envelope lastToExpire;

    /** Whether a publisher can be told of a failure. An MQTT 3 device would repeat the message for ever, and send no other. */
    static boolean isRefusable(Envelope message) {
        return message.sender().retaining() == Sender.Retaining.OR_REFUSE;
    }

    /** Adds a publish. The indexes ascend. */
    void add(int index, Envelope message, boolean isForwarded) {
        refusable.set(index, isRefusable(message));
        while (messages.size() < index) {
            messages.add(null);
        }
        messages.add(new Published(message.topic(), message.number()));
        if (isForwarded) {
            onForwarded(message);
        }
    }

    private void onForwarded(Envelope message) {
        lastNumber = message.number();
        if (message.expiresNs() == Envelope.NEVER) {
            lastLastingNumber = lastNumber;
        } else if (lastToExpire == null || message.expiresNs() - lastToExpire.expiresNs() > 0) {
            lastToExpire = message;
        }
    }

    /** A link drops expired messages, so they are not awaited. Returns whether that lowers {@link #lastNumber}. */
    boolean skipExpired(long nowNs) {
        boolean skips = lastNumber > lastLastingNumber && lastToExpire.expiredAt(nowNs);
        if (skips) {
            lastNumber = lastLastingNumber;
        }
        return skips;
    }

    /** The number of the last one that is forwarded to the node; 0 if none is. */
    long lastNumber() {
        return lastNumber;
    }

    Stream<String> topics() {
        return messages.stream().flatMap(Stream::ofNullable).map(Published::topic);
    }

    void onGap(StoredGap gap) {
        for (int index = evicted.nextClearBit(0); index < messages.size(); index = evicted.nextClearBit(index + 1)) {
            Published message = messages.get(index);
            evicted.set(index, message != null && gap.includes(message.topic(), message.number()));
        }
    }

    /** The indexes of the publishes that lie in the gap of a stored session, and whose publishers can be told of it. */
    Stream<Integer> evicted() {
        return evicted.stream().filter(refusable::get).boxed();
    }

    boolean hasEvicted() {
        return !evicted.isEmpty();
    }

    /** The indexes of those that a failure concerns, and whose publishers can be told of it. */
    Stream<Integer> refusable(Unconfirmed failure) {
        return refusable.stream()
                .filter(index -> failure.concerns(messages.get(index).topic()))
                .boxed();
    }
}
