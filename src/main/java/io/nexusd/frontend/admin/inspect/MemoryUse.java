package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Inspection.Holdings;

/**
 * The memory of the process, and the messages that take part of it.
 *
 * @param queuedForSubscribers number of messages in the queues of subscriptions
 * @param queuedForPeers number of messages in the outbound queues
 */
public record MemoryUse(
        ProcessMemory process, Holdings holdings, long queuedForSubscribers, long queuedForPeers, BudgetUse budget) {}
