package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.Checklist;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.core.jobs.replication.SegmentTotals.Bucket;
import io.nexusd.core.jobs.replication.SegmentTotals.State;
import io.nexusd.core.jobs.segment.OpenId;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Tracked;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Where the jobs are that this node has copies of, for operators, the keys and the drain. Does no I/O. Not thread-safe. */
public final class Whereabouts {
    /** The ordered segments under one name that this node knows. */
    public static final class Ordered {
        private boolean isOwned;
        private final Set<NodeId> owners = new LinkedHashSet<>();
        private boolean isMoving;
        private boolean isUnread;
        private boolean awaitsJobs;
        private long lastNumber;
        private long bodies;

        /** Whether this node owns some, is about to, or is handing some over. */
        public boolean areHere() {
            return isMoving || isOwned;
        }

        /** Whether this node may yet get jobs that precede those that it has. */
        public boolean areIncomplete() {
            return isMoving || awaitsJobs;
        }

        /** Whether {@link #lastNumber} may be too low. */
        public boolean isUnread() {
            return isUnread;
        }

        public long lastNumber() {
            return lastNumber;
        }

        /** The number that this node has, as their owner or as a replica. */
        public long bodies() {
            return bodies;
        }

        /** The other nodes that own some. */
        public Set<NodeId> owners() {
            return owners;
        }
    }

    /** As long as a sender repeats a submission. */
    public static final long RECENT_LOSS_NS = 20_000_000_000L;

    private static final long LEASE_NS = JobStatus.DEFAULT_LEASE_MS * 1_000_000L;

    private final NotePeers peers;
    private final JobDisk disk;
    private final Syncs syncs;
    private final PeerLinks links;
    private final Servers servers;
    private final ReplicaChoice choice;
    private final Supplier<JobRules> rules;
    private final SegmentTotals totals;
    private final Checklist<SegmentSync> handover;

    Whereabouts(ReplicationParts parts, ReplicaChoice choice, Supplier<JobRules> rules) {
        peers = parts.peers();
        disk = parts.disk();
        syncs = parts.syncs();
        totals = syncs.totals;
        handover = new Checklist<>(syncs::all);
        links = parts.links();
        servers = parts.servers();
        this.choice = choice;
        this.rules = rules;
    }

    /** The jobs of an outdated directory wait for an operator, and nothing waits for them. */
    private boolean counts(Bucket bucket) {
        return !(bucket.state.isRestored() && servers.isOutdated());
    }

    private static boolean hasOutcomes(Bucket bucket) {
        return bucket.state.group().equals(Tracked.OUTCOMES);
    }

    private boolean isMoving(Bucket bucket) {
        State state = bucket.state;
        return counts(bucket)
                && state.isOpen()
                && (state.isOwner()
                        ? !state.isCleared()
                        : state.isInTransit() || (state.hasPart() && !peers.isMember(state.owner())));
    }

    private boolean isOrdered(Bucket bucket) {
        State state = bucket.state;
        return counts(bucket) && state.isOrdered() && state.hasPart() && (state.isOpen() || state.isCleared());
    }

    /** Whether the missing jobs of a segment are on their way, on a disk that may return, or with a worker. Their keys are unknown. */
    private boolean expectsJobs(SegmentSync sync) {
        long missingNs = peers.clock().nowNs() - sync.completeNs;
        return missingNs < rules.get().keys().holderWaitNs()
                && (servers.mayReturn()
                        || (missingNs < LEASE_NS && sync.segment.lacksOfferedJobs())
                        || (sync.target != null && !sync.isCompared)
                        || sync.reports.values().stream().anyMatch(SegmentSync.Report::hasMore));
    }

    /** Whether jobs of a group are about to come to this node, or are on their way from it. */
    public boolean isMoving(String group) {
        return totals.of(group)
                .anyMatch(bucket -> isMoving(bucket)
                        || (counts(bucket)
                                && bucket.state.hasPart()
                                && peers.isMember(bucket.state.owner())
                                && !peers.isReachable(bucket.state.owner())));
    }

    /** The size of the outcomes that this node owns. */
    public long outcomeBytes() {
        return totals.of(Tracked.OUTCOMES)
                .filter(bucket -> bucket.state.isCleared())
                .mapToLong(bucket -> bucket.sum.bytes())
                .sum();
    }

    /** The unfinished segments of a group, whichever node owns them. */
    public List<Segment> segments(String group) {
        return totals.of(group)
                .flatMap(bucket -> bucket.segments.stream())
                .map(sync -> sync.segment)
                .toList();
    }

