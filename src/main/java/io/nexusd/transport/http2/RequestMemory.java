package io.nexusd.transport.http2;

import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;

/**
 * The memory of the requests of all connections of a node, and its limit. A connection may hold as much as is free: the more the others
 * hold, the less it may hold, and there is always some left for a further connection. The memory of one small request is refused only when
 * all connections together hold twice the limit. Thread-safe.
 */
public final class RequestMemory {
    private static final int SMALL_BYTES = 32 * 1024;

    private final MemoryBudget budget;
    private volatile long limit;

    /** Creates the memory of requests. A limit of 0 is their share of the budget. */
    public RequestMemory(MemoryBudget budget, long limit) {
        this.budget = budget;
        this.limit = limit;
    }

    public void limit(long bytes) {
        limit = bytes;
    }

    /** The limit for all connections together, in bytes. */
    long limit() {
        long configured = limit;
        return Math.min(configured == 0 ? Shares.requests(budget.limit()) : configured, budget.requestAllowance());
    }

    /** The memory of all connections, in bytes. */
    public long held() {
        return budget.held(Holder.REQUESTS);
    }

    /**
     * Records a change of the memory of one connection.
     *
     * @param heldByConnection the memory of the connection after the change
     * @return whether the connection may hold that much
     */
    public boolean change(long heldByConnection, long change) {
        budget.charge(Holder.REQUESTS, change);
        if (change <= 0) {
            return true;
        }
        long all = held();
        long allowed = limit();
        return heldByConnection <= allowed - all || (heldByConnection <= SMALL_BYTES && all <= 2 * allowed);
    }
}
