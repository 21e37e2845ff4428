package io.nexusd.core.session.durable;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.model.Envelope;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The sessions of a large drain that this node has confirmed and not opened yet. Opening one costs more than receiving it, and the time of
 * the sender is limited. What they miss meanwhile is read from the origin logs. Does no I/O. Not thread-safe.
 */
final class Arrivals {
    /** This many sessions of a burst are opened at once, and of the waiting ones in each step. */
    static final int BATCH = 256;

    private static final long MAX_BYTES = 12 * 1024 * 1024;

    private static final int OVERHEAD_BYTES = 300;
    private static final long PAUSE_NS = 2_000_000_000L;

    /** Well within the time for which origin logs keep messages by default. */
    private static final long MAX_WAIT_NS = 10_000_000_000L;

    /** A parcel, whose times count from its arrival. */
    record Arrival(Parcel parcel, long atNs) {}

    private final Map<String, Arrival> byKey = new LinkedHashMap<>();
    private long bytes;
    private int inBurst;
    private long lastNs;

    /** Keeps a parcel whose key has no waiting one; false if it is to be opened now. */
    boolean defer(Parcel parcel, long nowNs) {
        inBurst = inBurst > 0 && (nowNs - lastNs < PAUSE_NS || !byKey.isEmpty()) ? Math.min(inBurst, BATCH) + 1 : 1;
        lastNs = nowNs;
        if (inBurst <= BATCH || bytes + bytes(parcel) > MAX_BYTES) {
            return false;
        }
        bytes += bytes(parcel);
        byKey.put(parcel.epoch().getKey(), new Arrival(parcel, nowNs));
        return true;
    }

    private static long bytes(Parcel parcel) {
        return parcel.messages().stream().mapToLong(Envelope::memoryBytes).sum()
                + parcel.state().size()
                + OVERHEAD_BYTES;
    }

    Optional<Arrival> take(String key) {
        Optional<Arrival> arrival = Optional.ofNullable(byKey.remove(key));
        arrival.ifPresent(taken -> bytes -= bytes(taken.parcel()));
        return arrival;
    }

    /** The keys of the next batch, if the burst has paused or they have waited too long. */
    List<String> due(long nowNs) {
        return byKey.values().stream()
                .limit(BATCH)
                .filter(one -> nowNs - lastNs >= PAUSE_NS || nowNs - one.atNs() >= MAX_WAIT_NS)
                .map(one -> one.parcel().epoch().getKey())
                .toList();
    }

    List<String> keys() {
        return List.copyOf(byKey.keySet());
    }

    long bytes() {
        return bytes;
    }

    int size() {
        return byKey.size();
    }
}
