package io.nexusd.core.jobs.segment;

import io.nexusd.model.Packed;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A copy of a run of jobs, or any part of one. Copies {@link #merge} to the same result in any order and any number of times, so a message
 * with a part may be repeated, reordered or lost. A job is named by its number in the segment, which it keeps for life. Does no I/O. Not
 * thread-safe.
 */
public final class Segment {
    /** The jobs of a segment have the numbers below this. */
    public static final int JOBS = 1024;

    private final NavigableMap<Integer, Packed> bodies = new TreeMap<>();
    private final Map<Integer, Status> statuses = new HashMap<>();
    private final BitSet ended = new BitSet();
    private Assignment assignment;

    /** Creates a part that has nothing but an assignment. */
    public Segment(Assignment assignment) {
        this.assignment = assignment;
    }

    /** Adds a body, unless this copy has the job or its end. Returns whether the copy has changed. */
    public boolean add(int job, Packed body) {
        return !ended.get(Objects.checkIndex(job, JOBS)) && bodies.putIfAbsent(job, body) == null;
    }

    /** Sets a status, unless this copy has a later one or the end of the job. Returns whether the copy has changed. */
    public boolean update(int job, Status status) {
        boolean isNew =
                !ended.get(Objects.checkIndex(job, JOBS)) && status.revision().isAbove(revision(job));
        if (isNew) {
            statuses.put(job, status);
        }
        return isNew;
    }

    /** Ends a job for good, whether or not this copy has its body. Returns whether the copy has changed. */
    public boolean end(int job) {
        boolean isNew = !ended.get(Objects.checkIndex(job, JOBS));
        ended.set(job);
        bodies.remove(job);
        statuses.remove(job);
        return isNew;
    }

    /** Ends the numbers from the first unused one on. Only the admitting process knows that number, because any other copy may lack jobs. */
    public void close(int firstUnused) {
        for (int job = firstUnused; job < JOBS; job++) {
            end(job);
        }
    }

    /** Adds what another part has. Returns the part that was new, which is what a disk has to write; empty if nothing was. */
    public Optional<Segment> merge(Segment part) {
        boolean isReassigned = part.assignment.compareTo(assignment) > 0;
        assignment = isReassigned ? part.assignment : assignment;
        Segment news = new Segment(assignment);
        for (int job = part.ended.nextSetBit(0); job >= 0; job = part.ended.nextSetBit(job + 1)) {
            if (end(job)) {
                news.end(job);
            }
        }
        part.bodies.forEach((job, body) -> {
            if (add(job, body)) {
                news.add(job, body);
            }
        });
        part.statuses.forEach((job, status) -> {
            if (update(job, status)) {
                news.update(job, status);
            }
        });
        return isReassigned || news.hasContent() ? Optional.of(news) : Optional.empty();
    }

    public Digest digest() {
        BitSet present = new BitSet();
        bodies.keySet().forEach(present::set);
        Map<Integer, Revision> revisions = new HashMap<>();
        statuses.forEach((job, status) -> revisions.put(job, status.revision()));
        return new Digest(assignment, present, (BitSet) ended.clone(), revisions);
    }

    /** Returns the part of this copy that the store with a digest lacks; empty if it lacks nothing. */
    public Optional<Segment> missingFrom(Digest other) {
        Segment part = new Segment(assignment);
        part.ended.or(ended);
        part.ended.andNot(other.ended);
        bodies.forEach((job, body) -> {
            if (!other.has(job)) {
                part.add(job, body);
            }
        });
        statuses.forEach((job, status) -> {
            if (!other.ended.get(job) && status.revision().isAbove(other.revision(job))) {
                part.update(job, status);
            }
        });
        return assignment.compareTo(other.assignment()) > 0 || part.hasContent() ? Optional.of(part) : Optional.empty();
    }

    /** Returns the assignment and the ends, which is what a store keeps of a segment that it is not assigned. */
    public Segment head() {
        Segment head = new Segment(assignment);
        head.ended.or(ended);
        return head;
    }

    private boolean hasContent() {
        return hasJobs() || !ended.isEmpty();
    }

    /** Whether this copy has more than its {@link #head}. */
    public boolean hasJobs() {
        return !bodies.isEmpty() || !statuses.isEmpty();
    }

    /** Whether every number has ended, so that the segment can never change again. */
    public boolean isFinished() {
        return ended.cardinality() == JOBS;
    }

    public boolean hasEnded(int job) {
        return ended.get(job);
    }

    public Assignment assignment() {
        return assignment;
    }

    /** The bodies of the open jobs, by number. */
    public NavigableMap<Integer, Packed> bodies() {
        return Collections.unmodifiableNavigableMap(bodies);
    }

    public Optional<Status> status(int job) {
        return Optional.ofNullable(statuses.get(job));
    }

    public Revision revision(int job) {
        return status(job).map(Status::revision).orElse(Revision.NONE);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Segment copy
                && assignment.equals(copy.assignment)
                && ended.equals(copy.ended)
                && bodies.equals(copy.bodies)
                && statuses.equals(copy.statuses);
    }

    @Override
    public int hashCode() {
        return Objects.hash(assignment, ended, bodies.keySet(), statuses);
    }

    @Override
    public String toString() {
        return assignment + ", bodies " + bodies.keySet() + ", statuses " + statuses.keySet() + ", ended " + ended;
    }
}
