package io.nexusd.core.session.storage;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.codec.SessionRowCodec.Head;
import io.nexusd.codec.SessionRowCodec.Progress;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.storage.StoredMessages.Stored;
import io.nexusd.model.Bytes;
import io.nexusd.model.Position;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Puts the rows of a {@link Journal} together again. Not thread-safe. */
final class StoredSession {
    /** A process may have run this much longer than it is known to. The session of a connected client must not end early. */
    private static final long UNRECORDED_MS = 5000;

    final Journal journal;
    private final Head head;
    private final ByteArrayOutputStream state = new ByteArrayOutputStream();
    private final List<QueuedMessage> messages = new ArrayList<>();
    private Optional<Progress> progress = Optional.empty();

    StoredSession(Head head, Journal journal) {
        this.head = head;
        this.journal = journal;
        append(head.state());
    }

    String key() {
        return head.epoch().getKey();
    }

    /** Takes a further row, given the stored messages by their numbers. */
    void add(long number, Bytes row, Map<Long, Stored> stored) {
        if (number == Journal.POSITION) {
            progress = Optional.of(SessionRowCodec.progress(row));
        } else if (number == Journal.PASSED) {
            journal.addPassed(row);
        } else if (number >= Journal.FIRST_MESSAGE) {
            Stored message = stored.get(number - Journal.FIRST_MESSAGE);
            if (message == null) {
                throw new IllegalArgumentException("its message is missing");
            }
            OptionalLong request = SessionRowCodec.retainedRequest(row);
            messages.add(
                    message.as(request.isPresent() ? Kind.RETAINED : Kind.LIVE, request.orElse(0), System.nanoTime()));
            journal.onRow(message);
        } else if (number >= SessionRowCodec.FIRST_PAGE) {
            journal.pages().onLoaded(number, SessionRowCodec.page(row));
        } else if (number >= Journal.FIRST_PART) {
            append(row);
        }
    }

    private void append(Bytes fields) {
        state.write(fields.array(), fields.offset(), fields.size());
    }

    /** The session without its messages. */
    Parcel parcel() {
        return new Parcel(head.epoch(), Bytes.wrap(state.toByteArray()), List.of());
    }

    /** The time that has passed since the moment from which those in the state count, given that since the last process was alive. */
    long elapsedMs(long awayMs) {
        long ageMs = Math.max(0, System.currentTimeMillis() - head.writtenAtMs());
        return head.isConnected() ? Math.max(0, Math.min(awayMs, ageMs) - UNRECORDED_MS) : ageMs;
    }

    /** The time since the head was written in which the node has run without the client. */
    long absentMs(SessionRowCodec.Node node) {
        boolean hasUptime = head.uptimeMs() > 0 && node.uptimeMs() > 0;
        return head.isConnected()
                ? 0
                : Math.max(0, hasUptime ? node.uptimeMs() - head.uptimeMs() : node.writtenAtMs() - head.writtenAtMs());
    }

    /** The messages and the position, given the last state of the node and the result of {@link #elapsedMs}. */
    Journal.Loaded loaded(SessionRowCodec.Node node, long elapsedMs) {

        // Rows are in the order of arrival, in which recovered messages follow later ones.
        messages.sort(Comparator.comparingLong(message -> message.envelope().number()));

        return new Journal.Loaded(
                messages, position(node).map(StoredSession::withoutGapAtHome), Math.max(0, elapsedMs - absentMs(node)));
    }

    Optional<Position> position(SessionRowCodec.Node node) {
        Optional<Position> floor = node.floor();
        return progress.map(stored -> stored.isBehind() || floor.isEmpty()
                        ? stored.position()
                        : raised(stored.position(), floor.get()))
                .or(() -> floor);
    }

    private static Position raised(Position position, Position node) {
        long floor = Math.max(position.floor(), node.floor());
        Map<String, Long> numbers = new HashMap<>(position.numbers());
        // A lost origin may have gone on behind a partition.
        numbers.entrySet()
                .removeIf(last -> last.getValue() <= floor
                        && position.reported().getOrDefault(last.getKey(), 0L) <= last.getValue());
        Position raised = new Position(
                position.cluster(), position.home(), floor, numbers, position.reported(), position.flags());
        return node.is(Position.Flag.MESHED) ? raised.with(Position.Flag.MESHED) : raised;
    }

    /** The log of the last process has ended with it. That is no loss: it confirmed nothing for this session before the commit. */
    private static Position withoutGapAtHome(Position position) {
        Map<String, Long> reported = new HashMap<>(position.reported());
        reported.put(position.home(), System.currentTimeMillis() * 1_000_000);
        return new Position(
                position.cluster(), position.home(), position.floor(), position.numbers(), reported, position.flags());
    }
}
