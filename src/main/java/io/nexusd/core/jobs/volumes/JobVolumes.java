package io.nexusd.core.jobs.volumes;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.replication.Adoption;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.replication.Takeovers;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillPosition;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.jobs.LoadedRows;
import io.nexusd.proto.jobs.StoredReplicas;
import io.nexusd.proto.jobs.VolumeHello;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connects what keeps each stored job on two volumes. A spilled job is never changed, only removed, and its replica stays with the standby
 * that it first went to. Either volume may run it, and {@link HintLog} tells the other. Does no I/O. Not thread-safe.
 */
public final class JobVolumes implements Replication.Volumes {
    /** A volume that is away for longer than a restart takes counts as lost, and its replicas are made again. */
    private static final long LOST_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long FORGOTTEN_NS = TimeUnit.DAYS.toNanos(30);
    private static final int VOLUME_BYTES = 1024;

    /** From the start of a node until it has adopted the stored replicas of a missing volume. */
    private static final long ADOPTION_NS = 4 * NotePeers.PATIENCE_NS;

    private final NotePeers peers;
    private final JobStore store;
    private final Replication replication;
    private final Takeovers takeovers;
    private final Supplier<JobRules> rules;
    private final ReplicaRows rows;
    private final VolumeTable volumes;
    private final HintLog hints;
    private final HintReader reader;
    private final Backfill backfill;
    private final ServedVolumes served;
    private final FoundReplicas found;
    private final Greetings greetings;
    private List<Volume> lost = List.of();
    private boolean isOn;
    private boolean isReviewDue;

    public JobVolumes(
            JobParts parts, Replication replication, Adoption adoption, Takeovers takeovers, Supplier<JobRules> rules) {
        peers = parts.peers();
        store = parts.store();
        this.replication = replication;
        this.takeovers = takeovers;
        this.rules = rules;
        rows = new ReplicaRows(parts);
        volumes = new VolumeTable(parts);
        backfill = new Backfill(store, volumes, rows);
        hints = new HintLog(parts, volumes, rows, backfill::copyDelayedAfter);
        reader = new HintReader(parts);
        served = new ServedVolumes(parts, rows);
        found = new FoundReplicas(parts, rows, adoption);
        greetings = new Greetings(parts, volumes, found, backfill, replication, takeovers, this::singleCopies);
    }

    /** Takes a row of {@link Table#VOLUMES} or {@link Table#REPLICA_OWNERS}. */
    public void restore(Row row) {
        if (row.table() == Table.VOLUMES) {
            volumes.restore(row);
        } else {
            found.restore(row);
        }
    }

    /** To be called after the last row, with the count of the processes of this directory. */
    public void begin(long generation) {
        isOn = true;
        if (!volumes.begin(generation)) {
            // The replicas of volumes that were in use are outdated. Those of the others may be the only copies.
            for (Volume volume : List.copyOf(volumes.all())) {
                volume.row.setHasReplicas(false).setAhead(false);
                volumes.store(volume);
                if (volume.wasRunning) {
                    volumes.forget(volume);
                }
            }
        }
        rows.listen(hints);
        rows.onTakenOver(found::keepTaken);

        hints.begin();
        backfill.begin();
        peers.members(Capability.VOLUMES).forEach(this::onReset);
    }

    /** This node can be reached from now on. */
    public void onStarted() {
        volumes.onStarted();
    }

    @Override
    public String ownId() {
        return volumes.ownId();
    }

    @Override
    public boolean stores(NodeId member) {
        return isOn
                && peers.has(member, Capability.VOLUMES)
                && peers.placement().hasDisk(member)
                && !peers.placement().isSidecar(member)
                && !peers.placement().isSidecar(peers.self());
    }

    @Override
    public boolean keepsVolume(NodeId member) {
        return volumes.of(member)
                .filter(volume -> !volume.hello.getRetiring() && !volume.hello.getFailing())
                .isPresent();
    }

    @Override
    public Set<NodeId> members() {
        return greetings.members();
    }

