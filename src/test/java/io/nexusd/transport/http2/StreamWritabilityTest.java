package io.nexusd.transport.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StreamWritabilityTest {
    private static final int STREAM = 3;
    private static final int WINDOW = 65_535;

    private final Http2ConnectionHandler http2 = new Http2ConnectionHandlerBuilder()
            .server(false)
            .frameListener(new Http2FrameAdapter())
            .build();
    private final Http2RemoteFlowController windows = http2.encoder().flowController();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    /** What the stream knows from the notifications, which Vert.x counts in the same way. */
    private boolean canWrite;

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void shouldTellAStreamWhoseWindowGrewWhileTheConnectionCouldNotWrite() throws Http2Exception {
        channel.pipeline().addLast(new StreamWritability(), http2);

        growTheWindowWhileTheConnectionCannotWrite();

        assertThat(canWrite).isTrue();
    }

    /** When this fails, Netty tells the stream itself, and {@link StreamWritability} can be deleted. */
    @Test
    void shouldStillBeNeeded() throws Http2Exception {
        channel.pipeline().addLast(http2);

        growTheWindowWhileTheConnectionCannotWrite();

        assertThat(canWrite).isFalse();
        assertThat(windows.isWritable(http2.connection().stream(STREAM))).isTrue();
    }

    private void growTheWindowWhileTheConnectionCannotWrite() throws Http2Exception {
        windows.listener(changed -> canWrite ^= changed.id() == STREAM);
        ChannelHandlerContext context = channel.pipeline().context(http2);
        windows.incrementWindowSize(http2.connection().connectionStream(), 10 * WINDOW);
        http2.encoder().writeHeaders(context, STREAM, new DefaultHttp2Headers(), 0, false, context.newPromise());
        Http2Stream stream = http2.connection().stream(STREAM);
        assertThat(canWrite).isTrue();
        http2.encoder()
                .writeData(context, STREAM, Unpooled.wrappedBuffer(new byte[WINDOW]), 0, false, context.newPromise());
        http2.flush(context);
        assertThat(canWrite).isFalse();

        // These changes are reported later, like those of the buffers of TLS.
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        windows.incrementWindowSize(stream, WINDOW);
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        channel.runPendingTasks();
    }
}
