package io.nexusd.storage;

/**
 * Decides whether a disk is slow. A commit may take long because it is large or because the processors are busy, so a long commit only asks
 * for a probe, which syncs one page. Only probes change the verdict. Does no I/O. Not thread-safe.
 */
final class SlowDisk {
    /** A commit or a sync of this duration is slow. */
    static final long SLOW_MS = 500;

    /** A slow disk has recovered when its syncs stay below this duration. */
    private static final long FAST_MS = 250;

    /** Each probe of a slow disk delays the commits behind it. */
    private static final long PROBE_INTERVAL_MS = 3000;

    private static final long MIN_RECOVERY_MS = 10_000;
    private static final long MAX_RECOVERY_MS = 320_000;

    /** A throttled volume is fast as soon as its work has moved away. A relapse within this time therefore doubles the next recovery. */
    private static final long RELAPSE_MS = 600_000;

    private enum State {
        HEALTHY,
        SUSPECTED,
        SLOW,
        RECOVERING
    }

    private State state = State.HEALTHY;
    private long probedAtMs;
    private long fastSinceMs;
    private long recoveredAtMs;

    /** How long the probes of a slow disk have to be fast; 0 until the disk has been slow. */
    private long recoveryMs;

    boolean isSlow() {
        return state == State.SLOW || state == State.RECOVERING;
    }

    void onCommit(long tookMs) {
        if (state == State.HEALTHY && tookMs >= SLOW_MS) {
            state = State.SUSPECTED;
        }
    }

    /** Whether a probe is due. A slow disk is probed without commits too, because it gets no new work. */
    boolean wantsProbe(long nowMs) {
        return state == State.SUSPECTED || (isSlow() && nowMs - probedAtMs >= PROBE_INTERVAL_MS);
    }

    /** How many syncs in a row the next probe has to find slow. One slow sync happens on any disk. */
    int syncsToProbe() {
        return isSlow() ? 1 : 2;
    }

    /** Takes the shortest sync of a probe. */
    void onProbe(long syncMs, long nowMs) {
        probedAtMs = nowMs;
        if (!isSlow()) {
            state = syncMs < SLOW_MS ? State.HEALTHY : State.SLOW;
            if (isSlow()) {
                boolean isRelapse = recoveryMs > 0 && nowMs - recoveredAtMs < RELAPSE_MS;
                recoveryMs = isRelapse ? Math.min(MAX_RECOVERY_MS, 2 * recoveryMs) : MIN_RECOVERY_MS;
            }
        } else if (syncMs >= FAST_MS) {
            state = State.SLOW;
        } else if (state == State.SLOW) {
            state = State.RECOVERING;
            fastSinceMs = nowMs;
        } else if (nowMs - fastSinceMs >= recoveryMs) {
            state = State.HEALTHY;
            recoveredAtMs = nowMs;
        }
    }

    /** A disk that fails has shown neither that it is slow nor that it has recovered. */
    void onFailedProbe(long nowMs) {
        probedAtMs = nowMs;
        state = isSlow() ? State.SLOW : State.HEALTHY;
    }
}
