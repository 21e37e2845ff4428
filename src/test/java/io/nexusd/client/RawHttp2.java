package io.nexusd.client;

import io.nexusd.testkit.OwnThread;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A client that writes single HTTP/2 frames, including invalid ones. */
public final class RawHttp2 implements AutoCloseable {
    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int PRIORITY = 2;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int GOAWAY = 7;
    public static final int WINDOW_UPDATE = 8;
    public static final int CONTINUATION = 9;
    public static final int END_STREAM = 1;
    public static final int ACK = 1;
    public static final int END_HEADERS = 4;
    public static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_BYTES = 9;
    private static final int INITIAL_WINDOW = 65_535;
    private static final int INITIAL_WINDOW_SETTING = 4;
    private static final int MAX_FRAME = 16_384;
    private static final int PATIENCE_MS = 60_000;

    /** A received frame. */
    public record Frame(int type, int flags, int stream, byte[] payload) {
        /** Returns the error code of a GOAWAY or RST_STREAM frame. */
        public int error() {
            int at = type == GOAWAY ? 4 : 0;
            return number(payload, at);
        }
    }

    private final Socket socket;
    private final OutputStream out;
    private final DataInputStream in;
    private int connectionWindow = INITIAL_WINDOW;
    private int initialStreamWindow = INITIAL_WINDOW;
    /** The flow control window by stream, relative to the initial window. */
    private final Map<Integer, Integer> granted = new HashMap<>();

    public RawHttp2(int port) throws IOException {
        this(new Socket("127.0.0.1", port));
    }

    /** Uses an open connection. */
    public RawHttp2(Socket connected) throws IOException {
        socket = connected;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(PATIENCE_MS);
        out = socket.getOutputStream();
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Opens a connection. */
    public static RawHttp2 greeted(int port) throws IOException {
        return greeted(new Socket("127.0.0.1", port));
    }

    /** Begins HTTP/2 on an open connection. */
    public static RawHttp2 greeted(Socket connected) throws IOException {
        RawHttp2 client = new RawHttp2(connected);
        client.write(PREFACE);
        client.write(frame(SETTINGS, 0, 0, new byte[0]));
        return client;
    }

    /** Opens a connection on which the other side cannot send data. */
    public static RawHttp2 deaf(int port) throws IOException {
        RawHttp2 client = new RawHttp2(port);
        client.write(PREFACE);
        client.write(frame(SETTINGS, 0, 0, new byte[] {0, INITIAL_WINDOW_SETTING, 0, 0, 0, 0}));
        client.read(SETTINGS);
        return client;
    }

    public static byte[] frame(int type, int flags, int stream, byte[] payload) {
        byte[] frame = new byte[HEADER_BYTES + payload.length];
        frame[0] = (byte) (payload.length >> 16);
        frame[1] = (byte) (payload.length >> 8);
        frame[2] = (byte) payload.length;
        frame[3] = (byte) type;
        frame[4] = (byte) flags;
        frame[5] = (byte) (stream >> 24);
        frame[6] = (byte) (stream >> 16);
        frame[7] = (byte) (stream >> 8);
        frame[8] = (byte) stream;
        System.arraycopy(payload, 0, frame, HEADER_BYTES, payload.length);
        return frame;
    }

    /** Encodes the headers of a gRPC call, with further ones given as name, value, name, value. */
    public static byte[] call(String path, String... more) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        literal(block, ":method", "POST");
        literal(block, ":scheme", "http");
        literal(block, ":path", path);
        literal(block, ":authority", "localhost");
        literal(block, "content-type", "application/grpc");
        literal(block, "te", "trailers");
        for (int i = 0; i < more.length; i += 2) {
            literal(block, more[i], more[i + 1]);
        }
        return block.toByteArray();
    }

