package io.nexusd.frontend.mqtt;

import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.proto.notes.Wire.Roll;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** What the node keeps for a client id between connections: subscriptions, open exchanges, and a will whose delay has not passed. */
final class ClientSession {
    private static final int SENDER_LENGTH = 16;

    /** A client that subscribes does so within this time of its CONNACK. */
    private static final long FIRST_FILTERS_NS = 1_000_000_000L;

    private final MqttNode node;
    private final String clientId;
    private final String sender;
    private final SessionServices services;
    private final Journal journal;
    private final ClientFilters filters = new ClientFilters(this);
    private final PacketIds packets = new PacketIds();
    /** By the id of each QoS 2 packet that the client has not released, whether the id may be stored. */
    private final Map<Integer, Boolean> unreleased = new HashMap<>(2);

    private final EarlierPublishes earlierPublishes = new EarlierPublishes();
    private Title epoch;
    private Caller caller;
    /** Null while the client is away. */
    private Connection connection;

    /** When the client has connected, or has left. */
    private long sinceNs;

    private long endsNs;
    /** How much longer the client has asked the session to last. */
    private long spareMs;

    private boolean isDeleted;
    private boolean isEndedByOperator;
    /** Null unless a will waits for {@link #willNs}. */
    private PlainPublication will;

    private long willNs;
    /** The time for which the client was silent before the node gave up its connection. */
    private long silentMs;
    /** The epoch under which another node has a copy of the will; null for none. */
    private Title insured;
    /** Gets a will that becomes due in place of its publication; null unless another node is taking the client id. */
    private Consumer<Testament> willReceiver;
    /** The rules by which the router was told whether the session is protected; null if it was not told. */
    private Access judged;

    private boolean isProtected = true;
    private boolean isOutdated;
    private boolean isUnannounced;

    /** Whether it stays unannounced with filters, because it comes from a copy that may lack further ones. */
    private boolean mayLackFilters;

    /** Whether a stored copy counts as unannounced, because the first filters of the client may never reach that disk. */
    private boolean awaitsFilters;

    private long announcedNs;

    private boolean hasEnded;

    /** Creates a session whose client is away. */
    ClientSession(SessionServices services, Title epoch, String clientId, Caller caller, Journal journal) {
        this.services = services;
        node = services.node();
        this.epoch = epoch;
        this.clientId = SafeText.excerpt(clientId);
        this.caller = caller;
        sender = epoch.getKey()
                .substring(0, Math.min(SENDER_LENGTH, epoch.getKey().length()));
        this.journal = journal;
        if (journal.isOn()) {
            journal.attach(new SessionSource(this));
            packets.watch(journal::onPartChanged);
        }
    }

    /** Whether the rules allow every subscription to a caller, whose roles may differ from those of the last one. */
    boolean isAllowedTo(Caller returning) {
        return filters.all().stream()
                .allMatch(filter -> node.access()
                        .partialSubscription(returning, List.of(filter.topics()), filter.group())
                        .isEmpty());
    }

