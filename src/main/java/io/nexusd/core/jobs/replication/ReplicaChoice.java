package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Chooses the replica of an owned segment, and the node that is to own it next. Does no I/O. Not thread-safe. */
final class ReplicaChoice {
    /** Each heir that is no neighbour needs a link. */
    private static final int MAX_HEIRS = 8;

    /** An owner that has room gets its missing jobs within this time. */
    private static final long REPAIR_NS = 2_000_000_000L;

    /** What can be sent in half the time of a handover. */
    private static final long QUICK_BYTES = 16L * 1024 * 1024;

    private final NotePeers peers;
    private final JobDisk disk;
    private final PeerLinks links;
    private final Syncs syncs;
    private final Repairs repairs;
    private final Supplier<JobRules> rules;

    /** The memory that this node has left for the jobs of other nodes. */
    private final LongSupplier roomBytes;

    /** The nodes that can take over from this node; null until they are needed in the present review. */
    private List<PeerLink> heirs;

    /** The server that gets the heads while none has room, and whether the present review has looked for one. */
    private Optional<PeerLink> fallback = Optional.empty();

    private boolean hasFallback;

    /** The size of the jobs that each heir has yet to get, as far as the present review has come. */
    private final Map<PeerLink, Long> plannedBytes = new HashMap<>();

    /** The size of the jobs that stay with this node, if it has no disk. */
    private long ownedBytes;

    private DrainPhase phase = DrainPhase.PUBLISHES;

    ReplicaChoice(ReplicationParts parts, Repairs repairs, Supplier<JobRules> rules, LongSupplier roomBytes) {
        peers = parts.peers();
        disk = parts.disk();
        links = parts.links();
        syncs = parts.syncs();
        this.rules = rules;
        this.repairs = repairs;
        this.roomBytes = roomBytes;
    }

    /** Forgets what was found of the members. */
    void begin(DrainPhase present) {
        phase = present;
        heirs = null;
        plannedBytes.clear();
        ownedBytes = disk.isOn() ? 0 : syncs.ownedBytes();
        hasFallback = false;
        links.reconsider();
    }

    /** All that the choices depend on, besides the segment. The list is only compared with an earlier one. */
    List<Object> conditions() {
        List<Object> all = new ArrayList<>(
                List.of(Optional.ofNullable(links.partner()), phase, mustLeave(), disk.isFailing(), isCrowded()));
        for (PeerLink link : links.all()) {
            if (links.isServer(link.node)) {
                Collections.addAll(
                        all, link, link.isFit(), link.hasRoom(), link.hasDiskRoom(), peers.isDraining(link.node));
            }
        }
        return all;
    }

    private boolean isCrowded() {
        return ownedBytes > rules.get().backlogBytes() / 2;
    }

    /** Whether this node looks for another owner of a segment. */
    boolean mayPassOn(SegmentSync sync) {
        return mustLeave() || (isCrowded() && !sync.isAdmittedHere && sync.target != null);
    }

    /** The replica for a segment that stays with this node; null for none. */
    PeerLink replicaOf(SegmentSync sync) {
        if (!links.isEnabled()) {
            return null;
        }
        PeerLink partner = links.partner();
        PeerLink current = sync.segment
                .assignment()
                .replica()
                .filter(links::isServer)
                .map(links::to)
                .orElse(null);
        // New jobs go where their ids and marks go.
        if (partner != null && !sync.unconfirmed.isEmpty()) {
            return partner;
        }
        // A short silence is no reason to copy jobs for which nobody waits, unless they would gain a disk.
        boolean maySettle =
                !sync.progress.isOpen() && (sync.isTargetOnDisk || partner == null || !partner.hasDiskRoom());
        if (current != null && !peers.isDraining(current.node) && (current.isFit() ? !sync.isCompared : maySettle)) {
            return current;
        }
        Stream<PeerLink> known =
                sync.reports.keySet().stream().filter(links::isServer).map(links::to);
        return Stream.concat(Stream.of(current, partner), known)
                .filter(link -> link != null && (link.isFit() || link.equals(partner)) && canComplete(link, sync))
                .min(preference(sync))
                .or(() -> Optional.ofNullable(current).filter(link -> link.isFit() && repairs.takesPart(link, sync)))
                .or(() -> roomiest().filter(link -> repairs.takesPart(link, sync)))
                .or(() -> Optional.ofNullable(current).filter(link -> peers.canStandBy(link.node)))
                .or(this::fallback)
                .orElse(current);
    }

