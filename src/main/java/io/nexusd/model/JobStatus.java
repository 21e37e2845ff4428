package io.nexusd.model;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The part of a job that changes. It travels with the job to its standby, its next owner and the disk.
 *
 * @param deliveries how often handlers have started the job
 * @param atNs on the monotonic clock of this process, when a delayed job is due, or when a failed one was given up
 * @param error why its last delivery has failed; empty if none has
 * @param lease that of a handler that may be running the job. It ends when the job is due
 */
public record JobStatus(Phase phase, int deliveries, long atNs, String error, Lease lease) {
    public static final JobStatus NEW = new JobStatus(Phase.READY, 0, 0, "");

    /** The lease of a worker that states none: a poll without one, a stream whose deliveries never time out, or one on a node that states no terms. */
    public static final int DEFAULT_LEASE_MS = 30_000;

    /** The limit of an error, in bytes of UTF-8. */
    public static final int MAX_ERROR_BYTES = 1024;

    private static final long MIN_INHERITED_LEASE_MS = 2000;

    /** Ten years. The nanoseconds of much longer times would overflow. */
    private static final long MAX_MS = 10L * 365 * 24 * 3600 * 1000;

    /** Whether workers may get the job. */
    public enum Phase {
        READY,
        DELAYED,
        FAILED
    }

    /**
     * A lease that does not depend on a connection.
     *
     * @param holder identifies the poll that has the job; 0 for a worker with a stream, which may claim it
     * @param durationMs 0 for no lease
     */
    public record Lease(long holder, int durationMs) {
        public static final Lease NONE = new Lease(0, 0);
    }

    public JobStatus(Phase phase, int deliveries, long atNs, String error) {
        this(phase, deliveries, atNs, error, Lease.NONE);
    }

    /** A job whose lease begins now. */
    public static JobStatus leased(int attempt, Lease lease, String error, long nowNs) {
        return due(attempt, lease.durationMs(), error, nowNs).with(lease);
    }

    public boolean hasLease() {
        return lease.durationMs() > 0;
    }

    public JobStatus with(Lease other) {
        return other.durationMs() <= 0 || isFailed() ? this : new JobStatus(phase, deliveries, atNs, error, other);
    }

    /** The status at a new owner. The lease of a stream has no deadline until then, and no lease ends before its worker could report. */
    public JobStatus inherited(long nowNs) {
        if (!hasLease()) {
            return this;
        }
        long leftMs = phase == Phase.READY && lease.holder() == 0 ? lease.durationMs() : delayMs(nowNs);
        return due(deliveries, Math.max(leftMs, MIN_INHERITED_LEASE_MS), error, nowNs)
                .with(lease);
    }

    /** A job that is due after a delay, which may be 0. */
    public static JobStatus due(int deliveries, long delayMs, String error, long nowNs) {
        if (delayMs > 0) {
            return new JobStatus(Phase.DELAYED, deliveries, nowNs + toNs(delayMs), error);
        }
        return deliveries == 0 && error.isEmpty() ? NEW : new JobStatus(Phase.READY, deliveries, 0, error);
    }

    /** A job that was given up some time ago. */
    public static JobStatus failed(int deliveries, long agoMs, String error, long nowNs) {
        return new JobStatus(Phase.FAILED, deliveries, nowNs - toNs(agoMs), error);
    }

    private static long toNs(long ms) {
        return Math.max(0, Math.min(ms, MAX_MS)) * 1_000_000;
    }

    /** Cuts an error to {@link #MAX_ERROR_BYTES}, between two characters. */
    public static String cut(String error) {
        if (error.length() <= MAX_ERROR_BYTES / 3) {
            return error;
        }
        CharBuffer text = CharBuffer.wrap(error);
        StandardCharsets.UTF_8.newEncoder().encode(text, ByteBuffer.allocate(MAX_ERROR_BYTES), true);
        return error.substring(0, text.position());
    }

    public boolean isFailed() {
        return phase == Phase.FAILED;
    }

    /** The time until the job is due, rounded up; 0 unless it is delayed. */
    public long delayMs(long nowNs) {
        return phase == Phase.DELAYED ? Math.max(0, (atNs - nowNs + 999_999) / 1_000_000) : 0;
    }

    /** Whether the job has never run, and is not due. */
    public boolean isScheduled(long nowNs) {
        return deliveries == 0 && delayMs(nowNs) > 0;
    }

    /** The time since a failed job was given up. */
    public long failedMs(long nowNs) {
        return Math.max(0, nowNs - atNs) / 1_000_000;
    }

    public JobStatus withError(String other) {
        return new JobStatus(phase, deliveries, atNs, other, lease);
    }

    /** The status after one more delivery whose outcome is not known. */
    public JobStatus started() {
        return new JobStatus(Phase.READY, deliveries + 1, 0, error);
    }
}
