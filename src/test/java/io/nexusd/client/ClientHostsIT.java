package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The Java client with sockets, slow links and callbacks that block. */
@ExtendWith(ShowLogs.class)
class ClientHostsIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static TestDaemon daemon;
    private static String address;

    @BeforeAll
    static void start(@TempDir Path directory) {
        address = "unix:" + directory.resolve("n.sock");
        daemon = TestDaemon.onLoopback("hosts")
                .environment("NEXUSD_APP_SOCKET", directory.resolve("n.sock").toString())
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    void shouldLetTheListenerOfTheConnectionPublish() {
        CompletableFuture<NexusdClient> created = new CompletableFuture<>();
        CompletableFuture<Receipt> published = new CompletableFuture<>();
        try (NexusdClient client = NexusdClient.builder(address + ".missing," + address)
                .onConnectionState(state -> {
                    if (state.isConnected()) {
                        published.complete(created.join().publish("online", ""));
                    }
                })
                .connect()) {
            created.complete(client);
            assertThat(published).succeedsWithin(LIMIT);
            assertThat(client.connection().daemon()).isEqualTo(address);
        }
    }

    @Test
    void shouldGoOnWhileStagesOfEveryKindBlock() throws IOException {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        CountDownLatch blocked = new CountDownLatch(5);
        BiConsumer<Object, Throwable> blocks = (result, failure) -> {
            blocked.countDown();
            gate.join();
        };
        CompletableFuture<ReceivedMessage> received = new CompletableFuture<>();
        // Nothing completes before the test accepts the connection, so no callback runs on its thread.
        try (ServerSocket late = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + late.getLocalPort())) {
            client.connected().whenComplete(blocks);
            client.publishAsync(Message.of("blocked", "")).whenComplete(blocks);
            client.publishAsync(Message.of("wild/#", "")).whenComplete(blocks);
            client.requestAsync(Message.of("nobody", ""), LIMIT).whenComplete(blocks);
            client.subscribeAsync(Subscribe.to("going/on").acknowledged(), received::complete)
                    .whenComplete(blocks);
            try (Socket near = late.accept();
                    Socket far = new Socket(InetAddress.getLoopbackAddress(), daemon.appPort())) {
                copy(near, far, 0);
                copy(far, near, 0);
                await().atMost(LIMIT).until(() -> blocked.getCount() == 0);

                assertThat(client.publishAsync(Message.of("going/on", ""))).succeedsWithin(LIMIT);
                assertThat(received).succeedsWithin(LIMIT);
                assertThat(client.closeAsync()).succeedsWithin(LIMIT);
            }
        } finally {
            gate.complete(null);
        }
    }

    @Test
    void shouldDrainParallelHandlersThatPublish() {
        AtomicInteger handled = new AtomicInteger();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        try (NexusdClient client =
                NexusdClient.builder(address).closeTimeout(LIMIT).connect()) {
            client.subscribe(Subscribe.to("parallel").concurrency(4), message -> {
                gate.join();
                client.publish("results", "");
                handled.incrementAndGet();
            });
            for (int i = 0; i < 100; i++) {
                client.publish("parallel", "");
            }
            CompletableFuture<Void> drained = client.drainAsync().toCompletableFuture();
            gate.complete(null);
            assertThat(drained).succeedsWithin(LIMIT);
            assertThat(handled).hasValue(100);
            assertThat(client.statistics().dropped()).isZero();
        }
    }

    @Test
    @LongRun
    void shouldKeepALinkWhoseAnswerToAPingWaitsBehindAMessage() throws IOException {
        CompletableFuture<ReceivedMessage> received = new CompletableFuture<>();
        try (ServerSocket slow = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NexusdClient client = NexusdClient.builder("127.0.0.1:" + slow.getLocalPort())
                        .keepAlive(Duration.ofSeconds(2))
                        .connect();
                Socket near = slow.accept();
                Socket far = new Socket(InetAddress.getLoopbackAddress(), daemon.appPort())) {
            copy(near, far, 0);
            copy(far, near, 100);
            client.subscribe("large", received::complete);
            daemon.client().publish("large", "x".repeat(70_000));

            assertThat(received).succeedsWithin(LIMIT);
            assertThat(client.statistics().connections()).isOne();
        }
    }

    @Test
    void shouldSendAReportOfAHandlerThatThenBlocksTheEventLoop() {
        CompletableFuture<ReceivedMessage> dead = new CompletableFuture<>();
        try (NexusdClient observer = NexusdClient.connect(address);
                NexusdClient direct = NexusdClient.builder(address)
                        .handlerExecutor(Runnable::run)
                        .connect()) {
            observer.subscribe("dead/direct", dead::complete);
            direct.subscribe(givingUpTo("direct"), job -> {
                job.giveUp();
                dead.join();
            });
            observer.publish("direct", "job");
            try {
                assertThat(dead).succeedsWithin(LIMIT);
            } finally {
                dead.cancel(false);
            }
        }
    }

    @Test
    void shouldSendAReportOfAProgramThatEndsWithoutClosing() {
        CompletableFuture<ReceivedMessage> dead = new CompletableFuture<>();
        try (NexusdClient observer = NexusdClient.connect(address)) {
            observer.subscribe("dead/leaving", dead::complete);
            String classPath = System.getProperty("java.class.path");
            try (Program worker = new Program(Program.java("-cp", classPath, Leaving.class.getName(), address))) {
                worker.awaitSuccess();
            }
            assertThat(dead).succeedsWithin(LIMIT);
        }
    }

    /** A worker that gives a job up and exits. */
    static final class Leaving {
        private Leaving() {}

        public static void main(String[] arguments) {
            CompletableFuture<ReceivedMessage> job = new CompletableFuture<>();
            NexusdClient client = NexusdClient.connect(arguments[0]);
            client.subscribe(givingUpTo("leaving").manual(), job::complete);
            client.publish("leaving", "job");
            job.join().giveUp();
            System.exit(0);
        }
    }

    private static Subscribe givingUpTo(String topic) {
        return Subscribe.to(topic).acknowledged().giveUpAfter(1000, "dead/" + topic);
    }

    private static void copy(Socket from, Socket to, int pauseMs) {
        new Thread(() -> {
                    byte[] part = new byte[1000];
                    try (InputStream in = from.getInputStream()) {
                        for (int count = in.read(part); count > 0; count = in.read(part)) {
                            to.getOutputStream().write(part, 0, count);
                            Thread.sleep(pauseMs);
                        }
                    } catch (IOException | InterruptedException e) {
                        // The test has ended.
                    }
                })
                .start();
    }
}
