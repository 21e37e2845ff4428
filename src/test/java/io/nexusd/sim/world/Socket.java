package io.nexusd.sim.world;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.LongStream;

/** One end of a TCP connection, as the kernel has it. Packets keep their order, and wait during a cut. */
final class Socket {
    /** What may be on its way or unread. */
    private static final int WINDOW_BYTES = 512 * 1024;

    /** On a path with a delay, Linux doubles the window in each round trip, up to the default limit of {@code tcp_wmem}. */
    private static final int MAX_WINDOW_BYTES = 4 * 1024 * 1024;

    /** The time for which the kernel retransmits what a closed socket has left. */
    private static final long ORPHAN_NS = 60_000 * World.MS;

    private record Packet(long dueNs, Runnable arrival) {}

    final InetSocketAddress local;
    final InetSocketAddress remote;
    final Queue<byte[]> received = new ArrayDeque<>();
    private final Host host;
    final long openedNs;
    private final World world;
    private final Queue<Packet> sent = new ArrayDeque<>();
    private Socket peer;
    private int room = WINDOW_BYTES;
    private int window = WINDOW_BYTES;
    private int readBytes;
    private long closedNs = -1;
    private boolean isCarrying;
    private boolean isStalled;

    /** Called when there is something to read, or room to write. */
    Runnable onReady = () -> {};

    boolean hasEnded;
    boolean isReset;

    Socket(Host host, InetSocketAddress local, InetSocketAddress remote) {
        this.host = host;
        this.local = local;
        this.remote = remote;
        world = host.world;
        openedNs = world.nowNs();
        host.sockets.add(this);
    }

    /** Creates the other end in the process that accepts. */
    Socket acceptedBy(Host other) {
        peer = new Socket(other, /* local= */ remote, /* remote= */ local);
        peer.peer = this;
        return peer;
    }

    int room() {
        return room;
    }

    void write(byte[] bytes) {
        room -= bytes.length;
        if (local.getPort() != Network.ADMIN_PORT) {
            world.network().checksum.update(bytes);
        }
        send(bytes.length, () -> peer.onData(bytes));
    }

    /** Returns the next bytes, or null. */
    byte[] read() {
        byte[] bytes = received.poll();
        if (bytes != null) {
            host.lastSender = peer.host.name();
            host.receivedBytes += bytes.length;
            readBytes += bytes.length;
        }
        if (readBytes >= WINDOW_BYTES / 8) {
            int growth = world.network().isDelayed(remote.getAddress(), local.getAddress())
                    ? Math.min(readBytes, MAX_WINDOW_BYTES - window)
                    : 0;
            window += growth;
            int freed = readBytes + growth;
            readBytes = 0;
            send(() -> {
                peer.room += freed;
                peer.onReady.run();
            });
        }
        return bytes;
    }

    void shutdownOutput() {
        send(() -> {
            peer.hasEnded = true;
            peer.onReady.run();
        });
    }

    void close() {
        if (!received.isEmpty()) {
            reset();
        } else if (closedNs < 0) {
            release();
            shutdownOutput();
        }
    }

    /** Closes without waiting for what has not arrived. A reset is not retransmitted. */
    void reset() {
        release();
        if (isStalled) {
            sent.clear();
        } else if (!isCut()) {
            send(() -> peer.onReset());
        }
    }

    /** Closes without telling the other end. */
    void forget() {
        release();
        sent.clear();
    }

    /** Both ends are reset, and what is on its way is lost. */
    void breakConnection() {
        if (peer != null) {
            sent.clear();
            peer.sent.clear();
            onReset();
            peer.onReset();
        }
    }

    private void release() {
        closedNs = closedNs < 0 ? world.nowNs() : closedNs;
        onReady = () -> {};
        received.clear();
        host.sockets.remove(this);
    }

    private void onData(byte[] bytes) {
        if (closedNs >= 0 || isReset) {
            reset();
        } else {
            received.add(bytes);
            onReady.run();
        }
    }

    private void onReset() {
        isReset = true;
        onReady.run();
    }

    private boolean isCut() {
        return world.network().isCut(local.getAddress(), remote.getAddress());
    }

    void send(Runnable arrival) {
        send(0, arrival);
    }

    private void send(int bytes, Runnable arrival) {
        if (peer == null) {
            return;
        }
        long latencyNs = world.network().latencyNs(local.getAddress(), remote.getAddress(), bytes);
        sent.add(new Packet(world.nowNs() + latencyNs, arrival));
        if (!isCarrying) {
            isCarrying = true;
            world.after(latencyNs, this::carry);
        }
    }

    private void carry() {
        if (isStalled && closedNs >= 0 && world.nowNs() - closedNs > ORPHAN_NS) {
            sent.clear();
        }
        isStalled = !sent.isEmpty() && isCut();
        if (isStalled) {
            world.network().whenRepaired(this::carry);
            return;
        }
        while (!sent.isEmpty() && sent.peek().dueNs <= world.nowNs()) {
            sent.remove().arrival.run();
        }
        isCarrying = !sent.isEmpty();
        if (isCarrying) {
            world.after(sent.peek().dueNs - world.nowNs(), this::carry);
        }
    }

    static long bytesIn(long roundTrips) {
        return LongStream.iterate(WINDOW_BYTES, bytes -> Math.min(2 * bytes, MAX_WINDOW_BYTES))
                .limit(Math.max(0, roundTrips))
                .sum();
    }
}
