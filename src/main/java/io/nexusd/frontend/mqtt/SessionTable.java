package io.nexusd.frontend.mqtt;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.session.durable.HeldSessions;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.core.session.storage.SessionStore;
import io.nexusd.model.ClientIdPattern;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Roll;
import io.nexusd.proto.notes.Wire.RollCall;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.security.Action;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Sha256;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.Timer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The MQTT sessions of this node. Gives each connection its session, and ends the earlier connection of its client id. */
final class SessionTable implements HeldSessions.Kind<ClientSession> {
    /** The part of the memory limit that {@link RetainedOrder} may take. */
    private static final int ORDER_MEMORY_DIVISOR = 24;

    /** Longer than a publish waits for stored sessions, so that only a node that hangs reaches it. */
    private static final long MAX_DECISION_WAIT_MS = 25_000;

    private static final String TAKEN_OVER = "another connection has the same client id";

    private final MqttNode node;
    private final HeldSessions<ClientSession> held;
    private final SessionServices services;
    private final Account memory;
    private final Runnable onUsed;
    private final SessionEviction eviction;
    /** The will of the session that is being released, for the node that takes its client id. */
    private Optional<Testament> surrendered = Optional.empty();

    /** Creates an empty table. It calls {@code onUsed} when a session arrives, which needs ticks even if the port is off. */
    SessionTable(MqttNode node, Wills wills, Runnable onUsed) {
        this.node = node;
        this.onUsed = onUsed;
        eviction = new SessionEviction(node);
        held = new HeldSessions<>(
                node.vertx(), node.bus(), node.meters().node, node.sessions().store(), this);
        memory = node.bus().memory().open(Holder.SUBSCRIPTIONS);
        RetainedOrder order = new RetainedOrder(node.bus().memory().limit() / ORDER_MEMORY_DIVISOR);
        services = new SessionServices(node, wills, order, new AbsentMembers(node), eviction, this::onEnded);
    }

    void listen() {
        held.listen();
        node.bus().on(Roaming.WILL_DUE, services.wills()::onDue);
        node.bus()
                .on(
                        Roaming.WILL_SPENT,
                        epoch -> Optional.ofNullable(held.get(epoch.getKey()))
                                .filter(session -> session.isInsuredAs(epoch))
                                .ifPresent(ClientSession::onWillSpent));
        node.bus().answer(Roaming.CLIENTS, selection -> Future.succeededFuture(select(selection)));
    }

    private Roll select(RollCall selection) {
        ClientIdPattern pattern = new ClientIdPattern(selection.getPattern());
        List<ClientSession> matching = held.all().stream()
                .filter(session -> pattern.matches(session.clientId()))
                .filter(session -> !selection.getAwayOnly() || session.connection() == null)
                .toList();
        int connected = (int) matching.stream()
                .filter(session -> session.connection() != null)
                .count();
        long nowNs = System.nanoTime();
        List<Roll.Client> first = matching.stream()
                .filter(session -> session.clientId().compareTo(selection.getAfter()) > 0)
                .sorted(Comparator.comparing(ClientSession::clientId))
                .limit(selection.getLimit())
                .map(session -> session.view(nowNs))
                .toList();
        if (selection.getEnds()) {
            matching.forEach(session -> session.end(Reason.ADMINISTRATIVE_ACTION, "an operator has ended its session"));
        }
        return Roll.newBuilder()
                .addAllFirst(first)
                .setConnected(connected)
                .setAway(matching.size() - connected)
                .build();
    }

    /** Finds or creates the session of a connection, which is then accepted or refused. */
    void claim(Connection connection) {
        ConnectRequest request = connection.request();
        String key = digest(request.clientId());
        String owner = digest(connection.caller().principal());
        held.claim(
                id -> new Roaming.Claim(id, key, owner, request.isClean(), request.isAssigned()),
                decided -> onDecided(connection, decided));
    }

    /** Whether a principal has a connection with a client id. */
    boolean isConnected(String clientId, Caller caller) {
        ClientSession session = held.get(digest(clientId));
        return session != null
                && session.connection() != null
                && session.caller().principal().equals(caller.principal());
    }

    private static String digest(String text) {
        return Sha256.hex(text).substring(0, 32);
    }

