package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;

/** Beyond the promise of delivery: each loss has a gap, and a gap has a loss, also when faults overlap. */
@Simulated
class GapSimulationTest {
    @Test
    void shouldReportWhatANodePublishedDuringACutThatOutlastsItsMemory() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.after(ofMinutes(2), () -> publisher.publish("m", 1));

        sim.isolate(0).last(ofMinutes(11));

        sim.check();
        assertThat(subscriber.gaps()).last().asString().contains("evicted");
    }

    @Test
    void shouldReportTheLossOfATopicThatBeganBehindAPartitionOfASparseMesh() {
        Simulation sim = new Simulation(1, 8).set("mesh.full-mesh-limit", 2).up();
        for (int i = 1; i < 8; i++) {
            sim.subscriber("m", i);
        }
        Publisher publisher = sim.publisher(0);
        sim.after(ofSeconds(50), () -> publisher.publish("m", 1));

        sim.isolate(0).last(ofSeconds(130));

        sim.check();
        assertThat(sim.ledger.subscribers)
                .allSatisfy(subscriber ->
                        assertThat(subscriber.gaps()).last().asString().contains("evicted"));
    }

    @Test
    void shouldReportWhatANodePublishedLongBeforeItCouldReachTheSubscriber() {
        Simulation sim = new Simulation(1, 3).up(1, 2);
        Subscriber subscriber = sim.subscriber("m", 2);
        Fault cut = sim.cut(sim.select(0), sim.select(2));
        sim.node(0).start();
        sim.publisher(0).publish("m", 1).awaitConfirmed();

        cut.last(ofSeconds(100));

        sim.check();
        assertThat(subscriber.gaps()).singleElement().asString().contains("evicted");
    }

    @Test
    void shouldReportWhatAMemberCouldNotSendForLong() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.after(ofSeconds(1), () -> publisher.publish("m", 1));

        Fault oneWay = sim.blockDials(sim.select(0), sim.select(1));
        sim.isolate(0).last(ofSeconds(15));
        oneWay.last(ofSeconds(85));

        sim.check();
        assertThat(subscriber.gaps()).last().asString().contains("evicted");
    }

    @Test
    void shouldReportWhatAMemberOfASparseMeshCouldNotSendForLong() {
        Simulation sim = new Simulation(1, 7).set("mesh.full-mesh-limit", 2).up();
        for (int i = 4; i < 7; i++) {
            sim.subscriber("m", i);
        }
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.after(ofSeconds(48), () -> publisher.publish("m", 1));

        Fault oneWay = sim.blockDials(sim.select(0), sim.select(4, 5, 6));
        sim.isolate(0).last(ofSeconds(50));
        oneWay.last(ofSeconds(110));

        sim.check();
        assertThat(sim.ledger.subscribers)
                .allSatisfy(subscriber ->
                        assertThat(subscriber.gaps()).last().asString().contains("evicted"));
    }

    @Test
    void shouldReportASecondLossOfANodeThatWasHeardInBetween() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();
        sim.after(ofSeconds(45), () -> publisher.publish("m", 1));

        Fault oneWay = sim.blockDials(sim.select(1), sim.select(0));
        sim.isolate(0).last(ofSeconds(50));
        sim.run(ofSeconds(100));
        publisher.publish("m", 1);
        oneWay.last(ofSeconds(1));

        sim.check();
        assertThat(subscriber.gaps()).hasSizeGreaterThan(1);
    }

    @Test
    void shouldReportTheLastMessagesOfANodeThatLeavesWithoutALink() {
        Simulation sim = new Simulation(1, 2).up();
        Subscriber subscriber = sim.subscriber("m", 1);
        Publisher publisher = sim.publisher(0).publish("m", 1).awaitConfirmed();

        sim.blockDials(sim.select(0), sim.select(1));
        sim.resetConnections(sim.node(0), sim.node(1));
        publisher.publish("m", 3).awaitConfirmed();
        sim.node(0).stop();

        sim.check();
        assertThat(subscriber.messages()).hasSize(1);
        assertThat(subscriber.gaps()).singleElement().asString().contains("node_lost");
    }

    @Test
    void shouldReportALossToASubscriberFromTheOtherSideOfAPartition() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("m", 0, 2);
        Publisher publisher = sim.publisher(1).every(ofMillis(500), "m");
        sim.publisher(0).every(ofMillis(500), "m");
        sim.isolate(2);
        sim.run(ofSeconds(40));

        sim.cut(sim.select(0), sim.select(1));
        publisher.publish("m", 3).awaitConfirmed().application().kill();
        sim.node(0).kill();
        sim.node(1).kill();

        sim.check();
        assertThat(subscriber.reported)
                .extracting(Subscriber.Gap::reporter)
                .contains(sim.node(2).daemon());
    }

    @Test
    void shouldReportNoGapWhenANodeWithoutMessagesDrainsDuringACut() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("m", 2);

        sim.cut(sim.select(0), sim.select(2));
        sim.run(ofMillis(100));
        sim.node(0).stop();
        sim.run(ofSeconds(50));

        sim.check();
        assertThat(subscriber.gaps()).isEmpty();
    }
}
