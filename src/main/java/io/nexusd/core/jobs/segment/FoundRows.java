package io.nexusd.core.jobs.segment;

import io.nexusd.bus.Storage.Row;
import io.nexusd.model.Envelope;
import io.nexusd.proto.jobs.StoredJob;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The rows that a read of one segment has found: by slot, the body and the latest state. */
final class FoundRows {
    private final Map<Integer, Row> bodies = new HashMap<>();
    private final Map<Integer, StoredJob> states = new HashMap<>();

    FoundRows(List<Row> page) {
        for (Row row : page) {
            StoredJob state = SegmentRows.stateOf(row);
            if (state != null) {
                if (!SegmentRows.isStatus(row)) {
                    bodies.put(SegmentRows.slotOf(row), row);
                }
                states.merge(SegmentRows.slotOf(row), state, FoundRows::later);
            }
        }
    }

    private static StoredJob later(StoredJob one, StoredJob other) {
        return other.getStatus().getRevision() > one.getStatus().getRevision() ? other : one;
    }

    /** Negative for a slot without a body. */
    long revision(int slot) {
        return bodies.containsKey(slot) ? states.get(slot).getStatus().getRevision() : -1;
    }

    StoredJob state(int slot) {
        return states.get(slot);
    }

    /** Empty if the read has left out the messages. */
    Optional<Envelope> message(int slot) {
        return bodies.get(slot).message();
    }
}
