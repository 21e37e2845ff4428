package io.nexusd.core.jobs;

import static io.nexusd.core.cluster.SimulatedMesh.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Jobs;
import io.nexusd.core.cluster.SimulatedMesh;
import io.nexusd.core.cluster.SimulatedNode;
import io.nexusd.core.replay.ReplayLimits;
import io.nexusd.core.replay.ReplayNode;
import io.nexusd.core.store.Store;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Packed;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Settings;
import io.nexusd.model.note.JobNote;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.Result;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.ReplayNote;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The real {@link JobNode} of one node with a worker, whose jobs take a random time. */
final class SimulatedJobNode extends SimulatedNode implements JobEffects {
    static final String GROUP = "$share/workers/jobs";

    private record Running(long lease, JobCopy job, long untilNs) {}

    final JobNode jobs;
    /** Entries minus exits of the ledger. */
    long unsettled;

    long maxDurationNs = 2 * SECOND;
    int failsOneIn = 10;

    private final ReplayNode replay;
    private final List<Running> running = new ArrayList<>();
    private final List<String> done;
    private boolean isHandingOver;
    private long leavesNs = Long.MAX_VALUE;

    SimulatedJobNode(SimulatedMesh mesh, int window, List<String> done) {
        super(mesh);
        this.done = done;
        replay = new ReplayNode(
                peers,
                new Store(peers.self().value()),
                "c",
                new ReplayLimits(1_000_000, 1_000_000, 30 * SECOND),
                (peer, filters) -> true,
                event -> {});
        jobs = new JobNode(
                peers,
                new JobRules(100_000_000, true, 300 * SECOND, Settings.BacklogPolicy.DROP_OLDEST, 0, Map.of()),
                this);
        if (window > 0) {
            addWorker(window);
        }
    }

    void addWorker(int window) {
        jobs.members().addWorker(1, List.of(GROUP), Optional.empty());
        jobs.onReported(new Jobs.Reported(Map.of(1L, window), List.of()));
    }

    void publish(String name, Runnable onConfirmed) {
        Envelope message = replay.append(
                new Envelope(name, "jobs", Bytes.EMPTY, "", 1, id.value(), false, "", 0, Map.of(), Envelope.NEVER),
                mesh.nowNs);
        jobs.intake()
                .groupsOf("jobs", any -> false)
                .forEach(group -> jobs.intake().add(group, Packed.of(message), true));
        jobs.intake().whenConfirmed(onConfirmed);
    }

    void drain() {
        mesh.log("drain " + id);
        replay.seal();
        jobs.members().remove(1);
    }

    @Override
    protected void step(boolean isNewSecond) {
        running.removeIf(one -> one.untilNs() <= mesh.nowNs && finish(one));
        if (peers.isDraining(id) && running.isEmpty() && !isHandingOver) {
            isHandingOver = true;
            jobs.handOver(left -> leavesNs = mesh.nowNs + SECOND / 2);
        }
        if (isNewSecond) {
            jobs.tick();
        }
        jobs.advance();
        replay.advance();
        if (mesh.nowNs >= leavesNs) {
            mesh.end(this, true);
        }
    }

    private boolean finish(Running one) {
        boolean fails = mesh.random.nextInt(failsOneIn) == 0;
        if (!fails) {
            done.add(one.job().message().unpack().messageId());
            unsettled--;
        }
        jobs.onReported(new Jobs.Reported(
                Map.of(),
                List.of(new Jobs.LeaseEnd(
                        one.lease(),
                        fails ? Result.RETURNED : Result.DONE,
                        one.job().deliveries() + 1,
                        mesh.random.nextInt(2) * 300L))));
        return true;
    }

    @Override
    public void lease(long lease, long handle, JobCopy job) {
        running.add(new Running(lease, job, mesh.nowNs + mesh.random.nextLong(maxDurationNs)));
    }

    @Override
    public void entered() {
        unsettled++;
    }

    @Override
    public void forwarded(NodeId to, int count) {
        unsettled -= count;
    }

    @Override
    public void superseded() {
        unsettled--;
    }

    @Override
    public void dropped(Meters.Dropped reason, JobCopy job) {
        assertThat(reason).isEqualTo(Meters.Dropped.SUPERSEDED);
        unsettled--;
    }

    @Override
    public void settled(long receipt, NodeId node, boolean isDelivered) {
        throw new AssertionError("nobody waits for a receipt");
    }

    @Override
    public List<Packed> missedBy(String group, long since) {
        return replay.publishedAfter(since, "jobs");
    }

    @Override
    protected void onUp(NodeIdentity peer) {
        jobs.onUp(peer.id());
        replay.onUp(peer);
    }

    @Override
    protected void onDown(NodeId peer, RemovalReason reason) {
        jobs.onDown(peer, reason);
        replay.onDown(peer, reason);
    }

    @Override
    protected void onSuspected(NodeId peer, boolean isSuspected) {
        replay.onSuspected(peer, isSuspected);
    }

    @Override
    protected void onReset(NodeId peer) {
        jobs.onReset(peer);
        replay.onReset(peer);
    }

    @Override
    protected void onNote(NodeId from, Note note) {
        if (note instanceof JobNote job) {
            jobs.onNote(from, job);
        } else {
            replay.onNote(from, (ReplayNote) note);
        }
    }

    @Override
    protected void onReached(SimulatedNode peer) {
        replay.onInterest(peer.id, List.of());
    }
}
