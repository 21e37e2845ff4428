package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.lifecycle.MqttDisconnectSource;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.OwnThread;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Sessions while their nodes are restarted and killed. The clients know one address, that of a load balancer. */
@LongRun
@Tag("load")
@ExtendWith(ShowLogs.class)
class MqttRolloutIT {
    private final MqttMesh mesh = new MqttMesh("mqtt-rollout", node -> node);

    @AfterEach
    void stop() {
        mesh.close();
    }

    @Test
    void shouldLoseNoMessageInARolloutAndNoSessionInSilence() {
        AtomicInteger turn = new AtomicInteger();
        AtomicBoolean isRolling = new AtomicBoolean(true);
        try (TcpProxy balancer = new TcpProxy(() -> mesh.port(turn.getAndIncrement() % 3));
                Device once = reconnecting("exactly-once", balancer);
                Device atLeastOnce = reconnecting("at-least-once", balancer);
                Device publisher = reconnecting("publisher", balancer);
                Device sleeper = new Device("sleeper", mesh.port(0))) {
            List.of(once, atLeastOnce, publisher, sleeper).forEach(Device::resume);
            once.subscribe("numbers", 2);
            atLeastOnce.subscribe("numbers", 1);
            sleeper.subscribe("numbers", 1).close();
            CompletableFuture<List<String>> published = CompletableFuture.supplyAsync(
                    () -> {
                        List<String> numbers = new ArrayList<>();
                        while (isRolling.get()) {
                            numbers.add(String.valueOf(numbers.size()));
                            publisher.publish("numbers", numbers.get(numbers.size() - 1), 2);
                            LockSupport.parkNanos(10_000_000);
                        }
                        return numbers;
                    },
                    OwnThread::start);
            for (int node = 0; node < 3; node++) {
                int before = once.waiting().size();
                await().atMost(LoopbackMesh.LIMIT).until(() -> once.waiting().size() > before + 20);
                mesh.nodes.stop(node);
                mesh.nodes.restart();
            }
            isRolling.set(false);
            assertThat(published).succeedsWithin(LoopbackMesh.LIMIT);
            List<String> numbers = published.join();

            assertThat(once.take(numbers.size())).isEqualTo(numbers);
            await().atMost(LoopbackMesh.LIMIT)
                    .untilAsserted(() -> assertThat(
                                    atLeastOnce.waiting().stream().distinct().toList())
                            .isEqualTo(numbers));
            try (Device awake = new Device("sleeper", mesh.port(2))) {
                assertThat(awake.resume()).isTrue();
                assertThat(awake.take(numbers.size())).isEqualTo(numbers);
            }
            mesh.assertSound();
        }
        mesh.nodes.node(2).kill();
        try (Device orphan = new Device("sleeper", mesh.port(0))) {
            assertThat(orphan.resume()).isFalse();
        }
    }

    /** It does not subscribe again, so that only its session can bring the messages. */
    private static Device reconnecting(String id, TcpProxy balancer) {
        return new Device(
                id,
                balancer.port(),
                builder -> builder.addDisconnectedListener(context -> context.getReconnector()
                        .reconnect(context.getSource() != MqttDisconnectSource.USER)
                        .resubscribeIfSessionExpired(false)
                        .delay(50, TimeUnit.MILLISECONDS)));
    }
}
