package io.nexusd.transport.listen;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.model.Settings.TlsMode;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.http2.ConnectionGuard;
import io.nexusd.transport.http2.PlaintextRefusal;
import io.nexusd.transport.tls.TlsContexts;
import java.util.concurrent.TimeUnit;

/**
 * The first handler of an accepted connection on a port with TLS. The first byte shows whether the client begins a TLS handshake. Then this
 * handler is replaced by that of TLS, or removed. Where TLS is required, a client without it gets the reason in its own protocol; only the
 * admin port serves such a client, because probes need no TLS. The MQTT frontend refuses it itself.
 */
final class TlsGate extends ChannelInboundHandlerAdapter {
    private final GuardedTransport shared;
    private final ConnectionAcceptor acceptor;
    private final ListenerRole role;
    private final TlsContexts.Listener tls;

    TlsGate(GuardedTransport shared, ConnectionAcceptor acceptor, TlsContexts.Listener tls) {
        this.shared = shared;
        this.acceptor = acceptor;
        this.role = acceptor.role();
        this.tls = tls;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (!bytes.isReadable()) {
            bytes.release();
            return;
        }
        int first = bytes.getUnsignedByte(bytes.readerIndex());
        if (first == ConnectionGuard.TLS_HANDSHAKE) {
            SslHandler handler = tls.contextFor(ctx.channel()).newHandler(ctx.alloc(), shared.handshakes());
            handler.setHandshakeTimeout(shared.limits().openingNs(role), TimeUnit.NANOSECONDS);
            ctx.pipeline().addAfter(ctx.name(), NettyChannels.SSL, handler);
            ctx.pipeline().addAfter(NettyChannels.SSL, TlsConnection.NAME, new TlsConnection(shared, acceptor, tls));
            ctx.fireChannelRead(message);
            ctx.pipeline().remove(this);
        } else if (tls.mode() == TlsMode.REQUIRED && role != ListenerRole.ADMIN && role != ListenerRole.MQTT) {
            shared.refused(ctx.channel(), role, Closed.PLAINTEXT, PlaintextRefusal.REASON);
            ctx.pipeline().addAfter(ctx.name(), null, new PlaintextRefusal());
            ctx.fireChannelRead(message);
            ctx.pipeline().remove(this);
        } else {
            ctx.fireChannelRead(message);
            ctx.pipeline().remove(this);
        }
    }
}
