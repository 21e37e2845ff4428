package io.nexusd.mesh.gossip;

import io.nexusd.model.InterestMarks;
import java.util.List;

/**
 * The interest of one member as last fetched, and the hash that the member has advertised since. Decides when the interest is
 * fetched; there is one fetch at a time. Not thread-safe.
 */
final class MemberInterest {
    /** From this size on, a difference is sent also where all are neighbours. A smaller interest costs little more to fetch as a whole. */
    static final int LARGE_FILTERS = 256;

    private List<String> filters = List.of();

    /** The filters without the marks. */
    private List<String> unmarked = List.of();

    private long hash;
    /** Of the stored interest; it only grows. 0 where the member does not state it. */
    private long revision;

    private boolean known;
    private long advertisedHash;
    /** The revision of the advertised interest while subscriptions of the member wait for confirmations, otherwise 0. */
    private long awaitedRevision;

    private boolean fetching;
    private boolean advertisedSinceFetch;
    /** Whether a difference was due at the last tick, and none has come since. */
    private boolean differenceLate;

    private boolean differenceMissed;

    /**
     * The member advertised the hash of its current interest.
     *
     * @param newAwaitedRevision its revision while subscriptions of the member wait for confirmations, otherwise 0
     */
    void advertised(long newHash, long newAwaitedRevision) {
        advertisedHash = newHash;
        awaitedRevision = newAwaitedRevision;
        advertisedSinceFetch |= fetching;
        updateRevision();
    }

    /** An interest that changed and changed back has a later revision but the same filters, so it is not fetched again. */
    private void updateRevision() {
        if (isCurrent()) {
            revision = Math.max(revision, awaitedRevision);
        }
    }

    /** Whether the stored interest is the advertised one. */
    boolean isCurrent() {
        return known && advertisedHash == hash;
    }

    /** Whether subscriptions of the member wait until this node has applied its interest. */
    boolean isAwaited() {
        return awaitedRevision != 0;
    }

    /** Whether the advertised interest differs from the stored one and no fetch is in progress. */
    boolean isStale() {
        return !fetching && !isCurrent();
    }

    /** Whether a difference is likely to follow a heartbeat with another hash, which may have come over the other link. */
    boolean expectsDifference() {
        return filters.size() >= LARGE_FILTERS && !differenceMissed;
    }

    /** A difference could not be applied, or was too large to be sent. */
    void missDifference() {
        differenceMissed = true;
    }

    /** To be called at each tick. Returns whether an expected difference has failed to come since the last one. */
    boolean isDifferenceOverdue() {
        boolean wasLate = differenceLate;
        differenceLate = expectsDifference() && isStale();
        return wasLate && differenceLate;
    }

    void fetchStarted() {
        fetching = true;
        advertisedSinceFetch = false;
    }

    /** The fetch succeeded, failed or was abandoned. */
    void fetchEnded() {
        fetching = false;
    }

    boolean isFetching() {
        return fetching;
    }

    /** Whether the member advertised another interest than the stored one after the last fetch started. */
    boolean hasChangedSinceFetch() {
        return advertisedSinceFetch && advertisedHash != hash;
    }

    /** Stores an interest with its hash and revision. Returns whether the filters are new. */
    boolean store(List<String> newFilters, long newHash, long newRevision) {
        boolean changed = !known || !filters.equals(newFilters);
        filters = newFilters;
        unmarked = changed ? InterestMarks.without(newFilters) : unmarked;
        hash = newHash;
        revision = newRevision;
        known = true;
        differenceLate = false;
        differenceMissed = false;
        updateRevision();
        return changed;
    }

    /** The revision of the stored interest; 0 where the member does not state it. */
    long revision() {
        return revision;
    }

    /** Whether an interest has been stored. */
    boolean isKnown() {
        return known;
    }

    List<String> filters() {
        return filters;
    }

    List<String> unmarkedFilters() {
        return unmarked;
    }

    /** The hash that the member sent with the stored filters. */
    long hash() {
        return hash;
    }
}
