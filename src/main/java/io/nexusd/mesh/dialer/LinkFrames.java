package io.nexusd.mesh.dialer;

import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.MemberCodec;
import io.nexusd.codec.ProtoFieldWriter;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.mesh.EnvelopeBatch;
import io.nexusd.proto.mesh.GroupTarget;
import io.nexusd.proto.mesh.InterestApplied;
import io.nexusd.proto.mesh.LinkFrame;
import io.nexusd.proto.mesh.LinkHeartbeat;
import io.nexusd.proto.mesh.LinkNote;
import io.nexusd.proto.mesh.MembersRequest;
import io.nexusd.transport.grpc.FrameArrays;
import io.nexusd.transport.grpc.FrameBuilder;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.buffer.Buffer;

/** Encodes the frames that the dialing end of a link sends. */
final class LinkFrames {
    private static final byte[] NO_BYTES = new byte[0];

    private LinkFrames() {}

    static Buffer hello(LocalHeartbeat local) {
        return frame(LinkFrame.newBuilder().setHello(MemberCodec.hello(local)));
    }

    static Buffer heartbeat(LinkHeartbeat heartbeat) {
        return frame(LinkFrame.newBuilder().setHeartbeat(heartbeat));
    }

    static Buffer note(NoteQueue.Numbered note) {
        return frame(LinkFrame.newBuilder()
                .setNote(LinkNote.newBuilder()
                        .setSequence(note.sequence())
                        .setNote(EnvelopeEncoder.toProto(note.note()))));
    }

    static Buffer gossip(Bytes gossip) {
        return frame(LinkFrame.newBuilder().setGossip(EnvelopeEncoder.toProto(gossip)));
    }

    static Buffer idle() {
        return frame(LinkFrame.newBuilder().setIdle(true));
    }

    static Buffer membersRequest() {
        return frame(LinkFrame.newBuilder().setMembersRequest(MembersRequest.getDefaultInstance()));
    }

    static Buffer interestApplied(long revision) {
        return frame(LinkFrame.newBuilder()
                .setInterestApplied(InterestApplied.newBuilder().setInterestRevision(revision)));
    }

    /**
     * Encodes a batch around envelopes that are encoded already. The result equals that of building the LinkFrame, but each
     * envelope is encoded once for all peers.
     *
     * @param nowMs wall clock
     * @param nowNs monotonic clock
     */
    static Buffer batch(Outbox.Batch batch, long nowMs, long nowNs, FrameArrays arrays) {
        boolean ackMayWait = batch.ackMayWait();
        byte[] numbers = numbers(batch);
        byte[] targets = groupTargets(batch);
        byte[] receipts = receiptsFor(batch);
        byte[] lifetimes = lifetimes(batch, nowNs);
        long sentMonoUs = MonotonicClock.micros(nowNs);
        int batchBytes = 1
                + ProtoFieldWriter.varintBytes(batch.firstSequence())
                + 1
                + ProtoFieldWriter.varintBytes(nowMs)
                + 1
                + ProtoFieldWriter.varintBytes(sentMonoUs)
                + lifetimes.length
                + receipts.length
                + targets.length
                + numbers.length
                + (ackMayWait ? 2 : 0);
        int shared = 0;
        for (Outbox.Entry entry : batch.entries()) {
            batchBytes += ProtoFieldWriter.delimitedBytes(entry.encoded.size());
            shared += FrameBuilder.sharedBytes(entry.encoded);
        }
        int frameBytes = ProtoFieldWriter.delimitedBytes(batchBytes);
        FrameBuilder frame = new FrameBuilder(GrpcFrames.PREFIX_BYTES + frameBytes, shared, arrays);
        frame.prefix(frameBytes);
        frame.delimiter(LinkFrame.BATCH_FIELD_NUMBER, batchBytes);
        frame.number(EnvelopeBatch.FIRST_SEQUENCE_FIELD_NUMBER, batch.firstSequence());
        for (Outbox.Entry entry : batch.entries()) {
            frame.delimiter(EnvelopeBatch.ENVELOPES_FIELD_NUMBER, entry.encoded.size());
            frame.message(entry.encoded);
        }
        frame.number(EnvelopeBatch.SENT_AT_MS_FIELD_NUMBER, nowMs);
        frame.number(EnvelopeBatch.SENT_MONO_US_FIELD_NUMBER, sentMonoUs);
        frame.bytes(lifetimes);
        frame.bytes(receipts);
        frame.bytes(targets);
        frame.bytes(numbers);
        if (ackMayWait) {
            frame.number(EnvelopeBatch.ACK_MAY_WAIT_FIELD_NUMBER, 1);
        }
        return frame.toBuffer();
    }

