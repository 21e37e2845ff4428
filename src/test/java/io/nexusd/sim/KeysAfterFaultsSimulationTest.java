package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ids and order keys when the servers that run have only a part of them. The first node is the key owner. */
@Simulated
class KeysAfterFaultsSimulationTest {
    private Simulation sim;

    private void start(int servers) {
        sim = new Simulation(1, servers)
                .set("data.dir", "data")
                .declare("workers", "jobs/#")
                .up();
    }

    private Publication publishId(int node, String id) {
        return sim.publisher(node)
                .with(job -> job.dedupId(id))
                .publish("jobs/mail", 1)
                .awaitAnswers()
                .publications()
                .getFirst();
    }

    /** The one server besides the key owner that stores a job. */
    private SimNode standbyOf(Publication job) {
        List<SimNode> others = sim.nodes().stream()
                .skip(1)
                .filter(node -> node.stored.jobs().contains(job))
                .toList();
        assertThat(others).hasSize(1);
        return others.getFirst();
    }

    private void finishJobs() {
        Worker worker = sim.worker("workers", "jobs/#", 0);
        sim.await("the jobs", () -> sim.nodes().stream().allMatch(node -> node.storedJobs() == 0));
        worker.application().close();
    }

    private int survivor() {
        return sim.nodes()
                .indexOf(sim.nodes().stream().filter(SimNode::isUp).findFirst().orElseThrow());
    }

    private void assertRememberedOnceADiskReturns(String id) {
        sim.run(Checker.SETTLE);
        assertThat(publishId(survivor(), id).failure()).hasMessageContaining("are in the data directory of");
        sim.nodes().stream().filter(node -> !node.isUp()).forEach(SimNode::start);
        sim.awaitMesh();
        assertThat(publishId(0, id).isDuplicate()).isTrue();
    }

    @Test
    void shouldWaitForTheKeyOwnerAndItsStandbyAlthoughAFormerStandbyHasOlderIds() {
        start(3);
        SimNode former = standbyOf(publishId(0, "older"));
        finishJobs();
        former.stop();
        sim.run(ofSeconds(2));
        SimNode standby = standbyOf(publishId(0, "newer"));
        finishJobs();
        // A full disk keeps the returning server from becoming the standby again.
        Fault full = former.breakDisk(false);
        former.start();
        sim.awaitMesh().run(ofSeconds(3));
        assertThat(standbyOf(publishId(0, "newest"))).isEqualTo(standby);
        finishJobs();

        sim.node(0).kill();
        standby.vanish();
        full.end();

        assertRememberedOnceADiskReturns("newest");
    }

    @ParameterizedTest(name = "the standby is killed after {0} s, and the key owner returns after {1} s")
    @CsvSource({"2, 4", "0, 12", "3, 1"})
    void shouldWaitForTheStandbyWhenTheKeyOwnerReturnsWithAnEmptyDisk(int killS, int returnS) {
        start(3);
        SimNode standby = standbyOf(publishId(0, "id"));
        finishJobs();
        sim.run(ofSeconds(2));

        sim.node(0).loseDisk();
        // Neither of the others can then get the ids.
        Fault cut = sim.isolate(sim.nodes().indexOf(standby));
        sim.after(ofSeconds(killS), standby::kill);
        sim.after(ofSeconds(returnS), sim.node(0)::start);
        sim.run(ofSeconds(15));
        cut.end();

        assertRememberedOnceADiskReturns("id");
    }

    @Test
    void shouldKeepWaitingForTheStandbyWhenTheOnlyWitnessOfItsEndStops() {
        start(3);
        SimNode standby = standbyOf(publishId(0, "id"));
        finishJobs();
        sim.run(ofSeconds(2));
        sim.node(0).loseDisk();
        standby.kill();
        sim.run(Checker.SETTLE);
        SimNode witness = sim.node(survivor());
        sim.up(0).run(ofSeconds(3));
        publishId(0, "other");

        witness.stop();

        assertRememberedOnceADiskReturns("id");
    }

    private Publication publishOrdered() {
        return sim.publisher(0)
                .with(job -> job.orderKey("key"))
                .publish("jobs/mail", 1)
                .awaitConfirmed()
                .publications()
                .getFirst();
    }

