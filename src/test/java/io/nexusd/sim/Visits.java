package io.nexusd.sim;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.nexusd.proto.sidecar.SubscribeRequest;
import java.util.ArrayList;
import java.util.List;

/** A durable subscription and an MQTT session on {@code t/#}, whose clients come and go, and what they have processed. */
final class Visits {
    final List<String> ofName = new ArrayList<>();
    final List<String> ofDevice = new ArrayList<>();

    private final Simulation sim;
    private GrpcClient client;
    private GrpcSubscription stream;
    private MqttDevice device;

    Visits(Simulation sim) {
        this.sim = sim;
    }

    static Simulation mesh(long seed, int size) {
        return new Simulation(seed, size).set("data.dir", "data").set("mqtt.port", 1883);
    }

    static SubscribeRequest.Builder named(String name, String filter) {
        return GrpcClient.awaiting(filter).setDurable(name).setAcceptPositions(true);
    }

    /** Connects both clients, and tries again while the node waits for its former members. */
    Visits come(int node) {
        client = sim.grpc(sim.node(node));
        sim.await("the name", ofMinutes(2), () -> {
            stream = client.trySubscribe(named("billing", "t/#"));
            sim.await("an answer", () -> !stream.events().isEmpty() || stream.status() != null);
            return stream.status() == null;
        });
        sim.await("the session", ofMinutes(2), () -> {
            device = sim.mqtt(node);
            return device.connect(MqttDevice.session("d", ofDays(365))).connectReturnCode()
                    == MqttConnectReturnCode.CONNECTION_ACCEPTED;
        });
        device.subscribe("t/#");
        return this;
    }

    /** Takes what arrives within some seconds, and disconnects. */
    Visits leave() {
        sim.run(ofSeconds(6));
        end();
        sim.run(ofMillis(200));
        return this;
    }

    /** Ends the processes of the clients, if they run. */
    void end() {
        if (client != null) {
            ofName.addAll(stream.payloads());
            ofDevice.addAll(device.texts());
            client.kill();
            device.kill();
            client = null;
        }
    }

    GrpcSubscription stream() {
        return stream;
    }
}
