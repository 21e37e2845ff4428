package io.nexusd.core.jobs.segment;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The segments of one store. This class alone deletes jobs: because they have ended, or in {@link #release}. Does no I/O. Not thread-safe. */
public final class SegmentTable {
    private final StoreId self;
    private final Map<SegmentId, Segment> open = new LinkedHashMap<>();
    private final Map<SegmentId, Acknowledgements> acknowledgements = new HashMap<>();
    private final FinishedSegments finished = new FinishedSegments();

    public SegmentTable(StoreId self) {
        this.self = self;
    }

    /** Adds a copy from the disk of this store, before any merge. It may have jobs that the store has yet to pass on. */
    public void restore(SegmentId id, Segment copy) {
        open.put(id, copy);
    }

    /**
     * Merges a part from this store or another one, and returns what was new. A store takes only the head of a segment that it is not assigned.
     * A caller without room passes only the head too, and its digest then shows what it lacks.
     */
    public Optional<Segment> merge(SegmentId id, Segment part) {
        if (finished.contains(id)) {
            return Optional.empty();
        }
        boolean isFirst = !open.containsKey(id);
        Segment copy = open.computeIfAbsent(id, first -> new Segment(part.assignment()));
        Assignment highest = copy.assignment().compareTo(part.assignment()) > 0 ? copy.assignment() : part.assignment();
        Optional<Segment> news = copy.merge(highest.names(self) ? part : part.head());
        if (copy.isFinished()) {
            finished.add(id);
            open.remove(id);
            acknowledgements.remove(id);
        }
        return isFirst ? news.or(() -> Optional.of(copy.head())) : news;
    }

    /** Merges the finished segments of another store, and deletes whatever this store still has of them. */
    public void merge(FinishedSegments other) {
        finished.merge(other);
        open.keySet().removeIf(finished::contains);
        acknowledgements.keySet().removeIf(finished::contains);
    }

    /** Notes the digest that a store, which may be this one, has sent after a commit. */
    public void onStored(SegmentId id, StoreId store, Digest digest) {
        if (open.containsKey(id)) {
            acknowledgements
                    .computeIfAbsent(id, first -> new Acknowledgements())
                    .onStored(store, digest);
        }
    }

    /** The number of copies that the confirmation of a job may state. */
    public int copies(SegmentId id, int job) {
        return acknowledgements.containsKey(id) ? acknowledgements.get(id).copies(job) : 0;
    }

    /** Deletes the open jobs of a segment that has moved to other stores, if these have acknowledged them. Returns whether it did. */
    public boolean release(SegmentId id) {
        Segment copy = open.get(id);
        boolean isAllowed = copy != null
                && copy.hasJobs()
                && acknowledgements.containsKey(id)
                && acknowledgements.get(id).allowRelease(self, copy);
        if (isAllowed) {
            open.put(id, copy.head());
            acknowledgements.remove(id);
        }
        return isAllowed;
    }

    public boolean hasEnded(SegmentId id, int job) {
        return open.containsKey(id) ? open.get(id).hasEnded(job) : finished.contains(id);
    }

    /** The segments that are not finished. The caller must not change them. */
    public Map<SegmentId, Segment> open() {
        return Collections.unmodifiableMap(open);
    }

    /** The caller must not change them. */
    public FinishedSegments finished() {
        return finished;
    }
}
