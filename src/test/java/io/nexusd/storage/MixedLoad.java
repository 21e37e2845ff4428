package io.nexusd.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** Publishes jobs, retained messages, and messages for an MQTT session and a name, and compares what was confirmed with what arrives. */
final class MixedLoad {
    static final List<String> KINDS = List.of("job", "retained", "session", "name");

    private static final int UNCONFIRMED = 64;

    private final Map<String, Set<String>> confirmed = new ConcurrentHashMap<>();
    private final Map<String, Set<String>> received = new ConcurrentHashMap<>();
    private final List<NexusdClient> clients = new ArrayList<>();
    private final int mqttPort;

    private Mqtt5BlockingClient device;
    private int next;

    MixedLoad(int mqttPort) {
        this.mqttPort = mqttPort;
        for (String kind : KINDS) {
            confirmed.put(kind, ConcurrentHashMap.newKeySet());
            received.put(kind, ConcurrentHashMap.newKeySet());
        }
    }

    /** Connects the receiver of one kind. */
    void receive(String kind, TestDaemon daemon) {
        Set<String> texts = received.get(kind);
        Subscribe all = Subscribe.to(kind + "/#");
        switch (kind) {
            case "job" -> connect(daemon).subscribe(all.group("workers").acknowledged(), job -> texts.add(job.text()));
            case "name" -> connect(daemon).subscribe(all.durable("billing"), message -> texts.add(message.text()));
            case "retained" -> connect(daemon).subscribe(all.withRetained(), message -> texts.add(message.text()));
            default -> connectDevice(texts);
        }
    }

    private void connectDevice(Set<String> texts) {
        device = Mqtt5Client.builder()
                .identifier("meter")
                .serverHost("127.0.0.1")
                .serverPort(mqttPort)
                .buildBlocking();
        device.toAsync()
                .publishes(
                        MqttGlobalPublishFilter.ALL,
                        message -> {
                            texts.add(new String(message.getPayloadAsBytes(), UTF_8));
                            message.acknowledge();
                        },
                        true);
        if (!device.connectWith().cleanStart(false).noSessionExpiry().send().isSessionPresent()) {
            device.subscribeWith()
                    .topicFilter("session/#")
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
        }
    }

    private NexusdClient connect(TestDaemon daemon) {
        NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort());
        clients.add(client);
        return client;
    }

    /** Publishes all kinds in turn, and returns after this many confirmations, while further publishes are on their way. */
    void publish(TestDaemon daemon, int confirmations) throws InterruptedException {
        NexusdClient client = connect(daemon);
        Semaphore room = new Semaphore(UNCONFIRMED);
        AtomicInteger answered = new AtomicInteger();
        while (answered.get() < confirmations) {
            room.acquire();
            String kind = KINDS.get(next % KINDS.size());
            String text = String.valueOf(next++);
            Message message = Message.of(kind + "/" + text, text);
            client.publishAsync(kind.equals("retained") ? message.retained() : message)
                    .whenComplete((receipt, failure) -> {
                        if (failure == null) {
                            confirmed.get(kind).add(text);
                        }
                        answered.incrementAndGet();
                        room.release();
                    });
        }
    }

    /** Closes all clients. */
    void disconnect() {
        clients.forEach(NexusdClient::close);
        clients.clear();
        if (device != null) {
            device.toAsync().disconnect().handle((done, connectionLost) -> null).join();
            device = null;
        }
    }

    /** Connects all receivers, and waits until they have all that was confirmed. Returns its number. */
    int awaitAll(TestDaemon daemon) {
        received.get("retained").clear();
        KINDS.forEach(kind -> receive(kind, daemon));
        for (String kind : KINDS) {
            assertThat(confirmed.get(kind)).isNotEmpty();
            await().atMost(LoopbackMesh.LIMIT)
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() -> assertThat(confirmed.get(kind).stream()
                                    .filter(text -> !received.get(kind).contains(text)))
                            .as("confirmed and missing: %s", kind)
                            .isEmpty());
        }
        return confirmed.values().stream().mapToInt(Set::size).sum();
    }

    Set<String> received(String kind) {
        return received.get(kind);
    }
}
