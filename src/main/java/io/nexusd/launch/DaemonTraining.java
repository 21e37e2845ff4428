package io.nexusd.launch;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/**
 * The command {@code cds-train-daemon}, the training run for the class data archive of the daemon. It starts the daemon with a free admin
 * port, sends it a probe, and prints {@code probed}. The daemon then runs until it is stopped. Used by {@code bin/nexusd-archive}.
 */
final class DaemonTraining {
    private static final String HOST = "127.0.0.1";
    private static final String PROBE = "GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    private static final int TIMEOUT_MS = 60_000;

    private DaemonTraining() {}

    /** Takes the flags of the daemon. */
    static void run(String[] flags) {
        try {
            int port = freePort();
            Stream<String> admin = Stream.of("--admin-port", String.valueOf(port));
            Main.daemon(Stream.concat(Stream.of(flags), admin).toArray(String[]::new))
                    .await();
            probe(port);
            System.out.println("probed");
        } catch (IOException e) {
            System.err.println("nexusd cds-train-daemon: " + e.getMessage());
            Main.exit(Main.FAILED);
        }
    }

    /** The daemon cannot choose the port itself, because 0 turns it off. */
    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            return socket.getLocalPort();
        }
    }

    private static void probe(int port) throws IOException {
        try (Socket socket = new Socket(HOST, port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write(PROBE.getBytes(StandardCharsets.US_ASCII));
            socket.getInputStream().readAllBytes();
        }
    }
}
