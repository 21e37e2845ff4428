package io.nexusd.mesh.dialer;

import io.nexusd.mesh.dialer.Candidate.Source;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/**
 * The endpoints to dial and when each is due. Owns the candidates. Times are monotonic milliseconds. Holds at most
 * {@value #MAX_CANDIDATES} candidates; unverified ones, which any host on the LAN can invent, have a lower limit. Not thread-safe.
 */
final class AddressBook {
    static final int MAX_CANDIDATES = 8192;
    /** The largest number of candidates that are neither configured nor were ever linked. */
    static final int MAX_UNVERIFIED = 512;
    /** The largest number of unverified candidates that are dialed at the same time. */
    static final int MAX_UNVERIFIED_DIALS = 32;

    /** How long a former peer that is not configured is dialed: a partition may heal. */
    static final long FORGET_AFTER_MS = 600_000;

    /** How much later the second address of a peer is dialed. It is skipped if the first one has answered by then. */
    static final long ALTERNATIVE_DELAY_MS = 300;

    /** The shortest time between two attempts that are caused by reports of the same endpoint. */
    private static final long REPORT_SPACING_MS = 500;

    /** The kind of a failed attempt, which decides how it is logged. */
    enum Failure {
        /** The first in a row. */
        FIRST,
        REPEATED,
        /** The last one at the fixed interval; the waits grow from now on. */
        LAST_AT_FIXED_INTERVAL,
        /** The endpoint is not dialed again. */
        FORGOTTEN
    }

    private DialSchedule backoff;
    private int selfRecheckMs;
    private final Map<Endpoint, Candidate> candidates = new LinkedHashMap<>();
    /** Endpoints at which another node answered than the expected one. */
    private final Map<Endpoint, WrongNode> wrongNodes = new BoundedMap<>(MAX_UNVERIFIED);

    /**
     * The last dials of an endpoint that reached another node.
     *
     * @param times their number in a row
     * @param untilMonoMs until then, reports that the expected node is there are ignored
     */
    private record WrongNode(NodeId expected, int times, long untilMonoMs) {}

    /**
     * Creates an empty address book.
     *
     * @param selfRecheckMs when an endpoint at which this node itself answered is dialed again, because addresses are reassigned
     */
    AddressBook(DialSchedule backoff, int selfRecheckMs) {
        this.backoff = backoff;
        this.selfRecheckMs = selfRecheckMs;
    }

    /** Changes the times. Waits that are longer than the longest new one are shortened. */
    void setTimes(DialSchedule newBackoff, int newSelfRecheckMs, long longestWaitMs, long nowMonoMs) {
        backoff = newBackoff;
        selfRecheckMs = newSelfRecheckMs;
        candidates.values().forEach(candidate -> candidate.limitWait(nowMonoMs + longestWaitMs));
    }

    /** Makes every waiting endpoint due, but no sooner than this time after its last attempt began. */
    void hurry(long spacingMs, long nowMonoMs) {
        hurry(any -> true, spacingMs, nowMonoMs);
    }

    /** As above, for some of the endpoints. */
    void hurry(Predicate<Candidate> which, long spacingMs, long nowMonoMs) {
        candidates.values().stream()
                .filter(candidate -> !candidate.isSelf() && which.test(candidate))
                .forEach(candidate ->
                        candidate.limitWait(Math.max(nowMonoMs, candidate.attemptStartedMonoMs() + spacingMs)));
    }

    /** This node has changed its cluster: configured endpoints are due at once, all others are forgotten. */
    void clusterChanged(long nowMonoMs) {
        candidates.values().removeIf(candidate -> !candidate.isConfigured());
        candidates.values().forEach(candidate -> candidate.reset(nowMonoMs));
    }

    /** Whether the configuration or a beacon names an endpoint of the peer. */
    boolean isNamed(NodeId peer) {
        return candidates.values().stream()
                .anyMatch(candidate ->
                        candidate.isOf(peer) && (candidate.isConfigured() || candidate.isFrom(Source.MULTICAST)));
    }

    /**
     * Adds an endpoint, or another source of a known one. It is due after the delay, unless it is being dialed or linked.
     *
     * @param peer the node that is expected to answer, null when unknown
     */
    void offer(Endpoint endpoint, Source source, NodeId peer, long delayMs, long nowMonoMs) {
        WrongNode wrong = wrongNodes.get(endpoint);
        if (wrong != null && wrong.expected.equals(peer) && nowMonoMs < wrong.untilMonoMs) {
            return;
        }
        Candidate candidate = candidates.get(endpoint);
        if (candidate != null) {
            candidate.offeredAgain(peer, nowMonoMs + delayMs, REPORT_SPACING_MS);
        } else if (isFullFor(source)) {
            return;
        } else {
            candidate = new Candidate(endpoint, peer, nowMonoMs + delayMs, nowMonoMs);
            candidates.put(endpoint, candidate);
        }
        candidate.addSource(source);
    }