    /** The segments of a group that this node has claimed and cannot use yet, or is handing over. */
    public List<Segment> unsettled(String group) {
        return totals.of(group)
                .filter(bucket -> isMoving(bucket) && (bucket.state.isOwner() || bucket.state.isInTransit()))
                .flatMap(bucket -> bucket.segments.stream())
                .map(sync -> sync.segment)
                .toList();
    }

    /** Whether jobs with ids under a name are about to come to this node, or are on their way from it. */
    public boolean areIdsMoving(String name) {
        return totals.named(name).stream().anyMatch(bucket -> bucket.state.hasIds() && isMoving(bucket));
    }

    /** Whether the disk has such jobs from an earlier process, of which this node cannot yet tell whether they have ended. */
    public boolean areIdsUnknown(String name) {
        return totals.named(name).stream()
                .anyMatch(bucket -> bucket.state.hasIds() && bucket.state.isRestored() && isMoving(bucket));
    }

    /** Whether this node owns jobs with ids under a name. */
    public boolean ownsIds(String name) {
        return totals.named(name).stream().anyMatch(bucket -> bucket.state.hasIds() && bucket.state.isCleared());
    }

    /** Whether this node has lately found that jobs of a group are neither on its disk nor with a server in reach. */
    public boolean hasLost(String group) {
        return servers.isRestart()
                && totals.of(group)
                        .filter(bucket ->
                                bucket.state.lacksJobs() && (bucket.state.isRestored() || bucket.state.isNamed()))
                        .flatMap(bucket -> bucket.segments.stream())
                        .anyMatch(sync -> peers.clock().nowNs() - sync.completeNs < RECENT_LOSS_NS
                                && sync.reports.values().stream().noneMatch(SegmentSync.Report::hasMore));
    }

    public Ordered ordered(String name) {
        Ordered ordered = new Ordered();
        for (Bucket bucket : totals.named(name)) {
            State state = bucket.state;
            if (isOrdered(bucket)) {
                ordered.isMoving |= isMoving(bucket);
                ordered.isUnread |= isMoving(bucket) && !state.isRead();
                ordered.awaitsJobs |= state.isOwner()
                        && state.lacksJobs()
                        && bucket.segments.stream().anyMatch(this::expectsJobs);
                ordered.bodies += bucket.sum.jobs();
                ordered.lastNumber = Math.max(ordered.lastNumber, bucket.lastOrder);
                if (state.isOwner() && state.hasOpenJobs()) {
                    ordered.isOwned = true;
                } else if (!state.isOwner() && peers.isMember(state.owner())) {
                    ordered.owners.add(state.owner());
                }
            }
        }
        return ordered;
    }

    /** Whether this node owns all ordered jobs under a name of which it knows, and one other node is the replica of them all. */
    public boolean isReplicaOfOrdered(String name, NodeId node) {
        return totals.named(name).stream()
                .filter(bucket -> isOrdered(bucket) && bucket.state.hasOpenJobs())
                .allMatch(bucket ->
                        bucket.state.isOwner() && bucket.state.target().equals(Optional.of(node)));
    }

    /** The names of the groups with ordered segments, or with owned jobs that have ids. */
    public List<String> keyedNames() {
        return totals.all()
                .filter(this::isKeyed)
                .map(bucket -> SharedFilter.nameOf(bucket.state.group()))
                .distinct()
                .toList();
    }

    /** Whether a name is among the {@link #keyedNames}. */
    public boolean isKeyed(String name) {
        return totals.named(name).stream().anyMatch(this::isKeyed);
    }

    private boolean isKeyed(Bucket bucket) {
        return isOrdered(bucket) || (bucket.state.hasIds() && bucket.state.isCleared());
    }

    /** The names under which segments have reached a new state, or have all left one, since the last call. */
    public List<String> takeChangedNames() {
        return totals.takeChangedNames();
    }

    /** Of some nodes, the one that needs the least to hold the keys under a name. */
    public Optional<NodeId> bestHolder(String name, List<NodeId> candidates) {
        return choice.bestFor(
                totals.named(name).stream()
                        .filter(bucket -> bucket.state.isOwner() && bucket.state.hasOpenJobs())
                        .filter(bucket -> bucket.state.isOrdered() || bucket.state.hasIds())
                        .flatMap(bucket -> bucket.segments.stream())
                        .toList(),
                candidates);
    }

