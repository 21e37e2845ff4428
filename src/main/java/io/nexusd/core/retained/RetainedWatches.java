package io.nexusd.core.retained;

import io.nexusd.bus.SharedState;
import io.nexusd.bus.SharedState.Change;
import io.nexusd.bus.SharedState.Changes;
import io.nexusd.bus.SharedState.Handle;
import io.nexusd.bus.SharedState.Limit;
import io.nexusd.bus.SharedState.Opened;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;

/** The watches of this node, and their memory. Lives on the event loop of the router. */
final class RetainedWatches {
    static final long MAX_QUEUED_BYTES = 64L << 20;

    /** A watch with its call, without its filter. */
    private static final int WATCH_BYTES = 2048;

    private final RetainedStore store;
    private final MemoryBudget budget;
    private final Account watchMemory;
    private final Account queueMemory;
    private final Executor endOfTurn;
    private final Map<Handle, RetainedWatch> watches = new HashMap<>();
    private final Map<String, Integer> countByPrincipal = new HashMap<>();
    private final TopicTrie<Handle> byFilter = new TopicTrie<>();

    /** The watchers that are ready for more. */
    private final Map<Handle, Promise<Changes>> waiting = new HashMap<>();

    /** The watches that have to wait until this node has caught up. */
    private final Set<Handle> starting = new LinkedHashSet<>();

    private final Set<Handle> changed = new LinkedHashSet<>();
    private long lastHandle;

    RetainedWatches(RetainedStore store, MemoryBudget budget, Executor endOfTurn) {
        this.store = store;
        this.budget = budget;
        this.endOfTurn = endOfTurn;
        watchMemory = budget.open(Holder.SUBSCRIPTIONS);
        queueMemory = budget.open(Holder.QUEUES);
    }

    Opened open(SharedState.Watch request) {
        Handle handle = new Handle(++lastHandle);
        if (countByPrincipal.getOrDefault(request.principal(), 0) >= request.maxOfPrincipal()) {
            return new Opened(handle, Optional.of(new Limit("", true)));
        }
        if (budget.room(Holder.SUBSCRIPTIONS) < bytes(request)) {
            return new Opened(handle, Optional.of(new Limit(budget.refusal("a further watch"), false)));
        }
        watches.put(handle, new RetainedWatch(request));
        byFilter.add(request.filter(), handle);
        countByPrincipal.merge(request.principal(), 1, Integer::sum);
        watchMemory.set(watchMemory.bytes() + bytes(request));
        return new Opened(handle, Optional.empty());
    }

    private static long bytes(SharedState.Watch request) {
        return WATCH_BYTES + Topic.memoryOfFilters(List.of(request.filter()));
    }

    void close(Handle handle) {
        RetainedWatch watch = watches.remove(handle);
        if (watch == null) {
            return;
        }
        byFilter.remove(watch.request().filter(), handle);
        countByPrincipal.computeIfPresent(watch.request().principal(), (same, count) -> count == 1 ? null : count - 1);
        watchMemory.set(watchMemory.bytes() - bytes(watch.request()));
        queueMemory.set(queueMemory.bytes() - watch.queuedBytes());
        starting.remove(handle);
        Optional.ofNullable(waiting.remove(handle)).ifPresent(reply -> reply.fail("the watch has ended"));
    }

    Future<Changes> next(Handle handle) {
        RetainedWatch watch = watches.get(handle);
        if (watch == null) {
            return Future.failedFuture("the watch has ended");
        }
        Promise<Changes> reply = Promise.promise();
        waiting.put(handle, reply);
        if (watch.hasBegun()) {
            answer(handle);
        } else {
            starting.add(handle);
        }
        return reply.future();
    }

    boolean areStarting() {
        return !starting.isEmpty();
    }

    boolean isEmpty() {
        return watches.isEmpty();
    }

    /** This node may lack changes, so the watches that have begun end. */
    void fallBehind(String lag) {
        List.copyOf(watches.keySet()).stream()
                .filter(handle -> watches.get(handle).hasBegun())
                .forEach(handle -> fallBehind(handle, lag));
    }

    /**
     * This node has caught up.
     *
     * @param hasPresence false while the holders of present values may still be returning to this node
     */
    void start(boolean hasPresence) {
        List<Handle> due = starting.stream()
                .filter(handle -> hasPresence || !watches.get(handle).request().expectsPresence())
                .toList();
        for (Handle handle : due) {
            starting.remove(handle);
            if (store.missing().mayMatch(watches.get(handle).request().filter())) {
                fallBehind(handle, MissingValues.LAG);
            } else {
                answer(handle);
            }
        }
    }

    /** The store has no room for the new value of a topic. */
    void onMissing(String topic) {
        Set<Handle> matched = new HashSet<>();
        byFilter.match(topic, matched);
        matched.forEach(handle -> fallBehind(handle, MissingValues.LAG));
    }

    private void fallBehind(Handle handle, String lag) {
        RetainedWatch watch = watches.get(handle);
        queueMemory.set(queueMemory.bytes() - watch.queuedBytes());
        watch.fallBehind(lag);
        answer(handle);
    }

    private void answer(Handle handle) {
        RetainedWatch watch = watches.get(handle);
        if (watch != null && watch.hasNext() && waiting.containsKey(handle)) {
            long before = watch.queuedBytes();
            // A page stays in memory until its watcher has read it.
            long room = budget.allowance(Holder.QUEUES) - budget.held(Holder.QUEUES);
            long pageBytes = Math.max(WATCH_BYTES, Math.min(RetainedStore.MAX_PAGE_BYTES, room / 8));
            Changes next = watch.next(store, pageBytes, System.nanoTime());
            queueMemory.set(queueMemory.bytes() + watch.queuedBytes() - before);
            waiting.remove(handle).complete(next);
        }
    }

    void onChange(Change change) {
        if (watches.isEmpty()) {
            return;
        }
        Set<Handle> matched = new HashSet<>();
        byFilter.match(change.message().topic(), matched);
        for (Handle handle : matched) {
            RetainedWatch watch = watches.get(handle);
            if (!watch.hasBegun()) {
                continue;
            }
            long before = watch.queuedBytes();
            watch.add(change);
            if (watch.queuedBytes() > MAX_QUEUED_BYTES) {
                watch.shrink(MAX_QUEUED_BYTES);
            }
            queueMemory.set(queueMemory.bytes() + watch.queuedBytes() - before);
            if (changed.isEmpty()) {
                endOfTurn.execute(this::flush);
            }
            changed.add(handle);
        }
    }

    private void flush() {
        List<Handle> due = List.copyOf(changed);
        changed.clear();
        due.forEach(this::answer);
        // Half, so that slow watchers leave room for the queues of subscriptions.
        long maxBytes = budget.allowance(Holder.QUEUES) / 2;
        if (queueMemory.bytes() > maxBytes) {
            watches.values().stream()
                    .filter(watch -> watch.queuedBytes() > 0)
                    .sorted(Comparator.comparingLong(RetainedWatch::queuedBytes).reversed())
                    .toList()
                    .forEach(watch -> shrinkIfOver(watch, maxBytes));
        }
    }

    private void shrinkIfOver(RetainedWatch watch, long maxBytes) {
        if (queueMemory.bytes() > maxBytes) {
            long before = watch.queuedBytes();
            watch.shrink(before);
            queueMemory.set(queueMemory.bytes() + watch.queuedBytes() - before);
        }
    }
}
