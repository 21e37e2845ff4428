package io.nexusd.core.store;

import io.nexusd.model.Envelope;

/**
 * A topic of a store, with the addresses of its records in the history. These are a ring whose indexes ascend and may overflow. The ring
 * is fields instead of an object, because each object costs a cache miss for each message of a node with many topics.
 */
final class StoredTopic {
    /** This object, its name, its entries in the indexes, and the ring of its history at its smallest. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int MIN_HISTORY_CAPACITY = 1;

    /** An entry of the history is: address, sequence number, position, and its size beside a hash of its id. */
    private static final int HISTORY_FIELDS = 4;

    private static final long[] EMPTY = new long[0];

    final String name;
    final int slot;

    /** The size of the contents in the log. */
    long logBytes;

    /** The highest number that the log has had, 0 for none. */
    long lastLogged;

    /** The last pass of the {@link Eviction} that has skipped a message. */
    int skippedInPass;

    /** The last number that has left the log, 0 for none. */
    long evictedThrough;

    /** Whether the log has had a message on this topic. */
    boolean wasLogged;

    int historyFirst;
    int historyEnd;

    /** The last number on this topic on this node; 0 if the history does not number it. */
    long lastSequence;

    /** No message of the history expires earlier. */
    long expiresNs = Envelope.NEVER;

    /** See {@link Store#routeKey}. */
    long routeKey;

    private long[] history = EMPTY;

    StoredTopic(String name, int slot) {
        this.name = name;
        this.slot = slot;
    }

    /** The memory of the topic without its records, and without what its ring has grown by. */
    int baseBytes() {
        return OVERHEAD_BYTES + name.length();
    }

    /** Reads both ends of this object, see {@link Prefetch}. */
    int touch() {
        return slot + (history == EMPTY ? 0 : 1);
    }

    /** Reads the entries that the next message will write. */
    long touchRing() {
        return touchEntry(historyEnd) + touchEntry(historyFirst);
    }

    /** Reads the entry with this index, which need not be in use. */
    long touchEntry(int index) {
        return history.length == 0 ? 0 : kept(index);
    }

    int historySize() {
        return historyEnd - historyFirst;
    }

    long kept(int index) {
        return history[entryAt(index)];
    }

    void setKept(int index, long address) {
        history[entryAt(index)] = address;
    }

    /** Whether the history has this record under an index. */
    boolean isKept(int index, long address) {
        return Integer.compareUnsigned(index - historyFirst, historySize()) < 0 && kept(index) == address;
    }

    long sequence(int index) {
        return history[entryAt(index) + 1];
    }

    /** The place of a message among all that the history has recorded. */
    long position(int index) {
        return history[entryAt(index) + 2];
    }

    /** The size with which a message counts in the history. */
    int keptBytes(int index) {
        return (int) (history[entryAt(index) + 3] >>> Integer.SIZE);
    }

    int idHash(int index) {
        return (int) history[entryAt(index) + 3];
    }

    /** Adds the message with the last sequence number to the history; returns by how many bytes the ring has grown. */
    int addKept(long address, long position, int bytes, int idHash) {
        int capacity = history.length / HISTORY_FIELDS;
        int grown = historySize() == capacity ? resizeHistory(Math.max(MIN_HISTORY_CAPACITY, 2 * capacity)) : 0;
        int at = entryAt(historyEnd++);
        history[at] = address;
        history[at + 1] = lastSequence;
        history[at + 2] = position;
        history[at + 3] = (long) bytes << Integer.SIZE | Integer.toUnsignedLong(idHash);
        return grown;
    }

    /** Copies an entry of the history over another one. */
    void moveKept(int from, int to) {
        System.arraycopy(history, entryAt(from), history, entryAt(to), HISTORY_FIELDS);
    }

    /** Shrinks the ring of a history that has lost most of its entries; returns by how many bytes it has grown, which is at most 0. */
    int fitHistory() {
        int capacity = history.length / HISTORY_FIELDS;
        return historySize() < capacity / 4 ? resizeHistory(Math.max(2, 2 * Integer.highestOneBit(historySize()))) : 0;
    }

    /** By how many bytes the ring of the history has grown in all. */
    int historyRingBytes() {
        return Math.max(0, history.length - MIN_HISTORY_CAPACITY * HISTORY_FIELDS) * Long.BYTES;
    }

    /** Frees the ring of an empty history. */
    void dropHistoryRing() {
        history = EMPTY;
    }

    private int resizeHistory(int capacity) {
        int before = historyRingBytes();
        long[] resized = new long[capacity * HISTORY_FIELDS];
        for (int at = historyFirst * HISTORY_FIELDS; at != historyEnd * HISTORY_FIELDS; at++) {
            resized[at & (resized.length - 1)] = history[at & (history.length - 1)];
        }
        history = resized;
        return historyRingBytes() - before;
    }

    private int entryAt(int index) {
        return (index * HISTORY_FIELDS) & (history.length - 1);
    }
}
