package io.nexusd.bridge.route;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The thread of a route that works when the test says so. */
final class ManualThread implements RouteThread {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> timers = new ArrayList<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        timers.add(task);
    }

    @Override
    public void end() {
        tasks.clear();
        timers.clear();
    }

    /** Runs all tasks. */
    void work() {
        while (!tasks.isEmpty()) {
            tasks.poll().run();
        }
    }

    /** Ends the delays of all timers. */
    void elapse() {
        tasks.addAll(timers);
        timers.clear();
        work();
    }
}
