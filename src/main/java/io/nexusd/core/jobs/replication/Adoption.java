package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.dispatch.Attempts;
import io.nexusd.core.jobs.dispatch.Grants;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.OrderKey;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillRow;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.jobs.KeyParcel;
import io.nexusd.proto.jobs.StoredReplicas;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Handed;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The jobs of other owners. This node keeps copies as their standby, and becomes the owner when one dies or hands its jobs over. Does no
 * I/O. Not thread-safe.
 */
public final class Adoption {

    /** An owner may have taken over a backlog beside its own, and each may exceed the limit by the margin for small groups. */
    private static final double COPIED_BACKLOGS = 2.25;

    /** Submitted jobs spill only once they are confirmed, so they can exceed a small backlog many times. */
    private static final long SUBMITTED_BYTES = 8 * 1024 * 1024;

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobStore store;
    private final Room room;
    private final Grants grants;
    private final Attempts attempts;
    private final JobDisk disk;
    private final JobEffects effects;
    private final Takeovers takeovers;
    private final JobHandover handover;
    private final Replication replication;
    private final StandbyCopies copies;
    private final ReplicaRows rows;
    private final Vacancies vacancies;
    private final Evictions evictions;
    private final HandedJobs handed;
    private final ParcelAnswers answers;
    private final TakeoverReports reports;
    private final Twins twins;
    private final StandbyNotices notices;

    /** The ended owners of which this node had only the beginning of a snapshot. */
    private final Set<NodeId> adoptedInPart = BoundedMap.newSet(64);

    /** The origins whose jobs were taken over without their consent. */
    private final Set<NodeId> presumedDead = BoundedMap.newSet(1024);

    private final Freezes freezes;

    /** Whether submitted jobs have taken the copies beyond their usual limit. The margin lasts until they are within it again. */
    private boolean hasSubmitted;

    /** The size of the jobs of draining nodes that went to the disk alone. These nodes divide their jobs by it. */
    private long spilledBytes;

    /** The stored replicas of one owner that were adopted so far. */
    private long storedJobs;

    public Adoption(
            JobParts parts,
            Room room,
            Grants grants,
            Attempts attempts,
            Takeovers takeovers,
            JobHandover handover,
            Replication replication) {
        this.handover = handover;
        this.replication = replication;
        peers = parts.peers();
        freezes = parts.freezes();
        groups = parts.groups();
        store = parts.store();
        disk = parts.disk();
        effects = parts.effects();
        this.room = room;
        this.grants = grants;
        this.attempts = attempts;
        this.takeovers = takeovers;
        copies = new StandbyCopies(parts);

        rows = new ReplicaRows(parts);
        reports = new TakeoverReports(parts, takeovers);
        store.onInheritedEnded(this::onEnded);

        twins = new Twins(parts, copies, handover);
        handed = new HandedJobs(parts, copies);
        notices = new StandbyNotices(parts, copies);
        evictions = new Evictions(peers, copies, this::decline);
        answers = new ParcelAnswers(parts, replication, copies, handed, evictions);
        vacancies = new Vacancies(parts, copies, replication.standby());
    }

    /** If a takeover has covered no rows of the owner, a former standby may have all its jobs on disk, and adopts them later. */
    private void onEnded(Job inherited) {
        copies.onEnded(inherited.id);
        inherited
                .takenFrom()
                .filter(owner -> disk.isOn() && !hasAdopted(owner))
                .ifPresent(owner -> handed.onKept(owner, List.of(inherited.id)));
    }

    /** Applies changes of copies, which may take {@code roomBytes} more. */
    public void onCopy(NodeId owner, Copy note, List<JobCopy> jobs, long backlogBytes, long roomBytes) {
        if (!peers.isMember(owner)) {
            return;
        }
        twins.onReplicas(owner, jobs);
        long usual = (long) (backlogBytes * COPIED_BACKLOGS) + copies.idBytes();
        hasSubmitted = note.getReceipt() != 0 || (hasSubmitted && copies.bytes() > usual);
        long allowed = usual + (hasSubmitted ? SUBMITTED_BYTES : 0);
        List<Job> returned = returnedBy(owner, jobs);
        long freed =
                returned.stream().mapToLong(job -> Job.bytes(job.message())).sum();
        long maxBytes = copies.bytes() + freed + Math.min(roomBytes, allowed - copies.bytes());
        boolean yields = vacancies.yields(owner);
        boolean mayAskOthers = !yields && !disk.isOn() && copies.expects(owner, note);
        boolean isKept = !isSidecarOfServers()
                && !yields
                && copies.apply(owner, note, jobs, maxBytes, peers.clock().nowNs());
        if (isKept) {
            returned.forEach(job -> store.drop(job, Removal.MOVED));
            vacancies.onAccepted(owner);
        } else if (!jobs.isEmpty()) {
            vacancies.onDeclined(owner);
            if (mayAskOthers) {
                vacancies.askToYield(owner, other -> !presumedDead.contains(other));
            }
        }
        if (isKept && note.getComplete()) {
            giveBack(owner);
        }
        Verdict.Builder copied = Verdict.newBuilder()
                .setSerial(note.getSerial())
                .setAccepted(isKept)
                .setKeptJobs(isKept ? 0 : copies.confirmed(owner));
        if (note.getVolume().isEmpty()) {
            peers.send(owner, Note.newBuilder().setCopied(copied));
        } else {
            storeAndAnswer(owner, note, copied);
        }
    }

