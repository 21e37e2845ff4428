package io.nexusd.core.jobs.replication;

import com.google.protobuf.ByteString;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.FinishedSeries;
import io.nexusd.proto.jobs.Predecessor;
import io.nexusd.proto.jobs.SegmentDigest;
import io.nexusd.proto.jobs.SegmentPart;
import io.nexusd.proto.jobs.Stored;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Sends each target the changes of its segments, and asks nodes for their digests. Does no I/O. Not thread-safe. */
final class SegmentSender {
    /** More than a submission, so that its mark seldom has to wait for the answer to an earlier merge. */
    private static final int MERGE_BYTES = 1024 * 1024;

    private static final int COMPARE_BYTES = 256 * 1024;

    /** Statuses and ends collect while this many requests are open. New jobs never wait, since the windows of their publishers bound them. */
    private static final int WINDOW = 8;

    /** The former places of the jobs of one batch that are moving to new segments. */
    final Map<Place, Place> formerPlaces = new HashMap<>(0);

    private final NotePeers peers;
    private final SegmentTable table;
    private final JobDisk disk;
    private final Syncs syncs;
    private final Servers servers;
    private final IdSender ids;
    private final Durability durability;

    SegmentSender(
            NotePeers peers,
            SegmentTable table,
            JobDisk disk,
            Syncs syncs,
            Servers servers,
            IdSender ids,
            Durability durability) {
        this.peers = peers;
        this.table = table;
        this.disk = disk;
        this.syncs = syncs;
        this.servers = servers;
        this.ids = ids;
        this.durability = durability;
    }

    /** Sends what is due for a node in reach. */
    void flush(PeerLink link) {
        if (link.isGreetingDue || link.areEndsDue || !link.unasked.isEmpty() || !link.polled.isEmpty()) {
            compare(link);
        }
        if (!link.changed.isEmpty()
                && (link.openRequests() < WINDOW || link.changed.stream().anyMatch(sync -> !sync.unsent.isEmpty()))) {
            merge(link);
        } else if (ids.hasUnsent(link)) {
            next(link, new MergeDraft(link));
        }
    }

    /** A replica has acknowledged older jobs, for which ids may have waited. */
    void onRepaired() {
        ids.onRepaired(peers.clock().nowNs());
    }

    private void compare(PeerLink link) {
        if (link.areEndsDue) {
            link.areEndsDue = false;
            sendFinished(link, table.finished().changedWithin(Long.MAX_VALUE));
            syncs.all().stream().filter(sync -> !sync.segment.hasOpenJobs()).forEach(link.unasked::add);
        }
        link.polled.removeAll(link.unasked);
        ask(link, link.unasked, true);
        ask(link, link.polled, false);
        // It comes last, because its receiver may stop waiting for this node.
        if (link.isGreetingDue) {
            link.isGreetingDue = false;
            send(link, Compare.newBuilder().setGreeting(servers.greeting()), true);
        }
    }

    private void ask(PeerLink link, Set<SegmentSync> due, boolean isQuestion) {
        List<SegmentDigest> digests =
                due.stream().map(sync -> digestFor(link, sync)).toList();
        due.clear();
        for (List<SegmentDigest> some : Parts.of(digests, SegmentDigest::getSerializedSize, COMPARE_BYTES)) {
            send(link, Compare.newBuilder().addAllDigests(some), isQuestion);
        }
    }

    private SegmentDigest digestFor(PeerLink link, SegmentSync sync) {
        SegmentDigest.Builder digest = digestOf(sync.segment, disk);
        if (sync.isInTransit && sync.restingHere != null && link.equals(sync.target)) {
            digest.setResting(ByteString.copyFrom(sync.restingHere.toByteArray()));
        }
        return digest.build();
    }

    /** A failing disk may not have committed its rows. */
    static SegmentDigest.Builder digestOf(Segment segment, JobDisk disk) {
        return SegmentCodec.encode(segment.digest()).setOnDisk(disk.isOn() && !disk.isFailing() && segment.isOnDisk());
    }

    void sendFinished(PeerLink link, List<FinishedSeries> finished) {
        for (List<FinishedSeries> some : Parts.of(finished, FinishedSeries::getSerializedSize, COMPARE_BYTES)) {
            send(link, Compare.newBuilder().addAllFinished(some), false);
        }
    }

    /** Asks for nothing. The answer states the room of a node, and shows whether an earlier answer was lost. */
    void probe(PeerLink link) {
        send(link, Compare.newBuilder(), false);
    }

    private void send(PeerLink link, Compare.Builder compare, boolean isQuestion) {
        link.send(compare, isQuestion, answer -> {
            syncs.isReviewDue = true;
            onAnswer(link, answer);
        });
    }

    /** Takes the digests in any answer. */
    void onAnswer(PeerLink link, Stored answer) {
        if (answer != null) {
            answer.getDigestsList().forEach(digest -> syncs.onDigest(link, digest, !answer.getFailed()));
            syncs.isReviewDue |= !MergeDraft.isTaken(answer);
        }
    }

