package io.nexusd.client;

import io.nexusd.model.BoundedMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The deliveries of an acknowledged subscription from their arrival to the end of their handlers. Decides which ones start, which ones go
 * back to the daemon, and how many it may send. Shared by the event loop and the threads of the handlers.
 */
final class Deliveries {
    /** The wait after which another member of the group would probably start a delivery earlier. */
    static final long STALE_MS = 100;

    /** The longest wait of a message whose earlier handler is still running here. */
    private static final long MAX_TWIN_DELAY_MS = 5000;

    private static final int REMEMBERED_IDS = 16_384;

    /** 0 if it is not stated. */
    private final int concurrency;

    private final boolean prefetches;
    private final boolean inGroup;
    private final ClientCounters counters;
    private final Prefetch prefetch = new Prefetch();
    private final Claims claims;
    /** The unstarted deliveries in order, with the time of their arrival in milliseconds. */
    private final Map<ReceivedMessage, Long> waiting = new LinkedHashMap<>();

    /** By their ids. */
    private final Map<String, ReceivedMessage> running = new HashMap<>();

    private final Map<String, Boolean> acknowledgedIds = new BoundedMap<>(REMEMBERED_IDS);
    /** The acknowledged jobs that have a result. They are not among the ids above. */
    private final RecentResults results = new RecentResults();
    /** NONE while there is no stream. */
    private Acknowledger stream = Acknowledger.NONE;

    private int overdue;
    private int statedConcurrency;
    private boolean stopped;

    Deliveries(int concurrency, boolean prefetches, boolean inGroup, ClientCounters counters) {
        this.concurrency = concurrency;
        this.prefetches = prefetches;
        this.inGroup = inGroup;
        this.counters = counters;
        claims = new Claims(concurrency);
    }

    Claims claims() {
        return claims;
    }

    int concurrency() {
        return concurrency;
    }

    boolean isInGroup() {
        return inGroup;
    }

    /** A stream has begun. */
    synchronized void attach(Acknowledger begun) {
        stream = begun;
        prefetch.reset();
        if (concurrency > 0) {
            state(stopped ? 0 : concurrency, List.of());
        }
        if (overdue > 0) {
            stream.countOverdue(overdue);
        }
    }

    /** Changes the number of handlers that ignore their time limit. */
    synchronized void countOverdue(int change) {
        overdue += change;
        stream.countOverdue(overdue);
    }

    /** The stream has ended. Its unstarted deliveries are discarded. */
    synchronized void detach() {
        if (!stream.equals(Acknowledger.NONE)) {
            releaseAll();
            stream = Acknowledger.NONE;
        }
    }

    /** Starts no further delivery. */
    synchronized void stop() {
        stopped = true;
        releaseAll();
    }

    /** Returns whether a delivery continues a job that was started on an earlier stream, so that no handler gets it. */
    synchronized boolean continues(ReceivedMessage message) {
        boolean isClaimed = claims.adopt(message);
        if (isClaimed && !stopped && statedConcurrency < concurrency) {
            state(slots(), List.of());
        }
        return isClaimed;
    }

    synchronized void arrived(ReceivedMessage message, long nowMs) {
        waiting.put(message, nowMs);
        if (stopped) {
            releaseAll();
        }
    }

    /** Returns whether the handler is to run: not for a released or discarded delivery, nor for a message that was acknowledged before. */
    synchronized boolean start(ReceivedMessage message) {
        if (waiting.remove(message) == null || stopped) {
            return false;
        }
        JobOutput result = message.isTracked() ? results.get(message.id()) : null;
        if (result != null) {
            message.setResult(result);
        }
        if (result != null || acknowledgedIds.containsKey(message.id())) {
            counters.repeated();
            message.acknowledgeInTurn();
            return false;
        }
        ReceivedMessage earlier = running.putIfAbsent(message.id(), message);
        if (earlier != null) {
            // Another worker can take it, or this one when that handler has ended.
            long ageMs = earlier.run() == null ? 0 : earlier.run().ageMs();
            message.postponeInTurn(Math.min(MAX_TWIN_DELAY_MS, STALE_MS + ageMs / 4));
            return false;
        }
        counters.started();
        if (inGroup) {
            claims.started(message);
        }
        return true;
    }

    synchronized void acknowledged(ReceivedMessage message) {
        acknowledgedIds.put(message.id(), true);
    }

    synchronized void acknowledged(ReceivedMessage message, JobOutput result) {
        results.put(message.id(), result);
    }

    /** The jobs of these deliveries of the present stream are cancelled. Releases the unstarted jobs, and signals the others. */
    synchronized void cancel(Set<Long> deliveryIds) {
        Predicate<ReceivedMessage> isNamed = job -> stream.equals(job.acknowledger())
                && deliveryIds.contains(job.delivery().deliveryId());
        for (ReceivedMessage job : waiting.keySet().stream().filter(isNamed).toList()) {
            waiting.remove(job);
            job.postponeInTurn(0);
        }
        claims.unreported().stream()
                .filter(isNamed.and(ReceivedMessage::isTracked))
                .forEach(job -> job.tracking().cancel());
    }

    synchronized void finished(ReceivedMessage message, long durationNs) {
        running.remove(message.id());
        if (stopped || concurrency == 0) {
            return;
        }
        int before = prefetch.messages();
        if (prefetches) {
            prefetch.finished(durationNs, message.payload().length, concurrency);
        }
        int slots = statedConcurrency == concurrency ? concurrency : slots();
        if (slots != statedConcurrency || prefetch.messages() != before) {
            state(slots, List.of());
        }
    }

    /**
     * Releases the deliveries for which no handler is free, if they have waited too long.
     *
     * @return whether deliveries wait that a later call may release
     */
    synchronized boolean releaseStale(long nowMs) {
        if (concurrency == 0 || stream.equals(Acknowledger.NONE) || stopped) {
            return false;
        }
        // Without a group nobody else can start them, but their time must not run while they wait.
        if (inGroup || (prefetch.messages() == 0 && slots() < statedConcurrency)) {
            List<ReceivedMessage> surplus = waitingAfter(Math.max(0, concurrency - running.size()));
            if (!surplus.isEmpty() && nowMs - waiting.get(surplus.get(0)) >= STALE_MS) {
                release(surplus, slots());
            }
        }
        return !waiting.isEmpty();
    }

    /** The concurrency without the handlers that the daemon does not see: those of an earlier stream, and those that have reported early. */
    private int slots() {
        return concurrency
                - (int) running.values().stream()
                        .filter(message -> !stream.equals(message.acknowledger()) || message.isReported())
                        .count();
    }

    private List<ReceivedMessage> waitingAfter(int first) {
        return waiting.keySet().stream()
                .skip(first)
                .filter(message -> stream.equals(message.acknowledger()))
                .toList();
    }

    private void releaseAll() {
        release(waitingAfter(0), 0);
    }

    private void release(List<ReceivedMessage> messages, int slots) {
        messages.forEach(waiting::remove);
        prefetch.reset();
        state(slots, messages.stream().map(ReceivedMessage::deliveryId).toList());
    }

    private void state(int slots, List<Long> released) {
        statedConcurrency = slots;
        stream.limit(slots, prefetch.messages(), released);
    }
}
