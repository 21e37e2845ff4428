package io.nexusd.transport.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.telemetry.Meters.Closed;
import io.nexusd.transport.http2.ConnectionWatch.Check;
import io.nexusd.transport.http2.ConnectionWatch.Observation;
import io.nexusd.transport.http2.Http2FrameScanner.Protocol;
import io.nexusd.transport.listen.ConnectionLimits;
import io.nexusd.transport.listen.GuardedTransport;
import io.nexusd.transport.tls.PeerCertificates;
import io.nexusd.transport.tls.TlsContexts;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The first handler of an accepted connection. It closes a connection whose client is silent, does not complete a request, makes no call
 * for long, or sends too many HTTP/2 frames that carry nothing. In: the bytes of both directions. Out: pings, GOAWAY, the end of the
 * connection. Runs on the event loop of the connection.
 */
public final class ConnectionGuard extends ChannelDuplexHandler implements Bypassable.Guard {
    public static final String NAME = "guard";

    /** The memory that a byte of incomplete headers takes: their buffer grows in steps, and leaves the smaller ones in the pool. */
    static final int HEADER_WEIGHT = 4;

    /** The time in which calls end with a status before their connection is closed. */
    private static final int STATUS_MS = 1_000;

    private static final String FRAMES_KEY = " (connections.max-control-frames-per-second)";
    /** Netty closes a connection with 10,000 unsent answers, without notice to the client. */
    private static final int MAX_UNANSWERED_PINGS = 5_000;

    private static final int MAX_UNSENT_BEFORE_PONG_BYTES = 64 * 1024;
    /** The type of the record with which a TLS handshake begins. */
    public static final int TLS_HANDSHAKE = 22;

    /** The time within which a client that opens a connection for a call has sent the call. */
    private static final long FIRST_CALL_WITHIN_NS = TimeUnit.SECONDS.toNanos(1);

    private final GuardedTransport shared;
    private final ListenerRole role;
    private final Consumer<ConnectionGuard> onRegistered;
    private final long openedNs = System.nanoTime();
    private final Http2FrameScanner frames = new Http2FrameScanner();
    private final SplitHeader splitHeader = new SplitHeader();
    private final UnfinishedRequests unfinished;
    private final ControlFrameBudget budget;
    private final ConnectionWatch watch;
    private final Http1Requests http1 = new Http1Requests();
    private final SentResets sentResets = new SentResets();
    private ChannelHandlerContext ctx;
    private ConnectionCloser closer;
    private ScheduledFuture<?> next;
    private long heardNs;
    private long receivedBytes;
    private long sentBytes;
    /** The bytes that had left this process at the time of the last read. */
    private long flushedWhenHeard;
    /** The memory of received bytes that no call has read yet. */
    private final UnfinishedRequests.Place input = new UnfinishedRequests.Place(null);

    /** Null until the protocol is known, and for HTTP/1; like the following field. */
    private Http2ConnectionHandler http2;

    private HalfClosedStreams halfClosed;
    /** The number of calls and requests at the last check. */
    private long callsAtCheck;

    private long sentAtCheck;
    /** The number of pings whose answers have left this process. */
    private long pingsAnswered;

    /** Whether the settings of TLS do not allow the connection any more, so that it closes soon. */
    private boolean isUntrusted;

    /** Whether the other handlers know that the connection is closed. */
    private boolean isInactive;

    public ConnectionGuard(GuardedTransport shared, ListenerRole role, Consumer<ConnectionGuard> onRegistered) {
        this.shared = shared;
        this.role = role;
        this.onRegistered = onRegistered;
        unfinished = new UnfinishedRequests(shared.memory());
        heardNs = openedNs;
        budget = new ControlFrameBudget(shared.limits().maxControlFramesPerSecond(), heardNs);
        watch = new ConnectionWatch(heardNs, role);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ctx = context;
        closer = new ConnectionCloser(shared, context);
        context.channel().attr(GuardedConnections.UNFINISHED).set(unfinished);
        onRegistered.accept(this);
        if (context.channel().isRegistered()) {
            check();
        }
    }

