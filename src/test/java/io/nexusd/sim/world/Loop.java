package io.nexusd.sim.world;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.Ticker;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.event.Level;

/** A thread of a process. Like an event loop of Netty, it handles sockets, then due timers and tasks. It wakes with a random delay. */
final class Loop extends AbstractScheduledEventExecutor implements EventLoop {
    private static final long MAX_WAKE_NS = 200_000;
    private static final int TASKS_IN_TURN = 1024;
    private static final long NEVER = Long.MAX_VALUE;

    final Host host;
    final Thread thread;
    private final World world;
    private final Queue<Runnable> readySockets = new ArrayDeque<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Promise<Void> terminated = ImmediateEventExecutor.INSTANCE.newPromise();
    private long wakeNs = NEVER;
    private long ranNs;
    private long restEndNs;

    private final Ticker ticker = new Ticker() {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return world.nowNs();
        }

        @Override
        public void sleep(long time, TimeUnit unit) {
            throw new UnsupportedOperationException("nothing blocks in a simulation");
        }
    };

    Loop(Host host, EventLoopGroup group, ThreadFactory threads) {
        super(group);
        this.host = host;
        world = host.world;
        thread = threads.newThread(() -> {});
        host.loops.add(this);
        call(() -> ThreadExecutorMap.setCurrentExecutor(this));
    }

    /** Runs code at once, as if on this thread. */
    <T> T call(Supplier<T> code) {
        Loop before = world.running;
        world.running = this;
        try {
            return code.get();
        } finally {
            world.running = before;
            wake();
        }
    }

    @Override
    public void execute(Runnable task) {
        host.tasks++;
        add(tasks, task);
    }

    void onSocket(Runnable handler) {
        add(readySockets, handler);
    }

    private void add(Queue<Runnable> queue, Runnable task) {
        if (Thread.currentThread() != world.owner) {
            throw new IllegalStateException("a real thread has entered the simulation");
        }
        if (host.isAlive()) {
            queue.add(task);
            if (world.running != this) {
                wake();
            }
        }
    }

    void wake() {
        long dueNs = readySockets.isEmpty() && tasks.isEmpty() ? nextScheduledTaskDeadlineNanos() : world.nowNs();
        if (dueNs < 0 || !host.isRunning() || wakeNs - Math.max(dueNs, restEndNs) <= MAX_WAKE_NS) {
            return;
        }
        long atNs = Math.max(dueNs, restEndNs) + world.timing.nextLong(MAX_WAKE_NS);
        wakeNs = atNs;
        world.after(atNs - world.nowNs(), () -> {
            if (wakeNs == atNs) {
                wakeNs = NEVER;
                call(this::turn);
            }
        });
    }

    void endRest() {
        restEndNs = 0;
        wake();
    }

    private Void turn() {
        host.wakeUps += world.nowNs() - ranNs >= World.MS ? 1 : 0;
        ranNs = world.nowNs();
        run(readySockets, readySockets.size());
        if (host.isRunning()) {
            fetchFromScheduledTaskQueue(tasks);
        }
        run(tasks, TASKS_IN_TURN);
        return null;
    }

    private void run(Queue<Runnable> queue, int atMost) {
        for (int i = 0; i < atMost && !queue.isEmpty() && host.isRunning(); i++) {
            world.onTask();
            if (host.taskCostNs > 0) {
                restEndNs = Math.max(restEndNs, world.nowNs()) + host.taskCostNs;
            }
            try {
                queue.remove().run();
            } catch (RuntimeException e) {
                world.journal().log(Level.ERROR, "uncaught exception", e);
            }
        }
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public boolean inEventLoop(Thread other) {
        return other == thread;
    }

    @Override
    public EventLoopGroup parent() {
        return (EventLoopGroup) super.parent();
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @SuppressWarnings("deprecation") // The interface requires it.
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        shutdown();
        return terminated;
    }

    @Override
    @SuppressWarnings("deprecation") // The interface requires it.
    public void shutdown() {
        execute(() -> {
            cancelScheduledTasks();
            terminated.trySuccess(null);
        });
    }

    @Override
    public Future<?> terminationFuture() {
        return terminated;
    }

    @Override
    public boolean isShuttingDown() {
        return terminated.isDone();
    }

    @Override
    public boolean isShutdown() {
        return terminated.isDone();
    }

    @Override
    public boolean isTerminated() {
        return terminated.isDone();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return terminated.isDone();
    }
}
