package io.nexusd.core.jobs.replication;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.cluster.Transfer;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.dispatch.Grants;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.OwnedIds;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.KeyParcel;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves jobs and ids to other owners. Ids and ordered jobs go to the holder of their group. The other jobs leave in a drain: those that wait as
 * soon as a member takes them, running ones when their workers have had their time. They also move up to a higher rank, and away
 * from a node that has more than a standby can copy.
 * Does no I/O. Not thread-safe.
 */
public final class JobHandover implements Transfer.Cargo<JobHandover.Parcel> {

    private static final int PARCEL_BYTES = 256 * 1024;
    /** What can be sent in half the time of a handover. */
    private static final long QUICK_BYTES = 8 * 1024 * 1024;

    private static final long SLOW_NS = 1_000_000_000L;
    private static final List<State> RESTING = List.of(State.WAITING, State.DELAYED, State.DETACHED, State.FAILED);

    private static final long RETRY_NS = 250_000_000L;

    /** What one note carries. Any member may take it, unless it has a holder or goes back to a former owner. */
    public record Parcel(
            Optional<KeyHolder> holder, List<Job> jobs, List<IdTable.Entry> ids, Optional<NodeId> formerOwner) {
        Parcel(Optional<KeyHolder> holder, List<Job> jobs, List<IdTable.Entry> ids) {
            this(holder, jobs, ids, Optional.empty());
        }

        List<Job> open() {
            return jobs.stream().filter(Job::isOpen).toList();
        }
    }

    private record Attempt(NodeId heir, long id) {}

    private final NotePeers peers;
    private final JobDisk disk;
    private final Replication replication;
    private final JobStore store;
    private final Grants grants;
    private final JobEffects effects;
    private final Transfer<Parcel> transfer;

    /** The members that have got jobs which workers may have. */
    private final Set<NodeId> heirsOfLeases = new LinkedHashSet<>();

    /** The members whose last answer was that they have no room. */
    private final Set<NodeId> full = new HashSet<>();

    /** By the name of a group, the parcels that are on their way to its holder. */
    private final Map<String, Integer> toHolders = new HashMap<>();
    /** The names for which the nodes of the workers are being asked. */
    private final Set<String> inquiring = new HashSet<>();

    /** By their former owner, the jobs that wait for a link to it. */
    private final Map<NodeId, List<Job>> returning = new HashMap<>();

    /** The jobs of a drain that a silent heir may have started or replicated, with the attempt. */
    private final Map<JobId, Attempt> unanswered = new LinkedHashMap<>();

    /** Null before a drain; then the jobs that no standby had, in the order of the snapshot. */
    private Deque<Job> uncopied;

    /** The first one until a drain hands over. */
    private DrainPhase phase = DrainPhase.PUBLISHES;

    private long handoverNs;
    private long handoverEndNs;
    private long sendBackNs;
    private long retryNs;

    private boolean hasInquired;
    private boolean isSpreading;

    public JobHandover(JobParts parts, Replication replication, Grants grants) {
        peers = parts.peers();
        store = parts.store();
        effects = parts.effects();
        disk = parts.disk();
        this.replication = replication;
        this.grants = grants;
        transfer = new Transfer<>(peers, this);
        retryNs = peers.clock().nowNs();
        sendBackNs = retryNs;
    }

    /** The first phase of the handover begins, and lasts this long at most. The later ones have the same time together. */
    public void setTimeLimit(int withinMs) {
        handoverNs = TimeUnit.MILLISECONDS.toNanos(withinMs);
        handoverEndNs = peers.clock().nowNs() + handoverNs;
    }

    /** A drain has reached its handover, which includes the running jobs, or a later phase. */
    public void proceed(DrainPhase reached) {
        boolean isFirst = phase == DrainPhase.PUBLISHES;
        boolean wasUrgent = isUrgent();
        phase = reached;
        if (isUrgent() && !wasUrgent) {
            // An heir that waits for its standby would be passed over, and its jobs would get two owners.
            transfer.awaited().forEach(heir -> urging(heir).forEach(note -> peers.send(heir, note)));
        }
        if (isFirst) {
            grants.stop();
            if (!store.select(job -> job.state() == State.LEASED).isEmpty()) {
                // The answers prove that every grant has arrived, so the next owner will learn of all leases.
                grants.inquireOfAll();
            }
        }
    }