    /** Encodes the field with the numbers. A message for groups only has none, because it may be of another origin. */
    private static byte[] numbers(Outbox.Batch batch) {
        long[] steps = new long[batch.entries().size()];
        long last = 0;
        int size = 0;
        for (int i = 0; i < steps.length; i++) {
            Outbox.Entry entry = batch.entries().get(i);
            steps[i] = entry.direct && entry.envelope.number() != 0 ? entry.envelope.number() - last : 0;
            last += steps[i];
            size += ProtoFieldWriter.varintBytes(steps[i]);
        }
        byte[] field = new byte[ProtoFieldWriter.delimitedBytes(size)];
        int at = ProtoFieldWriter.delimiter(field, 0, EnvelopeBatch.NUMBER_STEPS_FIELD_NUMBER, size);
        for (long step : steps) {
            at = ProtoFieldWriter.varint(field, at, step);
        }
        return field;
    }

    /** Encodes the field with the remaining lifetime of each message; empty when no message expires. */
    private static byte[] lifetimes(Outbox.Batch batch, long nowNs) {
        EnvelopeBatch.Builder remaining = null;
        for (int i = 0; i < batch.entries().size(); i++) {
            long expiresNs = batch.entries().get(i).envelope.expiresNs();
            if (expiresNs == Envelope.NEVER) {
                if (remaining != null) {
                    remaining.addRemainingMs(0);
                }
                continue;
            }
            if (remaining == null) {
                remaining = EnvelopeBatch.newBuilder();
                for (int before = 0; before < i; before++) {
                    remaining.addRemainingMs(0);
                }
            }
            // At least 1 ms, because 0 means that the message does not expire.
            remaining.addRemainingMs(Math.max(1, (expiresNs - nowNs) / 1_000_000));
        }
        return remaining == null ? NO_BYTES : remaining.build().toByteArray();
    }

    /** Encodes the field with the positions of messages that need receipts; empty when there are none. */
    private static byte[] receiptsFor(Outbox.Batch batch) {
        EnvelopeBatch.Builder receipts = null;
        for (int i = 0; i < batch.entries().size(); i++) {
            if (batch.entries().get(i).receipt() != 0) {
                receipts = receipts == null ? EnvelopeBatch.newBuilder() : receipts;
                receipts.addReceiptsFor(i);
            }
        }
        return receipts == null ? NO_BYTES : receipts.build().toByteArray();
    }

    /** Encodes the field with the groups of each message; empty when no message is for a group. */
    private static byte[] groupTargets(Outbox.Batch batch) {
        EnvelopeBatch.Builder targets = null;
        for (int i = 0; i < batch.entries().size(); i++) {
            Outbox.Entry entry = batch.entries().get(i);
            if (!entry.sharedFilters.isEmpty()) {
                targets = targets == null ? EnvelopeBatch.newBuilder() : targets;
                targets.addGroupTargets(GroupTarget.newBuilder()
                        .setIndex(i)
                        .addAllSharedFilters(entry.sharedFilters)
                        .setOnly(!entry.direct)
                        .setHops(entry.hops)
                        .setDeliveries(entry.deliveries));
            }
        }
        return targets == null ? NO_BYTES : targets.build().toByteArray();
    }

    private static Buffer frame(LinkFrame.Builder frame) {
        return GrpcFrames.frame(frame.build());
    }
}
