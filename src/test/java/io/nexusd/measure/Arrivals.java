package io.nexusd.measure;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** The numbered messages that one receiver has seen. Thread-safe. */
public final class Arrivals {
    private final BitSet seen = new BitSet();
    private final Map<String, Long> highestOfKey = new HashMap<>();
    private final Map<Integer, String> idsByNumber = new HashMap<>();
    private int repeated;
    private int renamed;
    private int overtaken;

    /** Returns a payload of the given size that starts with the number. */
    public static byte[] payload(int number, int bytes) {
        return ByteBuffer.allocate(Math.max(Integer.BYTES, bytes))
                .putInt(number)
                .array();
    }

    public static int number(byte[] payload) {
        return ByteBuffer.wrap(payload).getInt();
    }

    /** Notes a message that has no place in an order, and returns whether it is new. */
    public synchronized boolean add(int number) {
        boolean isNew = !seen.get(number);
        seen.set(number);
        repeated += isNew ? 0 : 1;
        return isNew;
    }

    /**
     * Notes a message; those of a key in the order in which they came.
     *
     * @param position ascends in the order in which the messages of the key were accepted
     */
    public synchronized void add(int number, String key, long position) {
        if (add(number) && highestOfKey.merge(key, position, Math::max) > position) {
            overtaken++;
        }
    }

    /** Notes the id with which a message came. */
    public synchronized void identify(int number, String id) {
        String known = idsByNumber.putIfAbsent(number, id);
        renamed += known == null || known.equals(id) ? 0 : 1;
    }

    synchronized int missingOf(BitSet numbers) {
        BitSet missing = (BitSet) numbers.clone();
        missing.andNot(seen);
        return missing.cardinality();
    }

    synchronized int repeated() {
        return repeated;
    }

    synchronized int renamed() {
        return renamed;
    }

    synchronized int overtaken() {
        return overtaken;
    }
}
