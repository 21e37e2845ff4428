package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A WebSocket client that can send any bytes and any {@code Host}, and shows control frames. */
final class RawWebSocket implements AutoCloseable {
    static final int CLOSE = 8;
    static final int PING = 9;

    private final Socket socket;
    private final DataInputStream in;

    RawWebSocket(int port, String host) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        in = new DataInputStream(socket.getInputStream());
        send(
                "GET /v1/ws HTTP/1.1\r\nHost: " + host
                        + "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        assertThat(head).startsWith("HTTP/1.1 101");
    }

    /** Sends text frames of less than 126 bytes at once. Each character is a byte. */
    void sendTexts(String... texts) throws IOException {
        send(Stream.of(texts)
                .map(text -> "\u0081" + (char) (0x80 | text.length()) + "\0\0\0\0" + text)
                .collect(Collectors.joining()));
    }

    private void send(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns the payload of the next frame of a type. */
    ByteBuffer awaitFrame(int opcode) throws IOException {
        while (true) {
            int type = in.readUnsignedByte() & 0xF;
            int length = in.readUnsignedByte();
            byte[] payload = in.readNBytes(length == 126 ? in.readUnsignedShort() : length);
            if (type == opcode) {
                return ByteBuffer.wrap(payload);
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
