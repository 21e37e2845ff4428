package io.nexusd.transport.listen;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/**
 * Event loops that finish the work of a read before they run timers. A loop sleeps for whole milliseconds, so under traffic it is usually a message
 * that wakes it when a timer is due. Netty would run that timer between the message's tasks.
 */
final class TasksBeforeTimers extends MultiThreadIoEventLoopGroup {
    /** Enough for a few messages. A longer chain of tasks does not hold timers back. */
    private static final int MAX_TASKS = 32;

    TasksBeforeTimers(int size, ThreadFactory threads, IoHandlerFactory io) {
        super(size, threads, io);
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... arguments) {
        return new SingleThreadIoEventLoop(this, executor, io) {
            @Override
            protected boolean runAllTasks(long timeoutNs) {
                int done = 0;
                Runnable task;
                while (done < MAX_TASKS && (task = pollTask()) != null) {
                    safeExecute(task);
                    done++;
                }
                return super.runAllTasks(timeoutNs) || done > 0;
            }
        };
    }
}
