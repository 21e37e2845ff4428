package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * A scanner of the frame headers in the bytes that a client sends. In: bytes as they arrive. Out: the protocol, the cost of the frames that
 * carry neither a request nor data, and whether a frame or a header block is incomplete. It leaves the bytes unchanged, except for resets of
 * streams that the client has not opened. Not thread-safe.
 */
final class Http2FrameScanner {
    /** The protocol of a connection, detected by its first bytes. */
    enum Protocol {
        /** No bytes yet, or bytes with which both protocols begin. */
        UNKNOWN,
        HTTP_1,
        HTTP_2
    }

    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int PRIORITY = 2;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PUSH_PROMISE = 5;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int CONTINUATION = 9;

    static final int HEADER_BYTES = 9;
    private static final int TYPE_OFFSET = 3;
    /** A type that HTTP/2 does not define. Receivers ignore such frames. */
    private static final int IGNORED = 0xFF;

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int TYPES = 10;
    private static final int ACK_OR_END_STREAM = 0x1;
    private static final int END_HEADERS = 0x4;
    private static final int PADDED = 0x8;

    /** The cost of a reset, which includes that of the request. */
    static final int RESET_COST = 2;
    /** The cost of SETTINGS, which have to be answered and may change every stream. */
    private static final int SETTINGS_COST = 10;

    private Protocol protocol = Protocol.UNKNOWN;
    private int prefaceRead;
    private final byte[] header = new byte[HEADER_BYTES];
    private int headerFilled;
    private int payloadBytes;
    private int payloadLeft;
    /** Bytes of the complete frames of a block of headers that is not complete. */
    private int blockBytes;

    private boolean greeted;
    private boolean settingsOpen;
    private boolean inHeaders;
    private int cost;
    private int lastStream;
    private long finished;
    private final long[] costByType = new long[TYPES + 1];

    /**
     * Scans bytes without consuming them.
     *
     * @return the number of bytes up to the one that identifies HTTP/1, if it is among these; otherwise 0
     */
    int read(ByteBuf bytes) {
        int at = bytes.readerIndex();
        int end = bytes.writerIndex();
        if (protocol == Protocol.UNKNOWN) {
            while (at < end && prefaceRead < PREFACE.length) {
                if (bytes.getByte(at) != PREFACE[prefaceRead]) {
                    protocol = Protocol.HTTP_1;
                    return at + 1 - bytes.readerIndex();
                }
                at++;
                prefaceRead++;
            }
            if (prefaceRead == PREFACE.length) {
                protocol = Protocol.HTTP_2;
            }
        }
        if (protocol == Protocol.HTTP_2) {
            frames(bytes, at, end);
        }
        return 0;
    }

    private void frames(ByteBuf bytes, int from, int end) {
        int at = from;
        while (at < end) {
            if (payloadLeft > 0) {
                int taken = Math.min(payloadLeft, end - at);
                payloadLeft -= taken;
                at += taken;
            } else {
                int taken = Math.min(HEADER_BYTES - headerFilled, end - at);
                bytes.getBytes(at, header, headerFilled, taken);
                headerFilled += taken;
                at += taken;
                if (headerFilled < HEADER_BYTES) {
                    return;
                }
                begin();
                hideUnopened(bytes, at - HEADER_BYTES);
            }
            if (payloadLeft == 0) {
                finish();
            }
        }
    }

    /**
     * Makes the decoder ignore the reset of a stream that was not opened, which it would answer with the end of the connection. Clients of
     * gRPC core (Python, C++, Ruby, PHP) send it if a call is cancelled, or its deadline passes, before its headers are written.
     */
    private void hideUnopened(ByteBuf bytes, int headerAt) {
        if (header[TYPE_OFFSET] == RST_STREAM && stream() > lastStream && headerAt >= bytes.readerIndex()) {
            bytes.setByte(headerAt + TYPE_OFFSET, IGNORED);
        }
    }

    private void begin() {
        payloadLeft = (header[0] & 0xFF) << 16 | (header[1] & 0xFF) << 8 | header[2] & 0xFF;
        payloadBytes = payloadLeft;
        int type = header[TYPE_OFFSET];
        int flags = header[4];
        int price = price(type, flags, payloadLeft);
        if (price > 0) {
            cost += price;
            costByType[type < 0 || type >= TYPES ? TYPES : type] += price;
        }
        if (type == HEADERS || type == CONTINUATION) {
            inHeaders = (flags & END_HEADERS) == 0;
            lastStream = Math.max(lastStream, stream());
        }
        settingsOpen = type == SETTINGS;
    }

    private void finish() {
        headerFilled = 0;
        blockBytes = inHeaders ? blockBytes + payloadBytes : 0;
        greeted |= settingsOpen;
        if (!inHeaders) {
            finished++;
        }
    }

    private int stream() {
        return (header[5] & 0x7F) << 24 | (header[6] & 0xFF) << 16 | (header[7] & 0xFF) << 8 | header[8] & 0xFF;
    }

    private static int price(int type, int flags, int length) {
        return switch (type) {
            case DATA -> length == 0 && (flags & ACK_OR_END_STREAM) == 0 || (flags & PADDED) != 0 ? 1 : 0;
            case HEADERS -> (flags & END_HEADERS) == 0 ? 1 : 0;
            case RST_STREAM -> RESET_COST;
            case SETTINGS -> (flags & ACK_OR_END_STREAM) == 0 ? SETTINGS_COST : 1;
            default -> 1;
        };
    }

    Protocol protocol() {
        return protocol;
    }

    /** The number of bytes of a frame header at the end of the last bytes, if it is incomplete; otherwise 0. */
    int incompleteHeaderBytes() {
        return headerFilled < HEADER_BYTES ? headerFilled : 0;
    }

    /** Announces that the next bytes begin with the incomplete header of the last ones. */
    void repeatHeader() {
        headerFilled = 0;
    }

    /** Whether the first SETTINGS of the client are complete. */
    boolean greeted() {
        return greeted;
    }

    /** Whether the bytes so far end within a frame or a header block. */
    boolean unfinished() {
        return headerFilled > 0 || inHeaders;
    }

    /** The memory of the incomplete frame or header block, which has to be buffered. */
    int unfinishedBytes() {
        return ConnectionGuard.HEADER_WEIGHT * blockBytes
                + (headerFilled == HEADER_BYTES ? payloadBytes - payloadLeft : 0);
    }

    /** The number of complete frames and header blocks. */
    long finished() {
        return finished;
    }

    /** The highest stream id that the client has used. */
    int lastStream() {
        return lastStream;
    }

    /** Returns the cost of the frames since the last call. */
    int takeCost() {
        int taken = cost;
        cost = 0;
        return taken;
    }

    /** The number of streams that the client has reset. */
    long resets() {
        return costByType[RST_STREAM] / RESET_COST;
    }

    /** The number of pings of the client, and of its answers to pings. */
    long pings() {
        return costByType[PING];
    }

    /** The type of frame that has cost most, for the log. */
    String costliest() {
        int most = 0;
        for (int type = 1; type <= TYPES; type++) {
            most = costByType[type] > costByType[most] ? type : most;
        }
        return switch (most) {
            case DATA -> "empty or padded DATA";
            case HEADERS, CONTINUATION -> "CONTINUATION";
            case PRIORITY -> "PRIORITY";
            case RST_STREAM -> "RST_STREAM";
            case SETTINGS -> "SETTINGS";
            case PING -> "PING";
            case WINDOW_UPDATE -> "WINDOW_UPDATE";
            default -> "other";
        };
    }
}