    /** The note on which a receiver answers its parcels without awaiting its standby, if the time is that short. */
    private Stream<Note> urging(NodeId receiver) {
        return isUrgent() && peers.has(receiver, Capability.TRANSFER)
                ? Stream.of(Note.newBuilder()
                        .setHanded(Wire.Handed.newBuilder().setUrgent(true))
                        .build())
                : Stream.empty();
    }

    /** Whether the drain ends soon. Jobs in a working data directory outlast it. */
    private boolean isShortOfTime() {
        return phase == DrainPhase.LAST_ATTEMPT && !isStored();
    }

    /** Sends what the windows allow; returns whether jobs remain on a draining node. */
    public boolean advance() {
        hasInquired &= !store.isEmpty() && !peers.isDraining(peers.self());
        returning.entrySet().removeIf(jobs -> trySendingBack(jobs.getKey(), jobs.getValue()));
        transfer.advance();
        if (!peers.isDraining(peers.self())) {
            boolean movesUp = !store.isEmpty() && peers.placement().isOutranked();
            if (movesUp) {
                moveUp();
            }
            return movesUp;
        }
        peers.setJobsToSend(store.bytes() > PARCEL_BYTES);
        if (!store.isEmpty()) {
            boolean waitsForEqual = canWaitForEqual();
            // Ordered jobs go to the holder of their group instead. As a last resort, an heir passes them on.
            transfer.place(
                    member -> keepsOptions(member)
                            && !(waitsForEqual && peers.placement().isBelow(member))
                            && !(isShortOfTime() && full.contains(member) && hasLowerHeir(member)),
                    () -> nextParcel(job -> !job.isInOrder() || isShortOfTime()));
            transfer.place(
                    member -> !keepsOptions(member) && suits(member),
                    () -> nextParcel(job -> !job.hasOptions(peers.clock())));
        }
        return !store.isEmpty();
    }

    /**
     * Offers the members a parcel while a takeover has left this diskless node with more than its limit, and it lacks a standby or the room to be one.
     * The last jobs leave, because members may have replicas of the first.
     */
    public void spread(long limitBytes, boolean isCrowded, Predicate<Job> mayBeGivenBack) {
        if (disk.isOn() || transfer.isBusy()) {
            return;
        }
        boolean wasSpreading = isSpreading;
        isSpreading = store.bytes() > limitBytes
                && store.hasInherited()
                && (!replication.standby().exists() || (isCrowded && replication.copies() == 2))
                && !peers.isDraining(peers.self())
                && !peers.placement().isOutranked();
        if (isSpreading && !wasSpreading) {
            full.clear();
        }
        if (isSpreading && grants.isCertain()) {
            transfer.place(
                    member -> (replication.standby().hasDeclined(member) || isCrowded)
                            && !peers.placement().isBelow(member)
                            && !full.contains(member)
                            && peers.has(member, Capability.JOB_LEASES),
                    () -> transfer.isBusy() ? null : lastParcel(mayBeGivenBack));
        } else if (wasSpreading && store.bytes() <= limitBytes) {
            replication.standby().retry();
        }
    }

    /**
     * Null if no job can leave at present. Those of an owner that has returned are about to be given back. A job with an id awaits one that is
     * cut off, since no other node could tell where its twin is.
     */
    private Parcel lastParcel(Predicate<Job> mayBeGivenBack) {
        List<Job> latest = new ArrayList<>(store.all());
        Collections.reverse(latest);
        List<Job> jobs = firstParcel(
                List.of(latest),
                job -> job.isInherited()
                        && job.takenFrom().filter(peers::isMember).isEmpty()
                        && !job.isInOrder()
                        && job.state() != State.LEASED
                        && !(mayBeGivenBack.test(job)
                                && JobOptions.of(job.message().unpack()).isKeyed()));
        jobs.forEach(store::send);
        return jobs.isEmpty() ? null : new Parcel(Optional.empty(), jobs, List.of());
    }

    private void moveUp() {
        if (!hasInquired) {
            // The answers prove that every grant has arrived, so the next owner will learn of all leases.
            hasInquired = true;
            grants.inquireOfAll();
        }
        transfer.place(peers.placement()::isAbove, () -> nextParcel(job -> !job.isInOrder()));
    }

