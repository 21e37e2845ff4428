package io.nexusd.sim.world;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A pool of threads that runs its tasks in order, on a loop of the process that created it. */
public final class Pool extends ThreadPoolExecutor {
    private final Host host = World.current.running.host;

    /** Null before the first task. */
    private Loop loop;

    public Pool(int least, int most, long idle, TimeUnit unit, BlockingQueue<Runnable> queue, ThreadFactory threads) {
        super(least, most, idle, unit, queue, threads);
    }

    public Pool(
            int least,
            int most,
            long idle,
            TimeUnit unit,
            BlockingQueue<Runnable> queue,
            ThreadFactory threads,
            RejectedExecutionHandler rejected) {
        super(least, most, idle, unit, queue, threads, rejected);
    }

    @Override
    public void execute(Runnable task) {
        if (isShutdown()) {
            getRejectedExecutionHandler().rejectedExecution(task, this);
            return;
        }
        if (loop == null) {
            loop = new Loop(host, null, getThreadFactory());
        }
        loop.execute(task);
    }
}