    /** Writes the spilled jobs of a note, and sends the verdict after the commit. */
    private void storeAndAnswer(NodeId owner, Copy note, Verdict.Builder copied) {
        boolean isKept = copied.getAccepted();
        boolean takesRows = disk.takesReplicas();
        boolean isWritten = isKept && takesRows && copies.areStored(owner);
        List<JobCopy> spilled = JobCodec.decode(note.getSpilled(), peers.clock().nowNs());
        for (int i = 0; i < spilled.size(); i++) {
            JobCopy job = spilled.get(i);
            // A row that takes the place of a copy is written even if the note is declined, or the disk takes no
            // further rows.
            if (!isWritten && !(takesRows ? copies.has(owner, job.id()) : copies.hasRow(owner, job.id()))) {
                continue;
            }
            RunId run = new RunId(Table.withId(note.getSpilledTables(i)).orElseThrow(), job.group(), note.getVolume());
            rows.putSpilled(run, note.getSpilledRows(i), job);
            copies.onSpilled(
                    owner,
                    job,
                    new SpillRow(run, note.getSpilledRows(i)),
                    peers.clock().nowNs());
        }
        if (isKept && note.getReceipt() != 0) {
            peers.send(owner, Note.newBuilder().setCopied(Verdict.newBuilder().setReceipt(note.getReceipt())));
        }
        disk.whenCommitted(failure ->
                peers.send(owner, Note.newBuilder().setCopied(copied.setStored(isWritten && failure.isEmpty()))));
    }

    /** Whether this node has copies that it should not leave with: they are on no disk, or their owner can find another one. */
    public boolean keepsNeededCopies(Predicate<NodeId> hasOtherDisk) {
        return copies.bytes() > 0
                && copies.owners().stream()
                        .filter(owner -> !(peers.placement().isSidecar(owner) && peers.isReachable(owner)))
                        .anyMatch(owner ->
                                !copies.areStored(owner) || !peers.isReachable(owner) || hasOtherDisk.test(owner));
    }

    /** Takes jobs from replicas that an earlier process has stored. Those for which the memory is short are spilled. */
    public void adoptStored(List<JobCopy> jobs) {
        storedJobs += jobs.size();
        if (room.hasMemory(2L * room.pageBytes())) {
            adopt(jobs, true, null);
        } else if (!jobs.isEmpty()) {
            // An uncertain job cannot spill.
            jobs.forEach(job -> store(job, room.hasMemory(Job.bytes(job.message()))));
            grants.inquireOfAll();
        }
    }

    /** All stored replicas of an owner were adopted. */
    public void onAdoptedStored(StoredReplicas head, IdTable ids) {
        NodeId owner = new NodeId(head.getOwner());
        ids.groups().forEach(group -> store.ids().adopt(group, ids.of(group)));
        report(Move.TAKEN_OVER, owner, storedJobs);
        storedJobs = 0;
        takeovers.add(owner, head.getThrough());
        takeovers.inherit(owner, head.getTakeoversMap());
        reports.announce();
    }

    /** A node up to release 0.4 takes a sidecar for a member like any other. */
    private boolean isSidecarOfServers() {
        return peers.placement().isSidecar(peers.self()) && peers.placement().isOutranked();
    }

    /** A node that knows ranks does so only when no server takes its jobs. */
    private boolean mayTurnToSidecar(NodeId owner) {
        return peers.placement().isAbove(owner) || (peers.placement().statesRank(owner) && peers.isDraining(owner));
    }