    /** A lower rank keeps no second copy, so the jobs that the rest of the drain can carry await a server that may return. */
    private boolean canWaitForEqual() {
        long spareNs =
                Math.max(0, Math.min(handoverNs, handoverEndNs - peers.clock().nowNs()));
        double share = phase == DrainPhase.PUBLISHES ? 1 : (double) spareNs / Math.max(1, handoverNs);
        return !isUrgent()
                && !isShortOfTime()
                && store.bytes() <= QUICK_BYTES * (1 + share)
                && peers.placement().missesEqual();
    }

    private boolean hasLowerHeir(NodeId member) {
        return !peers.placement()
                .heirs(other -> peers.rank(other).isBelow(peers.rank(member)), false)
                .isEmpty();
    }

    @Override
    public boolean isStored() {
        return disk.isOn() && !disk.isFailing();
    }

    @Override
    public boolean isUrgent() {
        return phase.compareTo(DrainPhase.HANDOVER) > 0 && !disk.isOn();
    }

    @Override
    public boolean isAddressed(Parcel parcel) {
        return parcel.holder().isPresent();
    }

    private boolean keepsOptions(NodeId member) {
        return peers.has(member, Capability.JOB_STATUS);
    }

    /** Null if no job can leave at present. */
    private Parcel nextParcel(Predicate<Job> mayLeave) {
        List<Job> jobs = takeUncopied(mayLeave);
        if (jobs.isEmpty()) {
            jobs = collect(RESTING, mayLeave);
        }
        if (jobs.isEmpty() && isShortOfTime()) {
            jobs = collect(List.of(State.BLOCKED), mayLeave);
        }
        if (jobs.isEmpty()
                && (phase != DrainPhase.PUBLISHES || hasInquired)
                && (isShortOfTime() || !grants.awaitsAnswers())) {
            jobs = collect(List.of(State.LEASED, State.UNCERTAIN), mayLeave);
        }
        jobs.forEach(store::send);
        return jobs.isEmpty() ? null : new Parcel(Optional.empty(), jobs, List.of());
    }

    /** The jobs that would end with this node go first. Parcels start at the far end of a snapshot, so that the two carry different jobs. */
    private List<Job> takeUncopied(Predicate<Job> mayLeave) {
        if (uncopied == null && peers.isDraining(peers.self()) && !isStored()) {
            uncopied = new ArrayDeque<>(store.select(job -> !replication.hasSent(job)));
        }
        List<Job> parcel = new ArrayList<>();
        for (int room = PARCEL_BYTES; uncopied != null && !uncopied.isEmpty(); uncopied.removeLast()) {
            Job job = uncopied.getLast();
            if (RESTING.contains(job.state()) && !job.isLeaving() && !replication.hasSent(job) && mayLeave.test(job)) {
                room -= job.noteBytes();
                if (room < 0 && !parcel.isEmpty()) {
                    break;
                }
                parcel.add(job);
            }
        }
        Collections.reverse(parcel);
        return parcel;
    }

    private List<Job> collect(List<State> states, Predicate<Job> mayLeave) {
        return firstParcel(
                store.queues().stream()
                        .flatMap(queue -> states.stream().map(queue::jobs))
                        .toList(),
                mayLeave.and(job -> !job.isLeaving()));
    }

    private static List<Job> firstParcel(List<? extends Collection<Job>> sources, Predicate<Job> mayLeave) {
        List<Job> parcel = new ArrayList<>();
        int room = PARCEL_BYTES;
        for (Collection<Job> source : sources) {
            for (Job job : source) {
                if (mayLeave.test(job)) {
                    room -= job.noteBytes();
                    if (room < 0 && !parcel.isEmpty()) {
                        return parcel;
                    }
                    parcel.add(job);
                }
            }
        }
        return parcel;
    }

    /** Merges jobs with those of their former owner after a partition. Ordered ones meet at their holder instead. */
    void sendBack(NodeId owner, List<Job> jobs) {
        if (!jobs.isEmpty()
                && peers.has(owner, Capability.JOB_LEASES)
                && !peers.placement().isBelow(owner)) {
            returning.computeIfAbsent(owner, first -> new ArrayList<>()).addAll(jobs);
        }
    }

