package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each call of the Java client ends once, with its reason, and leaves nothing behind. */
@ExtendWith(ShowLogs.class)
class ClientCallsIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);
    private static TestDaemon daemon;
    private final NexusdClient client = builder().connect();

    @BeforeAll
    static void startDaemon() {
        daemon = TestDaemon.onLoopback("client-calls").start().awaitReady();
    }

    @AfterAll
    static void stopDaemon() {
        daemon.close();
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldKeepNothingOfARequestOrSubscriptionThatHasEnded() {
        client.respond(Subscribe.to("echo"), request -> request.reply(request.payload()));
        client.subscribe("unanswered", message -> {});
        List<WeakReference<Object>> garbage = endedCalls();
        await().atMost(LIMIT).untilAsserted(() -> {
            System.gc();
            assertThat(garbage).extracting(WeakReference::get).containsOnlyNulls();
        });
    }

    private List<WeakReference<Object>> endedCalls() {
        byte[] payload = new byte[50_000];
        ReceivedMessage reply = client.request(Message.of("echo", payload), NEVER);
        CompletableFuture<?> cancelled =
                client.requestAsync(Message.of("unanswered", payload), NEVER).toCompletableFuture();
        cancelled.cancel(false);
        Subscription closed = client.subscribe("closed", message -> {});
        closed.close();
        return Stream.of(payload, reply, cancelled, closed)
                .map(WeakReference<Object>::new)
                .toList();
    }

    @Test
    void shouldTellTheRequesterWhyThereIsNoReply() {
        client.respond(Subscribe.to("broken"), request -> switch (request.text()) {
            case "4500000 bytes" -> request.reply(new byte[4_500_000]);
            case "AssertionError" -> throw new AssertionError();
            case "xxx" -> throw new IllegalStateException("x".repeat(1_000_000));
            default -> null;
        });
        for (String reason : List.of("4500000 bytes", "AssertionError", "xxx", "returned null")) {
            assertThatThrownBy(() -> client.request(Message.of("broken", reason), LIMIT))
                    .isInstanceOf(ResponderFailedException.class)
                    .hasMessageContaining(reason);
        }
    }

    @Test
    void shouldGetRepliesInAStageAndOnTheOnlyThreadOfHandlers() {
        client.respond(Subscribe.to("inner"), request -> request.reply("inner"));
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (NexusdClient service = builder().handlerExecutor(thread).connect()) {
            service.respond(
                    Subscribe.to("outer"),
                    request -> request.reply(
                            service.request(Message.of("inner", ""), LIMIT).text()));
            assertThat(client.requestAsync(Message.of("outer", ""), LIMIT)
                            .thenApply(first -> first.text()
                                    + client.request(Message.of("inner", ""), LIMIT)
                                            .text()))
                    .succeedsWithin(LIMIT)
                    .isEqualTo("innerinner");
        } finally {
            thread.shutdown();
        }
    }

    @Test
    void shouldNotBeginACallThatCannotWait() {
        try (NexusdClient direct = builder().handlerExecutor(Runnable::run).connect()) {
            CompletableFuture<Void> received = new CompletableFuture<>();
            CompletableFuture<Receipt> blocked = received.thenApply(v -> direct.publish("never", ""));
            direct.subscribe("direct", message -> received.complete(null));
            client.publish("direct", "");
            assertThat(reasonOf(blocked)).isEqualTo(Reason.CANNOT_WAIT);
            assertThat(direct.statistics().published()).isZero();
        }
    }

    @Test
    void shouldSayWhyNothingIsRestoredWithoutADaemon() {
        try (NexusdClient lonely = NexusdClient.builder("127.0.0.1:" + FreePort.tcp())
                .timeout(Duration.ofMillis(100))
                .connect()) {
            assertThat(reasonOf(lonely.restoreAsync(List.of()))).isEqualTo(Reason.UNAVAILABLE);
        }
    }

    @Test
    void shouldEndCallsWithoutADaemonAndAfterClosing() {
        NexusdClient lonely = NexusdClient.builder("127.0.0.1:" + FreePort.tcp())
                .timeout(NEVER)
                .connect();
        assertThat(reasonOf(lonely.requestAsync(Message.of("a", ""), Duration.ofMillis(100))))
                .isEqualTo(Reason.UNAVAILABLE);
        for (int round = 0; round < 2; round++) {
            List<CompletionStage<?>> calls = List.of(
                    lonely.restoreAsync(List.of()),
                    lonely.subscribeAsync(Subscribe.to("a"), message -> {}),
                    lonely.requestAsync(Message.of("a", ""), NEVER));
            lonely.close();
            assertThat(calls).extracting(ClientCallsIT::reasonOf).containsOnly(Reason.CLOSED);
        }
    }

    @Test
    void shouldAcknowledgeTheMessageOfAHandlerThatClosesItsClient() {
        NexusdClient worker = builder().connect();
        CompletableFuture<Subscription> own = new CompletableFuture<>();
        own.complete(worker.subscribe(Subscribe.to("last").acknowledged(), message -> {
            own.join().closeAsync().toCompletableFuture().join();
            worker.close();
        }));
        assertThat(client.publish(Message.of("last", "").awaitDelivery(LIMIT)).isDelivered())
                .isTrue();
        assertThat(worker.closeAsync()).succeedsWithin(LIMIT);
    }

    @Test
    void shouldCloseAlthoughAHandlerNeverReturns() {
        NexusdClient worker = builder().closeTimeout(Duration.ofMillis(100)).connect();
        Semaphore never = new Semaphore(0);
        worker.subscribe(Subscribe.to("stuck").acknowledged(), message -> never.acquire());
        client.publish("stuck", "");
        await().atMost(LIMIT).until(never::hasQueuedThreads);
        assertThat(worker.closeAsync()).succeedsWithin(LIMIT);
        never.release();
    }

    @Test
    void shouldRunAsManyHandlersAsItsConcurrency() {
        for (Subscribe options :
                List.of(Subscribe.to("parallel"), Subscribe.to("parallel").acknowledged())) {
            CyclicBarrier together = new CyclicBarrier(4);
            AtomicInteger running = new AtomicInteger();
            List<Integer> seen = new CopyOnWriteArrayList<>();
            Subscription subscription = client.subscribe(options.concurrency(4), message -> {
                int now = running.incrementAndGet();
                together.await();
                running.decrementAndGet();
                seen.add(now);
            });
            for (int i = 0; i < 100; i++) {
                client.publishAsync(Message.of("parallel", ""));
            }
            await().atMost(LIMIT).until(() -> seen.size() == 100);
            assertThat(Collections.max(seen)).isEqualTo(4);
            subscription.close();
        }
    }

    private static ClientBuilder builder() {
        return NexusdClient.builder("127.0.0.1:" + daemon.appPort())
                .timeout(NEVER)
                .closeTimeout(NEVER);
    }

    private static Reason reasonOf(CompletionStage<?> call) {
        Throwable failure = call.handle((result, thrown) -> NexusdClient.unwrapped(thrown))
                .toCompletableFuture()
                .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
        assertThat(failure).isInstanceOf(NexusdException.class);
        return ((NexusdException) failure).reason();
    }
}
