package io.nexusd.core.retained;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Routing;
import io.nexusd.bus.SharedState;
import io.nexusd.bus.SharedState.Page;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.Note;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the applications that read or watch retained messages, or hold present values. Lives on the event loop of the router. */
public final class SharedStateService implements NoteExchange.Protocol {
    /** The longest time for which a read waits until this node has caught up. */
    private static final long READ_WAIT_NS = 3_000_000_000L;

    /** The same for an announcement. It is short, because the grace period of the value may be running. */
    private static final long ANNOUNCE_WAIT_NS = 1_000_000_000L;

    /** A watch ends when this node has lagged for so many ticks. A comparison after a short break of a link takes less. */
    private static final int MAX_LAGGING_TICKS = 3;

    /** The time after the start in which clients announce their values again. They pause for up to 2 s between attempts. */
    private static final long RETURN_NS = 3_000_000_000L;

    /** The way of a publish through the router. */
    public interface Publishing {
        /** Runs an action when this node routes publishes. */
        <T> Future<T> whenOpen(Supplier<Future<T>> action);

        /** Routes a message at once. */
        Future<Routing.Published> route(Envelope message);
    }

    private record WaitingRead(SharedState.Read request, long untilNs, Promise<Page> reply) {}

    private record WaitingValue(Envelope value, long untilNs, Promise<SharedState.Opened> reply) {}

    private final NoteExchange notes;
    private final RetainedMessages retained;
    private final RetainedStore store;
    private final RetainedWatches watches;
    private final PresenceHolders holders;
    private final RetainedReads pages;
    private long startedNs = System.nanoTime();
    private int laggingTicks;

    /** The oldest first. The open calls bound them. */
    private final ArrayDeque<WaitingRead> reads = new ArrayDeque<>();

    /** In the order of their arrival, so that no change or withdrawal overtakes its value. The open calls bound them. */
    private final ArrayDeque<WaitingValue> announcements = new ArrayDeque<>();

    /** Creates the service, and registers the handlers of its requests. */
    public SharedStateService(
            Vertx vertx,
            Bus bus,
            NoteExchange notes,
            RetainedMessages retained,
            RetainedStore store,
            Publishing publishing) {
        this.notes = notes;
        this.retained = retained;
        this.store = store;
        watches = new RetainedWatches(store, bus.memory(), action -> vertx.runOnContext(v -> action.run()));
        holders = new PresenceHolders(vertx, bus, notes, store, publishing);
        pages = new RetainedReads(store, action -> vertx.setTimer(1, timer -> action.run()));
        retained.checks().onOwnValue(holders::onStray);
        retained.onCutOff(() -> retained.lag().ifPresent(watches::fallBehind));
        bus.on(Lifecycle.STARTED, () -> startedNs = System.nanoTime());
        store.onChange(new RetainedStore.Listener() {
            @Override
            public void onChange(SharedState.Change change, boolean isRepeat) {
                holders.onChange(change.message());
                if (!isRepeat) {
                    watches.onChange(change);
                }
            }

            @Override
            public void onMissing(String topic) {
                watches.onMissing(topic);
            }
        });
        bus.answer(SharedState.READ, this::read);
        bus.answer(SharedState.WATCH, request -> Future.succeededFuture(watches.open(request)));
        bus.answer(SharedState.NEXT_CHANGES, this::nextChanges);
        bus.on(SharedState.UNWATCH, watches::close);
        bus.answer(SharedState.ANNOUNCE, request -> publishing.whenOpen(() -> announce(request.value())));
        bus.answer(SharedState.AWAIT_END, holders::ended);
        bus.on(SharedState.RELEASE, holders::release);
    }

    /** The access rules have changed. */
    public void onRulesChanged() {
        holders.onRulesChanged();
    }

    private Future<SharedState.Opened> announce(Envelope value) {
        if (announcements.isEmpty() && isKnown(value.topic())) {
            return holders.announce(value);
        }
        WaitingValue waiting = new WaitingValue(value, System.nanoTime() + ANNOUNCE_WAIT_NS, Promise.promise());
        announcements.add(waiting);
        notes.wake();
        return waiting.reply().future();
    }

    /** A node that has just started may lack the retained message that hides a present value, and the value would replace it. */
    private boolean isKnown(String topic) {
        return store.has(topic) || retained.lag().isEmpty();
    }

    private void announceDue() {
        while (!announcements.isEmpty()
                && (isKnown(announcements.element().value().topic())
                        || announcements.element().untilNs() - System.nanoTime() <= 0)) {
            WaitingValue due = announcements.remove();
            holders.announce(due.value()).onComplete(due.reply());
        }
    }

    private Future<Page> read(SharedState.Read request) {
        if (isFound(request) || retained.lag().isEmpty()) {
            return page(request);
        }
        WaitingRead read = new WaitingRead(request, System.nanoTime() + READ_WAIT_NS, Promise.promise());
        reads.add(read);
        notes.wake();
        return read.reply().future();
    }

    /** A node that is cut off goes on serving the values that it has. */
    private boolean isFound(SharedState.Read request) {
        return !Topic.hasWildcard(request.filter())
                && retained.checked().isComplete()
                && store.get(request.filter(), System.nanoTime()) != null;
    }

    private Future<Page> page(SharedState.Read request) {
        return !isFound(request) && store.missing().mayMatch(request.filter())
                ? Future.succeededFuture(new Page(List.of(), false, Optional.of(MissingValues.LAG)))
                : pages.page(request);
    }

    private Future<SharedState.Changes> nextChanges(SharedState.Handle handle) {
        Future<SharedState.Changes> next = watches.next(handle);
        if (watches.areStarting()) {
            notes.wake();
        }
        return next;
    }

    @Override
    public boolean advance() {
        announceDue();
        holders.advance();
        if (reads.isEmpty() && announcements.isEmpty() && !watches.areStarting() && laggingTicks == 0) {
            return false;
        }
        Optional<String> lag = retained.lag();
        long nowNs = System.nanoTime();
        while (!reads.isEmpty() && (lag.isEmpty() || reads.element().untilNs() - nowNs <= 0)) {
            WaitingRead read = reads.remove();
            if (lag.isEmpty() || isFound(read.request())) {
                page(read.request()).onComplete(read.reply());
            } else {
                read.reply().complete(new Page(List.of(), false, lag));
            }
        }
        if (lag.isEmpty()) {
            laggingTicks = 0;
            watches.start(nowNs - startedNs >= RETURN_NS);
            return watches.areStarting() || !announcements.isEmpty();
        }
        // A watch may wait for a server for hours, during which the tick is enough.
        return retained.catchUp() || !reads.isEmpty() || !announcements.isEmpty();
    }

    @Override
    public void tick() {
        Optional<String> lag = watches.isEmpty() ? Optional.empty() : retained.lag();
        laggingTicks = lag.isEmpty() ? 0 : laggingTicks + 1;
        if (laggingTicks > MAX_LAGGING_TICKS) {
            watches.fallBehind(lag.orElseThrow());
        }
        holders.tick();
    }

    @Override
    public void onNote(NodeId from, Note note) {
        // Present values travel as retained messages.
    }
}
