package io.nexusd.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.nexusd.model.SharedFilter;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The histograms of the jobs that the workers of this node get, by group. Thread-safe. */
public final class JobTimers {
    /** Further groups share one histogram, since each has a dozen series. */
    private static final int MAX_GROUPS = 100;

    private static final SharedFilter OTHERS = new SharedFilter("others", "#");
    private static final long[] BUCKETS_MS = {10, 100, 500, 1000, 5000, 30_000, 120_000, 600_000, 3_600_000};

    /** The time from a publish to the first delivery, and from the start of a handler to its outcome. */
    public record OfGroup(Timer queue, Timer handler) {}

    private final MeterRegistry registry;
    private final Map<String, OfGroup> byGroup = new ConcurrentHashMap<>();

    JobTimers(MeterRegistry registry) {
        this.registry = registry;
    }

    /** The timers of a group, given as its shared filter. */
    public OfGroup of(String group) {
        OfGroup known = byGroup.get(group);
        return known != null
                ? known
                : byGroup.computeIfAbsent(
                        byGroup.size() < MAX_GROUPS ? group : OTHERS.interest(),
                        key -> new OfGroup(timer(MeterId.JOBS_QUEUE, key), timer(MeterId.JOBS_HANDLER, key)));
    }

    private Timer timer(MeterId id, String key) {
        SharedFilter group = SharedFilter.of(key).orElse(OTHERS);
        return id.timer(group.group(), group.filter())
                .serviceLevelObjectives(
                        Arrays.stream(BUCKETS_MS).mapToObj(Duration::ofMillis).toArray(Duration[]::new))
                .register(registry);
    }
}
