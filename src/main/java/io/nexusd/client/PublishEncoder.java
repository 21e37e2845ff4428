package io.nexusd.client;

import io.nexusd.codec.ProtoFieldWriter;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.WaitFor;
import java.util.Map;

/** Encodes one message as PublishRequest, without the generated classes. */
final class PublishEncoder implements PendingPublish.Request {
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final byte[][] NO_HEADERS = {};
    private static final byte[] NONE = {};

    private final Message message;
    private final byte[] topic;
    private final byte[] resendId;
    private final byte[] contentType;
    private final byte[] correlationId;
    private final byte[][] headers;
    private final int size;

    PublishEncoder(Message message, Utf8Encoder texts) {
        this(message, texts, "");
    }

    PublishEncoder(Message message, Utf8Encoder texts, String resendId) {
        this.message = message;
        this.resendId = resendId.isEmpty() ? NONE : Utf8Encoder.encode(resendId);
        topic = texts.cached(message.topic());
        contentType = texts.cached(message.contentType());
        correlationId = Utf8Encoder.encode(message.correlationId());
        headers = headers(message.headers());
        int bytes = field(topic) + field(message.payload()) + field(contentType) + field(correlationId);
        bytes += field(this.resendId);
        bytes += message.isRetained() ? 2 : 0;
        bytes += message.requiresJob() ? 2 : 0;
        bytes += message.ttlMs() == 0 ? 0 : 1 + ProtoFieldWriter.varintBytes(message.ttlMs());
        bytes += message.waitMs() == 0 ? 0 : 3 + ProtoFieldWriter.varintBytes(message.waitMs());
        for (byte[] header : headers) {
            bytes += ProtoFieldWriter.delimitedBytes(header.length);
        }
        size = bytes;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public int write(byte[] target, int offset) {
        int at = write(target, offset, PublishRequest.TOPIC_FIELD_NUMBER, topic);
        at = write(target, at, PublishRequest.PAYLOAD_FIELD_NUMBER, message.payload());
        at = write(target, at, PublishRequest.CONTENT_TYPE_FIELD_NUMBER, contentType);
        if (message.isRetained()) {
            at = ProtoFieldWriter.number(target, at, PublishRequest.RETAIN_FIELD_NUMBER, 1);
        }
        at = write(target, at, PublishRequest.CORRELATION_ID_FIELD_NUMBER, correlationId);
        if (message.ttlMs() != 0) {
            at = ProtoFieldWriter.number(target, at, PublishRequest.TTL_MS_FIELD_NUMBER, message.ttlMs());
        }
        for (byte[] header : headers) {
            at = ProtoFieldWriter.bytes(target, at, PublishRequest.HEADERS_FIELD_NUMBER, header);
        }
        if (message.waitMs() != 0) {
            at = ProtoFieldWriter.number(
                    target, at, PublishRequest.WAIT_FOR_FIELD_NUMBER, WaitFor.WAIT_DELIVERED_VALUE);
            at = ProtoFieldWriter.number(target, at, PublishRequest.WAIT_TIMEOUT_MS_FIELD_NUMBER, message.waitMs());
        }
        if (message.requiresJob()) {
            at = ProtoFieldWriter.number(target, at, PublishRequest.REQUIRE_JOB_FIELD_NUMBER, 1);
        }
        return write(target, at, PublishRequest.RESEND_ID_FIELD_NUMBER, resendId);
    }

    private static byte[][] headers(Map<String, String> headers) {
        if (headers.isEmpty()) {
            return NO_HEADERS;
        }
        byte[][] entries = new byte[headers.size()][];
        int i = 0;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            byte[] name = Utf8Encoder.encode(header.getKey());
            byte[] value = Utf8Encoder.encode(header.getValue());
            byte[] entry = new byte[field(name) + field(value)];
            write(entry, write(entry, 0, KEY, name), VALUE, value);
            entries[i++] = entry;
        }
        return entries;
    }

    private static int field(byte[] content) {
        return content.length == 0 ? 0 : ProtoFieldWriter.delimitedBytes(content.length);
    }

    private static int write(byte[] target, int offset, int field, byte[] content) {
        return content.length == 0 ? offset : ProtoFieldWriter.bytes(target, offset, field, content);
    }
}
