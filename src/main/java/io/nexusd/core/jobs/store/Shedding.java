package io.nexusd.core.jobs.store;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Spills the latest jobs beyond the limit. After a takeover a node has two backlogs in memory, for which no standby may have room. The heap
 * is nearly full then, so it takes one step for each commit. Does no I/O. Not thread-safe.
 */
final class Shedding {
    private static final int STEP_PAGES = 4;

    private final JobParts parts;
    private final JobStore store;
    private final Room room;
    private Deque<Job> excess = new ArrayDeque<>();
    private boolean isWaiting;

    Shedding(JobParts parts, Room room) {
        this.parts = parts;
        this.room = room;
        store = parts.store();
    }

    void begin() {
        if (store.bytes() <= room.limit() + room.margin()
                || !room.spills()
                || !store.replicator().canStore()
                || parts.peers().isDraining(parts.peers().self())) {
            return;
        }
        Deque<Job> resting = new ArrayDeque<>(store.select(Shedding::isResting));
        excess = new ArrayDeque<>();
        for (long bytes = store.bytes(); bytes > room.limit() && !resting.isEmpty(); excess.add(resting.removeLast())) {
            bytes -= Job.bytes(resting.getLast().message);
        }
    }

    private static boolean isResting(Job job) {
        return job.state == Job.State.WAITING || job.state == Job.State.DELAYED || job.state == Job.State.BLOCKED;
    }

    void advance() {
        while (!excess.isEmpty()
                && !isWaiting
                && !parts.disk().isRefusing()
                && !room.ordered().isCongested()) {
            for (int bytes = 0; bytes <= STEP_PAGES * room.pageBytes() && !excess.isEmpty(); ) {
                bytes += shed(excess.remove());
            }
            isWaiting = true;
            parts.disk().whenCommitted(failure -> isWaiting = false);
        }
    }

    /** Returns the memory that it frees. */
    private int shed(Job job) {
        if (!isResting(job)) {
            return 0;
        }
        int bytes = Job.bytes(job.message);
        if (job.isInOrder()) {
            room.ordered().shed(job);
        } else {
            store.stow(job, false);
        }
        return bytes;
    }
}
