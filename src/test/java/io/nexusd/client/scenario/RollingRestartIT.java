package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.testkit.ShowLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The main promise with real daemons and default settings, in each build. {@link LosslessDeliveryIT} adds kills and the other clients. */
@ExtendWith(ShowLogs.class)
class RollingRestartIT {
    private static final long PAUSE_NS = 20_000_000;

    private final List<String> received = new CopyOnWriteArrayList<>();
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final List<SubscriptionEvent> events = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isRolling = new AtomicBoolean(true);

    @Test
    void shouldLoseNoMessageAndNoJob() {
        try (RestartableMesh mesh = new RestartableMesh("rolling")) {
            mesh.complete();
            try (NexusdClient receiver = NexusdClient.connect(mesh.at(0, 1, 2));
                    NexusdClient publisher = NexusdClient.connect(mesh.at(1, 2, 0))) {
                Subscribe numbers = Subscribe.to("numbers").awaitInterest(Duration.ofMinutes(1));
                receiver.subscribe(numbers.onEvent(events::add), message -> received.add(message.text()));
                receiver.subscribe(numbers.group("workers").acknowledged(), job -> done.add(job.text()));
                CompletableFuture<List<String>> publishing = CompletableFuture.supplyAsync(
                        () -> publish(publisher), task -> new Thread(task, "publisher").start());

                roll(mesh);

                List<String> confirmed = publishing.join();
                await().untilAsserted(() -> assertThat(List.copyOf(received)).isEqualTo(confirmed));
                await().untilAsserted(() -> assertThat(Set.copyOf(done)).isEqualTo(Set.copyOf(confirmed)));
                assertThat(events)
                        .isNotEmpty()
                        .allMatch(event -> event instanceof SubscriptionEvent.Interrupted
                                || event instanceof SubscriptionEvent.Resumed);
            }
        }
    }

    private void roll(RestartableMesh mesh) {
        try {
            for (int node = 0; node < 3; node++) {
                int before = received.size();
                await().until(() -> received.size() > before + 10);
                mesh.stop(node);
                mesh.restart();
            }
        } finally {
            isRolling.set(false);
        }
    }

    private List<String> publish(NexusdClient publisher) {
        List<String> confirmed = new ArrayList<>();
        while (isRolling.get()) {
            String number = String.valueOf(confirmed.size());
            publisher.publish("numbers", number);
            confirmed.add(number);
            LockSupport.parkNanos(PAUSE_NS);
        }
        return confirmed;
    }
}
