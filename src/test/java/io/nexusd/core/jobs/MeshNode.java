package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Jobs;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.intake.PendingPublish;
import io.nexusd.core.jobs.replication.SegmentInvariants;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.core.jobs.store.StoreInvariants;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Sender;
import io.nexusd.model.Settings;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseVerdict;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.sim.world.Stores;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** One process of a {@link JobMesh}, with its publishers, workers and operators. An answer is a list that stays empty until it comes. */
final class MeshNode {
    private record Letter(NodeId from, Note note) {}

    final NodeIdentity identity;
    final NodeId id;
    final NotePeers peers;
    final FakeDisk disk;
    final RecordedEffects effects = new RecordedEffects();
    final JobNode node;
    final List<Note> received = new ArrayList<>();
    Sender sender = Sender.UNKNOWN;
    long receipt;
    int jobBytes = JOB_BYTES;
    long ttlMs;
    boolean isFrozen;
    /** Whether its drain has ended. */
    boolean hasLeft;

    boolean isAwake = true;
    /** Whether it has asked for a timer. */
    boolean waits;

    private final JobMesh mesh;
    private final Deque<Letter> inbox = new ArrayDeque<>();
    private long lastHandle;

    MeshNode(JobMesh mesh, NodeIdentity identity, FakeDisk disk) {
        this.mesh = mesh;
        this.identity = identity;
        this.disk = disk;
        id = identity.id();
        peers = new NotePeers(id, new MeshClock(() -> mesh.nowNs, disk.wallMs() * 1_000_000), this::send);
        TestPeers.locate(peers, identity);
        peers.setRole(identity.role().orElseThrow(), disk.isOn, Settings.Placement.RANKED);
        node = new JobNode(peers, mesh.rules.get(), effects, disk);
        if (disk.isOn) {
            restore();
        }
        mesh.nowNs += mesh.startMs * 1_000_000;
        node.onStarted();
        peers.joining().onFirstRoundDone();
    }

    private void restore() {
        JobNode.TABLES.forEach(table -> disk.rows(table).forEach(node::restore));
        node.onRestored(disk.jobExtents());
    }

    private void send(NodeId to, Note note) {
        mesh.nodes.stream()
                .filter(other -> other.id.equals(to))
                .forEach(other -> other.inbox.add(new Letter(id, note)));
    }

    void meet(MeshNode other) {
        TestPeers.meet(peers, other.identity);
        node.onUp(other.id);
        node.onReset(other.id);
        isAwake = true;
    }

    void lose(MeshNode other) {
        discardNotesOf(other);
        node.onDown(other.id, other.hasLeft ? RemovalReason.LEFT : RemovalReason.DEAD);
        TestPeers.remove(peers, other.id);
        isAwake = true;
    }

    void discardNotesOf(MeshNode other) {
        inbox.removeIf(letter -> letter.from().equals(other.id));
    }

    void onTimer(boolean isTick) {
        if (isTick && !isFrozen) {
            node.tick();
        }
        isAwake |= isTick || waits;
    }
    /** Takes the next inputs, and returns whether there were any. */
    boolean turn() {
        if (isFrozen) {
            return false;
        }
        boolean hasInput = disk.answer() || isAwake || !inbox.isEmpty();
        for (int i = 0; i < mesh.notesPerTurn && !inbox.isEmpty(); i++) {
            Letter next = inbox.remove();
            received.add(next.note());
            node.setRoom(mesh.roomBytes - node.bytes() - node.copyBytes(), mesh.roomBytes / 10);
            node.onNote(next.from(), next.note());
        }
        isAwake = false;
        waits = hasInput ? node.advance() : waits;
        return hasInput;
    }

    void wake() {
        isAwake = true;
        mesh.settle();
    }

    void thaw() {
        isFrozen = false;
        wake();
    }

    private <T> List<T> ask(Consumer<Consumer<T>> question) {
        List<T> answer = new ArrayList<>();
        question.accept(answer::add);
        wake();
        return answer;
    }

    Envelope message(String topic, String... headers) {
        Envelope message = JobFixture.message(peers, disk.wallMs(), topic, jobBytes, headers);
        return (ttlMs == 0 ? message : withTtl(message)).sentBy(sender);
    }

    private Envelope withTtl(Envelope message) {
        return new Envelope(
                        message.messageId(),
                        message.topic(),
                        message.payload(),
                        message.contentType(),
                        message.timestampMs(),
                        message.source(),
                        false,
                        "",
                        ttlMs,
                        message.headers(),
                        mesh.nowNs + ttlMs * 1_000_000)
                .numbered(message.number());
    }
    /** Submits a job, also to this node itself. */
    List<Acceptance> submit(String topic, String... headers) {
        Envelope message = message(topic, headers);
        JobOptions options = JobOptions.of(message);
        List<String> takers =
                node.admissions().planWithoutRoom(message, options).takers();
        return ask(reply ->
                node.submitter().submit(new PendingPublish(message, options, takers, false, () -> receipt, reply)));
    }
    /** Submits a job, and waits for the answer. */
    Acceptance publish(String topic, String... headers) {
        return await(submit(topic, headers));
    }
    /** Publishes jobs that must be accepted, and returns their ids. */
    List<String> publish(int count, String... headers) {
        List<String> ids = IntStream.range(0, count)
                .mapToObj(i -> publish("j/" + i, headers).messageId())
                .toList();
        assertThat(ids).doesNotContain("");
        return ids;
    }