    @Override
    public void channelRegistered(ChannelHandlerContext context) {
        if (next == null) {
            check();
        }
        context.fireChannelRegistered();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (isInactive) {
            return;
        }
        isInactive = true;
        if (next != null) {
            next.cancel(false);
        }
        closer.onClosed();
        unfinished.release();
        context.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (closer.isClosing() || !(message instanceof ByteBuf received)) {
            ReferenceCountUtil.release(message);
            return;
        }
        receivedBytes += received.readableBytes();
        ByteBuf bytes = splitHeader.complete(received, frames);
        if (unsentBytes() == 0) {
            pingsAnswered = frames.pings();
        }
        int identifiedBy = frames.read(bytes);
        int cost = frames.takeCost();
        SingleReads.onRead(context.channel(), cost);
        if (cost > 0 && (!covers(cost) || frames.pings() - pingsAnswered > MAX_UNANSWERED_PINGS)) {
            bytes.release();
            floodedByFrames();
            return;
        }
        if (frames.protocol() == Protocol.HTTP_1) {
            http1.onBytes(bytes.readableBytes());
        }
        if (identifiedBy == 1 && bytes.getUnsignedByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
            bytes.release();
            // Closed without a reset, so that the client can distinguish it from a network failure.
            shared.closed(context.channel(), Closed.PLAINTEXT, "the client begins TLS, which is off on this port");
            context.close();
            return;
        }
        if (identifiedBy > 0) {
            keepHttp1(context, bytes.readRetainedSlice(identifiedBy));
        }
        splitHeader.cut(bytes, frames);
        context.fireChannelRead(bytes);
    }

    public void onSignOfLife() {
        heardNs = System.nanoTime();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        heardNs = System.nanoTime();
        flushedWhenHeard = flushedBytes();
        long bytes = inputBytes();
        // If the calls hold most of the memory, they are refused one by one instead.
        boolean isTooMuch = !closer.isClosing() && !unfinished.hold(input, bytes) && bytes > unfinished.held() / 2;
        if (isTooMuch) {
            outOfMemory();
        }
        context.fireChannelReadComplete();
        if (isTooMuch) {
            freeDecoders();
        }
    }