    @Override
    public boolean onSending(NodeId standby) {
        Optional<Volume> keeper = volumes.of(standby);
        keeper.filter(volume -> !volume.row.getHasReplicas()).ifPresent(volume -> {
            volume.row.setHasReplicas(true);
            volumes.store(volume);
        });
        return keeper.isPresent();
    }

    @Override
    public void onAnswered(List<Replica.Spilled> jobs, Optional<NodeId> storedAt, boolean wereResent) {
        Optional<Volume> keeper = storedAt.flatMap(volumes::of);
        Map<RunId, List<Long>> moved = new LinkedHashMap<>();
        for (Replica.Spilled job : jobs) {
            if (keeper.isEmpty()) {
                backfill.onNotStored(job.position());
                continue;
            }
            backfill.onStored(job.position(), keeper.get());
            if (wereResent || job.position().equals(SpillPosition.START)) {
                moved.computeIfAbsent(job.run(), run -> new ArrayList<>()).add(job.row());
            }
        }
        moved.forEach((run, numbers) -> hints.onMoved(run, numbers, keeper.orElseThrow()));
    }

    /** A member is new, or notes to or from it may have been lost. */
    public void onReset(NodeId member) {
        if (stores(member)) {
            volumes.of(member).ifPresent(volume -> volume.sentHint = 0);
            greetings.begin(member);
        } else if (isOn && peers.isMember(member) && !peers.placement().statesRank(member)) {
            // It has gone back to a release that runs its jobs without telling their replicas.
            for (Volume volume : volumes.named(peers.name(member))) {
                served.release(volume);
                if (volume.row.getHasReplicas()) {
                    backfill.replace(volume);
                }
                volumes.forget(volume);
            }
        }
    }

    public void onDown(NodeId member) {
        greetings.end(member);
        volumes.of(member).ifPresent(volume -> volumes.onDown(volume, LOST_NS));
        isReviewDue = true;
    }

    /** A member has answered what it has taken from earlier processes of this node. */
    public void onSucceeded(NodeId from, Wire.Succeeded taken) {
        if (taken.getThrough() > 0 || taken.getOwnThrough() > 0 || taken.getInheritedCount() > 0) {
            volumes.of(from).ifPresent(found::addTaker);
        }
    }

    /** Whether a member besides one could store replicas. */
    public boolean hasOtherDisk(NodeId besides) {
        return greetings.hasOtherDisk(besides);
    }

    public void onNote(NodeId from, VolumeNote note) {
        switch (note.getKindCase()) {
            case HELLO -> {
                if (members().contains(from) && !isInUse(note.getHello().getVolume(), from)) {
                    onHello(from, note.getHello());
                }
            }
            case HINTS -> volumes.of(from).ifPresent(volume -> reader.add(volume, note.getHints()));
            case APPLIED -> volumes.of(from).ifPresent(volume -> hints.onApplied(volume, note.getApplied()));
            case LOADED -> volumes.of(from).ifPresent(volume -> onLoaded(note.getLoaded()));
            case KIND_NOT_SET -> {}
        }
    }

    /** Replicas that are served already count as jobs, and stay. */
    private void onLoaded(LoadedRows loaded) {
        Volume owner = volumes.get(loaded.getVolume());
        if (owner != null && !owner.isServed && !owner.isCounting) {
            loaded.getRowsList().forEach(hint -> reader.deleteReplicas(owner, hint));
        }
    }

    /** Whether this node or a member that has started later has the volume that a member names: it has restarted, or its files were copied. */
    private boolean isInUse(String id, NodeId member) {
        Volume known = volumes.get(id);
        return id.equals(ownId())
                || (known != null
                        && known.isPresent()
                        && peers.isReachable(known.node)
                        && startOf(known.node) > startOf(member));
    }

    private long startOf(NodeId member) {
        return peers.identity(member).map(NodeIdentity::startedAtMs).orElse(0L);
    }