    private void merge(PeerLink link) {
        MergeDraft draft = new MergeDraft(link);
        List<SegmentSync> changed = List.copyOf(link.changed);
        link.changed.clear();
        for (SegmentSync sync : changed) {
            boolean needsRoom =
                    sync.predecessors.isEmpty() || !sync.unsent.stream().allMatch(sync.predecessors::containsKey);
            if (!sync.unsent.isEmpty() && ((needsRoom && !link.hasRoom()) || sync.isDeclined)) {
                sync.unsent.clear();
                sync.isDeclined = true;
                syncs.isReviewDue = true;
            }
            do {
                draft = draft.bytes() < MERGE_BYTES ? draft : next(link, draft);
                addPart(draft, sync);
            } while (!sync.unsent.isEmpty());
        }
        next(link, draft);
    }

    /** Sends a merge with the ids that may go with it, and any further pages of ids. Returns an empty draft. */
    private MergeDraft next(PeerLink link, MergeDraft full) {
        MergeDraft draft = full;
        for (boolean hasMore = true; hasMore; draft = new MergeDraft(link)) {
            hasMore = ids.hasUnsent(link) && ids.addTo(draft, peers.clock().nowNs());
            if (!draft.isEmpty()) {
                draft.merge.setWantsReceipt(durability.wantsReceipt());
                draft.send(answer -> onAnswer(link, answer));
            }
        }
        return draft;
    }

    private void addPart(MergeDraft draft, SegmentSync sync) {
        Segment segment = sync.segment;
        SegmentPart.Builder part = draft.addPart(segment);
        BitSet sent = new BitSet();
        for (int slot = sync.unsent.nextSetBit(0);
                slot >= 0 && (sent.isEmpty() || draft.bytes() < MERGE_BYTES);
                slot = sync.unsent.nextSetBit(slot)) {
            sync.unsent.clear(slot);
            if (segment.inMemory(slot) != null) {
                sent.set(slot);
                draft.addJob(part, new Item(slot, segment.revision(slot), segment.inMemory(slot)));
                addPredecessor(part, sync, slot);
            } else {
                sync.unconfirmed.clear(slot);
                sync.missing().set(slot, segment.has(slot));
                syncs.onMissing(sync);
            }
        }
        sync.unsentStatuses.forEach((slot, status) -> {
            if (segment.has(slot) && !sent.get(slot)) {
                draft.addStatus(
                        part,
                        SegmentCodec.encode(
                                        segment.revision(slot),
                                        status,
                                        0,
                                        peers.clock().nowNs())
                                .setSlot(slot)
                                .build());
            }
        });
        draft.onJobsAdded(segment, sent);
        sync.unsentStatuses.clear();
        sync.exposures += sent.isEmpty() ? 0 : 1;
        long through = sync.unsent.isEmpty() ? sync.progress.changed : 0;
        int generation = sync.generation;
        draft.onReceived(() -> {
            if (generation == sync.generation && !sync.isDeclined) {
                sync.progress.received = Math.max(sync.progress.received, through);
            }
        });
        draft.onAnswer(answer -> {
            if (answer != null && generation == sync.generation) {
                onAnswered(sync, sent, through, answer);
            }
        });
    }

    void addPredecessor(SegmentPart.Builder part, SegmentSync sync, int slot) {
        Place predecessor = formerPlaces.isEmpty()
                ? sync.predecessors.get(slot)
                : formerPlaces.getOrDefault(new Place(sync.segment, slot), sync.predecessors.get(slot));
        if (predecessor != null) {
            Predecessor.Builder stated =
                    part.addPredecessorsBuilder().setSuccessor(slot).setSlot(predecessor.slot());
            Segment segment = predecessor.segment();
            stated.setHead(
                    SegmentCodec.encode(new Head(segment.id, segment.assignment(), 0, new BitSet(), new BitSet())));
        }
    }

    private void onAnswered(SegmentSync sync, BitSet sent, long through, Stored answer) {
        syncs.touch(sync);
        if (!sent.isEmpty() && !MergeDraft.isTaken(answer)) {
            sync.isDeclined |= sent.intersects(sync.unconfirmed);
            sync.exposures -= answer.getFailed() || sync.exposures == 0 ? 0 : 1;
            return;
        }
        if (!sent.isEmpty()) {
            sync.unconfirmed.andNot(sent);
            sync.missing().andNot(sent);
            sync.isTargetOnDisk &= answer.getOnDisk();
            sync.predecessors.keySet().removeIf(sent::get);
            sync.exposures = sync.unconfirmed.isEmpty() ? 0 : sync.exposures;
        }
        if (!sync.isDeclined) {
            sync.progress.onAnswered(through, MergeDraft.keptBy(answer));
        }
        if (!sync.progress.isOpen()) {
            syncs.open.remove(sync);
            syncs.isReviewDue |= sync.segment.isFinished();
        }
    }

    /** Ends the wait for a target that is missing, silent or full. A repair brings the jobs later. */
    void giveUp(SegmentSync sync) {
        sync.progress.giveUp(sync.exposures > 0);
        sync.missing().or(sync.unconfirmed);
        sync.unconfirmed.clear();
        sync.unsent.clear();
        sync.predecessors.clear();
        sync.exposures = 0;
        sync.isDeclined = false;
        if (sync.target == null) {
            sync.unsentStatuses.clear();
        }
        syncs.open.remove(sync);
        syncs.onMissing(sync);
        syncs.isReviewDue |= sync.segment.isFinished();
    }
}
