package io.nexusd.core.jobs;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.jobs.KeyParcel;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Handed;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Succeeded;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The jobs of other owners. This node keeps copies as their standby, and becomes the owner when one dies or hands its jobs over. Does no
 * I/O. Not thread-safe.
 */
final class Adoption {

    /** An owner may have taken over a backlog beside its own, and each may exceed the limit by the margin for small groups. */
    private static final double COPIED_BACKLOGS = 2.25;

    private final NotePeers peers;
    private final GroupTable groups;
    private final Backlog backlog;
    private final Room room;
    private final Grants grants;
    private final Attempts attempts;
    private final JobDisk disk;
    private final StandbyCopies copies = new StandbyCopies();

    /** The origins whose jobs were taken over without their consent. */
    private final Set<NodeId> presumedDead = BoundedMap.newSet(1024);

    private boolean hasPassedOn;
    /** The size of the jobs of retiring nodes that went to the disk alone. These nodes divide their jobs by it. */
    private long spilledBytes;

    Adoption(
            NotePeers peers,
            GroupTable groups,
            Backlog backlog,
            Room room,
            Grants grants,
            Attempts attempts,
            JobDisk disk) {
        this.attempts = attempts;
        this.disk = disk;
        this.peers = peers;
        this.groups = groups;
        this.backlog = backlog;
        this.room = room;
        this.grants = grants;
    }

    /** Applies changes of copies, which may take {@code roomBytes} more. */
    void onCopy(NodeId owner, Copy note, List<JobCopy> jobs, long backlogBytes, long roomBytes) {
        if (!peers.isMember(owner)) {
            return;
        }
        long allowed = (long) (backlogBytes * COPIED_BACKLOGS) + copies.idBytes();
        boolean isKept = copies.apply(
                owner,
                note,
                jobs,
                copies.bytes() + Math.min(roomBytes, allowed - copies.bytes()),
                peers.clock().nowNs());
        if (isKept && note.getComplete()) {
            giveBack(owner);
        }
        Verdict.Builder copied =
                Verdict.newBuilder().setSerial(note.getSerial()).setAccepted(isKept);
        peers.send(owner, Note.newBuilder().setCopied(copied));
    }

    List<NodeId> ownersOfKeys() {
        return copies.ownersOfKeys();
    }

    /** To be called about once a second. */
    void tick() {
        copies.expireIds(peers.clock().nowNs());
    }

    long copyBytes() {
        return copies.bytes();
    }

    void onDiscard(NodeId owner) {
        copies.take(owner);
        giveBack(owner);
    }

    /** An origin that was presumed dead is alive, and its jobs have a second copy again. */
    private void giveBack(NodeId origin) {
        backlog.takeovers().remove(origin);
        if (presumedDead.remove(origin)) {
            backlog.select(job -> job.isProvisional && job.id.source().equals(origin.value()))
                    .forEach(job -> backlog.drop(job, Removal.MOVED));
        }
    }

    void onDown(NodeId owner, RemovalReason reason) {
        if (reason == RemovalReason.DEAD || reason == RemovalReason.REPLACED || peers.isDraining(owner)) {
            adoptCopies(owner);
        } else {
            copies.take(owner);
        }
    }

    /** Takes the jobs of owners that are out of reach, because this node will not be there when they count as dead. */
    void adoptFromSilent() {
        copies.owners().stream().filter(owner -> !peers.isReachable(owner)).forEach(this::adoptCopies);
    }

    /** A draining node needs its time for passing jobs on, so it does not wait for an owner whose host refuses connections. */
    void adoptFromEnded() {
        if (peers.isDraining(peers.self())) {
            copies.owners().stream()
                    .filter(owner -> peers.isRefused(owner) && !peers.isReachable(owner))
                    .forEach(this::adoptCopies);
        }
    }

    private void adoptCopies(NodeId owner) {
        long through = copies.storedThrough(owner);
        List<IdTable> ids = copies.ids(owner);
        Collection<JobCopy> jobs = copies.take(owner);
        if (through > 0 && peers.isDraining(owner) && peers.isDraining(peers.self())) {
            // Both stop, and the owner has its jobs on disk.
            return;
        }
        if (!jobs.isEmpty()) {
            presumedDead.add(owner);
        }
        adopt(jobs, true, owner);
        ids.forEach(table -> table.groups().forEach(group -> backlog.ids().adopt(group, table.of(group))));
        backlog.takeovers().add(owner, through);
    }

