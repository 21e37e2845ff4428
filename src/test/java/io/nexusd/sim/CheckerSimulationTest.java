package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Rare combinations of faults whose losses and delays the manual allows. Each scenario first shows that the loss or delay has happened. */
@Simulated
class CheckerSimulationTest {
    /** After many failed dials, the next one comes after up to {@code peers.retry-max-interval-ms}. */
    @Test
    void shouldCountTheTimeForACopyFromTheFirstDialAfterALongCut() {
        // The waits between dials are random.
        Simulation sim = LongStream.rangeClosed(1, 50)
                .mapToObj(CheckerSimulationTest::afterALongCut)
                .filter(healed -> healed.node(0).members() == 0)
                .findFirst()
                .orElseThrow();

        sim.copyRule.sample();
        sim.awaitMesh().run(Checker.SETTLE);
        sim.copyRule.sample();

        assertThat(sim.copyRule.late()).isEmpty();
        assertThat(sim.copies.byMachine().values()).allMatch(jobs -> jobs.size() == 1);
    }

    private static Simulation afterALongCut(long seed) {
        Simulation sim = new Simulation(seed, 2).declare("workers", "jobs/#").up(0);
        Fault cut = sim.isolate(1);
        sim.node(1).start();
        sim.publisher(0).publish("jobs/mail", 1).awaitConfirmed();
        sim.run(Duration.ofMinutes(3));
        cut.end();
        sim.run(Checker.SETTLE.plusMillis(100));
        return sim;
    }

    /** The sidecar cannot learn that the disk of the server has the jobs, and reports them as lost. */
    @Test
    void shouldAcceptTheErrorOfASidecarWhoseOnlyServerCannotReadItsJobs() {
        Simulation sim = new Simulation(1, 2).declare("workers", "jobs/#");
        sim.node(0).set("data.dir", "data");
        sim.node(1).set("node.role", "sidecar");
        sim.up();
        sim.publisher(0).publish("jobs/mail", 3).awaitConfirmed();
        Fault failure = sim.node(0).breakDisk(true);
        sim.run(ofSeconds(65));
        sim.node(0).stop();
        sim.node(0).start();
        sim.run(ofSeconds(1));

        sim.node(1).stop();

        assertThat(sim.node(1).log()).anyMatch(line -> line.contains("no member has taken over what=jobs count=3"));
        failure.end();
        sim.run(Checker.SETTLE);
        sim.worker("workers", "jobs/#", 0);
        sim.checkNothingLost();
    }

    @Test
    void shouldLetAPublisherOvertakeWhatALoneServerKeepsOnItsDisk() {
        Simulation sim = Visits.mesh(1, 2).up();
        sim.node(0).stop();
        MqttSubscriber device = new MqttSubscriber(sim, "m", sim.select(1));
        sim.await("its session", device::isSubscribed);
        device.leave(ofSeconds(60));
        sim.run(ofSeconds(1));
        sim.node(1).kill();
        sim.node(0).start();
        Publisher publisher = sim.publisher(0, 1).publish("m", 1).awaitConfirmed();
        sim.run(ofSeconds(3));
        sim.node(0).kill();
        sim.run(ofSeconds(6));
        sim.node(1).start();
        publisher.publish("m", 1).awaitConfirmed();
        sim.node(0).start();

        sim.await("both messages", () -> device.arrivals.size() == 2);

        assertThat(device.arrivals)
                .extracting(arrival -> arrival.what())
                .containsExactlyElementsOf(publisher.publications().reversed());
        sim.checkNothingLost();
    }

    /** The snapshot has the job as it was before the move, and a third server knows that this predecessor has ended. */
    @Test
    void shouldCountASuccessorAsDestroyedWhenASnapshotBringsBackItsPredecessor() {
        Simulation sim = JobDesk.mesh(1, 3, true).declare("left", "jobs/#");
        sim.nodes().forEach(node -> node.disk().keepHistory());
        sim.up();
        Publication job = sim.publisher(0)
                .publish("jobs/mail", 1)
                .awaitConfirmed()
                .publications()
                .getFirst();
        JobDesk desk = new JobDesk(sim, 0);
        desk.take("right", "jobs/#");
        sim.ledger.addTarget(sim.ledger.group("$share/left/jobs/#"), "right");
        long snapshotNs = sim.world.nowNs();
        assertThat(desk.act("MoveJobs", JobDesk.all("left").setTo("right")).getJobs())
                .isOne();
        sim.run(ofSeconds(70));
        List<SimNode> holders = sim.nodes().stream()
                .filter(node -> node.stored.jobs().contains(job))
                .toList();

        holders.get(0).loseDisk();
        holders.get(1).rewindDisk(snapshotNs);
        sim.run(Checker.SETTLE);
        holders.forEach(SimNode::start);
        sim.awaitMesh();
        Worker left = sim.worker("left", "jobs/#", 0);
        Worker right = sim.worker("right", "jobs/#", 0);

        sim.check();
        assertThat(List.of(left, right)).allMatch(worker -> worker.started().isEmpty());
    }

