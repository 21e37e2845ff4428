package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.client.ReceivedMessage.Kind;
import io.nexusd.codec.MessageSlice;
import io.nexusd.proto.sidecar.Heartbeat;
import io.nexusd.proto.sidecar.MessageBatch;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.transport.grpc.GrpcFrames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The encoding by hand, compared with the generated classes. */
class EncodingTest {
    private final List<ReceivedMessage> messages = new ArrayList<>();
    private final List<MessageEvent> events = new ArrayList<>();
    private final MessageDecoder.Receiver receiver = new MessageDecoder.Receiver() {
        @Override
        public void onMessage(ReceivedMessage message) {
            messages.add(message);
        }

        @Override
        public void onEvent(MessageEvent event) {
            events.add(event);
        }
    };

    @Test
    void shouldEncodeAMessageWithAllFields() throws InvalidProtocolBufferException {
        Message message = Message.of("a/ü", "payload")
                .correlationId("c-1")
                .header("one", "1")
                .headers(Map.of("two", "", "ü", "ü"))
                .retained()
                .expiresAfter(Duration.ofDays(30))
                .awaitDelivery(Duration.ofSeconds(70));
        assertThat(PublishRequest.parseFrom(encoded(message)))
                .isEqualTo(PublishRequest.newBuilder()
                        .setTopic("a/ü")
                        .setPayload(ByteString.copyFromUtf8("payload"))
                        .setContentType("text/plain; charset=utf-8")
                        .setCorrelationId("c-1")
                        .putHeaders("one", "1")
                        .putHeaders("two", "")
                        .putHeaders("ü", "ü")
                        .setRetain(true)
                        .setTtlMs(Duration.ofDays(30).toMillis())
                        .setWaitFor(WaitFor.WAIT_DELIVERED)
                        .setWaitTimeoutMs(70_000)
                        .build());
    }

    @Test
    void shouldEncodeABatchAsOneFrame() throws InvalidProtocolBufferException {
        OutgoingBatch outgoing = new OutgoingBatch(1, 0);
        add(outgoing, Message.of("a", new byte[0]));
        add(outgoing, Message.of("b", new byte[300]));
        byte[] frame = outgoing.frame().getBytes();
        PublishBatch batch = PublishBatch.parseFrom(
                ByteString.copyFrom(frame, GrpcFrames.PREFIX_BYTES, frame.length - GrpcFrames.PREFIX_BYTES));
        assertThat(batch.getRequestsList()).extracting(PublishRequest::getTopic).containsExactly("a", "b");
        assertThat(batch.getRequests(1).getPayload().size()).isEqualTo(300);
    }

    @Test
    void shouldEncodeAMessageThatWaitsInAFrameOfItsOwn() throws InvalidProtocolBufferException {
        OutgoingBatch outgoing = new OutgoingBatch(1, 0);
        add(outgoing, Message.of("a", new byte[0]));
        PendingPublish waiting = add(outgoing, Message.of("b", "now").awaitDelivery(Duration.ofSeconds(1)));
        PendingPublish last = add(outgoing, Message.of("c", new byte[0]));
        assertThat(outgoing.removeCalls()).containsExactly(waiting);
        assertThat(outgoing.size()).isEqualTo(2);
        assertThat(outgoing.publishes().get(1)).isSameAs(last);
        byte[] frame = waiting.frame();
        assertThat(PublishRequest.parseFrom(ByteString.copyFrom(
                                frame, GrpcFrames.PREFIX_BYTES, frame.length - GrpcFrames.PREFIX_BYTES))
                        .getTopic())
                .isEqualTo("b");
    }

    @Test
    void shouldDecodeEveryKindOfMessage() {
        io.nexusd.proto.sidecar.Message message = io.nexusd.proto.sidecar.Message.newBuilder()
                .setMessageId("id")
                .setTopic("a/b")
                .setPayload(ByteString.copyFromUtf8("ü"))
                .setContentType("text/plain")
                .setTimestampMs(1234)
                .setSourceNodeId("node")
                .setCorrelationId("c")
                .putHeaders("k", "v")
                .setDeliveryId(5)
                .setDeliveryCount(2)
                .build();
        decode(MessageEvent.newBuilder().setMessage(message).build());
        decode(MessageEvent.newBuilder().setRetainedMessage(message).build());
        decode(MessageEvent.newBuilder().setReplayMessage(message).build());
        decode(MessageEvent.newBuilder()
                .setMessageBatch(MessageBatch.newBuilder().addMessages(message).addMessages(message))
                .build());
        assertThat(messages)
                .extracting(ReceivedMessage::kind)
                .containsExactly(Kind.LIVE, Kind.RETAINED, Kind.REPLAYED, Kind.LIVE, Kind.LIVE);
        assertThat(messages).allSatisfy(decoded -> {
            assertThat(decoded.id()).isEqualTo("id");
            assertThat(decoded.topic()).isEqualTo("a/b");
            assertThat(decoded.text()).isEqualTo("ü");
            assertThat(decoded.contentType()).isEqualTo("text/plain");
            assertThat(decoded.publishedAt().toEpochMilli()).isEqualTo(1234);
            assertThat(decoded.sourceNode()).isEqualTo("node");
            assertThat(decoded.correlationId()).isEqualTo("c");
            assertThat(decoded.headers()).isEqualTo(Map.of("k", "v"));
            assertThat(decoded.deliveryId()).isEqualTo(5);
            assertThat(decoded.deliveryCount()).isEqualTo(2);
        });
    }

    @Test
    void shouldPassOtherEvents() {
        MessageEvent heartbeat = MessageEvent.newBuilder()
                .setHeartbeat(Heartbeat.getDefaultInstance())
                .build();
        decode(heartbeat);
        assertThat(events).containsExactly(heartbeat);
    }

    private void decode(MessageEvent event) {
        new MessageDecoder().decode(MessageSlice.of(event.toByteArray()), Acknowledger.NONE, receiver);
    }

    private static byte[] encoded(Message message) {
        PublishEncoder encoder = new PublishEncoder(message, new Utf8Encoder());
        byte[] request = new byte[encoder.size()];
        assertThat(encoder.write(request, 0)).isEqualTo(request.length);
        return request;
    }

    private static PendingPublish add(OutgoingBatch batch, Message message) {
        PublishEncoder encoder = new PublishEncoder(message, new Utf8Encoder());
        PendingPublish publish = new PendingPublish(encoder, message.waitMs() > 0, 0);
        batch.add(publish, encoder);
        return publish;
    }
}
