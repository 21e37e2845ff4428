package io.nexusd.frontend.mqtt;

import io.nexusd.bus.Routing;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Title;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.SafeText;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** What the node keeps for a client id between connections: subscriptions, open exchanges, and a will whose delay has not passed. */
final class ClientSession {
    private static final int SENDER_LENGTH = 16;

    private final MqttNode node;
    private final String clientId;
    private final String sender;
    private final Consumer<ClientSession> onEnded;
    private final ClientFilters filters = new ClientFilters(this);
    private final PacketIds packets = new PacketIds();
    /** The ids of the client's QoS 2 packets that it has not released. */
    private final Set<Integer> unreleased = new HashSet<>(2);

    private Title title;
    private Caller caller;
    /** Null while the client is away. */
    private Connection connection;

    /** When the client has connected, or has left. */
    private long sinceNs;

    private long endsNs;
    /** Null unless a will waits for {@link #willNs}. */
    private PlainPublication will;

    private long willNs;
    private boolean hasEnded;

    /** Creates a session whose client is away. */
    ClientSession(MqttNode node, Title title, String clientId, Caller caller, Consumer<ClientSession> onEnded) {
        this.node = node;
        this.title = title;
        this.clientId = SafeText.excerpt(clientId);
        this.caller = caller;
        this.onEnded = onEnded;
        sender = title.key().substring(0, Math.min(SENDER_LENGTH, title.key().length()));
    }

    /** Whether the rules allow every subscription to a caller, whose roles may differ from those of the last one. */
    boolean isAllowedTo(Caller returning) {
        return filters.all().stream()
                .allMatch(filter -> node.access()
                        .subscription(returning, List.of(filter.topics()), filter.group())
                        .isEmpty());
    }

    /** Continues with a connection that has sent its CONNACK. */
    void onConnected(Connection connected, Caller identified) {
        connection = connected;
        caller = identified;
        sinceNs = System.nanoTime();
        will = null;
        packets.all().stream()
                .filter(packet -> packet.state == PacketIds.State.RELEASED)
                .forEach(connected.writer()::release);
        filters.onConnected();
        filters.flush();
    }

    /**
     * The connection has ended.
     *
     * @param lastWill null for none
     */
    void onDisconnected(long expiryNs, PlainPublication lastWill, long willDelayNs) {
        connection = null;
        packets.interrupt(Feed::isShared);
        filters.onDisconnected();
        long nowNs = System.nanoTime();
        await(nowNs, nowNs + expiryNs, lastWill, nowNs + willDelayNs);
        if (expiryNs == 0) {
            finish(true);
        }
        tick(nowNs);
    }

    /** Sets when the client has left, when the session ends, and when its will, which may be null, is published. */
    void await(long leftNs, long newEndsNs, PlainPublication newWill, long newWillNs) {
        sinceNs = leftNs;
        endsNs = newEndsNs;
        will = newWill;
        willNs = newWillNs;
    }

    /** Publishes the will and ends the session when their times have come. */
    void tick(long nowNs) {
        if (connection == null && will != null && willNs - nowNs <= 0) {
            publishWill();
        }
        if (connection == null && endsNs() - nowNs <= 0) {
            finish(false);
        }
    }

    /** Disconnects the client, if it is connected. */
    void disconnect(Reason reason, String text) {
        if (connection != null && reason != Reason.NOT_AUTHORIZED) {
            connection.readWaiting();
        }
        if (connection != null && reason == Reason.SHUTTING_DOWN) {
            connection.close(reason, text);
        } else if (connection != null) {
            connection.dismiss(reason, text);
        }
    }

    /** Disconnects the client and ends the session. */
    void end(Reason reason, String text) {
        disconnect(reason, text);
        finish(reason == Reason.TAKEN_OVER);
    }

    private void finish(boolean isWanted) {
        if (!hasEnded) {
            hasEnded = true;
            filters.end(isWanted);
            publishWill();
            onEnded.accept(this);
        }
    }

    /** Ends a session whose client is away without its will, and returns what another node needs to continue it. */
    Parcel leave() {
        hasEnded = true;
        return SessionCodec.pack(this, filters.leave(), System.nanoTime());
    }

    private void publishWill() {
        PlainPublication due = will;
        will = null;
        if (due == null) {
            return;
        }
        Optional<String> problem = node.access()
                .revocation(caller, Requirement.PUBLISH)
                .map(Refusal::text)
                .or(() -> node.publisher().refusal(caller, due).map(PublishRefusal::text));
        if (problem.isPresent()) {
            warn("its will is not published: " + problem.get());
            return;
        }
        node.publisher()
                .acceptOne(due, message -> node.bus().request(Routing.PUBLISH, new Routing.Publish(List.of(message))))
                .onSuccess(published ->
                        published.refused().forEach(refused -> warn("its will is not published: " + refused.reason())));
    }

    void warn(String problem) {
        node.log().log(ClientLog.Event.PROBLEM, clientId, caller.address(), problem);
    }

    boolean hasEnded() {
        return hasEnded;
    }

    MqttNode node() {
        return node;
    }

    /** The client id, cut if it is very long. */
    String clientId() {
        return clientId;
    }

    /** A short form of the client id without control characters. */
    String name() {
        return SafeText.of(clientId);
    }

    /** Marks the messages of this client, so that a filter with No Local recognizes them on any node. */
    String sender() {
        return sender;
    }

    Title title() {
        return title;
    }

    void setTitle(Title granted) {
        title = granted;
    }

    Caller caller() {
        return caller;
    }

    /** Null while the client is away. */
    Connection connection() {
        return connection;
    }

    ClientFilters filters() {
        return filters;
    }

    PacketIds packets() {
        return packets;
    }

    Set<Integer> unreleased() {
        return unreleased;
    }

    /** When the client has connected, or has left. */
    long sinceNs() {
        return sinceNs;
    }

    /** When a session whose client is away ends. The maximum may have been lowered since it left. */
    long endsNs() {
        return sinceNs + Math.min(endsNs - sinceNs, node.settings().mqtt().maxSessionExpiryS() * 1_000_000_000L);
    }

    /** Null unless a will waits for {@link #willNs}. */
    PlainPublication will() {
        return will;
    }

    long willNs() {
        return willNs;
    }
}
