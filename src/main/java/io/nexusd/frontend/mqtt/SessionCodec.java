package io.nexusd.frontend.mqtt;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.codec.StoredCallers;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.durable.HeldSubscription;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** The form in which a session moves to another node, and is stored. */
final class SessionCodec {
    private static final long NS_PER_MS = 1_000_000;

    private SessionCodec() {}

    /** The session without its messages and exchanges. A client that is connected counts as one that loses its connection now. */
    private static Stored.Session.Builder toStored(ClientSession session, long nowNs) {
        Connection connection = session.connection();
        Stored.Session.Builder out = Stored.Session.newBuilder()
                .setClientId(session.name())
                .setShownId(session.clientId())
                .setSpareMs(session.spareMs())
                .setUnannounced(session.isCopyUnannounced())
                .addAllUnsubscribed(session.filters().unsubscribed())
                .setAwayMs(connection == null ? (nowNs - session.sinceNs()) / NS_PER_MS : 0)
                .setCaller(StoredCallers.toStored(session.caller()))
                .setExpiresInMs((connection == null ? session.endsNs() - nowNs : connection.expiryNs()) / NS_PER_MS);
        for (Filter filter : session.filters().all()) {
            out.addFiltersBuilder()
                    .setText(filter.text())
                    .setQos(filter.qos())
                    .setNoLocal(filter.noLocal())
                    .setRetainAsPublished(filter.retainAsPublished())
                    .setWantsRetained(filter.wantsRetained())
                    .setIdentifier(filter.identifier())
                    .setSince(filter.since())
                    .setRequest(filter.request());
        }
        PlainPublication will = connection == null ? session.will() : connection.will();
        if (will != null) {
            long dueInNs = connection == null ? session.willNs() - nowNs : connection.willDelayNs();
            out.setWill(toStored(will).setDueInMs(dueInNs / NS_PER_MS));
        }
        return out;
    }

    static Bytes head(ClientSession session, long nowNs) {
        return bytes(toStored(session, nowNs));
    }

    /** The fields that add an exchange to a session, like the next method. */
    static Bytes packet(PacketIds.Packet packet, boolean isReleased) {
        return bytes(Stored.Session.newBuilder().addPackets(toStored(packet, isReleased)));
    }

    static Bytes unreleased(int packetId) {
        return bytes(Stored.Session.newBuilder().addUnreleased(packetId));
    }

    private static Bytes bytes(Stored.Session.Builder session) {
        return Bytes.wrap(session.build().toByteArray());
    }

    private static Stored.Packet.Builder toStored(PacketIds.Packet packet, boolean isReleased) {
        return Stored.Packet.newBuilder()
                .setId(packet.id)
                .setQos(packet.qos)
                .setMessageId(isReleased ? "" : packet.messageId);
    }

    static Parcel pack(ClientSession session, HeldSubscription.Remainder rest, long nowNs) {
        Stored.Session.Builder out = toStored(session, nowNs)
                .setPosition(rest.position().map(Position::text).orElse(""))
                .addAllUnreleased(session.unreleased());
        for (PacketIds.Packet packet : session.packets().all()) {
            out.addPackets(toStored(packet, packet.state == PacketIds.State.RELEASED));
        }
        IntStream.range(0, rest.messages().size())
                .filter(i -> rest.messages().get(i).kind() == QueuedMessage.Kind.RETAINED)
                .forEach(i -> out.addRetained(i)
                        .addRetainedRequests((int) rest.messages().get(i).sequence()));

        return new Parcel(
                session.epoch(),
                bytes(out),
                rest.messages().stream()
                        .map(QueuedMessage::envelope)
                        .map(message ->
                                session.packets().isInterrupted(message.messageId()) ? lasting(message) : message)
                        .toList());
    }

    /** A message whose delivery has begun is repeated even after its expiry. */
    private static Envelope lasting(Envelope message) {
        return new Envelope(
                        message.messageId(),
                        message.topic(),
                        message.payload(),
                        message.contentType(),
                        message.timestampMs(),
                        message.source(),
                        message.retain(),
                        message.correlationId(),
                        0,
                        message.headers(),
                        Envelope.NEVER)
                .numbered(message.number());
    }

