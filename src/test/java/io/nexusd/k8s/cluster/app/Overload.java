package io.nexusd.k8s.cluster.app;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Sends the daemon on this host several times what its memory holds, in an order and with sizes from a seed, beside a healthy publisher and
 * subscriber. It fails if one of those misses a message, if a confirmed job is not done, or if a subscriber is not told of a loss. The
 * daemon must declare the group {@code workers/jobs}.
 */
public final class Overload {
    private static final int SLOW_DEVICES = 50;
    private static final int MIB = 1 << 20;
    private static final int AT_ONCE = 3;
    private static final long LIMIT_NS = TimeUnit.MINUTES.toNanos(3);

    private final int appPort;
    private final int mqttPort;
    private final Set<Integer> confirmedJobs = ConcurrentHashMap.newKeySet();
    private final CountDownLatch loadsDone = new CountDownLatch(1);
    private final List<AutoCloseable> open = Collections.synchronizedList(new ArrayList<>());

    /** What reads the stalled streams at the end. Each says whether its stream was still open. */
    private final List<Callable<Boolean>> readers = Collections.synchronizedList(new ArrayList<>());

    public Overload(int appPort, int mqttPort) {
        this.appPort = appPort;
        this.mqttPort = mqttPort;
    }

    public static void main(String[] args) throws Exception {
        System.out.println(new Overload(5672, 1883).run(Long.parseLong(args[0]), true));
        System.exit(0);
    }

    /** Returns a summary. */
    public String run(long seed) throws Exception {
        return run(seed, false);
    }