    /**
     * Replaces all endpoints of a source. An endpoint without a source is forgotten; if it is linked, once the link breaks.
     *
     * @return the linked peers of which an endpoint has lost its last source
     */
    List<NodeId> replaceAll(Source source, Set<Endpoint> endpoints, long nowMonoMs) {
        List<NodeId> unnamed = new ArrayList<>();
        for (Candidate candidate : List.copyOf(candidates.values())) {
            if (endpoints.contains(candidate.endpoint()) || !candidate.removeLastSource(source)) {
                continue;
            }
            if (candidate.isLinked() || candidate.isAlias()) {
                candidate.peer().ifPresent(unnamed::add);
            }
            if (candidate.isLinked()) {
                candidate.addSource(Source.LEARNED);
            } else {
                candidates.remove(candidate.endpoint());
            }
        }
        for (Endpoint endpoint : endpoints) {
            Candidate candidate = candidates.get(endpoint);
            if (candidate == null || !candidate.isFrom(source)) {
                offer(endpoint, source, null, 0, nowMonoMs);
            }
        }
        return unnamed;
    }

    /** Returns the candidates that are due and marks them as being dialed. */
    List<Candidate> takeDue(Predicate<NodeId> isLinked, long nowMonoMs) {
        return takeDue(isLinked, (due, open) -> due, nowMonoMs);
    }

    /**
     * As above.
     *
     * @param ration gets the due candidates and all that wait or are being dialed, and returns those to dial now
     */
    List<Candidate> takeDue(Predicate<NodeId> isLinked, BinaryOperator<List<Candidate>> ration, long nowMonoMs) {
        List<Candidate> due = new ArrayList<>();
        long unverifiedDials = candidates.values().stream()
                .filter(candidate -> candidate.isDialing() && candidate.isUnverified())
                .count();
        // A linked successor has shown where it answers, so the endpoints of its predecessor are useless.
        candidates
                .values()
                .removeIf(candidate -> candidate.isWaiting()
                        && candidate.isInherited()
                        && candidate.peer().filter(isLinked).isPresent());
        for (Candidate candidate : candidates.values()) {
            if (!candidate.isWaiting() || candidate.nextAttemptMonoMs() > nowMonoMs) {
                continue;
            }
            if (candidate.peer().filter(isLinked).isPresent()) {
                candidate.skipped();
            } else {
                due.add(candidate);
            }
        }
        List<Candidate> open = candidates.values().stream()
                .filter(candidate -> candidate.isWaiting() || candidate.isDialing())
                .toList();
        List<Candidate> taken = new ArrayList<>();
        for (Candidate candidate : ration.apply(due, open)) {
            if (!candidate.isUnverified() || unverifiedDials++ < MAX_UNVERIFIED_DIALS) {
                candidate.attemptStarted(nowMonoMs);
                taken.add(candidate);
            }
        }
        return taken;
    }

    /** A member of a sparse mesh has this endpoint, so it need not be dialed to find out. */
    void located(Endpoint endpoint, NodeId member) {
        Optional.ofNullable(candidates.get(endpoint)).ifPresent(candidate -> candidate.locatedAs(member));
    }

    /** Forgets the waiting endpoints that are not configured. In a sparse mesh, gossip and beacons name those that matter again. */
    void forgetDiscovered() {
        candidates.values().removeIf(candidate -> candidate.isWaiting() && !candidate.isConfigured());
    }

    /** Forgets an endpoint unless it is configured. */
    void forget(Candidate candidate) {
        if (!candidate.isConfigured()) {
            candidates.remove(candidate.endpoint(), candidate);
        }
    }

    /** When the next candidate is due; empty when none waits. */
    OptionalLong nextDueMonoMs() {
        return candidates.values().stream()
                .filter(Candidate::isWaiting)
                .mapToLong(Candidate::nextAttemptMonoMs)
                .min();
    }

    /** Whether the candidate is still known; it may have been removed while it was dialed. */
    boolean contains(Candidate candidate) {
        return candidates.get(candidate.endpoint()) == candidate;
    }

    /** The attempt to reach a member failed. It runs and messages wait for it, so the waits do not grow and its endpoint stays. */
    Failure failedAtMember(Candidate candidate, long nowMonoMs) {
        candidate.attemptFailed(backoff, nowMonoMs);
        candidate.limitWait(backoff.nextAtFixedInterval(candidate.attemptStartedMonoMs(), nowMonoMs));
        return kindOfFailure(candidate);
    }

