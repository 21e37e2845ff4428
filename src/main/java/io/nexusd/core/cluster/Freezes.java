package io.nexusd.core.cluster;

/** Notices that this process was stopped for so long that members may have gone on without it. Not thread-safe. */
public final class Freezes {
    /** The time in which members that have removed this node meet it again. */
    public static final long THAW_NS = 1_000_000_000L;

    /** More than two ticks. */
    private static final long FROZEN_NS = 2_500_000_000L;

    private final MeshClock clock;
    private long activeNs;
    private long thawedNs;

    public Freezes(MeshClock clock) {
        this.clock = clock;
        activeNs = clock.nowNs();
        thawedNs = activeNs;
    }

    /** To be called at each tick at least. Returns whether a freeze has ended since the last call. */
    public boolean onActive() {
        long nowNs = clock.nowNs();
        boolean wasFrozen = nowNs - activeNs > FROZEN_NS;
        thawedNs = wasFrozen ? nowNs + THAW_NS : thawedNs;
        activeNs = nowNs;
        return wasFrozen;
    }

    /** Whether the notes that arrive may have waited through a freeze. */
    public boolean isThawing() {
        return thawedNs - activeNs > 0;
    }
}
