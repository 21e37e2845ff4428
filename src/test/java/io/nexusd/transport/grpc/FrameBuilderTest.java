package io.nexusd.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.codec.ProtoFieldWriter;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrameBuilderTest {
    private static final int LONG = 40_000;

    private final Random random = new Random(7);

    @Test
    void shouldConcatenateMessagesOfAllKindsInOrder() {
        for (int round = 0; round < 200; round++) {
            List<EncodedEnvelope> messages = new ArrayList<>();
            ByteArrayOutputStream expected = new ByteArrayOutputStream();
            int shared = 0;
            for (int i = random.nextInt(6); i > 0; i--) {
                EncodedEnvelope message = message(random.nextInt(2 * LONG) * random.nextInt(2), random.nextInt(3));
                messages.add(message);
                shared += FrameBuilder.sharedBytes(message);
                byte[] delimiter = new byte[1 + ProtoFieldWriter.varintBytes(message.size())];
                ProtoFieldWriter.delimiter(delimiter, 0, 3, message.size());
                expected.writeBytes(delimiter);
                expected.writeBytes(message.toByteArray());
            }
            FrameBuilder frame = new FrameBuilder(expected.size(), shared, FrameArrays.NONE);
            messages.forEach(message -> {
                frame.delimiter(3, message.size());
                frame.message(message);
            });
            assertThat(frame.toBuffer().getBytes()).isEqualTo(expected.toByteArray());
        }
    }

    @Test
    void shouldFrameANumberAndBytes() {
        FrameBuilder frame = new FrameBuilder(GrpcFrames.PREFIX_BYTES + 2 + 2, 0, FrameArrays.NONE);
        frame.prefix(4);
        frame.number(2, 9);
        frame.bytes(new byte[] {7, 8});
        assertThat(frame.toBuffer().getBytes()).containsExactly(0, 0, 0, 0, 4, 2 << 3, 9, 7, 8);
    }

    @Test
    void shouldNotCopyALongMessage() {
        byte[] head = new byte[LONG];
        EncodedEnvelope message = new EncodedEnvelope(head, new byte[] {1});
        FrameBuilder frame = new FrameBuilder(message.size(), FrameBuilder.sharedBytes(message), FrameArrays.NONE);
        frame.message(message);
        Buffer whole = frame.toBuffer();
        head[0] = 42;
        assertThat(whole.length()).isEqualTo(LONG + 1);
        assertThat(whole.getByte(0)).isEqualTo((byte) 42);
    }

    @Test
    void shouldContainTheSameBytesInEachWrite() {
        EncodedEnvelope message = message(LONG, 1);
        FrameBuilder frame = new FrameBuilder(message.size(), FrameBuilder.sharedBytes(message), FrameArrays.NONE);
        frame.message(message);
        BufferInternal whole = (BufferInternal) frame.toBuffer();
        ByteBuf first = whole.getByteBuf();
        first.skipBytes(LONG);
        first.release();
        assertThat(whole.getByteBuf().readableBytes()).isEqualTo(LONG + 1);
        assertThat(whole.getBytes()).hasSize(LONG + 1);
    }

    private EncodedEnvelope message(int headBytes, int tailBytes) {
        byte[] head = new byte[headBytes];
        byte[] tail = new byte[tailBytes];
        random.nextBytes(head);
        random.nextBytes(tail);
        return new EncodedEnvelope(head, tail);
    }
}