    /**
     * A receiver has taken a parcel. If it has no standby, the jobs stay here as copies, in the room that they leave. A sidecar never has one, and gets
     * jobs only from the last server. To be called before the handover gets the answer.
     */
    public void onTaken(NodeId receiver, long parcel, boolean lacksStandby) {
        boolean keeps = peers.isDraining(peers.self())
                ? !disk.isOn()
                        && peers.placement().isSidecar(receiver)
                        && !peers.placement().isSidecar(peers.self())
                : lacksStandby && !peers.placement().isAbove(receiver);
        if (keeps && replication.isEnabled()) {
            copies.keep(receiver, handover.replicasOf(receiver, parcel));
        }
    }

    /** The replicas of an id. */
    public Stream<IdTable.Entry> copiedIds(String group, UUID digest) {
        return copies.owners().stream()
                .flatMap(owner -> copies.ids(owner).stream())
                .map(table -> table.get(group, digest, peers.clock().nowNs()))
                .filter(Objects::nonNull);
    }

    /** Whether this node has taken over the replicas of an owner that has a data directory. */
    public boolean hasAdopted(NodeId owner) {
        return takeovers.through(List.of(owner)) > 0;
    }

    public boolean hasAdoptedInPart(NodeId owner) {
        return adoptedInPart.contains(owner);
    }

    public List<NodeId> ownersOfKeys() {
        return copies.ownersOfKeys();
    }

    /** To be called about once a second. */
    public void tick(long backlogBytes) {
        copies.tick(peers.clock().nowNs());
        vacancies.tick(backlogBytes);
        if (store.isRestoring() && !room.hasMemory(2L * room.pageBytes())) {
            // An owner that is declined spills what exceeds its limit, which frees the memory for the rows of this
            // node.
            copies.owners().stream()
                    .filter(owner -> copies.areStored(owner) && room.exceedsMargin(copies.bytes(owner)))
                    .forEach(this::decline);
        }
        evictions.tick();
        answers.tick();
        twins.tick();
    }

    /** Whether this node has lately had no room for the replicas of an owner. */
    public boolean isCrowded() {
        return vacancies.isCrowded();
    }

    /** Whether this node would take a job over if its owner ended. */
    public boolean hasCopy(JobId job) {
        return copies.ownerOf(job) != null;
    }

    public boolean standsBy(NodeId owner) {
        return copies.count(owner) > 0;
    }

    public long twinBytes() {
        return copies.twinBytes()
                + handed.bytes()
                + answers.bytes()
                + reports.bytes()
                + store.ended().bytes()
                + twins.bytes();
    }

    public long copyBytes() {
        return copies.bytes();
    }

    public void onDiscard(NodeId owner) {
        copies.take(owner);
        vacancies.onDiscarded(owner);
        giveBack(owner);
    }

    /** The adopted jobs that become replicas again at once, since there may be no room for both. A takeover of stored jobs ends only as a whole. */
    private List<Job> returnedBy(NodeId origin, List<JobCopy> replicas) {
        return !presumedDead.contains(origin) || disk.isOn() || hasAdopted(origin)
                ? List.of()
                : replicas.stream()
                        .map(replica -> store.get(replica.id()))
                        .filter(job -> job != null && job.takenFrom().equals(Optional.of(origin)) && !mustMerge(job))
                        .toList();
    }

    /** This node may have confirmed a duplicate of such a job, although its origin has withdrawn it. */
    private static boolean mustMerge(Job job) {
        return job.isKept() || JobOptions.of(job.message().unpack()).isKeyed();
    }

    /** An origin that was presumed dead is alive, and its jobs have a second copy again. */
    private void giveBack(NodeId origin) {
        takeovers.remove(origin);
        if (presumedDead.remove(origin)) {
            List<Job> keyed = new ArrayList<>();
            for (Job job : store.select(taken -> taken.takenFrom().equals(Optional.of(origin)))) {
                if (mustMerge(job)) {
                    store.forgetOrigin(job);
                    keyed.add(job);
                } else {
                    store.drop(job, Removal.MOVED);
                }
            }
            handover.sendBack(origin, keyed);
        }
    }

    public void onUp(NodeId member) {
        adoptedInPart.remove(member);
        twins.onUp(member);
    }

    public void onDown(NodeId owner, RemovalReason reason) {
        reports.onDown(owner);
        answers.onDown(owner);
        handed.onDown(owner, reason == RemovalReason.LEFT);
        if (reason != RemovalReason.DISMISSED || peers.isDraining(owner)) {
            // A departure may overtake the note that tells a new member of the drain.
            adoptCopies(owner, reason == RemovalReason.LEFT || peers.isDraining(owner));
        } else {
            copies.take(owner);
        }
    }

