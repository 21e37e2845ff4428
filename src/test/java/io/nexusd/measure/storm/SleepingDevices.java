package io.nexusd.measure.storm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexusd.measure.Waiting;
import io.nexusd.testkit.Pause;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Devices of MQTT 3.1.1 with persistent sessions, each on a topic of its own. Few are connected at a time, so they need no event loop. */
final class SleepingDevices {

    private static final int AT_ONCE = 32;

    /** Longer than a session waits for a page. */
    private static final int TIMEOUT_MS = 90_000;

    /** Applies when many devices have lacked messages, so that a failed run ends. */
    private static final int SHORT_TIMEOUT_MS = 2000;

    private static final int UNAVAILABLE = 3;
    private static final int CONNECT = 0x10;
    private static final int PUBACK = 0x40;
    private static final int SUBSCRIBE = 0x82;
    private static final int DISCONNECT = 0xe0;
    private static final int PUBLISH_TYPE = 3;

    private final int count;

    SleepingDevices(int count) {
        this.count = count;
    }

    /** The topic of a numbered message. The devices get them in turn. */
    String topicOf(int number) {
        return "devices/" + number % count;
    }

    /** Each device subscribes at a node, and disconnects. */
    void subscribe(Site.Node at) {
        forEach(device -> {
            try (Socket socket = connect(at, device)) {
                send(socket, SUBSCRIBE, new byte[] {0, 1}, text(topicOf(device)), new byte[] {1});
                read(new DataInputStream(socket.getInputStream()));
                send(socket, DISCONNECT);
            }
        });
    }

    /** Each device connects to one of the nodes, and takes its messages until it has the confirmed ones, or none comes. */
    void wake(List<Site.Node> nodes, Events events) {
        AtomicInteger lacking = new AtomicInteger();
        forEach(device -> {
            try (Socket socket = connect(nodes.get(device % nodes.size()), device)) {
                socket.setSoTimeout(lacking.get() < AT_ONCE ? TIMEOUT_MS : SHORT_TIMEOUT_MS);
                DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
                for (int missing = events.missingAmong(device, count).size(); missing > 0; ) {
                    Packet packet = read(in);
                    if (packet.header() >> 4 == PUBLISH_TYPE) {
                        int idAt = Short.BYTES + packet.body().getShort(0);
                        byte[] body = packet.body().array();
                        byte[] payload = Arrays.copyOfRange(body, idAt + Short.BYTES, body.length);
                        missing -= events.isNewAndConfirmed(payload) ? 1 : 0;
                        events.onReceived(payload);
                        send(socket, PUBACK, Arrays.copyOfRange(body, idAt, idAt + Short.BYTES));
                    }
                }
                send(socket, DISCONNECT);
            } catch (SocketTimeoutException e) {
                lacking.incrementAndGet();
                System.err.println(
                        "the device " + device + " lacks the messages " + events.missingAmong(device, count));
            }
        });
    }

    private interface Visit {
        void run(int device) throws IOException;
    }

    private void forEach(Visit visit) {
        try (ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE)) {
            IntStream.range(0, count)
                    .mapToObj(device -> CompletableFuture.runAsync(
                            () -> {
                                try {
                                    visit.run(device);
                                } catch (IOException e) {
                                    throw new UncheckedIOException(e);
                                }
                            },
                            threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** Connects as a device does, which tries again while the server is unavailable. */
    private static Socket connect(Site.Node node, int device) throws IOException {
        long beganNs = System.nanoTime();
        Optional<Socket> accepted = tryToConnect(node, device);
        while (accepted.isEmpty() && Waiting.millisSince(beganNs) < TIMEOUT_MS) {
            Pause.seconds(1);
            accepted = tryToConnect(node, device);
        }
        return accepted.orElseThrow(() -> new IOException(node + " stays unavailable for the device " + device));
    }

    private static Optional<Socket> tryToConnect(Site.Node node, int device) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.mqttPort);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        // Version 4, a persistent session, and no keep-alive.
        send(socket, CONNECT, text("MQTT"), new byte[] {4, 0, 0, 0}, text("device-" + device));
        int code = read(new DataInputStream(socket.getInputStream())).body().get(1);
        if (code == 0) {
            return Optional.of(socket);
        }
        socket.close();
        if (code != UNAVAILABLE) {
            throw new IOException("the device " + device + " is refused with the code " + code);
        }
        return Optional.empty();
    }

    private static byte[] text(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return ByteBuffer.allocate(Short.BYTES + bytes.length)
                .putShort((short) bytes.length)
                .put(bytes)
                .array();
    }

    /** Sends a packet of less than 128 bytes. */
    private static void send(Socket socket, int header, byte[]... fields) throws IOException {
        int length = Stream.of(fields).mapToInt(field -> field.length).sum();
        ByteBuffer packet = ByteBuffer.allocate(2 + length).put((byte) header).put((byte) length);
        Stream.of(fields).forEach(packet::put);
        socket.getOutputStream().write(packet.array());
    }

    private record Packet(int header, ByteBuffer body) {}

    private static Packet read(DataInputStream in) throws IOException {
        int header = in.readUnsignedByte();
        int length = 0;
        for (int shift = 0, digit = 0x80; digit >= 0x80; shift += 7) {
            digit = in.readUnsignedByte();
            length |= (digit & 0x7f) << shift;
        }
        byte[] body = new byte[length];
        in.readFully(body);
        return new Packet(header, ByteBuffer.wrap(body));
    }
}