    private void onDecided(Connection connection, Roaming.Decided decided) {
        switch (decided.outcome()) {
            case GRANTED -> grant(connection, decided.epoch(), decided.mayMerge());
            case FOREIGN -> {
                String text = "the client id '"
                        + SafeText.excerpt(connection.request().clientId())
                        + "' belongs to another principal; choose another one";
                node.audit()
                        .refused(
                                connection.caller(),
                                new Refusal(
                                        Refusal.Kind.DENIED,
                                        text,
                                        Action.SUBSCRIBE.text(),
                                        connection.request().clientId(),
                                        "client-id"));
                connection.dismiss(Reason.NOT_AUTHORIZED, text);
            }
            case SUPERSEDED -> connection.dismiss(Reason.BUSY, "a later connection has the same client id");
            case UNDECIDED ->
                connection.fail(Reason.BUSY, "the node that may have the session does not answer; try again");
        }
    }

    private void grant(Connection connection, Title epoch, boolean mayMerge) {
        ConnectRequest request = connection.request();
        ClientSession known = held.get(epoch.getKey());
        SessionStore store = node.sessions().store();
        boolean wasStored = known != null && known.journal().isOn();
        boolean outlasts = request.expiryS() > 0;
        // The client of a stored session is needed to make room on a full disk.
        if (wasStored ? store.committed().failed() : outlasts) {
            store.refusal().ifPresent(problem -> connection.fail(Reason.BUSY, problem));
        }
        boolean isOfAnother = known != null && !known.epoch().getOwner().equals(epoch.getOwner());
        if (known != null && (isOfAnother || !connection.isClosed())) {
            services.wills().takeOver(() -> {
                known.disconnect(Reason.TAKEN_OVER, TAKEN_OVER);
                known.tick(System.nanoTime());
                if (isOfAnother || request.isClean() || !known.isAllowedTo(connection.caller())) {
                    known.end(Reason.TAKEN_OVER, TAKEN_OVER);
                }
            });
        }
        boolean isPresent = known != null && !known.hasEnded();
        if (known == null && !connection.isClosed()) {
            findPlace(connection);
        }
        if (isPresent) {
            known.setTitle(epoch);
        } else if (connection.isClosed()) {
            release(epoch, Optional.empty());
        } else {
            Journal journal = outlasts ? held.newJournal(epoch.getKey(), mayMerge) : Journal.NONE;
            held.add(epoch, new ClientSession(services, epoch, request.clientId(), connection.caller(), journal));
        }
        if (!connection.isClosed()) {
            ClientSession session = held.get(epoch.getKey());
            connection.accept(session, isPresent, wasStored);
            if (mayMerge || store.isRemote()) {
                session.awaitFirstFilters();
            }
        }
    }

    /**
     * Refuses a new client id unless a place is free, or an absent session gives up its place. One place is enough even
     * above the limit, where a node is after it has taken over the sessions of another node.
     */
    private void findPlace(Connection connection) {
        int limit = node.settings().mqtt().maxSessions();
        if (held.size() >= limit && !eviction.makeRoomForSession(held::opened)) {
            connection.fail(
                    Reason.QUOTA_EXCEEDED,
                    "this node has " + limit
                            + " sessions, as many as are allowed (mqtt.max-sessions); use another node");
        }
    }

    private void onEnded(ClientSession session) {
        if (session.isDeleted()) {
            held.delete(session.epoch(), surrendered, session.isEndedByOperator());
            surrendered = Optional.empty();
        } else {
            release(session.epoch(), Optional.empty());
        }
    }

    @Override
    public long beginning(ClientSession session) {
        return session.filters().all().stream().mapToLong(Filter::since).max().orElse(0);
    }

    @Override
    public Title epoch(ClientSession session) {
        return session.epoch();
    }

    @Override
    public Optional<Parcel> vacate(ClientSession session) {
        session.surrender(will -> {}, true);
        session.disconnect(Reason.TAKEN_OVER, TAKEN_OVER);
        return session.hasEnded() ? Optional.empty() : Optional.of(session.leave());
    }