    /** The attempt failed. */
    Failure failed(Candidate candidate, long nowMonoMs) {
        candidate.attemptFailed(backoff, nowMonoMs);
        boolean isHopeless = candidate.isHopeless(backoff, FORGET_AFTER_MS, nowMonoMs);
        if (!contains(candidate) || (!candidate.isConfigured() && isHopeless)) {
            candidates.remove(candidate.endpoint(), candidate);
            return Failure.FORGOTTEN;
        }
        return kindOfFailure(candidate);
    }

    private Failure kindOfFailure(Candidate candidate) {
        if (backoff.endsFixedInterval(candidate.failures())) {
            return Failure.LAST_AT_FIXED_INTERVAL;
        }
        return candidate.failures() == 1 ? Failure.FIRST : Failure.REPEATED;
    }

    /**
     * The node that answered belongs to another cluster. A configured endpoint is dialed again, because the node may be reconfigured.
     *
     * @return whether the refusal differs from the last one
     */
    boolean refused(Candidate candidate, String cluster, long nowMonoMs) {
        boolean isNew = candidate.refused(cluster);
        candidate.attemptFailed(backoff, nowMonoMs);
        if (!candidate.isConfigured() && backoff.isPastFixedInterval(candidate.failures())) {
            candidates.remove(candidate.endpoint(), candidate);
        }
        return isNew;
    }

    /**
     * Another node answered than the expected one. Other members may continue to report the expected node at this endpoint, so their reports
     * are ignored for a time that grows with each such dial. To be called before the method that records the node that answered.
     */
    void reachedWrongNode(Candidate candidate, NodeId expected, long nowMonoMs) {
        WrongNode before = wrongNodes.remove(candidate.endpoint());
        int times = before != null && before.expected.equals(expected) ? before.times + 1 : 1;
        wrongNodes.put(candidate.endpoint(), new WrongNode(expected, times, nowMonoMs + backoff.ceilingMs(times)));
    }

    /** This node itself answered. */
    void answeredBySelf(Candidate candidate, long nowMonoMs) {
        candidate.answeredBySelf(nowMonoMs + selfRecheckMs);
        if (!candidate.isConfigured()) {
            candidates.remove(candidate.endpoint(), candidate);
        }
    }

    /** The link to the peer uses this candidate. Its other candidates are not dialed. */
    void linked(Candidate candidate, NodeId peer, long nowMonoMs) {
        candidate.reached(peer, true, nowMonoMs);
    }

    /** The peer answered, but is linked through another candidate. */
    void alias(Candidate candidate, NodeId peer, long nowMonoMs) {
        candidate.reached(peer, false, nowMonoMs);
    }

    /** The link to the peer broke. All its candidates are due, the linked one first, and their failures are reset. */
    void linkLost(NodeId peer, long nowMonoMs) {
        for (Candidate candidate : candidates.values()) {
            if (candidate.isOf(peer) && (candidate.isLinked() || candidate.isAlias())) {
                candidate.linkLost(nowMonoMs + (candidate.isLinked() ? 0 : ALTERNATIVE_DELAY_MS), nowMonoMs);
            }
        }
    }

    /** The peer has ended. Its configured endpoints are still dialed, because another node may take them over. */
    void forget(NodeId peer) {
        candidates
                .values()
                .removeIf(candidate -> candidate.isOf(peer)
                        && !candidate.isConfigured()
                        && !candidate.isLinked()
                        && !candidate.isDialing());
    }

    /** A later instance has replaced a peer. It is dialed at the endpoints of the former one at once. */
    void replaced(NodeId peer, NodeId successor, long nowMonoMs) {
        for (Candidate candidate : candidates.values()) {
            if (candidate.isOf(peer) && !candidate.isLinked() && !candidate.isDialing()) {
                candidate.inheritedBy(successor, nowMonoMs);
            }
        }
    }

    /** Whether the configuration names an endpoint at which another node than this one may answer. */
    boolean namesOthers(Predicate<Endpoint> isOwn) {
        for (Candidate candidate : candidates.values()) {
            if (candidate.isConfigured() && !candidate.isSelf() && !isOwn.test(candidate.endpoint())) {
                return true;
            }
        }
        return false;
    }

    List<Endpoint> configured() {
        return candidates.values().stream()
                .filter(Candidate::isConfigured)
                .map(Candidate::endpoint)
                .toList();
    }

    boolean hasAnyFrom(Source source) {
        return candidates.values().stream().anyMatch(candidate -> candidate.isFrom(source));
    }

    int size() {
        return candidates.size();
    }

    private boolean isFullFor(Source source) {
        if (candidates.size() >= MAX_CANDIDATES) {
            return true;
        }
        return !source.isConfigured()
                && candidates.values().stream()
                                .filter(candidate -> candidate.isUnverified() && !candidate.isAlias())
                                .count()
                        >= MAX_UNVERIFIED;
    }
}
