package io.nexusd.testkit;

/** Runs a task that blocks. On two processors the common pool has one thread, which the JDK's HTTP client needs too. */
public final class OwnThread {
    private OwnThread() {}

    public static void start(Runnable task) {
        Thread.ofPlatform().daemon().start(task);
    }
}
