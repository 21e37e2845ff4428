package io.nexusd.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishRequest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventBatchEncoderTest {
    private final List<QueuedMessage> encoded = Stream.of(0, 1, 127, 128, 20_000)
            .map(size -> MessageFramesTest.message(MessageFramesTest.envelope(size), 1))
            .toList();
    private final List<Message> messages =
            encoded.stream().map(m -> MessageFramesTest.parse(m).getMessage()).toList();

    @Test
    void shouldWriteAFrameForEachMessage() throws InvalidProtocolBufferException {
        assertThat(events(EventBatchEncoder.frames(encoded).getBytes()))
                .extracting(MessageEvent::getMessage)
                .isEqualTo(messages);
    }

    @Test
    void shouldWriteAllMessagesAsOneBatch() throws InvalidProtocolBufferException {
        List<MessageEvent> events =
                events(new EventBatchEncoder().write(encoded, true).getBytes());

        assertThat(events).hasSize(1);
        assertThat(events.get(0).getMessageBatch().getMessagesList()).isEqualTo(messages);
    }

    @Test
    void shouldWriteABatchOfOne() throws InvalidProtocolBufferException {
        List<MessageEvent> events = events(
                new EventBatchEncoder().write(encoded.subList(0, 1), true).getBytes());

        assertThat(events.get(0).getMessageBatch().getMessagesList()).isEqualTo(messages.subList(0, 1));
    }

    @Test
    void shouldKeepSharedBytesUntilTheFlushEndsAlthoughTheirFirstWriteIsDone() throws InvalidProtocolBufferException {
        List<QueuedMessage> some = plain("a");
        EventBatchEncoder writer = new EventBatchEncoder();
        writer.onFlushStarted();
        writer.onWrite(writer.write(some, true), Future.succeededFuture());
        writer.write(plain("b"), true);

        assertThat(events(writer.write(some, true).getBytes())
                        .get(0)
                        .getMessageBatch()
                        .getMessagesList())
                .hasSize(some.size())
                .allSatisfy(message -> assertThat(message.getTopic()).isEqualTo("a"));
    }

    @Test
    void shouldEncodeAPlainMessageAsAnyOther() throws InvalidProtocolBufferException {
        for (QueuedMessage message : plain("a")) {
            assertThat(MessageFramesTest.parse(message).getMessage())
                    .isEqualTo(Message.parseFrom(
                            EnvelopeEncoder.forApplications(message.envelope()).toByteArray()));
        }
    }

    /** Accepted messages without headers, some 40 KB in all. */
    private static List<QueuedMessage> plain(String topic) {
        PublishRequestDecoder request = new PublishRequestDecoder();
        List<QueuedMessage> accepted = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            byte[] bytes = PublishRequest.newBuilder()
                    .setTopic(topic)
                    .setPayload(ByteString.copyFrom(new byte[2 * i]))
                    .build()
                    .toByteArray();
            request.read(bytes, 0, bytes.length);
            accepted.add(MessageFramesTest.message(
                    request.envelope("id", 1, 0, Utf8String.of("node"), Map.of(), 0)
                            .numbered(i % 3),
                    i));
        }
        return accepted;
    }

    @Test
    void shouldShareTheBytesOfAFlushBetweenSubscribersOfTheSameMessages() {
        EventBatchEncoder writer = new EventBatchEncoder();
        writer.onFlushStarted();
        Buffer first = writer.write(new ArrayList<>(encoded), true);
        assertThat(writer.write(new ArrayList<>(encoded), true)).isSameAs(first);
        assertThat(writer.write(encoded, false)).isEqualTo(EventBatchEncoder.frames(encoded));
        assertThat(writer.write(encoded.subList(1, 5), true))
                .isEqualTo(new EventBatchEncoder().write(encoded.subList(1, 5), true));
        List<QueuedMessage> equalOnes = encoded.stream()
                .map(message -> MessageFramesTest.message(message.envelope(), message.sequence()))
                .toList();
        assertThat(writer.write(equalOnes, true)).isNotSameAs(first).isEqualTo(first);
        writer.onFlushEnded();
        assertThat(writer.write(encoded, true)).isNotSameAs(first).isEqualTo(first);
        assertThat(writer.write(encoded, true)).isNotSameAs(first);
    }

    private static List<MessageEvent> events(byte[] bytes) throws InvalidProtocolBufferException {
        List<MessageEvent> events = new ArrayList<>();
        ByteBuffer frames = ByteBuffer.wrap(bytes);
        while (frames.hasRemaining()) {
            assertThat(frames.get()).isZero();
            int length = frames.getInt();
            events.add(MessageEvent.parseFrom(frames.slice(frames.position(), length)));
            frames.position(frames.position() + length);
        }
        return events;
    }
}
