package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions with a name in data directories, on disks that lose what was not committed. */
@Simulated
@LongRun
class StoredNamesSimulationTest {
    private static Simulation mesh(long seed, int size) {
        return new Simulation(seed, size).set("data.dir", "data");
    }

    private static SubscribeRequest.Builder named() {
        return GrpcClient.awaiting("t")
                .setDurable("billing")
                .setAcceptPositions(true)
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setAckTimeoutMs(0);
    }

    /** Leaves a process on node 0 that has received 10 messages of that node, and has processed 5. */
    private static GrpcClient halfDone(Simulation sim) {
        GrpcClient old = sim.grpc(sim.node(0));
        GrpcSubscription first = old.subscribe(named());
        sim.node(0).client().publishNumbers("t", 0, 10);
        old.acknowledge(AckRequest.newBuilder()
                .setSubscriptionId(first.id())
                .setUpTo(first.awaitMessages(10).messages().get(4).getDeliveryId()));
        sim.run(ofSeconds(1));
        return old;
    }

    private static GrpcSubscription assertGets(Simulation sim, int node, List<String> payloads) {
        GrpcSubscription successor = sim.grpc(sim.node(node)).subscribe(named());
        sim.runUntil(() -> successor.payloads().size() >= payloads.size(), ofSeconds(15));
        sim.run(ofSeconds(1));
        assertThat(successor.payloads()).isEqualTo(payloads);
        return successor;
    }

    @ParameterizedTest(name = "{0} nodes, {1}")
    @CsvSource({"1, power loss", "3, power loss", "1, stop", "3, stop"})
    void shouldContinueAfterAllNodesHaveEnded(int size, String end) {
        Simulation sim = mesh(1, size);
        sim.nodes().forEach(node -> node.disk().setLatency(ofMillis(50)));
        halfDone(sim.up());
        sim.node(0).client().publishNumbers("t", 10, 15);
        for (int round = 0; round < 2; round++) {
            if (end.equals("stop")) {
                sim.nodes().forEach(SimNode::drain);
                sim.await("the exits", () -> sim.nodes().stream().noneMatch(SimNode::isUp));
                sim.nodes().forEach(node -> assertThat(node.log()).noneMatch(line -> line.startsWith("ERROR")));
            } else {
                sim.nodes().forEach(SimNode::vanish);
            }
            sim.up();
        }
        sim.node(0).client().publishNumbers("t", 15, 20);

        assertThat(assertGets(sim, size - 1, numbers(5, 20)).hasGap()).isFalse();
    }

    @Test
    void shouldStoreANameBeforeItsFirstEvent() {
        Simulation sim = mesh(2, 1);
        sim.node(0).disk().setLatency(ofMillis(200));
        sim.up().node(0).client().subscribe(named());
        sim.node(0).vanish();
        sim.up().node(0).client().publish("t", "m");

        assertGets(sim, 0, List.of("m"));
    }

    /** The node is away for longer than the origin logs reach. */
    @ParameterizedTest(name = "successor on node {0}")
    @ValueSource(ints = {0, 1})
    void shouldJoinWhatTheDiskAndTheStandbyHave(int node) {
        Simulation sim = mesh(3, 2).up();
        halfDone(sim).kill();
        sim.node(0).kill();
        for (int from = 10; from < 30; from += 5) {
            sim.node(1).client().publishNumbers("t", from, from + 5);
            sim.run(ofSeconds(50));
        }
        sim.up(0).node(1).client().publishNumbers("t", 30, 35);

        assertThat(assertGets(sim, node, numbers(5, 35)).hasGap()).isFalse();
        sim.await("one holder", () -> sim.node(1 - node).disk().rows(Table.SESSIONS) <= 1);
    }

