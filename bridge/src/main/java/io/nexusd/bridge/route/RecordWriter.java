package io.nexusd.bridge.route;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.RefusedException;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.mapping.Decision;
import io.nexusd.bridge.mapping.MeshMessage;
import io.nexusd.bridge.mapping.SinkMapper;
import io.nexusd.bridge.mapping.Skipped;
import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.model.Backoff;
import io.nexusd.model.BoundedMap;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Writes messages of the mesh to an engine, and acknowledges them when they are stored. Holds the unconfirmed ones in the order of their
 * arrival: after a failure of the connection all of them are written again. Everything runs on the thread of the route.
 */
final class RecordWriter {
    /** What others have written while messages waited for the engine. It matters where a record replaces the one before. */
    interface OtherWrites {
        OtherWrites IRRELEVANT = new OtherWrites() {};

        default boolean areKnown() {
            return true;
        }

        /** Whether the engine has a newer record in the place of this message. */
        default boolean replace(MeshMessage message) {
            return false;
        }
    }

    private static final long OTHER_WRITES_CHECK_MS = 50;

    private final RouteThread thread;
    private final RouteSettings settings;
    private final SinkMapper mapper;
    private final Engine engine;
    private final Optional<DeadLetters<MeshMessage>> deadLetters;
    private final OtherWrites otherWrites;
    private final Window window;
    private final Ledger ledger;
    private final RouteHealth health;
    private final Map<String, PendingMessage> inFlight = new LinkedHashMap<>();
    /**
     * The last messages with an outcome. Their acknowledgements can be lost with a connection; the messages then come again, and are not written a
     * second time.
     */
    private final Set<String> done;

    private final AcknowledgementBatch acknowledgements;
    private final Backoff backoff = RouteThread.backoff();
    private final AnswerWatch answers = new AnswerWatch();
    /** Null without a connection. */
    private Sink sink;
    /** The message that the engine refuses, while there are no dead letters. */
    private PendingMessage blockedBy;

    /** Whether nothing more is accepted. */
    private boolean finishing;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    RecordWriter(
            RouteThread thread,
            RouteSettings settings,
            SinkMapper mapper,
            Engine engine,
            Optional<DeadLetters<MeshMessage>> deadLetters,
            OtherWrites otherWrites,
            Window window,
            Ledger ledger,
            RouteHealth health) {
        this.thread = thread;
        this.settings = settings;
        this.mapper = mapper;
        this.engine = engine;
        this.deadLetters = deadLetters;
        this.otherWrites = otherWrites;
        this.window = window;
        this.ledger = ledger;
        this.health = health;
        acknowledgements = new AcknowledgementBatch(thread);
        // A retained message that comes again is written again, because its table has lost it.
        done = BoundedMap.newSet(settings.direction() == Direction.RETAINED ? 0 : settings.windowMessages());
        thread.schedule(AnswerWatch.CHECK_MS, this::check);
    }

    /** Connects to the engine, and writes all unconfirmed messages. */
    void open() {
        if (closed.isDone()) {
            return;
        }
        if (!inFlight.isEmpty() && !otherWrites.areKnown()) {
            thread.schedule(OTHER_WRITES_CHECK_MS, this::openUnlessOpen);
            return;
        }
        skipReplaced();
        if (closed.isDone()) {
            return;
        }
        try {
            sink = engine.openSink(settings);
        } catch (EngineException | RuntimeException e) {
            interrupted(e);
            return;
        }
        if (blockedBy != null) {
            writable().forEach(this::write);
        } else {
            if (inFlight.isEmpty()) {
                health.running();
            }
            writeAll();
        }
    }

    private void skipReplaced() {
        for (PendingMessage pending : List.copyOf(inFlight.values())) {
            if (!pending.isDeadLetter && otherWrites.replace(pending.message)) {
                ledger.skipped(Skipped.KNOWN);
                release(pending);
                if (pending == blockedBy) {
                    blockedBy = null;
                }
            }
        }
        closeIfIdle();
    }

    /** Takes a message, unless the writer is finishing. */
    void accept(MeshMessage message, Runnable acknowledgement) {
        if (finishing) {
            return;
        }
        PendingMessage known = inFlight.get(message.id());
        if (known != null || done.contains(message.id())) {
            ledger.repeated();
            if (known != null) {
                // The acknowledgement of the earlier delivery has no effect any more.
                known.acknowledgement = acknowledgement;
            } else {
                acknowledgements.add(acknowledgement);
            }
            return;
        }
        ledger.matched();
        Decision<OutboundRecord> decision = mapper.map(message);
        if (decision instanceof Decision.Skip<OutboundRecord> skip) {
            ledger.skipped(skip.reason());
            acknowledgements.add(acknowledgement);
        } else if (decision instanceof Decision.Forward<OutboundRecord> forward) {
            PendingMessage pending = hold(new PendingMessage(message, forward.value(), "", acknowledgement));
            if (blockedBy == null) {
                write(pending);
            }
        } else if (decision instanceof Decision.Reject<OutboundRecord> reject) {
            refused(hold(new PendingMessage(message, null, reject.problem(), acknowledgement)), reject.problem());
        }
    }