    /** The processes that a node names have ended, although they may still be members. It deletes the rows that the answer covers. */
    void onReturned(NodeId from, Note question) {
        List<NodeId> owners = NodeId.all(question.getReturned().getOwnersList());
        owners.forEach(this::adoptCopies);
        long through = backlog.takeovers().through(owners);
        Succeeded.Builder taken =
                Succeeded.newBuilder().setId(question.getReturned().getId());
        Consumer<Long> answer =
                row -> peers.waves().answer(from, question, Note.newBuilder().setSucceeded(taken.setThrough(row)));
        if (through == 0) {
            answer.accept(0L);
        } else {
            owners.forEach(presumedDead::remove);
            disk.whenCommitted(failure -> answer.accept(failure.isEmpty() ? through : 0));
        }
    }

    /** This node may be gone when the owners return. To be called once a drain has placed all jobs. */
    void passOnTakeovers() {
        if (!hasPassedOn) {

            Optional<NodeId> heir = peers.standby(node -> peers.has(node, Capability.STORAGE));
            hasPassedOn = !backlog.takeovers().isEmpty() && heir.isPresent();
            if (hasPassedOn) {
                Wire.Takeovers takeovers = backlog.takeovers().all();
                peers.send(heir.get(), Note.newBuilder().setTakeovers(takeovers));
            }
        }
    }

    /** Takes jobs of a draining owner if they fit into {@code roomBytes}, if need be in the place of second copies. */
    void onHanded(NodeId owner, Handed parcel, List<JobCopy> jobs, long roomBytes) {
        boolean spills = parcel.getToDisk() && !parcel.getMayRun() && room.spills();
        long bytes = unknownBytes(owner, jobs);
        if (peers.isDraining(peers.self())
                || disk.isRefusing()
                || !peers.isMember(owner)
                || (parcel.getToDisk() && !hasDiskFor(jobs))
                || !(spills || makeRoom(bytes, roomBytes, owner))) {
            answer(owner, parcel.getSerial(), false, 0);
            return;
        }
        List<JobCopy> taken = jobs.stream().map(job -> copies.take(owner, job)).toList();
        if (spills) {
            taken.forEach(this::store);
        } else if (room.spills() && !room.maySchedule(0)) {
            // Otherwise each rollout would add to the delayed jobs in memory, until there is none left for jobs that
            // are due.
            Map<Boolean, List<JobCopy>> byDelay = taken.stream()
                    .collect(Collectors.partitioningBy(
                            job -> job.status().isScheduled(peers.clock().nowNs())));
            byDelay.get(true).forEach(this::store);
            adopt(byDelay.get(false), parcel.getMayRun(), null);
        } else {
            adopt(taken, parcel.getMayRun(), null);
        }
        confirm(owner, parcel.getSerial());
    }

    private long unknownBytes(NodeId owner, List<JobCopy> jobs) {
        return jobs.stream()
                .filter(job -> !copies.has(owner, job.id()) && backlog.get(job.id()) == null)
                .mapToLong(job -> Job.bytes(job.message()))
                .sum();
    }

    /** Takes ids and ordered jobs as the holder of their group. The reply is whether disk and standby have them. */
    void onKeys(NodeId owner, KeyParcel parcel, List<JobCopy> jobs, long roomBytes, Consumer<Boolean> reply) {
        long nowNs = peers.clock().nowNs();
        List<IdTable.Entry> ids = IdTable.decode(parcel.getIds(), 0, nowNs);
        long bytes = unknownBytes(owner, jobs)
                + IdTable.ENTRY_BYTES
                        * ids.stream()
                                .filter(id -> !copies.has(owner, id, nowNs))
                                .count();
        if (!peers.isMember(owner)
                || disk.isFailing()
                || (parcel.getToDisk() && !disk.isOn())
                || !makeRoom(bytes, roomBytes, owner)) {
            reply.accept(false);
            return;
        }
        adopt(jobs.stream().map(job -> copies.take(owner, job)).toList(), parcel.getMayRun(), null);
        backlog.ids().adopt(parcel.getIds().getGroup(), ids);
        disk.whenCommitted(failure -> {
            if (peers.isDraining(owner)) {
                backlog.replication().whenCopiedOrLagging(() -> reply.accept(failure.isEmpty()));
            } else {
                backlog.replication().whenCopied(nodes -> reply.accept(failure.isEmpty()));
            }
        });
    }

