package io.nexusd.frontend.grpc;

import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.fuzz.ProtobufTarget;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.sidecar.PublishRequest;
import java.util.List;

class PublishRequestFuzzTest extends ProtobufTarget<PublishRequest> {
    @Override
    protected PublishRequest type() {
        return PublishRequest.getDefaultInstance();
    }

    @Override
    protected Object expected(PublishRequest message) {
        return List.of(
                message.getJobTopic().isEmpty() ? message.getTopic() : message.getJobTopic(),
                Bytes.wrap(message.getPayload().toByteArray()),
                message.getContentType(),
                message.getRetain(),
                message.getCorrelationId(),
                message.getTtlMs(),
                JobHeaders.withFields(message.getHeadersMap(), message.getRequireJob(), message.getResendId()),
                message.getWaitForValue(),
                message.getWaitTimeoutMs());
    }

    @Override
    protected Object decoded(MessageSlice bytes) {
        PublishRequestDecoder decoder = new PublishRequestDecoder();
        decoder.read(bytes.array(), bytes.from(), bytes.to());
        Envelope message = decoder.envelope("id", 0, 0, Utf8String.EMPTY, decoder.headers(), 0);
        return List.of(
                message.topic(),
                message.payload(),
                message.contentType(),
                message.retain(),
                message.correlationId(),
                decoder.ttlMs(),
                message.headers(),
                decoder.waitFor(),
                decoder.waitTimeoutMs());
    }
}
