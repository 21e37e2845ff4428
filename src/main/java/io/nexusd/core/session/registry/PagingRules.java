package io.nexusd.core.session.registry;

import io.nexusd.core.session.storage.BacklogRoom;

/** Decides when the messages of stored sessions leave the memory, and when they return. Does no I/O. */
final class PagingRules {

    /** Above this {@link BacklogRoom#fill}, sessions write pages until the next one is reached. Both are below the warning. */
    static final double CROWDED = 0.4;

    static final double RELIEVED = 0.3;

    /** A session that has pages adds this many messages at once. Single ones would each need an entry in memory. */
    private static final int MIN_APPENDED = 32;

    /** A subscriber that is behind by less is served from memory. */
    private static final long MAX_CACHE_BYTES = 8L * 1024 * 1024;

    private PagingRules() {}

    /** Whether a session with this much in memory, of which some messages follow its pages, writes to the disk. */
    static boolean writes(BacklogRoom room, long sessionBytes, int deferredMessages) {
        return deferredMessages >= MIN_APPENDED || sessionBytes > Math.min(MAX_CACHE_BYTES, room.capacityBytes() / 8);
    }

    /** Whether a page may be read beside others, whose memory is included. Thousands of devices may wake at once. */
    static boolean reads(BacklogRoom room, long readingBytes, boolean isOnlyRead) {
        return room.usedBytes() + readingBytes < room.capacityBytes() / 8 * (isOnlyRead ? 5 : 3);
    }
}
