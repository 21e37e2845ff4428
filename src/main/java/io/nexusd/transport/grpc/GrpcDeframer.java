package io.nexusd.transport.grpc;

import io.netty.buffer.ByteBuf;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.transport.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Splits a byte stream into gRPC messages. In: chunks of any size. Out: the messages that each chunk completes. It buffers at most one
 * incomplete message, in an array that grows with the bytes that arrive and not with the length that the prefix claims. Compressed
 * messages are inflated up to {@link #INFLATED_AT_ONCE_BYTES} and one message at a time.
 */
final class GrpcDeframer implements PartialMessage {
    /**
     * The first capacity for an incomplete message, as a multiple of the bytes that have arrived. Links send batches of 64 KiB, of which a
     * quarter arrives in one read.
     */
    private static final int FIRST_CAPACITY = 4;

    /** The inflated size of the messages of one read from which the rest of the read has to wait. */
    private static final int INFLATED_AT_ONCE_BYTES = 1024 * 1024;

    /** The largest array that is kept for later messages. */
    private static final int MAX_KEPT_BYTES = 320 * 1024;

    private static final byte[] EMPTY = new byte[0];
    private static final MessageSlice NO_REST = MessageSlice.of(EMPTY);

    private final IntSupplier maxMessageBytes;
    private final boolean gzip;
    private boolean compressed;
    private int inflated;
    private MessageSlice rest = NO_REST;
    private final byte[] prefix = new byte[GrpcFrames.PREFIX_BYTES];
    private int prefixFilled;
    private int messageLength;
    private byte[] partial;
    private int partialFilled;
    private boolean reusesMemory;
    /** The array of a message of the last read; null for none. */
    private byte[] lent;

    /** An array for the next incomplete message; null for none. */
    private byte[] spare;

    GrpcDeframer(int maxMessageBytes) {
        this(() -> maxMessageBytes);
    }

    /** Creates a deframer that reads the limit at each message, so that it may change during the stream. */
    GrpcDeframer(IntSupplier maxMessageBytes) {
        this(maxMessageBytes, false);
    }

    /**
     * Creates a deframer that reads the limit at each message.
     *
     * @param gzip whether messages may be compressed, with gzip
     */
    GrpcDeframer(IntSupplier maxMessageBytes, boolean gzip) {
        this.maxMessageBytes = maxMessageBytes;
        this.gzip = gzip;
    }

    /** Lets messages be valid only until the next read, so that the memory of incomplete ones can be used again. */
    void reuseMemory() {
        reusesMemory = true;
    }

    /**
     * Reads the next chunk, the bytes from {@code from} to before {@code to}. Messages may share them, so they must not change afterwards.
     *
     * @throws GrpcStatusException if a message exceeds the limit, or is compressed without the declaration; nothing can be read afterwards
     */
    List<MessageSlice> read(byte[] chunk, int from, int to) {
        List<MessageSlice> messages = new ArrayList<>();
        int position = from;
        beginRead();
        while (position < to) {
            if (inflated >= INFLATED_AT_ONCE_BYTES) {
                rest = new MessageSlice(chunk, position, to);
                return messages;
            }
            if (prefixFilled < GrpcFrames.PREFIX_BYTES) {
                prefix[prefixFilled++] = chunk[position++];
                if (prefixFilled == GrpcFrames.PREFIX_BYTES) {
                    startMessage(messages);
                }
                continue;
            }
            int missing = messageLength - partialFilled;
            int available = to - position;
            if (partialFilled == 0 && available >= missing) {
                messages.add(message(chunk, position, position + missing));
                position += missing;
                prefixFilled = 0;
            } else {
                int taken = Math.min(missing, available);
                System.arraycopy(chunk, position, roomFor(taken), partialFilled, taken);
                position += taken;
                onAppended(taken, messages);
            }
        }
        return messages;
    }

    /**
     * Reads the next chunk of a stream without compression, and keeps no reference to it. Each byte is copied once.
     *
     * @param scratch at least as large as the chunk; takes the messages that are whole in it
     */
    List<MessageSlice> readBorrowed(ByteBuf chunk, byte[] scratch) {
        List<MessageSlice> messages = new ArrayList<>();
        int position = chunk.readerIndex();
        int to = chunk.writerIndex();
        int used = 0;
        beginRead();
        while (position < to) {
            int missing = messageLength - partialFilled;
            if (prefixFilled < GrpcFrames.PREFIX_BYTES) {
                prefix[prefixFilled++] = chunk.getByte(position++);
                if (prefixFilled == GrpcFrames.PREFIX_BYTES) {
                    startMessage(messages);
                }
            } else if (partialFilled == 0 && to - position >= missing) {
                chunk.getBytes(position, scratch, used, missing);
                messages.add(message(scratch, used, used + missing));
                used += missing;
                position += missing;
                prefixFilled = 0;
            } else {
                int taken = Math.min(missing, to - position);
                chunk.getBytes(position, roomFor(taken), partialFilled, taken);
                position += taken;
                onAppended(taken, messages);
            }
        }
        return messages;
    }

    /** Whether {@link #readBorrowed} may be used. */
    boolean canBorrow() {
        return reusesMemory && !gzip;
    }

    private void beginRead() {
        inflated = 0;
        if (lent != null) {
            spare = lent;
            lent = null;
        }
    }

    /** Reads the next chunk from a stream that no longer uses its buffer. */
    List<MessageSlice> read(Buffer chunk) {
        ByteBuf bytes = NettyBuffers.toNetty(chunk);
        if (bytes.hasArray()) {
            int from = bytes.arrayOffset() + bytes.readerIndex();
            return read(bytes.array(), from, from + bytes.readableBytes());
        }
        byte[] copy = chunk.getBytes();
        return read(copy, 0, copy.length);
    }

    /** Gives up the array of a message of the last read, so that an idle stream holds none; null if there is none to be used again. */
    byte[] takeLent() {
        byte[] taken = lent;
        lent = null;
        return taken;
    }

    /** Whether a part of the last chunk has to wait until the messages before it are processed. */
    boolean hasRest() {
        return rest != NO_REST;
    }

    /** Reads that part. */
    List<MessageSlice> readRest() {
        MessageSlice waiting = rest;
        rest = NO_REST;
        return read(waiting.array(), waiting.from(), waiting.to());
    }

    @Override
    public void forget() {
        partial = null;
    }

    @Override
    public int held() {
        return partial == null ? 0 : partial.length;
    }

    @Override
    public boolean midMessage() {
        return prefixFilled > 0;
    }

    /**
     * Returns the length that the prefix of a message announces.
     *
     * @throws GrpcStatusException if it exceeds the limit, or if the message is compressed without the declaration
     */
    static int announcedBytes(byte[] prefix, boolean gzip, int limit) {
        boolean compressed = prefix[0] == 1;
        if (prefix[0] != 0 && !(compressed && gzip)) {
            throw new GrpcStatusException(
                    GrpcStatus.INTERNAL,
                    compressed
                            ? "a message is compressed, and the call has no grpc-encoding: gzip"
                            : "a message begins with the byte " + (prefix[0] & 0xFF)
                                    + "; it must be 0 or 1 (compressed)");
        }
        long length = (prefix[1] & 0xFFL) << 24 | (prefix[2] & 0xFF) << 16 | (prefix[3] & 0xFF) << 8 | prefix[4] & 0xFF;
        if (length > (compressed ? GzipMessage.maxCompressedBytes(limit) : limit)) {
            throw tooLarge(length, limit);
        }
        return (int) length;
    }

    static GrpcStatusException tooLarge(long length, int limit) {
        return new GrpcStatusException(
                GrpcStatus.RESOURCE_EXHAUSTED, "message has " + length + " bytes; at most " + limit + " are allowed");
    }

    private void startMessage(List<MessageSlice> messages) {
        compressed = prefix[0] == 1;
        messageLength = announcedBytes(prefix, gzip, maxMessageBytes.getAsInt());
        if (messageLength == 0) {
            messages.add(message(EMPTY, 0, 0));
            prefixFilled = 0;
        }
    }

    private MessageSlice message(byte[] array, int from, int to) {
        if (!compressed) {
            return from == to ? MessageSlice.EMPTY : new MessageSlice(array, from, to);
        }
        MessageSlice message = GzipMessage.inflate(array, from, to, maxMessageBytes.getAsInt());
        inflated += message.size();
        return message;
    }

    /** Returns the array of the incomplete message, with room for further bytes. */
    private byte[] roomFor(int count) {
        int needed = partialFilled + count;
        if (partial == null && reusesMemory) {
            partial = spare == null ? SpareArray.take(messageLength) : spare;
            spare = null;
        }
        if (partial == null) {
            partial = new byte[(int) Math.min(messageLength, (long) FIRST_CAPACITY * needed)];
        } else if (needed > partial.length) {
            int doubled = (int) Math.min(messageLength, 2L * partial.length);
            partial = Arrays.copyOf(partial, Math.max(doubled, needed));
        }
        return partial;
    }

    private void onAppended(int count, List<MessageSlice> messages) {
        partialFilled += count;
        if (partialFilled == messageLength) {
            messages.add(message(partial, 0, messageLength));
            lent = reusesMemory && partial.length <= MAX_KEPT_BYTES ? partial : null;
            partial = null;
            partialFilled = 0;
            prefixFilled = 0;
        }
    }
}
