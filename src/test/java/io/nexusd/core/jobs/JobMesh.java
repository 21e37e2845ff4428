package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.store.StoreInvariants;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Job nodes that exchange notes in memory, without daemons, so that a scenario takes milliseconds. As in the daemon, a node advances only after an input,
 * at a tick, or while it reports a wait. Each action of a {@link MeshNode} runs until the mesh is quiet.
 */
final class JobMesh {
    private static final long POLL_MS = 20;
    final TestRules rules = new TestRules();
    final List<MeshNode> nodes = new ArrayList<>();
    long nowNs = JobFixture.START_NS;

    /** The memory of each node for jobs and replicas. */
    long roomBytes = Long.MAX_VALUE;

    /** How many notes a node takes before it advances. The daemon takes all that have arrived. */
    int notesPerTurn = Integer.MAX_VALUE;

    /** Runs after each input of a node. */
    Consumer<MeshNode> afterInput = node -> {};

    /** The time that a node takes between reading its jobs and its first dial. */
    long startMs;

    /** That of the nodes which start from now on. */
    int protocolVersion = NodeIdentity.PROTOCOL_VERSION;

    /** The rows that a disk returns for a read with a size limit. */
    int pageRows = 3;

    /** The turns after which the nodes must have come to rest. A start takes two for each series on its disk. */
    int maxTurns = 5000;

    private int processes;

    /** Runs after this many further inputs of any nodes; null for none. */
    private Runnable interruption;

    private int inputsLeft;

    MeshNode server(String name) {
        return start(name, Rank.SERVER, newDisk());
    }

    MeshNode withDisk(String name) {
        return start(name, Rank.SERVER_WITH_DISK, newDisk());
    }

    MeshNode sidecar(String name) {
        return start(name, Rank.SIDECAR, newDisk());
    }
    /** Starts the next process of a node that has ended. */
    MeshNode restart(MeshNode ended) {
        return start(ended.identity.name(), Rank.SERVER_WITH_DISK, ended.disk);
    }

    private FakeDisk newDisk() {
        return new FakeDisk(() -> JobFixture.BOOT_MS + nowNs / 1_000_000);
    }

    private MeshNode start(String name, Rank rank, FakeDisk disk) {
        disk.isOn = rank == Rank.SERVER_WITH_DISK;
        disk.pageRows = pageRows;
        processes++;
        NodeIdentity identity = new NodeIdentity(
                        new NodeId(name + processes),
                        "c",
                        name,
                        new Endpoint(name, 5671),
                        0,
                        protocolVersion,
                        "",
                        processes)
                .withRole(rank == Rank.SIDECAR ? Settings.Role.SIDECAR : Settings.Role.SERVER, disk.isOn);
        MeshNode added = new MeshNode(this, identity, disk);
        nodes.add(added);
        connect(added);
        return added;
    }

    private List<MeshNode> besides(MeshNode node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }

    void connect(MeshNode node) {
        for (MeshNode other : besides(node)) {
            node.meet(other);
            other.meet(node);
        }
        pass(POLL_MS);
    }
    /** A node and the others declare each other dead. */
    void isolate(MeshNode node) {
        for (MeshNode other : besides(node)) {
            node.lose(other);
            other.lose(node);
        }
        settle();
    }
    /** The links to a node break, and it stays a member. */
    void disconnect(MeshNode node) {
        for (MeshNode other : besides(node)) {
            other.discardNotesOf(node);
            TestPeers.setLinked(other.peers, node.id, false);
            other.isAwake = true;
        }
        settle();
    }

    /** Loses the notes between two nodes, which then start again with each other. */
    void reset(MeshNode one, MeshNode other) {
        one.discardNotesOf(other);
        other.discardNotesOf(one);
        one.node.onReset(other.id);
        other.node.onReset(one.id);
        other.isAwake = true;
        one.thaw();
    }

    void kill(MeshNode... killed) {
        nodes.removeAll(List.of(killed));
        for (MeshNode node : killed) {
            node.disk.powerOff();
            nodes.forEach(other -> TestPeers.refuse(other.peers, node.id));
            nodes.forEach(other -> other.lose(node));
        }
        settle();
    }

    void beginDrain(MeshNode node) {
        for (MeshNode each : nodes) {
            each.peers.onDraining(node.id);
            each.isAwake = true;
        }
        settle();
    }

    void drain(MeshNode node) {
        beginDrain(node);
        node.node.proceed(DrainPhase.HANDOVER);
        node.wake();
        for (int i = 0; i < 5 && !node.node.isHandedOver(); i++) {
            pass(SECOND);
        }
        assertThat(node.node.isHandedOver()).as("handed over:%n%s", this).isTrue();
        node.check();
        node.hasLeft = true;
        kill(node);
    }

    void pass(long ms) {
        settle();
        for (long left = ms; left > 0; left -= POLL_MS) {
            nowNs += POLL_MS * 1_000_000;
            for (MeshNode node : nodes) {
                node.onTimer(nowNs % 1_000_000_000 == 0);
            }
            settle();
        }
    }
    /** Skips whole seconds, and runs one more. */
    void skip(long ms) {
        nowNs += ms * 1_000_000;
        pass(SECOND);
    }

    void settle() {
        boolean isBusy = true;
        for (int turns = 0; isBusy; turns++) {
            if (turns > maxTurns) {
                throw new AssertionError("the nodes never come to rest");
            }
            isBusy = false;
            for (MeshNode node : List.copyOf(nodes)) {
                if (nodes.contains(node) && node.turn()) {
                    isBusy = true;
                    afterInput.accept(node);
                    if (--inputsLeft == 0) {
                        interrupt();
                    }
                }
            }
        }
    }

    /** Runs an action, and a fault after a number of the inputs that it causes, or else at its end. */
    void interrupt(Runnable action, int inputs, Runnable fault) {
        interruption = fault;
        inputsLeft = inputs;
        // The fault may come between any two notes.
        int usual = notesPerTurn;
        notesPerTurn = 1;
        action.run();
        notesPerTurn = usual;
        interrupt();
    }

    private void interrupt() {
        Runnable due = interruption;
        interruption = null;
        if (due != null) {
            due.run();
        }
    }

    void awaitDeferredEnds() {
        if (nodes.stream().anyMatch(each -> StoreInvariants.defersEnds(each.node.store()))) {
            pass(POLL_MS);
        }
    }

    long open() {
        return nodes.stream().mapToLong(each -> each.node.open()).sum();
    }
    /** Checks the ledger, the indexes and the rows of each node. */
    void check() {
        awaitDeferredEnds();
        nodes.forEach(MeshNode::check);
    }

    /** What each node has of each segment. */
    @Override
    public String toString() {
        return nodes.stream()
                .flatMap(node -> node.segments().all().stream().map(segment -> node.id + ": " + segment))
                .collect(Collectors.joining("\n"));
    }
}
