package io.nexusd.core.roaming;

import io.nexusd.core.cluster.MeshClock;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.ToIntFunction;

/**
 * What a node remembers of sessions for the searches and transfers that are under way, by key. Not thread-safe.
 *
 * @param <V> a record
 */
final class RecentRecords<V> {

    /** Several times the limits of a search and of a transfer. */
    private static final long KEPT_NS = 60_000_000_000L;

    /** An entry with its key. */
    private static final int ENTRY_BYTES = 200;

    private record Dated<V>(V value, long atNs) {}

    private final MeshClock clock;
    private final ToIntFunction<V> size;
    private final SequencedMap<String, Dated<V>> byKey = new LinkedHashMap<>();
    private long bytes;

    RecentRecords(MeshClock clock, ToIntFunction<V> size) {
        this.clock = clock;
        this.size = size;
    }

    void put(String key, V value) {
        remove(key);
        byKey.put(key, new Dated<>(value, clock.nowNs()));
        bytes += ENTRY_BYTES + size.applyAsInt(value);
    }

    /** Null for none. */
    V get(String key) {
        Dated<V> found = byKey.get(key);
        return found == null ? null : found.value();
    }

    /** Returns the record, or null. */
    V remove(String key) {
        V value = get(key);
        if (byKey.remove(key) != null) {
            bytes -= ENTRY_BYTES + size.applyAsInt(value);
        }
        return value;
    }

    void forgetOld() {
        while (!byKey.isEmpty() && clock.nowNs() - byKey.firstEntry().getValue().atNs() > KEPT_NS) {
            remove(byKey.firstEntry().getKey());
        }
    }

    long bytes() {
        return bytes;
    }
}
