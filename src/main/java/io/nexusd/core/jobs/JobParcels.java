package io.nexusd.core.jobs;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Transfer;
import io.nexusd.core.jobs.Job.State;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The jobs of a draining owner as cargo. Those that wait leave as soon as a member takes them; running ones follow when their workers have
 * had their time. Does no I/O. Not thread-safe.
 */
final class JobParcels implements Transfer.Cargo<List<Job>> {

    private static final int PARCEL_BYTES = 256 * 1024;
    private static final long SLOW_NS = 1_000_000_000L;
    private static final List<State> RESTING = List.of(State.WAITING, State.DELAYED, State.FAILED);

    private final NotePeers peers;
    private final Backlog backlog;
    private final Grants grants;
    private final JobEffects effects;
    private final Transfer<List<Job>> transfer;

    /** The members that have got jobs which workers may have. */
    private final Set<NodeId> heirsOfLeases = new LinkedHashSet<>();

    /** The members whose last answer was that they have no room. */
    private final Set<NodeId> full = new HashSet<>();

    private boolean isFinal;
    private boolean isRetiring;
    private boolean isShortOfTime;

    JobParcels(NotePeers peers, Backlog backlog, Grants grants, JobEffects effects) {
        this.peers = peers;
        this.backlog = backlog;
        this.grants = grants;
        this.effects = effects;
        transfer = new Transfer<>(peers, this);
    }

    void retire() {
        isRetiring = true;
    }

    /** The drain ends soon. Jobs in a data directory outlast it. */
    void hurry() {
        isShortOfTime = !backlog.rows().isOn();
    }

    /** Hands over the running jobs too. */
    void includeRunning() {
        isFinal = true;
        grants.stop();
        if (!backlog.select(job -> job.state == State.LEASED).isEmpty()) {
            // The answers prove that every grant has arrived, so the next owner will learn of all leases.
            grants.inquireOfAll();
        }
    }

    /** Sends what the windows allow; returns whether jobs remain on a draining node. */
    boolean advance() {
        if (!peers.isDraining(peers.self())) {
            return false;
        }
        transfer.advance();
        if (!backlog.isEmpty()) {
            // Ordered jobs go to the holder of their group instead.
            transfer.place(
                    member -> keepsOptions(member) && !awaitsCopies(member),
                    () -> nextParcel(job -> job.keyQueue == null));
            transfer.place(
                    member -> !keepsOptions(member) && suits(member),
                    () -> nextParcel(job -> !job.hasOptions(peers.clock())));
        }
        return !backlog.isEmpty();
    }

    private boolean awaitsCopies(NodeId member) {
        return backlog.replication().standby().node().equals(Optional.of(member)) && isCongested();
    }

    /** Whether jobs that no other node or disk has wait for a link. */
    boolean isCongested() {
        if (backlog.rows().isOn()) {
            return false;
        }
        return backlog.replication().standby().exists()
                ? backlog.replication().isCongested()
                : (transfer.isBusy() || grants.awaitsAnswers())
                        && backlog.queues().stream().anyMatch(JobParcels::hasUnsent);
    }

    private static boolean hasUnsent(GroupQueue queue) {
        return RESTING.stream().anyMatch(state -> !queue.jobs(state).isEmpty())
                || queue.jobs(State.UNCERTAIN).stream().anyMatch(job -> !job.isLeaving);
    }

    private boolean keepsOptions(NodeId member) {
        return peers.has(member, Capability.JOB_STATUS);
    }

    /** Null if no job can leave at present. */
    private List<Job> nextParcel(Predicate<Job> mayLeave) {
        List<Job> parcel = collect(RESTING, mayLeave);
        if (parcel.isEmpty() && isFinal && !grants.awaitsAnswers()) {
            parcel = collect(List.of(State.LEASED, State.UNCERTAIN), mayLeave);
        }
        parcel.forEach(job -> backlog.setLeaving(job, true));
        return parcel.isEmpty() ? null : parcel;
    }

    private List<Job> collect(List<State> states, Predicate<Job> mayLeave) {
        List<Job> parcel = new ArrayList<>();
        int room = PARCEL_BYTES;
        for (GroupQueue queue : backlog.queues()) {
            for (State state : states) {
                for (Job job : queue.jobs(state)) {
                    if (job.isLeaving || !mayLeave.test(job)) {
                        continue;
                    }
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
                || (isShortOfTime
                        && silentNs > SLOW_NS
                        && peers.standby(other -> !other.equals(receiver) && suits(other) && !full.contains(other))
                                .isPresent());
    }

    @Override
    public Iterator<Transfer.Piece> pieces(List<Job> parcel, NodeId receiver, long id) {
        List<Job> open =
                parcel.stream().filter(job -> job.state != State.CLOSED).toList();
        List<JobCopy> jobs = open.stream().map(Job::copy).toList();
        boolean mayRun = open.stream().anyMatch(job -> job.state != State.HELD);
        if (mayRun) {
            heirsOfLeases.add(receiver);
        }
        Wire.Jobs encoded = JobCodec.encode(jobs, peers.clock().nowNs());
        Note.Builder note = Note.newBuilder();
        List<Note> notes;
        if (peers.has(receiver, Capability.TRANSFER)) {
            note.getHandedBuilder()
                    .setSerial(id)
                    .setJobs(encoded)
                    .setMayRun(mayRun)
                    .setToDisk(isRetiring);
            notes = List.of(note.build());
        } else {
            backlog.replication().leave(receiver);
            note.getCopyBuilder().setSerial(id).setFirst(true).setComplete(true).setJobs(encoded);
            notes = List.of(note.build(), Note.newBuilder().setTakeOver(id).build());
        }
        int bytes = jobs.stream().mapToInt(job -> Job.bytes(job.message())).sum();
        return List.of(new Transfer.Piece(notes, bytes)).iterator();
    }

    @Override
    public void onPlaced(List<Job> parcel, NodeId receiver) {
        List<Job> open =
                parcel.stream().filter(job -> job.state != State.CLOSED).toList();
        effects.forwarded(receiver, (int)
                open.stream().filter(job -> job.state != State.LEASED).count());
        open.forEach(backlog::close);
    }

    @Override
    public void onReturned(List<Job> parcel) {
        parcel.forEach(job -> backlog.setLeaving(job, false));
    }

    void onTookOver(NodeId from, Verdict answer) {
        if (answer.getAccepted()) {
            full.remove(from);
            transfer.onConfirmed(from, answer.getSerial());
        } else {
            full.add(from);
            transfer.onDeclined(from, answer.getSerial());
        }
        if (peers.has(from, Capability.TRANSFER)) {
            transfer.setLoad(from, answer.getOwnedBytes());
        }
    }

    /** Passes on to the next owners what workers have completed while the jobs were on their way. */
    void onReport(NodeId from, List<JobOutcome> outcomes) {
        for (NodeId heir : heirsOfLeases) {
            if (!heir.equals(from)) {
                List<JobOutcome> ended = outcomes.stream()
                        .filter(outcome -> outcome.result() != Result.RETURNED)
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
    void onReset(NodeId member) {
        transfer.onReset(member);
    }
}