    private void onHello(NodeId from, VolumeHello hello) {
        boolean isFirst = volumes.of(from).isEmpty();
        hello.getSightingsList().forEach(volumes::noteTakeover);
        if (isFirst) {
            volumes.compare(hello.getSightingsList());
            hello.getSightingsList().forEach(seen -> seen.getFoundList().forEach(found::yieldTo));
            served.release(volumes.onMet(from, hello.getVolume()));
        }
        Volume volume = volumes.of(from).orElseThrow();
        volume.hello = hello;
        if (isFirst
                && hello.getSightingsList().stream()
                        .anyMatch(seen -> seen.getFoundCount() > 0
                                && volumes.missingAhead().anyMatch(ahead -> ahead.id.equals(seen.getVolume())))) {
            volume.adoptsUntilNs = peers.clock().nowNs() + ADOPTION_NS;
        }
        if (volume.row.getStranded() != hello.getStranding()) {
            volume.row.setStranded(hello.getStranding());
            volumes.store(volume);
        }
        // A greeting is dropped if its sender is no member yet.
        if (isFirst || !hello.getKnowsYou()) {
            onReset(from);
        }
        isReviewDue = true;
    }

    /** Whether this node has just started, and has not met a volume that was in use. Meeting sidecars is enough to join the mesh. */
    public boolean expectsServers() {
        return volumes.awaitsSeveral()
                || volumes.awaitsAdoption()
                || volumes.missing().anyMatch(volumes::mayAppear);
    }

    /** Whether this node has just started, and a server with keys of its own may be about to do so. */
    public boolean mayBeStarting() {
        return volumes.mayBeStarting();
    }

    /** Whether stored jobs may be loaded. Another volume may have run them while this one was away. */
    public boolean mayLoad(RunId run) {

        if (!run.isOwn() || !run.table().isSpill()) {
            return true;
        }
        for (Volume volume : volumes.all()) {
            if (volume.row.getHasReplicas()
                    && !(volume.isMerged() && (volume.wasSeen || volume.isCleared || !volumes.mayAppear(volume)))) {
                return false;
            }
        }
        return !volumes.awaitsSeveral();
    }

    /** Whether a run stays on the disk of this draining node, because running nodes have its replicas, or none can take it. */
    public boolean stays(RunId run) {
        return peers.isDraining(peers.self())
                && !peers.isRetiring()
                && run.table().isSpill()
                && (singleCopies(run) == 0
                        || peers.placement().heirs(any -> true, true).isEmpty());
    }

    /** Whether the rows of a run need another place, because this node is leaving, or their volume is lost and another one can take replicas. */
    public boolean mustMove(RunId run) {
        return peers.isDraining(peers.self())
                ? !stays(run)
                : replication.canStore() && lost.stream().anyMatch(volume -> volume.id.equals(run.volume()));
    }

    /** Whether each volume is in use, or else the running nodes have its spilled jobs or have waited long enough. */
    public boolean isComplete() {
        return volumes.all().stream()
                .allMatch(volume -> volume.isPresent()
                        || (volume.isServed && (!volume.row.getStranded() || volume.row.getGivenUp()))
                        || (!volume.isCleared && !volume.wasRunning && volume.row.getReplaced())
                        || isOverdue(volume));
    }

    private boolean isOverdue(Volume volume) {
        return !volume.isPresent()
                && peers.clock().nowNs() - volume.awaySinceNs
                        >= Math.max(LOST_NS, rules.get().keys().holderWaitNs());
    }

    /** At most this many jobs of a run are on no other running node. */
    public long singleCopies(RunId run) {
        boolean isAnyAway = volumes.all().stream()
                .anyMatch(volume -> volume.row.getHasReplicas()
                        && (!volume.isPresent() || peers.isDraining(volume.node))
                        && !backfill.isReplacing(volume));
        return !run.isOwn() || !run.table().isSpill() || isAnyAway ? store.spilled(run) : backfill.remaining(run);
    }

    /** At most this many spilled jobs are on no other running node. */
    public long singleCopies() {
        return rows.runs().mapToLong(this::singleCopies).sum();
    }

    /** At least this many spilled jobs are on another running node. */
    public long replicated() {
        return rows.runs().mapToLong(store::spilled).sum() - singleCopies();
    }

