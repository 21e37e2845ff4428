package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.EventExecutor;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.NettyBuffers;
import io.nexusd.transport.NettyChannels;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import java.util.ArrayDeque;
import java.util.Queue;

/** How the HTTP connections of this program write: with few system calls, and without streams that stop. */
public final class ConnectionWrites extends FlushConsolidationHandler implements Bypassable {
    /** Writes after which a turn flushes before its end. */
    private static final int MAX_WRITES = 256;

    private static final String CONSOLIDATION = "flush-consolidation";
    private static final String WRITABILITY = "stream-writability";

    private final Queue<DirectWrites> streams = new ArrayDeque<>(2);
    private final Runnable endOfTurn = this::writeStreams;
    private final EventExecutor loop;
    private ChannelHandlerContext own;
    private ChannelHandlerContext http2;
    private boolean isScheduled;

    /** Null before the first direct write of a stream, and if all writes have to pass the pipeline. */
    private IdleSocket socket;
    /** Whether something was written since the last flush. HTTP/2 flushes after each read, which would cost a task. */
    private boolean hasWrites = true;

    private ConnectionWrites(EventExecutor loop) {
        super(MAX_WRITES, true);
        this.loop = loop;
    }

    /**
     * Applies to all writes of a connection from now on; further calls have no effect. Joins the flushes of one turn of the event loop into
     * one system call, while Vert.x alone flushes after every write that no read has caused. No write waits for longer than the rest of the
     * turn.
     */
    public static void apply(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        if (channel != null && channel.pipeline().get(CONSOLIDATION) == null) {
            NettyChannels.addOutermost(channel, CONSOLIDATION, new ConnectionWrites(channel.eventLoop()));
            if (channel.pipeline().get(NettyChannels.SSL) != null
                    || channel.pipeline().get(NettyChannels.SOCKET_WRITES) != null) {
                NettyChannels.addOutermost(channel, WRITABILITY, new StreamWritability());
            }
        }
    }

    /** Flushes before the end of the turn. To be called on the event loop, after {@link #apply}. */
    public static void flushNow(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        ChannelHandlerContext consolidation =
                channel == null ? null : channel.pipeline().context(CONSOLIDATION);
        if (consolidation != null) {
            channel.flush();
            consolidation.flush();
        }
    }

    /** Returns null before {@link #apply}, and for a closed connection. */
    static ConnectionWrites of(HttpConnection connection) {
        Channel channel = NettyChannels.of(connection);
        return channel == null ? null : (ConnectionWrites) channel.pipeline().get(CONSOLIDATION);
    }

    boolean isOnEventLoop() {
        return loop.inEventLoop();
    }

    /** Writes the data of a stream at once if it is large or likely to stay alone in this turn; otherwise returns null. */
    @SuppressWarnings("FutureReturnValueIgnored") // The listener passes the result on.
    Future<Void> writeAlone(DirectWrites stream, Buffer data) {
        findSocket();
        if (socket == null
                || !socket.takesNext(data.length())
                || !streams.isEmpty()
                || !stream.takeWindows(http2, data.length())) {
            return null;
        }
        ByteBuf rest = socket.write(stream.id(), NettyBuffers.borrow(data));
        if (rest == null) {
            return Future.succeededFuture();
        }
        Promise<Void> written = EventLoops.promiseInPresentContext();
        ChannelPromise left = own.newPromise().addListener(done -> written.complete(null, done.cause()));
        socket.onQueued(left);
        own.write(rest, left);
        hasWrites = true;
        atEndOfTurn(stream);
        return written.future();
    }

    /** Lets a stream write its frame at the end of this turn. */
    void atEndOfTurn(DirectWrites stream) {
        streams.add(stream);
        if (!isScheduled) {
            isScheduled = true;
            loop.execute(endOfTurn);
        }
    }

    private void findSocket() {
        if (http2 == null || http2.isRemoved()) {
            http2 = own.pipeline().context(Http2ConnectionHandler.class);
            socket = http2 == null ? null : IdleSocket.of(own.channel());
        }
    }

    private void writeStreams() {
        isScheduled = false;
        findSocket();
        while (!streams.isEmpty()) {
            streams.remove().writeJoined(http2);
        }
        if (hasWrites) {
            hasWrites = false;
            own.flush();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        own = context;
        super.handlerAdded(context);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) throws Exception {
        hasWrites = true;
        if (socket != null) {
            socket.onQueued(promise);
        }
        super.write(context, message, promise);
        // A write that fills the connection may cause a flush before it is queued itself.
        hasWrites = true;
    }

    @Override
    public void flush(ChannelHandlerContext context) throws Exception {
        if (hasWrites) {
            hasWrites = false;
            super.flush(context);
        }
    }
}