    /** Whether a node is being sent ordered jobs under a name that it lacks, and takes them. */
    public boolean isCatchingUp(String name, NodeId node) {
        PeerLink link = links.peek(node);
        return link.isFit()
                && link.hasRoom()
                && link.hasDiskRoom()
                && totals.named(name).stream()
                        .anyMatch(bucket -> bucket.state.isOrdered()
                                && bucket.state.isCleared()
                                && bucket.state.target().equals(Optional.of(node))
                                && bucket.sum.unsentJobs() > 0);
    }

    /** The names of the servers that are away, and may have jobs that no running node counts. */
    public List<String> away() {
        // Without replicas, no other node knows of the jobs of a server.
        return servers.away(!missingJobs().isEmpty() || !links.isEnabled());
    }

    /** By group, the number of the owned jobs that no other running node is known to have. */
    public Map<String, Long> singleCopies() {
        return ownedByGroup(bucket -> singleCopies(bucket.state.target(), bucket.sum));
    }

    /** The sum of these numbers. */
    public long allSingleCopies() {
        return ownedWithoutOutcomes(this::singleCopies);
    }

    /** Whether this node owns any such job. */
    boolean hasSingleCopies() {
        return owned(this::singleCopies) > 0;
    }

    /** Sums a figure of the owned segments, which may depend on their replica. */
    private long owned(ToLongBiFunction<Optional<NodeId>, SegmentTotals.Sum> figure) {
        return totals.ownedByTarget().entrySet().stream()
                .mapToLong(of -> figure.applyAsLong(of.getKey(), of.getValue()))
                .sum();
    }

    private long ownedWithoutOutcomes(ToLongBiFunction<Optional<NodeId>, SegmentTotals.Sum> figure) {
        long outcomes = totals.of(Tracked.OUTCOMES)
                .filter(bucket -> bucket.state.isOwner())
                .mapToLong(bucket -> figure.applyAsLong(bucket.state.target(), bucket.sum))
                .sum();
        return owned(figure) - outcomes;
    }

    private long singleCopies(Optional<NodeId> target, SegmentTotals.Sum owned) {
        return isCopying(target) ? owned.unsentJobs() : owned.jobs();
    }

    private boolean isCopying(Optional<NodeId> target) {
        return target.filter(peers::canStandBy).isPresent();
    }

    /** By group, the number of the open jobs in the segments of this node that it lacks. */
    public Map<String, Long> missingJobs() {
        return ownedByGroup(bucket -> bucket.sum.missingJobs());
    }

    /** Whether this node has all jobs that it is to have, as far as the servers that it has waited for know. */
    boolean isComplete() {
        return servers.isCurrent()
                && !links.isComparing()
                && totals.all()
                        .noneMatch(bucket -> isMoving(bucket) || (bucket.state.isNamed() && bucket.state.lacksJobs()));
    }

    private Map<String, Long> ownedByGroup(ToLongFunction<Bucket> jobs) {
        return totals.all()
                .filter(bucket -> bucket.state.isOwner() && !hasOutcomes(bucket) && jobs.applyAsLong(bucket) > 0)
                .collect(Collectors.groupingBy(bucket -> bucket.state.group(), Collectors.summingLong(jobs)));
    }

    /**
     * Where a second node has the jobs of a group with some message numbers, at worst. The jobs that lack a second copy get it before others,
     * because a publish is asking.
     */
    public Kept secondCopyOf(String group, long firstNumber, long lastNumber) {
        return totals.of(group)
                .flatMap(bucket -> bucket.segments.stream())
                .filter(sync -> sync.segment.hasJobs()
                        && sync.segment.index().firstNumber() <= lastNumber
                        && sync.segment.index().lastNumber() >= firstNumber)
                .map(sync -> secondCopyOf(sync, !sync.missing().isEmpty(), false))
                .min(Comparator.naturalOrder())
                .orElse(Kept.ON_DISK);
    }

    /** The same for one job. If it {@code wasConfirmed}, its owner has committed it. A wait that begins now covers an unconfirmed job. */
    public Kept secondCopyOf(OpenId job, boolean wasConfirmed) {
        SegmentSync sync = syncs.of(job.segment);
        return sync.unconfirmed.get(job.slot)
                ? Kept.ON_DISK
                : secondCopyOf(sync, sync.missing().get(job.slot), wasConfirmed);
    }

