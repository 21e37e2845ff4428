package io.nexusd.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.QuickJvm;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/** A daemon, an application and a bridge whose routes change while it runs. */
final class BridgeFixture implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("nexusd.patience", 180));

    final TestDaemon daemon = TestBridge.startDaemon();
    final NexusdClient client = NexusdClient.connect(daemon.address() + ":" + daemon.appPort());
    private final TestBridge bridge;
    private final String engines;
    private TestDaemon process;

    BridgeFixture(Path directory, String engines) {
        this.engines = engines + "\nbridge.drain-timeout-ms: 1000\n";
        bridge = new TestBridge(directory, "one", daemon, "default")
                .javaOptions(QuickJvm.options("-Xmx256m").toArray(String[]::new));
        process = bridge.configure(this.engines).start().awaitReady();
    }

    /** Replaces the routes, each given as {@code NAME: SETTINGS}, and waits until the metrics are those of the new ones. */
    void configure(String... next) {
        String routes = Stream.of(next).map(route -> "routes." + route + "\n").collect(Collectors.joining());
        bridge.configure(engines + routes);
        List<String> names = Stream.of(next)
                .map(route -> route.substring(0, route.indexOf(':')))
                .toList();
        eventually(() -> assertThat(Pattern.compile("route=\"([^\"]+)\"")
                        .matcher(process.body("/metrics"))
                        .results()
                        .map(found -> found.group(1))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(names));
    }

    /** As {@link #configure}, and waits until they run. */
    void run(String... next) {
        configure(next);
        awaitReadiness("\"ready\":true");
    }

    void awaitReadiness(String text) {
        eventually(() -> assertThat(process.body("/readyz")).contains(text));
    }

    void crash() {
        process.kill();
        process = bridge.start();
    }

    TestDaemon process() {
        return process;
    }

    long metric(String name, String route) {
        return (long) process.metric("nexusd_bridge_" + name, "route=\"" + route + "\"");
    }

    long dropped(String route, String reason) {
        return TestBridge.ledger(process, route).getJsonObject("dropped").getLong(reason, 0L);
    }

    void awaitConfirmed(String route, int count) {
        eventually(() -> assertThat(metric("confirmed_total", route)).isEqualTo(count));
    }

    List<String> texts(String filter) {
        List<String> received = new CopyOnWriteArrayList<>();
        client.subscribe(filter, message -> received.add(message.text()));
        return received;
    }

    List<ReceivedMessage> messages(String filter) {
        List<ReceivedMessage> received = new CopyOnWriteArrayList<>();
        client.subscribe(Subscribe.to(filter).withRetained(), received::add);
        return received;
    }

    void eventually(ThrowingRunnable assertion) {
        try {
            await().atMost(PATIENCE).ignoreExceptions().untilAsserted(assertion);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(e.getMessage() + " " + process.log() + " " + process.body("/varz"), e);
        }
    }

    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    @Override
    public void close() {
        process.close();
        client.close();
        daemon.close();
    }
}
