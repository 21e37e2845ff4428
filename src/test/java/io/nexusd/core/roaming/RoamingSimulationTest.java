package io.nexusd.core.roaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Roaming;
import io.nexusd.core.peers.SimulatedMesh;
import io.nexusd.core.peers.SimulatedNode;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.RoamingNote;
import io.nexusd.model.note.RoamingNote.Parcel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients connect to random nodes, often to several at once, while nodes drain and are cut off. */
class RoamingSimulationTest {
    private static final long SECOND = SimulatedMesh.SECOND;
    private static final List<String> KEYS = List.of("a", "b", "c");
    private static final int MESSAGES = 300;

    /** A node whose frontend keeps only the number of messages of each session. */
    private static final class Node extends SimulatedNode implements RoamingNode.Frontend {
        final RoamingNode roaming = new RoamingNode(peers, this);
        final Map<String, Parcel> sessions = new HashMap<>();
        final List<Roaming.Outcome> outcomes = new ArrayList<>();
        int claims;

        Node(SimulatedMesh mesh) {
            super(mesh);
        }

        void connect(String key, String owner) {
            mesh.log("connect " + key + " at " + this);
            roaming.onClaim(new Roaming.Claim(++claims, key, owner, false, false));
        }

        void drain() {
            peers.onDraining(id);
            mesh.nodes.forEach(other -> other.peers.onDraining(id));
            List.copyOf(sessions.values()).forEach(session -> release(new Roaming.Release(session.title(), true)));
        }

        @Override
        public void onDecided(Roaming.Decided decided) {
            later(() -> {
                outcomes.add(decided.outcome());
                if (decided.outcome() == Roaming.Outcome.GRANTED) {
                    Parcel known = sessions.get(decided.title().key());
                    sessions.put(
                            decided.title().key(),
                            new Parcel(decided.title(), Bytes.EMPTY, known == null ? List.of() : known.messages()));
                }
            });
        }

        @Override
        public void release(Roaming.Release release) {
            later(() -> roaming.onReleased(new Roaming.Released(
                    release.title(),
                    Optional.ofNullable(sessions.remove(release.title().key())).filter(any -> release.moves()))));
        }

        @Override
        public void onArrived(Parcel parcel) {
            later(() -> sessions.put(parcel.title().key(), parcel));
        }

        @Override
        protected void onUp(NodeIdentity peer) {
            roaming.onUp(peer);
        }

        @Override
        protected void onDown(NodeId peer, RemovalReason reason) {
            roaming.onDown(peer);
        }

        @Override
        protected void onSuspected(NodeId peer, boolean isSuspected) {}

        @Override
        protected void onReset(NodeId peer) {
            roaming.onReset(peer);
        }

        @Override
        protected void onNote(NodeId from, Note note) {
            roaming.onNote(from, (RoamingNote) note);
        }

        @Override
        protected void onReached(SimulatedNode peer) {
            peer.peers.onGreeted(id);
        }

        @Override
        protected void step(boolean isNewSecond) {
            roaming.advance();
            if (isNewSecond) {
                roaming.tick();
            }
        }
    }

    static LongStream seeds() {
        return SimulatedMesh.seeds();
    }

    private static Stream<Node> running(SimulatedMesh mesh) {
        return mesh.nodes.stream().filter(node -> node.isAlive).map(Node.class::cast);
    }

    /** Starts four nodes or more, the first of which has a session for each key, too large for one piece. */
    private static SimulatedMesh start(long seed) {
        SimulatedMesh mesh = new SimulatedMesh(seed);
        IntStream.range(0, 4 + mesh.bystanders()).forEach(i -> mesh.start(new Node(mesh)));
        mesh.run(3 * SECOND, () -> {});
        Node first = (Node) mesh.nodes.get(0);
        KEYS.forEach(key -> first.connect(key, "owner"));
        mesh.run(2 * SECOND, () -> {});
        first.sessions.replaceAll((key, session) -> new Parcel(
                session.title(),
                Bytes.EMPTY,
                IntStream.range(0, MESSAGES).mapToObj(i -> message(key + i)).toList()));
        return mesh;
    }

    private static Envelope message(String id) {
        return new Envelope(id, "t", Bytes.wrap(new byte[1000]), "", 0, "n", false, "", 0, Map.of(), Envelope.NEVER);
    }