    /** The names of the nodes that are away, and may have jobs that no running node counts. */
    public List<String> away() {
        return volumes.all().stream()
                .filter(volume -> !volume.isPresent()
                        && (volume.row.getStranded()
                                || (!volume.isCleared && (volume.wasRunning || volume.row.getAhead()))))
                .map(volume -> volume.row.getName())
                .toList();
    }

    /**
     * The processes of the volumes that this node does not wait for. It still waits for a process that it saw end, unless the volume was replaced.
     * If that process left jobs or keys behind, it waits for all processes of the volume.
     */
    public Stream<String> dismissed() {
        return volumes.all().stream()
                .filter(volume -> volume.isCleared && !(volume.wasSeen && volume.row.getStranded()))
                .flatMap(volume -> volume.processes().skip(volume.wasSeen && !volume.row.getReplaced() ? 1 : 0));
    }

    /** Whether a process has left jobs or keys on a volume that is away and was not replaced. */
    public boolean isStranded(String process) {
        return volumes.all().stream()
                .anyMatch(volume -> !volume.isPresent()
                        && volume.row.getStranded()
                        && !volume.row.getReplaced()
                        && volume.hasProcess(process));
    }

    /** Whether the volume of a process was replaced or given up. */
    public boolean isWrittenOff(NodeId process) {
        return volumes.all().stream()
                .anyMatch(volume ->
                        (volume.row.getReplaced() || volume.row.getGivenUp()) && volume.hasProcess(process.value()));
    }

    /** The member that has the volume of an earlier process. */
    public Optional<NodeId> successor(NodeId process) {
        return volumes.all().stream()
                .filter(volume -> volume.isPresent()
                        && volume.row.getEarlierProcessesList().contains(process.value()))
                .map(volume -> volume.node)
                .findAny();
    }

    /** The ended owners whose ids or ordered jobs this node is about to adopt from its disk, or would if it were not draining. */
    public Stream<NodeId> ownersOfKeys() {
        return found.all().stream()
                .filter(replicas -> replicas.getHasKeys() && (isOrphaned(replicas) || isUndecided(replicas)))
                .map(replicas -> new NodeId(replicas.getOwner()));
    }

    /** Whether this node has ids or ordered jobs of an owner on its disk and has not met its volume since. */
    public boolean withholdsKeysOf(NodeId owner) {
        return found.withheldKeys(volumes)
                .anyMatch(replicas -> replicas.getOwner().equals(owner.value()));
    }

    /** An owner that has run since may have finished or deleted these jobs. Unless this node was its standby, it gets the time for a restart. */
    private boolean isDue(StoredReplicas replicas) {
        Volume volume = volumes.get(replicas.getVolume());
        return isOrphaned(replicas)
                && !peers.isDraining(peers.self())
                && (!volume.wasSeen
                        || isLost(volume)
                        || (replicas.getThrough() > 0
                                && takeovers.hasOwnRowsOf(
                                        new NodeId(volume.row.getLast().getProcess()))));
    }

    private boolean isOrphaned(StoredReplicas replicas) {
        Volume volume = volumes.get(replicas.getVolume());
        return volume != null && volume.isCleared;
    }

    /** A node that has started earlier may already go on without their owner. */
    private boolean isUndecided(StoredReplicas replicas) {
        Volume volume = volumes.get(replicas.getVolume());
        return volume != null && !volume.wasSeen && !volume.isCleared && !volume.isAwaited;
    }

    private boolean isObsolete(StoredReplicas replicas) {
        Volume volume = volumes.get(replicas.getVolume());
        return volume == null
                || volume.hello.getReplicated()
                || (volume.isPresent() && found.areInTheWay(replicas, LOST_NS))
                || (volume.adoptedThrough > 0
                        && volume.adoptedThrough >= Takeovers.lastRowOf(replicas)
                        && (replicas.getThrough() > 0 || !volume.isPresent()));
    }

    /** Whether the volumes in reach have all hints, and need nothing of this one if it retires. */
    public boolean isSettled() {
        return hints.areLearned(Long.MAX_VALUE)
                && volumes.all().stream().noneMatch(volume -> volume.isCounting)
                && !(peers.isRetiring()
                        && volumes.all().stream()
                                .anyMatch(volume -> volume.isPresent() && volume.hello.getReliesOnYou()));
    }