    private boolean hasDiskFor(List<JobCopy> jobs) {
        return disk.isOn()
                && jobs.stream().allMatch(job -> disk.refusal(job.group()).isEmpty());
    }

    /** Takes a job like a new one: into the memory while that has room, and otherwise onto the disk alone. */
    private void store(JobCopy job) {
        GroupTable.Group group = groups.obtain(job.group(), peers.clock().next(), 0);
        int bytes = Job.bytes(job.message());
        if (backlog.get(job.id()) != null || (group != null && room.fitsInMemory(group, job))) {
            adopt(List.of(job), false, null);
        } else {
            spilledBytes = bytes + (backlog.spill().isEmpty() ? 0 : spilledBytes);
            backlog.spill().enter(job);
        }
    }

    /** An owner that is in reach has its jobs without these copies, and looks for another standby. The fewest copies go first. */
    private boolean makeRoom(long bytes, long roomBytes, NodeId sender) {
        if (bytes == 0 || bytes <= roomBytes) {
            return true;
        }
        long allowed = copies.bytes() - (bytes - roomBytes);
        List<NodeId> owners = copies.owners().stream()
                .filter(peers::isReachable)
                .sorted(Comparator.comparing((NodeId owner) -> !owner.equals(sender))
                        .thenComparingInt(copies::count))
                .toList();
        for (NodeId owner : owners) {
            if (allowed >= 0 && copies.bytes() > allowed) {
                copies.take(owner);
                peers.send(owner, Note.newBuilder().setCopied(Verdict.getDefaultInstance()));
            }
        }
        return copies.bytes() <= allowed;
    }

    /** A node of release 0.2 hands all its jobs to its standby. */
    void onTakeOver(NodeId owner, long serial) {
        if (peers.isDraining(peers.self()) || !copies.isAt(owner, serial)) {
            answer(owner, serial, false, 0);
            return;
        }
        adopt(copies.take(owner), true, null);
        confirm(owner, serial);
    }

    private void confirm(NodeId owner, long serial) {
        disk.whenCommitted(failure -> {
            // After a failure the owner keeps its rows, at the risk that the jobs run twice.
            backlog.replication()
                    .whenCopiedOrLagging(() -> answer(
                            owner, serial, failure.isEmpty(), backlog.spill().isEmpty() ? 0 : spilledBytes));
        });
    }

    private void answer(NodeId owner, long serial, boolean isTaken, long bytesOnDisk) {
        Verdict.Builder verdict = Verdict.newBuilder().setSerial(serial).setAccepted(isTaken);
        peers.send(owner, Note.newBuilder().setTookOver(verdict.setOwnedBytes(backlog.bytes() + bytesOnDisk)));
    }

    /**
     * Becomes the owner of jobs.
     *
     * @param mayRun whether workers may have some, so that they are asked first
     * @param presumed the owner that has not consented, or null
     */
    private void adopt(Collection<JobCopy> jobs, boolean mayRun, NodeId presumed) {
        for (JobCopy copy : jobs) {
            // A job with a key is not given back: this node may confirm duplicates of it, or become the holder of its
            // group.
            boolean isProvisional = presumed != null
                    && copy.message().source().equals(presumed.value())
                    && !JobOptions.of(copy.message().unpack()).isKeyed();
            Job known = backlog.get(copy.id());
            if (known == null) {
                groups.obtain(copy.group(), peers.clock().next(), 0);
                backlog.add(copy, mayRun ? Job.State.UNCERTAIN : Job.State.WAITING).isProvisional = isProvisional;
            } else {
                known.isProvisional &= isProvisional;
                attempts.merge(known, copy.status());
                // The other node may have taken it over from the present row, and is about to delete its own.
                backlog.rows().store(known);
            }
        }
        if (mayRun && !jobs.isEmpty()) {
            grants.inquireOfAll();
        }
    }
}
