package io.nexusd.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;

/** A relay to a port, by default of the loopback interface, whose connections can be cut. */
public final class TcpProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final ServerSocket listener;
    private final String host;
    private final IntSupplier target;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    private volatile boolean dropsResponses;

    public TcpProxy(int target) {
        this(() -> target);
    }

    /** Creates a relay that asks for the port of each connection, as a load balancer does. */
    public TcpProxy(IntSupplier target) {
        this(InetAddress.getLoopbackAddress().getHostAddress(), target);
    }

    /** Creates a relay to another host. */
    public TcpProxy(String host, IntSupplier target) {
        this.host = host;
        this.target = target;
        try {
            listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Discards what the target sends, until the next {@link #cut}. */
    public void dropResponses() {
        dropsResponses = true;
    }

    /** Resets all connections. Bytes in transit are lost. */
    public void cut() {
        List<Socket> open = List.copyOf(sockets);
        sockets.removeAll(open);
        for (Socket socket : open) {
            try {
                socket.setSoLinger(true, 0);
                socket.close();
            } catch (IOException e) {
                // The proxy was closed before the connection was accepted.
            }
        }
        dropsResponses = false;
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cut();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                relay(listener.accept());
            } catch (IOException e) {
                // The proxy or its target is closed.
            }
        }
    }

    private void relay(Socket client) throws IOException {
        Socket server;
        try {
            server = new Socket(host, target.getAsInt());
        } catch (IOException e) {
            client.close();
            throw e;
        }
        sockets.add(client);
        sockets.add(server);
        start(() -> copy(client, server, false));
        start(() -> copy(server, client, true));
    }

    private void copy(Socket from, Socket to, boolean isResponse) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                if (!isResponse || !dropsResponses) {
                    out.write(buffer, 0, read);
                }
            }
        } catch (IOException e) {
            // The connection was cut.
        }
    }

    private static void start(Runnable work) {
        Thread thread = new Thread(work, "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
    }
}
