package io.nexusd.core.jobs.segment;

import java.util.BitSet;
import java.util.Map;

/** What one store has of a segment, without bodies and statuses. Sent after a commit, it is the acknowledgement of that commit. Immutable. */
public final class Digest {
    final BitSet bodies;
    final BitSet ended;
    private final Assignment assignment;
    private final Map<Integer, Revision> revisions;

    /** Keeps the sets, which the caller must not change afterwards. */
    Digest(Assignment assignment, BitSet bodies, BitSet ended, Map<Integer, Revision> revisions) {
        this.assignment = assignment;
        this.bodies = bodies;
        this.ended = ended;
        this.revisions = Map.copyOf(revisions);
    }

    public Assignment assignment() {
        return assignment;
    }

    /** Whether the store has the body or the end of a job. */
    public boolean has(int job) {
        return bodies.get(job) || ended.get(job);
    }

    Revision revision(int job) {
        return revisions.getOrDefault(job, Revision.NONE);
    }
}
