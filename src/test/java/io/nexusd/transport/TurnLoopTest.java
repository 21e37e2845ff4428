package io.nexusd.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TurnLoopTest {
    private final EventLoopGroup loop = TurnLoop.group(1, Thread::new, NioIoHandler.newFactory());
    private int done;

    @AfterEach
    void stop() throws Exception {
        loop.shutdownGracefully(0, 1, SECONDS).get();
    }

    @Test
    void shouldFinishTheTasksOfAMessageBeforeADueTimer() throws Exception {
        assertThat(tasksBeforeTimer(13)).isEqualTo(13);
    }

    @Test
    void shouldRunATimerDuringALongChainOfTasks() throws Exception {
        assertThat(tasksBeforeTimer(10_000)).isLessThan(100);
    }

    /** Lets a read begin a chain of tasks while a timer is due. */
    private int tasksBeforeTimer(int length) throws Exception {
        CompletableFuture<Future<Integer>> timer = new CompletableFuture<>();
        Channel server = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object bytes) {
                        ReferenceCountUtil.release(bytes);
                        timer.complete(loop.schedule(() -> done, 0, SECONDS));
                        chain(length);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        InetSocketAddress address = (InetSocketAddress) server.localAddress();
        try (Socket client = new Socket(address.getAddress(), address.getPort())) {
            client.getOutputStream().write(1);
            return timer.get(60, SECONDS).get(60, SECONDS);
        }
    }

    private void chain(int length) {
        loop.execute(() -> {
            if (++done < length) {
                chain(length);
            }
        });
    }
}
