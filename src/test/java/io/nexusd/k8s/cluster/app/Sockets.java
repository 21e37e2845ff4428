package io.nexusd.k8s.cluster.app;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Subscribers on plain sockets of this host, which read only when they are told to, and need little memory. */
public final class Sockets {
    private static final int TIMEOUT_MS = 120_000;
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int KEPT_OF_LINE = 400;
    private static final Pattern DROPPED = Pattern.compile("\"messages_dropped\":\"?(\\d+)");

    private Sockets() {}

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(BUFFER_BYTES);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    /** Subscribes to Server-Sent Events, and reads up to the end of the first one. */
    public static Socket events(int port, String filter) throws IOException {
        Socket socket = connect(port);
        String request =
                "GET /v1/subscribe?filter=" + filter.replace("#", "%23") + " HTTP/1.0\r\nHost: localhost\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        String line = "";
        while (!line.startsWith("data:")) {
            line = line(socket.getInputStream());
            if (line == null) {
                throw new IOException("the subscription to " + filter + " was refused");
            }
        }
        return socket;
    }

    /** Reads until this many messages have come or were reported as dropped; false if the daemon has ended the stream before. */
    public static boolean readEvents(Socket socket, long messages) throws IOException {
        try (socket) {
            InputStream in = new BufferedInputStream(socket.getInputStream());
            for (long seen = 0; seen < messages; ) {
                String line = line(in);
                if (line == null) {
                    return false;
                }
                Matcher dropped = DROPPED.matcher(line);
                seen += line.startsWith("data: {\"kind\"") ? 1 : dropped.find() ? Long.parseLong(dropped.group(1)) : 0;
            }
            return true;
        } catch (SocketException reset) {
            return false;
        }
    }

    /** The start of the next line; null at the end of the stream. */
    private static String line(InputStream in) throws IOException {
        StringBuilder start = new StringBuilder();
        byte[] piece = new byte[in.markSupported() ? 4096 : 1];
        while (true) {
            in.mark(piece.length);
            int read = in.read(piece);
            if (read < 0) {
                return null;
            }
            int end = 0;
            while (end < read && piece[end] != '\n') {
                end++;
            }
            if (start.length() < KEPT_OF_LINE) {
                start.append(new String(piece, 0, end, StandardCharsets.ISO_8859_1));
            }
            if (end < read) {
                if (in.markSupported()) {
                    in.reset();
                    in.skipNBytes(end + 1L);
                }
                return start.toString();
            }
        }
    }

    /** Connects a device with MQTT 3.1.1 and a session, and subscribes at QoS 1. */
    public static Socket device(int port, String id, String filter) throws IOException {
        Socket socket = connect(port);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(new byte[] {0x10, (byte) (12 + id.length())});
        out.writeUTF("MQTT");
        out.write(new byte[] {4, 0, 0, 0});
        out.writeUTF(id);
        out.write(new byte[] {(byte) 0x82, (byte) (5 + filter.length()), 0, 1});
        out.writeUTF(filter);
        out.write(1);
        socket.getOutputStream().write(bytes.toByteArray());
        byte[] answers = socket.getInputStream().readNBytes(9);
        if (answers.length < 9 || answers[3] != 0 || answers[8] != 1) {
            throw new IOException("the device " + id + " was refused");
        }
        return socket;
    }
}
