package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rare limits of the promises, which the checker must tell from faults. */
@Simulated
class LimitsSimulationTest {
    @Test
    void shouldKnowThatASessionFollowsAnAbandonedConnect() {
        Simulation sim = new Simulation(1, 3).set("mqtt.port", 1883).up();
        MqttSubscriber device = new MqttSubscriber(sim, "m", sim.nodes());
        sim.await("its session", device::isSubscribed);
        Fault pause = sim.node(0).pause();
        device.move();
        sim.run(ofMillis(1500));
        device.move();
        sim.run(ofMillis(10));
        device.host.pause();
        pause.end();
        sim.run(Checker.SETTLE);
        assertThat(sim.node(1).metric("nexusd_mqtt_sessions")).isOne();

        Fault cut = sim.isolate(1);
        device.host.resume();
        sim.await("a new session", () -> !device.losses.isEmpty());
        cut.end();

        sim.check();
    }

    @Test
    void shouldKnowThatASuccessorBehindASlowLinkCanComeTooLate() {
        Simulation sim = new Simulation(1, 2).declare("w", "j").up();
        sim.publisher(1).publish("j", 10).awaitConfirmed();
        sim.node(0).kill();
        sim.slow(sim.select(0), sim.select(1), ofMillis(560));
        sim.run(ofSeconds(1));
        sim.node(1).drain();
        sim.run(ofMillis(4500));

        sim.node(0).start();
        sim.await("the end of the drain", () -> !sim.node(1).isUp());
        Worker worker = sim.worker("w", "j", 0);

        sim.check();
        assertThat(worker.done()).isEmpty();
    }

    @Test
    void shouldKeepTheOrderAtANodeThatIsStillDialingADrainingOrigin() {
        Simulation sim = new Simulation(1, 3).up(0, 1);
        sim.publisher(0, 1).every(ofMillis(70), "m");
        sim.slow(sim.select(0), sim.select(1, 2), ofMillis(468));
        sim.node(2).start();
        sim.run(ofSeconds(1));
        Subscriber subscriber = sim.subscriber("m", 2);

        sim.run(ofMillis(100));
        sim.node(0).stop();

        sim.checkNothingLost();
        List<Integer> numbers =
                subscriber.messages().stream().map(message -> message.number).toList();
        assertThat(numbers).isNotEmpty().isSorted();
    }

    @Test
    void shouldKnowThatANodeWhoseFirstDialIsResetBeginsAlone() {
        Simulation sim = new Simulation(1, 2).set("mqtt.port", 1883).up(0);
        MqttSubscriber device = new MqttSubscriber(sim, "m", sim.nodes());
        sim.await("its session", device::isSubscribed);
        sim.slow(sim.select(0), sim.select(1), ofMillis(400));
        sim.node(1).start();
        sim.run(ofMillis(1500));

        sim.resetConnections(sim.node(1), sim.node(0));
        device.move();

        sim.await("a new session", () -> !device.losses.isEmpty());
        sim.check();
    }
}
