package io.nexusd.core.store;

/** A topic of a store. */
final class StoredTopic {
    /** This object, its name, and its entries in the indexes. */
    private static final int OVERHEAD_BYTES = 256;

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

    /** See {@link Store#countReceived}. */
    long received;

    /** See {@link Store#routeKey}. */
    long routeKey;

    StoredTopic(String name, int slot) {
        this.name = name;
        this.slot = slot;
    }

    /** The memory of the topic without its records. */
    int baseBytes() {
        return OVERHEAD_BYTES + name.length();
    }

    /** Reads both ends of this object, see {@link Prefetch}. */
    long touch() {
        return slot + routeKey + name.length();
    }
}
