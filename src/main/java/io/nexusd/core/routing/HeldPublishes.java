package io.nexusd.core.routing;

import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Published;
import io.nexusd.bus.Routing.Source;
import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Keeps a message from its subscribers until the owners of its jobs have taken it, so that a refused publish reaches nobody. The later messages
 * of its publisher wait behind it, and those of other publishers do not. The windows of the publishing calls bound them. Lives on the event
 * loop of the router.
 */
final class HeldPublishes {
    private record Held(Future<?> verdicts, Promise<Void> turn) {}

    private final Vertx vertx;
    private final Map<Integer, Deque<Held>> byPublisher = new HashMap<>();
    private final Set<Held> all = new LinkedHashSet<>();

    HeldPublishes(Vertx vertx) {
        this.vertx = vertx;
    }

    /** Whether any of these publishes has to wait behind earlier ones. */
    boolean delays(Routing.Publish publish) {
        return !byPublisher.isEmpty() && publish.sources().stream().anyMatch(source -> holds(source.publisher()));
    }

    boolean holds(int publisher) {
        return byPublisher.containsKey(publisher);
    }

    /** Routes a batch after the verdicts on its jobs, and after the earlier batches of its publisher. */
    <T> Future<T> routeInTurn(int publisher, DispatchBatch batch, Supplier<Future<T>> routing) {
        Future<?> verdicts = batch.verdicts();
        if (verdicts.isComplete() && !holds(publisher)) {
            return routing.get();
        }
        Deque<Held> queue = publisher == Source.UNORDERED
                ? new ArrayDeque<>(1)
                : byPublisher.computeIfAbsent(publisher, first -> new ArrayDeque<>());
        Held held = new Held(verdicts, Promise.promise());
        queue.add(held);
        all.add(held);
        // A verdict arrives within a step of the jobs, which routing must not enter again.
        verdicts.onComplete(done -> vertx.runOnContext(v -> release(publisher, queue)));
        return held.turn().future().compose(v -> routing.get());
    }

    /** The number of batches that wait. */
    int size() {
        return all.size();
    }

    /** Fails the publishes that still wait, because a drain is about to close the log. Their publishers repeat them at another node. */
    void abandon() {
        List.copyOf(all).forEach(held -> held.turn().tryFail("this node is draining"));
        all.clear();
    }

    private void release(int publisher, Deque<Held> queue) {
        while (!queue.isEmpty() && queue.element().verdicts().isComplete()) {
            Held next = queue.remove();
            all.remove(next);
            next.turn().tryComplete();
        }
        if (queue.isEmpty()) {
            byPublisher.remove(publisher, queue);
        }
    }

    /**
     * Passes on the publishes from an index on, separately for each source, and joins the outcomes.
     *
     * @param before the outcome of the publishes before that index
     */
    static Future<Published> bySource(
            Routing.Publish publish,
            int first,
            Future<Published> before,
            BiFunction<List<Envelope>, Integer, Future<Published>> routing) {
        List<Future<Published>> parts = new ArrayList<>(List.of(before));
        int end = 0;
        for (Source source : publish.sources()) {
            int from = Math.max(first, end);
            end += source.count();
            if (from < end) {
                parts.add(routing.apply(publish.envelopes().subList(from, end), source.publisher()));
            }
        }
        return Future.all(parts).map(outcomes -> join(outcomes.list()));
    }

    private static Published join(List<Published> parts) {
        List<Integer> receivers = new ArrayList<>();
        List<Routing.OverflowCount> overflows = new ArrayList<>();
        List<Routing.Refused> refused = new ArrayList<>();
        List<Integer> jobs = new ArrayList<>();
        List<Routing.Missed> missed = new ArrayList<>();
        List<Routing.Repeat> repeats = new ArrayList<>();
        Copies copies = Copies.NONE;
        for (Published part : parts) {
            int first = receivers.size();
            receivers.addAll(part.receivers());
            part.overflows()
                    .forEach(one -> overflows.add(new Routing.OverflowCount(
                            first + one.index(), one.dropped(), one.blocked(), one.waiting())));
            part.refused()
                    .forEach(one -> refused.add(new Routing.Refused(first + one.index(), one.reason(), one.cause())));
            part.jobs().forEach(index -> jobs.add(first + index));
            part.missed().forEach(one -> missed.add(new Routing.Missed(first + one.index(), one.group())));
            part.repeats()
                    .forEach(one ->
                            repeats.add(new Routing.Repeat(first + one.index(), one.messageId(), one.isDuplicate())));
            copies = copies.and(part.copies());
        }
        return new Published(receivers, overflows, refused, jobs, copies, missed, repeats);
    }
}