    @Test
    void shouldGiveASuccessorWhatOnlyTheDiskHas() {
        Simulation sim = mesh(4, 2).up();
        halfDone(sim).kill();
        sim.node(0).kill();
        GrpcSubscription successor = sim.node(1).client().subscribe(named());

        sim.up(0).await("an empty disk", () -> sim.node(0).disk().rows(Table.SESSIONS) <= 1);
        sim.node(0).client().publish("t", "m");

        assertThat(successor.awaitMessages(6).payloads()).containsExactly("5", "6", "7", "8", "9", "m");
        assertThat(successor.hasGap()).isTrue();
        assertThat(successor.status()).isNull();
    }

    @Test
    void shouldRememberDroppedMessages() {
        Simulation sim = mesh(5, 1).up();
        GrpcClient old = sim.grpc(sim.node(0));
        old.subscribe(named().setMaxBufferSize(3));
        old.kill();
        sim.run(ofMillis(100));
        sim.node(0).client().publishNumbers("t", 0, 10);
        sim.node(0).kill();

        GrpcClient next = sim.up().grpc(sim.node(0));
        GrpcSubscription successor = next.subscribe(named().setMaxBufferSize(3)).awaitMessages(3);
        assertThat(successor.payloads()).isEqualTo(numbers(7, 10));
        assertThat(successor.info().getMissedMessageCount()).isEqualTo(7);
    }

    @ParameterizedTest(name = "restart: {0}")
    @ValueSource(booleans = {true, false})
    void shouldKeepAGapWhoseNodeIsKilledBeforeTheFirstEvent(boolean restarts) {
        Simulation sim = mesh(6, 3).set("discovery.peer-timeout-ms", "20000").up();
        Fault cut = sim.isolate(2);
        GrpcSubscription waiting = sim.node(0).client().trySubscribe(named());
        sim.run(ofSeconds(14));
        assertThat(sim.node(0).disk().rows(Table.SESSIONS)).isPositive();
        assertThat(waiting.events()).isEmpty();

        sim.node(0).kill();
        cut.end();
        if (restarts) {
            sim.up(0);
        }

        assertThat(sim.node(1).client().subscribe(named()).hasGap()).isTrue();
    }

    @Test
    void shouldNotRepeatAGapAfterTheFirstEvent() {
        Simulation sim = mesh(7, 1).up();
        assertThat(sim.node(0).client().subscribe(named()).hasGap()).isTrue();
        sim.run(ofMillis(100));
        sim.node(0).kill();

        assertThat(sim.up().node(0).client().subscribe(named()).hasGap()).isFalse();
    }

    /** In some seeds, the origin log delivers all messages before the copies merge, and the merge then has no loss to report. */
    @Test
    void shouldReportTheLossesOfAMergeAfterTheFirstEvent() {
        int warnings = 0;
        for (long seed = 1; seed <= 4; seed++) {
            GrpcSubscription later = mergeWhileTheFirstEventWaits(seed);

            assertThat(later.events().get(0).hasSubscriptionInfo()).isTrue();
            if (later.events().stream().anyMatch(MessageEvent::hasBackpressureWarning)) {
                warnings++;
            } else {
                assertThat(later.payloads()).containsExactly("0", "1", "2");
            }
        }
        assertThat(warnings).isPositive();
    }

    private static GrpcSubscription mergeWhileTheFirstEventWaits(long seed) {
        Simulation sim = mesh(seed, 3).set("discovery.peer-timeout-ms", "20000").up();
        Fault cut = sim.isolate(1);
        sim.node(1).kill().start();
        sim.run(ofSeconds(90));
        GrpcClient away = sim.grpc(sim.node(1));
        away.subscribe(named().setMaxBufferSize(1));
        away.kill();
        sim.node(0).client().subscribe(named());
        sim.run(ofSeconds(1));
        sim.node(1).client().publishNumbers("t", 0, 3);
        sim.run(ofMinutes(3));
        sim.node(2).pause().endAfter(ofSeconds(18));
        GrpcSubscription later = sim.node(0).client().trySubscribe(named());
        sim.run(ofSeconds(1));

        cut.end();
        sim.run(ofMinutes(2));
        return later;
    }
}
