package io.nexusd.transport.http2;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;

/**
 * The limits of an application's connection before its first accepted credential: few open calls, few resets, few unread responses. Where no
 * credential is required, the first call lifts them. Runs on the event loop of the connection.
 */
public final class UnauthenticatedLimits extends ChannelInboundHandlerAdapter {
    private static final String NAME = "unauthenticated";
    private static final int MAX_CALLS = 100;
    private static final int MAX_RESETS = 200;
    private static final long RESETS_WITHIN_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_UNREAD_BYTES = 64 * 1024;

    private final ConnectionGuard guard;
    private long windowNs = System.nanoTime();
    private long resetsBeforeWindow;

    private UnauthenticatedLimits(ConnectionGuard guard) {
        this.guard = guard;
    }

    /** Applies the limits to a connection that was just accepted. */
    public static void apply(Channel channel, ConnectionGuard guard) {
        channel.pipeline().addAfter(ConnectionGuard.NAME, NAME, new UnauthenticatedLimits(guard));
    }

    /** Lifts the limits, because the client is authenticated. */
    public static void lift(Channel channel) {
        if (channel.pipeline().get(NAME) != null) {
            channel.pipeline().remove(NAME);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        ctx.fireChannelReadComplete();
        // The calls of this read are dispatched, and one of them may have lifted the limits.
        if (!ctx.isRemoved()) {
            check();
        }
    }

    private void check() {
        long nowNs = System.nanoTime();
        if (nowNs - windowNs >= RESETS_WITHIN_NS) {
            windowNs = nowNs;
            resetsBeforeWindow = guard.resets();
        }
        if (guard.openCalls() > MAX_CALLS) {
            guard.flooded("more than " + MAX_CALLS + " open calls without a valid credential");
        } else if (guard.resets() - resetsBeforeWindow > MAX_RESETS) {
            guard.flooded("more than " + MAX_RESETS + " cancelled calls in "
                    + TimeUnit.NANOSECONDS.toSeconds(RESETS_WITHIN_NS) + " s without a valid credential");
        } else if (guard.unsentBytes() > MAX_UNREAD_BYTES) {
            guard.flooded("more than " + MAX_UNREAD_BYTES + " bytes of unread responses without a valid credential");
        }
    }
}
