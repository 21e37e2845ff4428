package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps each segment assigned to a running owner and a replica. A kill, a drain, a restart and a partition all come down to the same steps: a
 * node raises the epoch, compares its copy with the other servers, and sends its replica what that lacks. Does no I/O. Not thread-safe.
 */
final class Assignments {
    private static final int MAX_NAMES = 64;
    private static final int LOST_BYTES = 160;

    private final NotePeers peers;
    private final NodeId self;
    private final SegmentTable table;
    private final JobDisk disk;
    private final JobEffects effects;
    private final Freezes freezes;
    private final Syncs syncs;
    private final PeerLinks links;
    private final Servers servers;
    private final ReplicaChoice choice;
    private final OpenSegments admitting;

    /** The segments that this node has begun to own, until the servers in reach have answered. */
    private final Set<SegmentSync> clearing = new LinkedHashSet<>();

    /** The names of the last members that were removed. */
    private final Map<NodeId, String> names = new BoundedMap<>(MAX_NAMES);

    /** By the name of a group, the node that has to own its ordered jobs; empty if none is known. */
    private Function<String, Optional<NodeId>> holders = name -> Optional.empty();

    /** The members that were removed although they may still run, with the time of that. However many there are, each may have taken jobs over. */
    private final Map<NodeId, Long> lostNs = new LinkedHashMap<>();

    /** Gets the name of the group of each segment with ids that has another replica now. */
    private Consumer<String> onIdsMoved = name -> {};

    /** What the last review has found of the things on which all assignments depend. */
    private List<Object> conditions = List.of();

    private DrainPhase phase = DrainPhase.PUBLISHES;
    private boolean isBusy;

    Assignments(ReplicationParts parts, ReplicaChoice choice, OpenSegments admitting) {
        peers = parts.peers();
        self = peers.self();
        table = parts.table();
        disk = parts.disk();
        effects = parts.effects();
        freezes = parts.freezes();
        syncs = parts.syncs();
        links = parts.links();
        servers = parts.servers();
        this.choice = choice;
        this.admitting = admitting;
    }

    void setHolders(Function<String, Optional<NodeId>> holderOfName) {
        holders = holderOfName;
    }

    void onIdsMoved(Consumer<String> action) {
        onIdsMoved = action;
    }

    /** Returns whether the drain has reached a new phase. */
    boolean setPhase(DrainPhase reached) {
        boolean isNew = reached != phase;
        phase = reached;
        return isNew;
    }

    /** A member is about to be removed. */
    void onDown(NodeId member) {
        names.put(member, peers.name(member));
        long nowNs = peers.clock().nowNs();
        if (!peers.isDraining(member)) {
            lostNs.put(member, nowNs);
        }
        Iterator<Long> oldest = lostNs.values().iterator();
        while (oldest.hasNext() && nowNs - oldest.next() > SegmentTable.REMEMBERED_ON_DISK_NS) {
            oldest.remove();
        }
    }

    /** A member was added. Returns whether it had been removed before. */
    boolean onUp(NodeId node) {
        return lostNs.remove(node) != null || names.containsKey(node);
    }

    long bytes() {
        return (long) LOST_BYTES * lostNs.size();
    }

    /** Whether the last review has left steps that only time or a later review brings about. */
    boolean isBusy() {
        return isBusy || !clearing.isEmpty();
    }

    /** Takes the next step for each segment that may need one. With {@code polls}, it also repeats the questions whose answers may have changed. */
    void review(boolean polls) {
        choice.begin(phase);
        List<Object> present = syncs.all().isEmpty() ? List.of() : choice.conditions();
        if (!present.equals(conditions)) {
            conditions = present;
            syncs.reviews.onAllDue();
        }
        Set<SegmentSync> chosen =
                syncs.reviews.next(syncs.all(), polls, peers.clock().nowNs());
        isBusy = !syncs.reviews.isWhole();
        boolean mayClaimRestored = servers.isCurrent() && !servers.isOutdated() && !links.isComparing();
        Map<String, List<SegmentSync>> orderedByName = new LinkedHashMap<>();
        chosen.forEach(sync -> visit(sync, polls, mayClaimRestored, orderedByName));
        // A holder must not get the later jobs of a key first.
        for (String name : List.copyOf(orderedByName.keySet())) {
            syncs.totals.named(name).stream()
                    .filter(bucket -> bucket.state.isOrdered() && bucket.state.isOwner())
                    .flatMap(bucket -> bucket.segments.stream())
                    .filter(sync -> !chosen.contains(sync))
                    .toList()
                    .forEach(sync -> visit(sync, polls, mayClaimRestored, orderedByName));
        }
        orderedByName.values().forEach(this::handOver);
        clear();
        syncs.totals.update();
    }

