package io.nexusd.transport.listen;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;

/**
 * Recognizes a port in use. The JDK has one exception for that, for an address that this host lacks, and for a privileged port. Their texts
 * are in the language of the system, so the text for a port in use is learned by causing that failure.
 */
final class TakenPorts {
    private TakenPorts() {}

    static boolean isTaken(Throwable failure) {
        if (!(failure instanceof BindException)) {
            return false;
        }
        try (ServerSocketChannel first =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                ServerSocketChannel second = ServerSocketChannel.open()) {
            second.bind(first.getLocalAddress());
            return false;
        } catch (IOException taken) {
            return String.valueOf(failure.getMessage()).contains(String.valueOf(taken.getMessage()));
        }
    }
}
