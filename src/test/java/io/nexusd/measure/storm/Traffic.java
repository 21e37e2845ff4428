package io.nexusd.measure.storm;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.measure.Waiting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The publisher and the workers of a storm, each at its sidecar. One job in twenty has a key, and one in fifty a delay. */
final class Traffic implements AutoCloseable {
    static final int CONCURRENCY = 16;

    /** The most jobs that the workers hold at a time, started or prefetched. */
    static final int LEASES = 64;

    private static final int PAYLOAD_BYTES = 256;
    private static final int UNCONFIRMED = 1000;
    private static final int KEYS = 1000;
    private static final int MAX_DELAY_S = 120;
    private static final int STEADY_INTERVAL_MS = 10;

    final Tally tally = new Tally(System.nanoTime());

    private final NexusdClient publisher;
    private final NexusdClient workers;
    private final Semaphore window = new Semaphore(UNCONFIRMED);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private ScheduledFuture<?> steady;
    private int next;
    private volatile long handlerMs;

    Traffic(Site site) {
        publisher = NexusdClient.connect(site.ofPublisher.address());
        workers = NexusdClient.connect(site.ofWorkers.address());
    }

    /** Publishes jobs as fast as they are confirmed, and waits for the answers. */
    void fill(int jobs) {
        for (int i = 0; i < jobs; i++) {
            Waiting.acquire("a confirmation", window, 1);
            publish();
        }
        awaitAnswers();
    }

    /** Starts the workers, whose handlers take this time, and a hundred further publishes a second. */
    void begin(Duration handlerTime) {
        handlerMs = handlerTime.toMillis();
        workers.subscribe(
                Subscribe.to(Site.TOPIC)
                        .group(Site.GROUP)
                        .acknowledged()
                        .concurrency(CONCURRENCY)
                        .inFlight(LEASES, Duration.ofSeconds(30)),
                this::work);
        steady = timer.scheduleWithFixedDelay(
                () -> {
                    if (window.tryAcquire()) {
                        publish();
                    }
                },
                0,
                STEADY_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
    }

    /** Stops the publisher, and lets the workers run at full speed. */
    void finish() {
        steady.cancel(false);
        handlerMs = 0;
        awaitAnswers();
    }

    private void awaitAnswers() {
        Waiting.acquire("the last confirmations", window, UNCONFIRMED);
        window.release(UNCONFIRMED);
    }

    private synchronized void publish() {
        int job = next++;
        Duration delay = Duration.ofSeconds(job % 50 == 1 ? 1 + job / 50 % MAX_DELAY_S : 0);
        byte[] payload = ByteBuffer.allocate(PAYLOAD_BYTES)
                .putInt(job)
                .putLong(System.nanoTime() + delay.toNanos())
                .array();
        Message plain = Message.of(Site.TOPIC, payload);
        Message message =
                !keyOf(job).isEmpty() ? plain.orderKey(keyOf(job)) : delay.isZero() ? plain : plain.delay(delay);
        var _ = publisher.publishAsync(message).whenComplete((receipt, failure) -> {
            tally.onAnswer(job, failure == null, System.nanoTime());
            window.release();
        });
    }

    private static String keyOf(int job) {
        return job % 20 == 0 ? "key-" + job / 20 % KEYS : "";
    }

    private void work(ReceivedMessage message) throws InterruptedException {
        ByteBuffer payload = ByteBuffer.wrap(message.payload());
        int job = payload.getInt();
        tally.onStart(job, keyOf(job), payload.getLong(), System.nanoTime());
        TimeUnit.MILLISECONDS.sleep(handlerMs);
        tally.onEnd(job, keyOf(job));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        publisher.close();
        workers.close();
    }
}
