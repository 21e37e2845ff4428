package io.nexusd.mesh.dialer;

import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;

/**
 * The bytes that the queues of all links share. A queue may hold a multiple of what is free, so that any number of stalled peers leave room
 * for the others, and the largest queues are the first to be full. A message counts once for each queue. Not thread-safe.
 */
final class QueueBudget {
    /** With n full queues, 1 / (1 + n * FACTOR) of the budget stays free. */
    private static final int FACTOR = 4;
    /** Even while the budget is overdrawn by one burst for many peers, a queue may have this part of it. */
    private static final int SMALLEST_PART = 4096;

    private static final long MAX_WINDOW_BYTES = 16L * 1024 * 1024;

    private static final int STEPS = 16;

    /** The objects of a queued message, which count in the memory budget beside its size on the link. */
    private static final int ENTRY_BYTES = 320;

    private final MemoryBudget memory;
    private long queueBytes;
    private long totalBytes;
    private long usedBytes;

    QueueBudget(MemoryBudget memory) {
        this.memory = memory;
    }

    /** Sets the limits. The total is raised so that one queue alone can reach its own limit. */
    void setLimits(long newQueueBytes, long newTotalBytes) {
        queueBytes = newQueueBytes;
        totalBytes = Math.max(newTotalBytes, newQueueBytes + newQueueBytes / 2);
    }

    /** A queue has grown, or shrunk for a negative number. */
    void charge(long bytes, int messages) {
        usedBytes += bytes;
        memory.charge(Holder.LINKS, bytes + (long) ENTRY_BYTES * messages);
    }

    /** The same for the notes that wait. */
    void chargeNotes(long bytes) {
        usedBytes += bytes;
        memory.chargeNotes(bytes);
    }

    /** The unacknowledged bytes of a link. A peer with the same memory reads them ahead, so notes do not wait behind a slow subscriber there. */
    long windowBytes() {
        return Math.min(MAX_WINDOW_BYTES, Shares.requests(memory.limit()) / 8);
    }

    long usedBytes() {
        return usedBytes;
    }

    /** The next limit of a queue. It falls in steps, so that a short overdraft does not empty every queue. */
    long nextLimitBytes(long limitBytes, long heldBytes) {
        return Math.max(queueLimitBytes(), Math.min(limitBytes, heldBytes - heldBytes / STEPS));
    }

    /** The present limit of a new queue. */
    long queueLimitBytes() {
        long allowed = Math.min(Shares.links(memory.limit()), memory.allowance(Holder.LINKS));
        long free = Math.min(totalBytes - usedBytes, allowed - memory.held(Holder.LINKS));
        return Math.min(queueBytes, Math.max(Math.min(totalBytes, allowed) / SMALLEST_PART, FACTOR * free));
    }
}
