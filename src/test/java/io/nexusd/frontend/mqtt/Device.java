package io.nexusd.frontend.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.nexusd.testkit.LoopbackMesh;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** HiveMQ's client of version 5, with the messages that it has received. */
final class Device implements AutoCloseable {
    final Mqtt5BlockingClient client;
    /** The reason codes of the DISCONNECT packets of the server. */
    final List<Integer> disconnects = new CopyOnWriteArrayList<>();

    private final BlockingQueue<Mqtt5Publish> received = new LinkedBlockingQueue<>();

    Device(String id, int port) {
        this(id, port, builder -> builder);
    }

    Device(String id, int port, UnaryOperator<Mqtt5ClientBuilder> options) {
        client = options.apply(Mqtt5Client.builder())
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(port)
                .addDisconnectedListener(context -> {
                    if (context.getCause() instanceof Mqtt5DisconnectException ended) {
                        disconnects.add(ended.getMqttMessage().getReasonCode().getCode());
                    }
                })
                .buildBlocking();
        client.toAsync().publishes(MqttGlobalPublishFilter.ALL, received::add);
    }

    Device connect() {
        client.connect();
        return this;
    }

    /** Connects with a lasting session; returns whether it was present. */
    boolean resume() {
        return client.connectWith()
                .cleanStart(false)
                .sessionExpiryInterval(600)
                .send()
                .isSessionPresent();
    }

    Device subscribe(String filter, int qos) {
        client.subscribeWith().topicFilter(filter).qos(MqttQos.fromCode(qos)).send();
        return this;
    }

    void publish(String topic, String payload, int qos) {
        client.publishWith()
                .topic(topic)
                .payload(payload.getBytes(UTF_8))
                .qos(MqttQos.fromCode(qos))
                .send();
    }

    Mqtt5Publish next() {
        await("a message")
                .atMost(LoopbackMesh.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> !received.isEmpty());
        return received.remove();
    }

    /** Waits for this many messages, and removes them. */
    List<String> take(int count) {
        await(count + " messages").atMost(LoopbackMesh.LIMIT).until(() -> received.size() >= count);
        return Stream.generate(received::remove).limit(count).map(Device::text).toList();
    }

    List<String> waiting() {
        return received.stream().map(Device::text).toList();
    }

    static String text(Mqtt5Publish message) {
        return new String(message.getPayloadAsBytes(), UTF_8);
    }

    void awaitDisconnect(Reason reason) {
        await().atMost(LoopbackMesh.LIMIT)
                .untilAsserted(() -> assertThat(disconnects).contains(reason.code));
    }

    @Override
    public void close() {
        if (client.getState().isConnected()) {
            client.disconnect();
        }
    }
}
