package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.model.JobBackup.State;
import io.nexusd.proto.jobs.RevisedStatus;
import io.nexusd.proto.jobs.StoredJob;
import io.nexusd.proto.jobs.StoredReplica;
import java.nio.ByteBuffer;

/**
 * Reads the states in the rows of jobs without a node. The parameter {@code aheadMs} is how far the clock of the data directory is ahead of the
 * wall clock. The end of a lease is no due time. Each method throws {@link IllegalArgumentException} for bytes that are no state.
 */
public final class StoredJobCodec {
    /** In format 1: the deliveries, a kind, and a time. A shorter state has the deliveries at most. */
    private static final int TIMED_BYTES = 2 * Long.BYTES + 1;

    private static final byte DELAYED = 0;
    private static final byte FAILED = 1;

    /** The state of a job that its owner had in memory, at its standby in format 1. */
    public record Replica(String group, State state) {}

    private StoredJobCodec() {}

    /** Reads a body or a status of format 2. */
    public static State ofSegment(byte[] state, long aheadMs) {
        try {
            RevisedStatus status = StoredJob.parseFrom(state).getStatus();
            boolean isDelayed = status.hasDueMs() && status.getLeaseMs() == 0;
            return new State(status.getRevision(), status.hasFailedMs(), isDelayed ? status.getDueMs() - aheadMs : 0);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Format 1 has no revisions, but the deliveries of a job ascend too. */
    public static State ofFormat1(byte[] state, long aheadMs) {
        ByteBuffer in = ByteBuffer.wrap(state);
        long deliveries = state.length < Long.BYTES ? 0 : in.getLong();
        if (state.length < TIMED_BYTES) {
            return new State(deliveries, false, 0);
        }
        byte kind = in.get();
        long timeMs = in.getLong();
        return new State(deliveries, kind == FAILED, kind == DELAYED && timeMs != 0 ? timeMs - aheadMs : 0);
    }

    public static Replica ofReplica(byte[] state, long aheadMs) {
        try {
            StoredReplica replica = StoredReplica.parseFrom(state);
            return new Replica(replica.getGroup(), ofFormat1(replica.getStatus().toByteArray(), aheadMs));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
