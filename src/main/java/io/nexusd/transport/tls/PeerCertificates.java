package io.nexusd.transport.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpConnection;
import java.net.UnixDomainSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/** The TLS state of connections: whether they are encrypted, and the certificates of the other side. */
public final class PeerCertificates {
    private static final X509Certificate[] NONE = {};

    private PeerCertificates() {}

    /** Returns the certificate of the other side; empty if it has sent none or there is no TLS. */
    public static Optional<X509Certificate> of(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        return channel == null
                ? Optional.empty()
                : Arrays.stream(chain(channel)).findFirst();
    }

    /** Whether a connection stays within this host and needs no TLS. */
    public static boolean isUnixSocket(Channel channel) {
        return channel.localAddress() instanceof UnixDomainSocketAddress;
    }

    public static boolean isEncrypted(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /** Returns the certificates of the other side, its own first. */
    public static X509Certificate[] chain(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return NONE;
        }
        try {
            Certificate[] chain = handler.engine().getSession().getPeerCertificates();
            return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException e) {
            return NONE;
        }
    }
}
