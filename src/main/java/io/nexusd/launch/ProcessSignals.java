package io.nexusd.launch;

import io.nexusd.model.Signals;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** The signals that stop and reload a process. */
public final class ProcessSignals {
    private static final int KILLED_BY_SECOND_SIGNAL = 130;

    /** What runs in the process. */
    public interface Running {
        /** The time limit of {@link #stop}. */
        int drainTimeoutMs();

        /** Finishes what is in progress and stops. */
        Future<Void> stop();

        /** Reads the configuration again. */
        void reload();
    }

    private ProcessSignals() {}

    /**
     * Handles signals from now on. The first SIGTERM or SIGINT drains and exits with 0; a second one ends the process at once. SIGHUP reloads
     * the configuration without waiting for the detection of edits; during the start, it does so afterwards.
     */
    public static void handle(Promise<? extends Running> running) {
        onStop(() -> {
            Running started = running.future().result();
            if (started == null) {
                // The process is still starting and has no messages.
                Main.exit(0);
            }
            exitWithin(started.drainTimeoutMs());
            started.stop().onComplete(stopped -> Main.exit(0));
        });
        Signals.handle("HUP", () -> running.future().onSuccess(Running::reload));
    }

    /** Sets the action for the first SIGTERM or SIGINT; a second one ends the process at once. */
    static void onStop(Runnable action) {
        AtomicBoolean stopping = new AtomicBoolean();
        for (String name : new String[] {"TERM", "INT"}) {
            Signals.handle(name, () -> {
                if (!stopping.compareAndSet(false, true)) {
                    Runtime.getRuntime().halt(KILLED_BY_SECOND_SIGNAL);
                }
                action.run();
            });
        }
    }

    /** Ends the process after the drain timeout even if the drain hangs. */
    private static void exitWithin(int timeoutMs) {
        Thread watchdog = new Thread(
                () -> {
                    try {
                        Thread.sleep(timeoutMs);
                        LoggerFactory.getLogger(Main.class).error("drain timed out, exiting timeout_ms={}", timeoutMs);
                        Logging.finish();
                        Runtime.getRuntime().halt(0);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "drain-watchdog");
        watchdog.setDaemon(true);
        watchdog.start();
    }
}
