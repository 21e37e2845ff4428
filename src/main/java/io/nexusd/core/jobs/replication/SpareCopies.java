package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.SegmentPart;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The copies that a draining node without a disk leaves at a third server. Only an owner names a replica, but the owner may not reach a server
 * that this node reaches. A spare copy changes no assignment: its node follows the owner, and claims the jobs if the owner ends. Does no I/O. Not
 * thread-safe.
 */
final class SpareCopies {
    /** The jobs of a segment that one server has acknowledged. */
    private record Spare(PeerLink at, BitSet jobs) {}

    private final NotePeers peers;
    private final JobDisk disk;
    private final Syncs syncs;
    private final PeerLinks links;
    private final SegmentSender sender;
    private final Map<SegmentSync, Spare> spares = new HashMap<>();

    /** One segment is on its way at a time. */
    private boolean isSending;

    SpareCopies(ReplicationParts parts, SegmentSender sender) {
        peers = parts.peers();
        disk = parts.disk();
        syncs = parts.syncs();
        links = parts.links();
        this.sender = sender;
    }

    /** The server that has yet to get jobs of a segment; empty if they need no spare copy, or no server has room for it. */
    private Optional<PeerLink> receiverOf(SegmentSync sync) {
        NodeId owner = sync.segment.assignment().owner();
        SegmentSync.Report report = sync.reports.get(owner);
        boolean hasOtherReplica = sync.segment
                .assignment()
                .replica()
                .filter(replica -> sync.isAcknowledgedBy(replica) && peers.canStandBy(replica))
                .isPresent();
        if (report == null || !report.lacksRoom() || hasOtherReplica) {
            return Optional.empty();
        }
        Spare spare = spares.get(sync);
        if (spare != null
                && peers.canStandBy(spare.at().node)
                && lacking(sync, spare.at()).isEmpty()) {
            return Optional.empty();
        }
        return links.best(link -> !link.node.equals(owner) && link.hasRoom() && link.isResponsive())
                .filter(link -> !lacking(sync, link).isEmpty());
    }

    private BitSet lacking(SegmentSync sync, PeerLink link) {
        BitSet jobs = sync.segment.bodies();
        Spare spare = spares.get(sync);
        if (spare != null && spare.at().equals(link)) {
            jobs.andNot(spare.jobs());
        }
        return jobs;
    }

    /** The segments whose second copies end with this node. */
    private Collection<SegmentSync> ending() {
        return disk.isOn() || !links.isEnabled() ? List.of() : syncs.all();
    }

    boolean isDue() {
        return ending().stream().anyMatch(sync -> receiverOf(sync).isPresent());
    }

    /** Sends the next segment. To be called in each review during a drain. */
    void advance() {
        for (SegmentSync sync : ending()) {
            if (isSending) {
                return;
            }
            receiverOf(sync).ifPresent(link -> send(sync, link));
        }
    }

    private void send(SegmentSync sync, PeerLink link) {
        Segment segment = sync.segment;
        MergeDraft draft = new MergeDraft(link);
        SegmentPart.Builder part = draft.addPart(segment);
        lacking(sync, link).stream()
                .forEach(slot -> draft.addJob(part, new Item(slot, segment.revision(slot), segment.inMemory(slot))));
        draft.merge.setSpare(true);
        Spare spare = new Spare(link, segment.bodies());
        isSending = true;
        draft.send(answer -> {
            isSending = false;
            sender.onAnswer(link, answer);
            if (MergeDraft.isTaken(answer)) {
                spares.put(sync, spare);
                syncs.isReviewDue = true;
            }
        });
    }
}