    private void visit(
            SegmentSync sync, boolean polls, boolean mayClaimRestored, Map<String, List<SegmentSync>> orderedByName) {
        Segment segment = sync.segment;
        if (segment.isFinished() && !sync.progress.isOpen()) {
            syncs.remove(segment);
            table.finish(segment);
            return;
        }
        if (sync.isAdmittedHere && !segment.hasOpenJobs()) {
            admitting.onEmptied(segment);
        }
        if (!syncs.isOwner(sync) && isOrphaned(sync)) {
            isBusy |= !(sync.isRestored && servers.isOutdated());
            if (segment.isRead()
                    && (mayClaimRestored || !sync.isRestored)
                    && sync.ownerExpectedUntilNs - peers.clock().nowNs() <= 0) {
                claim(sync);
            }
        }
        if (!syncs.isOwner(sync)) {
            follow(sync, polls);
        } else if (segment.hasOpenJobs() || sync.progress.isOpen()) {
            keep(sync, polls);
            if (sync.heir != null && segment.isOrdered()) {
                orderedByName
                        .computeIfAbsent(SharedFilter.nameOf(segment.group()), name -> new ArrayList<>())
                        .add(sync);
            } else if (sync.heir != null) {
                handOver(List.of(sync));
            }
        } else if (choice.mustLeave()) {
            admitting.close(segment);
        }
        sync.isSettled = isSettled(sync);
        syncs.reviews.onVisited(sync);
        syncs.totals.onChanged(sync);
    }

    /** Whether a segment needs no further step until it changes, or the {@link #conditions} do. */
    private boolean isSettled(SegmentSync sync) {
        Segment segment = sync.segment;
        if (sync.progress.isOpen() || sync.isInTransit || !segment.isRead() || peers.isDraining(peers.self())) {
            return false;
        }
        if (!segment.hasOpenJobs()) {
            return true;
        }
        if (!syncs.isOwner(sync)) {
            return segment.assignment().names(self)
                    ? peers.isMember(segment.assignment().owner()) && sync.isComplete()
                    : !segment.hasJobs() && !(sync.mayHaveLostAll() && isOrphaned(sync));
        }
        return sync.isCleared
                && sync.heir == null
                && segment.missingJobs() == 0
                && (sync.target == null || sync.isComplete())
                && !choice.mayPassOn(sync)
                && !(followsHolder(sync)
                        && holderOf(segment)
                                .filter(holder -> !holder.equals(self))
                                .isPresent());
    }

    private static boolean followsHolder(SegmentSync sync) {
        return sync.segment.isOrdered() || sync.needsHolder;
    }

    private Optional<NodeId> holderOf(Segment segment) {
        return holders.apply(SharedFilter.nameOf(segment.group()));
    }

    /** A draining node will not be there when a silent member counts as dead. */
    private boolean isGone(NodeId node) {
        if (!peers.isMember(node) || !peers.isDraining(self)) {
            return !peers.isMember(node);
        }
        boolean isLate = phase.compareTo(DrainPhase.TAKEOVER) >= 0;
        return peers.isReachable(node)
                ? isLate && links.peek(node).silentNs() >= NotePeers.PATIENCE_NS
                : isLate || peers.isRefused(node);
    }

