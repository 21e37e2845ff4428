package io.nexusd.soak;

import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Compares the numbered messages that one publisher had confirmed with those that each of its receivers saw. Thread-safe. */
final class Ledger {
    /** What a receiver may expect. */
    enum Promise {
        ONCE_IN_ORDER,
        AT_LEAST_ONCE
    }

    /** The sums over all receivers. */
    record Balance(String name, Promise promise, int confirmed, int failed, int lost, int repeated, int overtaken) {
        static final String HEAD = "| traffic | confirmed | not confirmed | lost | repeated | overtaken |";

        boolean isKept() {
            return confirmed > 0 && lost == 0 && (promise == Promise.AT_LEAST_ONCE || repeated + overtaken == 0);
        }

        String row() {
            return String.format(
                    Locale.ROOT,
                    "| %s | %,d | %,d | %,d | %,d | %,d |",
                    name,
                    confirmed,
                    failed,
                    lost,
                    repeated,
                    overtaken);
        }
    }

    private static final class Receiver {
        final BitSet seen = new BitSet();
        final Map<String, Integer> highestOfTopic = new HashMap<>();
    }

    private final String name;
    private final Promise promise;
    private final Map<String, Receiver> receivers = new LinkedHashMap<>();
    private final BitSet confirmed = new BitSet();
    private int failed;
    private int repeated;
    private int overtaken;

    Ledger(String name, Promise promise, String... receiverNames) {
        this.name = name;
        this.promise = promise;
        for (String receiver : receiverNames) {
            receivers.put(receiver, new Receiver());
        }
    }

    /** Notes the result of a publish; {@code failure} is null if it was confirmed. */
    synchronized void onResult(int number, Throwable failure) {
        if (failure == null) {
            confirmed.set(number);
        } else {
            failed++;
        }
    }

    synchronized void onReceived(String receiverName, String topic, int number) {
        Receiver receiver = receivers.get(receiverName);
        if (receiver.seen.get(number)) {
            repeated++;
        } else if (receiver.highestOfTopic.merge(topic, number, Math::max) > number) {
            overtaken++;
        }
        receiver.seen.set(number);
    }

    synchronized Balance balance() {
        int lost = 0;
        for (Receiver receiver : receivers.values()) {
            BitSet missing = (BitSet) confirmed.clone();
            missing.andNot(receiver.seen);
            lost += missing.cardinality();
        }
        return new Balance(name, promise, confirmed.cardinality(), failed, lost, repeated, overtaken);
    }
}