    /** The owner's link to this node may be up before the link back. Returns whether nothing is left to do. */
    private boolean trySendingBack(NodeId owner, List<Job> jobs) {
        if (!peers.isReachable(owner)) {
            return !peers.isMember(owner);
        }
        if (sendBackNs - peers.clock().nowNs() > 0
                || (!jobs.isEmpty() && jobs.get(0).state() == State.UNCERTAIN)) {
            return false;
        }
        List<Job> resting = jobs.stream()
                .filter(job -> job.isOpen() && !job.isInOrder() && !job.mayRun() && !job.isLeaving())
                .distinct()
                .toList();
        resting.forEach(store::send);
        divide(
                resting,
                some -> transfer.send(owner, new Parcel(Optional.empty(), some, List.of(), Optional.of(owner))));
        jobs.removeIf(job -> !job.mayRun());
        return jobs.isEmpty();
    }

    private static void divide(List<Job> jobs, Consumer<List<Job>> parcels) {
        Parts.of(jobs, Job::noteBytes, PARCEL_BYTES).forEach(parcels);
    }

    /** Whether ids or ordered jobs under a name are on their way. */
    public boolean isSending(String name) {
        return toHolders.containsKey(name);
    }

    /** Sends all ids and ordered jobs of a group, unless some are on their way. No job of them may be granted any more. */
    public void sendTo(KeyHolder holder) {
        String name = holder.getGroup();
        if (isSending(name)
                || retryNs - peers.clock().nowNs() > 0
                || !peers.isReachable(new NodeId(holder.getNode()))) {
            return;
        }
        // The answers prove that every grant has arrived, so the holder will learn of all leases. Groups ask side by
        // side, since each waits for a silent member.
        if (inquiring.add(name) && store.keyQueues().jobs(name).stream().anyMatch(job -> job.state() == State.LEASED)) {
            grants.inquireOfAll();
            return;
        }
        if (grants.awaitsAnswers()) {
            return;
        }
        inquiring.remove(name);
        List<Job> jobs = store.keyQueues().jobs(name);
        jobs.forEach(store::send);
        // The holder inquires after each parcel with running jobs, so these travel together.
        for (boolean mayRun : List.of(true, false)) {
            List<Job> some = jobs.stream().filter(job -> job.mayRun() == mayRun).toList();
            divide(some, parcel -> queue(holder, parcel, List.of()));
        }
        List<IdTable.Entry> ids = List.copyOf(store.ids().table().of(name));
        for (int from = 0; from < ids.size(); from += OwnedIds.PAGE) {
            queue(holder, List.of(), ids.subList(from, Math.min(ids.size(), from + OwnedIds.PAGE)));
        }
    }

    private void queue(KeyHolder holder, List<Job> jobs, List<IdTable.Entry> ids) {
        toHolders.merge(holder.getGroup(), 1, Integer::sum);
        transfer.send(new NodeId(holder.getNode()), new Parcel(Optional.of(holder), jobs, ids));
    }

    @Override
    public boolean suits(NodeId member) {
        // A node before 0.4 forgets the status of a job, and ends its group sooner.
        if (!peers.has(member, Capability.JOB_STATUS)
                && peers.standby(other -> peers.has(other, Capability.JOB_STATUS) && !full.contains(other))
                        .isPresent()) {
            return false;
        }
        // A node of release 0.2 takes jobs whether it has room or not.
        return peers.has(member, Capability.TRANSFER)
                || (peers.has(member, Capability.JOBS)
                        && peers.standby(other -> peers.has(other, Capability.TRANSFER))
                                .isEmpty());
    }

    /** A receiver in reach answers in any case, and a second receiver may run the jobs again. That is better than to end with them. */
    @Override
    public boolean isLost(NodeId receiver, long silentNs) {
        return !peers.isReachable(receiver)
                || (isShortOfTime()
                        && silentNs > SLOW_NS
                        && peers.standby(other -> !other.equals(receiver) && suits(other) && !full.contains(other))
                                .isPresent());
    }

    @Override
    public Iterator<Transfer.Piece> pieces(Parcel parcel, NodeId receiver, long id) {
        List<Job> jobs = parcel.open();
        int bytes = jobs.stream().mapToInt(Job::noteBytes).sum() + parcel.ids().size() * IdTable.ENCODED_BYTES;
        boolean mayRun = jobs.stream()
                .anyMatch(job -> job.mayRun()
                        || unanswered.containsKey(job.id)
                        || (hasInquired && job.takenFrom().isPresent()));
        Wire.Jobs encoded = JobCodec.encodeForOwner(
                jobs.stream().map(Job::copy).toList(), peers.clock().nowNs());
        List<Note> notes = parcel.holder().isPresent()
                ? Stream.concat(Stream.of(noteForHolder(parcel, id, encoded, mayRun)), urging(receiver))
                        .toList()
                : notesForHeir(receiver, id, encoded, mayRun, sparesReplicas(jobs));
        return List.of(new Transfer.Piece(notes, bytes)).iterator();
    }

