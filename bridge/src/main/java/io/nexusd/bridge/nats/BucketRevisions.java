package io.nexusd.bridge.nats;

import io.nexusd.model.BoundedMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;

/** The last records of a bucket that a route has read or written. Outlives connections. Thread-safe. */
final class BucketRevisions {
    /**
     * The last record of a key.
     *
     * @param sequence its number in the stream of the bucket
     * @param timestampMs the time of its version
     * @param id the id of its message; empty for a record of another program
     */
    record Revision(long sequence, long timestampMs, String id) {}

    /** The write of a forgotten key takes a second attempt. */
    private static final int MAX_KEYS = 20_000;
    /** A record that is purged is never read. */
    private static final long WAIT_MS = 1000;

    private final Map<String, Revision> bySubject = BoundedMap.leastRecentlyUsed(MAX_KEYS);
    /** By the sequence that is awaited. The window of the route limits them. */
    private final ConcurrentNavigableMap<Long, CompletableFuture<Void>> waiting = new ConcurrentSkipListMap<>();

    private volatile long readSequence;

    /** Forgets everything, because the bucket is read from its beginning and may have lost records. */
    synchronized void restart() {
        bySubject.clear();
        readSequence = 0;
    }

    /** Notes a record that is stored. */
    synchronized void add(String subject, Revision revision) {
        bySubject.merge(subject, revision, (known, added) -> added.sequence() > known.sequence() ? added : known);
    }

    /** Notes the next record that the route has read. */
    void read(String subject, Revision revision) {
        add(subject, revision);
        readSequence = revision.sequence();
        waiting.headMap(revision.sequence(), true).values().forEach(awaited -> awaited.complete(null));
    }

    synchronized Optional<Revision> last(String subject) {
        return Optional.ofNullable(bySubject.get(subject));
    }

    /** The sequence up to which the route has read the bucket. */
    long readSequence() {
        return readSequence;
    }

    /** Completes when the route has read the bucket up to a sequence, or after a timeout. */
    CompletionStage<?> awaitRead(long sequence) {
        CompletableFuture<Void> awaited = waiting.computeIfAbsent(sequence, _ -> new CompletableFuture<>());
        if (readSequence >= sequence) {
            awaited.complete(null);
        }
        return awaited.completeOnTimeout(null, WAIT_MS, TimeUnit.MILLISECONDS)
                .thenRun(() -> waiting.remove(sequence, awaited));
    }
}
