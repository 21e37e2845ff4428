package io.nexusd.core.jobs.segment;

import java.util.HashMap;
import java.util.Map;

/**
 * What the stores have reported of one segment after their commits. Decides how many copies a confirmation may state, and when a store may
 * delete the jobs of a segment that has moved away. Does no I/O. Not thread-safe.
 */
public final class Acknowledgements {
    /** One faulty disk must not lose a job, so a store passes its jobs on to no fewer stores than this. */
    private static final int SAFE_COPIES = 2;

    private final Map<StoreId, Digest> latest = new HashMap<>();

    /** A digest that was overtaken only delays a decision, since each digest was true when it was sent. */
    public void onStored(StoreId store, Digest digest) {
        latest.put(store, digest);
    }

    /** The number of stores that have acknowledged a job or its end. */
    public int copies(int job) {
        return (int) latest.values().stream().filter(digest -> digest.has(job)).count();
    }

    /**
     * Whether a store may reduce its copy to the {@link Segment#head}. Each store of the present assignment must have acknowledged all of the
     * copy under that assignment. Under an earlier one, it may have acknowledged jobs that it has since deleted.
     */
    public boolean allowRelease(StoreId store, Segment copy) {
        Assignment assignment = copy.assignment();
        return !assignment.names(store)
                && assignment.stores().size() >= SAFE_COPIES
                && assignment.stores().stream()
                        .map(latest::get)
                        .allMatch(digest -> digest != null
                                && digest.assignment().equals(assignment)
                                && copy.missingFrom(digest).isEmpty());
    }
}
