package io.nexusd.transport.http2;

/**
 * Predicts whether a write will be the only one of its connection in a turn of the event loop, so that nothing is gained by waiting for others. Each
 * turn earns credit and each further write in it costs some, which bounds the system calls that wrong predictions add. Not thread-safe.
 */
final class LoneWrites {
    /** At most one system call is added for this many turns. */
    private static final int COST = 8;

    private static final int MAX_CREDIT = 4 * COST;

    private long lastTurn = -1;
    private int credit = MAX_CREDIT;

    /** Counts a write, and returns the prediction for it. */
    boolean next(long turn) {
        credit = turn == lastTurn ? Math.max(-MAX_CREDIT, credit - COST) : Math.min(MAX_CREDIT, credit + 1);
        lastTurn = turn;
        return credit > 0;
    }
}
