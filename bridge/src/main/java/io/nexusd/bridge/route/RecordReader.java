package io.nexusd.bridge.route;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.Gap;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.RefusedException;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.mapping.Decision;
import io.nexusd.bridge.mapping.MeshLimits;
import io.nexusd.bridge.mapping.SourceMapper;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdException;
import io.nexusd.model.Backoff;
import io.nexusd.model.BoundedMap;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the records of an engine, publishes them in the mesh, and confirms them when the daemon has answered. All but {@link #finish} runs on
 * the thread of the route.
 *
 * <p>The publishes form a {@linkplain io.nexusd.client.PublishChain chain}, so the daemon refuses those behind a refused one. When all of them
 * are answered, a new chain repeats them in order.
 */
final class RecordReader {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration AT_ONCE = Duration.ZERO;

    private static final class Pending {
        /** Counts the accepted records. */
        private final long number;

        /** Made once, because the ids by which a loop is recognized can change. */
        private final Decision<Message> decision;

        private InboundRecord record;
        /** The connection that has read the record last. */
        private Source readBy;

        /** Whether the engine has refused the record as a dead letter, so that only a reference to it is written. */
        private boolean isTooLarge;

        /** Whether its last publish has begun a chain, so that no other record can be the cause of a refusal. */
        private boolean beginsChain;

        private Pending(long number, Decision<Message> decision, InboundRecord record, Source readBy) {
            this.decision = decision;
            this.number = number;
            this.record = record;
            this.readBy = readBy;
        }
    }

    /**
     * The outcome of a publish.
     *
     * @param failure null if it was successful
     * @param isDeadLetter whether the record was written as a dead letter
     */
    private record Outcome(Pending pending, Throwable failure, boolean isDeadLetter) {}

    private final RouteSettings settings;
    private final SourceMapper mapper;
    private final MeshLimits limits;
    private final Engine engine;
    /** Empty until the route knows where its position is. */
    private final Supplier<Optional<SourceGroups>> groups;

    private final Supplier<Function<Message, CompletionStage<?>>> chains;
    private final BooleanSupplier mayRead;
    private final Optional<EngineDeadLetters> deadLetters;
    private final Ledger ledger;
    private final RouteHealth health;
    /** By identity, in the order of reading. */
    private final Map<String, Pending> inFlight = new LinkedHashMap<>();

    /** The identities of the last records with an outcome. A new connection reads some of them again. */
    private final Set<String> done;
    /** Filled by the event loop of the client. */
    private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

    private final Backoff backoff = RouteThread.backoff();
    private long accepted;
    private long bytes;
    /** Records that have to be repeated, and those that were read behind them. Until they have passed, no other record is read. */
    private final Set<Pending> blocking = new HashSet<>();
    /** Those that wait for their next attempt. */
    private final Set<Pending> refused = new HashSet<>();

    /** Null before the first publish of a chain. */
    private Function<Message, CompletionStage<?>> chain;

    private boolean isChainBroken;
    private int unansweredPublishes;
    /** The limit of unanswered repetitions. It begins at 1 and grows with each success, so that a mesh that stays full gets few in vain. */
    private long allowedPublishes = 1;

    private long retryNs = System.nanoTime();
    /** When the route ends; 0 while it runs. Written by another thread. */
    private volatile long endNs;

    RecordReader(
            RouteSettings settings,
            SourceMapper mapper,
            MeshLimits limits,
            Engine engine,
            Supplier<Optional<SourceGroups>> groups,
            Supplier<Function<Message, CompletionStage<?>>> chains,
            BooleanSupplier mayRead,
            Optional<EngineDeadLetters> deadLetters,
            Ledger ledger,
            RouteHealth health) {
        this.settings = settings;
        this.mapper = mapper;
        this.limits = limits;
        this.engine = engine;
        this.groups = groups;
        this.chains = chains;
        this.mayRead = mayRead;
        this.deadLetters = deadLetters;
        this.ledger = ledger;
        this.health = health;
        // Records may finish a window later than those after them.
        done = BoundedMap.newSet(2 * settings.windowMessages());
    }

    /** Reads until the route ends. */
    void run() {
        while (!isOver()) {
            Optional<SourceGroups> names = groups.get();
            if (names.isEmpty()) {
                waitForOutcomes(null, POLL);
                continue;
            }
            try (Source source = engine.openSource(settings, names.get())) {
                health.hazard(source.hazard());
                if (blocking.isEmpty()) {
                    health.running();
                }
                try {
                    read(source);
                } finally {
                    countGaps(source);
                }
            } catch (EngineException | RuntimeException e) {
                health.interrupted(e.getMessage() == null ? e.toString() : e.getMessage());
                waitForOutcomes(null, Duration.ofMillis(backoff.nextMs()));
            }
        }
        deadLetters.ifPresent(EngineDeadLetters::close);
        ledger.dropped(Dropped.RETURNED, inFlight.size());
        ledger.inFlight(0);
        health.closed();
    }

    /** Lets the route end when nothing is in flight, or when the time has expired. Called by any thread. */
    void finish(Duration limit) {
        endNs = Math.max(1, System.nanoTime() + limit.toNanos());
    }

    private boolean isOver() {
        return endNs != 0 && (inFlight.isEmpty() || System.nanoTime() - endNs >= 0);
    }

    private void read(Source source) throws EngineException {
        while (!isOver()) {
            settle(source);
            retry();
            countGaps(source);
            int room = room();
            if (room == 0) {
                waitForOutcomes(source, POLL);
                source.poll(0, AT_ONCE);
                continue;
            }
            for (InboundRecord record : source.poll(room, POLL)) {
                accept(source, record);
            }
        }
    }

    private void countGaps(Source source) {
        for (Gap gap : source.takeGaps()) {
            ledger.gap();
            ledger.lost(Dropped.REMOVED, gap.records());
            health.lost(gap.cause());
        }
    }

    /**
     * Returns how many records to read. The window begins at the oldest record in flight: a new connection begins there too, and what was
     * read after it must still be known.
     */
    private int room() {
        boolean isFull = endNs != 0 || !blocking.isEmpty() || bytes >= settings.windowBytes();
        long begin = inFlight.isEmpty() ? accepted : oldest().number;
        return isFull || !mayRead.getAsBoolean()
                ? 0
                : (int) Math.max(0, settings.windowMessages() - (accepted - begin));
    }

    private void accept(Source source, InboundRecord record) {
        String identity = record.identity();
        Pending known = inFlight.get(identity);
        if (known != null) {
            ledger.repeated();
            known.record = record;
            known.readBy = source;
            return;
        }
        if (done.contains(identity)) {
            ledger.repeated();
            source.confirm(record);
            return;
        }
        ledger.matched();
        Decision<Message> decision = mapper.map(record);
        if (decision instanceof Decision.Skip<Message> skip) {
            ledger.skipped(skip.reason());
            source.confirm(record);
            return;
        }
        Pending pending = new Pending(accepted++, decision, record, source);
        inFlight.put(identity, pending);
        bytes += record.payload().length;
        ledger.inFlight(inFlight.size());
        if (isChainBroken || !blocking.isEmpty()) {
            holdBack(pending);
        } else {
            carry(pending);
        }
    }

    private void carry(Pending pending) {
        if (pending.decision instanceof Decision.Forward<Message> forward) {
            publish(pending, forward.value());
        } else if (pending.decision instanceof Decision.Reject<Message> reject) {
            refused(pending, reject.problem());
        }
    }

    private void publish(Pending pending, Message message) {
        pending.beginsChain = chain == null;
        chain = chain == null ? chains.get() : chain;
        unansweredPublishes++;
        try {
            chain.apply(message).whenComplete((receipt, failure) -> outcomes.add(new Outcome(pending, failure, false)));
        } catch (RuntimeException e) {
            outcomes.add(new Outcome(pending, e, false));
        }
    }

    private void refused(Pending pending, String reason) {
        if (deadLetters.isEmpty()) {
            block(pending, reason + "; set routes." + settings.name() + ".dead-letter to continue without it");
            return;
        }
        deadLetters
                .get()
                .write(pending.record, reason, pending.isTooLarge)
                .whenComplete((stored, failure) -> outcomes.add(new Outcome(pending, failure, true)));
    }

    /** Waits for an outcome, and processes all that are there. */
    private void waitForOutcomes(Source source, Duration limit) {
        try {
            Outcome first = outcomes.poll(limit.toMillis(), TimeUnit.MILLISECONDS);
            if (first != null) {
                settle(source, first);
            }
            settle(source);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void settle(Source source) {
        for (Outcome outcome = outcomes.poll(); outcome != null; outcome = outcomes.poll()) {
            settle(source, outcome);
        }
    }

    private void settle(Source source, Outcome outcome) {
        Pending pending = outcome.pending();
        unansweredPublishes -= outcome.isDeadLetter() ? 0 : 1;
        if (outcome.failure() == null) {
            allowedPublishes++;
            if (outcome.isDeadLetter()) {
                ledger.deadLettered();
            } else {
                ledger.confirmed();
            }
            finish(source, pending);
            return;
        }
        Throwable cause = outcome.failure() instanceof CompletionException wrapped && wrapped.getCause() != null
                ? wrapped.getCause()
                : outcome.failure();
        if (outcome.isDeadLetter()) {
            deadLetters.ifPresent(EngineDeadLetters::close);
            pending.isTooLarge |= cause instanceof RefusedException && pending.readBy.keepsConfirmed();
            block(pending, "the dead letter was not stored: " + cause.getMessage());
        } else {
            onPublishFailed(pending, cause);
        }
    }

    private void onPublishFailed(Pending pending, Throwable cause) {
        boolean wasBroken = isChainBroken;
        isChainBroken = true;
        if (cause instanceof NexusdException refusal && isFinal(refusal, pending.record)) {
            refused(pending, refusal.getMessage());
        } else if (!pending.beginsChain && (wasBroken || isTemporary(cause))) {
            // The cause may be an earlier record, or the change to another daemon. The next attempt shows that.
            holdBack(pending);
        } else {
            block(pending, String.valueOf(cause.getMessage()));
        }
    }

    private static boolean isTemporary(Throwable cause) {
        return cause instanceof NexusdException refusal && refusal.isTemporary();
    }

    /** Whether the daemon will never accept a record. A full group or subscription gets room again, and a rate allows the record later. */
    private boolean isFinal(NexusdException failure, InboundRecord record) {
        return failure.reason() == NexusdException.Reason.REJECTED
                && !failure.isTemporary()
                && !(failure.isOverLimit() && limits.admit(record));
    }

    private void finish(Source source, Pending pending) {
        String identity = pending.record.identity();
        backoff.reset();
        inFlight.remove(identity);
        bytes -= pending.record.payload().length;
        ledger.inFlight(inFlight.size());
        done.add(identity);
        if (blocking.remove(pending) && blocking.isEmpty()) {
            health.running();
        }
        // A later connection gets the record again, and confirms it then.
        if (pending.readBy == source) {
            source.confirm(pending.record);
        }
    }

    private void block(Pending pending, String problem) {
        health.blocked("record " + pending.record.position() + ": " + problem);
        if (pending == oldest() || pending.beginsChain) {
            retryNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(backoff.nextMs());
        }
        holdBack(pending);
    }

    private void holdBack(Pending pending) {
        blocking.add(pending);
        refused.add(pending);
    }

    /** Repeats the waiting records in their order. */
    private void retry() {
        if (isChainBroken && unansweredPublishes == 0) {
            isChainBroken = false;
            chain = null;
            allowedPublishes = 1;
        }
        if (isChainBroken || refused.isEmpty() || System.nanoTime() - retryNs < 0) {
            return;
        }
        for (Pending pending : inFlight.values()) {
            if (unansweredPublishes >= allowedPublishes) {
                return;
            }
            if (refused.remove(pending)) {
                carry(pending);
            }
            if (refused.contains(pending)) {
                return;
            }
        }
    }

    private Pending oldest() {
        return inFlight.values().iterator().next();
    }
}