    /** Continues with a connection that has sent its CONNACK. */
    void onConnected(Connection connected, Caller identified) {
        connection = connected;
        caller = identified;
        sinceNs = System.nanoTime();
        will = null;
        insureWill(connected.will(), connected.willDelayNs());
        judge();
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
     * @param silentNs how long the client has been silent, if that has ended it
     */
    void onDisconnected(long expiryNs, PlainPublication lastWill, long willDelayNs, long silentNs) {
        spareMs = spareMs();
        connection = null;
        silentMs = silentNs / 1_000_000;
        if (lastWill == null) {
            insureWill(null, 0);
        }
        filters.onDisconnected();
        long nowNs = System.nanoTime();
        await(nowNs, nowNs + expiryNs, lastWill, nowNs + willDelayNs);
        if (expiryNs == 0) {
            isDeleted = true;
            finish(!isOutdated);
        } else {
            services.eviction().onAbsent(this);
        }
        tick(nowNs);
    }

    /** Sets when the client has left, when the session ends, and when its will, which may be null, is published. */
    void await(long leftNs, long newEndsNs, PlainPublication newWill, long newWillNs) {
        sinceNs = leftNs;
        endsNs = newEndsNs;
        will = newWill;
        willNs = newWillNs;
        journal.onHeadChanged();
    }

    /** Gives another node a copy of the will, or withdraws it for null. */
    void insureWill(PlainPublication message, long delayNs) {
        if (message != null) {
            services.wills().insure(epoch, new Wills.Will(clientId, caller, message), delayNs);
        } else if (insured != null) {
            services.wills().withdraw(insured);
        }
        insured = message == null ? null : epoch;
        journal.onHeadChanged();
    }

    boolean isInsuredAs(Title other) {
        return other.equals(insured);
    }

    /**
     * Another node has published the will. A client that is still connected counts as offline now, and announces itself only when it
     * connects.
     */
    void onWillSpent() {
        will = null;
        insureWill(null, 0);
        if (connection != null) {
            connection.dropWill();
            disconnect(Reason.BUSY, "its will was published while this node was out of reach; connect again");
        }
    }

    /**
     * Another node takes the client id. If the session ends, its will goes to the receiver.
     *
     * @param isLate whether the client has a new session already, and so misses the messages of this one
     */
    void surrender(Consumer<Testament> receiver, boolean isLate) {
        willReceiver = receiver;
        isOutdated = isLate;
    }

    /** Tells the router whether the client id is reserved: not for anonymous clients, nor for a principal that cannot return. */
    void judge() {
        Access access = node.access();
        if (access != judged && !hasEnded) {
            judged = access;
            if (isProtected == (caller.isAnonymous() || access.isWithdrawn(caller))) {
                isProtected = !isProtected;
                node.bus().publish(Roaming.PROTECTION, new Roaming.Protection(epoch, isProtected));
            }
        }
    }

    /** Publishes the will and ends the session when their times have come. */
    void tick(long nowNs) {
        if (awaitsFilters && !isUnannounced && nowNs - announcedNs > FIRST_FILTERS_NS) {
            awaitsFilters = false;
            if (filters.all().isEmpty()) {
                journal.onHeadChanged();
            }
        }
        // The will of a session that is moving stays with it, and is published on its arrival.
        if (connection == null && will != null && willReceiver == null && willNs - nowNs <= 0) {
            publishWill();
        }
        if (connection == null && endsNs() - nowNs <= 0) {
            isDeleted = spareMs == 0;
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
        isEndedByOperator = reason == Reason.ADMINISTRATIVE_ACTION;
        isDeleted = isEndedByOperator;
        finish((reason == Reason.TAKEN_OVER && !isOutdated) || reason == Reason.ADMINISTRATIVE_ACTION);
    }

    private void finish(boolean isWanted) {
        if (!hasEnded) {
            hasEnded = true;
            filters.end(isWanted);
            publishWill();
            services.onEnded().accept(this);
        }
    }

    /** Ends a session whose client is away without its will, and returns what another node needs to continue it. */
    Parcel leave() {
        hasEnded = true;
        insureWill(null, 0);
        journal.freeze();
        return SessionCodec.pack(this, filters.leave(), System.nanoTime());
    }

    private void publishWill() {
        PlainPublication due = will;
        will = null;
        if (due == null) {
            return;
        }
        Wills.Will whole = new Wills.Will(clientId, caller, due);
        if (willReceiver == null) {
            services.wills().onDue(epoch, whole, silentMs);
        } else {
            willReceiver.accept(SessionCodec.pack(epoch, whole, 0));
        }
        insureWill(null, 0);
    }

    /** The session as operators see it. */
    Roll.Client view(long nowNs) {
        return Roll.Client.newBuilder()
                .setId(clientId)
                .setNode(node.settings().node().name())
                .setPrincipal(caller.principal())
                .setAddress(caller.address())
                .setConnected(connection != null)
                .setVersion(
                        connection == null ? "" : connection.wire().dialect().text())
                .setFilters(filters.all().size())
                .setQueued(filters.waiting())
                .setPublished(connection == null ? 0 : connection.published())
                .setSinceMs((nowNs - sinceNs) / 1_000_000)
                .setExpiresInMs(connection == null ? Math.max(0, endsNs() - nowNs) / 1_000_000 : 0)
                .build();
    }

    Journal journal() {
        return journal;
    }

    /** Notes a QoS 2 packet of the client. Its id stays out of the journal until {@link #storeReceived}. */
    void onReceived(int packetId) {
        unreleased.put(packetId, false);
    }

    /** Whether the journal may write a packet id. The write for an earlier packet with that id may still be due. */
    boolean isStorable(int packetId) {
        return unreleased.getOrDefault(packetId, false);
    }

    /** Has the present state of a QoS 2 packet of the client stored. A stored id confirms a repetition, so its message must be safe. */
    void storeReceived(int packetId) {
        unreleased.replace(packetId, true);
        journal.onPartChanged(SessionSource.slotOfReceived(packetId));
    }

    /** Completes when the router has decided about the QoS 2 packets that the client has sent so far. */
    Future<?> qos2Decided() {
        return connection == null
                ? earlierPublishes.decided()
                : Future.join(earlierPublishes.decided(), connection.qos2Decided());
    }

    EarlierPublishes earlierPublishes() {
        return earlierPublishes;
    }

    SessionServices services() {
        return services;
    }

    void warn(String problem) {
        node.log().log(ClientLog.Event.PROBLEM, clientId, caller.address(), problem);
    }

    /** Whether it has ended as its client or an operator has asked. */
    boolean isDeleted() {
        return isDeleted;
    }

    boolean isEndedByOperator() {
        return isEndedByOperator;
    }

    /** The downtime of its nodes that does not count towards its expiry: what its client has asked for beyond the limit. */
    long spareMs() {
        return connection == null ? spareMs : connection.spareMs();
    }

    void setSpareMs(long ms) {
        spareMs = ms;
    }

    /** Whether the next CONNACK has to say that it is new. Otherwise the client would rely on filters that it lacks, and never subscribe. */
    boolean isUnannounced() {
        return isUnannounced && (mayLackFilters || isEmpty());
    }

    /** The same for a copy that is made now. */
    boolean isCopyUnannounced() {
        return connection == null ? isUnannounced() : awaitsFilters && isEmpty();
    }

    private boolean isEmpty() {
        return filters.all().isEmpty() && unreleased.isEmpty();
    }

    void setUnannounced(boolean isSo) {
        isUnannounced = isSo;
    }

    /** It stays unannounced although it has filters. */
    void setMayLackFilters() {
        mayLackFilters = true;
    }

    /** Its client has connected in a mesh that may keep several copies of it. */
    void awaitFirstFilters() {
        awaitsFilters |= isUnannounced;
    }

    /** The CONNACK is on its way to the client. */
    void onAnnounced() {
        isUnannounced = false;
        mayLackFilters = false;
        announcedNs = System.nanoTime();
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

    Title epoch() {
        return epoch;
    }

    void setTitle(Title granted) {
        epoch = granted;
        journal.onHeadChanged();
        // The router takes a new epoch for a protected one.
        isProtected = true;
        judged = null;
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
        return unreleased.keySet();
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
