package io.nexusd.core.session.storage;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.bus.Storage.Row;
import io.nexusd.codec.NameStates;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.proto.notes.Wire.BacklogPage;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** A session of another node, read from the replica of its rows. */
public final class RecoveredSession {
    private record Queued(Envelope message, OptionalLong retainedRequest) {}

    private final List<Queued> queue = new ArrayList<>();
    private final Title original;
    private final Parcel parcel;
    private final String position;
    private final long elapsedMs;
    /** The part of the elapsed time in which the client could have returned. */
    private final long absentMs;

    private Optional<Testament> will = Optional.empty();

    RecoveredSession(String key, NavigableMap<Long, Row> rows, Map<Long, Row> shared, OptionalLong downMs) {
        SessionRowCodec.Head head =
                SessionRowCodec.head(key, rows.get(Journal.HEAD).state());
        SessionRowCodec.Node node =
                SessionRowCodec.node(state(shared, SessionStore.NODE_ROW).orElse(Bytes.EMPTY));
        StoredSession stored = new StoredSession(head, Journal.NONE);
        rows.headMap(SessionRowCodec.FIRST_PAGE).forEach((number, row) -> stored.add(number, row.state(), Map.of()));
        for (Row reference : rows.tailMap(Journal.FIRST_MESSAGE).values()) {
            Envelope message = Optional.ofNullable(shared.get(reference.number() - Journal.FIRST_MESSAGE))
                    .flatMap(Row::message)
                    .orElseThrow(() -> new IllegalArgumentException("a message is missing"));
            queue.add(new Queued(message, SessionRowCodec.retainedRequest(reference.state())));
        }
        queue.sort(Comparator.comparingLong(queued -> queued.message().number()));
        original = head.epoch();
        position = stored.position(node).map(Position::text).orElse("");
        absentMs = stored.absentMs(node);
        elapsedMs = downMs.isPresent() ? Math.max(absentMs, stored.elapsedMs(downMs.getAsLong())) : absentMs;
        Bytes state = stored.parcel().state();
        parcel = new Parcel(
                SessionEpochs.of(key, original.getOwner(), original.getStamp() - 1),
                Bytes.wrap(
                        SessionEpochs.isName(original)
                                ? ofName(state).toByteArray()
                                : ofClient(state).toByteArray()),
                queue.stream().map(Queued::message).toList(),
                passed(rows));
    }

    private static Bytes passed(NavigableMap<Long, Row> rows) {
        Bytes runs = state(rows, Journal.PASSED).orElseGet(() -> new PassedMessages().encode());
        List<BacklogPage> pages = rows.subMap(SessionRowCodec.FIRST_PAGE, Journal.FIRST_MESSAGE).values().stream()
                .map(row -> SessionRowCodec.page(row.state()))
                .toList();
        return pages.isEmpty() ? runs : SessionRowCodec.encodePaged(SessionRowCodec.runs(runs), pages);
    }

    /** The session without its will. Its epoch is just earlier than that of the original, which prevails if its node still runs. */
    public Parcel parcel() {
        return parcel;
    }

    /**
     * Returns the parcel for rows that may lack later changes. An MQTT client is told that the session is new, so that the client subscribes
     * again. The client then forgets its packet ids, so the session forgets its packet ids too: a stale packet id of QoS 2 would make a new
     * publish count as a repetition.
     */
    public Parcel outdatedParcel() {
        if (SessionEpochs.isName(original)) {
            return parcel;
        }
        Stored.Session session = SessionRowCodec.client(parcel.state()).toBuilder()
                .setUnannounced(true)
                .clearPackets()
                .clearUnreleased()
                .build();
        return new Parcel(parcel.epoch(), Bytes.wrap(session.toByteArray()), parcel.messages(), parcel.passed());
    }

    public Optional<Testament> will() {
        return will;
    }

    private static Optional<Bytes> state(Map<Long, Row> rows, long number) {
        return Optional.ofNullable(rows.get(number)).map(Row::state);
    }

    private Stored.Name ofName(Bytes state) {
        Stored.Name name = NameStates.parse(state);
        return name.toBuilder()
                .setPosition(position)
                .addAllRetained(retainedIndexes())
                .setAwayMs(name.getAwayMs() + absentMs)
                .build();
    }

    private Stored.Session ofClient(Bytes state) {
        Stored.Session session = SessionRowCodec.client(state);
        if (session.hasWill()) {
            Stored.LastWill last = Stored.LastWill.newBuilder()
                    .setClientId(session.getShownId())
                    .setCaller(session.getCaller())
                    .setWill(session.getWill())
                    .build();
            will = Optional.of(Testament.newBuilder()
                    .setTitle(original)
                    .setWill(last.toByteString())
                    .setDelayMs(Math.max(0, session.getWill().getDueInMs() - elapsedMs))
                    .build());
        }
        // Downtime counts towards the expiry that the client has requested, but not towards the limit of the node.
        long forgivenMs = Math.min(session.getSpareMs(), elapsedMs - absentMs);
        Stored.Session.Builder continued = session.toBuilder()
                .clearWill()
                .setPosition(position)
                .addAllRetained(retainedIndexes())
                .setAwayMs(session.getAwayMs() + absentMs)
                .setSpareMs(session.getSpareMs() - forgivenMs)
                .setExpiresInMs(session.getExpiresInMs() + forgivenMs - elapsedMs);
        queue.forEach(
                queued -> queued.retainedRequest().ifPresent(request -> continued.addRetainedRequests((int) request)));
        return continued.build();
    }

    private List<Integer> retainedIndexes() {
        return IntStream.range(0, queue.size())
                .filter(i -> queue.get(i).retainedRequest().isPresent())
                .boxed()
                .toList();
    }
}
