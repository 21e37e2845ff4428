package io.nexusd.core.memory;

/** What one owner of state has charged to the budget. The owner states its size instead of each change, so no error adds up. Not thread-safe. */
public final class Account {
    private final MemoryBudget budget;
    private final Holder holder;
    private long bytes;

    Account(MemoryBudget budget, Holder holder) {
        this.budget = budget;
        this.holder = holder;
    }

    /** States the present size. */
    public void set(long presentBytes) {
        if (presentBytes != bytes) {
            budget.charge(holder, presentBytes - bytes);
            bytes = presentBytes;
        }
    }

    public long bytes() {
        return bytes;
    }
}
