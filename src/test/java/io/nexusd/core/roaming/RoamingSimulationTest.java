package io.nexusd.core.roaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Roaming;
import io.nexusd.core.cluster.SimulatedMesh;
import io.nexusd.core.cluster.SimulatedNode;
import io.nexusd.model.Bytes;
import io.nexusd.model.Capability;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.RoamingNote;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Testament;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Clients connect to random nodes, often to several at once, while nodes drain and are cut off. */
class RoamingSimulationTest {
    private static final long SECOND = SimulatedMesh.SECOND;
    private static final List<String> KEYS = List.of("a", "b", "c");
    private static final int MESSAGES = 300;
    private static final long NAMES_FLAG = 4096;

    /** A node whose frontend keeps only the number of messages of each session. */
    private static final class Node extends SimulatedNode implements RoamingNode.Frontend {
        final RoamingNode roaming = new RoamingNode(peers, this);
        final Map<String, Parcel> sessions = new HashMap<>();
        final List<Roaming.Outcome> outcomes = new ArrayList<>();
        final Map<String, Testament> wills = new HashMap<>();
        final List<String> published = new ArrayList<>();
        final List<String> spent = new ArrayList<>();
        int claims;
        boolean retries;
        boolean isReleased;

        Node(SimulatedMesh mesh) {
            super(mesh);
        }

        void connect(String key, String owner) {
            mesh.log("connect " + key + " at " + this);
            roaming.onClaim(new Roaming.Claim(++claims, key, owner, false, false));
        }

        void connect(String key, boolean isClean) {
            mesh.log("connect " + key + (isClean ? " clean" : "") + " at " + this);
            roaming.onClaim(new Roaming.Claim(++claims, key, "owner", isClean, false));
        }

        @Override
        protected long capabilities() {
            return isReleased ? Capability.ALL & ~NAMES_FLAG : Capability.ALL;
        }

        void insure(String key, long delayMs) {
            wills.put(key, new Testament(sessions.get(key).title(), Bytes.utf8("offline"), delayMs));
            roaming.onWillChanged(wills.get(key));
        }

        @Override
        public void onOutdated(Parcel parcel) {
            mesh.log("outdated " + parcel.title());
        }

        @Override
        public void onWillDue(Roaming.DueWill due) {
            published.add(due.will().title().key());
        }

        @Override
        public void onWillSpent(RoamingNote.Title title) {
            spent.add(title.key());
        }

        void drain() {
            peers.onDraining(id);
            mesh.nodes.forEach(other -> other.peers.onDraining(id));
            List.copyOf(sessions.values())
                    .forEach(session -> release(new Roaming.Release(session.title(), true, Roaming.Cause.TAKEOVER)));
        }

        @Override
        public void onDecided(Roaming.Decided decided) {
            later(() -> {
                outcomes.add(decided.outcome());
                mesh.log(decided.outcome() + " " + decided.title().key() + " at " + this);
                if (retries && decided.outcome() == Roaming.Outcome.UNDECIDED) {
                    connect(decided.title().key(), decided.title().owner());
                }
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
                    Optional.ofNullable(sessions.remove(release.title().key())).filter(any -> release.moves()),
                    Optional.ofNullable(wills.remove(release.title().key()))
                            .filter(any -> release.cause() == Roaming.Cause.TAKEOVER_WITH_WILL))));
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
            roaming.onDown(peer, reason);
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

