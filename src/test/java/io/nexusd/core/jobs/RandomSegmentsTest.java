package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.sim.Seeds;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers through random faults that overlap, while jobs are published and done. One disk also goes back in time or loses rows. No job that
 * was confirmed on two disks is lost, and no node forgets an end or grants a job after it.
 */
@LongRun
class RandomSegmentsTest {
    private static final int[] PAUSES_MS = {0, 0, 20, 300, 1000, 3000, 7000, 70_000};

    private enum Step {
        PUBLISH,
        WORK,
        KILL,
        DRAIN,
        RESTART,
        LOSE_NOTES,
        PARTITION,
        CHANGE_ROOM,
        BACK_UP,
        GO_BACK,
        LOSE_ROWS
    }

    private record Position(SegmentId segment, int slot) {
        boolean hasEndedAt(MeshNode node) {
            Segment copy = node.segments().get(segment);
            return copy == null ? node.segments().finished().contains(segment) : copy.hasEnded(slot);
        }
    }

    private final JobMesh mesh = new JobMesh();
    private final Set<String> confirmed = new HashSet<>();
    private final Set<String> done = new HashSet<>();
    private final Map<String, Position> positions = new HashMap<>();
    private final Map<MeshNode, Set<String>> knownEnds = new HashMap<>();

    private final List<MeshNode> ended = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private Random random;
    private FakeDisk faulty;
    private Runnable backup;