    private Note noteForHolder(Parcel parcel, long id, Wire.Jobs jobs, boolean mayRun) {
        KeyHolder holder = parcel.holder().orElseThrow();
        KeyParcel.Builder content = KeyParcel.newBuilder()
                .setToDisk(peers.isRetiring())
                .setIds(IdTable.encode(
                        holder.getGroup(), parcel.ids(), 0, peers.clock().nowNs()))
                // Outside of a drain, the holder may have taken the jobs over and done them.
                .setMayRun(mayRun || !peers.isDraining(peers.self()));
        if (mayRun) {
            parcel.open()
                    .forEach(job -> content.addHoldMs(
                            job.mayRun() ? job.running().lease().durationMs() : 0));
        }
        KeyNote.Builder note =
                KeyNote.newBuilder().setHolder(holder).setSerial(id).setParcel(content);
        return Note.newBuilder()
                .setKeys(Wire.Keys.newBuilder().setNote(note).setJobs(jobs))
                .build();
    }

    /** Such an heir spills what its memory cannot take. One that states no rank declines the jobs unless it has a disk. */
    private boolean needsDisk(NodeId heir) {
        return peers.isRetiring() || (peers.isRanked() && peers.rank(heir) == Rank.SERVER_WITH_DISK);
    }

    /** The standby takes jobs in the place of their replicas, so no other owner has to lose its own for them. */
    private boolean sparesReplicas(List<Job> jobs) {
        return peers.isDraining(peers.self())
                && !isUrgent()
                && replication.covers(jobs)
                && replication.node().filter(full::contains).isEmpty();
    }

    private List<Note> notesForHeir(NodeId heir, long id, Wire.Jobs jobs, boolean mayRun, boolean isReplicated) {
        if (mayRun) {
            heirsOfLeases.add(heir);
        }
        Note.Builder note = Note.newBuilder();
        if (peers.has(heir, Capability.TRANSFER)) {
            note.getHandedBuilder()
                    .setSerial(id)
                    .setJobs(jobs)
                    .setMayRun(mayRun)
                    .setToDisk(needsDisk(heir))
                    .setUrgent(isUrgent())
                    .setReplicated(isReplicated)
                    .setLastResort(isShortOfTime() && !isReplicated && full.contains(heir))
                    .setDraining(peers.isDraining(peers.self()))
                    .setSurplus(isSpreading && !peers.isDraining(peers.self()));
            return List.of(note.build());
        }
        replication.leave(heir);
        note.getCopyBuilder().setSerial(id).setFirst(true).setComplete(true).setJobs(jobs);
        return List.of(note.build(), Note.newBuilder().setTakeOver(id).build());
    }

    @Override
    public void onPlaced(Parcel parcel, NodeId receiver) {
        removePlaced(parcel.open(), receiver);
        parcel.ids().forEach(store.ids()::remove);
        end(parcel);
    }

    private void removePlaced(List<Job> jobs, NodeId receiver) {
        effects.forwarded(receiver, (int)
                jobs.stream().filter(job -> job.state() != State.LEASED).count());
        effects.moved(JobEffects.Move.HANDED_OVER, peers.name(receiver), jobs.size());
        announceTaken(jobs);
        // A disk that fails now may recover, and then outlasts a lower rank.
        jobs.forEach(disk.isOn() && peers.placement().isBelow(receiver) ? store::transferCopy : store::transfer);
        if (!unanswered.isEmpty()) {
            withdrawFromSilent(jobs, receiver);
        }
    }

    /** A draining node takes over before the owner counts as dead. That one may have had a second standby, which has yet to do so. */
    private void announceTaken(List<Job> placed) {
        if (peers.isDraining(peers.self()) && !peers.placement().isSidecar(peers.self())) {
            placed.stream()
                    .filter(job -> job.takenFrom().filter(peers::isRefused).isPresent())
                    .collect(Collectors.groupingBy(
                            job -> job.takenFrom().orElseThrow(),
                            Collectors.mapping(job -> job.id, Collectors.toList())))
                    .forEach((owner, jobs) -> HandedJobs.announce(peers, owner, jobs));
        }
    }

