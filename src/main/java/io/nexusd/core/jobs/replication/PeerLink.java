package io.nexusd.core.jobs.replication;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.Stored;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;

/** The requests that this node sends to one other node, and what the answers say of its room. It answers in order. Does no I/O. Not thread-safe. */
final class PeerLink {
    /** A node that answers nothing for this time gets no new jobs, if another node can take them. */
    private static final long LAG_NS = 2_000_000_000L;

    private static final long HURRIED_LAG_NS = 250_000_000L;

    /** After this time, nobody waits for its answers. */
    private static final long SILENT_NS = 2 * NotePeers.PATIENCE_NS;

    /** A request, with what gets its receipt and its answer. The answer is null if it may have been lost. */
    private record Request(long serial, boolean isQuestion, Runnable onReceived, Consumer<Stored> onAnswer) {}

    final NodeId node;

    /** The segments with changes for it. */
    final Set<SegmentSync> changed = new LinkedHashSet<>();

    /** The segments of which it lacks older jobs, in the order of their repair. Those for which a publish waits are the first. */
    final SequencedSet<SegmentSync> behind = new LinkedHashSet<>();

    /** The segments whose digests it is to be asked for. */
    final Set<SegmentSync> unasked = new LinkedHashSet<>();

    /** The segments for which it is asked again. Nothing waits for these answers, since on a slow link one would always be open. */
    final Set<SegmentSync> polled = new LinkedHashSet<>();

    boolean isGreetingDue;

    /** Whether the drain of this node is about to end. */
    boolean isHurried;

    /** Whether something has happened that may let a repair begin. */
    boolean isRepairDue;

    /** Whether it is to get all ends that this node remembers. */
    boolean areEndsDue;

    /** The size of the older jobs that are being read for it, or are on their way. */
    long repairBytes;

    final RepairPace repairPace = new RepairPace();

    /** The size of the jobs that it owns, with those that this node has handed to it since its last answer. */
    long ownedBytes;

    private final NotePeers peers;
    private final Deque<Request> requests = new ArrayDeque<>();
    private Stored state;

    /** The size of the last merge that it has declined; 0 if it has taken one since. */
    private long declinedBytes;

    private long declinedNs;
    private long progressNs;
    private long serial;
    private int questions;

    PeerLink(NotePeers peers, NodeId node) {
        this.peers = peers;
        this.node = node;
        state = Stored.newBuilder()
                .setRoomBytes(Long.MAX_VALUE)
                .setHasDiskRoom(peers.placement().hasDisk(node))
                .build();
        declinedNs = peers.clock().nowNs() - SILENT_NS;
    }

    void send(Merge.Builder merge, List<JobCopy> jobs, Runnable onReceived, Consumer<Stored> onAnswer) {
        Wire.Jobs encoded = JobCodec.encodeForOwner(jobs, peers.clock().nowNs());
        send(SegmentNote.newBuilder().setMerge(merge), encoded, new Request(++serial, false, onReceived, onAnswer));
    }

    /** Sends a comparison. The answer to a question is {@linkplain #isComparing awaited}. */
    void send(Compare.Builder compare, boolean isQuestion, Consumer<Stored> onAnswer) {
        questions += isQuestion ? 1 : 0;
        send(
                SegmentNote.newBuilder().setCompare(compare),
                Wire.Jobs.getDefaultInstance(),
                new Request(++serial, isQuestion, () -> {}, onAnswer));
    }

    private void send(SegmentNote.Builder note, Wire.Jobs jobs, Request request) {
        progressNs = requests.isEmpty() ? peers.clock().nowNs() : progressNs;
        requests.add(request);
        peers.send(
                node,
                Note.newBuilder()
                        .setSegments(Wire.Segments.newBuilder()
                                .setNote(note.setSerial(request.serial()))
                                .setJobs(jobs)));
    }

    void onReceived(long ofRequest) {
        for (Request request : requests) {
            if (request.serial() == ofRequest) {
                request.onReceived().run();
                return;
            }
        }
    }

    /** Takes an answer. Returns false if it shows that an earlier request or answer was lost. */
    boolean onStored(long ofRequest, Stored answer) {
        if (requests.isEmpty() || ofRequest < requests.element().serial()) {
            return true;
        }
        if (ofRequest > requests.element().serial()) {
            return false;
        }
        progressNs = peers.clock().nowNs();
        state = answer.getDigestsCount() == 0
                ? answer
                : answer.toBuilder().clearDigests().build();
        ownedBytes = requests.size() == 1 ? answer.getOwnedBytes() : Math.max(ownedBytes, answer.getOwnedBytes());
        end(requests.remove(), answer);
        return true;
    }

    private void end(Request request, Stored answer) {
        questions -= request.isQuestion() ? 1 : 0;
        request.onAnswer().accept(answer);
    }

    /** Gives up all open requests. */
    void reset() {
        while (!requests.isEmpty()) {
            end(requests.remove(), null);
        }
    }

    /** Notes the answer to a merge with jobs or ids of this size. */
    void onOffered(long bytes, boolean isTaken) {
        declinedBytes = isTaken ? 0 : bytes;
        declinedNs = isTaken ? declinedNs : peers.clock().nowNs();
    }

    int openRequests() {
        return requests.size();
    }

    /** Whether a comparison with it has yet to end. */
    boolean isComparing() {
        return questions > 0 || isGreetingDue || !unasked.isEmpty();
    }

    long silentNs() {
        return requests.isEmpty() ? 0 : peers.clock().nowNs() - progressNs;
    }

    /** Whether its answers can be waited for. */
    boolean answers() {
        return peers.isReachable(node) && silentNs() < SILENT_NS;
    }

    /** Whether it can keep copies, and answers without delay. */
    boolean isFit() {
        return isResponsive() && !state.getSlow();
    }

    boolean isResponsive() {
        return peers.canStandBy(node) && silentNs() < (isHurried ? HURRIED_LAG_NS : LAG_NS);
    }

    boolean hasDiskRoom() {
        return state.getHasDiskRoom();
    }

    /** Whether it can be expected to take further jobs, on its disk or in memory. */
    boolean hasRoom() {
        return declinedBytes == 0
                || (sinceDeclinedNs() > LAG_NS / 2 && (hasDiskRoom() || state.getRoomBytes() >= declinedBytes));
    }

    /** The memory that it had left for copies at its last answer. */
    long roomBytes() {
        return state.getRoomBytes();
    }

    /** Whether its last answer may be outdated in a way that matters. */
    boolean needsProbe() {
        return !hasRoom()
                || state.getSlow()
                || (peers.isDraining(node) && !isRetiring())
                || hasDiskRoom() != peers.placement().hasDisk(node);
    }

    long sinceDeclinedNs() {
        return peers.clock().nowNs() - declinedNs;
    }

    boolean isRetiring() {
        return state.getRetiring();
    }

    boolean keepsSingleCopies() {
        return state.getSingleCopies();
    }
}
