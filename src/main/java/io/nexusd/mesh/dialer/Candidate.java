package io.nexusd.mesh.dialer;

import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * An endpoint to dial and the state of the attempts to reach it. Times are monotonic milliseconds. Owned by {@link AddressBook}, which
 * alone changes it. Not thread-safe.
 */
final class Candidate {
    /** Where an endpoint is known from. */
    enum Source {
        STATIC,
        DNS,
        MULTICAST,
        /** The peer has connected to this node. */
        INBOUND,
        /** Another member named the peer. */
        LEARNED;

        /** Whether the configuration names the endpoint. It is then dialed without an end. */
        boolean isConfigured() {
            return this == STATIC || this == DNS;
        }
    }

    /** The current use of a candidate. */
    private enum Phase {
        /** Waits for its next attempt. */
        WAITING,
        DIALING,
        /** The link to its peer uses it. */
        LINKED,
        /** Its peer is linked through another candidate. */
        ALIAS
    }

    private final Endpoint endpoint;
    private final Set<Source> sources = EnumSet.noneOf(Source.class);
    private Phase phase = Phase.WAITING;
    /** The node that answered last or is expected to answer; null when unknown. */
    private NodeId peer;

    private int failures;
    private long attemptStartedMonoMs;
    private long nextAttemptMonoMs;
    /** When the candidate was last linked, or first known. */
    private long lastGoodMonoMs;

    /** Whether it is an endpoint of a former instance of the peer, at which the current one has not answered. */
    private boolean inherited;

    private boolean everLinked;

    /** Whether this node itself answered last. */
    private boolean isSelf;
    /** Whether a member has named it, or its node has connected, since the last attempt. */
    private boolean named;
    /** The last refusal because of another cluster; empty when there was none. */
    private String refusedCluster = "";

    /**
     * Creates a candidate.
     *
     * @param peer the node that is expected to answer, null when unknown
     * @param dueMonoMs when it is to be dialed first
     */
    Candidate(Endpoint endpoint, NodeId peer, long dueMonoMs, long nowMonoMs) {
        this.endpoint = endpoint;
        this.peer = peer;
        this.nextAttemptMonoMs = dueMonoMs;
        this.lastGoodMonoMs = nowMonoMs;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /** The node that answered last or is expected to answer. */
    Optional<NodeId> peer() {
        return Optional.ofNullable(peer);
    }

    boolean isOf(NodeId id) {
        return id.equals(peer);
    }

    /** Failed attempts in a row. */
    int failures() {
        return failures;
    }

    long nextAttemptMonoMs() {
        return nextAttemptMonoMs;
    }

    long attemptStartedMonoMs() {
        return attemptStartedMonoMs;
    }

    /** Whether a member has named it, or its node has connected, since the last attempt. */
    boolean isNamed() {
        return named;
    }

    /** A member is known to have this endpoint. */
    void locatedAs(NodeId member) {
        if (phase == Phase.WAITING || phase == Phase.ALIAS) {
            peer = member;
        }
    }

    boolean isConfigured() {
        for (Source source : sources) {
            if (source.isConfigured()) {
                return true;
            }
        }
        return false;
    }

    boolean isFrom(Source source) {
        return sources.contains(source);
    }

    /** Whether any host on the LAN may have invented the endpoint: it is not configured and has never been linked. */
    boolean isUnverified() {
        return !everLinked && !isConfigured();
    }

    boolean isWaiting() {
        return phase == Phase.WAITING;
    }

    boolean isDialing() {
        return phase == Phase.DIALING;
    }

    boolean isLinked() {
        return phase == Phase.LINKED;
    }

    boolean isAlias() {
        return phase == Phase.ALIAS;
    }

    /** Whether it is an endpoint of a former instance at which its successor has not answered. */
    boolean isInherited() {
        return inherited;
    }

    void addSource(Source source) {
        sources.add(source);
        named |= source == Source.LEARNED || source == Source.INBOUND;
    }

    /** Returns whether the source was the last one. */
    boolean removeLastSource(Source source) {
        return sources.remove(source) && sources.isEmpty();
    }

    /** The endpoint was reported again, perhaps with another peer: the next attempt is not later than the given time. */
    void offeredAgain(NodeId newPeer, long dueMonoMs, long spacingMs) {
        boolean isOtherPeer = newPeer != null && !newPeer.equals(peer);
        if (phase == Phase.WAITING || (phase == Phase.ALIAS && isOtherPeer)) {
            phase = Phase.WAITING;
            peer = newPeer == null ? peer : newPeer;
            limitWait(Math.max(dueMonoMs, attemptStartedMonoMs + spacingMs));
        } else if (phase == Phase.DIALING && isOtherPeer) {
            // The attempt may have begun before that node started, and fail.
            peer = newPeer;
        }
    }

    /** Makes the next attempt not later than the given time. */
    void limitWait(long latestMonoMs) {
        nextAttemptMonoMs = Math.min(nextAttemptMonoMs, latestMonoMs);
    }

    /** This node has changed its cluster, so former results do not count. */
    void reset(long nowMonoMs) {
        peer = null;
        failures = 0;
        refusedCluster = "";
        nextAttemptMonoMs = nowMonoMs;
        if (phase != Phase.DIALING) {
            phase = Phase.WAITING;
        }
    }

    void attemptStarted(long nowMonoMs) {
        phase = Phase.DIALING;
        named = false;
        attemptStartedMonoMs = nowMonoMs;
    }

    /** Its peer is linked through another candidate, so it is not dialed. */
    void skipped() {
        phase = Phase.ALIAS;
        failures = 0;
    }

    void attemptFailed(DialSchedule backoff, long nowMonoMs) {
        failures++;
        phase = Phase.WAITING;
        nextAttemptMonoMs = backoff.nextAttemptMonoMs(failures, attemptStartedMonoMs, nowMonoMs);
    }

    /** Returns whether the refusal differs from the last one. */
    boolean refused(String cluster) {
        boolean isNew = !refusedCluster.equals(cluster);
        refusedCluster = cluster;
        return isNew;
    }

    boolean isSelf() {
        return isSelf;
    }

    void answeredBySelf(long nextMonoMs) {
        isSelf = true;
        failures = 0;
        peer = null;
        phase = Phase.WAITING;
        nextAttemptMonoMs = nextMonoMs;
    }

    /**
     * The peer answered.
     *
     * @param isLinked whether the link uses this candidate; else the peer is linked through another one
     */
    void reached(NodeId answered, boolean isLinked, long nowMonoMs) {
        phase = isLinked ? Phase.LINKED : Phase.ALIAS;
        peer = answered;
        inherited = false;
        failures = 0;
        everLinked = true;
        isSelf = false;
        lastGoodMonoMs = nowMonoMs;
        refusedCluster = "";
    }

    void linkLost(long dueMonoMs, long nowMonoMs) {
        lastGoodMonoMs = nowMonoMs;
        phase = Phase.WAITING;
        failures = 0;
        nextAttemptMonoMs = dueMonoMs;
    }

    /** A later instance of the peer is expected here. */
    void inheritedBy(NodeId successor, long nowMonoMs) {
        peer = successor;
        inherited = !isConfigured();
        phase = Phase.WAITING;
        failures = 0;
        limitWait(nowMonoMs);
    }

    /** Whether further attempts are futile; a former peer is dialed for some time, because a partition may heal. */
    boolean isHopeless(DialSchedule backoff, long forgetAfterMs, long nowMonoMs) {
        return everLinked ? nowMonoMs - lastGoodMonoMs > forgetAfterMs : backoff.isPastFixedInterval(failures);
    }
}
