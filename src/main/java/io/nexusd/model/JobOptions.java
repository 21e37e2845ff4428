package io.nexusd.model;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * What the reserved headers of a publish ask for. A text is empty if its header is absent.
 *
 * @param dueMs the wall clock before which the job does not start; 0 for none
 * @param failedPrincipal for a dead letter, the principal of the job that has failed
 */
public record JobOptions(
        boolean isRequired,
        String resendId,
        long dueMs,
        String dedupId,
        String orderKey,
        String trackedBy,
        String failedPrincipal) {
    public static final JobOptions NONE = new JobOptions(false, "", 0, "", "", "", "");

    private static final int MAX_KEY_BYTES = 256;
    private static final long MAX_DELAY_MS = Duration.ofDays(366).toMillis();
    private static final List<String> KEYS = List.of(JobHeaders.DEDUP_ID, JobHeaders.ORDER_KEY, JobHeaders.RESEND_ID);

    private static final long MALFORMED = -1;

    /** A header, and the rule that it breaks with its remedy. */
    public record Problem(String header, String rule) {}

    /** A dead letter has the headers of its message, but no options. */
    public static JobOptions of(Envelope message) {
        Map<String, String> headers = message.headers();
        if (headers.isEmpty()) {
            return NONE;
        }
        if (!MessageIds.isOfApplication(message.messageId())) {
            return new JobOptions(false, "", 0, "", "", "", headers.getOrDefault(JobHeaders.DEAD_LETTER_PRINCIPAL, ""));
        }
        long delayMs = parseDelayMs(headers, message.timestampMs());
        return new JobOptions(
                "true".equals(headers.get(JobHeaders.REQUIRE_JOB)),
                headers.getOrDefault(JobHeaders.RESEND_ID, ""),
                delayMs > 0 ? message.timestampMs() + delayMs : 0,
                headers.getOrDefault(JobHeaders.DEDUP_ID, ""),
                headers.getOrDefault(JobHeaders.ORDER_KEY, ""),
                headers.containsKey(JobHeaders.KEEP_MS) ? headers.getOrDefault(JobHeaders.TRACKED_BY, "") : "",
                "");
    }

    /** The time from the publish of a message until it is due. */
    public static long delayMs(Envelope message) {
        return Math.max(0, of(message).dueMs - message.timestampMs());
    }

    /** Whether one node of the mesh has to decide on the job. */
    public boolean isKeyed() {
        return !dedupId.isEmpty() || !orderKey.isEmpty();
    }

    public boolean isTracked() {
        return !trackedBy.isEmpty();
    }

    /** Whether the publish fails unless a group takes it. */
    public boolean needsGroup() {
        return isRequired || dueMs > 0 || isTracked();
    }

    /** The status of a new job. */
    public JobStatus status(long wallMs, long nowNs) {
        // The timestamp of the publish was rounded down.
        return dueMs == 0 ? JobStatus.NEW : JobStatus.due(0, dueMs + 1 - wallMs, "", nowNs);
    }

    /** The same for a message that was published just now, whose delay a step of the wall clock must not change. */
    public JobStatus status(Envelope message, LongSupplier wallMs, LongSupplier nowNs) {
        return dueMs == 0
                ? JobStatus.NEW
                : status(isTimeOfDay(message) ? wallMs.getAsLong() : message.timestampMs(), nowNs.getAsLong());
    }

    public boolean isTimeOfDay(Envelope message) {
        return dueMs > 0 && message.headers().containsKey(JobHeaders.DELIVER_AT);
    }

    /** The rule that the headers of a publish with this lifetime break; empty if they are valid. */
    public static Optional<Problem> problemWith(Map<String, String> headers, long ttlMs, long wallMs) {
        String required = headers.getOrDefault(JobHeaders.REQUIRE_JOB, "false");
        if (!required.equals("true") && !required.equals("false")) {
            return problem(JobHeaders.REQUIRE_JOB, "it must be true or false");
        }
        for (String name : KEYS) {
            String key = headers.get(name);
            if (key != null && (key.isEmpty() || key.getBytes(StandardCharsets.UTF_8).length > MAX_KEY_BYTES)) {
                return problem(
                        name,
                        "it must have 1 to " + MAX_KEY_BYTES + " bytes; omit it, or send a digest of a longer value");
            }
        }
        return problemWithTracking(headers).or(() -> problemWithDelay(headers, ttlMs, wallMs));
    }

    private static Optional<Problem> problemWithTracking(Map<String, String> headers) {
        String keep = headers.get(JobHeaders.KEEP_MS);
        String group = headers.get(JobHeaders.KEEP_GROUP);
        if (keep == null) {
            return group == null
                    ? Optional.empty()
                    : problem(JobHeaders.KEEP_GROUP, "it names the group of a tracked job; add " + JobHeaders.KEEP_MS);
        }
        if (Tracked.keepMs(keep) == 0) {
            return problem(
                    JobHeaders.KEEP_MS,
                    "it must be a number of milliseconds from 1 to " + Tracked.MAX_KEEP_MS + " (14 days)");
        }
        if ("false".equals(headers.get(JobHeaders.REQUIRE_JOB))) {
            return problem(JobHeaders.REQUIRE_JOB, "only a job can be tracked; omit it or " + JobHeaders.KEEP_MS);
        }
        return group == null
                        || SharedFilter.problemWithGroup(group).isEmpty()
                        || SharedFilter.declared(group).isPresent()
                ? Optional.empty()
                : problem(JobHeaders.KEEP_GROUP, "it must be the name of a group, or name/filter");
    }

    private static Optional<Problem> problemWithDelay(Map<String, String> headers, long ttlMs, long wallMs) {
        boolean isRelative = headers.containsKey(JobHeaders.DELAY_MS);
        String name = isRelative ? JobHeaders.DELAY_MS : JobHeaders.DELIVER_AT;
        long delayMs = parseDelayMs(headers, wallMs);
        if (isRelative && headers.containsKey(JobHeaders.DELIVER_AT)) {
            return problem(name, "it cannot be combined with " + JobHeaders.DELIVER_AT + "; send one of them");
        }
        if (delayMs == MALFORMED && !isRelative && JobTimes.lacksZone(headers.get(name))) {
            return problem(name, "it has no time zone; write it with its offset, such as 2027-01-31T09:00:00Z for UTC");
        }
        if (delayMs == MALFORMED || delayMs > MAX_DELAY_MS) {
            return problem(
                    name,
                    isRelative
                            ? "it must be a number of milliseconds from 0 to " + MAX_DELAY_MS + " (366 days)"
                            : "it must be an RFC 3339 time with its offset, such as 2027-01-31T09:00:00Z, at most 366 days ahead");
        }
        if (delayMs > 0 && headers.containsKey(JobHeaders.ORDER_KEY)) {
            return problem(
                    name,
                    "it cannot be combined with " + JobHeaders.ORDER_KEY
                            + ", because a job cannot both keep its place and start on time; send one of them");
        }
        if (ttlMs > 0 && ttlMs <= delayMs) {
            return problem(
                    name,
                    "the message would expire before it is due, since its lifetime of " + ttlMs
                            + " ms counts from the publish; send a longer ttl_ms");
        }
        return Optional.empty();
    }

    private static Optional<Problem> problem(String header, String rule) {
        return Optional.of(new Problem(header, rule));
    }

    /** A time in the past is no delay. */
    private static long parseDelayMs(Map<String, String> headers, long wallMs) {
        String delay = headers.get(JobHeaders.DELAY_MS);
        String time = headers.get(JobHeaders.DELIVER_AT);
        if (time == null) {
            return delay == null ? 0 : JobTimes.delayMs(delay).orElse(MALFORMED);
        }
        OptionalLong dueMs = JobTimes.timeMs(time);
        return dueMs.isEmpty() ? MALFORMED : Math.max(0, dueMs.getAsLong() - wallMs);
    }
}
