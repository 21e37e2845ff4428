package io.nexusd.codec;

import io.nexusd.model.Envelope;
import java.util.Map;

/** The size of a message as a MessageEvent of its own, which is how subscribers get it, and the limit of that size. */
public final class EventSize {
    /** Allowance for everything but the payload: topic, ids, content type, headers. */
    public static final int ENVELOPE_BYTES = 1024 * 1024;

    /** Largest encoding of the source sequence, the event field, the timestamp, and what a retained message has in addition. */
    public static final int NUMBERS_BYTES = 11 + 6 + 11 + 13;

    /**
     * The size of an event without the content of the request: two ids of 36 characters, timestamp, source sequence, delivery id and count,
     * the lifetime of a retained message, the tags and lengths of the event and of a batch, and a trace context that the daemon adds.
     */
    public static final int FIXED_EVENT_BYTES = 2 * 38 + 4 * 11 + 13 + 2 * 6 + 124;

    /** The size of the prefix that gRPC puts before each message. */
    public static final int FRAME_PREFIX_BYTES = 5;

    private static final int RETAINED_BYTES = 2;

    private EventSize() {}

    /**
     * The size of the largest event that a node sends: the default limit of gRPC clients, or more where the payload limit is raised.
     *
     * @param maxPayloadBytes the key {@code app.max-payload-bytes}
     */
    public static long limit(int maxPayloadBytes) {
        return maxPayloadBytes <= BoundedResponse.CLIENT_MESSAGE_BYTES
                ? BoundedResponse.CLIENT_MESSAGE_BYTES
                : (long) maxPayloadBytes + ENVELOPE_BYTES;
    }

    /** The size of the largest event with a message of this content: with the largest numbers, and in a batch of its own. */
    public static long ofPublish(
            String topic, int payloadBytes, String contentType, String correlationId, Map<String, String> headers) {
        long size = (long) FIXED_EVENT_BYTES
                + field(topic)
                + ProtoFieldWriter.delimitedBytes(payloadBytes)
                + field(contentType)
                + field(correlationId);
        for (Map.Entry<String, String> header : headers.entrySet()) {
            size += ProtoFieldWriter.delimitedBytes(field(header.getKey()) + field(header.getValue()));
        }
        return size;
    }

    /** An upper bound of the size of a message as an event, exact but for a few bytes. */
    public static long of(Envelope envelope) {
        long size = NUMBERS_BYTES;
        if (envelope.encoded().isEmpty()) {
            size += field(envelope.messageId())
                    + field(envelope.topic())
                    + ProtoFieldWriter.delimitedBytes(envelope.payload().size())
                    + field(envelope.contentType())
                    + field(envelope.source());
        } else {
            size += envelope.encoded().size();
        }
        size += envelope.correlationId().isEmpty() ? 0 : field(envelope.correlationId());
        for (Map.Entry<String, String> header : envelope.headers().entrySet()) {
            size += ProtoFieldWriter.delimitedBytes(field(header.getKey()) + field(header.getValue()));
        }
        return size;
    }

    /** The exact size of a message in a gRPC frame of its own, computed without encoding it. */
    public static int ofFrame(Envelope envelope) {
        int size = envelope.encoded().isEmpty()
                ? headBytes(envelope)
                : envelope.encoded().size();
        size += envelope.number() == 0 ? 0 : ProtoFieldWriter.FIXED64_BYTES;
        size += optionalField(envelope.correlationId());
        if (!envelope.headers().isEmpty()) {
            for (Map.Entry<String, String> header : envelope.headers().entrySet()) {
                size += ProtoFieldWriter.delimitedBytes(field(header.getKey()) + field(header.getValue()));
            }
        }
        if (envelope.retain()) {
            size += RETAINED_BYTES;
            size += envelope.ttlMs() == 0 ? 0 : 1 + ProtoFieldWriter.varintBytes(envelope.ttlMs());
        }
        return FRAME_PREFIX_BYTES + ProtoFieldWriter.delimitedBytes(size);
    }

    private static int headBytes(Envelope envelope) {
        int payloadBytes = envelope.payload().size();
        return optionalField(envelope.messageId())
                + optionalField(envelope.topic())
                + (payloadBytes == 0 ? 0 : ProtoFieldWriter.delimitedBytes(payloadBytes))
                + optionalField(envelope.contentType())
                + (envelope.timestampMs() == 0 ? 0 : 1 + ProtoFieldWriter.varintBytes(envelope.timestampMs()))
                + optionalField(envelope.source());
    }

    /** A field that is left out when it is empty. */
    private static int optionalField(String text) {
        return text.isEmpty() ? 0 : field(text);
    }

    private static int field(String text) {
        return ProtoFieldWriter.delimitedBytes(utf8Bytes(text));
    }

    private static int utf8Bytes(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                // Each half of a surrogate pair takes two of its four bytes.
                bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return bytes;
    }

    /** The status text for a message that is refused for its size. */
    public static String problem(long bytes, long limit) {
        return "the message has " + bytes + " bytes as subscribers get it, with topic, headers and ids; at most "
                + limit
                + " are allowed, which gRPC clients read by default; send a smaller payload or fewer headers, or raise"
                + " app.max-payload-bytes on every node and the subscribers' own limit";
    }
}
