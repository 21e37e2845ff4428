package io.nexusd.bus;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.telemetry.DroppedTopics.DroppedOnTopic;
import io.nexusd.telemetry.Meters;

/** Sums the counters of messages over their labels. */
public final class MessageCounts {
    private MessageCounts() {}

    /** Returns a count such as {@code targets} or {@code dropped}. */
    public static long of(MeterRegistry registry, String what) {
        String name = "nexusd.messages." + what;
        long sum = 0;
        // Random tests call it after each step, for which a search of the registry is too slow.
        for (Meter meter : registry.getMeters()) {
            if (meter.getId().getName().equals(name) && meter instanceof Counter counter) {
                sum += (long) counter.count();
            }
        }
        return sum;
    }

    /** Returns the number of dropped messages that are counted by topic. */
    public static long droppedByTopic(Meters meters) {
        return meters.droppedTopics().latest().stream()
                .mapToLong(DroppedOnTopic::total)
                .sum();
    }
}
