package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Where the jobs are that this node has copies of, for operators, the keys and the drain. Does no I/O. Not thread-safe. */
public final class Whereabouts {
    /** The ordered segments under one name that this node knows. */
    public static final class Ordered {
        private final List<SegmentSync> owned = new ArrayList<>();
        private final Set<NodeId> owners = new LinkedHashSet<>();
        private boolean isMoving;
        private boolean isUnread;
        private boolean awaitsJobs;
        private long lastNumber;

        /** Whether this node owns some, is about to, or is handing some over. */
        public boolean areHere() {
            return isMoving || !owned.isEmpty();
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

        /** The other nodes that own some. */
        public Set<NodeId> owners() {
            return owners;
        }
    }

    /** As long as a sender repeats a submission. */
    public static final long RECENT_LOSS_NS = 20_000_000_000L;

    private static final Ordered NONE = new Ordered();

    private final NotePeers peers;
    private final JobDisk disk;
    private final Syncs syncs;
    private final PeerLinks links;
    private final Servers servers;
    private final ReplicaChoice choice;
    private final Supplier<JobRules> rules;
    private final Set<String> moving = new HashSet<>();

    /** By group, the other nodes that own jobs of which this node has copies. */
    private final Map<String, Set<NodeId>> ownersByGroup = new HashMap<>();

    private final Map<String, Ordered> orderedByName = new LinkedHashMap<>();
    private boolean areJobsMissing;
    private boolean isStale;

    Whereabouts(ReplicationParts parts, ReplicaChoice choice, Supplier<JobRules> rules) {
        peers = parts.peers();
        disk = parts.disk();
        syncs = parts.syncs();
        links = parts.links();
        servers = parts.servers();
        this.choice = choice;
        this.rules = rules;
    }

    void onReviewed() {
        isStale = true;
    }

    private void update() {
        if (!isStale && !syncs.isReviewDue) {
            return;
        }
        isStale = false;
        moving.clear();
        ownersByGroup.clear();
        orderedByName.clear();
        areJobsMissing = false;
        syncs.all().stream()
                .filter(sync -> !(sync.isRestored && servers.isOutdated()))
                .forEach(this::add);
    }

    private void add(SegmentSync sync) {
        Segment segment = sync.segment;
        Assignment assignment = segment.assignment();
        boolean isOwner = syncs.isOwner(sync);
        boolean hasPart = segment.hasJobs() || !segment.isRead() || assignment.names(peers.self());
        boolean isOpen = segment.hasOpenJobs() || !segment.isRead();
        boolean isMoving = isOpen
                && (isOwner ? !sync.isCleared : sync.isInTransit || (hasPart && !peers.isMember(assignment.owner())));
        boolean lacksJobs = isOwner && segment.missingJobs() > 0;
        areJobsMissing |= lacksJobs;
        if (isMoving) {
            moving.add(segment.group());
        } else if (!isOwner && hasPart && peers.isMember(assignment.owner())) {
            ownersByGroup
                    .computeIfAbsent(segment.group(), first -> new HashSet<>())
                    .add(assignment.owner());
        }
        if (segment.isOrdered() && hasPart && (isOpen || sync.isCleared)) {
            Ordered ordered =
                    orderedByName.computeIfAbsent(SharedFilter.nameOf(segment.group()), name -> new Ordered());
            ordered.isMoving |= isMoving;
            ordered.isUnread |= isMoving && !segment.isRead();
            ordered.awaitsJobs |= lacksJobs && expectsJobs(sync);
            ordered.lastNumber = Math.max(ordered.lastNumber, segment.index().lastOrder());
            if (isOwner && segment.hasOpenJobs()) {
                ordered.owned.add(sync);
            } else if (!isOwner && peers.isMember(assignment.owner())) {
                ordered.owners.add(assignment.owner());
            }
        }
    }

    /** Whether the missing jobs of a segment are on their way, or on a disk that may return. */
    private boolean expectsJobs(SegmentSync sync) {
        return peers.clock().nowNs() - sync.completeNs < rules.get().keys().holderWaitNs()
                && (servers.mayReturn()
                        || (sync.target != null && !sync.isCompared)
                        || sync.reports.values().stream().anyMatch(SegmentSync.Report::hasMore));
    }

