package io.nexusd.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.fuzz.FuzzTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** However a stream is cut into chunks, the deframer finds the messages that a reader of the whole stream finds. */
class DeframerFuzzTest extends FuzzTarget {
    private static final int LIMIT = 2_000;

    @Override
    protected List<byte[]> seeds() throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(new byte[LIMIT]);
        }
        return List.of(frame(0, new byte[0]), frame(0, utf8("a message").get(0)), frame(1, packed.toByteArray()));
    }

    @Override
    protected void check(byte[] input) {
        Optional<List<ByteString>> expected = whole(ByteBuffer.wrap(input));
        for (int chunkBytes : new int[] {1, 7, 64, input.length + 1}) {
            assertThat(inChunks(input, chunkBytes)).isEqualTo(expected);
        }
    }

    private static Optional<List<ByteString>> inChunks(byte[] input, int chunkBytes) {
        GrpcDeframer deframer = new GrpcDeframer(() -> LIMIT, true);
        deframer.reuseMemory();
        List<ByteString> messages = new ArrayList<>();
        try {
            for (int at = 0; at < input.length; at += chunkBytes) {
                deframer.read(input, at, Math.min(input.length, at + chunkBytes))
                        .forEach(one -> messages.add(ByteString.copyFrom(one.array(), one.from(), one.size())));
            }
            return Optional.of(messages);
        } catch (GrpcStatusException e) {
            return Optional.empty();
        }
    }

    private static Optional<List<ByteString>> whole(ByteBuffer stream) {
        List<ByteString> messages = new ArrayList<>();
        while (stream.remaining() >= GrpcFrames.PREFIX_BYTES) {
            int flag = Byte.toUnsignedInt(stream.get());
            long length = Integer.toUnsignedLong(stream.getInt());
            if (flag > 1 || length > (flag == 1 ? GzipMessage.maxCompressedBytes(LIMIT) : LIMIT)) {
                return Optional.empty();
            }
            if (length > stream.remaining()) {
                break;
            }
            InputStream body = ByteString.copyFrom(stream, (int) length).newInput();
            try (InputStream in = flag == 1 ? new GZIPInputStream(body) : body) {
                messages.add(ByteString.copyFrom(in.readNBytes(LIMIT + 1)));
            } catch (IOException e) {
                return Optional.empty();
            }
        }
        return messages.stream().anyMatch(one -> one.size() > LIMIT) ? Optional.empty() : Optional.of(messages);
    }

    private static byte[] frame(int flag, byte[] body) {
        return ByteBuffer.allocate(GrpcFrames.PREFIX_BYTES + body.length)
                .put((byte) flag)
                .putInt(body.length)
                .put(body)
                .array();
    }
}