    /** Takes the jobs of owners that are out of reach, because this node will not be there when they count as dead. */
    public void adoptFromSilent() {
        copies.owners().stream().filter(owner -> !peers.isReachable(owner)).forEach(this::adoptCopies);
    }

    /** A draining node needs its time for passing jobs on, so it does not wait for an owner whose host refuses connections. */
    public void adoptFromEnded() {
        if (peers.isDraining(peers.self())) {
            copies.owners().stream()
                    .filter(owner -> peers.isRefused(owner) && !peers.isReachable(owner))
                    .forEach(this::adoptCopies);
        }
    }

    private void adoptCopies(NodeId owner) {
        adoptCopies(owner, peers.isDraining(owner));
    }

    private void adoptCopies(NodeId owner, boolean hasDrained) {
        long through = copies.storedThrough(owner);
        List<IdTable> ids = copies.ids(owner);

        if (through > 0
                && hasDrained
                && (peers.isDraining(peers.self()) || peers.placement().isAbove(owner))) {
            // The owner has left its jobs on its disk, where they are safer.
            copies.leaveOnDisk(owner);
            return;
        }
        TwinRows twinRows = copies.twins(owner);
        Map<String, Long> earlier = new HashMap<>(copies.takeovers(owner));
        // A running process gets its jobs back.
        earlier.keySet()
                .removeIf(id -> Stream.concat(Stream.of(peers.self()), peers.reachable().stream())
                        .anyMatch(running -> !running.equals(owner) && Takeovers.concerns(id, running)));
        if (standsBy(owner) && !copies.wereComplete(owner)) {
            adoptedInPart.add(owner);
        }
        Collection<JobCopy> jobs = copies.take(owner);
        if (!jobs.isEmpty()) {
            presumedDead.add(owner);
        }
        adopt(jobs, true, owner);
        report(Move.TAKEN_OVER, owner, jobs.size());
        jobs.stream()
                .map(JobCopy::id)
                .filter(twinRows::isSpilled)
                .map(store::get)
                .forEach(store::keep);
        twinRows.byRun().forEach(rows::removeTaken);
        if (takeovers.inherit(owner, earlier)) {
            reports.announce();
        }
        ids.forEach(table -> table.groups().forEach(group -> store.ids().adopt(group, table.of(group))));
        takeovers.add(owner, through);
    }

    /** The processes that a node names have ended, although they may still be members. It deletes the rows that the answer covers. */
    public void onReturned(NodeId from, Note question) {
        List<NodeId> owners = NodeId.all(question.getReturned().getOwnersList());
        owners.stream().filter(this::standsBy).forEach(grants.claims()::onLost);
        owners.forEach(this::adoptCopies);
        if (reports.answer(from, question, owners)) {
            owners.forEach(presumedDead::remove);
            owners.stream()
                    .flatMap(Takeovers::entriesOf)
                    .flatMap(owner -> takeovers.takerOf(owner).stream())
                    .filter(taker -> !taker.equals(from))
                    // If such a node is alive, it may have given these jobs back, so they are merged with its own.
                    .flatMap(taker -> store.select(job -> job.takenFrom().equals(Optional.of(taker))).stream())
                    .forEach(store::keep);
        }
    }

    public void passOnTakeovers() {
        handed.advance();
        notices.advance();
        reports.advance();
    }

    public void onTakeovers(Wire.Takeovers note) {
        takeovers.addAll(note);
        if (note.getHandedCount() > 0) {
            handed.onAnnounced(new NodeId(note.getDrained()), JobCodec.decodeIds(note.getHandedList()));
        } else if (note.getReplicatedThrough() > 0) {
            copies.onSuperseded(new NodeId(note.getDrained()), note.getReplicatedThrough(), note.getStored());
        }
    }

