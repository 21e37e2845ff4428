package io.nexusd.cli.command;

import io.nexusd.client.Message;
import io.nexusd.model.AppliedOptions;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Decides what is published for a job of a backup. Does no I/O. */
final class RepublishedJob {
    /** The deduplication id that the job had when it was first published. */
    static final String ORIGINAL_DEDUP_ID = "nexusd-original-dedup-id";

    /** The new deduplication id is this and the first message id. The former one may belong to several jobs of a backup. */
    private static final String PREFIX = "republished-";

    private RepublishedJob() {}

    /** The id of the message with which a job was first published. It stays the same however often the job is published again. */
    static String firstId(String messageId, String dedupId) {
        return dedupId.startsWith(PREFIX) ? dedupId.substring(PREFIX.length()) : messageId;
    }

    static String firstId(Envelope job) {
        return firstId(job.messageId(), JobOptions.of(job).dedupId());
    }

    /** Whether the lifetime of a job ends before the job could start. */
    static boolean isExpired(Envelope job, long dueMs, long nowMs, long nowNs) {
        return job.expiresNs() != Envelope.NEVER && lifetimeMs(job, nowNs) <= delayMs(job, dueMs, nowMs);
    }

    /** Empty if the job has expired. */
    static Optional<Message> of(Envelope job, long dueMs, long nowMs, long nowNs) {
        if (isExpired(job, dueMs, nowMs, nowNs)) {
            return Optional.empty();
        }
        JobOptions options = JobOptions.of(job);
        Map<String, String> headers = new HashMap<>(job.headers());
        AppliedOptions.reapply(headers);
        headers.keySet().removeIf(RepublishedJob::isOfTheFormerPublish);
        if (!options.dedupId().isEmpty() && !options.dedupId().startsWith(PREFIX)) {
            headers.put(ORIGINAL_DEDUP_ID, options.dedupId());
        }
        int offset = job.payload().offset();
        Message message = Message.of(
                        job.topic(),
                        Arrays.copyOfRange(
                                job.payload().array(),
                                offset,
                                offset + job.payload().size()))
                .contentType(job.contentType())
                .correlationId(job.correlationId())
                .headers(headers)
                .requireJob()
                .dedupId(PREFIX + firstId(job));
        if (!options.orderKey().isEmpty()) {
            message = message.orderKey(options.orderKey());
        }
        if (delayMs(job, dueMs, nowMs) > 0) {
            message = message.deliverAt(Instant.ofEpochMilli(dueMs));
        }
        return Optional.of(
                job.expiresNs() == Envelope.NEVER
                        ? message
                        : message.expiresAfter(Duration.ofMillis(lifetimeMs(job, nowNs))));
    }

    private static boolean isOfTheFormerPublish(String header) {
        return AppliedOptions.isOption(header)
                || header.equals(JobHeaders.ORDER_NUMBER)
                || header.equals(JobHeaders.MOVES_TO)
                || header.equals(JobHeaders.TRACKED_BY)
                || header.equals(JobHeaders.REQUIRE_JOB)
                || header.equals(JobHeaders.RESEND_ID);
    }

    /** A publish with a key cannot have a delay, so an ordered job that awaited a retry is due at once. */
    private static long delayMs(Envelope job, long dueMs, long nowMs) {
        return JobOptions.of(job).orderKey().isEmpty() ? Math.max(0, dueMs - nowMs) : 0;
    }

    private static long lifetimeMs(Envelope job, long nowNs) {
        return (job.expiresNs() - nowNs) / 1_000_000;
    }
}
