package io.nexusd.transport;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** An event loop with numbered turns. A turn reads, and then runs tasks and due timers. */
public final class TurnLoop extends SingleThreadIoEventLoop {
    private long turn;

    private TurnLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory io) {
        super(parent, executor, io);
    }

    /** Returns a group of such loops. */
    public static EventLoopGroup group(int size, ThreadFactory threads, IoHandlerFactory handlers) {
        return new MultiThreadIoEventLoopGroup(size, threads, handlers) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... arguments) {
                return new TurnLoop(this, executor, io);
            }
        };
    }

    /** The number of the present turn. To be called on this loop. */
    public long turn() {
        return turn;
    }

    @Override
    protected int runIo() {
        turn++;
        return super.runIo();
    }
}
