package io.nexusd.measure.storm;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.measure.Table;
import io.nexusd.measure.Waiting;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Publishes numbered messages for stored sessions, and counts what their subscribers get. Thread-safe. */
final class Events implements AutoCloseable {

    static final int PAYLOAD_BYTES = 100;

    /** The most publishes that wait for their confirmation. */
    static final int UNCONFIRMED = 1000;

    private static final int STEADY_INTERVAL_MS = 10;

    /** The time without a new message after which the missing ones count as lost. */
    private static final Duration STANDSTILL = Duration.ofSeconds(150);

    private final NexusdClient publisher;
    private final IntFunction<String> topics;
    private final Semaphore window = new Semaphore(UNCONFIRMED);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final BitSet confirmed = new BitSet();
    private final BitSet seen = new BitSet();
    private final Map<String, Integer> highestByTopic = new HashMap<>();
    private final AtomicInteger next = new AtomicInteger();
    private int failed;
    private int repeated;
    private int disordered;

    /** Creates a publisher that sends each number to its topic. */
    Events(Site.Node through, IntFunction<String> topics) {
        this.topics = topics;
        publisher = NexusdClient.connect(through.address());
    }

    /** Publishes as fast as the messages are confirmed, and waits for the answers. */
    void fill(int count) {
        for (int i = 0; i < count; i++) {
            Waiting.acquire("a confirmation", window, 1);
            publish();
        }
        awaitAnswers();
    }

    /** Begins to publish a hundred messages a second. */
    void begin() {
        var _ = timer.scheduleWithFixedDelay(
                () -> {
                    if (window.tryAcquire()) {
                        publish();
                    }
                },
                0,
                STEADY_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
    }

    /** Ends that, and waits for the answers. */
    void finish() {
        timer.close();
        awaitAnswers();
    }

    private void awaitAnswers() {
        Waiting.acquire("the last confirmations", window, UNCONFIRMED);
        window.release(UNCONFIRMED);
    }

    private void publish() {
        int number = next.getAndIncrement();
        Message message = Message.of(
                topics.apply(number),
                ByteBuffer.allocate(PAYLOAD_BYTES).putInt(number).array());
        var _ = publisher.publishAsync(message).whenComplete((receipt, failure) -> {
            onAnswer(number, failure == null);
            window.release();
        });
    }

    private synchronized void onAnswer(int number, boolean isConfirmed) {
        confirmed.set(number, isConfirmed);
        failed += isConfirmed ? 0 : 1;
    }

    /** Opens the durable subscription to a topic. It stays when the returned client is closed. */
    NexusdClient subscribe(Site.Node at, String topic) {
        NexusdClient client = NexusdClient.connect(at.address());
        client.subscribe(
                Subscribe.to(topic)
                        .durable(topic)
                        .acknowledged()
                        .inFlight(UNCONFIRMED, Duration.ofSeconds(30))
                        .awaitInterest(Duration.ofSeconds(10)),
                message -> onReceived(message.payload()));
        return client;
    }

    /** A message whose publish has failed has no place in the order. */
    synchronized void onReceived(byte[] payload) {
        int number = ByteBuffer.wrap(payload).getInt();
        if (seen.get(number)) {
            repeated++;
        } else if (confirmed.get(number) && highestByTopic.merge(topics.apply(number), number, Math::max) > number) {
            disordered++;
        }
        seen.set(number);
    }

    /** Waits until no confirmed message is missing, or none arrives any more. */
    void awaitAll() {
        boolean hasProgressed = true;
        while (missing() > 0 && hasProgressed) {
            int before = missing();
            hasProgressed = Waiting.holdsWithin(STANDSTILL, () -> missing() < before);
        }
    }

    synchronized int missing() {
        BitSet missing = (BitSet) confirmed.clone();
        missing.andNot(seen);
        return missing.cardinality();
    }

    /** The confirmed messages that have not arrived among every n-th, from a first one on. */
    synchronized List<Integer> missingAmong(int first, int step) {
        return IntStream.iterate(first, number -> number < confirmed.length(), number -> number + step)
                .filter(number -> confirmed.get(number) && !seen.get(number))
                .boxed()
                .toList();
    }

    synchronized boolean isNewAndConfirmed(byte[] payload) {
        int number = ByteBuffer.wrap(payload).getInt();
        return confirmed.get(number) && !seen.get(number);
    }

    synchronized int failed() {
        return failed;
    }

    static Table table(String title) {
        return new Table(title, "session", "confirmed", "failed publishes", "lost", "repeated", "out of order");
    }

    synchronized void addTo(Table table, String session) {
        table.row(session, confirmed.cardinality(), failed, missing(), repeated, disordered);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        publisher.close();
    }
}
