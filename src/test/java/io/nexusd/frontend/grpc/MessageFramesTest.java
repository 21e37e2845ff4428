package io.nexusd.frontend.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.codec.CachedHeads;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.core.session.Deliveries;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.transport.grpc.GrpcFrames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageFramesTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100, 127, 128, 16_383, 16_384, 2_097_152})
    void shouldParseBackWithTheGeneratedClasses(int payloadBytes) {
        Envelope envelope = envelope(payloadBytes);
        Message expected = Message.newBuilder()
                .setMessageId("id")
                .setTopic("a/ü")
                .setPayload(EnvelopeEncoder.toProto(envelope.payload()))
                .setContentType("text/plain")
                .setTimestampMs(123)
                .setSourceNodeId("node")
                .setCorrelationId("c")
                .putHeaders("k", "v")
                .build();

        assertThat(parse(message(envelope, 9)))
                .isEqualTo(MessageEvent.newBuilder().setMessage(expected).build());
        assertThat(parse(message(CachedHeads.withHead(envelope), 9)))
                .isEqualTo(MessageEvent.newBuilder().setMessage(expected).build());
        assertThat(parse(new QueuedMessage(envelope, 9, Kind.RETAINED, false, 0)))
                .isEqualTo(
                        MessageEvent.newBuilder().setRetainedMessage(expected).build());
        assertThat(parse(new QueuedMessage(envelope, 9, Kind.REPLAYED, false, 0)))
                .isEqualTo(MessageEvent.newBuilder().setReplayMessage(expected).build());
    }

    /** Payload sizes around those at which the encoded length needs another byte. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20, 50, 60, 70, 80, 16_200, 16_300, 70_000})
    void shouldAddTheDeliveryOfAnAcknowledgedSubscription(int payloadBytes) throws InvalidProtocolBufferException {
        QueuedMessage plain = message(envelope(payloadBytes), 9);
        Message expected = parse(plain).getMessage().toBuilder()
                .setDeliveryId(300)
                .setDeliveryCount(2)
                .build();
        QueuedMessage delivered = Deliveries.delivered(plain, 300, 2);
        assertThat(parse(delivered).getMessage()).isEqualTo(expected);
        byte[] batch =
                new EventBatchEncoder().write(List.of(plain, delivered), true).getBytes();
        assertThat(MessageEvent.parseFrom(Arrays.copyOfRange(batch, GrpcFrames.PREFIX_BYTES, batch.length))
                        .getMessageBatch()
                        .getMessagesList())
                .containsExactly(parse(plain).getMessage(), expected);
    }

    @Test
    void shouldEncodeAMessageWithNothingInIt() {
        Envelope nothing = new Envelope("", "", Bytes.EMPTY, "", 0, "", false, "", 0, Map.of(), Envelope.NEVER);

        assertThat(parse(message(nothing, 0)))
                .isEqualTo(MessageEvent.newBuilder()
                        .setMessage(Message.getDefaultInstance())
                        .build());
    }

    /** The size is computed without encoding the message. It has to equal the encoded size, because it limits the queue. */
    @Test
    void shouldKnowTheExactSizeOfEveryFrame() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int i = 0; i < 2_000; i++) {
            Envelope envelope = new Envelope(
                    text(random),
                    text(random),
                    Bytes.wrap(new byte[random.nextInt(300)]),
                    text(random),
                    random.nextInt(3) == 0 ? 0 : random.nextLong() >>> random.nextInt(64),
                    text(random),
                    false,
                    text(random),
                    0,
                    random.nextBoolean() ? Map.of() : Map.of("a" + text(random), text(random), "", text(random)),
                    Envelope.NEVER);
            Envelope sent = random.nextBoolean() ? envelope : CachedHeads.withHead(envelope);
            QueuedMessage message = message(sent, random.nextBoolean() ? 0 : random.nextLong() >>> random.nextInt(64));
            assertThat(message.bytes())
                    .as("seed %d message %d", seed, i)
                    .isEqualTo(EventBatchEncoder.frames(List.of(message)).length());
        }
    }

    private static String text(Random random) {
        return List.of("", "a", "topic/of/some/length", "ü", "€", "😀", "x".repeat(200), "ü€😀".repeat(30))
                .get(random.nextInt(8));
    }

    static QueuedMessage message(Envelope envelope, long sequence) {
        return new QueuedMessage(envelope, sequence, Kind.LIVE, false, 0);
    }

    static Envelope envelope(int payloadBytes) {
        byte[] payload = new byte[payloadBytes];
        new Random(payloadBytes).nextBytes(payload);
        return new Envelope(
                "id",
                "a/ü",
                Bytes.wrap(payload),
                "text/plain",
                123,
                "node",
                false,
                "c",
                0,
                Map.of("k", "v"),
                Envelope.NEVER);
    }

    /** Decodes the frame of a message. */
    static MessageEvent parse(QueuedMessage message) {
        byte[] bytes = EventBatchEncoder.frames(List.of(message)).getBytes();
        if (message.deliveryId() == 0) {
            assertThat(bytes).hasSize(message.bytes());
        }
        ByteBuffer frame = ByteBuffer.wrap(bytes);
        assertThat(frame.get()).isZero();
        assertThat(frame.getInt()).isEqualTo(frame.remaining());
        try {
            return MessageEvent.parseFrom(frame);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
