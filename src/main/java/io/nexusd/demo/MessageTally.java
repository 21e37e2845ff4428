package io.nexusd.demo;

import java.util.BitSet;

/** Compares the numbers of confirmed messages with those that a subscriber has received. Thread-safe. */
final class MessageTally {
    private final BitSet confirmed = new BitSet();
    private final BitSet received = new BitSet();
    private int repeated;
    private int reordered;

    synchronized void onConfirmed(int number) {
        confirmed.set(number);
    }

    synchronized void onReceived(int number) {
        if (received.get(number)) {
            repeated++;
        } else if (number < received.length()) {
            reordered++;
        }
        received.set(number);
    }

    synchronized int confirmed() {
        return confirmed.cardinality();
    }

    synchronized long lost() {
        return confirmed.stream().filter(number -> !received.get(number)).count();
    }

    /** Whether each confirmed message has arrived once and in order. */
    synchronized boolean isExact() {
        return lost() == 0 && repeated == 0 && reordered == 0;
    }

    synchronized String summary() {
        return "confirmed " + confirmed() + ", received " + received.cardinality() + ", lost " + lost() + ", repeated "
                + repeated + ", out of order " + reordered;
    }
}
