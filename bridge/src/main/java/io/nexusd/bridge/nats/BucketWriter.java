package io.nexusd.bridge.nats;

import io.nats.client.JetStreamApiException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.nats.BucketRevisions.Revision;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes the records of a route to its bucket. A bucket deletes the record that a write replaces, even if nobody has read that record. So each
 * write states the sequence that it replaces, and the server refuses the write if the key has another one. The write then waits until the
 * route has read that record, and is left out if the record is newer. Called by the threads of the route and of the connection.
 */
final class BucketWriter {
    /** Errors of the server: the key has another sequence than the stated one, or another write to it is in progress. */
    private static final Set<Integer> CONFLICTS = Set.of(10071, 10164);

    private static final Pattern LAST_SEQUENCE = Pattern.compile("sequence: (\\d+)");

    private final BucketRevisions revisions;
    private final Predicate<Throwable> isFinal;
    /** The last open write of each subject. The next write needs its sequence. The window of the route limits them. */
    private final Map<String, CompletableFuture<Void>> open = new ConcurrentHashMap<>();

    /**
     * Creates a writer.
     *
     * @param isFinal whether no record may follow one with this failure
     */
    BucketWriter(BucketRevisions revisions, Predicate<Throwable> isFinal) {
        this.revisions = revisions;
        this.isFinal = isFinal;
    }

    static boolean isConflict(Throwable failure) {
        return failure instanceof JetStreamApiException refusal && CONFLICTS.contains(refusal.getApiErrorCode());
    }

    /**
     * Writes a record after the earlier ones of its key.
     *
     * @param send sends the record in place of a sequence, or of 0 for a new key, and completes with the sequence of the record
     * @return completes when the bucket has the record, or a newer one
     */
    CompletionStage<Void> write(OutboundRecord record, LongFunction<CompletionStage<Long>> send) {
        String subject = record.target();
        CompletableFuture<Void> written = open.getOrDefault(subject, CompletableFuture.completedFuture(null))
                .exceptionallyCompose(failure -> isFinal.test(causeOf(failure))
                        ? CompletableFuture.failedFuture(failure)
                        : CompletableFuture.completedFuture(null))
                .thenCompose(_ -> attempt(record, send, knownSequence(subject)));
        open.put(subject, written);
        return written.whenComplete((_, _) -> open.remove(subject, written));
    }

    private long knownSequence(String subject) {
        return revisions.last(subject).map(Revision::sequence).orElse(0L);
    }

    private CompletionStage<Void> attempt(
            OutboundRecord record, LongFunction<CompletionStage<Long>> send, long replaced) {
        Optional<Revision> last = revisions.last(record.target());
        if (last.isPresent()
                && (last.get().timestampMs() > record.timestampMs()
                        || last.get().id().equals(record.id()))) {
            return CompletableFuture.completedFuture(null);
        }
        return send.apply(replaced)
                .thenAccept(sequence ->
                        revisions.add(record.target(), new Revision(sequence, record.timestampMs(), record.id())))
                .exceptionallyCompose(failure -> isConflict(causeOf(failure))
                        ? replaceable(record.target(), causeOf(failure))
                                .thenCompose(sequence -> attempt(record, send, sequence))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Completes with the sequence for the attempt after a conflict, which is never that of an unread record. */
    private CompletionStage<Long> replaceable(String subject, Throwable conflict) {
        Matcher stated = LAST_SEQUENCE.matcher(conflict.getMessage());
        if (!stated.find()) {
            return revisions.awaitRead(revisions.readSequence() + 1).thenApply(_ -> knownSequence(subject));
        }
        long sequence = Long.parseLong(stated.group(1));
        return revisions
                .awaitRead(sequence)
                .thenApply(_ -> revisions.readSequence() >= sequence ? sequence : knownSequence(subject));
    }

    private static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
