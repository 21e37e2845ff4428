package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.segment.SegmentIndex;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the ordered jobs to read from the disk. Each key gets only a part of the memory, so that a key far behind in the backlog starts as
 * soon as a worker is free. Does no I/O. Not thread-safe.
 */
final class OrderedChoice {
    /** The part of the limit that one key may take. */
    private static final int KEY_DIVISOR = 256;

    /** After a pass that has not filled its page, the pause for each job that it has looked at. It keeps passes to a twentieth of the time. */
    private static final long PAUSE_NS_PER_JOB = 300;

    /** A pass over fewer jobs needs no pause. The timer that would end it takes far longer than the pass. */
    private static final int FREE_JOBS = 16;

    /**
     * The end of the pause of a group, and the state of the store in which its last pass has found nothing.
     *
     * @param dueSecond when the first of the retries is due that the pass has left on the disk
     */
    private record Pause(long untilNs, long backlogRevision, long sizeChanges, int dueSecond) {}

    private final MeshClock clock;
    private final JobStore store;
    private final Room room;
    private final Map<String, Pause> pauses = new HashMap<>();
    private boolean isWaiting;

    OrderedChoice(MeshClock clock, JobStore store, Room room) {
        this.clock = clock;
        this.store = store;
        this.room = room;
    }

    void choose(DiskBacklog.OfGroup group, Paging.Page page) {
        KeyQueues keys = store.keyQueues();
        Pause pause = pauses.get(group.group);
        int nextSecond = SegmentIndex.second(clock.nowNs()) + 1;
        if (page.isFull()
                || (pause != null
                        && pause.dueSecond() > nextSecond
                        && pause.backlogRevision() == store.backlog().revision()
                        && pause.sizeChanges() == keys.sizeChanges())) {
            return;
        }
        if (pause != null && pause.untilNs() - clock.nowNs() > 0) {
            isWaiting = true;
            return;
        }
        // With a full memory, only the keys that have nothing to run get a job.
        long quota = keys.jobBytes() > room.limit() + room.margin() / 2 ? 1 : keyBytes();
        Map<Integer, Long> bytes = keys.bytesByKey(group.name, group.group);
        // A key is refilled from half of its part on, so that a read brings several of its jobs.
        bytes.replaceAll((key, size) -> size > quota / 2 ? quota : size);
        long looked = bytes.size();
        int throughSecond = room.hasRoomForRetries() ? Integer.MAX_VALUE : nextSecond;
        int firstDueSecond = Integer.MAX_VALUE;
        for (OwnedSegment owned : group.withWaiting) {
            BitSet slots = owned.segment.isOrdered() ? owned.waiting : new BitSet();
            for (int slot = slots.nextSetBit(0);
                    slot >= 0 && !page.isFull();
                    slot = slots.nextSetBit(slot + 1), looked++) {
                int key = owned.segment.index().keyHash(slot);
                int dueSecond = owned.segment.index().dueSecond(slot);
                if (dueSecond > throughSecond) {
                    // The later jobs of the key cannot start before this retry either.
                    bytes.put(key, quota);
                    firstDueSecond = Math.min(firstDueSecond, dueSecond);
                } else if (bytes.getOrDefault(key, 0L) < quota) {
                    bytes.merge(key, owned.segment.jobBytes(), Long::sum);
                    page.add(owned, slot);
                }
            }
            if (page.isFull()) {
                pauses.remove(group.group);
                return;
            }
        }
        pauses.put(
                group.group,
                new Pause(
                        clock.nowNs() + (looked < FREE_JOBS ? 0 : looked * PAUSE_NS_PER_JOB),
                        store.backlog().revision(),
                        keys.sizeChanges(),
                        firstDueSecond));
    }

    private long keyBytes() {
        return Math.max(1, room.limit() / KEY_DIVISOR);
    }

    /** Takes the last jobs of long keys out of the memory, while ordered jobs exceed the limit. */
    void shed() {
        KeyQueues keys = store.keyQueues();
        for (Job job : keys.jobBytes() > room.limit() + room.margin() ? keys.beyond(keyBytes()) : List.<Job>of()) {
            if (keys.jobBytes() > room.limit() && job.owned.segment.isOnDisk(job.slot)) {
                store.unload(job);
            }
        }
    }

    /** Whether a group has had to pause since the last call. */
    boolean takeIsWaiting() {
        boolean before = isWaiting;
        isWaiting = false;
        return before;
    }

    /** To be called about once a second, with whether a read has failed since the last call. */
    void tick(boolean hasFailed) {
        pauses.keySet().removeIf(group -> hasFailed || store.backlog().of(group).ordered() == 0);
    }
}
