package io.nexusd.bridge;

import static io.nexusd.bridge.BridgeFixture.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * The bridge of the last release writes records, a table and a position, and the current one continues in a mesh that has none of it.
 * The engine needs the topic or subject {@code upgrade.log} and the table {@code upgrade-state}.
 */
final class BridgeUpgrade {
    private static final Map<String, String> HEADERS = Map.of("city", "Z\u00fcrich", "tag#2", "a b", "unit", "%41");

    private BridgeUpgrade() {}

    /**
     * Runs both bridges.
     *
     * @param position asks the engine how many records the route {@code upgrade} has passed
     */
    static void assertNothingIsLostOrRepeated(
            Path directory, BridgeFixture current, String engines, String engine, Callable<Long> position) {
        String in =
                "upgrade: {direction: source, engine: %s, start: latest, topics: [{from: upgrade.log, to: upgrade/in}]}"
                        .formatted(engine);
        String state = "kept: {direction: retained, engine: %s, topics: [{from: 'upgrade/state/#', to: upgrade-state}]}"
                .formatted(engine);
        String out = "out: {engine: %s, topics: [{from: upgrade/out, to: upgrade.log}]}".formatted(engine);
        Path jar = Baseline.file("nexusd-bridge.jar");
        try (TestDaemon daemon = TestBridge.startDaemon();
                NexusdClient client = NexusdClient.connect(daemon.address() + ":" + daemon.appPort())) {
            TestBridge released = new TestBridge(directory, "released", daemon, "before").jar(jar);
            String both = engines + "\nroutes." + state + "\nroutes." + out + "\n";
            try (TestDaemon process =
                    released.configure(both + "routes." + in).start().awaitReady()) {
                numbers(0, 5).forEach(number -> client.publish(message("upgrade/out", number)));
                current.eventually(() -> assertThat(process.metric("nexusd_bridge_skipped_total", "route=\"upgrade\""))
                        .as("records that have come back to their cluster")
                        .isEqualTo(5));
                // A route that ends gives up on its position if the engine is slow.
                current.eventually(() ->
                        assertThat(position.call()).as("the stored position").isEqualTo(5));
                released.configure(both);
                current.eventually(() ->
                        assertThat(process.logLines()).anyMatch(line -> line.contains("route closed route=upgrade")));
                numbers(5, 10).forEach(number -> client.publish(message("upgrade/out", number)));
                client.publish(message("upgrade/state/caf\u00e9.1", "open").retained());
                current.eventually(() -> assertThat(process.metric("nexusd_bridge_confirmed_total", "route=\"out\"")
                                + process.metric("nexusd_bridge_confirmed_total", "route=\"kept\""))
                        .isEqualTo(11));
            }
        }
        List<ReceivedMessage> records = current.messages("upgrade/in");
        List<ReceivedMessage> retained = current.messages("upgrade/state/caf\u00e9.1");

        current.run(in, state);

        current.eventually(() -> {
            assertThat(records).extracting(ReceivedMessage::text).isEqualTo(numbers(5, 10));
            assertThat(retained).extracting(ReceivedMessage::text).containsExactly("open");
        });
        assertThat(List.of(records.get(0), retained.get(0))).allSatisfy(message -> {
            assertThat(message.headers()).containsAllEntriesOf(HEADERS);
            assertThat(message.contentType()).isEqualTo("text/plain");
            assertThat(message.correlationId()).isEqualTo("c1");
        });
        assertThat(current.metric("gaps_total", "upgrade")).isZero();
    }

    private static Message message(String topic, String text) {
        return Message.of(topic, text)
                .contentType("text/plain")
                .correlationId("c1")
                .headers(HEADERS);
    }
}
