package io.nexusd.core.retained;

import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.model.Envelope;
import io.nexusd.model.PresentValues;
import io.nexusd.model.Topic;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.RetainedInfo;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The retained messages as operators see them. Payloads are not copied. */
public record RetainedView(RetainedStore store) {
    /** Answers a request with a valid filter and limit. */
    public GetRetainedResponse find(GetRetainedRequest request) {
        long nowNs = System.nanoTime();
        List<Envelope> found = Topic.hasWildcard(request.getFilter())
                ? store.matching(request.getFilter(), nowNs)
                : Stream.ofNullable(store.get(request.getFilter(), nowNs)).toList();
        GetRetainedResponse.Builder page = GetRetainedResponse.newBuilder().setMore(found.size() > request.getLimit());
        found.stream().limit(request.getLimit()).forEach(message -> page.addMessages(info(message, request, nowNs)));
        return page.build();
    }

    /** The message of a topic, with its headers and without its payload. */
    public Optional<RetainedInfo> of(String topic) {
        GetRetainedRequest.Builder one =
                GetRetainedRequest.newBuilder().setFilter(topic).setLimit(1);
        return find(one.setMaxPayloadBytes(0).build()).getMessagesList().stream()
                .findFirst();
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
