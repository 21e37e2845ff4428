package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Digest;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.proto.jobs.SegmentDigest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The {@link SegmentSync} of each segment, and what heads and digests change in it. Does no I/O. Not thread-safe. */
final class Syncs {
    /** The segments with changes that no target has answered. */
    final Set<SegmentSync> open = new LinkedHashSet<>();

    /** Those that have changed since the last wait for them began, in this turn. */
    final List<SegmentSync> latelyChanged = new ArrayList<>();

    /** Whether an assignment may have to change. */
    boolean isReviewDue;

    Ownership ownership;

    final ReviewQueue reviews;
    final SegmentTotals totals;

    private final NotePeers peers;
    private final SegmentTable table;
    private final JobEffects effects;
    private final Map<Segment, SegmentSync> bySegment = new LinkedHashMap<>();

    /** The owned segments that have changed since the last {@link #announce}. */
    private final Set<SegmentSync> merged = new LinkedHashSet<>();

    private long serial;

    Syncs(NotePeers peers, SegmentTable table, JobEffects effects) {
        reviews = new ReviewQueue(peers.clock().nowNs());
        totals = new SegmentTotals(peers.self());
        this.peers = peers;
        this.table = table;
        this.effects = effects;
    }

    SegmentSync of(Segment segment) {
        return bySegment.computeIfAbsent(segment, first -> {
            SegmentSync sync = new SegmentSync(segment, ++serial, peers.clock().nowNs());
            reviews.add(sync);
            review(sync);
            return sync;
        });
    }

    /** Has a segment counted again, and visited by the next review. To be called for each change of the segment or of its sync. */
    void touch(SegmentSync sync) {
        if (sync.isSettled && isOwner(sync)) {
            // It has lacked no job since its last review.
            sync.completeNs = peers.clock().nowNs();
        }
        sync.isSettled = false;
        totals.onChanged(sync);
        if (!sync.isRemoved) {
            reviews.onChanged(sync);
        }
    }

    /** Has a segment reviewed in this turn. */
    void review(SegmentSync sync) {
        touch(sync);
        isReviewDue = true;
    }

    void reviewAll() {
        reviews.onAllDue();
        isReviewDue = true;
    }

    Collection<SegmentSync> all() {
        return bySegment.values();
    }

    /** The size of the jobs that this node owns and does not hand over. */
    long ownedBytes() {
        return totals.ownedByTarget().values().stream()
                .mapToLong(SegmentTotals.Sum::stayingBytes)
                .sum();
    }

    boolean isOwner(SegmentSync sync) {
        return sync.segment.assignment().owner().equals(peers.self());
    }

    /** Forgets a segment that the table no longer has. */
    void remove(Segment segment) {
        SegmentSync sync = bySegment.remove(segment);
        if (sync != null) {
            sync.isRemoved = true;
            reviews.remove(sync);
            disown(sync);
            open.remove(sync);
            retarget(sync, null);
        }
    }

    void disown(SegmentSync sync) {
        if (sync.isCleared) {
            sync.isCleared = false;
            touch(sync);
            BitSet resting = ownership.onDisowned(sync.segment);
            sync.restingHere = sync.isLeaving ? resting : null;
        }
    }

    /** Lets the store grant the jobs of a segment. */
    void clear(SegmentSync sync) {
        BitSet resting = sync.restingThere == null ? new BitSet(0) : sync.restingThere;
        sync.isCleared = true;
        sync.isFresh = false;
        sync.restingHere = null;
        sync.restingThere = null;
        touch(sync);
        ownership.onOwned(sync.segment, resting);
    }

    /** Queues the head of a segment, and whatever else is unsent, for its target. */
    void onChanged(SegmentSync sync) {
        sync.progress.onChanged();
        touch(sync);
        open.add(sync);
        if (latelyChanged.isEmpty() || !latelyChanged.getLast().equals(sync)) {
            latelyChanged.add(sync);
        }
        if (sync.target != null) {
            sync.target.changed.add(sync);
        }
    }

    /** Begins anew with a target, which may be null. Nothing is known of its copy until it has answered. */
    void retarget(SegmentSync sync, PeerLink target) {
        if (sync.target != null) {
            sync.target.changed.remove(sync);
            sync.target.behind.remove(sync);
        }
        if (isOwner(sync)) {
            sync.notePartialCopy(target);
        } else {
            sync.partialCopies = Map.of();
        }
        sync.target = target;
        sync.generation++;
        sync.isCompared = false;
        sync.isDeclined = false;
        sync.setMissing(sync.segment.bodies());
        sync.unsent.or(sync.unconfirmed);
        touch(sync);
        if (target != null) {
            target.unasked.add(sync);
            if (sync.progress.isOpen()) {
                target.changed.add(sync);
            }
        }
    }

    /** Sets the target of a segment that has no job yet, so that there is nothing to compare. */
    void begin(SegmentSync sync, PeerLink target) {
        sync.target = target;
        sync.isCompared = target != null;
        touch(sync);
    }

