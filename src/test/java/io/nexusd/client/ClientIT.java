package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.client.ReceivedMessage.Kind;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The Java client at one daemon. */
@ExtendWith(ShowLogs.class)
class ClientIT {
    private static TestDaemon daemon;
    private final List<String> received = Collections.synchronizedList(new ArrayList<>());
    private NexusdClient client;

    @BeforeAll
    static void startDaemon() {
        daemon = TestDaemon.onLoopback("client").start().awaitReady();
    }

    @AfterAll
    static void stopDaemon() {
        daemon.close();
    }

    @BeforeEach
    void connect() {
        client = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldDeliverWhatItPublishes() {
        Subscription subscription = client.subscribe("basic/#", message -> received.add(message.text()));
        assertThat(subscription.id()).startsWith("sub-");
        Receipt receipt = client.publish("basic/1", "hello");
        assertThat(receipt.receivers()).isEqualTo(1);
        assertThat(receipt.messageId()).isNotEmpty();
        await().untilAsserted(() -> assertThat(received).containsExactly("hello"));
        subscription.close();
        await().untilAsserted(() ->
                assertThat(client.publish("basic/1", "late").receivers()).isZero());
        assertThat(received).containsExactly("hello");
    }

    @Test
    void shouldKeepTheOrderOfManyMessages() {
        int messages = 100_000;
        client.subscribe("many/1", message -> received.add(message.text()));
        CompletableFuture<?>[] receipts = new CompletableFuture<?>[messages];
        for (int i = 0; i < messages; i++) {
            receipts[i] =
                    client.publishAsync(Message.of("many/1", String.valueOf(i))).toCompletableFuture();
        }
        CompletableFuture.allOf(receipts).join();
        await().atMost(Duration.ofSeconds(60)).until(() -> received.size() == messages);
        for (int i = 0; i < messages; i++) {
            assertThat(received.get(i)).isEqualTo(String.valueOf(i));
        }
        assertThat(client.statistics().pending()).isZero();
        assertThat(client.statistics().confirmed()).isEqualTo(messages);
    }

    @Test
    void shouldKeepTheOrderOfLargeMessages() {
        List<Integer> sizes = Collections.synchronizedList(new ArrayList<>());
        client.subscribe("large/1", message -> sizes.add(message.payload().length));
        List<Integer> expected = List.of(10, 3_000_000, 20, 900_000, 30, 100_000, 3_500_000, 3_500_000, 40);
        expected.forEach(size -> client.publishAsync(Message.of("large/1", new byte[size])));
        await().untilAsserted(() -> assertThat(sizes).isEqualTo(expected));
    }

    @Test
    void shouldReportTheReasonOfARefusal() {
        assertThatThrownBy(() -> client.publish("a//b", "x"))
                .isInstanceOfSatisfying(
                        NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.REJECTED))
                .hasMessageContaining("empty level");
        assertThatThrownBy(() -> client.publish(Message.of("big", new byte[5_000_000])))
                .isInstanceOfSatisfying(
                        NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.REJECTED));
        assertThatThrownBy(() -> client.subscribe("a/#/b", message -> {}))
                .isInstanceOfSatisfying(
                        NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.REJECTED));
        assertThat(client.publish("fine", "x").messageId()).isNotEmpty();
    }

    @Test
    void shouldDeliverRetainedMessagesFirst() {
        client.publish(Message.of("state/1", "on").retained());
        List<Kind> kinds = Collections.synchronizedList(new ArrayList<>());
        client.subscribe(Subscribe.to("state/#").withRetained(), message -> kinds.add(message.kind()));
        await().until(() -> kinds.size() == 1);
        client.publish("state/1", "off");
        await().untilAsserted(() -> assertThat(kinds).containsExactly(Kind.RETAINED, Kind.LIVE));
        client.publish(Message.clearing("state/1"));
    }

    @Test
    void shouldShareMessagesInAGroup() {
        AtomicInteger first = new AtomicInteger();
        AtomicInteger second = new AtomicInteger();
        Subscribe group = Subscribe.to("jobs/#").group("workers");
        client.subscribe(group, message -> first.incrementAndGet());
        client.subscribe(group, message -> second.incrementAndGet());
        for (int i = 0; i < 100; i++) {
            client.publish("jobs/" + i, "");
        }
        await().until(() -> first.get() + second.get() == 100);
        assertThat(first.get()).isBetween(1, 99);
    }

    @Test
    void shouldContinueAfterAnExceptionOfAHandler() {
        client.subscribe("failing", message -> {
            received.add(message.text());
            throw new IllegalStateException("a failure of the application");
        });
        client.publish("failing", "1");
        client.publish("failing", "2");
        await().untilAsserted(() -> assertThat(received).containsExactly("1", "2"));
    }

    @Test
    void shouldSlowASlowHandlerAlone() throws InterruptedException {
        CountDownLatch release = new CountDownLatch(1);
        AtomicInteger slow = new AtomicInteger();
        AtomicInteger fast = new AtomicInteger();
        client.subscribe("speed", message -> {
            release.await();
            slow.incrementAndGet();
        });
        client.subscribe("speed", message -> fast.incrementAndGet());
        byte[] payload = new byte[1000];
        int messages = 5_000;
        for (int i = 0; i < messages; i++) {
            client.publishAsync(Message.of("speed", payload));
        }
        await().atMost(Duration.ofSeconds(60)).until(() -> fast.get() == messages);
        assertThat(slow).hasValue(0);
        release.countDown();
        await().atMost(Duration.ofSeconds(60)).until(() -> slow.get() == messages);
    }

    @Test
    void shouldHoldFewMessagesWhileAHandlerStalls() throws InterruptedException {
        CountDownLatch release = new CountDownLatch(1);
        int messages = 30_000;
        byte[] payload = new byte[1000];
        try (NexusdClient stalled = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            stalled.subscribe("stalled", message -> release.await());
            CompletableFuture<?>[] receipts = new CompletableFuture<?>[messages];
            for (int i = 0; i < messages; i++) {
                receipts[i] =
                        client.publishAsync(Message.of("stalled", payload)).toCompletableFuture();
            }
            CompletableFuture.allOf(receipts).join();
            // One MiB in the queue of the handler. What is in the window of the stream is not decoded.
            assertThat(stalled.statistics().received()).isLessThan(5_000);
            release.countDown();
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                ClientStatistics statistics = stalled.statistics();
                assertThat(statistics.received() + statistics.dropped()).isEqualTo(messages);
            });
        }
    }

    @Test
    void shouldLetAStagePublishAndWait() {
        assertThat(client.publishAsync(Message.of("loop", "1"))
                        .thenApply(first -> client.publish("loop", "2"))
                        .thenApply(second -> client.publishAsync(Message.of("loop", "3"))
                                .toCompletableFuture()
                                .join()))
                .succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void shouldServeRequests() {
        client.respond(Subscribe.to("price/get").group("pricing"), request -> {
            if (request.text().isEmpty()) {
                throw new IllegalArgumentException("no product");
            }
            return request.reply("price of " + request.text());
        });
        Duration limit = Duration.ofSeconds(60);
        assertThat(client.request(Message.of("price/get", "apple"), limit).text())
                .isEqualTo("price of apple");
        assertThatThrownBy(() -> client.request(Message.of("price/get", ""), limit))
                .hasMessageContaining("no product");
        assertThatThrownBy(() -> client.request(Message.of("price/unknown", "x"), limit))
                .isInstanceOf(NoRespondersException.class);
        client.subscribe("price/silent", message -> {});
        assertThatThrownBy(() -> client.request(Message.of("price/silent", "x"), Duration.ofMillis(100)))
                .isInstanceOfSatisfying(
                        NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.NO_REPLY));
    }

    /** Access rules can then keep other applications from reading the replies. */
    @Test
    void shouldGetRepliesBelowTheTopicOfItsOwn() {
        client.respond(Subscribe.to("address/get"), request -> request.reply(request.header(ReceivedMessage.REPLY_TO)));
        try (NexusdClient other = NexusdClient.builder("127.0.0.1:" + daemon.appPort())
                .replyTopic("replies/gw-1")
                .connect()) {
            assertThat(other.request(Message.of("address/get", ""), Duration.ofSeconds(60))
                            .text())
                    .startsWith("replies/gw-1/");
        }
    }

    @Test
    void shouldTakeWhatAFlowSubscriberRequests() {
        List<Flow.Subscription> subscription = Collections.synchronizedList(new ArrayList<>());
        CompletableFuture<Void> completed = new CompletableFuture<>();
        client.messages(Subscribe.to("flow/#")).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription given) {
                subscription.add(given);
                given.request(2);
            }

            @Override
            public void onNext(ReceivedMessage message) {
                received.add(message.text());
            }

            @Override
            public void onError(Throwable failure) {
                completed.completeExceptionally(failure);
            }

            @Override
            public void onComplete() {
                completed.complete(null);
            }
        });
        await().until(() -> client.publish("flow/0", "0").receivers() == 1);
        try (SubmissionPublisher<Message> source = new SubmissionPublisher<>()) {
            CompletableFuture<Long> published = client.publishAll(source).toCompletableFuture();
            for (int i = 1; i < 10; i++) {
                source.submit(Message.of("flow/" + i, String.valueOf(i)));
            }
            source.close();
            assertThat(published.join()).isEqualTo(9);
        }
        await().untilAsserted(() -> assertThat(received).containsExactly("0", "1"));
        subscription.get(0).request(8);
        await().until(() -> received.size() == 10);
        client.close();
        completed.join();
    }

    record Order(int id, String product) {}

    @Test
    void shouldConvertObjects() {
        TypedTopic<Order> orders = client.topic("typed/orders", Codec.json(Order.class));
        List<Order> decoded = Collections.synchronizedList(new ArrayList<>());
        orders.subscribe((order, message) -> {
            assertThat(message.contentType()).isEqualTo("application/json");
            decoded.add(order);
        });
        orders.publish(new Order(7, "apple"));
        await().untilAsserted(() -> assertThat(decoded).containsExactly(new Order(7, "apple")));
    }

    @Test
    void shouldNameTheAddressThatCannotBeReached() {
        int nobody = FreePort.tcp();
        try (NexusdClient lonely = NexusdClient.builder("127.0.0.1:" + nobody)
                .timeout(Duration.ofMillis(300))
                .connect()) {
            assertThatThrownBy(() -> lonely.publish("a", "b"))
                    .isInstanceOfSatisfying(
                            NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.UNAVAILABLE))
                    .hasMessageContaining("127.0.0.1:" + nobody);
            assertThatThrownBy(() -> lonely.subscribe("a", message -> {}))
                    .isInstanceOfSatisfying(
                            NexusdException.class, e -> assertThat(e.reason()).isEqualTo(Reason.UNAVAILABLE));
        }
    }

    @Test
    void shouldSendEverythingBeforeItCloses() {
        client.subscribe("closing", message -> received.add(message.text()));
        NexusdClient publisher = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
        for (int i = 0; i < 1000; i++) {
            publisher.publishAsync(Message.of("closing", String.valueOf(i)));
        }
        publisher.close();
        assertThat(publisher.statistics().confirmed()).isEqualTo(1000);
        assertThatThrownBy(() -> publisher.publish("closing", "late")).hasMessageContaining("closed");
        await().until(() -> received.size() == 1000);
    }

    @Test
    void shouldLeaveNoThreadBehind() {
        client.publish("threads", "the client of the test has all its threads");
        List<Thread> before = threads();
        NexusdClient other = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
        other.subscribe("threads", message -> {});
        other.publish("threads", "x");
        assertThat(threads()).hasSizeGreaterThan(before.size());
        other.close();
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(threads()).isSubsetOf(before));
    }

    private static List<Thread> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("(vert\\.x|nexusd).*"))
                .toList();
    }
}
