package io.nexusd.storage;

import io.nexusd.storage.Database.Entry;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Rows that are encoded when they are read. Many rows may share one large message, so all of them together may not fit into the heap. Only the
 * first few megabytes are kept for a second reading. Not thread-safe.
 */
final class LazyRows extends AbstractList<Entry> {
    private static final int KEPT_BYTES = 2 * 1024 * 1024;

    private final List<Supplier<Entry>> encoders = new ArrayList<>();
    private final List<Entry> kept = new ArrayList<>();
    private long keptBytes;

    void append(Supplier<Entry> encoder) {
        encoders.add(encoder);
    }

    @Override
    public Entry get(int index) {
        if (index < kept.size()) {
            return kept.get(index);
        }
        Entry row = encoders.get(index).get();
        if (index == kept.size() && keptBytes + row.bytes() <= KEPT_BYTES) {
            keptBytes += row.bytes();
            kept.add(row);
        }
        return row;
    }

    @Override
    public int size() {
        return encoders.size();
    }
}
