package io.nexusd.client;

import java.util.Optional;

/**
 * What has happened to a {@link RetainedMap}.
 *
 * @param topic empty for {@link Kind#CAUGHT_UP}
 * @param value the new value; empty for a removal
 * @param previous the value that the map had
 */
public record RetainedChange(
        Kind kind, String topic, Optional<ReceivedMessage> value, Optional<ReceivedMessage> previous) {
    /** The kinds of changes. */
    public enum Kind {
        /** The value existed when the map was first loaded. */
        CURRENT,
        /** The map has all values: after the first load, and again after each reconnect. */
        CAUGHT_UP,
        SET,
        /** A publisher has cleared the topic, or the value has ended while the map had no connection. */
        CLEARED,
        EXPIRED,
        /** The node has no room for the value. */
        EVICTED,
        /** The holder of a present value has withdrawn the value, or is gone. */
        LEFT
    }
}
