package io.nexusd.mesh.dialer;

import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Chooses among the endpoints that are due, so that a node with a thousand addresses dials a few. One that answers names all members. Times
 * are monotonic milliseconds. Not thread-safe.
 */
final class SeedRation {
    /** Up to this many nodes are dialed all at once, unless the mesh is sparse. */
    static final int CROWD = 32;

    /** The number of attempts that may be younger than {@link #SLOW_MS}. */
    static final int FRESH_DIALS = 4;

    private static final long SLOW_MS = 500;
    /** After an answer, gossip gets this time to tell whether the mesh is sparse. */
    private static final long PAUSE_MS = 1_000;
    /** The average time between two attempts of a node in a sparse mesh. They find a second mesh with the same addresses. */
    private static final long PROBE_MS = 5_000;

    private final RandomGenerator random;
    private long pausedUntilMs = Long.MIN_VALUE;
    private long nextProbeMs = Long.MIN_VALUE;
    private boolean isRationing;
    private boolean isUrgent;

    SeedRation(RandomGenerator random) {
        this.random = random;
    }

    /** Whether the last choice was made among too many. */
    boolean isRationing() {
        return isRationing;
    }

    /** A sidecar without a server cannot leave the search to the other members of a sparse mesh, since it relays no news. */
    void setUrgent(boolean urgent) {
        isUrgent = urgent;
    }

    /** Another node of this cluster has answered. */
    void onAnswered(long nowMs) {
        pausedUntilMs = nowMs + PAUSE_MS;
    }

    /**
     * Returns the candidates to dial now.
     *
     * @param open all candidates that wait or are being dialed, the due ones included
     */
    List<Candidate> choose(List<Candidate> due, List<Candidate> open, LinkPlan plan, long nowMs) {
        isRationing = plan.isSparse() || (open.size() > CROWD && nodes(open) > CROWD);
        if (!isRationing) {
            return due;
        }
        List<Candidate> chosen = new ArrayList<>();
        List<Candidate> seeds = new ArrayList<>();
        long room = CROWD - open.stream().filter(Candidate::isDialing).count();
        for (Candidate candidate : due) {
            if (candidate.peer().filter(plan::isMember).isPresent() || (candidate.isNamed() && room-- > 0)) {
                chosen.add(candidate);
            } else {
                seeds.add(candidate);
            }
        }
        long count = Math.min(
                room, plan.isSparse() && !isUrgent ? probes(seeds.size(), plan, nowMs) : attempts(open, nowMs));
        for (; count > 0 && !seeds.isEmpty(); count--) {
            Candidate seed = leastTried(seeds);
            seeds.remove(seed);
            chosen.add(seed);
        }
        return chosen;
    }

    private static long nodes(List<Candidate> candidates) {
        return candidates.stream()
                .map(candidate -> candidate.peer().map(NodeId::value).orElseGet(candidate.endpoint()::toString))
                .distinct()
                .limit(CROWD + 1)
                .count();
    }

    private long attempts(List<Candidate> open, long nowMs) {
        return nowMs < pausedUntilMs
                ? 0
                : FRESH_DIALS
                        - open.stream()
                                .filter(one -> one.isDialing() && nowMs - one.attemptStartedMonoMs() < SLOW_MS)
                                .count();
    }

    /** All members have the same addresses, so together they dial each one as often as a full mesh would. */
    private int probes(int seeds, LinkPlan plan, long nowMs) {
        if (nowMs < nextProbeMs || seeds == 0) {
            return 0;
        }
        nextProbeMs = nowMs + PROBE_MS / 2 + random.nextLong(PROBE_MS);
        return random.nextInt(plan.members().size() + 1) < seeds * CROWD ? 1 : 0;
    }

    private Candidate leastTried(List<Candidate> seeds) {
        int fewest = seeds.stream().mapToInt(Candidate::failures).min().orElseThrow();
        List<Candidate> best =
                seeds.stream().filter(seed -> seed.failures() == fewest).toList();
        return best.get(random.nextInt(best.size()));
    }
}
