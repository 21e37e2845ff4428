package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.client.SubscriptionEvent.Gap;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The account of the Java client while its connections are cut: every message has one result. */
@ExtendWith(ShowLogs.class)
@LongRun
class ClientFailuresIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int CUTS = 5;

    @Test
    void shouldMissAndRepeatNothingWhenItsConnectionsAreCut() throws InterruptedException {
        // The log holds what is published until the client is connected again, however slow the machine is.
        try (TestDaemon daemon = TestDaemon.onLoopback("cut")
                        .environment("NEXUSD_HISTORY_LINGER_MS", "600000")
                        .start()
                        .awaitReady();
                TcpProxy proxy = new TcpProxy(daemon.appPort());
                NexusdClient direct = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
                NexusdClient subscriber = NexusdClient.connect("127.0.0.1:" + proxy.port())) {
            ReceivedAccount received = new ReceivedAccount();
            received.subscribe(subscriber, Subscribe.to("cut/+"));
            try (PublishAccount published = new PublishAccount(direct, "cut/1")) {
                for (int i = 0; i < CUTS; i++) {
                    published.awaitProgress();
                    proxy.cut();
                }
                published.awaitProgress();
                assertThat(published.finish().failed()).isEmpty();
                int messages = published.confirmed().size();
                await().atMost(LIMIT)
                        .untilAsserted(
                                () -> assertThat(missing(published, received)).isEmpty());
                assertThat(received.numbers()).doesNotHaveDuplicates().hasSize(messages);
                assertThat(received.numbers()).isSorted();
                assertThat(received.events(Gap.class)).isEmpty();
                assertThat(subscriber.statistics().received()).isEqualTo(messages);
            }
        }
    }

    @Test
    void shouldFailWithItsFirstConnectionWhereThisIsWanted() {
        try (TestDaemon daemon = TestDaemon.onLoopback("once").start().awaitReady();
                TcpProxy proxy = new TcpProxy(daemon.appPort());
                NexusdClient client = NexusdClient.builder("127.0.0.1:" + proxy.port())
                        .failFast()
                        .connect()) {
            ReceivedAccount received = new ReceivedAccount();
            received.subscribe(client, Subscribe.to("once"));
            assertThat(client.publish("once", "1").receivers()).isEqualTo(1);
            proxy.cut();
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(received.events(SubscriptionEvent.Ended.class))
                            .singleElement()
                            .satisfies(end -> assertThat(end.failure().reason()).isEqualTo(Reason.UNAVAILABLE)));
            assertThat(received.events(SubscriptionEvent.Interrupted.class)).isEmpty();
            assertThat(client.connection().phase()).isEqualTo(ConnectionState.Phase.CLOSED);
            assertThatThrownBy(() -> client.publish("once", "2")).isInstanceOf(NexusdException.class);
        }
    }

    @Test
    void shouldReportAtOnceThatThereIsNoDaemonWhereThisIsWanted() {
        try (NexusdClient client = NexusdClient.builder("127.0.0.1:" + FreePort.tcp(), "127.0.0.1:" + FreePort.tcp())
                .failFast()
                .connect()) {
            CompletableFuture<Receipt> waiting =
                    client.publishAsync(Message.of("once", "1")).toCompletableFuture();
            assertThatThrownBy(() -> client.connected().toCompletableFuture().join())
                    .hasRootCauseInstanceOf(NexusdException.class)
                    .hasMessageContaining("refused");
            assertThatThrownBy(waiting::join).hasMessageContaining("refused");
        }
    }

    @Test
    void shouldNameExactlyThePublishesWithAnUnknownOutcome() throws InterruptedException {
        try (TestDaemon daemon = TestDaemon.onLoopback("unconfirmed").start().awaitReady();
                TcpProxy proxy = new TcpProxy(daemon.appPort());
                NexusdClient direct = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
                NexusdClient publisher = NexusdClient.connect("127.0.0.1:" + proxy.port())) {
            ReceivedAccount received = new ReceivedAccount();
            received.subscribe(direct, Subscribe.to("unconfirmed"));
            try (PublishAccount published = new PublishAccount(publisher, "unconfirmed")) {
                for (int i = 0; i < CUTS; i++) {
                    published.awaitProgress();
                    proxy.cut();
                }
                published.awaitProgress();
                published.finish();
                await().atMost(LIMIT).until(() -> received.distinct().containsAll(published.confirmed()));
                assertThat(published.failed().values()).allMatch(reason -> reason == Reason.UNCONFIRMED);
                assertThat(received.numbers()).doesNotHaveDuplicates();
                Set<Integer> possible = new HashSet<>(published.confirmed());
                possible.addAll(published.failed().keySet());
                assertThat(possible).containsAll(received.numbers());
                ClientStatistics statistics = publisher.statistics();
                assertThat(statistics.confirmed())
                        .isEqualTo(published.confirmed().size());
                assertThat(statistics.failed()).isEqualTo(published.failed().size());
                assertThat(statistics.pending()).isZero();
            }
        }
    }

    @Test
    void shouldSendUnconfirmedMessagesAgainWhereThisIsAllowed() throws InterruptedException {
        try (TestDaemon daemon = TestDaemon.onLoopback("resent").start().awaitReady();
                TcpProxy proxy = new TcpProxy(daemon.appPort());
                NexusdClient direct = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
                NexusdClient publisher = NexusdClient.builder("127.0.0.1:" + proxy.port())
                        .resendUnconfirmed()
                        .connect()) {
            ReceivedAccount received = new ReceivedAccount();
            received.subscribe(direct, Subscribe.to("resent"));
            try (PublishAccount published = new PublishAccount(publisher, "resent")) {
                for (int i = 0; i < CUTS; i++) {
                    published.awaitProgress();
                    proxy.cut();
                }
                published.awaitProgress();
                assertThat(published.finish().failed()).isEmpty();
                await().atMost(LIMIT).until(() -> received.distinct().equals(published.confirmed()));
            }
        }
    }

    /** The daemon continues the open calls over the old socket, and takes no others. */
    @Test
    void shouldMoveToAnotherConnectionWhenTheDaemonReplacesItsSocket(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(directory.resolve("nexusd.yaml"), "app.bind: 127.0.0.1\n");
        try (TestDaemon daemon = TestDaemon.onLoopback("socket")
                        .arguments("--config", config.toString())
                        .start()
                        .awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            ReceivedAccount received = new ReceivedAccount();
            received.subscribe(client, Subscribe.to("socket").acknowledged());
            client.publish("other", "opens the stream for messages");
            Files.writeString(config, "app.bind: 0.0.0.0\n");
            await().atMost(LIMIT).until(() -> client.statistics().connections() == 2);
            for (int i = 0; i < 3; i++) {
                Message message = Message.of("socket", String.valueOf(i)).awaitDelivery(LIMIT);
                CompletableFuture<Receipt> receipt =
                        client.publishAsync(message).toCompletableFuture();
                assertThat(receipt)
                        .succeedsWithin(LIMIT)
                        .satisfies(given -> assertThat(given.isDelivered()).isTrue());
            }
            assertThat(received.distinct()).containsExactlyInAnyOrder(0, 1, 2);
        }
    }

    @Test
    void shouldSendAgainWhatAGoAwayExcludes() throws Exception {
        try (ServerSocket closing = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestDaemon next = TestDaemon.onLoopback("after-goaway").start().awaitReady();
                NexusdClient client =
                        NexusdClient.connect("127.0.0.1:" + closing.getLocalPort(), "127.0.0.1:" + next.appPort());
                Socket accepted = closing.accept();
                RawHttp2 server = new RawHttp2(accepted)) {
            CompletableFuture<Receipt> receipt =
                    client.publishAsync(Message.of("excluded", "x")).toCompletableFuture();
            accepted.getInputStream().readNBytes(RawHttp2.PREFACE.length);
            server.write(RawHttp2.frame(RawHttp2.SETTINGS, 0, 0, new byte[0]));
            server.read(RawHttp2.DATA);
            // Stream 0 is the last one that was processed, and there is no error.
            server.write(RawHttp2.frame(RawHttp2.GOAWAY, 0, 0, new byte[8]));
            assertThat(receipt).succeedsWithin(LIMIT);
            assertThat(next.metric("nexusd_messages_published_total")).isEqualTo(1);
        }
    }

    private static Set<Integer> missing(PublishAccount published, ReceivedAccount received) {
        Set<Integer> missing = new TreeSet<>(published.confirmed());
        missing.removeAll(received.distinct());
        return missing;
    }
}
