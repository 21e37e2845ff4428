package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a server confirms while its peers are down reaches the groups and stored sessions that only they know. */
@Simulated
@LongRun
class EarlyPublishesSimulationTest {
    private static Simulation servers() {
        return new Simulation(1, 2).set("data.dir", "data");
    }

    private static SubscribeRequest.Builder worker() {
        return GrpcClient.awaiting("t")
                .setGroup("w")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setAckTimeoutMs(0);
    }

    private static SubscribeRequest.Builder durable() {
        return GrpcClient.awaiting("t").setDurable("index");
    }

    /** Starts node 1 after node 0, which alone knows a receiver, has ended. */
    private static Simulation afterPeerWith(SubscribeRequest.Builder receiver) {
        Simulation sim = servers().up(0);
        sim.node(0).client().subscribe(receiver);
        sim.run(ofSeconds(2));
        sim.node(0).kill();
        return sim.up(1);
    }

    private static void restart(Simulation sim, String end) {
        switch (end) {
            case "power loss" -> sim.node(1).vanish();
            case "stop" -> sim.node(1).stop();
            default -> {
                return;
            }
        }
        sim.up(1);
    }

    @ParameterizedTest(name = "{0}, {1}, watched: {2}")
    @CsvSource({
        "group, none, false",
        "group, power loss, false",
        "group, power loss, true",
        "group, stop, false",
        "durable, none, false",
        "durable, power loss, false",
        "durable, power loss, true",
        "durable, stop, false"
    })
    void shouldReachTheReceiversOfAPeerThatWasDown(String kind, String end, boolean isWatched) {
        SubscribeRequest.Builder receiver = kind.equals("group") ? worker() : durable();
        Simulation sim = afterPeerWith(receiver);
        if (isWatched) {
            sim.node(1).client().subscribe(GrpcClient.awaiting("#"));
        }
        sim.node(1).client().publishNumbers("t", 0, 5);
        restart(sim, end);
        sim.run(ofMinutes(10));

        sim.up(0).run(ofSeconds(30));
        GrpcSubscription returned = sim.node(0).client().subscribe(receiver);
        sim.run(ofSeconds(30));

        assertThat(returned.payloads()).containsExactlyElementsOf(numbers(0, 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "power loss"})
    void shouldMakeOneJobOfEachMessageAlthoughALocalWorkerHasBegunTheGroup(String end) {
        Simulation sim = afterPeerWith(worker());
        sim.node(1).client().publishNumbers("t", 0, 3);
        GrpcClient local = sim.grpc(sim.node(1));
        local.subscribe(worker());
        sim.node(1).client().publishNumbers("t", 3, 5);
        local.kill();
        restart(sim, end);

        sim.up(0).run(ofSeconds(90));
        GrpcSubscription returned = sim.node(0).client().subscribe(worker());
        sim.run(ofSeconds(30));

        assertThat(returned.payloads()).containsExactlyInAnyOrderElementsOf(numbers(0, 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"power loss", "stop"})
    void shouldNotRepeatTheFinishedJobsOfADeclaredGroupAfterARestart(String end) {
        Simulation sim = servers().set("jobs.groups", "w/t");
        sim.up(0).isolate(1);
        startAlone(sim);
        GrpcSubscription first = sim.node(1).client().subscribe(worker());
        sim.node(1).client().publishNumbers("t", 0, 5);
        long lastId = first.awaitMessages(5).messages().getLast().getDeliveryId();
        sim.node(1)
                .client()
                .acknowledge(
                        AckRequest.newBuilder().setSubscriptionId(first.id()).setUpTo(lastId));
        sim.run(ofSeconds(2));
        if (end.equals("stop")) {
            sim.node(1).stop();
        } else {
            sim.node(1).vanish();
        }
        startAlone(sim);

        sim.heal();
        sim.run(ofSeconds(90));
        GrpcSubscription second = sim.node(0).client().subscribe(worker());
        sim.run(ofSeconds(30));

        assertThat(second.payloads()).isEmpty();
    }

    private static void startAlone(Simulation sim) {
        SimNode node = sim.node(1).start();
        sim.await("a ready node", () -> node.isStarted() && node.isReady());
    }

    @Test
    void shouldRepeatNothingInANewMesh() {
        Simulation sim = servers().up(1);
        sim.node(1).client().publishNumbers("t", 0, 3);
        GrpcSubscription first = sim.node(1).client().subscribe(durable());
        sim.node(1).client().publishNumbers("t", 3, 5);
        assertThat(first.awaitMessages(2).payloads()).containsExactly("3", "4");
        sim.run(ofSeconds(2));
        restart(sim, "stop");
        GrpcSubscription second = sim.node(1).client().subscribe(durable());
        GrpcSubscription worker = sim.node(1).client().subscribe(worker());

        sim.up(0).run(ofSeconds(30));

        assertThat(second.payloads()).isEmpty();
        assertThat(worker.payloads()).isEmpty();
    }

    @Test
    void shouldRepeatAMessageOnlyForTheStoredSessionsThatLackIt() {
        Simulation sim = afterPeerWith(durable());
        SubscribeRequest.Builder moving = durable().setDurable("moving");
        GrpcSubscription before = sim.node(1).client().subscribe(moving);
        sim.node(1).client().publishNumbers("t", 0, 5);
        before.awaitMessages(5);
        sim.run(ofSeconds(2));
        restart(sim, "stop");

        sim.up(0).awaitMesh();
        GrpcSubscription moved = sim.node(0).client().subscribe(moving);
        GrpcSubscription plain = sim.node(0).client().subscribe(GrpcClient.awaiting("t"));
        GrpcSubscription lacking = sim.node(0).client().subscribe(durable());
        sim.run(ofSeconds(30));

        assertThat(lacking.payloads()).isEqualTo(numbers(0, 5));
        assertThat(moved.payloads()).isEmpty();
        assertThat(plain.payloads()).isEmpty();
    }

    @Test
    void shouldDeliverAMessageThatWasPublishedWithTheHeadersOfARepeatedOne() {
        Simulation sim = servers().up();
        GrpcSubscription plain = sim.node(0).client().subscribe(GrpcClient.awaiting("t"));

        sim.node(1).client().publish(GrpcClient.message("t", "x").putHeaders("nexusd-repeats", "origin/1"));

        assertThat(plain.awaitMessages(1).payloads()).containsExactly("x");
    }

    @Test
    void shouldRefuseOnlyMessagesWithoutAKnownReceiverWhenItsRoomIsFull() {
        Simulation sim = servers().set("history.log-bytes", 1024 * 1024).up(1);
        Subscriber subscriber = sim.subscriber("m", 1);

        Publisher unknown = sim.publisher(1).publish("t", 40, 50_000).awaitAnswers();
        sim.publisher(1).publish("m", 40, 50_000).awaitConfirmed();

        assertThat(unknown.confirmed()).hasSizeBetween(10, 21);
        assertThat(subscriber.gaps()).isEmpty();
        assertThat(sim.node(1).log()).anyMatch(line -> line.contains("has not joined its mesh"));
        sim.up(0).run(ofSeconds(30));
        sim.publisher(1).publish("t", 40, 50_000).awaitConfirmed();
    }
}