    <T> T await(List<T> answer) {
        for (int i = 0; i < 1500 && answer.isEmpty(); i++) {
            mesh.pass(1);
        }
        assertThat(answer).hasSize(1);
        return answer.get(0);
    }

    long worker(String group, int credit) {
        node.members().addWorker(++lastHandle, List.of(group), Optional.empty());
        node.onReported(new Jobs.Reported(Map.of(lastHandle, credit), List.of()));
        wake();
        return lastHandle;
    }
    /** The ids of the jobs that the workers of this node have. */
    List<String> running() {
        return effects.leases.stream()
                .map(lease -> lease.job().message().messageId())
                .toList();
    }
    /** Ends the oldest lease, and returns the id of its job. */
    String end(Result result, long delayMs) {
        RecordedEffects.Lease lease = effects.leases.remove(0);
        effects.balance -= result == Result.DONE ? 1 : 0;
        node.onReported(new Jobs.Reported(
                Map.of(),
                List.of(new Jobs.LeaseEnd(
                        lease.id(),
                        result,
                        lease.job().deliveries() + 1,
                        delayMs,
                        result == Result.DONE ? "" : "oops"))));
        wake();
        return lease.job().message().messageId();
    }
    /** A new worker ends all jobs that it gets, and leaves. Returns their ids. */
    List<String> work(String group, Result result) {
        long worker = worker(group, 4);
        List<String> ended = new ArrayList<>();
        while (!effects.leases.isEmpty() && ended.size() < 1000) {
            ended.add(end(result, HOUR));
        }
        node.members().remove(worker);
        wake();
        mesh.awaitDeferredEnds();
        return ended;
    }

    List<String> work() {
        return work(GROUP, Result.DONE);
    }

    List<Jobs.Polled> poll(long poll, int maxJobs) {
        return ask(reply -> node.pollers().add(new Jobs.Poll(poll, "shop", GROUP, maxJobs, 10_000), reply));
    }

    List<LeaseVerdict> report(Jobs.PolledJob job, LeaseOrder.Verb verb) {
        return ask(reply -> node.leaseCalls()
                .report(
                        new Jobs.LeaseReport(
                                "shop",
                                job.token(),
                                LeaseOrder.newBuilder().setVerb(verb).build()),
                        reply));
    }

    List<JobProgress> begin(JobCommand.Builder command) {
        String operation = command.getOperation().isEmpty() ? id.value() + "/" + ++lastHandle : command.getOperation();
        return ask(reply ->
                node.operations().submit(command.clone().setOperation(operation).build(), reply));
    }

    JobProgress run(JobCommand.Builder command) {
        return await(begin(command));
    }

    Jobs.GroupTotals census(Census.Builder census) {
        return await(this.<Jobs.GroupTotals>ask(reply -> node.census().take(census.build(), reply)));
    }
    /** The figures of {@link JobFixture#GROUP} in the whole mesh. */
    Figures figures() {
        return census(Census.newBuilder().setName("w")).groups().get(0);
    }
    /** The number of jobs on the disk, owned or not. */
    long stored() {
        return disk.bodies().size();
    }

    SegmentTable segments() {
        return (SegmentTable) Stores.field(node.replication(), "table");
    }

    /** The number of jobs that this node has in memory or on the disk, owned or not. */
    long copies() {
        return segments().all().stream().mapToLong(Segment::jobs).sum();
    }

    void check() {
        assertThat(effects.balance).as("the ledger of %s", id).isEqualTo(node.queued() + effects.leases.size());
        StoreInvariants.checkMemory(node.store());
        SegmentInvariants.checkTotals(node.replication());
        if (disk.isOn && !disk.hangs && !disk.isFailing()) {
            StoreInvariants.checkRows(segments(), stored());
        }
    }

    /** The number of jobs on the disk that another node owns. */
    long replicas() {
        return segments().all().stream()
                .filter(segment -> disk.isOn && !segment.assignment().owner().equals(id))
                .mapToLong(segment ->
                        segment.bodies().stream().filter(segment::isOnDisk).count())
                .sum();
    }

    /** The number of jobs that other nodes have sent with their bodies. */
    int jobsReceived() {
        return received.stream()
                .mapToInt(note -> note.getSegments().getJobs().getMessagesCount())
                .sum();
    }

    /** The names of the nodes that an operator is told may have further jobs. */
    List<String> away() {
        return census(Census.newBuilder()).silent();
    }
}
