package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.NexusdException;
import io.nexusd.client.SubscriptionEvent.Gap;
import io.nexusd.sim.load.Simulated;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client when its daemon is stopped, killed, halted or replaced. */
@Simulated
class FailoverSimulationTest {
    private Simulation sim;
    private Subscriber subscriber;
    private Publisher publisher;

    @Test
    void shouldMoveToTheNextDaemonWithoutAFailureWhenOneStops() {
        publishThrough(SimNode::drain);

        assertThat(publisher.confirmed()).hasSameSizeAs(publisher.publications());
        sim.checkNothingLost();
    }

    @Test
    void shouldMoveToTheNextDaemonWhenOneIsKilled() {
        publishThrough(SimNode::kill);

        sim.check();
    }

    @Test
    void shouldMoveToTheNextDaemonWhenOneDoesNotAnswer() {
        publishThrough(SimNode::pause);

        assertThat(publisher.confirmed())
                .hasSizeLessThan(publisher.publications().size());
        sim.check();
    }

    /** Publishes at the first node until after its fault, for a subscriber at the second one. */
    private void publishThrough(Consumer<SimNode> fault) {
        sim = new Simulation(1, 2).up();
        subscriber = sim.subscriber("m", 1);
        publisher = sim.publisher(0, 1).every(ofMillis(2), "m");
        awaitProgress();
        assertThat(daemonOfPublisher()).startsWith(sim.node(0).ip());

        fault.accept(sim.node(0));
        awaitProgress();
        awaitProgress();
        publisher.stop();
        publisher.awaitAnswers();

        assertThat(daemonOfPublisher()).startsWith(sim.node(1).ip());
        assertThat(publisher.publications())
                .filteredOn(publication -> !publication.isConfirmed())
                .allSatisfy(failed -> assertThat(((NexusdException) failed.failure()).reason())
                        .isEqualTo(NexusdException.Reason.UNCONFIRMED));
    }

    private void awaitProgress() {
        int before = subscriber.arrivals.size();
        sim.await("further messages", () -> subscriber.arrivals.size() > before + 200);
    }

    private String daemonOfPublisher() {
        return publisher.application().call(client -> client.connection().daemon());
    }

    /** A daemon of another mesh refuses the position. */
    @ParameterizedTest
    @ValueSource(strings = {"default", "another"})
    void shouldReportAnUnknownGapWhenItsDaemonIsReplaced(String cluster) {
        sim = new Simulation(1, 1).up();
        subscriber = sim.subscriber("m", 0);
        publisher = sim.publisher(0).publish("m", 1);
        sim.await("the first message", () -> subscriber.messages().size() == 1);

        sim.node(0).kill().set("cluster.id", cluster).start();

        sim.await("a gap", () -> !subscriber.gaps().isEmpty());
        publisher.publish("m", 1).awaitConfirmed();
        sim.untilAsserted(() -> assertThat(subscriber.messages()).isEqualTo(publisher.publications()));
        assertThat(subscriber.gaps())
                .singleElement()
                .isInstanceOfSatisfying(
                        Gap.class, gap -> assertThat(gap.missed()).isEqualTo(Gap.UNKNOWN));
    }
}