    /** Frees what the decoders of a closed connection hold. Netty would do so only after it has read all other ready connections. */
    private void freeDecoders() {
        HttpRequestDecoder decoder = ctx.pipeline().get(HttpRequestDecoder.class);
        if (decoder != null) {
            // At the end of the input it would pass on its headers as a request. Vert.x does not release the bytes that
            // it leaves.
            ctx.pipeline().replace(decoder, null, new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object undecoded) {
                    ReferenceCountUtil.release(undecoded);
                }
            });
        }
        channelInactive(ctx);
    }

    private long inputBytes() {
        if (frames.protocol() != Protocol.HTTP_2) {
            return http1.headBytes() * (http1.isStreaming() ? 1 : HEADER_WEIGHT);
        }
        if (http2 == null) {
            http2 = ctx.pipeline().get(Http2ConnectionHandler.class);
            halfClosed = http2 == null ? null : new HalfClosedStreams(http2);
        }
        if (http2 == null) {
            return frames.unfinishedBytes();
        }
        Http2Connection connection = http2.connection();
        // The data of calls that do not read: flow control counts it until it is consumed.
        return frames.unfinishedBytes()
                + connection.local().flowController().unconsumedBytes(connection.connectionStream());
    }

    private void outOfMemory() {
        String text = unfinished.tooMuch().getMessage();
        if (frames.protocol() == Protocol.HTTP_2) {
            ctx.writeAndFlush(ControlFrames.goAway(frames.lastStream(), text));
        }
        // Without delay, because this frees the memory.
        closer.abort(Closed.FLOOD, text);
    }

    private long flushedBytes() {
        return sentBytes - unsentBytes();
    }

    /** The size of what was written and the client has not made room for. */
    long unsentBytes() {
        ChannelOutboundBuffer waiting = ctx.channel().unsafe().outboundBuffer();
        return waiting == null ? 0 : waiting.totalPendingWriteBytes();
    }

    /** The number of calls that the client has cancelled. */
    long resets() {
        return frames.resets();
    }

    int openCalls() {
        return http2 == null ? 0 : http2.connection().numActiveStreams();
    }

    /** The head of an HTTP/1 request is complete. */
    void onHttp1Request() {
        http1.onHead();
    }

    /**
     * A frame of a WebSocket is complete. The guard treats it like a request without a response.
     *
     * @return whether the frame is processed. Pings are not while the client does not read, because the answers would fill the memory
     */
    boolean admits(boolean isPing) {
        http1.onWebSocketFrame();
        if (isPing && !closer.isClosing() && !covers(1)) {
            closer.abort(Closed.FLOOD, "too many pings" + FRAMES_KEY);
        }
        return !isPing || unsentBytes() < MAX_UNSENT_BEFORE_PONG_BYTES;
    }

    /** An HTTP/1 request is complete. */
    void onHttp1RequestEnd() {
        http1.onEnd();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (closer.isClosing()) {
            // Nothing may follow the frame with the reason, in particular no GOAWAY without an error.
            ReferenceCountUtil.release(message);
            promise.tryFailure(new ClosedChannelException());
            return;
        }
        if (message instanceof ByteBuf bytes) {
            boolean isHttp2 = frames.protocol() == Protocol.HTTP_2;
            if (isHttp2 && ControlFrames.isGoAway(bytes) && !closer.admitsGoAway(bytes)) {
                bytes.release();
                promise.trySuccess();
                return;
            }
            onSent(bytes.readableBytes());
            if (isHttp2
                    && ControlFrames.isReset(bytes)
                    && sentResets.isCharged(ControlFrames.hasError(bytes), frames.resets())
                    && !covers(Http2FrameScanner.RESET_COST)) {
                // Requests that make this side reset many streams are a flood too.
                context.executor().execute(this::floodedByFrames);
            }
        }
        http1.onResponse();
        context.write(message, promise);
    }

    @Override
    public void onSent(int bytes) {
        sentBytes += bytes;
        budget.sent(bytes);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        closer.close(promise);
    }

    /** See {@link GuardedTransport#abort}. */
    void abort(boolean isForMemory) {
        shared.abort(ctx.channel(), isForMemory);
    }

    /** Charges the budget for a request that was refused. */
    void charge(int cost) {
        if (!covers(cost)) {
            flooded("too much refused metadata" + FRAMES_KEY);
        }
    }

    /** Whether an HTTP/1 response or a WebSocket uses the connection, so that its client may send nothing. */
    void setStreaming(boolean isStreaming) {
        http1.setStreaming(isStreaming);
    }

    /** Closes the connection after a complete response, although its client has not sent the whole request. */
    void closeAfterAnswer() {
        if (!closer.isClosing()) {
            closer.closeAfterAnswer();
            // The request may be paused.
            ctx.channel().config().setAutoRead(true);
        }
    }

    @Override
    public boolean isClosing() {
        return closer.isClosing();
    }

    private boolean covers(int cost) {
        return budget.spend(cost) || budget.refill(shared.limits().maxControlFramesPerSecond(), System.nanoTime());
    }

    /** Prevents an upgrade to HTTP/2. Vert.x adds its HTTP/1 handlers when it reads the bytes that identify the protocol. */
    private void keepHttp1(ChannelHandlerContext context, ByteBuf firstBytes) {
        context.fireChannelRead(firstBytes);
        ChannelPipeline pipeline = context.pipeline();
        if (pipeline.get("h2c") != null) {
            pipeline.addBefore("h2c", "no-upgrade", new NoHttp2Upgrade(this));
        }
    }

    private void check() {
        if (closer.isClosing() || !ctx.channel().isOpen()) {
            return;
        }
        long nowNs = System.nanoTime();
        ConnectionLimits limits = shared.limits();
        Check check = watch.check(seen(), limits, nowNs);
        unfinished.check(limits.requestTimeoutNs(), nowNs);
        if (halfClosed != null) {
            halfClosed.reset(ctx, limits.requestTimeoutNs(), nowNs);
        }
        switch (check.action()) {
            case PING -> ctx.writeAndFlush(ControlFrames.ping());
            case CLOSE_SILENT -> closer.abort(Closed.SILENT, check.reason());
            case CLOSE_UNFINISHED -> closer.abort(Closed.UNFINISHED, check.reason());
            case CLOSE_IDLE -> closer.closeIdle(check.reason());
            default -> judgeAgain();
        }
        next = ctx.executor().schedule(this::check, Math.max(1, check.againNs() - nowNs), TimeUnit.NANOSECONDS);
    }

    /** Closes a connection whose client certificate has expired, or that was opened while TLS became required. */
    private void judgeAgain() {
        judge(shared.tls().of(role));
    }

    private Observation seen() {
        ChannelOutboundBuffer waiting = ctx.channel().unsafe().outboundBuffer();
        boolean isHttp2 = frames.protocol() == Protocol.HTTP_2;
        long flushedBytes = flushedBytes();
        long calls = frames.lastStream() + http1.count();
        // A response that is written in parts, such as an event stream, is a call as long as it continues.
        boolean isWritten = !isHttp2 && sentBytes != sentAtCheck;
        boolean busy = calls != callsAtCheck || isWritten || hasCall() || waiting != null && waiting.size() > 0;
        callsAtCheck = calls;
        sentAtCheck = sentBytes;
        return new Observation(
                heardNs,
                receivedBytes,
                flushedBytes,
                flushedBytes - flushedWhenHeard,
                waiting != null && waiting.size() > 0,
                isHttp2,
                isHttp2 ? frames.greeted() : frames.protocol() == Protocol.HTTP_1,
                isHttp2 ? frames.unfinished() : http1.isOpen() && unfinished.isEmpty(),
                isHttp2 ? frames.finished() : http1.count(),
                busy);
    }

    private boolean hasCall() {
        return http2 == null ? http1.isBusy() : openCalls() > 0;
    }

    /** Closes the connection if it had no call since the last check, to make room for others. May be called on any thread after registration. */
    public void closeIfUnused(BooleanSupplier needed, String reason) {
        ctx.executor().execute(() -> {
            boolean used = frames.lastStream() + http1.count() != callsAtCheck
                    || hasCall()
                    || System.nanoTime() - openedNs < FIRST_CALL_WITHIN_NS;
            if (!used && !closer.isClosing() && ctx.channel().isActive() && needed.getAsBoolean()) {
                closer.closeIdle(reason);
            }
        });
    }

    /** Closes the connection if the settings of TLS do not allow it. May be called on any thread after registration. */
    public void judge(TlsContexts.Listener tls) {
        ctx.executor()
                .execute(() -> tls.problemWith(ctx.channel(), role).ifPresent(problem -> {
                    // Before its first byte, a connection may still begin with TLS.
                    boolean hasBegun =
                            PeerCertificates.isEncrypted(ctx.channel()) || frames.protocol() != Protocol.UNKNOWN;
                    if (hasBegun
                            && !closer.isClosing()
                            && !isUntrusted
                            && ctx.channel().isActive()) {
                        isUntrusted = true;
                        shared.closed(ctx.channel(), Closed.UNTRUSTED, problem);
                        // The calls of applications with a refused certificate get a status first.
                        boolean hasCalls = role == ListenerRole.APP && PeerCertificates.isEncrypted(ctx.channel());
                        ctx.executor().schedule(closer::closeNow, hasCalls ? STATUS_MS : 0, TimeUnit.MILLISECONDS);
                    }
                }));
    }

    private void floodedByFrames() {
        flooded("too many " + frames.costliest() + " frames" + FRAMES_KEY);
    }

    /** Closes the connection, with HTTP/2 after a GOAWAY with the reason. */
    void flooded(String text) {
        if (!closer.isClosing()) {
            ByteBuf reason = frames.protocol() == Protocol.HTTP_2
                    ? ControlFrames.goAway(frames.lastStream(), text)
                    : Unpooled.EMPTY_BUFFER;
            closer.closeAfter(reason, Closed.FLOOD, text);
        }
    }
}
