package io.nexusd.demo;

import io.nexusd.model.Settings.Multicast;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/** Checks whether processes on this host can communicate by multicast on the loopback interface. */
final class MulticastProbe {
    private static final int TIMEOUT_MS = 500;

    private MulticastProbe() {}

    /** Returns a free UDP port on which multicast works, or 0 if it does not. Blocks for up to 500 ms. */
    static int freePort() {
        byte[] sent = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);
        try (MulticastSocket socket = new MulticastSocket(0)) {
            InetSocketAddress group =
                    new InetSocketAddress(InetAddress.getByName(Multicast.DEFAULT_GROUP), socket.getLocalPort());
            NetworkInterface loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());
            socket.joinGroup(group, loopback);
            socket.setNetworkInterface(loopback);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.send(new DatagramPacket(sent, sent.length, group));
            DatagramPacket received = new DatagramPacket(new byte[sent.length], sent.length);
            socket.receive(received);
            return Arrays.equals(received.getData(), sent) ? socket.getLocalPort() : 0;
        } catch (IOException | UnsupportedOperationException e) {
            return 0;
        }
    }
}
