package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.NettyBuffers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Joins the small writes to one HTTP/2 stream in a turn of the event loop into one DATA frame, and passes that to the connection. Vert.x and
 * Netty would put each through three queues and split it into two buffers. A lone or large write may go to the {@link IdleSocket} at once.
 * Other large writes, and all that flow control delays, take the usual way. Used by one thread; if that is not the event loop of the connection, no write is direct.
 */
public final class DirectWrites {
    /** Less than the smallest limit that a peer can set for frames. */
    static final int MAX_JOINED_BYTES = 8 * 1024;

    private final HttpConnection connection;
    private final LongSupplier streamId;
    private final Function<Buffer, Future<Void>> queue;
    private final List<Buffer> joined = new ArrayList<>(0);
    private int joinedBytes;
    private Promise<Void> written;
    /** Null before the first write, which also sends the headers. */
    private Future<Void> lastQueued;
    /** Null until the second write, which most calls do not have. */
    private ConnectionWrites writes;

    /** Null until the first frame. */
    private Http2Stream stream;

    /** Creates the writes of a stream, for which {@code queue} is the way through Vert.x. */
    public DirectWrites(HttpConnection connection, LongSupplier streamId, Function<Buffer, Future<Void>> queue) {
        this.connection = connection;
        this.streamId = streamId;
        this.queue = queue;
    }

    /** Writes bytes. The future succeeds when they have left this process. */
    public Future<Void> write(Buffer bytes) {
        if (lastQueued == null || !lastQueued.succeeded() || !isOnEventLoop()) {
            return enqueue(bytes);
        }
        Future<Void> alone = writes.writeAlone(this, bytes);
        if (alone != null) {
            return alone;
        }
        if (bytes.length() > MAX_JOINED_BYTES - joinedBytes) {
            return enqueue(bytes);
        }
        if (joined.isEmpty()) {
            written = EventLoops.promiseInPresentContext();
            writes.atEndOfTurn(this);
        }
        joined.add(bytes);
        joinedBytes += bytes.length();
        return written.future();
    }

    private Future<Void> enqueue(Buffer bytes) {
        queueJoined();
        lastQueued = queue.apply(bytes);
        return lastQueued;
    }

    /** Passes the writes of this turn to Vert.x. To be called before anything that must follow them, such as the end of the stream. */
    public void queueJoined() {
        if (!joined.isEmpty()) {
            Promise<Void> promise = written;
            lastQueued = queue.apply(NettyBuffers.toVertx(takeJoined(Unpooled.buffer(joinedBytes))));
            lastQueued.onComplete(promise);
        }
    }

    private boolean isOnEventLoop() {
        writes = writes == null ? ConnectionWrites.of(connection) : writes;
        return writes != null && writes.isOnEventLoop();
    }

    /**
     * Writes the frame. To be called by a task of its own: within a callback, Netty may be between the header and the payload of another frame.
     *
     * @param context that of the HTTP/2 handler; null if the connection is closed
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The listener passes the result on.
    void writeJoined(ChannelHandlerContext context) {
        if (joined.isEmpty()) {
            return;
        }
        if (context == null || !context.channel().isWritable() || !takeWindows(context, joinedBytes)) {
            queueJoined();
            return;
        }
        Promise<Void> promise = written;
        ByteBuf frame = context.alloc().ioBuffer(Http2CodecUtil.FRAME_HEADER_LENGTH + joinedBytes);
        DataFrames.writeHeader(frame, id(), joinedBytes);
        context.write(takeJoined(frame)).addListener(done -> promise.complete(null, done.cause()));
    }

    int id() {
        return stream.id();
    }

    /** Subtracts a frame from the windows of stream and connection, if both stay open. The context is that of the HTTP/2 handler. */
    boolean takeWindows(ChannelHandlerContext context, int bytes) {
        Http2Connection http2 = ((Http2ConnectionHandler) context.handler()).connection();
        stream = stream == null ? http2.stream((int) streamId.getAsLong()) : stream;
        Http2RemoteFlowController windows = http2.remote().flowController();
        if (stream == null
                || stream.isResetSent()
                || !stream.state().localSideOpen()
                || !windows.isWritable(stream)
                || windows.windowSize(stream) <= Math.max(bytes, MAX_JOINED_BYTES)
                || windows.windowSize(http2.connectionStream()) <= Math.max(bytes, MAX_JOINED_BYTES)) {
            return false;
        }
        try {
            // Either call may wake other streams, which must see the smaller window of the connection.
            windows.incrementWindowSize(http2.connectionStream(), -bytes);
            windows.incrementWindowSize(stream, -bytes);
        } catch (Http2Exception e) {
            throw new IllegalStateException("a window cannot overflow by shrinking", e);
        }
        return true;
    }

    private ByteBuf takeJoined(ByteBuf target) {
        for (int i = 0; i < joined.size(); i++) {
            ByteBuf bytes = NettyBuffers.borrow(joined.get(i));
            target.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
        }
        joined.clear();
        joinedBytes = 0;
        return target;
    }
}
