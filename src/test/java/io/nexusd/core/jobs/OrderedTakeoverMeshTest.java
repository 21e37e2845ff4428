package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.JobOutcome.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A key owner ends with many segments of one key in its memory, and with one job of another key behind them. */
class OrderedTakeoverMeshTest {
    private static final int JOBS = 6 * Segment.JOBS;

    private final JobMesh mesh = new JobMesh();
    private MeshNode holder;
    private MeshNode standby;
    private MeshNode app;
    private List<String> ids;
    private String last;

    @BeforeEach
    void fill() {
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 64L << 20;
        holder = mesh.withDisk("a");
        standby = mesh.withDisk("b");
        app = mesh.sidecar("app");
        ids = holder.publish(JOBS, ORDER_KEY, "k");
        last = holder.publish(1, ORDER_KEY, "other").getFirst();
        assertThat(holder.node.store().spilled()).isZero();
    }

    /** The number of jobs in the memory of a node after each of its inputs from now on, until a condition holds. */
    private List<Integer> recordMemory(MeshNode node, String untilRunning) {
        List<Integer> jobs = new ArrayList<>();
        mesh.afterInput = any -> {
            if (!app.running().contains(untilRunning)) {
                jobs.add(node.node.store().all().size());
            }
        };
        return jobs;
    }

    @Test
    void shouldStartTheFirstJobBeforeReadingTheOthers() {
        holder.isFrozen = true;
        app.worker(GROUP, 1);
        List<Integer> inMemory = recordMemory(standby, ids.getFirst());

        mesh.kill(holder);
        mesh.pass(SECOND);

        assertThat(app.running()).containsExactly(ids.getFirst());
        assertThat(inMemory).isNotEmpty().allMatch(jobs -> jobs < JOBS / 2);
        mesh.check();
    }

    @Test
    void shouldFindARunningJobAtTheEndOfTheBacklog() {
        app.worker(GROUP, 4);
        assertThat(app.running()).containsExactly(ids.getFirst(), last);

        mesh.kill(holder);
        mesh.pass(100);
        app.end(Result.DONE, 0);
        app.end(Result.DONE, 0);
        mesh.pass(3 * SECOND);

        assertThat(app.running()).containsExactly(ids.get(1));
        assertThat(standby.node.open()).isEqualTo(JOBS - 1);
        mesh.check();
    }

    @Test
    void shouldLearnOfAJobFromANodeThatArrivesLater() {
        app.worker(GROUP, 4);
        mesh.nodes.remove(app);
        standby.lose(app);
        holder.isFrozen = true;
        mesh.pass(10 * SECOND);
        mesh.kill(holder);
        mesh.pass(100);
        assertThat(standby.node.store().backlog().of(GROUP).doubtful()).isZero();
        assertThat(standby.node.store().spilled()).isGreaterThan(JOBS / 2);
        app.end(Result.DONE, 0);
        app.end(Result.DONE, 0);

        mesh.nodes.add(app);
        app.lose(holder);
        mesh.connect(app);
        mesh.pass(100);

        assertThat(standby.node.open()).as("the ends of both jobs").isEqualTo(JOBS - 1);
    }

    @Test
    void shouldServeInADrainUntilFewJobsAreLeftInMemory() {
        List<Integer> whileServing = new ArrayList<>();
        mesh.afterInput = any -> {
            if (holder.node.store().keyQueues().isHeld("w")) {
                whileServing.add(holder.node.store().all().size());
            }
        };

        mesh.drain(holder);

        assertThat(whileServing.getLast()).isLessThan(JOBS / 2);
        assertThat(standby.node.open()).isEqualTo(JOBS + 1);
    }
}
