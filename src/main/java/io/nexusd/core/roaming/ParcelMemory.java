package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.memory.Heap;
import io.nexusd.model.Envelope;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/** The memory of sessions between two nodes. A message counts once, however many parcels have it. Not thread-safe. */
final class ParcelMemory {

    private static final int PARCEL_BYTES = 400;
    private static final int REFERENCE_BYTES = 4;

    /** The entry of a message in a map. */
    private static final int ENTRY_BYTES = 48;

    private Set<Parcel> parcels = Collections.newSetFromMap(new IdentityHashMap<>());
    private IdentityHashMap<Envelope, Integer> references = new IdentityHashMap<>();
    private long bytes;

    /** Counts a parcel, unless it is counted already. */
    void add(Parcel parcel) {
        if (parcels.add(parcel)) {
            bytes += ownBytes(parcel);
            parcel.messages().forEach(this::add);
        }
    }

    void remove(Parcel parcel) {
        if (parcels.remove(parcel)) {
            bytes -= ownBytes(parcel);
            parcel.messages().forEach(this::remove);
        }
    }

    private static long ownBytes(Parcel parcel) {
        return (long) PARCEL_BYTES + parcel.state().size() + parcel.passed().size();
    }

    void add(Envelope message) {
        bytes += REFERENCE_BYTES + (references.merge(message, 1, Integer::sum) == 1 ? bytesOf(message) : 0);
    }

    void remove(Envelope message) {
        boolean isLast = references.compute(message, (same, count) -> count == 1 ? null : count - 1) == null;
        bytes -= REFERENCE_BYTES + (isLast ? bytesOf(message) : 0);
        if (bytes == 0) {
            // These maps never shrink.
            parcels = Collections.newSetFromMap(new IdentityHashMap<>());
            references = new IdentityHashMap<>();
        }
    }

    private static long bytesOf(Envelope message) {
        return ENTRY_BYTES + Heap.ofArray(message.memoryBytes());
    }

    long bytes() {
        return bytes;
    }
}
