package io.nexusd.transport.tls;

import io.netty.channel.Channel;
import io.nexusd.security.TlsSettings;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.http.HttpConnection;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** TLS of the links that a node dials. Other nodes are verified by the names in their certificates, and not by their addresses. */
public final class LinkTls {
    private LinkTls() {}

    /** Returns the client for links to other nodes. */
    public static ClientTls of(TlsSettings settings) {
        return new ClientTls(
                settings.node(), PeerTrust.ofNodes(settings), false, settings.minVersion(), settings.engine());
    }

    /** Returns the reason why that client would not accept a connection to a node now; empty if it would. */
    public static Optional<String> problemWith(ClientTls tls, HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        X509Certificate[] chain = channel == null ? new X509Certificate[0] : PeerCertificates.chain(channel);
        return chain.length > 0 && tls.trust() instanceof PeerTrust nodes ? nodes.problemWith(chain) : Optional.empty();
    }
}