    private Kept secondCopyOf(SegmentSync sync, boolean isUnsent, boolean wasConfirmed) {
        NodeId owner = sync.segment.assignment().owner();
        if (!syncs.isOwner(sync)) {
            boolean isOnDisk = wasConfirmed && peers.placement().hasDisk(owner);
            return !peers.isReachable(owner) ? Kept.NOWHERE : isOnDisk ? Kept.ON_DISK : Kept.IN_MEMORY;
        }
        if (sync.target == null || !sync.target.answers() || isUnsent) {
            sync.isAwaited = true;
            if (sync.target != null) {
                sync.hurryIfAwaited();
                sync.target.isRepairDue = true;
            }
            return Kept.NOWHERE;
        }
        return sync.isTargetOnDisk ? Kept.ON_DISK : Kept.IN_MEMORY;
    }

    private long singleCopies(SegmentSync sync) {
        return sync.target != null && peers.canStandBy(sync.target.node)
                ? sync.missing().cardinality()
                : sync.segment.jobs();
    }

    /** The number of the stored jobs that no node has owned since the start of this one. */
    long unownedJobs() {
        return totals.all()
                .filter(bucket -> bucket.state.isRestored() && !hasOutcomes(bucket))
                .mapToLong(bucket -> bucket.sum.jobs())
                .sum();
    }

    /** The size of the owned jobs that their replicas lack. */
    long unreplicatedBytes() {
        return owned((target, sum) -> isCopying(target) ? sum.unsentBytes() : sum.bytes());
    }

    /** The number of jobs that would end with this node or stay on its disk alone, as far as it knows. */
    public long onlyHere() {
        return syncs.all().stream()
                .filter(sync -> syncs.isOwner(sync)
                        || (sync.isInTransit
                                && !peers.isReachable(sync.segment.assignment().owner())))
                .mapToLong(sync -> sync.segment.asJobs(singleCopies(sync)))
                .sum();
    }

    /** The number of jobs that this node owns, or has yet to pass on for a retirement, which needs the outcomes too. */
    public long remaining() {
        if (!peers.isRetiring()) {
            return ownedJobs();
        }
        return syncs.all().stream()
                .filter(sync -> syncs.isOwner(sync) || !isHandedOver(sync, true))
                .mapToLong(sync -> sync.segment.jobs())
                .sum();
    }

    private long ownedJobs() {
        return ownedWithoutOutcomes((_, sum) -> sum.jobs());
    }

    /** Whether this node has only replicas to pass on, which a node that does not retire can leave behind. */
    public boolean hasOnlyReplicas() {
        return !peers.isRetiring() && ownedJobs() == 0;
    }

    /** Whether this draining node has passed on all that other nodes can take. */
    public boolean isHandedOver() {
        // The owners wait for a disk with a large backlog to return, instead of copying that.
        boolean needsSuccessor = !disk.isOn()
                || disk.isFailing()
                || peers.isRetiring()
                || totals.jobBytes() <= rules.get().backlogBytes();
        return links.all().stream().noneMatch(link -> link.areEndsDue && link.answers())
                && handover.all(sync -> sync.isRemoved || isHandedOver(sync, needsSuccessor));
    }

    private boolean isHandedOver(SegmentSync sync, boolean needsSuccessor) {
        Segment segment = sync.segment;
        if (sync.progress.isOpen() || sync.isInTransit || (peers.isRetiring() && !segment.isRead())) {
            return false;
        }
        if (!segment.hasJobs()) {
            return true;
        }
        NodeId owner = segment.assignment().owner();
        SegmentSync.Report report = sync.reports.get(owner);
        boolean isStored = disk.isOn() && !disk.isFailing() && segment.isOnDisk();
        if (syncs.isOwner(sync) || !peers.isReachable(owner) || report == null) {
            return isStored && !peers.isRetiring() && !syncs.isOwner(sync) && !peers.isReachable(owner);
        }
        boolean isReplica = segment.assignment().names(peers.self());
        boolean hasOwnerAll = isReplica ? sync.isComplete() : sync.isAcknowledgedBy(owner);
        boolean hasThirdServer = links.isEnabled()
                && links.best(link -> !link.node.equals(owner) && (!isStored || link.hasDiskRoom()))
                        .isPresent();
        if (peers.isRetiring()) {
            return hasOwnerAll && sync.isAsSafeAt(owner) && !hasThirdServer;
        }
        // A replica in memory ends with this node, so it waits for a server that may yet appear.
        boolean isAwaited = (hasThirdServer && !report.lacksRoom())
                || (!isStored && isReplica && !peers.placement().isSidecar(owner));
        return hasOwnerAll && !(needsSuccessor && isAwaited && !peers.isDraining(owner));
    }

    /** Whether this node has copies for other owners. */
    public boolean hasReplicas() {
        return syncs.all().stream().anyMatch(sync -> sync.segment.hasJobs() && !syncs.isOwner(sync));
    }
}