    /** Takes jobs of a draining owner if they fit into {@code roomBytes}, if need be in the place of second copies. */
    public void onHanded(NodeId owner, Handed parcel, List<JobCopy> jobs, long roomBytes) {
        if (parcel.getDraining()) {
            peers.onDraining(owner);
        }
        boolean areKnown = jobs.stream().allMatch(job -> store.get(job.id()) != null);
        boolean lacksDisk = lacksDisk(owner, parcel, jobs, areKnown);
        boolean maySpill = room.spills() && !lacksDisk;
        boolean spills = parcel.getToDisk() && !parcel.getMayRun() && maySpill;
        long bytes = unknownBytes(owner, jobs);
        // The copies of a draining node become jobs when it ends. Only those of a sender up to 0.4 may be stale.
        Predicate<NodeId> mayYield = other -> parcel.getSurplus()
                ? other.equals(owner) || standsBySeveralBesides(owner)
                : other.equals(owner) ? !peers.has(owner, Capability.JOB_LEASES) : !peers.isDraining(other);
        if (peers.isDraining(peers.self())
                || (isSidecarOfServers() && !mayTurnToSidecar(owner))
                || (lacksDisk && !parcel.getLastResort())
                || (mayBeRecalled(owner, parcel.getReplicated()) && !areKnown)
                || isSendingAny(jobs)
                || !peers.isMember(owner)
                || (parcel.getSurplus() && !room.takesSurplus(jobs) && !areKnown)
                || !(spills || evictions.makeRoom(bytes, roomBytes, mayYield.and(other -> !parcel.getReplicated())))) {
            refuse(owner, parcel.getSerial());
            return;
        }
        List<JobCopy> taken = jobs.stream()
                .map(job -> copies.take(owner, job))
                .filter(job -> handed.take(owner, job.id()))
                .toList();
        if (spills) {
            taken.forEach(job -> store(job, false));
        } else if (maySpill && !room.maySchedule(0)) {
            // Otherwise each rollout would add to the delayed jobs in memory, until there is none left for jobs that
            // are due.
            Map<Boolean, List<JobCopy>> byDelay = taken.stream()
                    .collect(Collectors.partitioningBy(
                            job -> job.status().isScheduled(peers.clock().nowNs())));
            byDelay.get(true).forEach(job -> store(job, false));
            adopt(byDelay.get(false), parcel.getMayRun(), null);
        } else {
            adopt(taken, parcel.getMayRun(), null);
        }
        report(Move.RECEIVED, owner, taken.size());
        confirm(owner, parcel, jobs);
    }

    private void report(Move move, NodeId other, long jobs) {
        String name = peers.statedName(other);
        effects.moved(move, name.isEmpty() ? other.value() : name, jobs);
    }

    /** Whether the disk of this node refuses a parcel, or its sender asks for a safer place than this node has. */
    private boolean lacksDisk(NodeId owner, Handed parcel, List<JobCopy> jobs, boolean areKnown) {
        // Jobs that are merged with those of a running node take no further room.
        boolean needsRoom = !areKnown || peers.isDraining(owner) || disk.isFailing();
        return (needsRoom && disk.isRefusing())
                || (parcel.getToDisk()
                        && (!disk.isOn() || (needsRoom && !hasRoomOnDisk(jobs)) || answers.areSaferAt(owner)));
    }

    /** Another member then stands by for none, and has room for one of them. */
    private boolean standsBySeveralBesides(NodeId owner) {
        return copies.owners().stream()
                        .filter(other -> !other.equals(owner) && standsBy(other))
                        .count()
                > 1;
    }

    /** The sender of a parcel that has waited has probably turned to another heir. Without a disk or a standby, it may have had no other place for the jobs. */
    private boolean mayBeRecalled(NodeId sender, boolean isReplicated) {
        return freezes.isThawing()
                && (isReplicated || (disk.isOn() && peers.placement().hasDisk(sender)));
    }

    /** If two nodes took the same job from each other, both would remove it. */
    private boolean isSendingAny(List<JobCopy> jobs) {
        return jobs.stream().map(job -> store.get(job.id())).anyMatch(known -> known != null && known.isLeaving());
    }

    private long unknownBytes(NodeId owner, List<JobCopy> jobs) {
        return jobs.stream()
                .filter(job -> !copies.has(owner, job.id()) && store.get(job.id()) == null)
                .mapToLong(job -> Job.bytes(job.message()))
                .sum();
    }

