package io.nexusd.transport.http2;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of the requests of all connections of a node, and its limit. A connection may hold as much as is free: the more the others
 * hold, the less it may hold, and there is always some left for a further connection. The memory of one small request is refused only when
 * all connections together hold twice the limit. Thread-safe.
 */
public final class RequestMemory {
    private static final int SMALL_BYTES = 32 * 1024;

    private final AtomicLong held = new AtomicLong();
    private volatile long limit;

    public RequestMemory(long limit) {
        this.limit = limit;
    }

    public void limit(long bytes) {
        limit = bytes;
    }

    /** The limit for all connections together, in bytes. */
    long limit() {
        return limit;
    }

    /** A live view of {@link #held}, for a metric. */
    public Number gauge() {
        return held;
    }

    /** The memory of all connections, in bytes. */
    long held() {
        return held.get();
    }

    /**
     * Records a change of the memory of one connection.
     *
     * @param heldByConnection the memory of the connection after the change
     * @return whether the connection may hold that much
     */
    public boolean change(long heldByConnection, long change) {
        long all = held.addAndGet(change);
        return change <= 0 || heldByConnection <= limit - all || heldByConnection <= SMALL_BYTES && all <= 2 * limit;
    }
}
