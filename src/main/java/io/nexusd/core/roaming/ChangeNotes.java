package io.nexusd.core.roaming;

import io.nexusd.bus.Storage.Changes;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.PackedCodec;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.cluster.Standby;
import io.nexusd.core.session.storage.SessionImage;
import io.nexusd.model.Bytes;
import io.nexusd.proto.notes.Wire.SessionChanges;
import java.util.List;
import java.util.stream.IntStream;

/** Changes to the rows of sessions, in the form in which they travel to a keeper. */
final class ChangeNotes {
    /** The memory of a range, besides its key. */
    private static final int RANGE_BYTES = 96;

    private ChangeNotes() {}

    /** Divides a transaction into at least one part, each of which fits into a note. */
    static List<Changes> split(Changes all) {
        List<List<Range>> ranges = Parts.of(all.deletes(), range -> RANGE_BYTES, Standby.NOTE_BYTES);
        List<List<Row>> rows = Parts.of(all.puts(), SessionImage::sizeOf, Standby.NOTE_BYTES);
        return IntStream.range(0, Math.max(1, Math.max(ranges.size(), rows.size())))
                .mapToObj(i -> new Changes(
                        i < ranges.size() ? ranges.get(i) : List.of(), i < rows.size() ? rows.get(i) : List.of()))
                .toList();
    }

    /** The memory of some changes, with their messages. */
    static long bytes(Changes changes) {
        return changes.deletes().stream()
                        .mapToLong(range -> RANGE_BYTES + range.key().length())
                        .sum()
                + changes.puts().stream().mapToLong(SessionImage::sizeOf).sum();
    }

    /** The note for a part. {@code isFirst} begins a snapshot, and {@code isLast} ends a transaction. */
    static SessionChanges.Builder encode(Changes part, long serial, boolean isFirst, boolean isLast, long nowNs) {
        SessionChanges.Builder note =
                SessionChanges.newBuilder().setSerial(serial).setFirst(isFirst).setLast(isLast);
        for (Range range : part.deletes()) {
            note.addDeletesBuilder().setKey(range.key()).setFrom(range.from()).setTo(range.to());
        }
        return note.addAllPuts(encode(part.puts(), nowNs));
    }

    static List<SessionChanges.Row> encode(List<Row> rows, long nowNs) {
        return rows.stream()
                .map(row -> SessionChanges.Row.newBuilder()
                        .setKey(row.key())
                        .setNumber(row.number())
                        .setState(EnvelopeEncoder.toProto(row.state()))
                        .addAllMessage(PackedCodec.encode(
                                row.message().map(Parcels::pack).stream().toList(), nowNs))
                        .build())
                .toList();
    }

    static Changes decode(SessionChanges note, long nowNs) {
        return new Changes(
                note.getDeletesList().stream()
                        .map(range -> new Range(Table.SESSIONS, range.getKey(), range.getFrom(), range.getTo()))
                        .toList(),
                decode(note.getPutsList(), nowNs));
    }

    static List<Row> decode(List<SessionChanges.Row> rows, long nowNs) {
        return rows.stream().map(put -> row(put, nowNs)).toList();
    }

    private static Row row(SessionChanges.Row put, long nowNs) {
        return new Row(
                Table.SESSIONS,
                put.getKey(),
                put.getNumber(),
                Bytes.wrap(put.getState().toByteArray()),
                PackedCodec.decode(put.getMessageList(), nowNs).stream()
                        .findFirst()
                        .map(Parcels::unpack));
    }
}
