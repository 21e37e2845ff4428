package io.nexusd.core.jobs.segment;

import com.google.protobuf.ByteString;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.RevisedStatus;
import io.nexusd.proto.jobs.SegmentDigest;
import io.nexusd.proto.jobs.SegmentHead;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/** Heads, digests and statuses in notes and rows. */
public final class SegmentCodec {
    private SegmentCodec() {}

    public static SegmentHead.Builder encode(Head head) {
        Assignment assignment = head.assignment();
        return SegmentHead.newBuilder()
                .setGroup(head.id().series().group())
                .setSeries(head.id().series().name())
                .setIndex(head.id().index())
                .setEpoch(assignment.epoch())
                .setOwner(assignment.owner().value())
                .setReplica(assignment.replica().map(NodeId::value).orElse(""))
                .setSize(head.size())
                .setEnded(encode(head.ended()))
                .setOffered(encode(head.offered()));
    }

    public static Head decode(SegmentHead head) {
        return new Head(
                new SegmentId(
                        new Series(head.getGroup().intern(), head.getSeries().intern()), head.getIndex()),
                new Assignment(
                        head.getEpoch(),
                        new NodeId(head.getOwner()),
                        Optional.of(head.getReplica())
                                .filter(id -> !id.isEmpty())
                                .map(NodeId::new)),
                head.getSize(),
                decode(head.getEnded()),
                decode(head.getOffered()));
    }

    public static SegmentDigest.Builder encode(Digest digest) {
        SegmentDigest.Builder out = SegmentDigest.newBuilder()
                .setHead(encode(digest.head()))
                .setBodies(encode(digest.bodies()))
                .setOnDisk(digest.isOnDisk())
                .setUnread(!digest.isRead());
        Arrays.stream(digest.revisions()).forEach(out::addRevisions);
        return out;
    }

    public static Digest decode(SegmentDigest digest) {
        return new Digest(
                decode(digest.getHead()),
                decode(digest.getBodies()),
                digest.getRevisionsList().stream().mapToLong(Long::longValue).toArray(),
                digest.getOnDisk(),
                !digest.getUnread());
    }

    private static ByteString encode(BitSet slots) {
        return ByteString.copyFrom(slots.toByteArray());
    }

    private static BitSet decode(ByteString slots) {
        return BitSet.valueOf(slots.toByteArray());
    }

    /** Encodes a status with its time on a clock that reads {@code nowMs}. */
    public static RevisedStatus.Builder encode(long revision, JobStatus status, long nowMs, long nowNs) {
        RevisedStatus.Builder out = RevisedStatus.newBuilder()
                .setRevision(revision)
                .setDeliveries(status.deliveries())
                .setError(status.error())
                .setLeaseHolder(status.lease().holder())
                .setLeaseMs(status.lease().durationMs());
        return switch (status.phase()) {
            case READY -> out;
            case DELAYED -> out.setDueMs(nowMs + status.delayMs(nowNs));
            case FAILED -> out.setFailedMs(nowMs - status.failedMs(nowNs));
        };
    }

    public static JobStatus decode(RevisedStatus in, long nowMs, long nowNs) {
        String error = JobStatus.cut(in.getError());
        if (in.hasFailedMs()) {
            return JobStatus.failed(in.getDeliveries(), nowMs - in.getFailedMs(), error, nowNs);
        }
        return JobStatus.due(in.getDeliveries(), in.hasDueMs() ? in.getDueMs() - nowMs : 0, error, nowNs)
                .with(new JobStatus.Lease(in.getLeaseHolder(), in.getLeaseMs()));
    }
}
