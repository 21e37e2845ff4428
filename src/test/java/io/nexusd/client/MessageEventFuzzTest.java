package io.nexusd.client;

import com.google.protobuf.ByteString;
import io.nexusd.client.ReceivedMessage.Kind;
import io.nexusd.codec.MessageSlice;
import io.nexusd.fuzz.ProtobufTarget;
import io.nexusd.proto.sidecar.MessageEvent;
import java.util.ArrayList;
import java.util.List;

class MessageEventFuzzTest extends ProtobufTarget<MessageEvent> {
    @Override
    protected MessageEvent type() {
        return MessageEvent.getDefaultInstance();
    }

    @Override
    protected Object expected(MessageEvent message) {
        return switch (message.getEventCase()) {
            case MESSAGE -> List.of(values(Kind.LIVE, message.getMessage()));
            case RETAINED_MESSAGE -> List.of(values(Kind.RETAINED, message.getRetainedMessage()));
            case REPLAY_MESSAGE -> List.of(values(Kind.REPLAYED, message.getReplayMessage()));
            case MESSAGE_BATCH ->
                message.getMessageBatch().getMessagesList().stream()
                        .map(one -> values(Kind.LIVE, one))
                        .toList();
            case EVENT_NOT_SET -> List.of();
            default -> List.of(message);
        };
    }

    @Override
    protected Object decoded(MessageSlice bytes) {
        List<Object> events = new ArrayList<>();
        new MessageDecoder().decode(bytes, Acknowledger.NONE, new MessageDecoder.Receiver() {
            @Override
            public void onMessage(ReceivedMessage one) {
                events.add(List.of(
                        one.kind(),
                        one.id(),
                        one.topic(),
                        ByteString.copyFrom(one.payload()),
                        one.contentType(),
                        one.publishedAt().toEpochMilli(),
                        one.sourceNode(),
                        one.correlationId(),
                        one.headers(),
                        one.deliveryId(),
                        one.deliveryCount(),
                        one.isRetained(),
                        one.ttlMs()));
            }

            @Override
            public void onEvent(MessageEvent event) {
                if (event.getEventCase() != MessageEvent.EventCase.EVENT_NOT_SET) {
                    events.add(event);
                }
            }
        });
        return events;
    }

    private static Object values(Kind kind, io.nexusd.proto.sidecar.Message one) {
        return List.of(
                kind,
                one.getMessageId(),
                one.getTopic(),
                one.getPayload(),
                one.getContentType(),
                one.getTimestampMs(),
                one.getSourceNodeId(),
                one.getCorrelationId(),
                one.getHeadersMap(),
                one.getDeliveryId(),
                one.getDeliveryCount(),
                one.getRetained(),
                one.getTtlMs());
    }
}
