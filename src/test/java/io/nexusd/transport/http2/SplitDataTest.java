package io.nexusd.transport.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.nexusd.client.RawHttp2;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SplitDataTest {
    private static final int MAX_FRAME_BYTES = 200;
    private static final int PADDED = 8;

    @Test
    void shouldGiveEachReadAWholeFrame() {
        assertThat(passedOn(Unpooled.wrappedBuffer(data(0, 100)), 50))
                .isEqualTo(Unpooled.wrappedBuffer(data(0, 41), data(0, 50), data(0, 9)));
    }

    @Test
    void shouldLeaveOtherFramesAndOversizedOnesAlone() {
        ByteBuf frames = Unpooled.wrappedBuffer(
                data(PADDED, 100),
                data(RawHttp2.END_STREAM, 100),
                data(0, MAX_FRAME_BYTES + 1),
                RawHttp2.frame(RawHttp2.HEADERS, 0, 3, new byte[100]));

        assertThat(passedOn(frames, 50)).isEqualTo(frames);
    }

    @Test
    void shouldKeepTheDataOfEachStreamHoweverTheBytesAreCut() {
        Random random = new Random(1);
        ByteBuf frames = Unpooled.buffer();
        for (int i = 0; i < 50; i++) {
            byte[] payload = new byte[1 + random.nextInt(MAX_FRAME_BYTES)];
            random.nextBytes(payload);
            frames.writeBytes(RawHttp2.frame(RawHttp2.DATA, 0, 1 + 2 * random.nextInt(3), payload));
        }

        for (int readBytes = 1; readBytes < 2 * MAX_FRAME_BYTES; readBytes++) {
            assertThat(byStream(passedOn(frames, readBytes)))
                    .as("reads of %d", readBytes)
                    .isEqualTo(byStream(frames.slice()));
        }
    }

    private static byte[] data(int flags, int bytes) {
        return RawHttp2.frame(RawHttp2.DATA, flags, 1, new byte[bytes]);
    }

    private static ByteBuf passedOn(ByteBuf sent, int readBytes) {
        Http2FrameScanner frames = new Http2FrameScanner();
        frames.read(Unpooled.wrappedBuffer(RawHttp2.PREFACE));
        SplitHeader splitHeader = new SplitHeader();
        SplitData splitData = new SplitData();
        ByteBuf passedOn = Unpooled.buffer();
        for (int at = 0; at < sent.writerIndex(); at += readBytes) {
            ByteBuf read = splitHeader.complete(sent.copy(at, Math.min(readBytes, sent.writerIndex() - at)), frames);
            frames.read(read);
            if (splitData.isOpen()) {
                passedOn.writeBytes(splitData.headerFor(read));
            }
            splitData.cut(read, frames, MAX_FRAME_BYTES);
            splitHeader.cut(read, frames);
            passedOn.writeBytes(read);
        }
        return passedOn;
    }

    private static Map<Integer, ByteBuf> byStream(ByteBuf frames) {
        Map<Integer, ByteBuf> data = new HashMap<>();
        while (frames.isReadable()) {
            int bytes = frames.readMedium();
            assertThat(bytes).isPositive();
            assertThat(frames.readShort()).as("type and flags").isZero();
            data.computeIfAbsent(frames.readInt(), stream -> Unpooled.buffer()).writeBytes(frames, bytes);
        }
        return data;
    }
}
