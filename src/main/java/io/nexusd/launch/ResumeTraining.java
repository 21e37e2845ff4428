package io.nexusd.launch;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The command {@code cds-train-resume FROM TO PID}: a publisher, a subscriber and a backlog of ordered jobs move from one daemon to another, while the first one
 * drains. A new pod does this first in a rollout, and its subscribers would wait for every class that the AOT cache lacks. Used by
 * {@code bin/nexusd-archive}.
 */
final class ResumeTraining {
    private static final int MESSAGES = 1_000;
    private static final int JOBS = 5_000;
    private static final int KEYS = 100;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration INTERVAL = Duration.ofMillis(1);

    private ResumeTraining() {}

    /** Takes the addresses of both daemons and the process id of the first, which it stops. Returns the exit code. */
    static int run(String[] arguments) {
        if (arguments.length != 3 || !arguments[2].matches("[0-9]{1,18}")) {
            System.err.println("usage: nexusd cds-train-resume FROM TO PID");
            return Main.FAILED;
        }
        AtomicInteger received = new AtomicInteger();
        AtomicBoolean isResumed = new AtomicBoolean();
        try (NexusdClient client = NexusdClient.connect(arguments[0], arguments[1])) {
            client.subscribe(
                    Subscribe.to("training/+").awaitInterest(PATIENCE).onEvent(event -> {
                        if (event instanceof SubscriptionEvent.Resumed) {
                            received.set(0);
                            isResumed.set(true);
                        }
                    }),
                    message -> received.incrementAndGet());
            addBacklog(client, "training-" + arguments[2]);
            publishUntil(client, () -> received.get() >= MESSAGES);
            ProcessHandle.of(Long.parseLong(arguments[2])).ifPresent(ProcessHandle::destroy);
            publishUntil(client, () -> isResumed.get() && received.get() >= MESSAGES);
        }
        if (!isResumed.get()) {
            System.err.println("nexusd cds-train-resume: the subscriber has not moved to " + arguments[1]);
        }
        return isResumed.get() ? 0 : Main.FAILED;
    }

    /** The group is new, so the first daemon holds its keys. Its worker is too slow to finish before the drain. */
    private static void addBacklog(NexusdClient client, String group) {
        client.subscribe(
                Subscribe.to(group)
                        .group(group)
                        .acknowledged()
                        .inFlight(1, PATIENCE)
                        .awaitInterest(PATIENCE),
                job -> LockSupport.parkNanos(INTERVAL.toNanos()));
        for (int job = 0; job < JOBS; job++) {
            client.publishAsync(Message.of(group, "text").orderKey("key-" + job % KEYS));
        }
    }

    private static void publishUntil(NexusdClient client, BooleanSupplier isDone) {
        long startNs = System.nanoTime();
        while (!isDone.getAsBoolean() && System.nanoTime() - startNs < PATIENCE.toNanos()) {
            client.publishAsync(Message.of("training/a", "text"));
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }
}
