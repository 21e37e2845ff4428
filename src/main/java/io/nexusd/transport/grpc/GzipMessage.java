package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.vertx.grpc.common.GrpcStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/** Decompression of gRPC messages with gzip, within the size limit of messages. */
final class GzipMessage {
    private static final int SMALLEST_BUFFER = 512;
    /** The compressed form of most messages is at least a quarter of their size. */
    private static final int USUAL_RATIO = 4;

    /** The growth of a message that cannot be compressed: header, trailer, and five bytes for each block. */
    private static final int OVERHEAD_BYTES = 64;

    private static final int OVERHEAD_SHARE = 1000;

    private GzipMessage() {}

    /** The largest compressed form of a message within the limit. */
    static long maxCompressedBytes(int maxMessageBytes) {
        return (long) maxMessageBytes + maxMessageBytes / OVERHEAD_SHARE + OVERHEAD_BYTES;
    }

    /**
     * Decompresses a message. The buffer grows with the output, up to the limit.
     *
     * @throws GrpcStatusException RESOURCE_EXHAUSTED if the message exceeds the limit, INTERNAL if it is not valid gzip
     */
    static MessageSlice inflate(byte[] array, int from, int to, int maxMessageBytes) {
        int size = to - from;
        byte[] message =
                new byte[(int) Math.min(maxMessageBytes, Math.max(SMALLEST_BUFFER, (long) USUAL_RATIO * size))];
        int filled = 0;
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(array, from, size), SMALLEST_BUFFER)) {
            while (true) {
                if (filled == message.length) {
                    int next = in.read();
                    if (next < 0) {
                        break;
                    }
                    if (filled == maxMessageBytes) {
                        throw new GrpcStatusException(
                                GrpcStatus.RESOURCE_EXHAUSTED,
                                "message has more than " + maxMessageBytes + " bytes once decompressed; at most "
                                        + maxMessageBytes + " are allowed");
                    }
                    message = Arrays.copyOf(message, (int) Math.min(maxMessageBytes, 2L * message.length + 1));
                    message[filled++] = (byte) next;
                }
                int read = in.read(message, filled, message.length - filled);
                if (read < 0) {
                    break;
                }
                filled += read;
            }
        } catch (IOException | StackOverflowError e) {
            // The JDK reads each empty member of a gzip stream with a further call.
            throw new GrpcStatusException(
                    GrpcStatus.INTERNAL,
                    "message cannot be decompressed with gzip: "
                            + (e.getMessage() == null ? "damaged" : e.getMessage()));
        }
        return new MessageSlice(message, 0, filled);
    }
}