    @Override
    public void absorb(ClientSession session, Parcel earlier) {
        try {
            SessionCodec.merge(earlier, session);
        } catch (InvalidProtocolBufferException | Violation e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public boolean has(Title epoch) {
        return !SessionEpochs.isName(epoch);
    }

    /** Room for all sessions of another node like this one. */
    @Override
    public long capacity() {
        return 2L * node.settings().mqtt().maxSessions();
    }

    @Override
    public void onChanged() {
        node.meters().sessions.set(held.openedSize());
        if (!isEmpty()) {
            onUsed.run();
        }
    }

    @Override
    public void reopen(ClientSession session) {
        if (session.connection() == null || session.connection().expiryNs() > 0) {
            send(session, Reason.BUSY, "its session is stored on another node from now on; connect again");
        }
    }

    @Override
    public void onReplaced(ClientSession session) {
        session.end(Reason.TAKEN_OVER, TAKEN_OVER);
    }

    @Override
    public void onWanted(ClientSession session, Roaming.Release release) {
        switch (release.cause()) {
            case TAKEOVER_WITH_WILL -> session.surrender(will -> surrendered = Optional.of(will), false);
            case ENDED -> session.surrender(will -> {}, false);
            case OUTDATED -> {
                session.surrender(will -> {}, true);
                if (!release.moves() && session.filters().waiting() > 0) {
                    session.warn("its session ends with " + session.filters().waiting()
                            + " messages, because it has got a new one while this node was out of reach");
                }
            }
            default -> {}
        }
        if (release.moves()) {
            send(session, Reason.TAKEN_OVER, TAKEN_OVER);
        } else {
            session.end(Reason.TAKEN_OVER, TAKEN_OVER);
        }
    }

    /**
     * The next node cannot learn that the router has refused a QoS 2 packet, so the session stays until the router has
     * decided. A drain has waited for that as long as it can.
     */
    private void send(ClientSession session, Reason reason, String text) {
        session.disconnect(reason, text);
        if (session.hasEnded()) {
            return;
        }
        EarlierPublishes earlier = session.earlierPublishes();
        if (earlier.isEmpty() || held.isSealed()) {
            earlier.abandon();
            release(session.epoch(), Optional.of(session.leave()));
        } else {
            whenDecided(earlier, () -> send(session, reason, text));
        }
    }

    private void whenDecided(EarlierPublishes earlier, Runnable action) {
        Timer limit = node.vertx().timer(MAX_DECISION_WAIT_MS);
        Future.any(earlier.decided(), limit.onSuccess(late -> earlier.abandon()))
                .onSuccess(first -> {
                    limit.cancel();
                    node.later(action);
                });
    }

    private void release(Title epoch, Optional<Parcel> parcel) {
        held.remove(epoch, parcel, surrendered);
        surrendered = Optional.empty();
    }

    @Override
    public ClientSession open(Parcel parcel, long arrivedNs, Journal journal) {
        boolean isLoaded = journal.isLoaded();
        try {
            ClientSession session = SessionCodec.unpack(parcel, services, arrivedNs, journal);
            if (isLoaded && session.will() != null) {
                services.wills().onLoaded();
            }
            eviction.onAbsent(session);
            return session;
        } catch (InvalidProtocolBufferException | Violation e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public void onLost(Parcel parcel, String reason) {
        node.log().log(
                ClientLog.Event.PROBLEM,
                SessionCodec.clientId(parcel),
                "another-node",
                "its session ends with " + parcel.messages().size() + " messages, because " + reason);
    }

    /** For each session, what completes when the router has decided about its QoS 2 packets. */
    List<Future<?>> undecided() {
        return held.opened().stream()
                .<Future<?>>map(ClientSession::qos2Decided)
                .filter(decided -> !decided.isComplete())
                .toList();
    }

    /** Disconnects every client, and gives up the sessions so that other nodes continue them. */
    void handOver(String text) {
        held.seal();
        held.opened().forEach(session -> send(session, Reason.SHUTTING_DOWN, text));
    }

    void tick(long nowNs) {
        held.tick();
        eviction.forgetAbsences();
        eviction.makeRoomOnDisk(held.opened());
        long earlyBytes = 0;
        for (ClientSession session : held.opened()) {
            session.tick(nowNs);
            session.judge();
            earlyBytes += session.filters().earlyBytes();
        }
        for (RetainedOrder.Correction correction : services.order().takeDue(nowNs)) {
            Optional.ofNullable(held.get(correction.subscriber()))
                    .ifPresent(session -> session.filters().correct(correction));
        }
        if (held.openedSize() == 0) {
            services.order().clear();
        }
        memory.set(services.order().bytes() + earlyBytes);
    }

    boolean isEmpty() {
        return held.size() == 0;
    }
}