    /** A sidecar takes no new session while its server has no room for the others, so its devices connect before the loads. */
    private String run(long seed, boolean isSidecar) throws Exception {
        Random random = new Random(seed);
        int stalled = 20 + random.nextInt(20);
        int sleepers = 300 + random.nextInt(700);
        List<Callable<?>> loads = new ArrayList<>(List.of(
                () -> stalledEvents(stalled),
                () -> stalledCalls(stalled / 2),
                this::fanOut,
                () -> sleepers(isSidecar ? 0 : sleepers),
                () -> slowDevices(isSidecar ? 0 : SLOW_DEVICES),
                this::jobs,
                () -> publish(60_000, i -> Message.of("order/" + i, new byte[100]), 1000)));
        Collections.shuffle(loads, random);
        AtomicInteger received = new AtomicInteger();
        AtomicBoolean isBroken = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE + 1);
        try (NexusdClient healthy = connect()) {
            healthy.subscribe(Subscribe.to("healthy"), message -> {
                if (ByteBuffer.wrap(message.payload()).getInt() != received.getAndIncrement()) {
                    isBroken.set(true);
                }
            });
            Future<Integer> sent = threads.submit(() -> publishSteadily(healthy));
            if (isSidecar) {
                connectSlowDevices(SLOW_DEVICES);
                connectSleepers(sleepers);
            }
            for (Future<?> load : loads.stream().map(threads::submit).toList()) {
                load.get();
            }
            loadsDone.countDown();
            int ended = 0;
            for (Callable<Boolean> reader : readers) {
                ended += reader.call() ? 0 : 1;
            }
            int messages = sent.get();
            await("the messages of the healthy subscriber", () -> isBroken.get() || received.get() == messages);
            if (isBroken.get()) {
                throw new AssertionError("the healthy subscriber has missed a message, seed " + seed);
            }
            workOffJobs();
            return "overload passed: seed " + seed + ", " + messages + " healthy messages, " + confirmedJobs.size()
                    + " jobs, " + ended + " of " + readers.size() + " stalled streams ended";
        } finally {
            loadsDone.countDown();
            threads.shutdownNow();
            for (AutoCloseable client : open) {
                client.close();
            }
        }
    }

    private NexusdClient connect() {
        return NexusdClient.connect("127.0.0.1:" + appPort);
    }

    private int publishSteadily(NexusdClient client) throws InterruptedException {
        int sent = 0;
        do {
            client.publish(Message.of(
                    "healthy", ByteBuffer.allocate(256).putInt(sent++).array()));
        } while (!loadsDone.await(10, TimeUnit.MILLISECONDS));
        return sent;
    }

    private Void stalledEvents(int count) throws IOException {
        int each = 200;
        for (int i = 0; i < count; i++) {
            Socket socket = Sockets.events(appPort, "tenant/" + i);
            readers.add(() -> Sockets.readEvents(socket, each));
        }
        byte[] payload = text(32 * 1024);
        return publish(count * each, i -> Message.of("tenant/" + i % count, payload), 50);
    }

    private Void stalledCalls(int count) {
        NexusdClient client = connect();
        open.add(client);
        for (int i = 0; i < count; i++) {
            client.subscribe(Subscribe.to("call/" + i), message -> loadsDone.await());
        }
        byte[] payload = new byte[20_000];
        return publish(count * 400, i -> Message.of("call/" + i % count, payload), 100);
    }

    private Void fanOut() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            sockets.add(Sockets.events(appPort, "news"));
        }
        publish(1, i -> Message.of("news", text(MIB)), 1);
        for (Socket socket : sockets) {
            Sockets.readEvents(socket, 1);
        }
        return null;
    }

    private void connectSlowDevices(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            open.add(Sockets.device(mqttPort, "slow-" + i, "firmware"));
        }
    }

    private void connectSleepers(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            Sockets.device(mqttPort, "sleeper-" + i, i < 100 ? "ota/" + i : "fleet/#")
                    .close();
        }
    }

    private Void sleepers(int newcomers) throws IOException {
        connectSleepers(newcomers);
        publishForSessions(1500, i -> Message.of("fleet/" + i % 10, new byte[100]), 100);
        return publishForSessions(100, i -> Message.of("ota/" + i, new byte[MIB]), 2);
    }

    /** A sidecar refuses what its server cannot store. */
    private Void publishForSessions(int count, IntFunction<Message> message, int window) {
        return publish(count, message, window, failure -> failure.getMessage().contains("no server has room"));
    }

    private Void slowDevices(int newcomers) throws IOException {
        connectSlowDevices(newcomers);
        return publishForSessions(2, i -> Message.of("firmware", new byte[4_000_000]), 1);
    }

    private Void jobs() {
        try (NexusdClient client = connect()) {
            for (int job = 0; job < 2500; job++) {
                int number = job;
                client.publishAsync(Message.of(
                                "jobs",
                                ByteBuffer.allocate(32 * 1024).putInt(job).array()))
                        .thenRun(() -> confirmedJobs.add(number))
                        .toCompletableFuture()
                        .exceptionally(Overload::requireRefusal)
                        .join();
            }
        }
        return null;
    }

    private static Void requireRefusal(Throwable failure) {
        if (!failure.getMessage().contains("-bytes")) {
            throw new CompletionException(failure);
        }
        return null;
    }

    private void workOffJobs() {
        Set<Integer> done = ConcurrentHashMap.newKeySet();
        try (NexusdClient client = connect()) {
            client.subscribe(
                    Subscribe.to("jobs").group("workers").acknowledged(),
                    job -> done.add(ByteBuffer.wrap(job.payload()).getInt()));
            await("the confirmed jobs", () -> done.containsAll(confirmedJobs));
        }
    }

    private Void publish(int count, IntFunction<Message> message, int window) {
        return publish(count, message, window, failure -> false);
    }

    private Void publish(int count, IntFunction<Message> message, int window, Predicate<Throwable> isRefusal) {
        try (NexusdClient client = connect()) {
            for (int first = 0; first < count; first += window) {
                List<CompletableFuture<?>> results = new ArrayList<>();
                for (int i = first; i < Math.min(count, first + window); i++) {
                    results.add(client.publishAsync(message.apply(i))
                            .toCompletableFuture()
                            .exceptionallyCompose(failure -> isRefusal.test(failure)
                                    ? CompletableFuture.completedFuture(null)
                                    : CompletableFuture.failedFuture(failure)));
                }
                results.forEach(CompletableFuture::join);
            }
        }
        return null;
    }

    private static byte[] text(int bytes) {
        byte[] text = new byte[bytes];
        Arrays.fill(text, (byte) 'a');
        return text;
    }

    private static void await(String what, BooleanSupplier condition) {
        long endNs = System.nanoTime() + LIMIT_NS;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endNs > 0) {
                throw new UncheckedIOException(new IOException(what + " did not arrive"));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }
}
