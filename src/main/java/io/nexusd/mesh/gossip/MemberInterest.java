package io.nexusd.mesh.gossip;

import java.util.List;

/**
 * The interest of one member as last fetched, and the hash that the member has advertised since. Decides when the interest is
 * fetched; there is one fetch at a time. Not thread-safe.
 */
final class MemberInterest {
    private List<String> filters = List.of();
    private long hash;
    /** Of the stored interest; it only grows. 0 where the member does not state it. */
    private long revision;

    private boolean known;
    private long advertisedHash;
    /** The revision of the advertised interest while subscriptions of the member wait for confirmations, otherwise 0. */
    private long awaitedRevision;

    private boolean fetching;
    private boolean advertisedSinceFetch;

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
        hash = newHash;
        revision = newRevision;
        known = true;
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

    /** The hash that the member sent with the stored filters. */
    long hash() {
        return hash;
    }
}
