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

    /** A job at its new place, whose former place stays reserved until a replica has the new one. */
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

    /** The moves that no replica has acknowledged in time. */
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
        unfinished.removeIf(this::finish);
        isDue = !candidates.isEmpty();
    }

    private boolean mayMove() {
        return unfinished.isEmpty() && replication.mayCompact() && !arePlacesInUse.getAsBoolean();
    }

    /** Begins the next batch when the last has ended. */
    public void advance() {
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
        List<Move> moves = new ArrayList<>();
        boolean mayMove = mayMove();
        batch.forEach((owned, items) -> {
            if (mayMove && owned.isOwned && isNearlyEmpty(owned) && replication.isSettled(owned.segment)) {
                moveJobs(owned, items, moves);
            }
            if (owned.hasUnloaded() || !owned.loaded().isEmpty()) {
                onChanged(owned);
            }
        });
        batch.clear();
        if (!moves.isEmpty()) {
            isCommitting = true;
            store.durability().awaitStoredReplicaFirst(() -> write(moves), outcome -> isCommitting = false);
        }
    }

    private void moveJobs(OwnedSegment owned, List<Item> items, List<Move> moves) {
        List<Job> inMemory = owned.loaded();
        for (Item item : items) {
            if (owned.isUnloaded(item.slot()) && item.revision() == owned.segment.revision(item.slot())) {
                store.load(owned, item, false);
            }
        }
        for (Job job : owned.loaded()) {
            if (job.state == Job.State.FAILED || job.state == Job.State.DELAYED) {
                moves.add(new Move(store.relocate(job), job.place(), !inMemory.contains(job)));
            }
        }
    }

    private void write(List<Move> moves) {
        for (Move move : moves) {
            store.writeRow(move.job());
            if (!finish(move)) {
                unfinished.add(move);
            }
        }
    }

    /** Ends the former place, unless that would cost the job its second copy. A job that has left the store has taken care of both places. */
    private boolean finish(Move move) {
        Job job = move.job();
        if (job.isOpen() && !replication.isCopied(job.place())) {
            return false;
        }
        if (job.isOpen()) {
            store.endFormerPlace(job, move.former());
            if (move.wasUnloaded() && job.state == Job.State.FAILED) {
                store.unload(job);
            }
        }
        return true;
    }
}
