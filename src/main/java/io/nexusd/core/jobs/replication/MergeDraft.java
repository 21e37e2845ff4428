package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentCodec;
import io.nexusd.model.JobCopy;
import io.nexusd.proto.jobs.Merge;
import io.nexusd.proto.jobs.RevisedStatus;
import io.nexusd.proto.jobs.SegmentPart;
import io.nexusd.proto.jobs.Stored;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Collects one merge, with what is to be done on its receipt and its answer. Does no I/O. Not thread-safe. */
final class MergeDraft {
    final Merge.Builder merge = Merge.newBuilder();

    /** Whether its answer shows if the receiver has room for further jobs. */
    boolean testsRoom = true;

    private final PeerLink link;
    private final List<JobCopy> jobs = new ArrayList<>();
    private final List<Runnable> onReceived = new ArrayList<>();
    private final List<Consumer<Stored>> onAnswer = new ArrayList<>();
    private final Map<Segment, BitSet> slots = new HashMap<>();
    private long bytes;

    MergeDraft(PeerLink link) {
        this.link = link;
    }

    SegmentPart.Builder addPart(Segment segment) {
        SegmentPart.Builder part = merge.addPartsBuilder().setHead(SegmentCodec.encode(segment.head()));
        bytes += part.getHead().getSerializedSize();
        return part;
    }

    void addJob(SegmentPart.Builder part, Item item) {
        part.addSlots(item.slot()).addRevisions(item.revision());
        jobs.add(item.job());
        bytes += Segment.bytes(item.job()) + item.job().status().error().length();
    }

    /** Notes the slots of a segment whose bodies were added. */
    void onJobsAdded(Segment segment, BitSet added) {
        slots.computeIfAbsent(segment, first -> new BitSet()).or(added);
    }

    boolean hasBody(Place job) {
        BitSet added = slots.get(job.segment());
        return added != null && added.get(job.slot());
    }

    void addStatus(SegmentPart.Builder part, RevisedStatus status) {
        part.addStatuses(status);
        bytes += status.getSerializedSize();
    }

    void addIds(Collection<IdTable.Entry> ids, long nowNs) {
        Map<String, List<IdTable.Entry>> byGroup = new LinkedHashMap<>();
        for (IdTable.Entry id : ids) {
            byGroup.computeIfAbsent(id.group(), first -> new ArrayList<>()).add(id);
        }
        byGroup.forEach((group, entries) -> merge.addIds(IdTable.encode(group, entries, 0, nowNs)));
        bytes += (long) IdTable.ENTRY_BYTES * ids.size();
    }

    /** Adds what gets the answer, which is null if it may have been lost. */
    void onAnswer(Consumer<Stored> action) {
        onAnswer.add(action);
    }

    void onReceived(Runnable action) {
        onReceived.add(action);
    }

    /** The memory that its content takes at the receiver. */
    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return merge.getPartsCount() + merge.getIdsCount() == 0;
    }

    /** Sends the merge. The {@code first} action gets the answer before the others. */
    void send(Consumer<Stored> first) {
        // The callbacks must not keep the jobs in memory.
        List<Runnable> receipts = onReceived;
        List<Consumer<Stored>> answers = onAnswer;
        PeerLink to = link;
        long offeredBytes = !testsRoom || (jobs.isEmpty() && merge.getIdsCount() == 0) ? 0 : bytes;
        boolean needsDisk = merge.getNeedsDisk();
        link.send(merge, jobs, () -> receipts.forEach(Runnable::run), answer -> {
            // With digests, the receiver has declined because of the assignment.
            if (answer != null
                    && offeredBytes > 0
                    && answer.getDigestsCount() == 0
                    && !(needsDisk && !answer.getHasDiskRoom() && answer.getRoomBytes() >= offeredBytes)) {
                to.onOffered(offeredBytes, isTaken(answer));
            }
            first.accept(answer);
            answers.forEach(action -> action.accept(answer));
        });
    }

    static boolean isTaken(Stored answer) {
        return answer != null && !answer.getDeclined() && !answer.getFailed();
    }

    static Kept keptBy(Stored answer) {
        return answer.getFailed() ? Kept.NOWHERE : answer.getOnDisk() ? Kept.ON_DISK : Kept.IN_MEMORY;
    }
}