    /**
     * Accepts nothing more, and closes when nothing is in flight, or the time has expired. May be called on any thread.
     *
     * @return completes when the writer is closed
     */
    CompletionStage<Void> finish(Duration limit) {
        thread.execute(() -> {
            finishing = true;
            closeIfIdle();
            thread.schedule(limit.toMillis(), this::close);
        });
        return closed;
    }

    private void closeIfIdle() {
        if (finishing && inFlight.isEmpty()) {
            close();
        }
    }

    /** Ends the connection, and leaves the unconfirmed messages to others. */
    void close() {
        if (closed.isDone()) {
            return;
        }
        try {
            acknowledgements.send();
            closeSink();
        } finally {
            ledger.dropped(Dropped.RETURNED, inFlight.size());
            inFlight.clear();
            ledger.inFlight(0);
            health.closed();
            closed.complete(null);
        }
    }

    private PendingMessage hold(PendingMessage pending) {
        inFlight.put(pending.message.id(), pending);
        window.take(pending.message.payload().length);
        ledger.inFlight(inFlight.size());
        return pending;
    }

    /** What a blocked route writes: the messages before the refused one, and that one when they are stored. */
    private List<PendingMessage> writable() {
        List<PendingMessage> earlier = inFlight.values().stream()
                .takeWhile(pending -> pending != blockedBy)
                .toList();
        return earlier.isEmpty() ? List.of(blockedBy) : earlier;
    }

    private void writeAll() {
        List.copyOf(inFlight.values()).forEach(this::write);
    }

    private void write(PendingMessage pending) {
        Sink used = sink;
        if (used == null || pending.isDeadLetter) {
            return;
        }
        if (pending.record == null) {
            if (deadLetters.isPresent() || blockedBy == null) {
                refused(pending, pending.problem);
            }
            return;
        }
        CompletionStage<?> result;
        try {
            result = used.write(pending.record);
        } catch (RuntimeException e) {
            result = CompletableFuture.failedFuture(e);
        }
        result.whenComplete((stored, failure) -> thread.execute(() -> onWritten(pending, used, failure)));
    }

    private void onWritten(PendingMessage pending, Sink used, Throwable failure) {
        if (inFlight.get(pending.message.id()) != pending || pending.isDeadLetter) {
            return;
        }
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause == null) {
            ledger.confirmed();
            finish(pending);
        } else if (cause instanceof RefusedException && (used == sink || deadLetters.isPresent())) {
            refused(pending, cause.getMessage());
        } else if (used == sink) {
            interrupted(cause);
        }
    }

    private void check() {
        if (closed.isDone()) {
            return;
        }
        if (sink != null && answers.isOverdue(firstWritten())) {
            interrupted(new EngineException("the engine has not answered for " + AnswerWatch.LIMIT_S + " seconds"));
        }
        thread.schedule(AnswerWatch.CHECK_MS, this::check);
    }

    /** The first record that the engine has to answer, or null. */
    private PendingMessage firstWritten() {
        return (blockedBy == null ? inFlight.values() : writable())
                .stream()
                        .filter(pending -> pending.record != null && !pending.isDeadLetter)
                        .findFirst()
                        .orElse(null);
    }

    private void refused(PendingMessage pending, String reason) {
        if (deadLetters.isEmpty()) {
            blocked(pending, reason + "; set routes." + settings.name() + ".dead-letter to continue without it");
            return;
        }
        pending.isDeadLetter = true;
        deadLetters
                .get()
                .write(pending.message, reason)
                .whenComplete((stored, failure) -> thread.execute(() -> {
                    if (inFlight.get(pending.message.id()) != pending) {
                        return;
                    }
                    if (failure == null) {
                        ledger.deadLettered();
                        finish(pending);
                    } else {
                        pending.isDeadLetter = false;
                        blocked(pending, reason + "; the dead letter was refused too: " + failure.getMessage());
                    }
                }));
    }

    private void blocked(PendingMessage pending, String problem) {
        if (blockedBy == null) {
            blockedBy = pending;
        }
        health.blocked("message " + pending.message.id() + " on '" + pending.message.topic() + "': " + problem);
        reopen();
    }

    private void interrupted(Throwable failure) {
        String text = failure.getMessage() == null ? failure.toString() : failure.getMessage();
        if (blockedBy == null) {
            health.interrupted(text);
        }
        reopen();
    }

    private void reopen() {
        closeSink();
        thread.schedule(backoff.nextMs(), this::openUnlessOpen);
    }

    private void openUnlessOpen() {
        if (sink == null) {
            open();
        }
    }

    private void finish(PendingMessage pending) {
        backoff.reset();
        boolean wasBeforeBlock = blockedBy != null && first() == pending;
        release(pending);
        if (pending == blockedBy) {
            blockedBy = null;
            writeAll();
        } else if (wasBeforeBlock && first() == blockedBy) {
            write(blockedBy);
        }
        if (blockedBy == null) {
            health.running();
        }
        closeIfIdle();
    }

    private void release(PendingMessage pending) {
        inFlight.remove(pending.message.id());
        ledger.inFlight(inFlight.size());
        done.add(pending.message.id());
        acknowledgements.add(pending.acknowledgement);
        window.release(pending.message.payload().length);
    }

    private PendingMessage first() {
        return inFlight.values().iterator().next();
    }

    private void closeSink() {
        if (sink != null) {
            sink.close();
            sink = null;
            answers.reset();
        }
    }
}
