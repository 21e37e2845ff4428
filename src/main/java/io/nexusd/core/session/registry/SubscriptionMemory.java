package io.nexusd.core.session.registry;

import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.memory.Shares;
import io.nexusd.core.session.SessionException;
import io.nexusd.model.Topic;
import io.nexusd.telemetry.Meters;
import java.util.IdentityHashMap;
import java.util.List;

/** Charges subscriptions and their filters to the budget, with what the router and the frontend keep for them. Not thread-safe. */
public final class SubscriptionMemory {
    /** A session with its stream, without filters and messages. */
    private static final int SESSION_BYTES = 4608;

    private final MemoryBudget budget;
    private final Account account;
    private final Meters meters;
    private final IdentityHashMap<Session, Long> charged = new IdentityHashMap<>();

    SubscriptionMemory(MemoryBudget budget, Meters meters) {
        this.budget = budget;
        this.account = budget.open(Holder.SUBSCRIPTIONS);
        this.meters = meters;
    }

    /** Refuses a new subscription for which there is no memory. */
    void admit(List<String> filters) {
        admit(
                SESSION_BYTES + Topic.memoryOfFilters(filters),
                "a subscription with " + filters.size() + " filters",
                Shares.clients(budget.limit()));
    }

    /** Refuses a filter of a held subscription. These outlast their clients, so they leave a quarter of the share to the others. */
    public void admitFilter(String filter) {
        admit(
                SESSION_BYTES + Topic.memoryOfFilters(List.of(filter)),
                "a further filter",
                Shares.clients(budget.limit()) / 4 * 3);
    }

    /** Refuses a new subscription with a name, which outlasts its client too. */
    public void admitName(List<String> filters) {
        admit(
                SESSION_BYTES + Topic.memoryOfFilters(filters),
                "a subscription with a name",
                Shares.clients(budget.limit()) / 4 * 3);
    }

    private void admit(long bytes, String what, long shareBytes) {

        if (bytes > budget.room(Holder.SUBSCRIPTIONS) || account.bytes() + bytes > shareBytes) {
            meters.memoryPressure(Meters.Pressure.REFUSED, 1);
            throw new SessionException(SessionException.Reason.LIMIT, budget.refusal(what));
        }
    }

    /** Charges a session with its present filters. */
    public void put(Session session) {
        long bytes = SESSION_BYTES + Topic.memoryOfFilters(session.options().filters());
        Long before = charged.put(session, bytes);
        account.set(account.bytes() + bytes - (before == null ? 0 : before));
    }

    void remove(Session session) {
        Long before = charged.remove(session);
        account.set(account.bytes() - (before == null ? 0 : before));
    }
}
