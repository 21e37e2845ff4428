package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Requests at a node that does not know the other nodes yet. */
@ExtendWith(ShowLogs.class)
@LongRun
class RequestsAtStartIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void shouldReachAResponderThatTheNodeLearnsOfLater() {
        int meshPort = FreePort.tcp();
        try (TestDaemon old = TestDaemon.onLoopback("responding")
                        .environment("NEXUSD_MESH_PORT", String.valueOf(meshPort))
                        .start()
                        .awaitReady();
                NexusdClient responder = NexusdClient.builder("127.0.0.1:" + old.appPort())
                        .keepAlive(LIMIT.multipliedBy(2))
                        .connect()) {
            responder.respond(Subscribe.to("price"), request -> request.reply("42"));
            old.freeze();
            try (TestDaemon starting = TestDaemon.onLoopback("requesting")
                            .environment("NEXUSD_PEERS", "127.0.0.1:" + meshPort)
                            .environment("NEXUSD_PEERS_DIAL_TIMEOUT_MS", String.valueOf(LIMIT.toMillis()))
                            .start()
                            .awaitServing();
                    NexusdClient requester = NexusdClient.connect("127.0.0.1:" + starting.appPort())) {
                CompletableFuture<ReceivedMessage> reply = requester
                        .requestAsync(Message.of("price", "apple"), LIMIT)
                        .toCompletableFuture();
                CompletableFuture<Receipt> ofNoRequest =
                        requester.publishAsync(Message.of("weight", "pear")).toCompletableFuture();
                await().during(Duration.ofSeconds(2)).until(() -> !reply.isDone());
                old.thaw();
                assertThat(ofNoRequest.join().receivers() + ofNoRequest.join().waiting())
                        .isZero();
                assertThat(reply.join().text()).isEqualTo("42");
                starting.awaitReady();
                await().untilAsserted(() -> assertThatThrownBy(
                                () -> requester.request(Message.of("weight", "apple"), Duration.ofSeconds(1)))
                        .isInstanceOf(NoRespondersException.class));
            } finally {
                old.thaw();
            }
        }
    }
}
