package io.nexusd.transport.listen;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.nexusd.security.CertificateNames;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.tls.PeerCertificates;
import io.nexusd.transport.tls.TlsContexts;
import io.nexusd.transport.tls.TlsFailures;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The handler behind that of TLS on an accepted connection. It counts and logs the result of the handshake. */
final class TlsConnection extends ChannelInboundHandlerAdapter {
    static final String NAME = "tls-connection";
    private static final Logger LOG = LoggerFactory.getLogger(TlsConnection.class);

    private final GuardedTransport shared;
    private final ConnectionAcceptor acceptor;
    private final TlsContexts.Listener atAccept;
    private boolean isRevoked;

    TlsConnection(GuardedTransport shared, ConnectionAcceptor acceptor, TlsContexts.Listener atAccept) {
        this.atAccept = atAccept;
        this.shared = shared;
        this.acceptor = acceptor;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            shared.securityMeters().handshake(acceptor.role().name(), handshake.isSuccess());
            if (handshake.isSuccess()) {
                acceptor.onEncrypted(ctx.channel());
                X509Certificate[] chain = PeerCertificates.chain(ctx.channel());
                LOG.debug(
                        "tls connection accepted from={} to={} certificate={}",
                        ctx.channel().remoteAddress(),
                        ctx.channel().localAddress(),
                        chain.length == 0
                                ? "none"
                                : CertificateNames.principal(chain[0]).orElse("ambiguous"));
                closeIfRevoked(ctx);
            } else {
                shared.tls()
                        .of(acceptor.role())
                        .fallback()
                        .ifPresent(jdk -> jdk.onFailure(ctx.channel(), handshake.cause(), shared.handshakes()));
                shared.refused(
                        ctx.channel(),
                        acceptor.role(),
                        TlsFailures.isAbandoned(handshake.cause()) ? Closed.UNFINISHED : Closed.UNTRUSTED,
                        "TLS handshake failed: " + SafeText.excerpt(TlsFailures.text(handshake.cause())));
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException || cause instanceof SSLException) {
            // The failure of a handshake was logged with its event. Vert.x would log it again, with a stack trace.
            ctx.close();
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    /** The handshake has used the settings of the moment at which the connection was accepted. */
    private void closeIfRevoked(ChannelHandlerContext ctx) {
        TlsContexts.Listener now = shared.tls().of(acceptor.role());
        if (!now.equals(atAccept)) {
            now.problemWith(ctx.channel(), acceptor.role()).ifPresent(problem -> {
                isRevoked = true;
                shared.closed(ctx.channel(), Closed.UNTRUSTED, problem);
                ctx.close();
            });
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isRevoked) {
            ReferenceCountUtil.release(message);
        } else {
            ctx.fireChannelRead(message);
        }
    }
}