    private static void connectSome(SimulatedMesh mesh, long forNs) {
        mesh.run(forNs, () -> {
            if (mesh.random.nextInt(15) == 0) {
                mesh.any(running(mesh).filter(Node::isReady))
                        .orElseThrow()
                        .connect(KEYS.get(mesh.random.nextInt(KEYS.size())), "owner");
            }
        });
    }

    private static List<Parcel> sessionsOf(SimulatedMesh mesh, String key) {
        return running(mesh)
                .flatMap(node -> Stream.ofNullable(node.sessions.get(key)))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepOneWholeSessionWhileClientsMoveAndNodesDrain(long seed) {
        SimulatedMesh mesh = start(seed);
        for (int round = 0; round < 3; round++) {
            connectSome(mesh, 3 * SECOND);
            mesh.run(2 * SECOND, () -> {});
            Node leaving = mesh.any(running(mesh)).orElseThrow();
            leaving.drain();
            do {
                connectSome(mesh, SECOND / 5);
            } while (leaving.roaming.isMoving());
            assertThat(leaving.roaming.undelivered()).as("%s", mesh.events).isZero();
            mesh.end(leaving, true);
            mesh.start(new Node(mesh));
        }
        mesh.run(10 * SECOND, () -> {});
        for (String key : KEYS) {
            assertThat(sessionsOf(mesh, key).stream()
                            .map(session -> session.messages().size()))
                    .as("%s after %s", key, mesh.events)
                    .containsExactly(MESSAGES);
        }
        running(mesh)
                .forEach(node ->
                        assertThat(node.outcomes).hasSize(node.claims).doesNotContain(Roaming.Outcome.UNDECIDED));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLeaveOneSessionAfterAPartition(long seed) {
        SimulatedMesh mesh = start(seed);
        mesh.isolate(mesh.nodes.get(0), 12 * SECOND);
        connectSome(mesh, 11 * SECOND);
        mesh.run(20 * SECOND, () -> {});
        KEYS.forEach(key -> assertThat(sessionsOf(mesh, key))
                .as("%s after %s", key, mesh.events)
                .hasSize(1));
    }

    @Test
    void shouldRefuseAnotherPrincipalOnEveryNode() {
        SimulatedMesh mesh = start(1);
        running(mesh).forEach(node -> node.connect("a", "stranger"));
        mesh.run(3 * SECOND, () -> {});
        running(mesh).forEach(node -> assertThat(node.outcomes).endsWith(Roaming.Outcome.FOREIGN));
        assertThat(((Node) mesh.nodes.get(0)).sessions.get("a").messages()).hasSize(MESSAGES);
    }

    @Test
    void shouldNotBeginASecondSessionOnANodeThatDrainsWhileItAsks() {
        SimulatedMesh mesh = start(1);
        Node asking = (Node) mesh.nodes.get(1);
        asking.connect("a", "owner");
        asking.drain();
        mesh.run(3 * SECOND, () -> {});
        assertThat(asking.outcomes).containsExactly(Roaming.Outcome.UNDECIDED);
        assertThat(sessionsOf(mesh, "a"))
                .singleElement()
                .satisfies(session -> assertThat(session.messages()).hasSize(MESSAGES));
    }

    @Test
    void shouldForgetTheMessagesOfEarlierMovesWhileOthersKeepArriving() {
        SimulatedMesh mesh = start(1);
        Node one = (Node) mesh.nodes.get(1);
        Node other = (Node) mesh.nodes.get(2);
        one.connect("a", "owner");
        mesh.run(2 * SECOND, () -> {});
        Envelope first = one.sessions.get("a").messages().get(0);
        other.connect("a", "owner");
        for (int i = 0; i < 8; i++) {
            (i % 2 == 0 ? one : other).connect("b", "owner");
            mesh.run(SECOND, () -> {});
        }
        other.sessions.compute("a", (key, session) -> new Parcel(session.title(), Bytes.EMPTY, List.of(message("a0"))));
        one.connect("a", "owner");
        mesh.run(2 * SECOND, () -> {});
        assertThat(one.sessions.get("a").messages()).singleElement().isNotSameAs(first);
    }
}
