package io.nexusd.transport;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * An event loop with numbered turns. A turn reads, runs the tasks that follow from that, and only then the due timers. The loop sleeps for whole
 * milliseconds, so it is usually a message that wakes it when a timer is due, and Netty would run that timer between the message's tasks.
 */
public final class TurnLoop extends SingleThreadIoEventLoop {
    /** Enough for a few messages. A longer chain of tasks does not hold timers back. */
    private static final int MAX_TASKS_BEFORE_TIMERS = 32;

    /** The time after which tasks give way to reads, as in Netty's own loop. */
    private static final long MAX_TASKS_NS = TimeUnit.SECONDS.toNanos(1);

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

    /** The JVM interprets a method that never returns for some 60,000 rounds, so all work is in another. */
    @Override
    protected void run() {
        ioHandler().initialize();
        boolean goesOn;
        do {
            goesOn = runTurn();
        } while (goesOn);
        ioHandler().prepareToDestroy();
    }

    private boolean runTurn() {
        turn++;
        runIo();
        if (isShuttingDown()) {
            ioHandler().prepareToDestroy();
        }
        Runnable task;
        for (int done = 0; done < MAX_TASKS_BEFORE_TIMERS && (task = pollTask()) != null; done++) {
            safeExecute(task);
        }
        runAllTasks(MAX_TASKS_NS);
        return !confirmShutdown();
    }
}