    /** The draining node has removed the frozen one, and their new link takes too many round trips. */
    @Test
    void shouldNotCountAServerAsASuccessorThatRejoinsLateInADrainAfterAFreeze() {
        Simulation sim = new Simulation(1, 3).declare("workers", "jobs/#").up(0, 1);
        sim.publisher(0).publish("jobs/mail", 5).awaitConfirmed();
        sim.up(2).run(Checker.SETTLE);

        sim.node(1).vanish();
        sim.node(2).pause().endAfter(ofMillis(6222));
        sim.run(ofMillis(1650));
        Fault delay = sim.slow(sim.select(0), sim.select(2), ofMillis(426));
        sim.node(0).stop();
        delay.end();
        sim.worker("workers", "jobs/#", 2);

        sim.check();
        assertThat(sim.ledger.missing()).isNotEmpty();
    }

    /** The name is only on the disk that its server is still reading, so its subscriber begins anew at the other server. */
    @Test
    void shouldCountASlowStartAsAnOutageOfADurableSubscription() {
        Simulation sim = new Simulation(1, 2).set("data.dir", "data").up(0);
        ModelName name = new ModelName(sim, new Random(1));
        sim.run(ofSeconds(2));
        name.leave();
        sim.run(ofSeconds(1));
        sim.node(0).vanish().disk().setDelay(ofSeconds(4));
        sim.nodes().forEach(SimNode::start);
        sim.run(ofSeconds(12));
        name.publish();
        sim.run(ofSeconds(8));
        name.recover();
        sim.await("the start", sim.node(0)::isStarted);
        sim.node(0).disk().setDelay(Duration.ZERO);
        sim.awaitMesh().run(Checker.LAST_NOTICE);

        name.check(
                new Reach(sim).ofServers(),
                (rule, cases) -> assertThat(cases).as(rule).isEmpty(),
                sim.excuses);
        assertThat(sim.excuses.counts).containsKey(Excuse.DURABLE_BUFFER_LOST.name());
    }

    /** The subscriber is still away at the check, so its messages look lost. */
    @Test
    void shouldNotExcuseALossByTheOutageOfAServerWithoutTheSubscription() {
        Simulation sim = new Simulation(1, 3).set("data.dir", "data").up();
        ModelName name = new ModelName(sim, new Random(1));
        sim.run(ofSeconds(2));
        name.leave();
        sim.run(Checker.SETTLE);
        sim.nodes().stream()
                .filter(node -> !ModelName.hasTheName(Contents.of(sim, node.daemon())))
                .findFirst()
                .orElseThrow()
                .vanish();
        sim.run(Checker.SETTLE.plusSeconds(2));
        name.publish();
        sim.run(ofSeconds(30));

        List<Object> lost = new ArrayList<>();
        name.check(new Reach(sim).ofServers(), (rule, cases) -> cases.forEach(lost::add), sim.excuses);
        assertThat(lost).isNotEmpty();
        assertThat(sim.excuses.counts).doesNotContainKey(Excuse.DURABLE_BUFFER_LOST.name());
    }

    /** A later value has replaced the first on the only disk that works. */
    @Test
    void shouldCountARetainedMessageAsDestroyedWithTheDiskOfItsSuccessor() {
        Simulation sim = new Simulation(1, 2).set("data.dir", "data").up();
        Fault failing = sim.node(0).breakDisk(true);
        sim.publisher(1).retain("state/1").awaitConfirmed().retain("state/1").awaitConfirmed();
        sim.run(ofSeconds(2));

        sim.node(1).loseDisk();
        sim.node(0).vanish();
        failing.end();
        sim.up();

        sim.check();
        assertThat(sim.excuses.counts).containsKey(Excuse.RETAINED_MESSAGE_LOST.name());
    }

    /** A node that thaws names an origin that has ended, and newer messages wait while the subscriber's node looks for that log. */
    @Test
    void shouldCountTheSearchForALogAfterAFreezeAsADelayOfLocalMessages() {
        Simulation sim = new Simulation(1, 3).up();
        Subscriber subscriber = sim.subscriber("news/#", 2);
        sim.publisher(0).publish("news/0", 1).awaitConfirmed();
        Publisher local = sim.publisher(2).publish("news/0", 1).awaitConfirmed();
        sim.run(Checker.SETTLE);
        sim.node(0).vanish();
        sim.run(ofMillis(300));
        sim.node(1).pause().endAfter(ofMillis(6400));
        sim.run(ofMillis(6900));

        local.publish("news/0", 1).awaitConfirmed();
        sim.run(ofSeconds(1));
        sim.node(2).vanish().start();

        sim.check();
        assertThat(sim.ledger.absent(subscriber))
                .containsExactly(local.publications().getLast());
    }
}
