package io.nexusd.frontend.admin.inspect;

import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.config.NamingConvention;
import io.nexusd.proto.admin.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The values of meters, under the names and with the labels that they have in {@code /metrics}. */
public final class MeterSamples {
    private MeterSamples() {}

    /** Reads every meter. Gauges may block for some milliseconds. */
    public static List<Sample> readAll(MeterRegistry registry) {
        List<Sample> values = new ArrayList<>();
        NamingConvention convention = registry.config().namingConvention();
        for (Meter meter : registry.getMeters()) {
            String name = meter.getId().getConventionName(convention);
            Map<String, String> labels = new TreeMap<>();
            meter.getId().getConventionTags(convention).forEach(tag -> labels.put(tag.getKey(), tag.getValue()));
            for (Measurement measurement : meter.measure()) {
                if (!Double.isNaN(measurement.getValue())) {
                    values.add(Sample.newBuilder()
                            .setName(name + suffix(meter, measurement))
                            .putAllLabels(labels)
                            .setValue(measurement.getValue())
                            .build());
                }
            }
        }
        values.sort(Comparator.comparing(Sample::getName)
                .thenComparing(value -> value.getLabelsMap().toString()));
        return values;
    }

    /** The suffix by which {@code /metrics} distinguishes the values of one meter, or marks a counter. */
    private static String suffix(Meter meter, Measurement measurement) {
        return switch (meter.getId().getType()) {
            case TIMER, LONG_TASK_TIMER, DISTRIBUTION_SUMMARY ->
                switch (measurement.getStatistic()) {
                    case TOTAL, TOTAL_TIME -> "_sum";
                    default -> "_" + measurement.getStatistic().name().toLowerCase(Locale.ROOT);
                };
            case COUNTER -> "_total";
            // The naming convention removes this suffix, and the writer of /metrics adds it again.
            default -> meter.getId().getName().endsWith(".info") ? "_info" : "";
        };
    }
}
