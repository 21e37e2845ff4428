package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.storage.Database.Entry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One of three disks fails without reporting it, while another disk has a good copy of each job. */
@Simulated
class LyingDiskSimulationTest {
    private static final int JOBS = 40;

    /** For half of the jobs, so that the others are only on disks. */
    private static final int BACKLOG_BYTES = 10_000;

    private Simulation sim;

    @BeforeEach
    void start() {
        sim = new Simulation(1, 3)
                .set("data.dir", "data")
                .set("jobs.backlog-bytes", BACKLOG_BYTES)
                .declare("workers", "jobs/#");
        sim.node(0).disk().keepHistory();
    }

    @Test
    void shouldLoseNoJobWhenAServerReturnsWithAnEarlierSnapshot() {
        sim.up().run(ofSeconds(1));
        long snapshotNs = sim.world.nowNs();
        publishOnTwoDisks();

        sim.node(0).rewindDisk(snapshotNs);
        sim.run(ofSeconds(8));
        sim.node(0).start();

        checkWithAWorker();
    }

    @Test
    void shouldRepeatNoJobWhenAServerReturnsWithAnEarlierSnapshot() {
        sim.up();
        publishOnTwoDisks();
        sim.run(ofSeconds(1));
        long snapshotNs = sim.world.nowNs();
        Worker worker = sim.worker("workers", "jobs/#", 1);
        sim.await("the jobs", () -> worker.done().size() == JOBS);
        sim.run(Checker.SETTLE);

        sim.node(0).rewindDisk(snapshotNs);
        sim.run(ofSeconds(8));
        sim.node(0).start();

        sim.check();
        assertThat(worker.started()).hasSize(JOBS);
    }

    @Test
    void shouldLoseNoJobToADamagedRow() {
        sim.up();
        publishOnTwoDisks();
        sim.nodes().forEach(SimNode::vanish);
        List<Entry> rows = sim.node(0).disk().select(StoredJobs::isJob);

        sim.copies.damage(sim.node(0), () -> sim.node(0).disk().damageRow(rows.get(JOBS / 2)));
        sim.nodes().forEach(SimNode::start);

        checkWithAWorker();
    }

    @Test
    void shouldAcceptALossOnlyIfFaultsHaveDestroyedBothDisks() {
        sim.up(0, 1);
        publishOnTwoDisks();

        sim.select(0, 1).forEach(SimNode::loseDisk);
        sim.select(0, 1).forEach(SimNode::start);

        checkWithAWorker();
        assertThat(sim.ledger.missing()).hasSize(JOBS);
    }

    @Test
    void shouldNotCountADiskWhoseRowsNoFaultHasDestroyed() {
        sim.up(0, 1);
        publishOnTwoDisks();

        sim.node(0).loseDisk();
        // The checker takes a change that it was not told of for the work of a daemon.
        sim.node(1).vanish().disk().destroy();
        sim.select(0, 1).forEach(SimNode::start);

        sim.awaitMesh().worker("workers", "jobs/#", 1);
        assertThat(sim.violations()).singleElement().asString().contains(JOBS + " jobs lost", "faults ended only");
    }

    private void publishOnTwoDisks() {
        assertThat(sim.publisher(0).publish("jobs/mail", JOBS).awaitConfirmed().confirmed())
                .allMatch(job -> job.receipt.disks() == 2);
    }

    private void checkWithAWorker() {
        sim.awaitMesh().worker("workers", "jobs/#", 1);
        sim.check();
    }

    /** The owner is killed before its commit, so the damaged row of its replica was the only copy. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotConfirmARepeatedSubmissionByItsIdAlone(boolean hasId) {
        sim.node(2).set("node.role", "sidecar").set("data.dir", "");
        sim.up().run(ofSeconds(3));
        Publisher publisher = sim.publisher(2);
        publisher.with(
                job -> hasId ? job.dedupId("id" + publisher.publications().size()) : job);
        publisher.publish("jobs/mail", 1).awaitConfirmed();
        sim.run(ofSeconds(2));
        SimNode owner = sim.node(sim.node(0).metric("nexusd_jobs_backlog") > 0 ? 0 : 1);
        SimNode replica = sim.node(1 - sim.nodes().indexOf(owner));
        owner.disk().setDelay(ofSeconds(1));

        publisher.publish("jobs/mail", 1);
        sim.run(Duration.ofMillis(200));
        List.of(owner, replica).forEach(SimNode::vanish);
        owner.disk().setDelay(Duration.ZERO);
        List<Entry> rows = replica.disk().select(StoredJobs::isJob);
        sim.copies.damage(replica, () -> replica.disk().damageRow(rows.get(1)));
        List.of(owner, replica).forEach(SimNode::start);
        publisher.awaitConfirmed();

        Worker worker = sim.worker("workers", "jobs/#", 2);
        sim.run(ofSeconds(15));
        assertThat(worker.done()).containsExactlyInAnyOrderElementsOf(publisher.publications());
    }
}
