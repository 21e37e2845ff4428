package io.nexusd.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.mesh.MessageEnvelope;
import io.nexusd.proto.sidecar.Message;

/**
 * The encoder of messages. A Message, for applications, and a MessageEnvelope, for nodes, have their first six fields in common.
 * These fields, payload included, are encoded once, when a message is accepted, and copied from then on ({@link MessageHead}). The
 * encoding is equivalent to that of the generated classes.
 */
public final class EnvelopeEncoder {
    private static final byte[] NONE = new byte[0];

    private EnvelopeEncoder() {}

    /**
     * Encodes the head of a message.
     *
     * @param messageId ASCII only
     * @param payload the array with the payload, from {@code from} to {@code to}, exclusive
     */
    public static MessageHead head(
            String messageId,
            Utf8String topic,
            byte[] payload,
            int from,
            int to,
            Utf8String contentType,
            long timestampMs,
            Utf8String source) {
        int size = fieldBytes(messageId.length())
                + fieldBytes(topic.utf8().length)
                + fieldBytes(to - from)
                + fieldBytes(contentType.utf8().length)
                + (timestampMs == 0 ? 0 : 1 + ProtoFieldWriter.varintBytes(timestampMs))
                + fieldBytes(source.utf8().length);
        byte[] head = new byte[size];
        int at = ProtoFieldWriter.ascii(head, 0, Message.MESSAGE_ID_FIELD_NUMBER, messageId);
        at = text(head, at, Message.TOPIC_FIELD_NUMBER, topic);
        if (to > from) {
            at = ProtoFieldWriter.delimiter(head, at, Message.PAYLOAD_FIELD_NUMBER, to - from);
            System.arraycopy(payload, from, head, at, to - from);
            at += to - from;
        }
        at = text(head, at, Message.CONTENT_TYPE_FIELD_NUMBER, contentType);
        if (timestampMs != 0) {
            at = ProtoFieldWriter.number(head, at, Message.TIMESTAMP_MS_FIELD_NUMBER, timestampMs);
        }
        text(head, at, Message.SOURCE_NODE_ID_FIELD_NUMBER, source);
        return new MessageHead(head);
    }

    /** The same message with its payload inside a cached head, in which form it takes as much memory as when it was accepted. */
    public static Envelope withHead(Envelope message) {
        if (!message.encoded().isEmpty()) {
            return message;
        }
        byte[] head = headOf(message);
        int size = message.payload().size();
        int offset = fieldBytes(Utf8String.of(message.messageId()).utf8().length)
                + payloadOffset("", Utf8String.of(message.topic()), size);
        return new Envelope(
                message.messageId(),
                message.topic(),
                Bytes.wrap(head, offset, size),
                message.contentType(),
                message.timestampMs(),
                message.source(),
                message.retain(),
                message.correlationId(),
                message.ttlMs(),
                message.headers(),
                message.expiresNs(),
                message.publishedNs(),
                new MessageHead(head),
                message.number(),
                message.sender());
    }

    /** The offset of the payload in a head with these fields. */
    public static int payloadOffset(String messageId, Utf8String topic, int payloadBytes) {
        return fieldBytes(messageId.length())
                + fieldBytes(topic.utf8().length)
                + fieldBytes(payloadBytes)
                - payloadBytes;
    }

    /** Encodes a message as a Message, for applications. */
    public static EncodedEnvelope forApplications(Envelope envelope) {
        byte[] rest = NONE;
        if (envelope.retain()
                || !envelope.correlationId().isEmpty()
                || !envelope.headers().isEmpty()) {
            rest = Message.newBuilder()
                    .setCorrelationId(envelope.correlationId())
                    .putAllHeaders(envelope.headers())
                    .setRetained(envelope.retain())
                    .setTtlMs(envelope.retain() ? envelope.ttlMs() : 0)
                    .build()
                    .toByteArray();
        }
        int numberAt = rest.length;
        byte[] tail = new byte[numberAt + (envelope.number() == 0 ? 0 : ProtoFieldWriter.FIXED64_BYTES)];
        if (envelope.number() != 0) {
            ProtoFieldWriter.fixed64(tail, numberAt, Message.SOURCE_SEQUENCE_FIELD_NUMBER, envelope.number());
        }
        System.arraycopy(rest, 0, tail, 0, rest.length);
        return new EncodedEnvelope(headOf(envelope), tail);
    }

    /** The cached head of a message to which {@link #forApplications} would add only its number; null for any other. */
    public static byte[] headOfPlain(Envelope envelope) {
        return envelope.encoded() instanceof MessageHead cached
                        && !envelope.retain()
                        && envelope.correlationId().isEmpty()
                        && envelope.headers().isEmpty()
                ? cached.bytes()
                : null;
    }

    /** Encodes a message as a MessageEnvelope, for nodes. */
    public static EncodedEnvelope forNodes(Envelope envelope) {
        byte[] tail = NONE;
        boolean headOnly = !envelope.retain()
                && envelope.ttlMs() == 0
                && envelope.sender().principal().isEmpty()
                && envelope.correlationId().isEmpty()
                && envelope.headers().isEmpty();
        if (!headOnly) {
            tail = MessageEnvelope.newBuilder()
                    .setRetain(envelope.retain())
                    .setPrincipal(envelope.sender().principal())
                    .setCorrelationId(envelope.correlationId())
                    .setTtlMs(envelope.ttlMs())
                    .putAllHeaders(envelope.headers())
                    .build()
                    .toByteArray();
        }
        return new EncodedEnvelope(headOf(envelope), tail);
    }

    /** The cached head, or a new one for a message that came without. */
    private static byte[] headOf(Envelope envelope) {
        if (envelope.encoded() instanceof MessageHead cached) {
            return cached.bytes();
        }
        return Message.newBuilder()
                .setMessageId(envelope.messageId())
                .setTopic(envelope.topic())
                .setPayload(toProto(envelope.payload()))
                .setContentType(envelope.contentType())
                .setTimestampMs(envelope.timestampMs())
                .setSourceNodeId(envelope.source())
                .build()
                .toByteArray();
    }

    /** The bytes as generated classes take them, without a copy. */
    public static ByteString toProto(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.offset(), bytes.size());
    }

    private static int fieldBytes(int length) {
        return length == 0 ? 0 : ProtoFieldWriter.delimitedBytes(length);
    }

    private static int text(byte[] target, int offset, int field, Utf8String text) {
        return text.utf8().length == 0 ? offset : ProtoFieldWriter.bytes(target, offset, field, text.utf8());
    }
}
