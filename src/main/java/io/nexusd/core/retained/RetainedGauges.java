package io.nexusd.core.retained;

import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAccumulator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows how full the store is, in the metrics and in the log. Scrapes read the figures on another thread. */
final class RetainedGauges {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedGauges.class);
    private static final double HALF = 0.5;

    /** A warning is repeated only after the store has been this much emptier. */
    private static final double HYSTERESIS = 0.1;

    private final AtomicLong count = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong missing = new AtomicLong();
    private final DoubleAccumulator fill = new DoubleAccumulator((before, latest) -> latest, 0);
    private boolean hasWarnedOfFill;
    private boolean hasWarnedOfMissing;

    RetainedGauges(Meters meters) {
        meters.gauge(MeterId.RETAINED_MESSAGES, count);
        meters.gauge(MeterId.RETAINED_BYTES, bytes);
        meters.gauge(MeterId.RETAINED_MISSING, missing);
        meters.gauge(MeterId.RETAINED_FILL_RATIO, fill);
    }

    void update(RetainedStore store) {
        RetainedRoom room = store.room();
        count.set(room.messages());
        bytes.set(room.bytes());
        missing.set(store.missing().size());
        fill.accumulate(room.fill());
        if (room.fill() >= HALF && !hasWarnedOfFill) {
            LOG.warn(
                    "retained messages take half of their room, new ones are refused when it is full messages={} max_messages={}"
                            + " bytes={} max_bytes={}; clear unused topics, or raise retained.max-messages, retained.max-bytes or the memory",
                    room.messages(),
                    room.maxMessages(),
                    room.bytes(),
                    room.maxBytes());
        }
        hasWarnedOfFill = room.fill() >= (hasWarnedOfFill ? HALF - HYSTERESIS : HALF);
        if (!store.missing().isEmpty() && !hasWarnedOfMissing) {
            LOG.error(
                    "retained messages of the mesh exceed the room of this node, reads of them fail bytes={}; raise"
                            + " retained.max-bytes or the memory",
                    room.bytes());
        }
        hasWarnedOfMissing = !store.missing().isEmpty() || (hasWarnedOfMissing && hasWarnedOfFill);
    }
}