    static LongStream seeds() {
        return Seeds.of(40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLoseNoConfirmedJobAndKeepEachEnd(long seed) {
        random = Seeds.random(seed);
        mesh.notesPerTurn = seed % 2 == 0 ? 1 : Integer.MAX_VALUE;
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes = 8L * JOB_BYTES;
        List.of("a", "b", "c", "d").subList(0, random.nextInt(2, 5)).forEach(mesh::withDisk);
        faulty = any().disk;
        backup = faulty.backup();
        mesh.afterInput = this::watch;
        for (int i = 0; i < 30; i++) {
            Step step = i % 3 == 0 ? Step.values()[i % 2] : Step.values()[random.nextInt(Step.values().length)];
            take(mesh.nodes.isEmpty() ? Step.RESTART : step);
            int pauseMs = PAUSES_MS[random.nextInt(PAUSES_MS.length)];
            story.add(pauseMs + " ms");
            mesh.pass(pauseMs);
            assertOnASoundDisk();
        }
        heal();

        Set<String> settled = new HashSet<>();
        mesh.nodes.forEach(node -> settled.addAll(knownEnds.get(node)));
        List<String> last = new ArrayList<>();
        for (int i = 0; i < 100 && mesh.open() > 0; i++) {
            last.addAll(work(any(), 8));
            mesh.pass(SECOND);
        }
        assertThat(last)
                .as("the last jobs after %s", story)
                .doesNotHaveDuplicates()
                .noneMatch(settled::contains);
        assertThat(confirmed)
                .as("the confirmed jobs after %s:%n%s", story, mesh)
                .allMatch(done::contains);
        assertThat(mesh.open()).as("open after %s", story).isZero();
        mesh.pass(10 * SECOND);
        assertThat(mesh.nodes).as("the disks after %s:%n%s", story, mesh).allMatch(node -> node.stored() == 0);
        mesh.check();
    }

    /** Checks after each input that a process neither forgets an end nor has such a job for its workers. */
    private void watch(MeshNode node) {
        for (Job job : node.node.store().all()) {
            positions.computeIfAbsent(
                    job.message().messageId(),
                    id -> new Position(job.place().segment().id, job.place().slot()));
        }
        Set<String> ends = knownEnds.computeIfAbsent(node, first -> new HashSet<>());
        for (String id : done) {
            if (positions.get(id).hasEndedAt(node)) {
                ends.add(id);
            } else if (ends.contains(id)) {
                throw new AssertionError(node.id + " has forgotten the end of " + id + " after " + story);
            }
        }
        if (node.node.store().all().stream()
                .anyMatch(job -> ends.contains(job.message().messageId()))) {
            throw new AssertionError(node.id + " has a job that it knows to have ended after " + story);
        }
    }

    private Stream<FakeDisk> disks() {
        return Stream.concat(mesh.nodes.stream(), ended.stream()).map(node -> node.disk);
    }

    private void assertOnASoundDisk() {
        Set<String> kept = new HashSet<>(done);
        disks().filter(disk -> !disk.equals(faulty))
                .flatMap(FakeDisk::committed)
                .map(Envelope::messageId)
                .forEach(kept::add);
        assertThat(confirmed.stream().filter(id -> !kept.contains(id)))
                .as("on no sound disk after %s", story)
                .isEmpty();
    }

    private void take(Step step) {
        MeshNode node = mesh.nodes.isEmpty() ? ended.get(0) : any();
        story.add(step + " " + node.id);
        switch (step) {
            case PUBLISH -> interrupted(() -> publish(node));
            case WORK -> work(node, random.nextInt(1, 6));
            case KILL -> interrupted(() -> kill(node));
            case DRAIN -> interrupted(() -> drain(node));
            case RESTART -> interrupted(this::restart);
            case LOSE_NOTES -> loseNotes(node);
            case PARTITION -> {
                mesh.isolate(node);
                publish(node);
                work(any(), 2);
                mesh.connect(node);
            }
            case CHANGE_ROOM -> {
                mesh.roomBytes = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(20) * (long) JOB_BYTES;
                if (!node.disk.full.remove("")) {
                    node.disk.full.add("");
                }
            }
            case BACK_UP -> backup = faulty.backup();
            case GO_BACK -> {
                withFaultyDisk().ifPresent(this::kill);
                backup.run();
            }
            case LOSE_ROWS -> {
                List.of(Table.SEGMENTS, Table.SEGMENT_JOBS, Table.SEGMENT_REPLICAS, Table.FINISHED_SEGMENTS)
                        .forEach(table -> faulty.lose(table, row -> random.nextInt(3) == 0));
                withFaultyDisk().ifPresent(running -> running.node.replication().onDiskRepaired());
            }
        }
    }

    private Optional<MeshNode> withFaultyDisk() {
        return mesh.nodes.stream().filter(node -> node.disk.equals(faulty)).findAny();
    }

    /** Runs an action, and perhaps a further fault in the middle of it. */
    private void interrupted(Runnable action) {
        int fault = random.nextInt(6);
        mesh.interrupt(action, random.nextInt(1, 30), () -> {
            if (fault == 0 && !mesh.nodes.isEmpty()) {
                kill(any());
            } else if (fault == 1 && !mesh.nodes.isEmpty()) {
                loseNotes(any());
            }
        });
    }

    private void loseNotes(MeshNode node) {
        MeshNode other = any();
        if (!other.equals(node)) {
            story.add("reset " + node.id + " " + other.id);
            mesh.reset(node, other);
        }
    }

    private void publish(MeshNode node) {
        String[] headers =
                random.nextInt(3) == 0 ? new String[] {JobHeaders.ORDER_KEY, "k" + random.nextInt(3)} : new String[0];
        List<List<Acceptance>> answers = new ArrayList<>();
        for (int i = random.nextInt(1, 12); i > 0 && mesh.nodes.contains(node); i--) {
            answers.add(node.submit("j/1", headers));
        }
        mesh.pass(100);
        answers.stream()
                .flatMap(List::stream)
                .filter(answer -> answer.copies().disks() == 2)
                .forEach(answer -> confirmed.add(answer.messageId()));
    }

    private List<String> work(MeshNode node, int jobs) {
        long worker = node.worker(GROUP, jobs);
        mesh.pass(100);
        node.node.members().remove(worker);
        List<String> ids = node.running();
        done.addAll(ids);
        ids.forEach(id -> node.end(Result.DONE, 0));
        return ids;
    }

    private void drain(MeshNode node) {
        mesh.beginDrain(node);
        node.node.proceed(DrainPhase.HANDOVER);
        node.wake();
        for (int i = 0; i < 5 && mesh.nodes.contains(node) && !node.node.isHandedOver(); i++) {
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

    private void restart() {
        if (!ended.isEmpty()) {
            story.add("start " + mesh.restart(ended.remove(random.nextInt(ended.size()))).id);
        }
    }

    private void heal() {
        mesh.roomBytes = Long.MAX_VALUE;
        disks().forEach(disk -> disk.full.clear());
        while (!ended.isEmpty()) {
            restart();
        }
        mesh.pass(70 * SECOND);
    }

    private MeshNode any() {
        return mesh.nodes.get(random.nextInt(mesh.nodes.size()));
    }
}
