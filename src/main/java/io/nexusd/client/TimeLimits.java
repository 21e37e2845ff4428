package io.nexusd.client;

import io.nexusd.model.MonotonicClock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews the leases of the running handlers of one subscription, and interrupts a handler at its time limit. Thread-safe. */
final class TimeLimits {
    private static final Logger LOG = LoggerFactory.getLogger(TimeLimits.class);

    /** Stands for a time without an end. A few of them can be added. */
    static final long NEVER_MS = Long.MAX_VALUE / 8;

    private static final long DEFAULT_LEASE_MS = 30_000;
    private static final long DEFAULT_LIMIT_MS = 3_600_000;
    private static final int RENEWALS_PER_LEASE = 3;

    /** The time that an interrupted handler has to end, before its message is delivered again and it counts as overdue. */
    private static final long GRACE_MS = 1000;

    private static final long SHORTEST_CHECK_MS = 5;

    /** A handler has reached its limit. After the default limit, the job is kept as failed. */
    record Timeout(String reason, boolean givesUp) {}

    /** The time of one delivery. */
    final class Run {
        private final ReceivedMessage message;
        private final long startMs = MonotonicClock.nowMs();
        /** These count from the start. */
        private long allowedMs = limitMs;

        private long leaseEndMs = leaseMs;
        private long interruptedMs;
        /** Null once the handler has ended. */
        private Thread thread = Thread.currentThread();
        /** Null until the limit is reached. */
        private Timeout timeout;

        private boolean isOverdue;

        private Run(ReceivedMessage message) {
            this.message = message;
        }

        long ageMs() {
            return MonotonicClock.nowMs() - startMs;
        }

        /** The handler has ended. Returns null unless it was interrupted. */
        synchronized Timeout leave() {
            thread = null;
            if (isOverdue) {
                isOverdue = false;
                deliveries.countOverdue(-1);
            }
            return timeout;
        }

        /** Gives at least a time from now, 0 for the usual one. Returns the extension to report. */
        synchronized long extend(long wantedMs) {
            long ageMs = ageMs();
            allowedMs = Math.max(allowedMs, ageMs + (wantedMs == 0 ? restartMs : Math.min(wantedMs, NEVER_MS)));
            return runs.contains(this) ? renew(ageMs, Math.min(wantedMs, NEVER_MS)) : wantedMs;
        }

        /** Never shortens the lease. */
        private long renew(long ageMs, long atLeastMs) {
            long leftMs = Math.max(Math.max(atLeastMs, leaseMs), leaseEndMs - ageMs);
            leaseEndMs = ageMs + leftMs;
            return leftMs > leaseMs ? leftMs : 0;
        }

        private synchronized void check() {
            long ageMs = ageMs();
            if (message.isReported() || (thread == null && leaseEndMs >= allowedMs)) {
                // Nothing can be interrupted after the handler has returned, so the lease just ends.
                runs.remove(this);
                return;
            }
            // A cancelled job keeps its lease until its handler has ended, because its order key is held that long.
            if (thread != null && timeout == null && ageMs >= allowedMs && !message.isCancelled()) {
                timeout = timeoutAfter(allowedMs);
                interruptedMs = ageMs;
                thread.interrupt();
            }
            if (isOverdue) {
                return;
            }
            if (thread != null && timeout != null && ageMs >= interruptedMs + GRACE_MS) {
                isOverdue = true;
                message.reportOverdue(timeout);
                deliveries.countOverdue(1);
                loop.callbacks()
                        .run(() -> LOG.warn(
                                "a handler ignores its time limit, and takes no other message until it ends topic={} messageId={}",
                                message.topic(),
                                message.id()));
            } else if (leaseEndMs - ageMs < leaseMs - leaseMs / RENEWALS_PER_LEASE) {
                message.renew(renew(ageMs, 0));
            }
        }
    }

    private final ClientLoop loop;
    private final Deliveries deliveries;
    private final long leaseMs;
    private final long restartMs;
    private final long limitMs;
    private final boolean isDefault;
    /** Whether the application has asked for more than a lease, which then also holds for messages that a handler has passed on. */
    private final boolean outlastsHandlers;

    private final Set<Run> runs = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile boolean isEnded;

    TimeLimits(Subscribe options, ClientLoop loop, Deliveries deliveries) {
        this.loop = loop;
        this.deliveries = deliveries;
        long statedLeaseMs =
                options.acknowledgement() == Subscribe.Acknowledgement.PROGRESS ? 0 : options.ackTimeoutMs();
        boolean isDefaultLease = statedLeaseMs == Subscribe.DEFAULT_ACK_TIMEOUT;
        leaseMs = isDefaultLease ? DEFAULT_LEASE_MS : orNever(statedLeaseMs);
        restartMs = options.timeLimitMs() == 0 ? leaseMs : options.timeLimitMs();
        outlastsHandlers = options.timeLimitMs() > 0 || options.autoExtendMs() > 0;
        isDefault = isDefaultLease && !outlastsHandlers;
        long extendedMs = options.autoExtendMs() == 0 ? 0 : orNever(options.autoExtendMs()) + leaseMs;
        limitMs = isDefault ? DEFAULT_LIMIT_MS : Math.max(restartMs, extendedMs);
    }

    static long orNever(long timeMs) {
        return timeMs <= 0 ? NEVER_MS : Math.min(timeMs, NEVER_MS);
    }

    /** A handler begins on this thread. */
    void started(ReceivedMessage message) {
        if (limitMs < NEVER_MS || leaseMs < NEVER_MS) {
            Run run = new Run(message);
            message.setRun(run);
            runs.add(run);
            if (!isChecking.get() && isChecking.compareAndSet(false, true)) {
                loop.run(this::checkLater);
            }
        }
    }

    /** The handler has ended, and its outcome is reported if it has one. */
    void finished(ReceivedMessage message) {
        Run run = message.run();
        if (run != null && (message.isReported() || !outlastsHandlers)) {
            runs.remove(run);
        }
    }

    /** Forgets a message that has its outcome before the next check would. */
    void onAcknowledged(ReceivedMessage message) {
        if (message.run() != null) {
            runs.remove(message.run());
        }
    }

    /** The subscription has finished. */
    void end() {
        isEnded = true;
    }

    private Timeout timeoutAfter(long allowedMs) {
        Duration time = Duration.ofMillis(allowedMs);
        return isDefault && allowedMs == limitMs
                ? new Timeout(
                        "the handler has reached the default time limit of " + time
                                + "; raise it with the option timeLimit",
                        true)
                : new Timeout(
                        "the handler has reached its time limit of " + time + "; raise timeLimit, or call extend()",
                        false);
    }

    private void checkLater() {
        long afterMs = Math.min(GRACE_MS / 4, Math.min(leaseMs / RENEWALS_PER_LEASE / 2, limitMs / 4));
        loop.runAfter(Math.max(SHORTEST_CHECK_MS, afterMs), this::check);
    }

    private void check() {
        if (!isEnded) {
            runs.forEach(Run::check);
            isChecking.set(false);
            // Read after the flag is reset: a handler that starts later begins the checks itself.
            if (!runs.isEmpty() && isChecking.compareAndSet(false, true)) {
                checkLater();
            }
        }
    }
}
