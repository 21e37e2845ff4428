package io.nexusd.k8s.cluster.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Two publishers send 1,000 messages of 256 bytes a second to three subscribers, each with a client of its own and default settings.
 * A line of input names the phase that has just ended. At the end of the input, the program prints what each subscriber has seen.
 */
public final class CountedTraffic {
    private static final int TICK_MS = 10;
    private static final int MESSAGES_PER_TICK = 10;
    private static final int PAYLOAD_BYTES = 256;
    private static final Duration PATIENCE = Duration.ofSeconds(45);

    private final List<NexusdClient> publishers;
    private final List<Tally> tallies = List.of(new Tally(), new Tally(), new Tally());
    private final AtomicInteger published = new AtomicInteger();

    private CountedTraffic(String address) {
        publishers = List.of(NexusdClient.connect(address), NexusdClient.connect(address));
        for (Tally tally : tallies) {
            NexusdClient.connect(address)
                    .subscribe(
                            Subscribe.to("traffic/+")
                                    .awaitInterest(Duration.ofSeconds(20))
                                    .onEvent(tally::onEvent),
                            tally::onMessage);
        }
    }

    public static void main(String[] args) throws InterruptedException {
        new CountedTraffic(args[0]).run();
        System.exit(0);
    }

    private void run() throws InterruptedException {
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        var ticks = clock.scheduleAtFixedRate(this::publish, 0, TICK_MS, TimeUnit.MILLISECONDS);
        waitFor(() -> publishers.get(0).statistics().confirmed() >= 1000);
        System.out.println("flowing");
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(phase -> System.out.printf(
                        "%s: longest pauses of the subscribers %s ms%n",
                        phase, tallies.stream().map(Tally::takeLongestPauseMs).toList()));
        if (!ticks.cancel(false)) {
            System.out.println("publishing has ended early: " + ticks);
            System.exit(1);
        }
        clock.shutdown();
        waitFor(clock::isTerminated);
        waitFor(() -> confirmed() == published.get()
                && tallies.stream().allMatch(tally -> tally.missing(published.get()) == 0));
        System.out.println("confirmed publishes: " + confirmed());
        System.out.println("failed publishes: " + (published.get() - confirmed()));
        tallies.forEach(tally -> System.out.println("subscriber: " + tally.result(published.get())));
    }

    private void publish() {
        for (int i = 0; i < MESSAGES_PER_TICK; i++) {
            int number = published.getAndIncrement();
            int publisher = number % publishers.size();
            byte[] payload = ByteBuffer.allocate(PAYLOAD_BYTES).putInt(number).array();
            publishers
                    .get(publisher)
                    .publishAsync(Message.of("traffic/" + publisher, payload))
                    .exceptionally(failure -> {
                        System.out.println("publish " + number + ": " + failure);
                        return null;
                    });
        }
    }

    private long confirmed() {
        return publishers.stream()
                .mapToLong(client -> client.statistics().confirmed())
                .sum();
    }

    /** Gives up after a time, so that the counts show what is wrong. */
    private static void waitFor(BooleanSupplier condition) throws InterruptedException {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean() && System.nanoTime() - startNs < PATIENCE.toNanos()) {
            Thread.sleep(TICK_MS);
        }
    }
}
