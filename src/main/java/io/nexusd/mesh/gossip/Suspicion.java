package io.nexusd.mesh.gossip;

import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;

/** What speaks against one incarnation of a member. Times are those of {@link OwnLag#awakeMs}. Not thread-safe. */
final class Suspicion {
    /** The accusations of other nodes with which an own one has the shortest timeout. */
    static final int CONFIRMATIONS = 2;

    /** The timeout of an accusation that nobody confirms, in multiples of the shortest one. */
    static final int LONGEST_TIMEOUT = 4;

    static final long NEVER = Long.MAX_VALUE;

    private final long incarnation;
    private final List<NodeId> accusers = new ArrayList<>(CONFIRMATIONS + 1);
    private long rumouredAtMs = NEVER;
    private long accusedAtMs = NEVER;
    private long verdictDueMs = NEVER;

    Suspicion(long incarnation) {
        this.incarnation = incarnation;
    }

    long incarnation() {
        return incarnation;
    }

    /**
     * Adds an accuser. Returns whether it is news to the mesh: with one more than the confirmations, each accuser has enough of them.
     */
    boolean addAccuser(NodeId accuser, long nowMs) {
        rumouredAtMs = Math.min(rumouredAtMs, nowMs);
        return accusers.size() <= CONFIRMATIONS && !accusers.contains(accuser) && accusers.add(accuser);
    }

    /** When the first accusation was made or heard; {@link #NEVER} without one. */
    long rumouredAtMs() {
        return rumouredAtMs;
    }

    /** This node itself accuses the member. */
    void accuse(long nowMs) {
        accusedAtMs = Math.min(accusedAtMs, nowMs);
    }

    void withdraw() {
        accusedAtMs = NEVER;
    }

    boolean isOwn() {
        return accusedAtMs != NEVER;
    }

    /**
     * Whether the accusation of this node has stood for long enough. One accuser may be at fault itself, so the timeout starts long. It
     * falls with the logarithm of the confirmations, because the first one says the most.
     *
     * @param otherWatchers how many nodes can confirm it
     */
    boolean isProven(NodeId self, int otherWatchers, long shortestMs, long nowMs) {
        int expected = Math.min(CONFIRMATIONS, otherWatchers);
        int confirmations = accusers.size() - (accusers.contains(self) ? 1 : 0);
        double doubt = confirmations >= expected ? 0 : 1 - Math.log1p(confirmations) / Math.log1p(expected);
        return isOwn() && nowMs - accusedAtMs >= shortestMs * (1 + (LONGEST_TIMEOUT - 1) * doubt);
    }

    /** Another node has removed the member; this one follows at the given time. Returns whether that is news. */
    boolean condemn(long dueMs) {
        boolean isNews = verdictDueMs == NEVER;
        verdictDueMs = Math.min(verdictDueMs, dueMs);
        return isNews;
    }

    /** {@link #NEVER} without a verdict. */
    long verdictDueMs() {
        return verdictDueMs;
    }
}
