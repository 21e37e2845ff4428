package io.nexusd.frontend.grpc;

import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.ProtoFieldWriter;
import io.nexusd.core.session.FlushListener;
import io.nexusd.core.session.MessageEncoding;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageBatch;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.transport.grpc.FrameArrays;
import io.nexusd.transport.grpc.FrameBuilder;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoder shared by all subscriptions. Each message is encoded once, and within a flush subscribers that get the same messages share
 * the bytes of a write. Lives on the event loop of the sessions.
 */
final class EventBatchEncoder implements FlushListener {
    /** A message as a Message of the SidecarService. */
    private static final MessageEncoding<EncodedEnvelope> MESSAGE = EnvelopeEncoder::forApplications;

    /** The largest number of writes that are kept during a flush; with the bytes of a write this is a megabyte. */
    private static final int MAX_KEPT = 16;

    /** Fits a full write of small messages. */
    private static final int ARRAY_BYTES = 68 * 1024;

    private record Written(List<QueuedMessage> messages, boolean batch, Buffer bytes) {
        boolean isOf(List<QueuedMessage> others, boolean asBatch) {
            if (batch != asBatch || messages.size() != others.size()) {
                return false;
            }
            for (int i = 0; i < others.size(); i++) {
                if (messages.get(i) != others.get(i)) {
                    return false;
                }
            }
            return true;
        }
    }

    private final List<Written> kept = new ArrayList<>();
    private final FrameArrays arrays = new FrameArrays(ARRAY_BYTES);
    /** Completes with the flush whose writes are shared; null outside of one. */
    private Promise<Void> sharing;

    @Override
    public void onFlushStarted() {
        sharing = Promise.promise();
    }

    @Override
    public void onFlushEnded() {
        sharing.complete();
        sharing = null;
        kept.clear();
    }

    /**
     * Returns the messages as one gRPC frame with a {@code message_batch}, or as a frame for each.
     *
     * @param messages may be changed afterwards
     */
    Buffer write(List<QueuedMessage> messages, boolean batch) {
        for (Written written : kept) {
            if (written.isOf(messages, batch)) {
                return written.bytes();
            }
        }
        Buffer bytes = encode(messages, batch, arrays);
        if (sharing != null && kept.size() < MAX_KEPT) {
            arrays.onWrite(bytes, sharing.future());
            kept.add(new Written(List.copyOf(messages), batch, bytes));
        }
        return bytes;
    }

    /** Notes a write of the result of {@link #write}, after which its memory is used again. */
    void onWrite(Buffer bytes, Future<?> write) {
        arrays.onWrite(bytes, write);
    }

    /** Returns a gRPC frame for each message, one after the other. */
    static Buffer frames(List<QueuedMessage> messages) {
        return encode(messages, false, FrameArrays.NONE);
    }

    private static Buffer encode(List<QueuedMessage> messages, boolean batch, FrameArrays arrays) {
        int fieldBytes = 0;
        int shared = 0;
        for (int i = 0; i < messages.size(); i++) {
            QueuedMessage message = messages.get(i);
            byte[] head = EnvelopeEncoder.headOfPlain(message.envelope());
            shared += FrameBuilder.sharedBytes(
                    head == null ? message.encoded(MESSAGE).head() : head);
            fieldBytes += message.deliveryId() == 0
                    ? message.bytes() - GrpcFrames.PREFIX_BYTES
                    : ProtoFieldWriter.delimitedBytes(bytes(message, head));
        }
        int size = batch
                ? GrpcFrames.PREFIX_BYTES + ProtoFieldWriter.delimitedBytes(fieldBytes)
                : messages.size() * GrpcFrames.PREFIX_BYTES + fieldBytes;
        FrameBuilder frames = new FrameBuilder(size, shared, arrays);
        if (batch) {
            frames.prefix(size - GrpcFrames.PREFIX_BYTES);
            frames.delimiter(MessageEvent.MESSAGE_BATCH_FIELD_NUMBER, fieldBytes);
        }
        for (int i = 0; i < messages.size(); i++) {
            write(messages.get(i), batch, frames);
        }
        return frames.toBuffer();
    }

    /**
     * The size of a message with its delivery id and count, which belong to one subscription and are not shared.
     *
     * @param head null unless the message is plain
     */
    private static int bytes(QueuedMessage message, byte[] head) {
        int bytes = head == null
                ? message.encoded(MESSAGE).size()
                : head.length + (message.envelope().number() == 0 ? 0 : ProtoFieldWriter.FIXED64_BYTES);
        return message.deliveryId() == 0
                ? bytes
                : bytes
                        + 1
                        + ProtoFieldWriter.varintBytes(message.deliveryId())
                        + 1
                        + ProtoFieldWriter.varintBytes(message.deliveries());
    }

    private static void write(QueuedMessage message, boolean batch, FrameBuilder frame) {
        byte[] head = EnvelopeEncoder.headOfPlain(message.envelope());
        int bytes = bytes(message, head);
        if (batch) {
            frame.delimiter(MessageBatch.MESSAGES_FIELD_NUMBER, bytes);
        } else {
            frame.prefix(ProtoFieldWriter.delimitedBytes(bytes));
            frame.delimiter(field(message.kind()), bytes);
        }
        if (head == null) {
            frame.message(message.encoded(MESSAGE));
        } else {
            frame.head(head);
            if (message.envelope().number() != 0) {
                frame.fixed64(
                        Message.SOURCE_SEQUENCE_FIELD_NUMBER, message.envelope().number());
            }
        }
        if (message.deliveryId() != 0) {
            frame.number(Message.DELIVERY_ID_FIELD_NUMBER, message.deliveryId());
            frame.number(Message.DELIVERY_COUNT_FIELD_NUMBER, message.deliveries());
        }
    }

    private static int field(QueuedMessage.Kind kind) {
        return switch (kind) {
            case LIVE -> MessageEvent.MESSAGE_FIELD_NUMBER;
            case RETAINED -> MessageEvent.RETAINED_MESSAGE_FIELD_NUMBER;
            case REPLAYED -> MessageEvent.REPLAY_MESSAGE_FIELD_NUMBER;
        };
    }
}
