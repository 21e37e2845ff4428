package io.nexusd.transport.listen;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** A listening socket that passes its connections on as Netty channels, behind the limits and the TLS of its listener. Runs on one event loop. */
final class ChannelSocket implements BoundSocket {
    private static final int BACKLOG = 4096;

    private final ContextInternal context;
    private final Channel server;

    private ChannelSocket(ContextInternal context, Channel server) {
        this.context = context;
        this.server = server;
    }

    static Future<BoundSocket> open(
            Context owner, ListenerRole role, Consumer<Channel> receiver, String host, int port) {
        ContextInternal context = (ContextInternal) owner;
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(context.nettyEventLoop())
                .channelFactory(context.owner().transport().serverChannelFactory(false))
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new InContext(context));
                        context.dispatch(channel, receiver::accept);
                    }
                });
        GuardedTransport.of(context.owner()).guard(bootstrap, role);
        // A host name is resolved by a blocking call.
        return context.executeBlocking(() -> new InetSocketAddress(host, port)).compose(address -> {
            Promise<BoundSocket> bound = context.promise();
            ChannelFuture binding = bootstrap.bind(address);
            whenDone(binding, () -> {
                if (binding.isSuccess()) {
                    bound.complete(new ChannelSocket(context, binding.channel()));
                } else {
                    bound.fail(binding.cause());
                }
            });
            return bound.future();
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // It returns the same future.
    private static void whenDone(ChannelFuture future, Runnable action) {
        future.addListener(done -> action.run());
    }

    @Override
    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    @Override
    public void retire() {
        close();
    }

    @Override
    public Future<Void> close() {
        Promise<Void> closed = context.promise();
        whenDone(server.close(), closed::complete);
        return closed.future();
    }

    /** Runs the later handlers in the Vert.x context, so that their timers and replies return to this event loop. */
    private static final class InContext extends ChannelInboundHandlerAdapter {
        private final ContextInternal context;

        InContext(ContextInternal context) {
            this.context = context;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            context.dispatch(message, ctx::fireChannelRead);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            context.dispatch(ctx, ChannelHandlerContext::fireChannelReadComplete);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            context.dispatch(ctx, ChannelHandlerContext::fireChannelWritabilityChanged);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            context.dispatch(ctx, ChannelHandlerContext::fireChannelInactive);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            context.dispatch(cause, ctx::fireExceptionCaught);
        }
    }
}
