package io.nexusd.client;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.sidecar.JobClaim;
import java.lang.ref.WeakReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The jobs that a worker has started, so that it keeps them when it moves to another node. The daemon answers a claim with a new delivery of
 * the job, which takes the place of the first one. Thread-safe.
 */
final class Claims {
    private static final int MAX_CLAIMS = 10_000;

    /** The reports beyond one for each handler that may be lost with a stream. */
    private static final int UNANSWERED_REPORTS = 256;

    /**
     * A returned job may run again with the same attempt, also elsewhere: when its postponement is over, or after the retry of an operator. So
     * a postponed job is claimed until it is due, and a rejected one for this time.
     */
    private static final long REJECTED_CLAIM_MS = 30_000;

    /** A started job, and the last report about it. */
    final class Claim {
        private final String id;
        private final String source;
        private final long sequence;
        private final int attempt;

        /** With manual acknowledgements, an application may forget a message. */
        private final WeakReference<ReceivedMessage> message;

        private Consumer<ReceivedMessage> lastReport = delivery -> {};
        private ReceivedMessage.Outcome outcome = ReceivedMessage.Outcome.UNREPORTED;
        private long returnedMs;
        /** Empty unless the job was postponed. */
        private OptionalLong postponementMs = OptionalLong.empty();

        private Claim(ReceivedMessage started) {
            id = started.id();
            source = started.sourceNode();
            sequence = started.sourceSequence();
            attempt = started.deliveryCount();
            message = new WeakReference<>(started);
        }

        /** Keeps a report for a later delivery, and returns the present one. */
        ReceivedMessage keep(
                ReceivedMessage started, ReceivedMessage.Outcome reported, Consumer<ReceivedMessage> report) {
            synchronized (Claims.this) {
                if (isOpen()) {
                    lastReport = report;
                    outcome = reported;
                    returnedMs = isReturned() ? MonotonicClock.nowMs() : 0;
                    if (!isOpen() && open.remove(id, this)) {
                        ended.put(id, this);
                    }
                }
                return started.delivery();
            }
        }

        /** Precedes the report of a postponement. */
        void notePostponement(long delayMs) {
            synchronized (Claims.this) {
                postponementMs = OptionalLong.of(delayMs);
            }
        }

        private boolean isOver() {
            return isReturned() && MonotonicClock.nowMs() - returnedMs >= postponementMs.orElse(REJECTED_CLAIM_MS);
        }

        private boolean isOpen() {
            return outcome == ReceivedMessage.Outcome.UNREPORTED;
        }

        private boolean isReturned() {
            return !isOpen() && outcome != ReceivedMessage.Outcome.ACKNOWLEDGED;
        }

        private JobClaim encode() {
            return JobClaim.newBuilder()
                    .setSourceNodeId(source)
                    .setSourceSequence(sequence)
                    .setDeliveryCount(attempt)
                    .setRejected(isReturned())
                    .build();
        }
    }

    private final Map<String, Claim> open = new BoundedMap<>(MAX_CLAIMS);
    private final Map<String, Claim> ended;

    /** Those that the present stream has claimed. */
    private final Map<String, Claim> awaited = new LinkedHashMap<>();

    Claims(int concurrency) {
        ended = new BoundedMap<>(concurrency + UNANSWERED_REPORTS);
    }

    synchronized void started(ReceivedMessage job) {
        Claim claim = new Claim(job);
        open.put(job.id(), claim);
        job.setClaim(claim);
    }

    /** The started jobs without an outcome, also those that a handler has passed on. */
    synchronized List<ReceivedMessage> unreported() {
        return open.values().stream()
                .map(claim -> claim.message.get())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the claims for a new stream. */
    synchronized List<JobClaim> renew() {
        awaited.clear();
        awaited.putAll(open);
        ended.forEach(awaited::putIfAbsent);
        awaited.values().removeIf(Claim::isOver);
        return awaited.values().stream().limit(MAX_CLAIMS).map(Claim::encode).toList();
    }

    /** Returns whether a delivery answers a claim. If so, it gets the last report about its job, and all later ones. */
    boolean adopt(ReceivedMessage delivery) {
        Consumer<ReceivedMessage> report;
        synchronized (this) {
            Claim claim = awaited.remove(delivery.id());
            if (claim == null
                    || claim.sequence != delivery.sourceSequence()
                    || claim.attempt != delivery.deliveryCount()
                    || (claim.postponementMs.isEmpty() && claim.isOver())) {
                return false;
            }
            ReceivedMessage started = claim.message.get();
            if (started != null) {
                started.continueAs(delivery);
            } else if (claim.isOpen()) {
                return false;
            }
            report = claim.lastReport;
        }
        report.accept(delivery);
        return true;
    }
}
