package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.vertx.core.buffer.Buffer;
import java.util.function.IntSupplier;

/**
 * Follows the prefixes of the messages that vertx-grpc assembles, without keeping their bytes. The library has one fixed size limit for
 * all methods, and reports neither a wrong prefix nor the memory of an incomplete message.
 */
final class MessageBounds implements PartialMessage {
    private final IntSupplier maxMessageBytes;
    private final boolean gzip;
    private final byte[] prefix = new byte[GrpcFrames.PREFIX_BYTES];
    private int prefixFilled;
    private int messageBytes;
    private int receivedBytes;

    MessageBounds(IntSupplier maxMessageBytes, boolean gzip) {
        this.maxMessageBytes = maxMessageBytes;
        this.gzip = gzip;
    }

    /**
     * Returns the position in a chunk after the end of the current message, or the length of the chunk if the message continues.
     *
     * @throws GrpcStatusException if the prefix is invalid or announces too many bytes
     */
    int advance(Buffer chunk, int from) {
        int position = from;
        while (prefixFilled < prefix.length) {
            if (position == chunk.length()) {
                return position;
            }
            prefix[prefixFilled++] = chunk.getByte(position++);
            if (prefixFilled == prefix.length) {
                messageBytes = GrpcDeframer.announcedBytes(prefix, gzip, maxMessageBytes.getAsInt());
            }
        }
        int taken = Math.min(messageBytes - receivedBytes, chunk.length() - position);
        receivedBytes += taken;
        if (receivedBytes == messageBytes) {
            prefixFilled = 0;
            receivedBytes = 0;
        }
        return position + taken;
    }

    @Override
    public boolean midMessage() {
        return prefixFilled > 0;
    }

    /** The buffer of the library doubles when it is full. */
    @Override
    public int held() {
        return (int) Math.min(messageBytes, 2L * receivedBytes);
    }

    @Override
    public void forget() {
        receivedBytes = 0;
    }
}