    /** Encodes one header. */
    public static byte[] header(String name, String value) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        literal(block, name, value);
        return block.toByteArray();
    }

    private static void literal(ByteArrayOutputStream block, String name, String value) {
        block.write(0);
        string(block, name);
        string(block, value);
    }

    private static void string(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        int length = bytes.length;
        if (length < 127) {
            block.write(length);
        } else {
            block.write(127);
            length -= 127;
            while (length >= 128) {
                block.write(length & 0x7F | 0x80);
                length >>= 7;
            }
            block.write(length);
        }
        block.writeBytes(bytes);
    }

    public void write(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    /** Returns the next frame; fails with EOFException if the connection is closed. */
    public Frame read() throws IOException {
        int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        byte[] payload = new byte[length];
        in.readFully(payload);
        Frame frame = new Frame(type, flags, stream, payload);
        noteWindow(frame);
        return frame;
    }

    private void noteWindow(Frame frame) {
        if (frame.type() == WINDOW_UPDATE && frame.stream() == 0) {
            connectionWindow += number(frame.payload(), 0);
        } else if (frame.type() == WINDOW_UPDATE) {
            granted.merge(frame.stream(), number(frame.payload(), 0), Integer::sum);
        } else if (frame.type() == SETTINGS) {
            for (int at = 0; at < frame.payload().length; at += 6) {
                if (frame.payload()[at + 1] == INITIAL_WINDOW_SETTING) {
                    initialStreamWindow = number(frame.payload(), at + 2);
                }
            }
        }
    }

    private static int number(byte[] bytes, int at) {
        return (bytes[at] & 0xFF) << 24
                | (bytes[at + 1] & 0xFF) << 16
                | (bytes[at + 2] & 0xFF) << 8
                | bytes[at + 3] & 0xFF;
    }

    /**
     * Sends data of a call within the flow control window, without ending the call.
     *
     * @return false if the call was ended before all data was sent
     */
    public boolean send(int stream, byte[] data) throws IOException {
        int at = 0;
        while (at < data.length) {
            int window = Math.min(connectionWindow, initialStreamWindow + granted.getOrDefault(stream, 0));
            int count = Math.min(Math.min(window, MAX_FRAME), data.length - at);
            if (count > 0) {
                write(frame(DATA, 0, stream, Arrays.copyOfRange(data, at, at + count)));
                at += count;
                connectionWindow -= count;
                granted.merge(stream, -count, Integer::sum);
            } else {
                Frame frame = read();
                boolean ends = frame.type() == HEADERS && (frame.flags() & END_STREAM) != 0;
                if (frame.stream() == stream && (ends || frame.type() == RST_STREAM)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Sends as much data of a call as the current window allows; returns the number of bytes. */
    public int sendWhatFits(int stream, byte[] data) throws IOException {
        int window = Math.min(connectionWindow, initialStreamWindow + granted.getOrDefault(stream, 0));
        int count = Math.min(window, data.length);
        return count > 0 && send(stream, Arrays.copyOf(data, count)) ? count : 0;
    }

    /** Reads until a frame of the given type arrives. */
    public Frame read(int type) throws IOException {
        while (true) {
            Frame frame = read();
            if (frame.type() == type) {
                return frame;
            }
        }
    }

    /** Reads until the connection is closed. */
    public void awaitClosed() throws IOException {
        try {
            while (in.read() >= 0) {
                // Other frames are ignored.
            }
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            // Closed by a reset.
        }
    }

    /** As {@link #awaitGoAway()}, on another thread. */
    public CompletableFuture<Integer> goAway() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return awaitGoAway();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                OwnThread::start);
    }

    /** Reads until the connection is closed; returns the error code of the last GOAWAY, or -1. */
    public int awaitGoAway() throws IOException {
        int error = -1;
        try {
            while (true) {
                Frame frame = read();
                error = frame.type() == GOAWAY ? frame.error() : error;
            }
        } catch (EOFException e) {
            return error;
        } catch (SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            return error;
        }
    }

    /** Tells the other side that nothing more follows, unless it has closed the connection. */
    public void endOutput() {
        try {
            socket.shutdownOutput();
        } catch (IOException e) {
            // The connection is closed.
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