    /** Does what the last inputs allow; returns whether work remains that no input may continue. */
    public boolean advance(Predicate<RunId> mayMove) {
        if (!isOn) {
            return false;
        }
        isReviewDue |= greetings.noteTakeovers();
        if (isReviewDue || peers.isDraining(peers.self())) {
            review();
        }
        hints.advance();
        found.advance(this::isDue);
        backfill.advance(this::hasCurrentStandby);
        greetings.advance();
        for (Volume volume : lost) {
            served.absorb(volume, run -> run.table() != Table.ORDERED_JOBS && mayMove.test(run) && mustMove(run));
        }
        return reader.advance();
    }

    /** An open hint could remove a replica that is copied again. */
    private boolean hasCurrentStandby() {
        replication.use();
        return replication.isStored()
                && replication
                        .node()
                        .flatMap(volumes::of)
                        .filter(volume -> volume.confirmedHint >= volume.lastHint && volume.isMerged())
                        .isPresent();
    }

    private void review() {
        isReviewDue = false;
        volumes.review(rules.get().keys().holderWaitNs());
        found.delete(this::isObsolete);
        boolean isDraining = peers.isDraining(peers.self());
        boolean hasSpilled = rows.runs().anyMatch(RunId::isOwn);
        lost = volumes.all().stream()
                .filter(volume -> !isDraining && isLost(volume))
                .toList();
        for (Volume volume : List.copyOf(volumes.all())) {
            if (volume.isCleared) {
                served.serve(volume);
            }
            if (isOverdue(volume) && !volume.row.getGivenUp()) {
                volume.row.setGivenUp(true);
                volumes.store(volume);
            }
            if (volume.row.getHasReplicas() && !hasSpilled) {
                volume.row.setHasReplicas(false);
                volumes.store(volume);
            } else if (volume.row.getHasReplicas() && lost.contains(volume) && hasOtherDisk(volume.node)) {
                backfill.replace(volume);
            } else if (volume.isServed
                    && peers.clock().sinceNs(volume.row.getLast().getEndedAt()) > FORGOTTEN_NS
                    && !volume.row.getHasReplicas()
                    && !served.hasJobs(volume)) {
                served.release(volume);
                volumes.forget(volume);
            }
        }
        backfill.save();
        greetings.update();
    }

    private boolean isLost(Volume volume) {
        return volume.hello.getRetiring()
                || (volume.isCleared
                        && (volume.row.getReplaced() || peers.clock().nowNs() - volume.awaySinceNs >= LOST_NS));
    }

    /** How many workers may have jobs whose leases are not recorded; at the start, from the last process. */
    public int workers() {
        return volumes.own.getWorkers();
    }

    public void noteWorkers(IntSupplier count) {
        int present = isOn ? count.getAsInt() : workers();
        if (present != workers()) {
            volumes.own.setWorkers(present);
            volumes.storeOwn();
        }
    }

    /** A member has announced a takeover. */
    public void onTakeover(NodeId from) {
        volumes.of(from)
                .ifPresent(volume -> volume.adoptsUntilNs = peers.clock().nowNs());
    }

    /** A member has named jobs that a process no longer owns. One that is in reach may have got them again since. */
    public void onHanded(Wire.Takeovers note) {
        if (!peers.isReachable(new NodeId(note.getDrained()))) {
            volumes.all().stream()
                    .filter(volume -> volume.hasProcess(note.getDrained()))
                    .forEach(volume -> found.onGone(volume.id, JobCodec.decodeIds(note.getHandedList()).stream()));
        }
    }

    /** A member asks what was taken from its earlier processes. */
    public void onReturned(NodeId from, Note question) {
        found.onReturned(from, question);
        isReviewDue = true;
    }

    /** To be called about once a second. */
    public void tick() {
        isReviewDue = true;
        hints.tick();
    }

    public long bytes() {
        return (long) VOLUME_BYTES * volumes.all().size() + found.bytes();
    }

    /** This node has got changes as a standby. */
    public void onCopy(Wire.Copy note) {
        found.onCopy(note);
    }
}
