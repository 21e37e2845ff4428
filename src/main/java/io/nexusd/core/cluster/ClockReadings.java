package io.nexusd.core.cluster;

/** When this node has to announce a reading of its {@link MeshClock}. Not thread-safe. */
public final class ClockReadings {
    /** Monotonic clocks drift by a few milliseconds in this time at most. */
    public static final long INTERVAL_NS = 30_000_000_000L;

    private static final long JUMP_NS = 20_000_000L;

    private final NotePeers peers;
    private long sentNs;
    private long sentOffsetNs;

    public ClockReadings(NotePeers peers) {
        this.peers = peers;
        onSent();
    }

    public boolean isDue() {
        return peers.clock().nowNs() - sentNs >= INTERVAL_NS;
    }

    /** Whether the clock has jumped to a reading that some members did not get, because only neighbours exchange them. */
    public boolean isUrgent() {
        return peers.isSparse() && peers.clock().offsetNs() - sentOffsetNs > JUMP_NS;
    }

    public void onSent() {
        sentNs = peers.clock().nowNs();
        sentOffsetNs = peers.clock().offsetNs();
    }
}
