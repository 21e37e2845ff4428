package io.nexusd.mesh.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A clock in milliseconds that runs tasks in the order of their times, and as fast as it can. */
final class SimulatedClock {
    /** Above the longest delay of a task. */
    private static final int HORIZON_MS = 1 << 16;

    private static final int POLL_MS = 10;

    private final List<List<Runnable>> wheel = new ArrayList<>(HORIZON_MS);
    private long nowMs = 1;

    SimulatedClock() {
        for (int i = 0; i < HORIZON_MS; i++) {
            wheel.add(null);
        }
    }

    long nowMs() {
        return nowMs;
    }

    /** Tasks with the same time keep their order. */
    void after(long delayMs, Runnable task) {
        if (delayMs < 1 || delayMs >= HORIZON_MS) {
            throw new IllegalArgumentException("a delay of " + delayMs + " ms");
        }
        int slot = (int) ((nowMs + delayMs) % HORIZON_MS);
        if (wheel.get(slot) == null) {
            wheel.set(slot, new ArrayList<>());
        }
        wheel.get(slot).add(task);
    }

    void run(long durationMs) {
        for (long i = 0; i < durationMs; i++) {
            nowMs++;
            List<Runnable> due = wheel.set((int) (nowMs % HORIZON_MS), null);
            if (due != null) {
                due.forEach(Runnable::run);
            }
        }
    }

    /** Runs until the condition holds, and returns how long that took. */
    long runUntil(String what, long limitMs, BooleanSupplier condition) {
        long startMs = nowMs;
        while (!condition.getAsBoolean()) {
            if (nowMs - startMs >= limitMs) {
                throw new AssertionError("not within " + limitMs + " simulated ms: " + what);
            }
            run(POLL_MS);
        }
        return nowMs - startMs;
    }
}
