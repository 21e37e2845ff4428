package io.nexusd.core.session.registry;

import io.nexusd.core.session.queue.QueueMemory;
import io.nexusd.core.session.storage.BacklogRoom;
import io.nexusd.core.session.storage.SessionStore;
import io.nexusd.proto.notes.Wire.BacklogPage;

/** Bounds the memory of the pages that the sessions of a node read. Lives on the event loop of the sessions. */
final class PageReads {

    private final SessionStore store;
    private long readingBytes;

    /** Only deliveries free the memory of a full session, so one read in each tick needs no room. */
    private boolean hasSpare = true;

    PageReads(SessionStore store) {
        this.store = store;
    }

    BacklogRoom room() {
        return store.room();
    }

    /**
     * Whether a page may be brought into memory.
     *
     * @param isUrgent whether its subscriber has nothing else to process
     */
    boolean admits(BacklogPage page, boolean isUrgent) {
        return hasRoom(page) || (isUrgent && hasSpare);
    }

    private boolean hasRoom(BacklogPage page) {
        return PagingRules.reads(store.room(), readingBytes + weight(page), readingBytes == 0);
    }

    void onBegun(BacklogPage page) {
        hasSpare &= hasRoom(page);
        readingBytes += weight(page);
    }

    void onEnded(BacklogPage page) {
        readingBytes -= weight(page);
    }

    private static long weight(BacklogPage page) {
        return QueueMemory.weight(page.getBytes(), page.getMessages());
    }

    void tick() {
        hasSpare = true;
    }
}
