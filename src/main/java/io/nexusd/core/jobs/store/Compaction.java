package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentIndex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;

/**
 * Moves the last jobs of a segment to a new one if they will stay for long, so that their segment can finish. Otherwise one failed job would keep a
 * whole segment in the memory of every server. A job keeps its id and its status, and is in the store throughout. Does no I/O. Not thread-safe.
 */
public final class Compaction {
    /** More jobs share the cost of their segment well enough. */
    private static final int FEW_JOBS = 32;

    /** Each takes a request to the disk. */
    private static final int MAX_SEGMENTS = 64;

    /** A job that is retried sooner is not worth a second write. */
    private static final long LONG_DELAY_NS = Duration.ofHours(1).toNanos();

    /** A rollout or a failover has ended after this time, and has the disks to itself until then. */
    private static final long WAIT_NS = Duration.ofMinutes(1).toNanos();

    /** A job at its new place, which has no row while the former place is reserved. */
    private record Move(Job job, Place former, boolean wasUnloaded) {}

    private final MeshClock clock;
    private final JobStore store;
    private final Replication replication;
    private final Room room;
    private final BooleanSupplier arePlacesInUse;

    /** The segments that may have become nearly empty, and since when. */
    private final SequencedMap<OwnedSegment, Long> candidates = new LinkedHashMap<>();

    /** The segments of the present batch, with their jobs that were read. */
    private final Map<OwnedSegment, List<Item>> batch = new LinkedHashMap<>();

    /** The moves that no replica has acknowledged. */
    private final List<Move> unfinished = new ArrayList<>(0);

    private int openReads;
    private boolean isCommitting;
    private boolean isDue;

    /** Creates the compaction of a node, which waits while the command of an operator refers to jobs by their places. */
    public Compaction(JobParts parts, Room room, BooleanSupplier arePlacesInUse) {
        clock = parts.peers().clock();
        store = parts.store();
        replication = parts.replication();
        this.room = room;
        this.arePlacesInUse = arePlacesInUse;
        store.segments().onLastingJobs(this::onChanged);
    }

    private void onChanged(OwnedSegment owned) {
        if (!owned.isOwned) {
            candidates.remove(owned);
        } else if (replication.disk().isOn() && owned.segment.jobs() <= FEW_JOBS) {
            candidates.putIfAbsent(owned, clock.nowNs());
        }
    }

    /** To be called about once a second. */
    public void tick() {
        isDue = !candidates.isEmpty();
    }

    private boolean mayMove() {
        return unfinished.isEmpty() && replication.mayCompact() && !arePlacesInUse.getAsBoolean();
    }

    /** Finishes the moves that a replica has, and begins the next batch when the last has ended. */
    public void advance() {
        finishMoves();
        if (!isDue || isCommitting || !batch.isEmpty()) {
            return;
        }
        if (mayMove() && room.hasMemoryForPage()) {
            choose();
        }
        isDue = !batch.isEmpty();
        openReads = batch.size();
        for (OwnedSegment owned : List.copyOf(batch.keySet())) {
            replication.reader().read(owned.segment, owned.unloaded(), items -> {
                batch.put(owned, items.orElse(List.of()));
                if (--openReads == 0) {
                    moveBatch();
                }
            });
        }
    }

    private void choose() {
        long roomBytes = room.pageBytes();
        while (roomBytes > 0
                && batch.size() < MAX_SEGMENTS
                && !candidates.isEmpty()
                && clock.nowNs() - candidates.firstEntry().getValue() >= WAIT_NS) {
            OwnedSegment owned = candidates.pollFirstEntry().getKey();
            if (!isNearlyEmpty(owned)) {
                continue;
            }
            if (replication.isSettled(owned.segment)) {
                batch.put(owned, List.of());
                roomBytes -= bytes(owned.segment);
            } else {
                onChanged(owned);
            }
        }
    }

    private static long bytes(Segment segment) {
        return segment.jobs() * segment.jobBytes();
    }

    private boolean isNearlyEmpty(OwnedSegment owned) {
        Segment segment = owned.segment;
        return segment.hasJobs()
                && segment.jobs() <= FEW_JOBS
                && bytes(segment) <= room.pageBytes() / 2
                && owned.reserved.isEmpty()
                && !replication.takesJobs(segment)
                && segment.bodies().stream().allMatch(slot -> stays(owned, slot));
    }

    /**
     * Whether a job has failed, or waits long for a retry. A delayed job stays in its place if a key owner relies on that, or if its due time comes
     * from an earlier process: a correction of the clock applies only to the rows of that process.
     */
    private boolean stays(OwnedSegment owned, int slot) {
        Segment segment = owned.segment;
        boolean isRetriedLate = replication.wasAdmittedHere(segment)
                && !segment.isOrdered()
                && segment.id(slot) == null
                && segment.revision(slot) != 0
                && segment.index().dueSecond(slot) >= SegmentIndex.second(clock.nowNs() + LONG_DELAY_NS);
        return (segment.index().isFailed(slot) || isRetriedLate) && !segment.isCancelled(slot);
    }

    private void moveBatch() {
        boolean mayMove = mayMove();
        batch.forEach((owned, items) -> {
            if (mayMove && owned.isOwned && isNearlyEmpty(owned) && replication.isSettled(owned.segment)) {
                moveJobs(owned, items);
            }
            if (owned.hasUnloaded() || !owned.loaded().isEmpty()) {
                onChanged(owned);
            }
        });
        batch.clear();
        if (mayMove && !unfinished.isEmpty()) {
            isCommitting = true;
            store.durability().awaitStoredReplicaFirst(this::finishMoves, outcome -> isCommitting = false);
        }
    }

    private void moveJobs(OwnedSegment owned, List<Item> items) {
        List<Job> inMemory = owned.loaded();
        for (Item item : items) {
            if (owned.isUnloaded(item.slot()) && item.revision() == owned.segment.revision(item.slot())) {
                store.load(owned, item, false);
            }
        }
        for (Job job : owned.loaded()) {
            if (job.state == Job.State.FAILED || job.state == Job.State.DELAYED) {
                Job moved = store.relocate(job);
                replication.beginMove(moved.place(), job.place());
                unfinished.add(new Move(moved, job.place(), !inMemory.contains(job)));
            }
        }
    }

    private void finishMoves() {
        unfinished.removeIf(this::finish);
    }

    /** Writes the new place and ends the former one in the same commit, so that the disk never has both. */
    private boolean finish(Move move) {
        Job job = move.job();
        if (!isDecided(job.place(), move.former())) {
            return false;
        }
        store.writeRow(job);
        replication.endMove(job.place());
        // A job that has left the store has taken care of its former place.
        if (job.isOpen()) {
            store.endFormerPlace(job, move.former());
            if (move.wasUnloaded() && job.state == Job.State.FAILED) {
                store.unload(job);
            }
        }
        return true;
    }

    /** Whether the replica has the new place, or the former place no longer stands for the job: it has ended, or the job has ended or changed. */
    private boolean isDecided(Place place, Place former) {
        return !place.segment().has(place.slot())
                || former.segment().hasEnded(former.slot())
                || place.segment().revision(place.slot()) != 0
                || replication.isCopied(place);
    }
}
