package io.nexusd.frontend.mqtt;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Roaming;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.model.ClientIdPattern;
import io.nexusd.model.MqttClients;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Testament;
import io.nexusd.model.note.RoamingNote.Title;
import io.nexusd.security.Action;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Sha256;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sessions that this node holds. In: connections that want one, and the decisions of the router about client ids. Out: claims, and the
 * sessions that end or leave.
 */
final class SessionTable {

    /** The part of the memory limit that {@link RetainedOrder} may take. */
    private static final int ORDER_MEMORY_DIVISOR = 24;

    private static final String TAKEN_OVER = "another connection has the same client id";

    private final MqttNode node;
    private final Map<String, ClientSession> byKey = new HashMap<>();
    /** One for each connection that waits for its CONNACK. */
    private final Map<Long, Connection> claims = new HashMap<>();

    private final Arrivals arrivals = new Arrivals();
    private final SessionServices services;
    private final Account memory;
    private final Runnable onUsed;
    /** The will of the session that is being released, for the node that takes its client id. */
    private Optional<Testament> surrendered = Optional.empty();

    private long lastClaim;
    private boolean isSealed;
    private boolean isOpening;

    /** Creates an empty table. It calls {@code onUsed} when a session arrives, which needs ticks even if the port is off. */
    SessionTable(MqttNode node, Wills wills, Runnable onUsed) {
        this.node = node;
        this.onUsed = onUsed;
        memory = node.bus().memory().open(Holder.SUBSCRIPTIONS);
        RetainedOrder order = new RetainedOrder(node.bus().memory().limit() / ORDER_MEMORY_DIVISOR);
        services = new SessionServices(node, wills, order, new AbsentMembers(node), this::onEnded);
    }

    void listen() {
        node.bus().on(Roaming.DECIDED, this::onDecided);
        node.bus().on(Roaming.RELEASE, this::onRelease);
        node.bus().on(Roaming.ARRIVED, this::onArrived);
        node.bus()
                .on(
                        Roaming.OUTDATED,
                        parcel -> countLost(parcel, "its node was out of reach when the client connected"));
        node.bus().on(Roaming.WILL_DUE, services.wills()::onDue);
        node.bus()
                .on(
                        Roaming.WILL_SPENT,
                        title -> Optional.ofNullable(byKey.get(title.key()))
                                .filter(session -> session.isInsuredAs(title))
                                .ifPresent(ClientSession::onWillSpent));
        node.bus().answer(Roaming.CLIENTS, selection -> Future.succeededFuture(select(selection)));
    }

    private MqttClients select(MqttClients.Selection selection) {
        arrivals.keys().forEach(this::open);
        ClientIdPattern pattern = new ClientIdPattern(selection.pattern());
        List<ClientSession> matching = byKey.values().stream()
                .filter(session -> pattern.matches(session.clientId()))
                .filter(session -> !selection.isAwayOnly() || session.connection() == null)
                .toList();
        int connected = (int) matching.stream()
                .filter(session -> session.connection() != null)
                .count();
        long nowNs = System.nanoTime();
        List<MqttClients.Client> first = matching.stream()
                .filter(session -> session.clientId().compareTo(selection.after()) > 0)
                .sorted(Comparator.comparing(ClientSession::clientId))
                .limit(selection.limit())
                .map(session -> session.view(nowNs))
                .toList();
        if (selection.ends()) {
            matching.forEach(session -> session.end(Reason.ADMINISTRATIVE_ACTION, "an operator has ended its session"));
        }
        return new MqttClients(first, connected, matching.size() - connected);
    }

    /** Finds or creates the session of a connection, which is then accepted or refused. */
    void claim(Connection connection) {
        ConnectRequest request = connection.request();
        claims.put(++lastClaim, connection);
        node.bus()
                .publish(
                        Roaming.CLAIM,
                        new Roaming.Claim(
                                lastClaim,
                                digest(request.clientId()),
                                digest(connection.caller().principal()),
                                request.isClean(),
                                request.isAssigned()));
    }

    /** Whether a principal has a connection with a client id. */
    boolean isConnected(String clientId, Caller caller) {
        ClientSession session = byKey.get(digest(clientId));
        return session != null
                && session.connection() != null
                && session.caller().principal().equals(caller.principal());
    }

    private static String digest(String text) {
        return Sha256.hex(text).substring(0, 32);
    }

