package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.segment.Head;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.model.JobCopy;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.FinishedSeries;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.Predecessor;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.RevisedStatus;
import io.nexusd.proto.jobs.SegmentDigest;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.SegmentPart;
import io.nexusd.proto.jobs.Stored;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiPredicate;

/** Applies the merges and comparisons of other nodes, and answers each after its commit. Does no I/O. Not thread-safe. */
final class SegmentReceiver {
    private final NotePeers peers;
    private final SegmentTable table;
    private final JobDisk disk;
    private final Syncs syncs;
    private final PeerLinks links;
    private final Servers servers;
    private final IdStore ids;
    private long roomBytes = Long.MAX_VALUE;
    private long reserveBytes;

    SegmentReceiver(
            NotePeers peers,
            SegmentTable table,
            JobDisk disk,
            Syncs syncs,
            PeerLinks links,
            Servers servers,
            IdStore ids) {
        this.peers = peers;
        this.table = table;
        this.disk = disk;
        this.syncs = syncs;
        this.links = links;
        this.servers = servers;
        this.ids = ids;
    }

    /** Sets the memory that is left for copies, which is negative while the reserve is in use. */
    void setRoom(long bytes, long reserve) {
        roomBytes = bytes;
        reserveBytes = reserve;
    }

    long roomBytes() {
        return roomBytes;
    }

    void onCompare(PeerLink from, long serial, Compare compare) {
        for (FinishedSeries series : compare.getFinishedList()) {
            table.merge(series).forEach(segment -> syncs.merge(from, Head.finished(segment.id), false));
        }
        Stored.Builder answer = Stored.newBuilder();
        for (SegmentDigest digest : compare.getDigestsList()) {
            addDigest(answer, SegmentCodec.decode(digest.getHead()).id(), syncs.onDigest(from, digest, false));
        }
        if (compare.hasGreeting()) {
            servers.onGreeting(from.node, compare.getGreeting());
            syncs.isReviewDue = true;
        }
        answer(from, serial, answer);
    }

    private void addDigest(Stored.Builder answer, SegmentId id, SegmentSync sync) {
        if (sync != null) {
            answer.addDigests(
                    SegmentSender.digestOf(sync.segment, disk).setLacksRoom(syncs.isOwner(sync) && lacksPartner()));
        } else if (table.finished().contains(id)) {
            answer.addDigestsBuilder().setHead(SegmentCodec.encode(Head.finished(id)));
        }
    }

    private boolean lacksPartner() {
        return links.partner() == null || (disk.isOn() && !links.partner().hasDiskRoom());
    }

    void onMerge(PeerLink from, long serial, Merge merge, List<JobCopy> jobs) {
        Stored.Builder answer = Stored.newBuilder();
        List<SegmentSync> copies = new ArrayList<>();
        boolean isAssigned = true;
        for (SegmentPart part : merge.getPartsList()) {
            Head head = SegmentCodec.decode(part.getHead());
            SegmentSync sync = syncs.merge(from, head, true);
            copies.add(sync);
            if (sync == null
                    || !sync.segment.isRead()
                    || !sync.segment.assignment().equals(head.assignment())) {
                addDigest(answer, head.id(), sync);
            }
            isAssigned &= part.getSlotsCount() == 0
                    || sync == null
                    || (sync.segment.isRead()
                            && (merge.getSpare() || sync.segment.assignment().names(peers.self())));
        }
        List<List<IdTable.Entry>> entries = new ArrayList<>();
        long bytes = 0;
        for (RememberedIds group : merge.getIdsList()) {
            entries.add(IdTable.decode(group, 0, peers.clock().nowNs()));
            for (IdTable.Entry id : entries.getLast()) {
                bytes += isUnknown(id) ? IdTable.ENTRY_BYTES : 0;
            }
        }
        // An owner has its jobs in any case, so only a full or failing disk keeps them out.
        boolean toDisk = disk.takesReplicas()
                || (disk.isOn()
                        && !disk.isRefusing()
                        && !copies.isEmpty()
                        && copies.stream().allMatch(sync -> sync == null || syncs.isOwner(sync)));
        bytes += toDisk ? 0 : newBytes(merge, copies, jobs);
        boolean isTaken = isAssigned
                && (toDisk || !disk.isOn() || !merge.getNeedsDisk())
                && (bytes == 0 || bytes - (merge.getOnlyCopy() ? reserveBytes : 0) <= roomBytes);
        int first = 0;
        for (int i = 0; i < copies.size(); i++) {
            SegmentPart part = merge.getParts(i);
            if (copies.get(i) != null && copies.get(i).segment.isRead()) {
                BitSet taken = isAssigned ? successors(part) : new BitSet();
                if (isTaken) {
                    part.getSlotsList().forEach(taken::set);
                }
                apply(from, copies.get(i), part, jobs.subList(first, first + part.getSlotsCount()), taken, toDisk);
            }
            first += part.getSlotsCount();
        }
        for (List<IdTable.Entry> group : entries) {
            if (isTaken && !group.isEmpty()) {
                ids.merge(group.getFirst().group(), group);
            }
        }
        if (isTaken && merge.getWantsReceipt() && disk.isOn()) {
            send(from, SegmentNote.newBuilder().setSerial(serial).setReceived(true));
        }
        answer(from, serial, answer.setDeclined(!isTaken).setOnDisk(disk.isOn() && (toDisk || jobs.isEmpty())));
    }

