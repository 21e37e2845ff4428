package io.nexusd.frontend.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LoopbackMesh;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HexFormat;

/** A client that sends the bytes that a test spells out, and answers nothing by itself. Packets are in hexadecimal digits. */
final class RawClient implements AutoCloseable {
    private static final HexFormat HEX = HexFormat.of();

    private final Socket socket;
    private final DataInputStream in;

    RawClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    RawClient(Socket connected) throws IOException {
        socket = connected;
        socket.setSoTimeout((int) LoopbackMesh.LIMIT.toMillis());
        in = new DataInputStream(socket.getInputStream());
    }

    /** A text with its length. */
    static String text(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return HEX.toHexDigits((short) bytes.length) + HEX.formatHex(bytes);
    }

    /** A packet with its first byte and its length. */
    static String packet(int header, String body) {
        StringBuilder head = new StringBuilder(HEX.toHexDigits((byte) header));
        int length = body.length() / 2;
        do {
            head.append(HEX.toHexDigits((byte) (length % 128 + (length >= 128 ? 128 : 0))));
            length /= 128;
        } while (length > 0);
        return head + body;
    }

    /** The CONNECT of version 3.1.1, without a keep-alive. */
    static String connect3(String id, boolean isClean) {
        return packet(0x10, text("MQTT") + (isClean ? "04020000" : "04000000") + text(id));
    }

    static String connect5(String id) {
        return packet(0x10, text("MQTT") + "0502000000" + text(id));
    }

    /** The CONNECT of version 5 for a session that lasts ten minutes, with further properties. */
    static String resume5(String id, String properties) {
        return packet(0x10, text("MQTT") + "05000000" + properties("1100000258" + properties) + text(id));
    }

    /** Properties with their length. */
    static String properties(String properties) {
        return packet(0, properties).substring(2);
    }

    /** Connects, and expects a CONNACK that accepts. */
    static RawClient connected(int port, String connect) throws IOException {
        RawClient client = new RawClient(port).send(connect);
        assertThat(client.read()).matches("200[01]00.*");
        return client;
    }

    RawClient send(String hex) throws IOException {
        socket.getOutputStream().write(HEX.parseHex(hex));
        return this;
    }

    /** The first byte and the body of the next packet; empty at the end of the connection. */
    String read() throws IOException {
        int header = in.read();
        if (header < 0) {
            return "";
        }
        int length = 0;
        for (int shift = 0, digit = -1; digit < 0; shift += 7) {
            digit = in.readByte();
            length |= (digit & 127) << shift;
        }
        return HEX.toHexDigits((byte) header) + HEX.formatHex(in.readNBytes(length));
    }

    /** The status line and the headers of the answer to a request for a WebSocket. */
    String readHttpHead() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        return head.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
