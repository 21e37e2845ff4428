package io.nexusd.frontend.grpc;

import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.EventSize;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.HeaderDecoder;
import io.nexusd.codec.MessageHead;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.ProtoFieldReader;
import io.nexusd.codec.Utf8StringCache;
import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.core.publish.Publication;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.Topic;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.WaitFor;
import java.util.Map;
import java.util.Optional;

/**
 * A decoder of PublishRequests without the generated class, which is used only for unusual or malformed bytes. One instance decodes one
 * request after another. Not thread-safe.
 */
public final class PublishRequestDecoder implements Publication {

    /** Decoding a topic again costs less than reading it from a cache that exceeds the processor's. */
    private static final int CACHED_TEXTS = 128;

    private final Utf8StringCache texts;
    private final ProtoFieldReader fields = new ProtoFieldReader();
    private final HeaderDecoder headerReader = new HeaderDecoder();
    private byte[] bytes;
    private int requestBytes;
    private Utf8String topic;
    private int payloadFrom;
    private int payloadTo;
    private Utf8String contentType;
    private boolean retain;
    private String correlationId;
    private boolean requiresJob;
    private Utf8String jobTopic;
    private String resendId;
    private long ttlMs;
    private int waitFor;
    private int waitTimeoutMs;
    private Map<String, String> headers;
    /** The last topic that was found valid. */
    private Utf8String validTopic;

    public PublishRequestDecoder() {
        texts = new Utf8StringCache(CACHED_TEXTS);
    }

    /** Creates a decoder that takes over the cache of another one. */
    PublishRequestDecoder(PublishRequestDecoder previous) {
        texts = previous.texts;
    }

    /**
     * Decodes the request in a range of an array.
     *
     * @throws GrpcStatusException INVALID_ARGUMENT if it is not a PublishRequest, RESOURCE_EXHAUSTED if it has too many headers
     */
    public void read(byte[] array, int from, int to) {
        clear(array);
        requestBytes = to - from;
        fields.reset(array, from, to);
        boolean known = true;
        while (known && fields.next()) {
            known = decodeField();
        }
        headers = headerReader.headers();
        if (!known || !fields.isWellFormed()) {
            MessageSlice message = new MessageSlice(array, from, to);
            HeaderDecoder.check(message, PublishRequest.HEADERS_FIELD_NUMBER);
            copy(message.parsed(PublishRequest.parser()));
        }
        headers = JobHeaders.withFields(headers, requiresJob, resendId);
        if (!jobTopic.string().isEmpty()) {
            topic = jobTopic;
        }
    }

    @Override
    public String topic() {
        return topic.string();
    }

    /** Returns the problem of an invalid topic. */
    @Override
    public Optional<String> topicProblem() {
        // Equal topics are mostly the same instance, because the cache of strings returns it.
        if (topic == validTopic) {
            return Optional.empty();
        }
        Optional<String> problem = Topic.problemWithTopic(topic.string());
        if (problem.isEmpty()) {
            validTopic = topic;
        }
        return problem;
    }

    @Override
    public int payloadBytes() {
        return payloadTo - payloadFrom;
    }

    /** An upper bound of {@link #eventBytes} that costs nothing to compute. */
    @Override
    public long roughEventBytes() {
        return (long) requestBytes + EventSize.FIXED_EVENT_BYTES;
    }

    /** The size of the largest MessageEvent with this message: with the largest numbers, and in a batch of its own. */
    @Override
    public long eventBytes() {
        return EventSize.ofPublish(topic(), payloadBytes(), contentType.string(), correlationId, headers);
    }

    @Override
    public boolean retain() {
        return retain;
    }

    @Override
    public long ttlMs() {
        return ttlMs;
    }

    /** The number of the event after which the response is sent, see {@link WaitFor}. */
    int waitFor() {
        return waitFor;
    }

    /** The longest wait for deliveries, 0 for the default. */
    int waitTimeoutMs() {
        return waitTimeoutMs;
    }

    @Override
    public Map<String, String> headers() {
        return headers;
    }

