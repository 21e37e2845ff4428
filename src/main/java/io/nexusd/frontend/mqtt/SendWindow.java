package io.nexusd.frontend.mqtt;

/**
 * How many messages a client without a Receive Maximum gets before it acknowledges one. The answer to its ping waits behind these, so the
 * window is what the client handles in about a second. Does no I/O.
 */
final class SendWindow {
    /** As the fixed window of Mosquitto, which clients are known to cope with. */
    static final int MIN = 20;

    private static final long PERIOD_NS = 1_000_000_000L;

    private int size = MIN;
    private int acknowledged;
    private long sinceNs;

    SendWindow(long nowNs) {
        sinceNs = nowNs;
    }

    void onAcknowledged(long nowNs) {
        roll(nowNs);
        acknowledged++;
        size = Math.min(ConnectRequest.WINDOW, Math.max(size, acknowledged));
    }

    int size(long nowNs) {
        roll(nowNs);
        return size;
    }

    private void roll(long nowNs) {
        long periods = (nowNs - sinceNs) / PERIOD_NS;
        if (periods > 0) {
            size = (int) Math.max(MIN, Math.min(ConnectRequest.WINDOW, acknowledged / periods));
            acknowledged = 0;
            sinceNs = nowNs;
        }
    }
}
