package io.nexusd.core.jobs.intake;

import io.nexusd.model.NodeId;

/**
 * Decides when a note that a server has declined is repeated. The pause is a tenth of the time for which that server has been declining,
 * so the end of a handover is noticed soon, and many sidecars do not overload a server that lags. Not thread-safe.
 */
final class RetryPace {
    private static final long SHORTEST_NS = 20_000_000L;

    /** Less than the time between two ticks, so that no tick comes too early. */
    private static final long LONGEST_NS = 500_000_000L;

    private static final long UNANSWERED_NS = 1_000_000_000L;

    /** Longer than a handover. */
    private static final long POLLED_NS = 2_000_000_000L;

    private static final int WAITED_PER_PAUSE = 10;

    /** Whether the last note has only asked a server for the key owner. */
    private enum Question {
        NONE,
        UNANSWERED,
        ANSWERED
    }

    /** Null unless the last note was declined, or is a question. */
    private NodeId server;

    private long sinceNs;
    private long dueNs;
    private long pausedUntilNs;
    private Question question = Question.NONE;

    RetryPace(long nowNs) {
        sinceNs = nowNs;
        pausedUntilNs = nowNs;
    }

    /** A question is on its way. Another one would only wait behind it. */
    void onAsked(NodeId receiver, long nowNs) {
        backOff(receiver, nowNs);
        dueNs = nowNs + UNANSWERED_NS;
        question = Question.UNANSWERED;
    }

    /** A server has answered without verdicts. */
    void onAnswered(NodeId receiver, long nowNs) {
        if (question != Question.NONE) {
            backOff(receiver, nowNs);
            question = Question.ANSWERED;
        }
    }

    /** The node that takes the jobs is known. */
    void onFound(long nowNs) {
        if (question != Question.NONE) {
            onProgress(nowNs);
        }
    }

    void onDeclined(NodeId receiver, long nowNs) {
        backOff(receiver, nowNs);
        pause(nowNs);
    }

    private void backOff(NodeId receiver, long nowNs) {
        sinceNs = receiver.equals(server) ? sinceNs : nowNs;
        server = receiver;
        dueNs = nowNs + Math.clamp((nowNs - sinceNs) / WAITED_PER_PAUSE, SHORTEST_NS, LONGEST_NS);
    }

    void onProgress(long nowNs) {
        server = null;
        sinceNs = nowNs;
        question = Question.NONE;
    }

    /** Holds back the notes to all servers for the shortest pause. */
    void pause(long nowNs) {
        pausedUntilNs = nowNs + SHORTEST_NS;
    }

    boolean isPaused(long nowNs) {
        return pausedUntilNs - nowNs > 0;
    }

    boolean isDue(NodeId receiver, long nowNs) {
        return !receiver.equals(server) || dueNs - nowNs <= 0;
    }

    /** Whether the wait is so young that the next tick would prolong it noticeably. */
    boolean needsPolls(long nowNs) {
        return question != Question.UNANSWERED && nowNs - sinceNs < POLLED_NS;
    }
}
