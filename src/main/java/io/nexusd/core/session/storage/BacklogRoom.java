package io.nexusd.core.session.storage;

import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;

/**
 * The memory for the messages of the stored sessions of a node, at one moment.
 *
 * @param usedBytes counts a message once, however many sessions have it
 * @param memoryBytes what the memory could take. The capacity is less if a disk could not take as much
 */
public record BacklogRoom(long capacityBytes, long usedBytes, long memoryBytes) {
    /** Sessions get this part of the memory limit whatever jobs and retained messages hold. */
    private static final int GUARANTEED_DIVISOR = 16;

    BacklogRoom(long capacityBytes, long usedBytes) {
        this(capacityBytes, usedBytes, capacityBytes);
    }

    /** Returns the room that a budget leaves, in which the used bytes are charged already, and that the disk has for their rows. */
    static BacklogRoom of(MemoryBudget budget, long usedBytes, long rowBytes, boolean isAtKeeper) {
        // A keeper of the same size stores a quarter of its limit for one node. A session is to be full before its
        // keeper declines it.
        long maxBytes = isAtKeeper ? budget.limit() / 16 * 5 : Shares.storedSessions(budget.limit());
        long available = Math.max(budget.limit() / GUARANTEED_DIVISOR, usedBytes + budget.room(Holder.RETAINED));
        long memoryBytes = Math.min(maxBytes, available);
        return new BacklogRoom(Math.min(memoryBytes, rowBytes), usedBytes, memoryBytes);
    }

    /** What one session may hold at present. */
    public long shareBytes() {
        return Shares.ofOneHolder(capacityBytes, capacityBytes - usedBytes);
    }

    /** Whether a session that holds this much takes no further messages. */
    public boolean isFull(long sessionBytes) {
        return isOverrun() || (sessionBytes > 0 && sessionBytes >= shareBytes());
    }

    /** Whether a session that was full stays so. The margin keeps a session at its limit from changing its state with each message. */
    public boolean staysFull(long sessionBytes) {
        return isFull(sessionBytes + sessionBytes / 8);
    }

    /**
     * Whether a session that can end or drop messages has to do so: it has filled its share, or hardly any room is left. A small session is
     * spared while other sessions hold the room.
     *
     * @param keptBytes the sum of the sessions that never give way
     */
    public boolean mustGiveWay(long sessionBytes, long keptBytes) {
        boolean isShort = capacityBytes - usedBytes < smallBytes();
        return sessionBytes >= Math.max(shareBytes(), smallBytes() / 8)
                || (sessionBytes > 0 && isShort && usedBytes - keptBytes >= smallBytes());
    }

    /** Whether a session is a cause of an overrun, which refusals have not prevented. */
    public boolean isOverrunBy(long sessionBytes) {
        return isOverrun() && sessionBytes >= smallBytes();
    }

    private long smallBytes() {
        return capacityBytes / 16;
    }

    /** Whether messages in transit have taken a quarter more than the memory. */
    private boolean isOverrun() {
        return usedBytes > memoryBytes + memoryBytes / 4;
    }

    /** The used part of what a single session may hold. No session is full below 1. */
    public double fill() {
        return usedBytes / (0.75 * capacityBytes);
    }
}