    /** Where no server has room for a whole segment, some of its jobs can still get a second copy. */
    private Optional<PeerLink> roomiest() {
        return links.all().stream()
                .filter(link -> links.isServer(link.node) && link.isFit())
                .max(Comparator.comparingLong(PeerLink::roomBytes));
    }

    private Optional<PeerLink> fallback() {
        fallback = hasFallback ? fallback : links.best(PeerLink::answers);
        hasFallback = true;
        return fallback;
    }

    /** A disk first, then another failure domain, then the node that needs the least, and among equals the first. */
    private Comparator<PeerLink> preference(SegmentSync sync) {
        return Comparator.<PeerLink, Boolean>comparing(link -> !isOnDisk(link, sync))
                .thenComparingInt(link -> -peers.distance(link.node))
                .thenComparingInt(link -> lacking(link, sync));
    }

    private boolean isOnDisk(PeerLink link, SegmentSync sync) {
        SegmentSync.Report report = sync.reports.get(link.node);
        boolean hasRows = link.equals(sync.target)
                ? sync.isTargetOnDisk && peers.placement().hasDisk(link.node)
                : report != null && report.isOnDisk();
        return link.hasDiskRoom() || (hasRows && lacking(link, sync) == 0);
    }

    /** Whether a node has all jobs of a segment, or can be expected to take the others. */
    boolean canComplete(PeerLink link, SegmentSync sync) {
        return lacking(link, sync) == 0 || repairs.takes(link, sync.segment);
    }

    static int lacking(PeerLink link, SegmentSync sync) {
        if (link.equals(sync.target) && sync.isCompared) {
            return sync.missing().cardinality();
        }
        SegmentSync.Report report = sync.reports.get(link.node);
        return Math.min(sync.segment.jobs(), report == null ? Segment.JOBS : report.lacking());
    }

    /** Whether this node is to pass on all its segments. */
    boolean mustLeave() {
        return peers.isDraining(peers.self()) || peers.placement().isOutranked();
    }

    /** The node that is to own a segment of this node that {@link #mustLeave}; null if none can. The heirs get their jobs side by side. */
    PeerLink heirOf(SegmentSync sync) {
        PeerLink target = sync.target;
        // The replica has the room for the jobs in any case.
        boolean isReplicaFit = target != null
                && target.isResponsive()
                && lacking(target, sync) == 0
                && (peers.isDraining(peers.self())
                        ? !peers.placement().isBelow(target.node)
                        : peers.placement().isAbove(target.node));
        boolean stays = target != null
                && heirs().contains(target)
                && (sync.isRepairing || (target.node.equals(sync.heir) && canComplete(target, sync)));
        PeerLink heir = stays
                ? target
                : Stream.concat(
                                Stream.ofNullable(target).filter(link -> isReplicaFit || heirs().contains(link)),
                                heirs().stream())
                        .filter(link -> canComplete(link, sync))
                        .min(Comparator.<PeerLink, Boolean>comparing(link -> !isOnDisk(link, sync))
                                .thenComparingInt(link -> lacking(link, sync))
                                .thenComparingLong(link -> plannedBytes.getOrDefault(link, 0L)))
                        .orElse(null);
        if (heir != null) {
            plannedBytes.merge(heir, lacking(heir, sync) * sync.segment.jobBytes(), Long::sum);
        }
        return heir;
    }