    /** Whether this node is the next that could own a segment. A replica also takes over jobs that it lacks, so that others know of them. */
    private boolean isOrphaned(SegmentSync sync) {
        Segment segment = sync.segment;
        Assignment assignment = segment.assignment();
        if (!segment.hasOpenJobs() || !isGone(assignment.owner())) {
            return false;
        }
        return assignment.names(self)
                || sync.mayHaveLostAll()
                || ((segment.hasJobs() || !segment.isRead())
                        && assignment
                                .replica()
                                .map(replica -> isGone(replica) || comesTooLate(replica, sync))
                                .orElse(true));
    }

    /** Whether this node drains with jobs that the replica lacks, and could fetch only after its own takeover. */
    private boolean comesTooLate(NodeId replica, SegmentSync sync) {
        SegmentSync.Report report = sync.reports.get(replica);
        return peers.isDraining(self) && !disk.isOn() && report != null && report.lacking() > 0;
    }

    private void claim(SegmentSync sync) {
        NodeId former = sync.segment.assignment().owner();
        if (!sync.isRestored || names.containsKey(former)) {
            effects.moved(
                    Move.TAKEN_OVER,
                    names.getOrDefault(former, peers.name(former)),
                    sync.segment.asJobs(sync.segment.jobs()));
        }
        sync.isRestored = false;
        sync.isInTransit = false;
        sync.restingHere = null;
        assign(sync, self, null);
    }

    private void assign(SegmentSync sync, NodeId owner, NodeId replica) {
        // The former replica deletes its jobs only after it has learned that it is replaced.
        sync.segment.assignment().replica().map(links::to).ifPresent(former -> former.unasked.add(sync));
        table.assign(sync.segment, sync.segment.assignment().next(owner, Optional.ofNullable(replica)));
        if (replica != null || !owner.equals(self)) {
            servers.onReplica();
        }
        if (sync.target != null && sync.isCompared) {
            // The former target may be the best choice again later.
            int lacking = sync.missing().cardinality();
            sync.reports.put(
                    sync.target.node,
                    new SegmentSync.Report(Assignment.UNKNOWN, lacking, false, sync.isTargetOnDisk, false, false));
        }
        NodeId target = owner.equals(self) ? replica : owner;
        syncs.retarget(sync, target == null ? null : links.to(target));
        if (owner.equals(self) && sync.segment.mayHaveIds()) {
            sync.lentTo = null;
            onIdsMoved.accept(SharedFilter.nameOf(sync.segment.group()));
        }
    }

    /** The steps of an owner. */
    private void keep(SegmentSync sync, boolean polls) {
        Segment segment = sync.segment;
        PeerLink heir = heirOf(sync);
        sync.heir = heir == null ? null : heir.node;
        sync.isLeaving &= heir != null && heir.equals(sync.target) && hasSentAll(sync);
        PeerLink replica = heir == null ? choice.replicaOf(sync) : heir;
        if (!segment.assignment().replica().equals(Optional.ofNullable(replica).map(link -> link.node))) {
            assign(sync, self, replica == null ? null : replica.node);
        } else if (!Objects.equals(sync.target, replica)) {
            syncs.retarget(sync, replica);
        }
        if (!sync.isCleared && !sync.isLeaving && clearing.add(sync)) {
            sync.completeNs = peers.clock().nowNs();
            links.witnesses().forEach(link -> link.unasked.add(sync));
        }
        if (segment.missingJobs() == 0) {
            sync.completeNs = peers.clock().nowNs();
        } else if (polls) {
            sync.reports.forEach((node, report) -> ask(report.hasMore() ? node : self, sync));
        }
        if (polls && replica != null && !sync.isCompared) {
            ask(replica.node, sync);
        }
    }

    /** Null if this node stays the owner for now. */
    private PeerLink heirOf(SegmentSync sync) {
        Segment segment = sync.segment;
        boolean isLastAttempt = phase == DrainPhase.LAST_ATTEMPT;
        if (!segment.hasOpenJobs() || !(sync.isCleared || sync.isLeaving || isLastAttempt)) {
            return null;
        }
        if (followsHolder(sync) && !isLastAttempt) {
            NodeId holder = holderOf(segment).orElse(null);
            if (segment.isOrdered()
                    && (self.equals(holder) || syncs.ownership.isPinned(SharedFilter.nameOf(segment.group())))) {
                return null;
            }
            if (holder != null
                    && links.keepsSegments(holder)
                    && choice.canComplete(links.to(holder), sync)
                    && (links.to(holder).isResponsive() || (peers.canStandBy(holder) && !peers.isDraining(self)))) {
                return closed(sync) ? links.to(holder) : null;
            }
        }
        if (choice.mustLeave()) {
            return closed(sync) ? choice.heirOf(sync) : null;
        }
        PeerLink better = choice.isReplicaBetter(sync) ? sync.target : choice.fullerCopy(sync);
        return better != null && closed(sync) ? better : null;
    }