    @ParameterizedTest(name = "the earlier job is done: {0}")
    @ValueSource(booleans = {false, true})
    void shouldWaitOnlyWhileAFormerStandbyHasEarlierJobsOfAKey(boolean isDone) {
        start(3);
        SimNode preferred = standbyOf(publishOrdered());
        finishJobs();
        preferred.stop();
        sim.run(ofSeconds(2));
        Publication earlier = publishOrdered();
        SimNode former = standbyOf(earlier);
        preferred.start();
        sim.awaitMesh().run(Checker.SETTLE);
        if (isDone) {
            finishJobs();
        }
        Publication later = publishOrdered();
        assertThat(standbyOf(later)).isEqualTo(preferred);
        sim.run(ofSeconds(3));

        List.of(sim.node(0), former).forEach(SimNode::kill);
        Worker worker = sim.worker("workers", "jobs/#", survivor());
        sim.run(ofSeconds(20));

        assertThat(worker.done()).isEqualTo(isDone ? List.of(later) : List.of());
        List.of(sim.node(0), former).forEach(SimNode::start);
        sim.await("the later job", () -> worker.done().contains(later));
        assertThat(worker.done()).isEqualTo(isDone ? List.of(later) : List.of(earlier, later));
    }

    @Test
    void shouldKeepThePromisesThroughAPowerLossThatDestroysADiskAndAKillDuringADrain() {
        sim = new Simulation(1, 4);
        sim.select(0, 1, 2).forEach(server -> server.set("data.dir", "data"));
        sim.node(3).set("node.role", "sidecar");
        ReferenceModel model = new ReferenceModel(sim.up(), 1);
        sim.run(ofSeconds(10));

        Fault cut = sim.isolate(3);
        sim.run(ofSeconds(2));
        sim.node(1).loseDisk();
        sim.select(0, 2, 3).forEach(SimNode::vanish);
        for (SimNode node : sim.select(3, 0, 2, 1)) {
            node.start();
            sim.run(ofSeconds(3));
        }
        cut.end();
        sim.awaitMesh().run(Checker.SETTLE);

        sim.node(2).drain();
        sim.run(ofMillis(220));
        sim.node(0).vanish();
        sim.await("the end of the drain", () -> !sim.node(2).isUp());
        for (SimNode node : sim.select(0, 2)) {
            sim.run(ofSeconds(3));
            model.repeatIds();
            node.start();
        }

        sim.run(ofSeconds(2));
        model.recover();
        sim.check();
    }

    @Test
    void shouldWaitForTheIdsWhenADrainHasPassedOnOnlyTheOrderedJobs() {
        start(4);
        SimNode standby = standbyOf(publishId(0, "id"));
        finishJobs();
        sim.publisher(0)
                .with(job -> job.orderKey("key"))
                .publish("jobs/mail", 8)
                .awaitConfirmed();

        standby.vanish();
        sim.run(ofMillis(370));
        sim.node(0).drain();
        List<SimNode> others =
                sim.nodes().stream().skip(1).filter(SimNode::isUp).toList();
        sim.awaitClosely("the heir", () -> others.stream().anyMatch(node -> node.storedJobs() > 0));
        others.stream().filter(node -> node.storedJobs() > 0).forEach(SimNode::kill);
        sim.await("the end of the drain", () -> !sim.node(0).isUp());
        sim.run(Checker.SETTLE);

        Publication again = publishId(survivor(), "id");
        assertThat(again.isDuplicate() || !again.isConfirmed()).isTrue();
    }

    @ParameterizedTest(name = "with an id: {0}")
    @ValueSource(booleans = {true, false})
    void shouldGoOnAtTheStandbyWhenTheKeyOwnerAndAThirdServerEnd(boolean hasId) {
        start(3);
        Publisher first = sim.publisher(0).with(job -> hasId ? job.dedupId("id") : job.orderKey("key"));
        SimNode standby = standbyOf(
                first.publish("jobs/mail", 1).awaitConfirmed().publications().getFirst());
        sim.run(ofSeconds(1));

        sim.nodes().stream().filter(node -> !node.equals(standby)).forEach(SimNode::kill);
        sim.run(Checker.SETTLE);

        Publication next = publishId(survivor(), "id");
        assertThat(next.isConfirmed()).isTrue();
        assertThat(next.isDuplicate()).isEqualTo(hasId);
    }

    @Test
    void shouldKeepAKeyWaitingWhoseRunningJobHasLostItsOnlyRow() {
        start(1);
        Worker worker = sim.worker("workers", "jobs/#", 0).takes(ofSeconds(20));
        sim.publisher(0)
                .with(job -> job.orderKey("key"))
                .publish("jobs/mail", 1)
                .awaitConfirmed();
        sim.await("the start of the job", () -> !worker.started().isEmpty());

        SimNode server = sim.node(0).vanish();
        sim.copies.damage(server, () -> server.disk().damagePage(server.disk().select(StoredJobs::isJob)));
        server.start();
        sim.awaitMesh();
        sim.publisher(0)
                .with(job -> job.orderKey("key"))
                .publish("jobs/mail", 1)
                .awaitConfirmed();
        sim.await("the start of the next job", () -> worker.started().size() == 2);

        assertThat(worker.done()).containsExactly(worker.started().getFirst());
    }
}
