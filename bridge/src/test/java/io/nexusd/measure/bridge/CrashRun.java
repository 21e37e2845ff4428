package io.nexusd.measure.bridge;

import static io.nexusd.testkit.TestBridge.ledger;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.Receipt;
import io.nexusd.client.Subscribe;
import io.nexusd.measure.Arrivals;
import io.nexusd.measure.Ledger;
import io.nexusd.measure.Waiting;
import io.nexusd.measure.bridge.StoringEngine.Stored;
import io.nexusd.testkit.TcpProxy;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * A run that carries numbered messages both ways through a bridge, in rounds, while processes are killed and connections are reset at random
 * moments. Each round ends when everything has arrived.
 */
final class CrashRun implements AutoCloseable {
    /** What breaks in a round. */
    enum Victim {
        BRIDGE,
        DAEMON,
        ENGINE,
        /** The connections between bridge and daemon. */
        LINK,
        /** A second bridge, which has some partitions of the source until then. */
        PARTITIONS;

        /** What can break with an engine. */
        static List<Victim> of(StoringEngine engine) {
            return Stream.of(values())
                    .filter(victim -> victim != PARTITIONS || engine.hasPartitions())
                    .toList();
        }
    }

    private static final Duration RETRY = Duration.ofMillis(100);
    private static final int KEYS = 8;
    /** The publishes on this key wait for the delivery. */
    private static final int ANSWERED_KEY = 0;

    static final String END = "end";
    private static final int BURST = 50;
    private static final int BURST_MS = 10;
    private static final int RESTART_WITHIN_MS = 2_000;

    private final StoringEngine engine;
    private final Random random;
    private final int perRound;
    private final TestDaemon.Builder daemons;
    private final TcpProxy link;
    private final TestBridge bridges;
    private final TestBridge seconds;
    private final NexusdClient client;
    private final Ledger inwards = new Ledger("to the mesh", Ledger.Promise.AT_LEAST_ONCE, 1);
    private final SourceMessages arrivals = new SourceMessages(inwards.receiver(0));
    private final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
    /** The rounds in which the daemon was killed, with the messages that it held. */
    private final BitSet withoutDaemon = new BitSet();

    private TestDaemon daemon;
    private TestDaemon bridge;
    /** The second bridge; null while there is none. */
    private TestDaemon second;

    private int rounds;
    private int kills;

