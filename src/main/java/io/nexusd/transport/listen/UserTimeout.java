package io.nexusd.transport.listen;

import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Linux's TCP_USER_TIMEOUT, which the JDK does not offer. TCP keepalive does not run while data is unacknowledged, so without this option a
 * stream to a lost host lasts for a quarter of an hour.
 */
final class UserTimeout {
    private static final Logger LOG = LoggerFactory.getLogger(UserTimeout.class);
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_USER_TIMEOUT = 18;
    private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

    private UserTimeout() {}

    /** Has the kernel close a TCP connection whose data stays unacknowledged for this time. */
    static void set(Channel channel, int timeoutMs) {
        if (HAS_FAILED.get() || !channel.isOpen() || !(channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio)) {
            return;
        }
        try {
            // Loads the native library, which the class Epoll would not do in a process that uses the NIO transport.
            Class.forName("io.netty.channel.epoll.Native");
            int descriptor = (int)
                    Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal").invoke(nio.ch());
            new Socket(descriptor).setIntOpt(IPPROTO_TCP, TCP_USER_TIMEOUT, timeoutMs);
        } catch (IOException e) {
            LOG.debug("connection closed before its timeout was set error={}", e.getMessage());
        } catch (ReflectiveOperationException | LinkageError e) {
            if (!HAS_FAILED.getAndSet(true)) {
                LOG.info(
                        "a lost host of an HTTP/1 stream is noticed only at the TCP timeout of this system error={}",
                        e.toString());
            }
        }
    }
}
