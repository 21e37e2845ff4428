package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.sim.Seeds;
import io.nexusd.testkit.ReleaseRun;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Servers with disks and backlogs through random faults. After each, every open job has one owner. It has two disks throughout. */
@ReleaseRun
class RandomVolumesTest {
    private static final int BACKLOG_JOBS = 16;
    private static final int[] AWAY_SECONDS = {0, 1, 4, 7, 70};

    private enum Step {
        KILL,
        DRAIN,
        LOSE_DISK,
        LOSE_POWER,
        PARTITION,
        FREEZE,
        FULL_DISK,
        FAILING_DISK,
        KILL_TWO,
        KILL_IN_DRAIN,
        KILL_IN_TAKEOVER
    }

    private final JobMesh mesh = new JobMesh();
    private final List<String> open = new ArrayList<>();
    private final List<MeshNode> ended = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private final TwoDisksWatch watch = new TwoDisksWatch();
    private SplittableRandom random;

    static LongStream seeds() {
        return Seeds.of(200);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepEachJobOnce(long seed) {
        random = new SplittableRandom(seed);
        mesh.rules.declare(GROUP, "");
        mesh.rules.maxIds = 1000;

        mesh.rules.backlogBytes = (long) BACKLOG_JOBS * JOB_BYTES;
        mesh.roomBytes = random.nextBoolean() ? Long.MAX_VALUE : 4 * mesh.rules.backlogBytes;
        mesh.afterInput = watch::afterInput;
        List.of("a", "b", "c", "d").subList(0, random.nextInt(2, 5)).forEach(mesh::withDisk);
        story.add(mesh.nodes.size() + (mesh.roomBytes == Long.MAX_VALUE ? " servers" : " small servers"));

        for (int round = 0; round < 3; round++) {
            publish();
            publish();
            Step step = Step.values()[random.nextInt(Step.values().length)];
            take(step);
            while (!ended.isEmpty()) {
                pause();
                story.add("start " + mesh.restart(ended.remove(random.nextInt(ended.size()))).id);
            }
            mesh.pass(25 * SECOND);

            assertThat(watch.violations()).as("on one disk after %s", story).isEmpty();

            assertThat(mesh.open()).as("open after %s", story).isEqualTo(open.size());
            assertThat(mesh.nodes.stream().mapToLong(MeshNode::replicas).sum())
                    .as("replicas after %s", story)
                    .isGreaterThanOrEqualTo(open.size());
        }
        List<String> done = new ArrayList<>();

        for (int i = 0; i < 500 && mesh.open() > 0; i++) {
            // A node runs no job twice, so each batch goes to another one.
            MeshNode worker = any();
            long handle = worker.worker(GROUP, 4);
            mesh.pass(SECOND / 10);

            worker.node.members().remove(handle);
            while (!worker.running().isEmpty()) {
                done.add(worker.end(Result.DONE, 0));
            }
        }
        assertThat(done).as("done after %s", story).containsExactlyInAnyOrderElementsOf(open);
        mesh.check();
    }

    private void publish() {
        MeshNode node = any();
        int count = random.nextInt(2 * BACKLOG_JOBS);
        int kind = random.nextInt(4);
        story.add(count + List.of(" ordered", " with ids", "", "").get(kind) + " at " + node.id);
        for (int i = 0; i < count; i++) {
            open.addAll(
                    switch (kind) {
                        case 0 -> node.publish(1, JobHeaders.ORDER_KEY, "k" + i % 5);
                        case 1 -> node.publish(1, JobHeaders.DEDUP_ID, "id" + open.size());
                        default -> node.publish(1);
                    });
        }
        mesh.pass(2 * SECOND);
    }

    private void take(Step step) {
        MeshNode node = any();
        story.add(step + " " + node.id);
        switch (step) {
            case KILL -> kill(node);
            case DRAIN -> drain(node);
            case LOSE_DISK -> {
                watch.onDestroyed(node.disk);
                mesh.kill(node);
                pause();
                mesh.withDisk(node.identity.name());
            }
            case LOSE_POWER -> {
                ended.addAll(mesh.nodes);
                mesh.kill(ended.toArray(MeshNode[]::new));
            }
            case PARTITION -> {
                mesh.isolate(node);
                pause();
                mesh.connect(node);
            }
            case FREEZE -> {
                node.isFrozen = true;
                mesh.isolate(node);
                pause();
                node.thaw();
                mesh.connect(node);
            }
            case FULL_DISK -> {
                node.disk.full.addAll(List.of("", GROUP));
                take(random.nextBoolean() ? Step.KILL : Step.DRAIN);
                pause();
                node.disk.full.clear();
            }
            case FAILING_DISK -> {
                node.disk.setFailing(true);
                take(random.nextBoolean() ? Step.KILL : Step.DRAIN);
                pause();
                node.disk.setFailing(false);
            }
            case KILL_TWO -> {
                kill(node);
                pause();
                kill(any());
            }
            case KILL_IN_DRAIN -> mesh.interrupt(() -> drain(node), random.nextInt(1, 40), () -> kill(any()));
            case KILL_IN_TAKEOVER -> mesh.interrupt(() -> kill(node), random.nextInt(1, 20), () -> kill(any()));
        }
    }

    private void drain(MeshNode node) {
        mesh.beginDrain(node);
        if (mesh.nodes.contains(node)) {
            node.node.proceed(DrainPhase.HANDOVER);
            node.wake();
        }
        for (int i = 0; i < 9 && mesh.nodes.contains(node) && !node.node.isHandedOver(); i++) {
            mesh.pass(SECOND);
        }
        if (mesh.nodes.contains(node)) {
            node.hasLeft = true;
            kill(node);
        }
    }

    private void kill(MeshNode node) {
        story.add("end " + node.id);
        ended.add(node);
        mesh.kill(node);
    }

    private void pause() {
        int seconds = AWAY_SECONDS[random.nextInt(AWAY_SECONDS.length)];
        story.add(seconds + " s");
        mesh.pass(seconds * SECOND);
    }

    private MeshNode any() {
        return mesh.nodes.get(random.nextInt(mesh.nodes.size()));
    }
}
