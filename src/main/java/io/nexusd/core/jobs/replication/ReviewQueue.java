package io.nexusd.core.jobs.replication;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses the segments that a review visits. A node may keep very many segments for weeks, each for a few delayed or failed jobs, so a review
 * leaves out those that are settled and have not changed. Does no I/O. Not thread-safe.
 */
final class ReviewQueue {
    /** Each review also visits this many segments in turn, which finds the better replicas that no event announces. */
    private static final int SWEEP = 32;

    /** The pause between two visits of all unsettled segments. It keeps these visits to a small part of the time. */
    private static final long PAUSE_NS_PER_SEGMENT = 50_000;

    private final Set<SegmentSync> changed = new LinkedHashSet<>();
    private final Set<SegmentSync> unsettled = new LinkedHashSet<>();

    /** Removed segments stay until their turn. */
    private final Deque<SegmentSync> turns = new ArrayDeque<>();

    private long wholeNs;
    private boolean isAllDue;
    private boolean isWhole;

    ReviewQueue(long nowNs) {
        wholeNs = nowNs;
    }

    void add(SegmentSync sync) {
        turns.add(sync);
    }

    void remove(SegmentSync sync) {
        changed.remove(sync);
        unsettled.remove(sync);
    }

    void onChanged(SegmentSync sync) {
        changed.add(sync);
    }

    /** Something has changed on which all assignments depend. */
    void onAllDue() {
        isAllDue = true;
    }

    /** The segments for the next review, the oldest first. With {@code polls}, they include all that are unsettled. */
    NavigableSet<SegmentSync> next(Collection<SegmentSync> all, boolean polls, long nowNs) {
        NavigableSet<SegmentSync> chosen = new TreeSet<>(Comparator.comparingLong(sync -> sync.serial));
        chosen.addAll(isAllDue ? all : changed);
        isWhole = isAllDue
                || polls
                || unsettled.size() <= SWEEP
                || nowNs - wholeNs >= PAUSE_NS_PER_SEGMENT * unsettled.size();
        isAllDue = false;
        if (isWhole) {
            wholeNs = nowNs;
            chosen.addAll(unsettled);
        }
        if (turns.size() > 2 * all.size()) {
            turns.removeIf(sync -> sync.isRemoved);
        }
        for (int left = Math.min(SWEEP, all.size()); left > 0; ) {
            SegmentSync sync = turns.remove();
            if (!sync.isRemoved) {
                turns.add(sync);
                chosen.add(sync);
                left--;
            }
        }
        return chosen;
    }

    /** Whether the last choice has included all unsettled segments. */
    boolean isWhole() {
        return isWhole;
    }

    void onVisited(SegmentSync sync) {
        changed.remove(sync);
        if (sync.isSettled) {
            unsettled.remove(sync);
        } else {
            unsettled.add(sync);
        }
    }
}