    /**
     * Whether the replica is to own a segment instead of this node. It has all jobs already, and is the better owner if the disk of this node
     * fails, or if this node has no disk and has inherited so much that it would refuse its own publishers.
     */
    boolean isReplicaBetter(SegmentSync sync) {
        PeerLink replica = sync.target;
        if (replica == null
                || sync.segment.isOrdered()
                || !sync.isCompared
                || !sync.missing().isEmpty()
                || !replica.isFit()) {
            return false;
        }
        if (disk.isOn()) {
            return disk.isFailing() && replica.hasDiskRoom();
        }
        long bytes = sync.bytes();
        boolean evensOut = sync.heir == null
                && !sync.isAdmittedHere
                && isCrowded()
                && sync.segment.missingJobs() == 0
                && ownedBytes - bytes > replica.ownedBytes + bytes / 2
                && !peers.placement().isBelow(replica.node);
        if (evensOut) {
            ownedBytes -= bytes;
            replica.ownedBytes += bytes;
        }
        return evensOut || replica.node.equals(sync.heir);
    }

    /** A server with all jobs of a segment for which this node has found no room, or else one with that room; null for none. */
    PeerLink fullerCopy(SegmentSync sync) {
        Segment segment = sync.segment;
        if (segment.isOrdered() || segment.missingJobs() == 0 || peers.clock().nowNs() - sync.completeNs < REPAIR_NS) {
            return null;
        }
        return sync.reports.entrySet().stream()
                .filter(report ->
                        report.getValue().hasMore() && report.getValue().lacking() == 0)
                .map(Map.Entry::getKey)
                .filter(node -> links.isServer(node) && links.peek(node).isFit())
                .min(Comparator.naturalOrder())
                .map(links::to)
                .or(() -> isFull() ? links.best(ReplicaChoice::hasRoomForSegment) : Optional.empty())
                .orElse(null);
    }

    private boolean isFull() {
        return !disk.isOn() && roomBytes.getAsLong() < OpenSegments.SEGMENT_BYTES;
    }

    private static boolean hasRoomForSegment(PeerLink link) {
        return link.isFit() && link.hasRoom() && link.roomBytes() >= OpenSegments.SEGMENT_BYTES;
    }

    /** A lower rank keeps no second copy, so it gets jobs only when no equal node has room or may be about to return. */
    private List<PeerLink> heirs() {
        if (heirs == null) {
            boolean staysUp =
                    !repairs.hasOnlyCopies() || (mayWait() && peers.placement().missesEqual());
            Predicate<NodeId> suits = node -> links.keepsSegments(node)
                    && (peers.isDraining(peers.self()) || peers.placement().isAbove(node));
            boolean isLastAttempt = phase == DrainPhase.LAST_ATTEMPT && !disk.isOn();
            List<NodeId> ranked = isLastAttempt
                    ? peers.placement()
                            .heirs(
                                    suits.and(node -> links.peek(node).hasRoom()
                                            && links.peek(node).isResponsive()),
                                    false)
                    : peers.placement().heirs(suits, staysUp);
            List<NodeId> best = ranked.stream()
                    .filter(node -> links.peek(node).isResponsive())
                    .toList();
            heirs = (best.isEmpty() ? peers.placement().heirs(suits, staysUp) : best)
                    .stream().limit(MAX_HEIRS).map(links::to).toList();
        }
        return heirs;
    }

    /** Whether the rest of the drain is long enough for all jobs, even if they begin to move later. */
    private boolean mayWait() {
        return phase.compareTo(ownedBytes <= QUICK_BYTES ? DrainPhase.TAKEOVER : DrainPhase.HANDOVER) < 0;
    }

    /** The node that has the most of some segments, among those that meet a condition. */
    Optional<NodeId> bestFor(List<SegmentSync> segments, List<NodeId> candidates) {
        PeerLink partner = links.partner();
        return candidates.stream()
                .filter(links::keepsSegments)
                .map(links::peek)
                .min(Comparator.<PeerLink>comparingLong(link -> segments.stream()
                                .mapToLong(sync -> lacking(link, sync))
                                .sum())
                        .thenComparing(link -> !link.equals(partner)))
                .map(link -> link.node);
    }
}