    /**
     * Continues a session on this node. Its client is away.
     *
     * @throws InvalidProtocolBufferException for bytes that no valid node sends
     */
    static ClientSession unpack(Parcel parcel, SessionServices services, long nowNs, Journal journal)
            throws InvalidProtocolBufferException {
        Bytes state = parcel.state();
        Stored.Session in = Stored.Session.parser().parseFrom(state.array(), state.offset(), state.size());
        ClientSession session = new ClientSession(
                services,
                parcel.epoch(),
                in.getShownId().isEmpty() ? in.getClientId() : in.getShownId(),
                StoredCallers.fromStored(in.getCaller()),
                journal);
        long spareMs = spareMs(in, services.node().settings().mqtt().maxSessionExpiryS());
        long forgivenMs = Math.min(spareMs, journal.downtimeMs());
        session.setSpareMs(spareMs - forgivenMs);
        session.setUnannounced(in.getUnannounced());
        if (in.getUnannounced() && in.getFiltersCount() > 0) {
            session.setMayLackFilters();
        }
        session.filters().unsubscribed().addAll(in.getUnsubscribedList());
        session.await(
                nowNs + (journal.downtimeMs() - in.getAwayMs()) * NS_PER_MS,
                nowNs + (forgivenMs + in.getExpiresInMs()) * NS_PER_MS,
                in.hasWill() ? fromStored(in.getWill()) : null,
                nowNs + in.getWill().getDueInMs() * NS_PER_MS);
        in.getUnreleasedList().forEach(session::onReceived);
        in.getUnreleasedList().forEach(session::storeReceived);
        for (Stored.Packet packet : in.getPacketsList()) {
            PacketIds.State step =
                    packet.getMessageId().isEmpty() ? PacketIds.State.RELEASED : PacketIds.State.INTERRUPTED;
            session.packets().add(new PacketIds.Packet(packet.getId(), packet.getQos(), packet.getMessageId(), step));
        }
        Map<Integer, Integer> retained = new HashMap<>();
        for (int i = 0; i < in.getRetainedCount(); i++) {
            retained.put(in.getRetained(i), i < in.getRetainedRequestsCount() ? in.getRetainedRequests(i) : 0);
        }
        List<QueuedMessage> messages = IntStream.range(0, parcel.messages().size())
                .mapToObj(i -> new QueuedMessage(
                        parcel.messages().get(i),
                        retained.getOrDefault(i, 0),
                        retained.containsKey(i) ? QueuedMessage.Kind.RETAINED : QueuedMessage.Kind.LIVE,
                        true,
                        nowNs))
                .toList();

        session.filters()
                .restore(
                        in.getFiltersList().stream()
                                .map(SessionCodec::fromStored)
                                .toList(),
                        new HeldSubscription.Remainder(messages, position(in)));
        session.insureWill(session.will(), session.willNs() - nowNs);
        return session;
    }

    /** Release 0.3 does not state it. A session that lasts as long as is allowed has probably asked for more. */
    private static long spareMs(Stored.Session in, long maxExpiryS) {
        boolean isAtLimit = in.getAwayMs() + in.getExpiresInMs() > (maxExpiryS - 1) * 1000;
        return in.hasSpareMs() || !isAtLimit ? in.getSpareMs() : Integer.MAX_VALUE * 1000L;
    }

    /** Adds the subscriptions and messages of an earlier copy to a session. The exchanges and the will of that copy are void. */
    static void merge(Parcel earlier, ClientSession session) throws InvalidProtocolBufferException {
        Bytes state = earlier.state();
        Stored.Session in = Stored.Session.parser().parseFrom(state.array(), state.offset(), state.size());
        Set<Integer> retained = new HashSet<>(in.getRetainedList());
        session.filters()
                .merge(
                        in.getFiltersList().stream()
                                .map(SessionCodec::fromStored)
                                .toList(),
                        IntStream.range(0, earlier.messages().size())
                                .filter(i -> !retained.contains(i))
                                .mapToObj(earlier.messages()::get)
                                .toList(),
                        position(in));
    }

    private static Optional<Position> position(Stored.Session in) {
        return Optional.of(in.getPosition()).filter(text -> !text.isEmpty()).map(Position::parse);
    }

    static Testament pack(Title epoch, Wills.Will will, long delayNs) {
        Stored.LastWill out = Stored.LastWill.newBuilder()
                .setClientId(will.clientId())
                .setCaller(StoredCallers.toStored(will.caller()))
                .setWill(toStored(will.message()))
                .build();
        return Testament.newBuilder()
                .setTitle(epoch)
                .setWill(out.toByteString())
                .setDelayMs(delayNs / NS_PER_MS)
                .build();
    }

    static Wills.Will unpack(Testament will) throws InvalidProtocolBufferException {
        Bytes bytes = Bytes.wrap(will.getWill().toByteArray());
        Stored.LastWill in = Stored.LastWill.parser().parseFrom(bytes.array(), bytes.offset(), bytes.size());
        return new Wills.Will(in.getClientId(), StoredCallers.fromStored(in.getCaller()), fromStored(in.getWill()));
    }

    /** The client id in a parcel for the log, or its key if the parcel cannot be read. */
    static String clientId(Parcel parcel) {
        Bytes state = parcel.state();
        try {
            return Stored.Session.parser()
                    .parseFrom(state.array(), state.offset(), state.size())
                    .getClientId();
        } catch (InvalidProtocolBufferException e) {
            return parcel.epoch().getKey();
        }
    }

    private static Filter fromStored(Stored.Filter in) {
        return Filter.of(
                        in.getText(),
                        in.getQos(),
                        in.getNoLocal(),
                        in.getRetainAsPublished(),
                        in.getWantsRetained(),
                        in.getIdentifier())
                .since(in.getSince())
                .requestedBy(in.getRequest());
    }

    private static PlainPublication fromStored(Stored.Will in) {
        return new PlainPublication(
                in.getTopic(),
                Bytes.wrap(in.getPayload().toByteArray()),
                in.getContentType(),
                in.getRetain(),
                in.getCorrelationId(),
                in.getTtlMs(),
                in.getHeadersMap());
    }

    private static Stored.Will.Builder toStored(PlainPublication will) {
        Bytes payload = will.payload();
        return Stored.Will.newBuilder()
                .setTopic(will.topic())
                .setPayload(ByteString.copyFrom(payload.array(), payload.offset(), payload.size()))
                .setContentType(will.contentType())
                .setRetain(will.retain())
                .setCorrelationId(will.correlationId())
                .setTtlMs(will.ttlMs())
                .putAllHeaders(will.headers());
    }
}
