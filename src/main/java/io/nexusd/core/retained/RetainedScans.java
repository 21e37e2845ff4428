package io.nexusd.core.retained;

import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Finds all retained messages of some filters in short turns, because publishes share the event loop. A result is the state of the store at the
 * moment in which its future completes. Lives on the event loop of the router.
 */
final class RetainedScans {
    /** The open subscriptions and calls bound the waiting requests. */
    private record Request(List<String> filters, BooleanSupplier isWanted, Promise<List<Envelope>> reply) {}

    private final class Scan {
        private final List<String> filters;
        private final TopicTrie<Boolean> wide = new TopicTrie<>();
        private final Set<Boolean> matched = new HashSet<>();

        /** The beginnings of the topics that are still to be visited. None begins with another. */
        private final ArrayDeque<String> prefixes = new ArrayDeque<>();

        private final Map<String, Envelope> found = new LinkedHashMap<>();

        /** The last topic that was visited below the first prefix; empty before the first. */
        private String after = "";

        Scan(List<String> filters) {
            this.filters = filters;
            List<String> patterns = filters.stream().filter(Topic::hasWildcard).toList();
            patterns.forEach(filter -> wide.add(filter, true));
            for (String prefix :
                    patterns.stream().map(Topic::literalPrefix).sorted().toList()) {
                if (prefixes.isEmpty() || !prefix.startsWith(prefixes.getLast())) {
                    prefixes.add(prefix);
                }
            }
        }

        /** Visits up to a number of topics, and returns how many it has visited. */
        int advance(int maxVisits) {
            int visited = 0;
            for (; !prefixes.isEmpty(); prefixes.remove(), after = "") {
                String prefix = prefixes.element();
                for (Envelope message : store.from(after.isEmpty() ? prefix : after, after.isEmpty())) {
                    if (!message.topic().startsWith(prefix)) {
                        break;
                    }
                    if (visited == maxVisits) {
                        return visited;
                    }
                    visited++;
                    after = message.topic();
                    update(after, message);
                }
            }
            return visited;
        }

        boolean isDone() {
            return prefixes.isEmpty();
        }

        /** {@code message} is null for a topic that has lost its message. */
        void update(String topic, Envelope message) {
            matched.clear();
            wide.match(topic, matched);
            if (!matched.isEmpty()) {
                found.compute(topic, (same, earlier) -> message);
            }
        }

        List<Envelope> result() {
            long nowNs = System.nanoTime();
            Map<String, Envelope> exact = new LinkedHashMap<>();
            filters.stream()
                    .filter(filter -> !Topic.hasWildcard(filter))
                    .forEach(topic -> exact.computeIfAbsent(topic, store::held));
            return Stream.concat(
                            exact.values().stream(),
                            found.values().stream().filter(message -> !exact.containsKey(message.topic())))
                    .filter(message -> !message.expiredAt(nowNs))
                    .toList();
        }
    }

    private final RetainedStore store;
    private final Executor nextTurn;
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();

    /** The scan of the first waiting request; null before it begins. Only one runs at a time, so only one holds messages. */
    private Scan running;

    private boolean isScheduled;

    /** {@code nextTurn} runs an action after the event loop has served its sockets. */
    RetainedScans(RetainedStore store, Executor nextTurn) {
        this.store = store;
        this.nextTurn = nextTurn;
        store.onHeld((topic, message) -> {
            if (running != null) {
                running.update(topic, message);
            }
        });
    }

    /**
     * The retained messages on matching topics, each once. Filters that visit few topics are answered at once.
     *
     * @param isWanted turns false when nobody waits for the result, which is then empty
     */
    Future<List<Envelope>> matching(List<String> filters, BooleanSupplier isWanted) {
        Scan attempt = new Scan(filters);
        attempt.advance(RetainedStore.MAX_VISITS);
        if (attempt.isDone()) {
            return Future.succeededFuture(attempt.result());
        }
        Request request = new Request(filters, isWanted, Promise.promise());
        waiting.add(request);
        schedule();
        return request.reply().future();
    }

    private void schedule() {
        if (!isScheduled && !waiting.isEmpty()) {
            isScheduled = true;
            nextTurn.execute(this::work);
        }
    }

    private void work() {
        int visitsLeft = RetainedReads.VISITS_PER_TURN;
        while (visitsLeft > 0 && !waiting.isEmpty()) {
            Request request = waiting.element();
            if (request.isWanted().getAsBoolean()) {
                running = running == null ? new Scan(request.filters()) : running;
                visitsLeft -= running.advance(visitsLeft);
                if (running.isDone()) {
                    answer(running.result());
                }
            } else {
                answer(List.of());
            }
        }
        isScheduled = false;
        schedule();
    }

    private void answer(List<Envelope> messages) {
        running = null;
        waiting.remove().reply().complete(messages);
    }
}