    private boolean isUnknown(IdTable.Entry id) {
        return ids.table().get(id.group(), id.digest(), peers.clock().nowNs()) == null;
    }

    /** The slots of the jobs that replace jobs of this node. They take the room of those, or a move would cost a job its second copy. */
    private BitSet successors(SegmentPart part) {
        return successors(part, (former, slot) -> true);
    }

    /** Those whose predecessors meet a condition. */
    private BitSet successors(SegmentPart part, BiPredicate<Segment, Integer> condition) {
        BitSet slots = new BitSet();
        for (Predecessor predecessor : part.getPredecessorsList()) {
            Segment segment =
                    table.get(SegmentCodec.decode(predecessor.getHead()).id());
            int slot = predecessor.getSlot();
            slots.set(
                    predecessor.getSuccessor(), segment != null && segment.has(slot) && condition.test(segment, slot));
        }
        return slots;
    }

    private long newBytes(Merge merge, List<SegmentSync> copies, List<JobCopy> jobs) {
        long bytes = 0;
        Iterator<JobCopy> each = jobs.iterator();
        for (int i = 0; i < copies.size(); i++) {
            SegmentSync sync = copies.get(i);
            BitSet successors = successors(merge.getParts(i));
            for (int slot : merge.getParts(i).getSlotsList()) {
                JobCopy job = each.next();
                bytes += sync == null || successors.get(slot) || sync.segment.has(slot) || sync.segment.hasEnded(slot)
                        ? 0
                        : Segment.bytes(job);
            }
        }
        return bytes;
    }

    private void apply(
            PeerLink from, SegmentSync sync, SegmentPart part, List<JobCopy> jobs, BitSet taken, boolean toDisk) {
        Segment segment = sync.segment;
        BitSet news = new BitSet();
        // On a full volume too, a successor takes the row of its predecessor, which the same commit deletes.
        BitSet successors = successors(part, (former, slot) -> !disk.isRefusing() || former.isOnDisk(slot));
        for (int i = 0; i < jobs.size(); i++) {
            int slot = part.getSlots(i);
            boolean getsRow = toDisk || (successors.get(slot) && disk.isOn() && !disk.isFailing());
            news.set(
                    slot,
                    taken.get(slot)
                            && table.merge(segment, new Item(slot, part.getRevisions(i), jobs.get(i)), getsRow));
        }
        for (RevisedStatus status : part.getStatusesList()) {
            if (table.update(
                    segment,
                    status.getSlot(),
                    status.getRevision(),
                    SegmentCodec.decode(status, 0, peers.clock().nowNs()))) {
                news.set(status.getSlot());
            }
        }
        if (!news.isEmpty()) {
            sync.unsentStatuses.keySet().removeIf(news::get);
            syncs.onNews(from, sync);
            if (!from.equals(sync.target)) {
                sync.missing().or(news);
                syncs.onMissing(sync);
            }
        }
        for (Predecessor predecessor : part.getPredecessorsList()) {
            if (taken.get(predecessor.getSuccessor())) {
                Head head = SegmentCodec.decode(predecessor.getHead());
                head.ended().set(predecessor.getSlot());
                syncs.merge(from, head, true);
            }
        }
    }

    private void answer(PeerLink to, long serial, Stored.Builder answer) {
        table.flush();
        disk.whenCommitted(failure -> {
            // A copy in memory does not depend on the disk.
            boolean isKeptInMemory = !answer.getOnDisk() && answer.getDigestsCount() == 0;
            answer.setFailed(failure.isPresent() && !isKeptInMemory)
                    .setRoomBytes(roomBytes)
                    .setHasDiskRoom(disk.takesReplicas())
                    .setRetiring(peers.isRetiring())
                    .setSlow(disk.isSlow())
                    .setSingleCopies(!links.isEnabled())
                    .setOwnedBytes(disk.isOn() ? 0 : syncs.ownedBytes());
            send(to, SegmentNote.newBuilder().setSerial(serial).setStored(answer));
        });
    }

    private void send(PeerLink to, SegmentNote.Builder note) {
        peers.send(
                to.node,
                Note.newBuilder().setSegments(Wire.Segments.newBuilder().setNote(note)));
    }
}
