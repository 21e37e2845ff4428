package io.nexusd.storage;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.model.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Converts rows to and from their stored form. */
final class RowCodec {
    private static final byte[] NO_MESSAGE = new byte[0];

    private RowCodec() {}

    static List<Database.Entry> encode(List<Row> rows) {
        long nowNs = System.nanoTime();
        long nowMs = System.currentTimeMillis();
        LazyRows encoded = new LazyRows();
        rows.forEach(row -> encoded.append(() -> encode(row, nowNs, nowMs)));
        return encoded;
    }

    private static Database.Entry encode(Row row, long nowNs, long nowMs) {
        Bytes state = row.state();
        return new Database.Entry(
                row.table().id(),
                row.key(),
                row.number(),
                Arrays.copyOfRange(state.array(), state.offset(), state.offset() + state.size()),
                row.message()
                        .map(message -> StoredMessageCodec.encode(message, nowNs, nowMs))
                        .orElse(NO_MESSAGE));
    }

    static List<Row> decode(Table table, List<Database.Entry> entries) {
        long nowNs = System.nanoTime();
        long nowMs = System.currentTimeMillis();
        return entries.stream()
                .map(entry -> new Row(
                        table,
                        entry.key(),
                        entry.number(),
                        Bytes.wrap(entry.state()),
                        Optional.of(entry.message())
                                .filter(bytes -> bytes.length > 0)
                                .map(bytes -> StoredMessageCodec.decode(bytes, nowNs, nowMs))))
                .toList();
    }
}