    /** Takes ids and ordered jobs as the holder of their group. The reply is whether disk and standby have them. */
    public void onKeys(NodeId owner, KeyParcel parcel, List<JobCopy> jobs, long roomBytes, Consumer<Boolean> reply) {
        long nowNs = peers.clock().nowNs();
        List<IdTable.Entry> ids = IdTable.decode(parcel.getIds(), 0, nowNs);
        long bytes = unknownBytes(owner, jobs)
                + IdTable.ENTRY_BYTES
                        * ids.stream()
                                .filter(id -> !copies.has(owner, id, nowNs))
                                .count();
        if (!peers.isMember(owner)
                || disk.isFailing()
                || mayBeRecalled(owner, false)
                || isSendingAny(jobs)
                || (parcel.getToDisk() && !disk.isOn())
                || !evictions.makeRoom(bytes, roomBytes, any -> true)) {
            reply.accept(false);
            return;
        }
        adopt(jobs.stream().map(job -> copies.take(owner, job)).toList(), parcel.getMayRun(), null);
        for (int i = 0; i < Math.min(jobs.size(), parcel.getHoldMsCount()); i++) {
            Job job = store.get(jobs.get(i).id());
            if (job != null && job.state() == Job.State.UNCERTAIN) {
                store.setHold(job, parcel.getHoldMs(i));
            }
        }
        store.ids().adopt(parcel.getIds().getGroup(), ids);
        report(Move.RECEIVED, owner, jobs.size());
        answers.whenKept(owner, jobs, false, reply);
    }

    private boolean hasRoomOnDisk(List<JobCopy> jobs) {
        return jobs.stream().allMatch(job -> disk.refusal(job.group()).isEmpty());
    }

    /** Takes a job like a new one: into the memory while that has room, and otherwise onto the disk alone. */
    private void store(JobCopy job, boolean mayRun) {
        GroupTable.Group group = groups.obtain(job.group(), peers.clock().next(), 0);
        int bytes = Job.bytes(job.message());
        if (store.get(job.id()) != null
                || OrderKey.of(job.message()) != null
                || job.status().hasLease()
                || (group != null && room.fitsInMemory(group, job))) {
            adopt(job, mayRun, null);
        } else {
            spilledBytes = bytes + (store.spilled() == 0 ? 0 : spilledBytes);
            store.admitSpilled(job);
            reports.onSpilled(job.id());
        }
    }

    /** Takes the answer to a census, if {@link Evictions} has asked. */
    public void onCounted(NodeId owner, long id) {
        if (id == Evictions.QUESTION_ID) {
            evictions.onAnswer(owner);
        }
    }

    private void decline(NodeId owner) {
        vacancies.onDeclined(owner);
        peers.send(owner, Note.newBuilder().setCopied(Verdict.getDefaultInstance()));
    }

    /** A node of release 0.2 hands all its jobs to its standby. */
    public void onTakeOver(NodeId owner, long serial) {
        if (peers.isDraining(peers.self()) || !copies.isAt(owner, serial)) {
            refuse(owner, serial);
            return;
        }
        adopt(copies.take(owner), true, null);
        confirm(owner, Handed.newBuilder().setSerial(serial).build(), List.of());
    }

    private void confirm(NodeId owner, Handed parcel, List<JobCopy> jobs) {
        long serial = parcel.getSerial();
        // The sender of a surplus has no room for copies, and one of a lower rank keeps none.
        boolean mayKeepCopies = !parcel.getSurplus() && !peers.placement().isBelow(owner);
        answers.whenKept(owner, jobs, parcel.getUrgent(), isCommitted -> {
            boolean isKept = isCommitted || parcel.getLastResort();
            Verdict.Builder verdict = Verdict.newBuilder()
                    .setSerial(serial)
                    .setAccepted(isKept)
                    .setOwnedBytes(store.bytes() + (store.spilled() == 0 ? 0 : spilledBytes))
                    .setSingleCopy(isKept && mayKeepCopies && replication.leaveCopiesIfSingle(owner, jobs));
            peers.send(owner, Note.newBuilder().setTookOver(verdict));
        });
    }

    private void refuse(NodeId owner, long serial) {
        Verdict.Builder verdict = Verdict.newBuilder().setSerial(serial).setOwnedBytes(store.bytes());
        peers.send(owner, Note.newBuilder().setTookOver(verdict));
    }

    /**
     * Becomes the owner of jobs.
     *
     * @param mayRun whether workers may have some, so that they are asked first
     * @param presumed the owner that has not consented, or null
     */
    private void adopt(Collection<JobCopy> jobs, boolean mayRun, NodeId presumed) {
        jobs.forEach(copy -> adopt(copy, mayRun, presumed));
        if (mayRun && !jobs.isEmpty()) {
            grants.inquireOfAll();
        }
    }

    private void adopt(JobCopy copy, boolean mayRun, NodeId presumed) {
        Job known = store.get(copy.id());
        if (known == null) {
            groups.obtain(copy.group(), peers.clock().next(), 0);
        } else {
            attempts.merge(known, copy.status());
        }
        store.adopt(copy, mayRun, presumed);
    }
}
