package io.nexusd.core.session.storage;

import io.nexusd.core.session.storage.StoredMessages.Stored;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The stored messages of one session, sorted by number, each as often as the session has it. A message costs one reference, and a change
 * moves those between it and the nearer end, which is where queues change. Not thread-safe.
 */
final class MessageReferences {
    private static final Stored[] NONE = {};

    private Stored[] slots = NONE;
    private int first;
    private int end;

    boolean contains(Stored message) {
        return search(message) >= 0;
    }

    void add(Stored message) {
        if (first == 0 || end == slots.length) {
            center();
        }
        int found = search(message);
        int at = found >= 0 ? found : -found - 1;
        if (at - first < end - at) {
            System.arraycopy(slots, first, slots, first - 1, at - first);
            first--;
            slots[at - 1] = message;
        } else {
            System.arraycopy(slots, at, slots, at + 1, end - at);
            end++;
            slots[at] = message;
        }
    }

    /** Removes a message once; false if it is not here. */
    boolean remove(Stored message) {
        int at = search(message);
        if (at < 0) {
            return false;
        }
        if (at - first < end - at) {
            System.arraycopy(slots, first, slots, first + 1, at - first);
            slots[first++] = null;
        } else {
            System.arraycopy(slots, at + 1, slots, at, end - at - 1);
            slots[--end] = null;
        }
        if (8 * (end - first + 8) < slots.length) {
            center();
        }
        return true;
    }

    /** Removes all messages, and passes each on as often as it was here. */
    void drain(Consumer<Stored> removed) {
        Arrays.stream(slots, first, end).forEach(removed);
        slots = NONE;
        first = 0;
        end = 0;
    }

    /** Leaves room at both ends, most of it after the last message. */
    private void center() {
        int size = end - first;
        int before = 2 + size / 8;
        Stored[] larger = new Stored[before + size + 4 + size / 2];
        System.arraycopy(slots, first, larger, before, size);
        slots = larger;
        first = before;
        end = before + size;
    }

    /** As {@link Arrays#binarySearch(long[], long)}. */
    private int search(Stored message) {
        return Arrays.binarySearch(slots, first, end, message, (one, other) -> Long.compare(one.number, other.number));
    }
}
