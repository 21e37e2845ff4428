package io.nexusd.frontend.admin.inspect;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.telemetry.MeterId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** Sums of the counters and gauges of a meter. */
public final class MeterSums {
    private MeterSums() {}

    /** The values by a label, in alphabetical order. */
    public static Map<String, Long> by(MeterRegistry registry, MeterId meterId, String tag) {
        Map<String, Long> byTag = new TreeMap<>();
        registry.find(meterId.id())
                .meters()
                .forEach(meter -> byTag.merge(String.valueOf(meter.getId().getTag(tag)), value(meter), Long::sum));
        return Collections.unmodifiableMap(byTag);
    }

    /** The sum of the values with any labels. */
    public static long of(MeterRegistry registry, MeterId meterId) {
        return registry.find(meterId.id()).meters().stream()
                .mapToLong(MeterSums::value)
                .sum();
    }

    /** The value of a gauge that is a ratio, in percent. */
    static int percent(MeterRegistry registry, MeterId meterId) {
        Gauge gauge = registry.find(meterId.id()).gauge();
        return gauge == null ? 0 : (int) (100 * gauge.value());
    }

    public static long sum(Map<?, ? extends Number> values) {
        return values.values().stream().mapToLong(Number::longValue).sum();
    }

    private static long value(Meter meter) {
        double value = meter instanceof Counter counter
                ? counter.count()
                : meter instanceof Gauge gauge ? gauge.value() : Double.NaN;
        return Double.isNaN(value) ? 0 : (long) value;
    }
}