    @Test
    void shouldGiveNamesAndTheirCopiesOnlyToNodesThatKnowThem() {
        SimulatedMesh mesh = new SimulatedMesh(1);
        Node holder = new Node(mesh);
        Node released = new Node(mesh);
        released.isReleased = true;
        mesh.start(holder);
        mesh.start(released);
        mesh.run(3 * SECOND, () -> {});
        String name = RoamingNote.Title.NAME_PREFIX + "a";
        holder.connect("a", "owner");
        holder.connect(name, "owner");
        mesh.run(2 * SECOND, () -> {});
        holder.roaming.onNameChanged(new Testament(holder.sessions.get(name).title(), Bytes.utf8("state"), 0));

        holder.drain();
        mesh.run(3 * SECOND, () -> {});
        assertThat(released.sessions).containsOnlyKeys("a");
        assertThat(released.roaming.willBytes()).isZero();

        Node current = new Node(mesh);
        mesh.start(current);
        mesh.run(3 * SECOND, () -> {});
        assertThat(current.sessions).containsOnlyKeys(name);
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

    @ParameterizedTest
    @MethodSource("seeds")
    @ValueSource(longs = {-16, 77, 140, 161})
    void shouldLeaveOneOfSimultaneousConnectionsWhileNodesPauseAndLinksBreak(long seed) {
        SimulatedMesh mesh = start(seed);
        running(mesh).forEach(node -> node.retries = true);
        for (int round = 0; round < 4; round++) {
            mesh.run(6 * SECOND, () -> {
                Optional<Node> one = mesh.any(running(mesh).filter(Node::isReady));
                int dice = mesh.random.nextInt(200);
                if (dice < 30) {
                    one.ifPresent(node -> node.connect(KEYS.get(dice % KEYS.size()), mesh.random.nextBoolean()));
                } else if (dice == 30) {
                    one.ifPresent(node -> mesh.freeze(node, mesh.random.nextLong(9 * SECOND)));
                } else if (dice == 31) {
                    one.ifPresent(node -> mesh.any(running(mesh).filter(other -> !other.equals(node)))
                            .ifPresent(other -> mesh.cut(node, other, mesh.random.nextLong(9 * SECOND))));
                }
            });
            mesh.run(30 * SECOND, () -> {});

            KEYS.forEach(key -> assertThat(sessionsOf(mesh, key))
                    .as("%s after %s", key, mesh.events)
                    .hasSize(1));
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldNotLetAClaimFromBeforeAPauseEndALaterConnection(long seed) {
        SimulatedMesh mesh = start(seed);
        Node paused = (Node) mesh.nodes.get(1);
        Node later = (Node) mesh.nodes.get(2);
        paused.connect("a", mesh.random.nextBoolean());
        mesh.freeze(paused, (4 + mesh.random.nextInt(12)) * SECOND);
        mesh.run(3 * SECOND, () -> {});
        later.connect("a", mesh.random.nextBoolean());
        mesh.run(30 * SECOND, () -> {});

        assertThat(running(mesh).filter(node -> node.sessions.containsKey("a")))
                .as("%s", mesh.events)
                .containsExactly(later);
    }

    private static List<String> published(SimulatedMesh mesh) {
        return running(mesh).flatMap(node -> node.published.stream()).toList();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldWaitForTheSessionOfANodeThatIsOutOfReachForAMoment(long seed) {
        SimulatedMesh mesh = start(seed);
        mesh.isolate(mesh.nodes.get(0), 7 * SECOND / 2);
        mesh.run(mesh.random.nextInt(3) * SECOND, () -> {});
        Node asking = (Node) mesh.nodes.get(1);
        asking.connect("a", "owner");
        mesh.run(12 * SECOND, () -> {});
        assertThat(asking.outcomes).as("%s", mesh.events).containsExactly(Roaming.Outcome.GRANTED);
        assertThat(asking.sessions.get("a").messages()).as("%s", mesh.events).hasSize(MESSAGES);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldPublishTheWillsOfAKilledNodeOnceUnlessTheirClientsReconnect(long seed) {
        SimulatedMesh mesh = start(seed);
        Node first = (Node) mesh.nodes.get(0);
        first.insure("a", 0);
        first.insure("b", 0);
        first.insure("c", 40_000);
        mesh.run(2 * SECOND, () -> {});
        assertThat(willBytes(mesh)).as("at the node and at its standby").isEqualTo(2 * first.roaming.willBytes());
        assertThat(first.roaming.willBytes()).isPositive();
        mesh.end(first, false);
        mesh.any(running(mesh)).orElseThrow().connect("b", "owner");
        mesh.run(25 * SECOND, () -> {});
        assertThat(published(mesh)).as("%s", mesh.events).containsExactly("a");
        mesh.run(35 * SECOND, () -> {});
        assertThat(published(mesh)).as("%s", mesh.events).containsExactly("a", "c");
    }

    private static long willBytes(SimulatedMesh mesh) {
        return running(mesh).mapToLong(node -> node.roaming.willBytes()).sum();
    }

    @Test
    void shouldTellANodeThatReturnsWhichWillsAreSpent() {
        SimulatedMesh mesh = start(1);
        Node first = (Node) mesh.nodes.get(0);
        first.insure("a", 0);
        first.insure("b", 0);
        first.roaming.onWillChanged(Testament.withdrawn(first.sessions.get("b").title()));
        mesh.run(2 * SECOND, () -> {});
        mesh.isolate(first, 20 * SECOND);
        mesh.run(40 * SECOND, () -> {});
        assertThat(published(mesh)).containsExactly("a");
        assertThat(first.spent).containsExactly("a");
    }

    @Test
    void shouldPublishAWillOnTheNodeThatTakesOver() {
        SimulatedMesh mesh = start(1);
        ((Node) mesh.nodes.get(0)).insure("a", 0);
        Node asking = (Node) mesh.nodes.get(2);
        asking.roaming.onClaim(new Roaming.Claim(1, "a", "owner", true, false));
        mesh.run(3 * SECOND, () -> {});
        assertThat(asking.published).containsExactly("a").isEqualTo(published(mesh));
    }

    @Test
    void shouldPublishAPostponedWillOnlyIfItsClientHasNotConnectedElsewhere() {
        SimulatedMesh mesh = start(1);
        Node first = (Node) mesh.nodes.get(0);
        Stream.of("a", "b")
                .forEach(key -> first.roaming.onWillPostponed(
                        new Testament(first.sessions.get(key).title(), Bytes.utf8("offline"), 0)));
        ((Node) mesh.nodes.get(2)).connect("a", "owner");
        mesh.run(15 * SECOND, () -> {});
        assertThat(published(mesh)).containsExactly("b");
    }

    @Test
    void shouldGiveAnUnprotectedIdToAnotherPrincipalWithoutItsMessages() {
        SimulatedMesh mesh = start(1);
        Node first = (Node) mesh.nodes.get(0);
        first.roaming.onProtection(
                new Roaming.Protection(first.sessions.get("a").title(), false));
        Node asking = (Node) mesh.nodes.get(2);
        asking.connect("a", "stranger");
        mesh.run(3 * SECOND, () -> {});
        assertThat(asking.outcomes).containsExactly(Roaming.Outcome.GRANTED);
        assertThat(sessionsOf(mesh, "a"))
                .singleElement()
                .satisfies(session -> assertThat(session.messages()).isEmpty());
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
