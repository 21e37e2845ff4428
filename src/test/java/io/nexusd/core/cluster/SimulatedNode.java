package io.nexusd.core.cluster;

import io.nexusd.model.Capability;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.note.Note;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** A node of a {@link SimulatedMesh}: the table of peers, and hooks for the state machines under test. */
public abstract class SimulatedNode {
    public final NodeId id;
    public final NotePeers peers;
    public final SimulatedMesh mesh;
    public final long startedNs;
    public boolean isAlive = true;
    long frozenUntilNs;
    boolean hasLeft;
    final Map<NodeId, SimulatedMesh.Direction> directions = new HashMap<>();
    /** The members to which a link is open or being dialed. */
    final Set<NodeId> wanted = new LinkedHashSet<>();
    /** What the bus would deliver in a later turn. */
    final Deque<Runnable> bus = new ArrayDeque<>();

    protected SimulatedNode(SimulatedMesh mesh) {
        this.mesh = mesh;
        id = new NodeId("n" + mesh.random.nextInt(10) + "-" + mesh.nodes.size());
        startedNs = mesh.nowNs;
        long wallNs = 1_000_000 * SimulatedMesh.SECOND + mesh.nowNs + mesh.random.nextLong(3 * SimulatedMesh.SECOND);
        peers = new NotePeers(id, new MeshClock(() -> mesh.nowNs, wallNs), (to, note) -> mesh.post(id, to, note));
    }

    public final void later(Runnable action) {
        bus.add(action);
    }

    public final boolean isRunning() {
        return isAlive && frozenUntilNs <= mesh.nowNs;
    }

    /** Whether a load balancer sends clients here. */
    public final boolean isReady() {
        return isRunning() && !peers.isDraining(id) && peers.joining().isSettled(true);
    }

    final NodeIdentity identity() {
        return new NodeIdentity(
                id,
                "c",
                id.value(),
                new Endpoint("127.0.0.1", 1),
                0,
                2,
                "",
                1_000_000_000L + startedNs / 1_000_000,
                capabilities());
    }

    protected long capabilities() {
        return Capability.ALL;
    }

    protected abstract void onUp(NodeIdentity peer);

    protected abstract void onDown(NodeId peer, RemovalReason reason);

    protected abstract void onSuspected(NodeId peer, boolean isSuspected);

    protected abstract void onReset(NodeId peer);

    protected abstract void onNote(NodeId from, Note note);

    /** Called now and then while the link to a member works, as its interest would be fetched. */
    protected abstract void onReached(SimulatedNode peer);

    protected abstract void step(boolean isNewSecond);

    @Override
    public final String toString() {
        return id.value();
    }
}
