package io.nexusd.core.session.registry;

/**
 * Decides whether a flush waits for further messages. A flood that is spread over many subscribers brings each of them about one message in
 * a turn of the event loop, and a write costs as much as routing eight. So the flush is put off while batches keep arriving. Single messages
 * alone never cause a wait. Not thread-safe.
 */
final class WideFlush {
    /** The time after which the decision is made again. */
    static final long WAIT_MS = 1;

    private static final long MAX_WAIT_NS = 25_000_000L;
    /** Writing to this many takes longer than one wait. */
    private static final int MIN_SESSIONS = 64;

    private static final int MIN_NEW_MESSAGES = 64;
    private static final int MESSAGES_PER_WRITE = 8;

    private long targets;
    private int newMessages;
    private long firstNs;
    private boolean isUrgent;

    /** Notes consecutive messages, each of which has this many subscribers. */
    void onQueued(int messages, int subscribers, long nowNs) {
        firstNs = targets == 0 ? nowNs : firstNs;
        targets += (long) messages * subscribers;
        newMessages += messages;
    }

    /** Rules out a wait before the next flush, because room is short. */
    void hurry() {
        isUrgent = true;
    }

    /** Whether a flush of this many sessions must not wait any longer, whatever arrives. */
    boolean isDue(int sessions, long nowNs) {
        return isUrgent
                || sessions < MIN_SESSIONS
                || targets >= (long) MESSAGES_PER_WRITE * sessions
                || nowNs - firstNs >= MAX_WAIT_NS;
    }

    /** Whether to wait, because a batch has arrived since the last call. Otherwise the caller has to flush. */
    boolean waits(int sessions, long nowNs) {
        boolean waits = newMessages >= MIN_NEW_MESSAGES && !isDue(sessions, nowNs);
        newMessages = 0;
        if (!waits) {
            targets = 0;
            isUrgent = false;
        }
        return waits;
    }
}
