package io.nexusd.codec;

import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.model.Bytes;
import io.nexusd.model.EncodedForm;
import io.nexusd.model.Envelope;
import io.nexusd.model.Sender;
import io.nexusd.proto.mesh.MessageEnvelope;
import java.util.Arrays;

/**
 * The decoder of messages of peers, encoded as MessageEnvelope. It decodes common messages by hand and falls back to the generated
 * parser for unknown or malformed fields. One instance decodes one message after another. Not thread-safe.
 */
public final class EnvelopeDecoder {
    private final Utf8StringCache texts;
    private final ProtoFieldReader fields = new ProtoFieldReader();
    private final HeaderDecoder headers = new HeaderDecoder();
    private byte[] bytes;
    private int from;
    /** The end of the fields of the {@link MessageHead}, 0 when the fields are not in ascending order. */
    private int headEnd;

    private String messageId;
    private Utf8String topic;
    private int payloadFrom;
    private int payloadTo;
    private Utf8String contentType;
    private long timestampMs;
    private Utf8String source;
    private Utf8String principal;
    private boolean retain;
    private String correlationId;
    private long ttlMs;
    /** The result of the generated parser, null unless it was needed. */
    private MessageEnvelope generated;

    /**
     * Creates a decoder. It should serve one batch: it refers to the last array, and the garbage collector makes it expensive to set the fields
     * of an object that has lived long.
     *
     * @param texts the cache of the link
     */
    public EnvelopeDecoder(Utf8StringCache texts) {
        this.texts = texts;
    }

    /**
     * Decodes the message in a range of an array.
     *
     * @throws GrpcStatusException INVALID_ARGUMENT when the bytes are not a MessageEnvelope, RESOURCE_EXHAUSTED when there
     *     are too many headers
     */
    public void read(byte[] array, int start, int end) {
        bytes = array;
        from = start;
        clear();
        fields.reset(array, start, end);
        boolean known = true;
        int last = 0;
        boolean ordered = true;
        while (known && fields.next()) {
            ordered &= fields.number() > last || fields.number() > MessageEnvelope.SOURCE_NODE_ID_FIELD_NUMBER;
            last = Math.max(last, fields.number());
            if (fields.number() <= MessageEnvelope.SOURCE_NODE_ID_FIELD_NUMBER) {
                headEnd = fields.end();
            }
            known = decodeField();
        }
        if (!known || !fields.isWellFormed()) {
            MessageSlice message = new MessageSlice(array, start, end);
            HeaderDecoder.check(message, MessageEnvelope.HEADERS_FIELD_NUMBER);
            generated = message.parsed(MessageEnvelope.parser());
        }
        if (!ordered) {
            headEnd = 0;
        }
    }

    /** The topic, not validated. */
    public String topic() {
        return generated == null ? topic.string() : generated.getTopic();
    }

    /** The time of the publish, milliseconds since the epoch on the clock of the source. */
    public long timestampMs() {
        return generated == null ? timestampMs : generated.getTimestampMs();
    }

    /** The lifetime in milliseconds, 0 for none. */
    public long ttlMs() {
        return generated == null ? ttlMs : generated.getTtlMs();
    }

    /**
     * Creates the envelope. It has a copy of the bytes.
     *
     * @param publishedNs the beginning of its lifetime, on the monotonic clock of this process
     */
    public Envelope envelope(long publishedNs) {
        return envelope(publishedNs, 0);
    }

    /** As {@link #envelope(long)}, with its number in the log of its source. */
    public Envelope envelope(long publishedNs, long number) {
        if (generated != null) {
            return MeshProtoMapper.fromProto(generated, publishedNs).numbered(number);
        }
        EncodedForm encoded = EncodedForm.NONE;
        Bytes payload;
        if (headEnd > 0) {
            MessageHead head = new MessageHead(Arrays.copyOfRange(bytes, from, headEnd));
            payload = head.payload(payloadFrom - from, payloadTo - payloadFrom);
            encoded = head;
        } else {
            payload = Bytes.copyOf(bytes, payloadFrom, payloadTo);
        }
        return new Envelope(
                messageId,
                topic.string(),
                payload,
                contentType.string(),
                timestampMs,
                source.string(),
                retain,
                correlationId,
                Math.max(0, ttlMs),
                headers.headers(),
                Envelope.expiry(ttlMs, publishedNs),
                publishedNs,
                encoded,
                number,
                Sender.named(principal.string()));
    }

    private void clear() {
        headEnd = 0;
        messageId = "";
        topic = Utf8String.EMPTY;
        payloadFrom = from;
        payloadTo = from;
        contentType = Utf8String.EMPTY;
        timestampMs = 0;
        source = Utf8String.EMPTY;
        principal = Utf8String.EMPTY;
        retain = false;
        correlationId = "";
        ttlMs = 0;
        headers.clear();
        generated = null;
    }

    /** Decodes the current field; false when its type or its content is unexpected. */
    private boolean decodeField() {
        int start = fields.start();
        int end = fields.end();
        boolean text = fields.wireType() == ProtoFieldReader.LENGTH_DELIMITED;
        boolean number = fields.wireType() == ProtoFieldReader.VARINT;
        switch (fields.number()) {
            case MessageEnvelope.MESSAGE_ID_FIELD_NUMBER -> {
                messageId = Utf8StringCache.decode(bytes, start, end);
                return text && messageId != null;
            }
            case MessageEnvelope.TOPIC_FIELD_NUMBER -> {
                topic = texts.get(bytes, start, end);
                return text && topic != null;
            }
            case MessageEnvelope.PAYLOAD_FIELD_NUMBER -> {
                payloadFrom = start;
                payloadTo = end;
                return text;
            }
            case MessageEnvelope.CONTENT_TYPE_FIELD_NUMBER -> {
                contentType = texts.get(bytes, start, end);
                return text && contentType != null;
            }
            case MessageEnvelope.TIMESTAMP_MS_FIELD_NUMBER -> {
                timestampMs = fields.value();
                return number;
            }
            case MessageEnvelope.SOURCE_NODE_ID_FIELD_NUMBER -> {
                source = texts.get(bytes, start, end);
                return text && source != null;
            }
            case MessageEnvelope.RETAIN_FIELD_NUMBER -> {
                retain = fields.value() != 0;
                return number;
            }
            case MessageEnvelope.CORRELATION_ID_FIELD_NUMBER -> {
                correlationId = Utf8StringCache.decode(bytes, start, end);
                return text && correlationId != null;
            }
            case MessageEnvelope.TTL_MS_FIELD_NUMBER -> {
                ttlMs = fields.value();
                return number;
            }
            case MessageEnvelope.HEADERS_FIELD_NUMBER -> {
                return text && headers.add(bytes, start, end);
            }
            case MessageEnvelope.PRINCIPAL_FIELD_NUMBER -> {
                principal = texts.get(bytes, start, end);
                return text && principal != null;
            }
            default -> {
                return true;
            }
        }
    }
}
