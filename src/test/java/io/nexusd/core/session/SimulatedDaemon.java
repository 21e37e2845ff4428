package io.nexusd.core.session;

import io.nexusd.bus.Interests;
import io.nexusd.bus.Recovery;
import io.nexusd.core.cluster.SimulatedMesh;
import io.nexusd.core.cluster.SimulatedNode;
import io.nexusd.core.compat.ReplayQuery;
import io.nexusd.core.replay.ReplayLimits;
import io.nexusd.core.replay.ReplayNode;
import io.nexusd.core.store.History;
import io.nexusd.core.store.Store;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Position;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Settings;
import io.nexusd.model.Topic;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.ReplayNote;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The real {@link ReplayNode}, history and sessions of one node, with the least routing between them. */
final class SimulatedDaemon extends SimulatedNode {
    static final long LINGER_NS = 30 * SimulatedMesh.SECOND;
    private static final Caller CALLER = Caller.anonymous("", true);
    private static final Settings.Delivery RULES = new TestSettings().build().delivery();

    private final Meters meters;
    private final ReplayNode replay;
    private final History history;
    private final Map<NodeId, Set<String>> routes = new HashMap<>();
    private final Map<String, Session> sessions = new TreeMap<>();
    private final SessionOutlet outlet = new DetachedOutlet() {
        @Override
        void survey(Recovery.Survey survey, Consumer<Recovery.Surveyed> reply) {
            replay.survey(survey, found -> later(() -> reply.accept(found)));
        }

        @Override
        void read(Recovery.Read read, Consumer<Recovery.Found> reply) {
            later(() -> replay.read(read, found -> later(() -> reply.accept(found))));
        }

        @Override
        int pageBytes(int logs) {
            return 1500;
        }

        @Override
        long nowNs() {
            return mesh.nowNs;
        }
    };
    private Set<String> interest = Set.of();

    boolean hasReleasedClients;

    SimulatedDaemon(SimulatedMesh mesh, Meters meters, long logBytes) {
        super(mesh);
        this.meters = meters;
        Store store = new Store(peers.self().value());
        history = new History(store, 20, 1_000_000);
        replay = new ReplayNode(
                peers,
                store,
                "c",
                new ReplayLimits(logBytes, logBytes, LINGER_NS),
                (peer, filters) -> routes.getOrDefault(peer, Set.of()).containsAll(filters),
                event -> later(() ->
                        sessions.values().forEach(session -> session.catchUp().onInterrupted(event, mesh.nowNs))));
    }

    void publish(String messageId, String topic) {
        Envelope message = replay.append(
                new Envelope(
                        messageId,
                        topic,
                        Bytes.utf8(messageId),
                        "",
                        1,
                        id.value(),
                        false,
                        "",
                        0,
                        Map.of(),
                        Envelope.NEVER),
                mesh.nowNs);
        route(message);
        for (SimulatedNode node : mesh.nodes) {
            if (node instanceof SimulatedDaemon peer && matches(routes.getOrDefault(peer.id, Set.of()), topic)) {
                if (peers.isSparse()) {
                    replay.beforeForward(peer.id);
                }
                mesh.forward(id, peer.id, () -> {
                    peer.replay.onForwarded(message);
                    peer.route(message);
                });
            }
        }
    }

    private static boolean matches(Collection<String> filters, String topic) {
        return filters.stream().anyMatch(filter -> Topic.matches(filter, topic));
    }

    private void route(Envelope envelope) {
        List<Session> receivers = sessions.values().stream()
                .filter(session -> matches(session.options().filters(), envelope.topic()))
                .toList();
        if (!receivers.isEmpty()) {
            QueuedMessage message =
                    new QueuedMessage(envelope, history.record(envelope), QueuedMessage.Kind.LIVE, true, mesh.nowNs);
            later(() -> receivers.forEach(session -> session.offer(message, RULES, null, mesh.nowNs)));
        }
    }

    /** Opens a subscription, or resumes it if there is a position. */
    void open(String name, String filter, Optional<Position> position, String lastId, SubscriberSink sink) {
        SubscribeOptions options = new SubscribeOptions(
                "", List.of(filter), "", 150, false, false, Optional.empty(), Optional.empty(), 0, true);
        boolean isKnown =
                sessions.containsKey(name) && position.orElseThrow().home().equals(id.value());
        if (!isKnown) {
            sessions.put(name, new Session(CALLER, name, options, RULES, meters, outlet));
            sessions.get(name).catchUp().begin(replay.start());
        }
        Session session = sessions.get(name);
        if (position.isEmpty()) {
            session.attach(sink, mesh.nowNs);
            session.start(new Notice.SubscriptionInfo(name, options.filters(), false, 0, false), mesh.nowNs);
            return;
        }
        session.resume(sink, CALLER, mesh.nowNs);
        ResumeOptions request = new ResumeOptions(
                name,
                ResumeOptions.GapRecovery.REPLAY,
                lastId,
                Map.of(),
                false,
                options.filters(),
                options,
                position,
                0);
        Interests.Replayed found = new ReplayQuery(history, any -> List.of())
                .of(Resumptions.replayOfKnown(session, request), Long.MAX_VALUE, mesh.nowNs);
        later(() -> new ResumeDecision(session, request, isKnown, meters).start(position, found, mesh.nowNs));
    }

    void onStreamClosed(String name) {
        later(() -> Optional.ofNullable(sessions.get(name))
                .ifPresent(session -> session.linger(false, mesh.nowNs + LINGER_NS)));
    }

    void drain() {
        mesh.log("drain " + id);
        replay.seal();
    }

    @Override
    protected void step(boolean isNewSecond) {
        if (isNewSecond) {
            replay.tick();
            Position floor = replay.floor();
            later(() -> sessions.values().stream()
                    .filter(session -> session.state() instanceof SessionState.Streaming)
                    .forEach(session -> session.catchUp().onFloor(floor)));
        }
        if (peers.isDraining(id) && !hasReleasedClients && replay.unaware() == 0) {
            hasReleasedClients = true;
            sessions.clear();
            replay.handOver(isTaken -> mesh.end(this, true));
        }
        replay.advance();
        interest = sessions.values().stream()
                .flatMap(session -> session.options().filters().stream())
                .collect(Collectors.toSet());
        sessions.values()
                .removeIf(session ->
                        session.state() instanceof SessionState.Detached detached && detached.isOver(mesh.nowNs));
        later(() -> sessions.values().forEach(session -> session.tick(mesh.nowNs)));
    }

    @Override
    protected void onUp(NodeIdentity peer) {
        replay.onUp(peer);
    }

    @Override
    protected void onDown(NodeId peer, RemovalReason reason) {
        routes.remove(peer);
        replay.onDown(peer, reason);
    }

    @Override
    protected void onSuspected(NodeId peer, boolean isSuspected) {
        replay.onSuspected(peer, isSuspected);
    }

    @Override
    protected void onReset(NodeId peer) {
        replay.onReset(peer);
    }

    @Override
    protected void onNote(NodeId from, Note note) {
        replay.onNote(from, (ReplayNote) note);
    }

    @Override
    protected void onReached(SimulatedNode peer) {
        Set<String> wanted = ((SimulatedDaemon) peer).interest;
        if (!wanted.equals(routes.put(peer.id, wanted))) {
            replay.onInterest(peer.id, List.copyOf(wanted));
        }
    }
}
