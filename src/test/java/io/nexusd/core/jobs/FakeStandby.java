package io.nexusd.core.jobs;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.Stored;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** A server that records the merges that it gets, and acknowledges them unless it lags. It is no member until it {@linkplain #join joins}. */
public final class FakeStandby {
    public static final NodeId ID = new NodeId("standby");

    public final List<Merge> merges = new ArrayList<>();
    public boolean lags;
    public boolean isDeclining;

    private final NotePeers peers;
    private final Replication replication;
    private final Supplier<List<Note>> inbox;

    FakeStandby(NotePeers peers, Replication replication, Supplier<List<Note>> inbox) {
        this.peers = peers;
        this.replication = replication;
        this.inbox = inbox;
    }

    /** Becomes a member, and gives the node under test the same rank. */
    public void join(Rank rank) {
        peers.setRole(Settings.Role.SERVER, rank == Rank.SERVER_WITH_DISK, Settings.Placement.RANKED);
        TestPeers.add(peers, ID.value(), rank);
        replication.setEnabled(true);
    }

    /** The statuses that it has got apart from their jobs. */
    public List<JobStatus> changed() {
        return merges.stream()
                .flatMap(merge -> merge.getPartsList().stream())
                .flatMap(part -> part.getStatusesList().stream())
                .map(status -> SegmentCodec.decode(status, 0, peers.clock().nowNs()))
                .toList();
    }

    /** Returns whether there was a request to answer. */
    boolean answer() {
        List<SegmentNote> requests = lags
                ? List.of()
                : inbox.get().stream()
                        .filter(Note::hasSegments)
                        .map(note -> note.getSegments().getNote())
                        .toList();
        for (SegmentNote request : requests) {
            boolean hasDisk = peers.placement().hasDisk(ID);
            Stored.Builder answer = Stored.newBuilder()
                    .setDeclined(isDeclining && request.hasMerge())
                    .setOnDisk(hasDisk)
                    .setHasDiskRoom(hasDisk && !isDeclining)
                    .setRoomBytes(isDeclining ? 0 : Long.MAX_VALUE)
                    .addAllDigests(request.getCompare().getDigestsList());
            if (request.hasMerge() && !isDeclining) {
                merges.add(request.getMerge());
            }
            replication.onNote(
                    ID,
                    SegmentNote.newBuilder()
                            .setSerial(request.getSerial())
                            .setStored(answer)
                            .build(),
                    List.of());
        }
        return !requests.isEmpty();
    }
}