    /** Whether jobs of a group are about to come to this node, or are on their way from it. */
    public boolean isMoving(String group) {
        update();
        return moving.contains(group)
                || !ownersByGroup.getOrDefault(group, Set.of()).stream().allMatch(peers::isReachable);
    }

    /** Whether this node has lately found that jobs of a group are neither on its disk nor with a server in reach. */
    public boolean hasLost(String group) {
        return servers.isRestart()
                && syncs.all().stream()
                        .anyMatch(sync ->
                                (sync.isRestored || sync.segment.assignment().names(peers.self()))
                                        && sync.segment.group().equals(group)
                                        && sync.segment.missingJobs() > 0
                                        && peers.clock().nowNs() - sync.completeNs < RECENT_LOSS_NS
                                        && sync.reports.values().stream().noneMatch(SegmentSync.Report::hasMore));
    }

    public Ordered ordered(String name) {
        update();
        return orderedByName.getOrDefault(name, NONE);
    }

    /** The names of the groups with ordered segments. */
    public List<String> orderedNames() {
        update();
        return List.copyOf(orderedByName.keySet());
    }

    /** Of some nodes, the one that needs the least to hold the keys under a name. */
    public Optional<NodeId> bestHolder(String name, List<NodeId> candidates) {
        return choice.bestFor(ordered(name).owned, candidates);
    }

    /** The names of the servers that are away, and may have jobs that no running node counts. */
    public List<String> away() {
        update();
        // Without replicas, no other node knows of the jobs of a server.
        return servers.away(areJobsMissing || !links.isEnabled());
    }

    /** By group, the number of the owned jobs that no other running node is known to have. */
    public Map<String, Long> singleCopies() {
        Map<String, Long> byGroup = new HashMap<>();
        for (SegmentSync sync : syncs.all()) {
            long jobs = syncs.isOwner(sync) ? singleCopies(sync) : 0;
            if (jobs > 0) {
                byGroup.merge(sync.segment.group(), jobs, Long::sum);
            }
        }
        return byGroup;
    }

    private long singleCopies(SegmentSync sync) {
        return sync.target != null && peers.canStandBy(sync.target.node)
                ? sync.missing().cardinality()
                : sync.segment.jobs();
    }

    /** The number of the stored jobs that no node has owned since the start of this one. */
    long unownedJobs() {
        return syncs.all().stream()
                .filter(sync -> sync.isRestored)
                .mapToLong(sync -> sync.segment.jobs())
                .sum();
    }

    /** The size of the owned jobs that their replicas lack. */
    long unreplicatedBytes() {
        return syncs.all().stream()
                .filter(syncs::isOwner)
                .mapToLong(sync -> singleCopies(sync) * sync.segment.jobBytes())
                .sum();
    }

    /** The number of jobs that would end with this node or stay on its disk alone, as far as it knows. */
    public long onlyHere() {
        return syncs.all().stream()
                .filter(sync -> syncs.isOwner(sync)
                        || (sync.isInTransit
                                && !peers.isReachable(sync.segment.assignment().owner())))
                .mapToLong(this::singleCopies)
                .sum();
    }

    /** The number of jobs that this node owns, or has yet to pass on for a retirement. */
    public long remaining() {
        return syncs.all().stream()
                .filter(sync -> syncs.isOwner(sync) || (peers.isRetiring() && !isHandedOver(sync, true)))
                .mapToLong(sync -> sync.segment.jobs())
                .sum();
    }

    /** Whether this draining node has passed on all that other nodes can take. */
    public boolean isHandedOver() {
        long bytes = syncs.all().stream().mapToLong(SegmentSync::bytes).sum();
        // The owners wait for a disk with a large backlog to return, instead of copying that.
        boolean needsSuccessor = !disk.isOn()
                || disk.isFailing()
                || peers.isRetiring()
                || bytes <= rules.get().backlogBytes();
        return syncs.all().stream().allMatch(sync -> isHandedOver(sync, needsSuccessor))
                && links.all().stream().noneMatch(link -> link.areEndsDue && link.answers());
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
