package io.nexusd.sim;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server starts with a directory that the mesh has left behind. */
@Simulated
@LongRun
class OldDirectorySimulationTest {
    private static final int JOBS = 20;

    private Simulation sim;

    @BeforeEach
    void publish() {
        sim = JobDesk.mesh(1, 3, true).declare("w", "j");
        sim.node(0).disk().keepHistory();
        JobDesk desk = new JobDesk(sim.up(), 0);
        for (int job = 0; job < JOBS; job++) {
            desk.client().publish(GrpcClient.message("j", ""));
        }
        sim.run(ofSeconds(2));
    }

    @Test
    void shouldRunNoJobThatTheMeshMayHaveForgottenUntilAnOperatorDecides() {
        sim.node(0).kill();
        sim.run(ofSeconds(8));
        assertThat(new JobDesk(sim, 1).take("w", "j")).hasSize(JOBS);
        sim.run(ofSeconds(8));
        sim.select(1, 2).forEach(SimNode::kill);
        sim.run(ofDays(31));
        // Each forgets the ends before it meets the other.
        sim.up(1).run(ofSeconds(3));
        sim.node(1).kill();
        sim.up(2).run(ofSeconds(3));
        sim.up(1).run(ofSeconds(5));

        sim.up(0).run(ofSeconds(70));

        assertThat(new JobDesk(sim, 0).take("w", "j")).isEmpty();
        assertThat(sim.node(0).log())
                .anyMatch(line -> line.contains(JOBS + " stored jobs do not run") && line.contains("31 days"));

        sim.node(0).kill();
        sim.up(0).run(ofSeconds(10));
        assertThat(new JobDesk(sim, 0).take("w", "j")).isEmpty();

        sim.node(0).kill();
        sim.node(0).set("jobs.holder-wait-ms", 0);
        sim.up(0).run(ofSeconds(10));
        assertThat(new JobDesk(sim, 0).take("w", "j")).hasSize(JOBS);
    }

    @Test
    void shouldRunTheJobsOfServersThatHaveStoppedTogetherLongAgo() {
        sim.nodes().forEach(SimNode::kill);
        sim.run(ofDays(40));

        sim.up().run(ofSeconds(10));

        assertThat(new JobDesk(sim, 0).take("w", "j")).hasSize(JOBS);
    }

    @Test
    void shouldSayHowManyJobsOfABackupAreDropped() {
        long backupNs = sim.world.nowNs();
        assertThat(new JobDesk(sim, 1).take("w", "j")).hasSize(JOBS);
        sim.run(ofSeconds(2));

        sim.node(0).rewindDisk(backupNs).disk().turnIntoBackup();
        sim.up(0).run(ofSeconds(10));

        assertThat(sim.node(0).log())
                .anyMatch(line -> line.contains("0 of its jobs return") && line.contains(JOBS + " are dropped"));
        assertThat(new JobDesk(sim, 0).take("w", "j")).isEmpty();
    }

    @Test
    void shouldSayHowManyJobsOfABackupReturn() {
        long backupNs = sim.world.nowNs();
        sim.select(1, 2).forEach(SimNode::loseDisk);

        sim.node(0).rewindDisk(backupNs).disk().turnIntoBackup();
        sim.up().run(ofSeconds(10));

        assertThat(sim.node(0).log())
                .anyMatch(line -> line.contains(JOBS + " of its jobs return") && line.contains(" 0 are dropped"));
        assertThat(new JobDesk(sim, 0).take("w", "j")).hasSize(JOBS);
    }
}
