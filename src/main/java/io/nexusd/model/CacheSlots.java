package io.nexusd.model;

/**
 * Assigns the slots of a cache by hash, two for each. The hashes are in one array, so that a lookup of an unknown key reads no object:
 * with many topics, each such read would miss the processor's cache. Not thread-safe.
 */
public final class CacheSlots {

    /** No slot. */
    public static final int NONE = -1;

    private static final int GOLDEN_RATIO = 0x9E3779B9;
    private static final int REPLACED_ONE_IN = 17;

    /** By slot, the hash of its key with the lowest bit set; 0 for a free slot. */
    private final int[] tags;

    private int conflicts;

    /** Creates this number of free slots, a power of two from 2 on. */
    public CacheSlots(int count) {
        tags = new int[count];
    }

    /** The slot of a key with this hash, or {@link #NONE}. The caller compares the key, because another one may have the same hash. */
    public int find(int hash) {
        int slot = first(hash);
        if (tags[slot] == tag(hash)) {
            return slot;
        }
        return tags[slot + 1] == tag(hash) ? slot + 1 : NONE;
    }

    /**
     * Takes a slot for a new key. Returns {@link #NONE} for most keys whose slots are in use: with more keys than slots, each replacement
     * would only keep another young object alive.
     */
    public int take(int hash) {
        int slot = find(hash);
        if (slot == NONE) {
            slot = first(hash);
            if (tags[slot] != 0) {
                boolean isFull = tags[slot + 1] != 0;
                if (isFull && ++conflicts % REPLACED_ONE_IN != 0) {
                    return NONE;
                }
                slot += isFull ? conflicts & 1 : 1;
            }
        }
        tags[slot] = tag(hash);
        return slot;
    }

    private int first(int hash) {
        int mixed = hash * GOLDEN_RATIO;
        return (mixed ^ (mixed >>> Short.SIZE)) & (tags.length - 2);
    }

    private static int tag(int hash) {
        return hash * GOLDEN_RATIO | 1;
    }
}
