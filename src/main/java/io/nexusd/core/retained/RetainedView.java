package io.nexusd.core.retained;

import io.nexusd.bus.Inspection.RetainedTopic;
import io.nexusd.bus.Inspection.RetainedTopics;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.model.Envelope;
import io.nexusd.model.PresentValues;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.RetainedInfo;
import java.util.List;
import java.util.Optional;

/** The retained messages as operators see them. Payloads are not copied. */
public record RetainedView(RetainedStore store) {
    /** Answers a request with a valid limit from the messages of its filter. */
    static GetRetainedResponse page(GetRetainedRequest request, List<Envelope> found) {
        long nowNs = System.nanoTime();
        GetRetainedResponse.Builder page = GetRetainedResponse.newBuilder().setMore(found.size() > request.getLimit());
        found.stream().limit(request.getLimit()).forEach(message -> page.addMessages(info(message, request, nowNs)));
        return page.build();
    }

    static RetainedTopics topics(List<Envelope> found) {
        return new RetainedTopics(found.stream()
                .map(message -> new RetainedTopic(
                        message.topic(),
                        message.payload().size(),
                        PresentValues.isValue(message) ? Optional.of(PresentValues.holder(message)) : Optional.empty()))
                .toList());
    }

    /** The message of a topic, with its headers and without its payload. */
    public Optional<RetainedInfo> of(String topic) {
        long nowNs = System.nanoTime();
        GetRetainedRequest request =
                GetRetainedRequest.newBuilder().setMaxPayloadBytes(0).build();
        return Optional.ofNullable(store.get(topic, nowNs))
                .map(message -> info(message, request, nowNs).build());
    }

    private static RetainedInfo.Builder info(Envelope message, GetRetainedRequest request, long nowNs) {
        RetainedInfo.Builder info = RetainedInfo.newBuilder()
                .setTopic(message.topic())
                .setMessageId(message.messageId())
                .setTimestampMs(message.timestampMs())
                .setPayloadBytes(message.payload().size())
                .setContentType(message.contentType())
                .setSourceNodeId(message.source())
                .setHolder(PresentValues.holder(message));
        if (message.expiresNs() != Envelope.NEVER) {
            info.setRemainingMs(Math.max(1, (message.expiresNs() - nowNs) / 1_000_000));
        }
        if (request.hasMaxPayloadBytes()) {
            info.setCorrelationId(message.correlationId()).putAllHeaders(message.headers());
        }
        if (request.getMaxPayloadBytes() != 0) {
            long shown = Math.min(info.getPayloadBytes(), Integer.toUnsignedLong(request.getMaxPayloadBytes()));
            info.setPayload(EnvelopeEncoder.toProto(message.payload().slice(0, (int) shown)));
        }
        return info;
    }
}