    private void onDecided(Roaming.Decided decided) {
        Connection connection = claims.remove(decided.id());
        switch (decided.outcome()) {
            case GRANTED -> grant(connection, decided.title());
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

    private void grant(Connection connection, Title title) {
        ConnectRequest request = connection.request();
        open(title.key());
        ClientSession known = byKey.get(title.key());
        boolean isOfAnother = known != null && !known.title().owner().equals(title.owner());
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
        int limit = node.settings().mqtt().maxSessions();
        if (!isPresent && byKey.size() + arrivals.size() >= limit) {
            connection.fail(
                    Reason.QUOTA_EXCEEDED,
                    "this node has " + limit
                            + " sessions, as many as are allowed (mqtt.max-sessions); use another node");
        }
        if (isPresent) {
            known.setTitle(title);
        } else if (connection.isClosed()) {
            release(title, Optional.empty());
        } else {
            add(new ClientSession(services, title, request.clientId(), connection.caller()));
        }
        if (!connection.isClosed()) {
            connection.accept(byKey.get(title.key()), isPresent);
        }
    }

    private void add(ClientSession session) {
        byKey.put(session.title().key(), session);
        node.meters().sessions.set(byKey.size());
    }

    private void remove(ClientSession session) {
        byKey.remove(session.title().key());
        node.meters().sessions.set(byKey.size());
    }

    private void onEnded(ClientSession session) {
        remove(session);
        release(session.title(), Optional.empty());
    }

    private void onRelease(Roaming.Release release) {
        open(release.title().key());
        ClientSession session = byKey.get(release.title().key());
        if (session == null) {
            // A drain has given the session up already, and the router takes that as the answer.
            if (!isSealed) {
                release(release.title(), Optional.empty());
            }
            return;
        }
        if (release.cause() == Roaming.Cause.TAKEOVER_WITH_WILL) {
            session.surrender(will -> surrendered = Optional.of(will), false);
        } else if (release.cause() == Roaming.Cause.OUTDATED) {
            session.surrender(will -> {}, true);
            if (session.filters().waiting() > 0) {
                session.warn("its session ends with " + session.filters().waiting()
                        + " messages, because it has got a new one while this node was out of reach");
            }
        }
        if (release.moves()) {
            send(session, Reason.TAKEN_OVER, TAKEN_OVER);
        } else {
            session.end(Reason.TAKEN_OVER, TAKEN_OVER);
        }
    }

    private void send(ClientSession session, Reason reason, String text) {
        session.disconnect(reason, text);
        if (!session.hasEnded()) {
            remove(session);
            release(session.title(), Optional.of(session.leave()));
        }
    }

    private void release(Title title, Optional<Parcel> parcel) {
        node.bus().publish(Roaming.RELEASED, new Roaming.Released(title, parcel, surrendered));
        surrendered = Optional.empty();
    }

    private void onArrived(Parcel parcel) {
        if (isSealed) {
            release(parcel.title(), Optional.of(parcel));
            return;
        }
        open(parcel.title().key());
        Optional.ofNullable(byKey.get(parcel.title().key()))
                .ifPresent(older -> older.end(Reason.TAKEN_OVER, TAKEN_OVER));
        // Room for all sessions of another node like this one.
        long limit = 2L * node.settings().mqtt().maxSessions();
        if (byKey.size() + arrivals.size() >= limit) {
            refuse(parcel, "it has " + limit + " sessions, twice mqtt.max-sessions");
            return;
        }
        long nowNs = System.nanoTime();
        if (!arrivals.defer(parcel, nowNs)) {
            open(parcel, nowNs);
        }
        onUsed.run();
    }

    /** Opens the session with this key if it waits among the arrivals. */
    private void open(String key) {
        arrivals.take(key).ifPresent(arrival -> open(arrival.parcel(), arrival.atNs()));
    }

    /** Opens the arrivals that are due in batches, between which the event loop serves its connections. */
    private void openDue() {
        List<String> due = arrivals.due(System.nanoTime());
        due.forEach(this::open);
        isOpening = !due.isEmpty();
        if (isOpening) {
            node.vertx().setTimer(1, timer -> openDue());
        }
    }

    private void open(Parcel parcel, long arrivedNs) {
        try {
            add(SessionCodec.unpack(parcel, services, arrivedNs));
        } catch (InvalidProtocolBufferException | IllegalArgumentException | Violation e) {
            refuse(parcel, e.getMessage());
        }
    }

    private void refuse(Parcel parcel, String reason) {
        countLost(parcel, "this node cannot take it over: " + reason);
        release(parcel.title(), Optional.empty());
    }

    private void countLost(Parcel parcel, String reason) {
        Meters meters = node.meters().node;
        meters.targets(parcel.messages().size());
        parcel.messages().forEach(message -> meters.dropped(Meters.Dropped.DISCONNECTED, message.topic(), 1));
        node.log().log(
                ClientLog.Event.PROBLEM,
                SessionCodec.clientId(parcel),
                "another-node",
                "its session ends with " + parcel.messages().size() + " messages, because " + reason);
    }

    /** Disconnects every client, and gives up the sessions so that other nodes continue them. */
    void handOver(String text) {
        isSealed = true;
        arrivals.keys().forEach(key -> arrivals.take(key).ifPresent(arrival -> onArrived(arrival.parcel())));
        List.copyOf(byKey.values()).forEach(session -> send(session, Reason.SHUTTING_DOWN, text));
    }

    void tick(long nowNs) {
        if (!isOpening) {
            openDue();
        }
        for (ClientSession session : List.copyOf(byKey.values())) {
            session.tick(nowNs);
            session.judge();
        }
        for (RetainedOrder.Correction correction : services.order().takeDue(nowNs)) {
            Optional.ofNullable(byKey.get(correction.subscriber()))
                    .ifPresent(session -> session.filters().correct(correction));
        }
        if (byKey.isEmpty()) {
            services.order().clear();
        }
        memory.set(services.order().bytes() + arrivals.bytes());
    }

    boolean isEmpty() {
        return byKey.isEmpty() && arrivals.size() == 0;
    }
}
