package io.nexusd.core.session.registry;

import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.core.session.queue.QueueMemory;
import io.nexusd.core.session.queue.UnsentWrites;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what waits for subscribers within its allowance. The largest holders lose their oldest messages first, and those that make progress
 * only if they hold much more than the stalled ones. Lives on the event loop of the sessions.
 */
final class Shedding {
    private static final Logger LOG = LoggerFactory.getLogger(Shedding.class);

    /** How many times as much as a stalled subscription one that makes progress may hold. */
    private static final int PROGRESS_FACTOR = 8;

    /** The part of the allowance that one shedding frees, and by which the largest holders shrink in each step. */
    private static final int STEP_DIVISOR = QueueMemory.SHED_DIVISOR;

    private static final long LOG_INTERVAL_NS = 10_000_000_000L;

    private final MemoryBudget budget;
    private final Account account;
    private final QueueMemory memory;
    private final UnsentWrites writes;
    private final Collection<Session> sessions;
    private final Meters meters;
    private final Supplier<Settings> settings;

    /** What the last shedding could not free. The next one waits for more, since it would fail in the same way. */
    private long stuckBytes;

    private long unloggedMessages;
    private long unloggedStreams;
    private long nextLogNs = System.nanoTime();

    /** Creates the shedding of a live view of sessions. */
    Shedding(
            MemoryBudget budget,
            QueueMemory memory,
            UnsentWrites writes,
            Collection<Session> sessions,
            Meters meters,
            Supplier<Settings> settings) {
        this.settings = settings;
        this.budget = budget;
        this.account = budget.open(Holder.QUEUES);
        this.memory = memory;
        this.writes = writes;
        this.sessions = sessions;
        this.meters = meters;
        memory.setAllowance(budget.allowance(Holder.QUEUES));
    }

    /** Charges the budget, takes the present allowance from it, and sheds what exceeds that. */
    void balance(long nowNs) {
        memory.setAllowance(budget.allowance(Holder.QUEUES));
        if (memory.bytes() > Math.max(memory.allowance(), stuckBytes)) {
            shed(nowNs);
        }
        charge();
    }

    /** Charges the budget. */
    void charge() {
        account.set(memory.bytes());
    }

    /** Whether so much was queued since the last {@link #balance} that the next one cannot wait for the end of the turn. */
    boolean isOverdrawn() {
        return memory.bytes() - memory.allowance() / STEP_DIVISOR > Math.max(memory.allowance(), stuckBytes);
    }

    /** Performs the periodic work. */
    void tick(long nowNs) {
        stuckBytes = 0;
        memory.forgetUnheld();
        if (writes.isFull()) {
            int aborted = writes.abortStalled(nowNs - SessionMemory.STALLED_NS);
            meters.memoryPressure(Meters.Pressure.DISCONNECTED, aborted);
            unloggedStreams += aborted;
        }
        balance(nowNs);
        if (unloggedMessages + unloggedStreams > 0 && nowNs - nextLogNs >= 0) {
            LOG.warn(
                    "memory for subscribers is short, the largest holders give way dropped={} disconnected={}"
                            + " allowed_bytes={}; see memory.limit-bytes",
                    unloggedMessages,
                    unloggedStreams,
                    memory.allowance());
            nextLogNs = nowNs + LOG_INTERVAL_NS;
            unloggedMessages = 0;
            unloggedStreams = 0;
        }
    }

    private void shed(long nowNs) {
        long target = memory.allowance() - (memory.allowance() - budget.protectedBytes()) / STEP_DIVISOR;
        List<Session> holders = new ArrayList<>();
        long largest = 0;
        for (Session session : sessions) {
            if (session.mailbox().heldBytes() > 0) {
                holders.add(session);
                largest = Math.max(largest, session.mailbox().heldBytes());
            }
        }
        long dropped = 0;
        for (Session session : holders) {
            if (memory.bytes() > target && session.isStalled(nowNs)) {
                dropped += session.mailbox().discard();
            }
        }
        if (budget.protectsAllStored()) {
            dropped += level(
                    holders.stream()
                            .filter(session -> !session.mailbox().journal().isOn())
                            .toList(),
                    largest,
                    target,
                    false,
                    nowNs);
            for (Session session : holders) {
                dropped += memory.bytes() > target && session.mailbox().isLossless()
                        ? session.mailbox().discard()
                        : 0;
            }
            holders.removeIf(session -> session.mailbox().isLossless());
        }
        dropped += level(holders, largest, target, false, nowNs);
        if (memory.bytes() > memory.allowance()) {
            dropped += level(holders, largest, target, true, nowNs);
        }
        stuckBytes = memory.bytes() > target ? memory.bytes() + memory.allowance() / STEP_DIVISOR : 0;
        meters.memoryPressure(Meters.Pressure.DROPPED, dropped);
        unloggedMessages += dropped;
    }

    /** Lowers a common limit of the holders in steps, since a shared message is freed only when the last of them has dropped it. */
    private long level(List<Session> holders, long largest, long target, boolean areAllStalled, long nowNs) {
        long dropped = 0;
        long limit = largest;
        while (memory.bytes() > target && limit > 0) {
            limit = limit < QueueMemory.MESSAGE_OVERHEAD_BYTES ? 0 : limit - limit / STEP_DIVISOR;
            for (Session session : holders) {
                boolean isStalled = areAllStalled || session.isStalled(nowNs);
                dropped += session.shedTo(
                        isStalled ? limit : limit * PROGRESS_FACTOR,
                        isStalled,
                        settings.get().delivery());
                if (memory.bytes() <= target) {
                    break;
                }
            }
        }
        return dropped;
    }
}