    /** The target lacks jobs, which a repair has to bring. */
    void onMissing(SegmentSync sync) {
        touch(sync);
        if (sync.target != null) {
            sync.target.behind.add(sync);
            sync.hurryIfAwaited();
            sync.target.isRepairDue = true;
        }
    }

    /** Merges a head, and returns the copy of this node; null if the segment is finished, or unknown and not {@code isWanted}. */
    SegmentSync merge(PeerLink from, Head head, boolean isWanted) {
        Segment segment = table.get(head.id());
        if (segment == null) {
            return isWanted && !table.finished().contains(head.id()) ? add(from, head) : null;
        }
        SegmentSync sync = of(segment);
        Assignment before = segment.assignment();
        if (table.merge(segment, head)) {
            if (!before.equals(segment.assignment())) {
                onAssigned(sync, before);
            }
            onNews(from, sync);
            isReviewDue |= segment.isFinished();
        }
        return sync;
    }

    private SegmentSync add(PeerLink from, Head head) {
        SegmentSync sync = of(table.obtain(head.id(), head.assignment()));
        table.merge(sync.segment, head);
        onAssigned(sync, head.assignment());
        if (head.assignment().owner().equals(from.node) && head.assignment().names(peers.self())) {
            begin(sync, from);
        }
        return sync;
    }

    private void onAssigned(SegmentSync sync, Assignment before) {
        boolean isOwnerKnown = peers.isMember(sync.segment.assignment().owner());
        disown(sync);
        retarget(sync, null);
        sync.isLeaving = false;
        sync.isFresh = isOwner(sync);
        sync.restingHere = null;
        sync.restingThere = null;
        sync.isRestored &= !isOwnerKnown && !isOwner(sync);
        sync.needsHolder = false;
        sync.lentTo = null;
        sync.ownerExpectedUntilNs = peers.clock().nowNs() + (isOwnerKnown ? 0 : NotePeers.PATIENCE_NS);
        isReviewDue = true;
        if (isOwner(sync) && !before.owner().equals(peers.self())) {
            effects.moved(Move.RECEIVED, peers.name(before.owner()), sync.segment.asJobs(sync.segment.jobs()));
        }
    }

    /** Passes on what another node has added to a copy. The source is null if it is the disk. */
    void onNews(PeerLink from, SegmentSync sync) {
        touch(sync);
        if (sync.target != null && !sync.target.equals(from)) {
            onChanged(sync);
        }
        if (sync.isCleared) {
            merged.add(sync);
        }
        isReviewDue |= isOwner(sync);
    }

    /** Tells the store of the changes that a note has brought. */
    void announce() {
        if (!merged.isEmpty()) {
            List<SegmentSync> due = List.copyOf(merged);
            merged.clear();
            due.stream().filter(sync -> sync.isCleared).forEach(sync -> ownership.onMerged(sync.segment));
        }
    }

    /** Takes a digest from a question or an answer, and returns the copy of this node as {@link #merge} does. */
    SegmentSync onDigest(PeerLink from, SegmentDigest stated, boolean isAnswer) {
        Digest digest = SegmentCodec.decode(stated);
        Head head = digest.head();
        // The ends of a segment that its admitting process could not close are remembered like a finished segment.
        SegmentSync sync = merge(from, head, head.assignment().names(peers.self()) || !head.hasOpenJobs());
        if (sync == null) {
            return null;
        }
        Segment segment = sync.segment;
        BitSet missing = segment.missingFrom(digest);
        boolean isAhead = segment.isAheadOf(head);
        if (sync.isFresh && !stated.getResting().isEmpty() && head.assignment().equals(segment.assignment())) {
            sync.restingThere = BitSet.valueOf(stated.getResting().asReadOnlyByteBuffer());
        }
        sync.reports.put(
                from.node,
                new SegmentSync.Report(
                        // Only a report under the present assignment counts, and this one is shared.
                        head.assignment().equals(segment.assignment()) ? segment.assignment() : Assignment.UNKNOWN,
                        digest.isRead() ? missing.cardinality() : 0,
                        !digest.isRead() || segment.lacksAnyOf(digest),
                        digest.isOnDisk(),
                        isAnswer && digest.isRead() && segment.isRead() && missing.isEmpty() && !isAhead,
                        stated.getLacksRoom()));
        review(sync);
        if (sync.isCleared && !head.assignment().owner().equals(peers.self())) {
            // The other node may have granted jobs too.
            merged.add(sync);
        }
        // An answer waits for a commit, so the merges that its sender has sent meanwhile overtake it.
        boolean isOvertaken = isAnswer
                && sync.isCompared
                && digest.isRead()
                && segment.assignment().replica().equals(Optional.of(peers.self()));
        if (from.equals(sync.target) && !isOvertaken && head.assignment().equals(segment.assignment())) {
            sync.isCompared = digest.isRead() && segment.isRead();
            sync.restingHere = sync.isInTransit ? null : sync.restingHere;
            sync.isInTransit = false;
            sync.isTargetOnDisk = digest.isOnDisk();
            missing.andNot(sync.unconfirmed);
            sync.setMissing(missing);
            onMissing(sync);
            if (isAhead) {
                onChanged(sync);
            }
        }
        return sync;
    }
}
