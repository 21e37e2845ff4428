package io.nexusd.core.session.storage;

import io.nexusd.bus.Storage;
import io.nexusd.core.memory.Heap;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;

/**
 * Ends the start of a node that has less memory than before, and too little for its stored sessions. It would drop their messages, and
 * delete them from the disk. Not thread-safe.
 */
final class LoadLimit {
    /** A message in one session. */
    private static final int REFERENCE_BYTES = 16;
    /** What its encoding and a queue add to a message. */
    private static final int MESSAGE_BYTES = 180;

    private final MemoryBudget budget;
    private final long jobBytes;
    private long bytes;

    /** Creates the limit of a directory with jobs of this size, which are read after the start. */
    LoadLimit(MemoryBudget budget, long storedJobBytes) {
        this.budget = budget;
        jobBytes = Math.min(2 * storedJobBytes, Shares.jobs(budget.limit()));
    }

    /**
     * Counts a row.
     *
     * @param formerLimitBytes the budget of the process that wrote it; 0 if that is not known
     * @throws IllegalStateException if the rows so far do not fit
     */
    void add(Storage.Row row, long formerLimitBytes) {
        bytes += row.message()
                .map(message -> Heap.ofArray(message.memoryBytes()) + MESSAGE_BYTES)
                .orElse((long) REFERENCE_BYTES);
        long allowance = budget.allowance(Holder.QUEUES);
        boolean isExceeded = formerLimitBytes == 0
                ? bytes > allowance || budget.firm() > budget.limit()
                // The heap of the same container differs a little between versions of the JVM.
                : budget.limit() < formerLimitBytes - formerLimitBytes / 32
                        && (bytes > Math.max(allowance / 4, allowance - allowance / 8 - jobBytes)
                                || budget.room(Holder.SUBSCRIPTIONS) < 0);
        if (isExceeded) {
            throw new IllegalStateException(
                    "the MQTT sessions and durable subscriptions in data.dir do not fit into the memory budget of "
                            + budget.limit()
                            + " bytes (memory.limit-bytes), and nothing was deleted; start this node with its former memory"
                            + (formerLimitBytes == 0 ? "" : ", a budget of " + formerLimitBytes + " bytes")
                            + ", and lower it when their messages are delivered");
        }
    }
}