    /** Ends the admission into a segment, and returns whether its last jobs are confirmed. */
    private boolean closed(SegmentSync sync) {
        admitting.close(sync.segment);
        isBusy = true;
        return sync.unconfirmed.isEmpty();
    }

    /** Jobs that only a failing disk has follow as it yields them. */
    private boolean hasSentAll(SegmentSync sync) {
        return sync.missing().isEmpty() || (disk.isFailing() && sync.missesOnlyRows());
    }

    /** Makes the heirs the owners, once they have all jobs of all the segments. */
    private void handOver(List<SegmentSync> segments) {
        if (!segments.stream().allMatch(sync -> sync.isCompared && hasSentAll(sync))) {
            return;
        }
        boolean isReady = true;
        for (SegmentSync sync : segments) {
            sync.isLeaving = true;
            syncs.disown(sync);
        }
        for (SegmentSync sync : segments) {
            isReady &= syncs.ownership.mayHandOver(sync.segment) || phase == DrainPhase.LAST_ATTEMPT;
        }
        for (SegmentSync sync : isReady ? segments : List.<SegmentSync>of()) {
            NodeId heir = sync.heir;
            effects.moved(Move.HANDED_OVER, peers.name(heir), sync.segment.asJobs(sync.segment.jobs()));
            // A lower rank has no other replica, so this node follows the ends as long as it runs.
            boolean leaves = choice.mustLeave() && !peers.placement().isBelow(heir);
            assign(sync, heir, leaves || disk.isFailing() || !links.isEnabled() ? null : self);
            sync.heir = null;
            sync.isLeaving = false;
            sync.isInTransit = true;
        }
    }

    /** The steps of any other node: it sends the owner what that lacks, and deletes its jobs when two other nodes have them. */
    private void follow(SegmentSync sync, boolean polls) {
        Segment segment = sync.segment;
        Assignment assignment = segment.assignment();
        sync.heir = null;
        boolean hasPart = segment.hasJobs()
                || !segment.isRead()
                || sync.progress.isOpen()
                || sync.isInTransit
                || assignment.names(self);
        PeerLink owner = hasPart ? links.to(assignment.owner()) : null;
        if (!Objects.equals(owner, sync.target)) {
            syncs.retarget(sync, owner);
        }
        if (!segment.hasJobs() || !segment.isRead()) {
            return;
        }
        if (sync.mayRelease(self) && !sync.progress.isOpen() && !syncs.ownership.isInUse(segment)) {
            table.release(segment);
            sync.reports.clear();
        } else if (polls && (!assignment.names(self) || !sync.isCompared || peers.isDraining(self))) {
            ask(assignment.owner(), sync);
            assignment.replica().ifPresent(replica -> ask(replica, sync));
        }
    }

    private void ask(NodeId node, SegmentSync sync) {
        PeerLink link = links.to(node);
        if (link != null && link.silentNs() < Freezes.THAW_NS) {
            link.polled.add(sync);
        }
    }

    /** Lets the store grant the jobs of the new segments. After a freeze, the members need a moment to meet this node again. */
    private void clear() {
        if (clearing.isEmpty() || links.isComparing() || freezes.isThawing()) {
            return;
        }
        List<SegmentSync> cleared = List.copyOf(clearing);
        clearing.clear();
        for (SegmentSync sync : cleared) {
            if (syncs.isOwner(sync) && !sync.isCleared && !sync.segment.isFinished()) {
                syncs.clear(sync);
                syncs.onMissing(sync);
            }
        }
        syncs.isReviewDue = true;
    }
}