    private void withdrawFromSilent(List<Job> placed, NodeId receiver) {
        Map<NodeId, List<JobId>> byHeir = placed.stream()
                .map(job -> job.id)
                .filter(unanswered::containsKey)
                .collect(Collectors.groupingBy(job -> unanswered.remove(job).heir()));
        byHeir.remove(receiver);
        if (!peers.placement().isSidecar(peers.self())) {
            byHeir.forEach((heir, jobs) -> HandedJobs.announce(peers, heir, jobs));
        }
    }

    @Override
    public void onUnanswered(Parcel parcel, NodeId receiver, long id) {
        if (peers.isDraining(peers.self())) {
            parcel.open().forEach(job -> unanswered.put(job.id, new Attempt(receiver, id)));
        }
    }

    @Override
    public void onReturned(Parcel parcel) {
        parcel.jobs().forEach(store::recall);
        NodeId owner = parcel.formerOwner().orElse(null);
        if (owner != null && !peers.isDraining(owner) && !peers.isDraining(peers.self())) {
            sendBackNs = peers.clock().nowNs() + SLOW_NS;
            sendBack(owner, parcel.open());
        }
        retryNs = parcel.holder().isPresent() ? peers.clock().nowNs() + RETRY_NS : retryNs;
        end(parcel);
    }

    private void end(Parcel parcel) {
        parcel.holder()
                .ifPresent(holder ->
                        toHolders.computeIfPresent(holder.getGroup(), (name, count) -> count == 1 ? null : count - 1));
    }

    /** The jobs of a parcel that awaits its answer. */
    List<JobCopy> replicasOf(NodeId receiver, long id) {
        return transfer.parcel(receiver, id).stream()
                .flatMap(parcel -> parcel.open().stream())
                .map(Job::replica)
                .toList();
    }

    /** A receiver has answered a parcel. */
    public void onAnswer(NodeId from, long id, boolean isTaken) {
        if (isTaken) {
            transfer.onConfirmed(from, id);
            onLateAnswer(new Attempt(from, id));
        } else {
            transfer.onDeclined(from, id);
        }
    }

    /** An heir that was passed over has the jobs, and the next one may not answer in time either. */
    private void onLateAnswer(Attempt attempt) {
        if (unanswered.containsValue(attempt)) {
            removePlaced(
                    unanswered.keySet().stream()
                            .filter(job -> unanswered.get(job).equals(attempt))
                            .map(store::get)
                            .filter(job -> job != null && !job.mayRun())
                            .toList(),
                    attempt.heir());
        }
    }

    public void onTookOver(NodeId from, Verdict answer) {
        if (!answer.getAccepted()) {
            full.add(from);
        } else if (answer.getSerial() != 0) { // Any heir has room for the empty parcel that urges it.
            full.remove(from);
        }
        onAnswer(from, answer.getSerial(), answer.getAccepted());
        if (peers.has(from, Capability.TRANSFER)) {
            transfer.setLoad(from, answer.getOwnedBytes());
        }
    }

    /** Passes on to the next owners what workers have completed while the jobs were on their way. */
    public void onReport(NodeId from, List<JobOutcome> outcomes) {
        if (store.isEmpty() && !peers.isDraining(peers.self())) {
            heirsOfLeases.clear();
        }
        for (NodeId heir : heirsOfLeases) {
            if (!heir.equals(from)) {
                List<JobOutcome> ended = outcomes.stream()
                        .filter(outcome -> outcome.result() != Result.RETURNED && outcome.result() != Result.RUNNING)
                        .toList();
                peers.send(
                        heir,
                        Note.newBuilder()
                                .setReport(JobCodec.encodeOutcomes(
                                        ended, peers.clock().nowNs())));
            }
        }
    }

    /** Notes to or from a member may have been lost. */
    public void onReset(NodeId member) {
        transfer.onReset(member);
    }

    public long bytes() {
        return 2L * HandedJobs.JOB_BYTES * unanswered.size()
                + (uncopied == null ? 0 : (long) Long.BYTES * uncopied.size());
    }
}
