package io.nexusd.core.store;

import java.util.Arrays;

/** The slots of topics in the order of their last use. Arrays link them, because references would keep the garbage collector busy. */
final class RecentTopics {
    static final int NONE = -1;

    /** For each slot, the older and the newer neighbour. */
    private int[] links = new int[0];

    private int oldest = NONE;
    private int newest = NONE;
    private int size;

    /** Adds a slot as the newest. */
    void add(int slot) {
        if (links.length <= 2 * slot) {
            links = Arrays.copyOf(links, Math.max(2 * slot + 2, 2 * links.length));
        }
        links[2 * slot] = newest;
        links[2 * slot + 1] = NONE;
        if (newest == NONE) {
            oldest = slot;
        } else {
            links[2 * newest + 1] = slot;
        }
        newest = slot;
        size++;
    }

    void remove(int slot) {
        int older = links[2 * slot];
        int newer = links[2 * slot + 1];
        if (older == NONE) {
            oldest = newer;
        } else {
            links[2 * older + 1] = newer;
        }
        if (newer == NONE) {
            newest = older;
        } else {
            links[2 * newer] = older;
        }
        size--;
    }

    int oldest() {
        return oldest;
    }

    int newest() {
        return newest;
    }

    /** The slot that was used next after this one, or {@link #NONE}. */
    int newer(int slot) {
        return links[2 * slot + 1];
    }

    int size() {
        return size;
    }
}
