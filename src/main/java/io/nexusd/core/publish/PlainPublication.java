package io.nexusd.core.publish;

import io.nexusd.codec.EventSize;
import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.model.Bytes;
import io.nexusd.model.EncodedForm;
import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import java.util.Map;
import java.util.Optional;

/** A request to publish whose fields are decoded already. */
public record PlainPublication(
        String topic,
        Bytes payload,
        String contentType,
        boolean retain,
        String correlationId,
        long ttlMs,
        Map<String, String> headers)
        implements Publication {
    @Override
    public Optional<String> topicProblem() {
        return Topic.problemWithTopic(topic);
    }

    @Override
    public int payloadBytes() {
        return payload.size();
    }

    @Override
    public long eventBytes() {
        return EventSize.ofPublish(topic, payload.size(), contentType, correlationId, headers);
    }

    @Override
    public long roughEventBytes() {
        return eventBytes();
    }

    @Override
    public Envelope envelope(
            String messageId,
            long nowMs,
            long nowNs,
            Utf8String source,
            Map<String, String> newHeaders,
            long lifetimeMs) {
        return new Envelope(
                messageId,
                topic,
                payload,
                contentType,
                nowMs,
                source.string(),
                retain,
                correlationId,
                lifetimeMs,
                newHeaders,
                Envelope.expiry(lifetimeMs, nowNs),
                nowNs,
                EncodedForm.NONE);
    }
}