    /**
     * Creates the message, with a copy of its bytes.
     *
     * @param newHeaders the headers of the request, and those that the daemon adds
     * @param lifetimeMs 0 for none
     */
    @Override
    public Envelope envelope(
            String messageId,
            long nowMs,
            long nowNs,
            Utf8String source,
            Map<String, String> newHeaders,
            long lifetimeMs) {
        MessageHead head =
                EnvelopeEncoder.head(messageId, topic, bytes, payloadFrom, payloadTo, contentType, nowMs, source);
        int payloadAt = EnvelopeEncoder.payloadOffset(messageId, topic, payloadBytes());
        return new Envelope(
                messageId,
                topic.string(),
                head.payload(payloadAt, payloadBytes()),
                contentType.string(),
                nowMs,
                source.string(),
                retain,
                correlationId,
                lifetimeMs,
                newHeaders,
                Envelope.expiry(lifetimeMs, nowNs),
                nowNs,
                head);
    }

    private void clear(byte[] array) {
        bytes = array;
        topic = Utf8String.EMPTY;
        payloadFrom = 0;
        payloadTo = 0;
        contentType = Utf8String.EMPTY;
        retain = false;
        requiresJob = false;
        jobTopic = Utf8String.EMPTY;
        resendId = "";
        correlationId = "";
        ttlMs = 0;
        waitFor = 0;
        waitTimeoutMs = 0;
        headerReader.clear();
    }

    /** Decodes the current field; returns whether it is well-formed. */
    private boolean decodeField() {
        int start = fields.start();
        int end = fields.end();
        boolean delimited = fields.wireType() == ProtoFieldReader.LENGTH_DELIMITED;
        boolean number = fields.wireType() == ProtoFieldReader.VARINT;
        switch (fields.number()) {
            case PublishRequest.TOPIC_FIELD_NUMBER -> {
                topic = texts.get(bytes, start, end);
                return delimited && topic != null;
            }
            case PublishRequest.PAYLOAD_FIELD_NUMBER -> {
                payloadFrom = start;
                payloadTo = end;
                return delimited;
            }
            case PublishRequest.CONTENT_TYPE_FIELD_NUMBER -> {
                contentType = texts.get(bytes, start, end);
                return delimited && contentType != null;
            }
            case PublishRequest.RETAIN_FIELD_NUMBER -> {
                retain = fields.value() != 0;
                return number;
            }
            case PublishRequest.CORRELATION_ID_FIELD_NUMBER -> {
                correlationId = Utf8StringCache.decode(bytes, start, end);
                return delimited && correlationId != null;
            }
            case PublishRequest.REQUIRE_JOB_FIELD_NUMBER -> {
                requiresJob = fields.value() != 0;
                return number;
            }
            case PublishRequest.TTL_MS_FIELD_NUMBER -> {
                ttlMs = fields.value();
                return number;
            }
            case PublishRequest.WAIT_FOR_FIELD_NUMBER -> {
                waitFor = (int) fields.value();
                return number;
            }
            case PublishRequest.WAIT_TIMEOUT_MS_FIELD_NUMBER -> {
                waitTimeoutMs = (int) fields.value();
                return number;
            }
            case PublishRequest.HEADERS_FIELD_NUMBER -> {
                return delimited && headerReader.add(bytes, start, end);
            }
            default -> {
                return decodeJobField(start, end, delimited);
            }
        }
    }

    private boolean decodeJobField(int start, int end, boolean delimited) {
        if (fields.number() == PublishRequest.JOB_TOPIC_FIELD_NUMBER) {
            jobTopic = texts.get(bytes, start, end);
            return delimited && jobTopic != null;
        }
        if (fields.number() == PublishRequest.RESEND_ID_FIELD_NUMBER) {
            resendId = Utf8StringCache.decode(bytes, start, end);
            return delimited && resendId != null;
        }
        return true;
    }

    private void copy(PublishRequest request) {
        topic = Utf8String.of(request.getTopic());
        bytes = request.getPayload().toByteArray();
        payloadFrom = 0;
        payloadTo = bytes.length;
        contentType = Utf8String.of(request.getContentType());
        retain = request.getRetain();
        requiresJob = request.getRequireJob();
        jobTopic = Utf8String.of(request.getJobTopic());
        resendId = request.getResendId();
        correlationId = request.getCorrelationId();
        ttlMs = request.getTtlMs();
        waitFor = request.getWaitForValue();
        waitTimeoutMs = request.getWaitTimeoutMs();
        headers = request.getHeadersMap();
    }
}
