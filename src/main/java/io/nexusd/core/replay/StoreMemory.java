package io.nexusd.core.replay;

import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;
import io.nexusd.core.store.Store;
import io.nexusd.model.Settings;

/** Charges the store to the budget, and keeps each of its parts within its key and its allowance. Lives on the event loop of the router. */
public final class StoreMemory {

    /** The allowances are taken again when the budget has changed by one part in this many, far less than its headroom. */
    private static final int STEP_DIVISOR = 2048;

    private static final long MAX_STEP_BYTES = 128 * 1024;

    private final MemoryBudget budget;
    private final Store store;
    private final ReplayNode replay;
    private final Account ofInherited;
    private final Account ofTopics;
    private final Account ofLog;
    private Settings.History keys;
    private long heldAtBalance;

    public StoreMemory(MemoryBudget budget, Store store, ReplayNode replay, Settings.History keys) {
        this.budget = budget;
        this.store = store;

        this.replay = replay;

        ofInherited = budget.open(Holder.INHERITED_LOGS);
        ofTopics = budget.open(Holder.TOPICS);
        ofLog = budget.open(Holder.LOG);
        apply(keys);
    }

    public void apply(Settings.History changed) {
        keys = changed;

        balance();
    }

    /** Charges the store after a burst of messages . Returns whether the budget has changed so much that {@link #balance} is due. */
    public boolean charge() {
        ofLog.set(replay.ownBytes());
        ofInherited.set(replay.inheritedBytes());
        ofTopics.set(store.topicBytes());
        return Math.abs(budget.held() - heldAtBalance) >= Math.min(MAX_STEP_BYTES, budget.limit() / STEP_DIVISOR);
    }

    /** Applies the present allowances. To be called once a second too, for the sake of other holders. */
    public void balance() {
        long logBytes = keys.lingerMs() == 0 ? 0 : keys.logBytes();
        replay.setLimits(new ReplayLimits(
                Math.min(logBytes, budget.allowance(Holder.LOG)),
                Math.min(logBytes, budget.allowance(Holder.INHERITED_LOGS)),
                keys.lingerMs() * 1_000_000L));
        ofLog.set(replay.ownBytes());
        ofInherited.set(replay.inheritedBytes());
        store.setMaxTopicBytes(Math.min(Shares.topics(budget.limit()), budget.allowance(Holder.TOPICS)));
        ofTopics.set(store.topicBytes());
        heldAtBalance = budget.held();
    }
}