    CrashRun(StoringEngine engine, Path directory, Random random, int perRound) {
        this.engine = engine;
        this.random = random;
        this.perRound = perRound;
        daemons = TestDaemon.onLoopback("crash")
                .environment("NEXUSD_HISTORY_LINGER_MS", "600000")
                .environment("NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_LIMIT", "1000000")
                .environment("NEXUSD_DELIVERY_SUBSCRIBER_QUEUE_BYTES", "268435456")
                .javaOptions("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        daemon = daemons.start().awaitServing();
        link = new TcpProxy(daemon.appPort());
        client = NexusdClient.builder(daemon.address() + ":" + daemon.appPort())
                .timeout(Waiting.LIMIT)
                .maxBackoff(Duration.ofMillis(200))
                .connect();
        client.subscribe(Subscribe.to("in/+"), arrivals::onMessage);
        bridges = new TestBridge(directory, "crash", "127.0.0.1:" + link.port(), "default")
                .configure("""
                %sroutes:
                  out:
                    topics: [%s]
                  in:
                    direction: source
                    topics: [%s]
                """.formatted(engine.settings(), engine.sinkRule(), engine.sourceRule()));
        seconds = new TestBridge(directory, "second", "127.0.0.1:" + link.port(), "default")
                .configure("""
                %sroutes:
                  in:
                    direction: source
                    topics: [%s]
                """.formatted(engine.settings(), engine.sourceRule()));
        bridge = bridges.start();
        Waiting.until("the routes", () -> bridge.status("/readyz") == 200);
    }

    /** Carries the messages of a round in both directions. Returns when all have arrived, and the ledgers balance. */
    void round(List<Victim> victims) throws Exception {
        int from = rounds * perRound;
        if (victims.contains(Victim.PARTITIONS)) {
            second = seconds.start().awaitReady();
        }
        AtomicReference<Exception> failure = new AtomicReference<>();
        Thread writer = new Thread(() -> {
            try {
                write(from);
            } catch (Exception e) {
                failure.set(e);
            }
        });
        Thread publisher = new Thread(() -> publish(from));
        writer.start();
        publisher.start();
        for (Victim victim : victims) {
            Thread.sleep(random.nextInt(1 + perRound * BURST_MS / BURST / victims.size()));
            disturb(victim);
        }
        publisher.join();
        writer.join();
        if (failure.get() != null) {
            throw failure.get();
        }
        finish();
        rounds++;
    }

    private void disturb(Victim victim) throws InterruptedException {
        if (victim == Victim.PARTITIONS && second == null) {
            return;
        }
        kills += victim == Victim.LINK ? 0 : 1;
        int pauseMs = random.nextInt(RESTART_WITHIN_MS);
        switch (victim) {
            case BRIDGE -> {
                bridge.kill();
                Thread.sleep(pauseMs);
                bridge = bridges.start();
            }
            case DAEMON -> {
                withoutDaemon.set(rounds);
                daemon.kill();
                Thread.sleep(pauseMs);
                daemon = daemons.start().awaitServing();
            }
            case ENGINE -> {
                engine.kill();
                Thread.sleep(pauseMs);
                engine.start();
            }
            case LINK -> link.cut();
            case PARTITIONS -> {
                second.kill();
                second = null;
            }
        }
    }

    private void publish(int from) {
        for (int number = from; number < from + perRound; number++) {
            int key = number % KEYS;
            Message message = Message.of("out/" + key, String.valueOf(number));
            receipts.add(client.publishAsync(key == ANSWERED_KEY ? message.awaitDelivery(Waiting.LIMIT) : message)
                    .toCompletableFuture());
            pace(number);
        }
    }

    private void write(int from) throws Exception {
        for (int number = from; number < from + perRound; number++) {
            engine.write(number % KEYS, String.valueOf(number));
            pace(number);
        }
        engine.flush();
    }

    private static void pace(int number) {
        if (number % BURST == 0) {
            try {
                Thread.sleep(BURST_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Sends a last message on each key, and waits until both directions are empty. */
    private void finish() throws Exception {
        CompletableFuture.allOf(receipts.toArray(CompletableFuture[]::new))
                .exceptionally(unconfirmed -> null)
                .join();
        for (int key = 0; key < KEYS; key++) {
            Message end = Message.of("out/" + key, END).awaitDelivery(Waiting.LIMIT);
            Waiting.until("the last message on out/" + key, RETRY, () -> isDelivered(client.publishAsync(end)));
        }
        arrivals.expectEnds();
        do {
            for (int key = 0; key < KEYS; key++) {
                engine.write(key, END);
            }
            engine.flush();
        } while (!arrivals.awaitEnds(KEYS));
        for (String route : List.of("out", "in")) {
            Waiting.until(
                    "everything in flight on " + route,
                    () -> ledger(bridge, route).getLong("in_flight") == 0);
            long unaccounted = ledger(bridge, route).getLong("unaccounted");
            if (unaccounted != 0) {
                throw new AssertionError("the ledger of " + route + " does not balance: " + ledger(bridge, route));
            }
        }
        Waiting.until("the queues of the daemon", () -> daemon.metric("nexusd_messages_queued") == 0);
    }

    /** Whether the bridge has acknowledged a message. */
    private static boolean isDelivered(Receipt receipt) {
        return receipt.isDelivered() && receipt.nodes().stream().anyMatch(node -> node.subscribers() > 0);
    }

    private static boolean isDelivered(CompletionStage<Receipt> receipt) {
        try {
            return isDelivered(receipt.toCompletableFuture().join());
        } catch (java.util.concurrent.CompletionException e) {
            if (e.getCause() instanceof NexusdException) {
                return false;
            }
            throw e;
        }
    }

    int kills() {
        return kills;
    }

    String ledgers() {
        return "out " + ledger(bridge, "out").encode() + ", in "
                + ledger(bridge, "in").encode();
    }

    /** Compares what was published with what the engine has stored. */
    Ledger.Balance outwards() throws Exception {
        Ledger outwards = new Ledger("to the engine", Ledger.Promise.AT_LEAST_ONCE, 1);
        Arrivals records = outwards.receiver(0);
        for (Stored stored : engine.stored()) {
            if (!stored.value().equals(END)) {
                int number = Integer.parseInt(stored.value());
                records.identify(number, stored.id());
                if (receipts.get(number).isCompletedExceptionally()) {
                    // Its connection broke before the answer. The daemon may have read it after what came over the next
                    // one.
                    records.add(number);
                } else {
                    records.add(number, stored.key(), number);
                }
            }
        }
        for (int number = 0; number < receipts.size(); number++) {
            CompletableFuture<Receipt> receipt = receipts.get(number);
            boolean isConfirmed = !receipt.isCompletedExceptionally();
            outwards.onResult(number, isConfirmed);
            if (isConfirmed && !isDelivered(receipt.join()) && withoutDaemon.get(number / perRound)) {
                outwards.excuse(number);
            }
        }
        return outwards.balance();
    }

    /** Compares what the engine has confirmed to the test with what came to the mesh. */
    Ledger.Balance inwards() {
        for (int number = 0; number < rounds * perRound; number++) {
            inwards.onResult(number, true);
            if (withoutDaemon.get(number / perRound)) {
                inwards.excuse(number);
            }
        }
        return inwards.balance();
    }

    @Override
    public void close() {
        client.closeAsync();
        if (second != null) {
            second.close();
        }
        bridge.close();
        daemon.close();
        link.close();
        engine.close();
    }
}
