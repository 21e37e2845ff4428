package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;

/** A durable subscription keeps a failed message until its dead letter has a receiver, or the application discards it. */
@Simulated
class FailedDurablesSimulationTest {
    private static Simulation node() {
        return new Simulation(1, 1).set("data.dir", "data").up();
    }

    private static SubscribeRequest.Builder named(String deadLetterTopic) {
        return GrpcClient.awaiting("t")
                .setDurable("index")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setAckTimeoutMs(0)
                .setDeadLetterTopic(deadLetterTopic);
    }

    private static void giveUp(Simulation sim, GrpcSubscription reader, int delivery, boolean hasTimedOut) {
        sim.node(0)
                .client()
                .acknowledge(AckRequest.newBuilder()
                        .setSubscriptionId(reader.id())
                        .addRejected(reader.awaitMessages(delivery)
                                .messages()
                                .get(delivery - 1)
                                .getDeliveryId())
                        .setGiveUp(true)
                        .setTimedOut(hasTimedOut));
        sim.run(ofSeconds(45));
    }

    private static GrpcSubscription withMessage(Simulation sim, String deadLetterTopic) {
        GrpcSubscription reader = sim.node(0).client().subscribe(named(deadLetterTopic));
        sim.node(0).client().publish("t", "m");
        return reader;
    }

    @Test
    void shouldDeliverAMessageAgainAfterTheDefaultTimeLimit() {
        Simulation sim = node();
        GrpcSubscription reader = withMessage(sim, "");

        giveUp(sim, reader, 1, true);

        assertThat(reader.payloads()).containsExactly("m", "m");
    }

    @Test
    void shouldDiscardAMessageThatTheApplicationGivesUp() {
        Simulation sim = node();
        GrpcSubscription reader = withMessage(sim, "");

        giveUp(sim, reader, 1, false);

        assertThat(reader.payloads()).containsExactly("m");
        sim.node(0).awaitBalance();
    }

    @Test
    void shouldKeepAMessageUntilItsDeadLetterHasAReceiver() {
        Simulation sim = node();
        GrpcSubscription reader = withMessage(sim, "dead");
        giveUp(sim, reader, 1, false);
        assertThat(reader.payloads()).containsExactly("m", "m");

        GrpcSubscription letters = sim.node(0).client().subscribe(GrpcClient.awaiting("dead"));
        giveUp(sim, reader, 2, false);

        assertThat(letters.payloads()).containsExactly("m");
        assertThat(reader.payloads()).containsExactly("m", "m");
        sim.node(0).awaitBalance();
    }

    @Test
    void shouldKeepAMessageWithoutADeadLetterThroughAPowerLoss() {
        Simulation sim = node();
        GrpcSubscription reader = withMessage(sim, "dead");
        giveUp(sim, reader, 1, false);

        sim.node(0).vanish();

        assertThat(sim.up()
                        .node(0)
                        .client()
                        .subscribe(named("dead"))
                        .awaitMessages(1)
                        .payloads())
                .containsExactly("m");
    }
}
