package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.SegmentDigest;
import io.nexusd.proto.jobs.SegmentHead;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.SegmentPart;
import io.nexusd.proto.jobs.Stored;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A replication among servers that only keep what they are sent, and answer as the test says. */
abstract class ScriptedMeshFixture extends HeadFixture {
    private final List<Peer> scripted = new ArrayList<>();
    private int nextIndex;

    /** Another node. It takes over each head that it is sent. */
    final class Peer {
        final NodeId id;
        /** What each answer states. */
        final Stored.Builder state;

        final List<SegmentNote> requests = new ArrayList<>();
        final Map<SegmentId, BitSet> bodies = new HashMap<>();
        final Map<SegmentId, Head> heads = new HashMap<>();
        boolean isSilent;
        boolean isFull;
        boolean isReading;

        private Peer(NodeId id) {
            this.id = id;
            boolean hasDisk = peers.placement().hasDisk(id);
            state = Stored.newBuilder()
                    .setOnDisk(hasDisk)
                    .setHasDiskRoom(hasDisk)
                    .setRoomBytes(Long.MAX_VALUE);
        }

        BitSet bodiesOf(SegmentId segment) {
            return bodies.computeIfAbsent(segment, first -> new BitSet());
        }

        int jobs() {
            return bodies.values().stream().mapToInt(BitSet::cardinality).sum();
        }

        List<Merge> merges() {
            return requests.stream()
                    .filter(SegmentNote::hasMerge)
                    .map(SegmentNote::getMerge)
                    .toList();
        }

        /** Removes the requests so far, and returns their comparisons. */
        List<Compare> takeCompares() {
            List<Compare> compares = requests.stream()
                    .filter(SegmentNote::hasCompare)
                    .map(SegmentNote::getCompare)
                    .toList();
            requests.clear();
            return compares;
        }

        /** Removes the requests so far, and returns the number of their digests. */
        int takeDigests() {
            return takeCompares().stream().mapToInt(Compare::getDigestsCount).sum();
        }

        void fill() {
            isFull = true;
            state.setHasDiskRoom(false).setRoomBytes(0);
        }

        void send(SegmentNote.Builder note, List<JobCopy> jobs) {
            replication.onNote(id, note.build(), jobs);
        }

        /** Sends a head with its first jobs. */
        void give(Head head, List<JobCopy> jobs) {
            SegmentPart.Builder part = SegmentPart.newBuilder().setHead(SegmentCodec.encode(head));
            IntStream.range(0, jobs.size()).forEach(slot -> part.addSlots(slot).addRevisions(0));
            bodiesOf(head.id()).set(0, head.size());
            send(SegmentNote.newBuilder().setMerge(Merge.newBuilder().addParts(part)), jobs);
        }

        void leave() {
            replication.onDown(id);
            TestPeers.remove(peers, id);
            scripted.remove(this);
        }

        void drain() {
            peers.onDraining(id);
            replication.review();
        }

        private boolean answer() {
            List<SegmentNote> notes = isSilent
                    ? List.of()
                    : sentTo(id).stream()
                            .map(note -> note.getSegments().getNote())
                            .filter(note -> note.hasMerge() || note.hasCompare())
                            .toList();
            notes.forEach(this::answer);
            return !notes.isEmpty();
        }

        private void answer(SegmentNote request) {
            requests.add(request);
            Stored.Builder answer = state.clone().setDeclined(isFull && request.hasMerge());
            for (SegmentPart part : request.getMerge().getPartsList()) {
                BitSet slots = bodiesOf(learn(part.getHead()));
                part.getSlotsList().stream().filter(slot -> !isFull).forEach(slots::set);
            }
            for (SegmentDigest digest : request.getCompare().getDigestsList()) {
                BitSet slots = bodiesOf(learn(digest.getHead()));
                answer.addDigests(digest.toBuilder()
                        .setBodies(ByteString.copyFrom(slots.toByteArray()))
                        .setOnDisk(state.getOnDisk())
                        .setUnread(isReading));
            }
            send(SegmentNote.newBuilder().setSerial(request.getSerial()).setStored(answer), List.of());
        }

        private SegmentId learn(SegmentHead stated) {
            Head head = SegmentCodec.decode(stated);
            heads.put(head.id(), head);
            return head.id();
        }
    }

    ScriptedMeshFixture() {
        peers.setRole(Settings.Role.SERVER, true, Settings.Placement.RANKED);
        replication.setEnabled(true);
    }

    /** To be called before the first member is added. */
    void removeDisk() {
        disk.isOn = false;
        peers.setRole(Settings.Role.SERVER, false, Settings.Placement.RANKED);
    }

    Peer peer(String name, Rank rank) {
        Peer peer = new Peer(TestPeers.add(peers, name, rank));
        scripted.add(peer);
        replication.onUp(peer.id);
        return peer;
    }

    /** Adds a server of the rank of this node. */
    Peer peer(String name) {
        return peer(name, disk.isOn ? Rank.SERVER_WITH_DISK : Rank.SERVER);
    }

    SegmentId nextSegment(Series series) {
        return new SegmentId(series, nextIndex++);
    }

    List<JobCopy> jobs(Series series, int count) {
        return Stream.generate(() -> series.isOrdered() ? ordered("k") : job())
                .limit(count)
                .toList();
    }

    /** Gives this node the replica of a new segment. */
    SegmentId replicate(Peer owner, int jobs) {
        SegmentId id = nextSegment(PLAIN);
        owner.give(head(id, assignment(1, owner.id, SELF), jobs), jobs(PLAIN, jobs));
        run();
        return id;
    }

    void drain(DrainPhase phase) {
        peers.onDraining(SELF);
        replication.proceed(phase);
        run();
    }

    void tick() {
        replication.tick();
        run();
    }

    /** Lets the replication, the disk and the members answer each other until all are idle. */
    void run() {
        for (int turns = 0, idle = 0; idle < 3; turns++) {
            assertThat(turns).as("turns until the node is idle").isLessThan(200);
            replication.advance();
            boolean isBusy = disk.answer();
            for (Peer peer : scripted) {
                isBusy |= peer.answer();
            }
            isBusy |= replication.release();
            idle = isBusy ? 0 : idle + 1;
        }
    }
}
