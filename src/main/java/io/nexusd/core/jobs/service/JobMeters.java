package io.nexusd.core.jobs.service;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.nexusd.codec.GroupFigures;
import io.nexusd.core.jobs.JobNode;
import io.nexusd.core.jobs.operations.MeteredGroups;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToDoubleFunction;

/** The meters of the jobs of this node. Updated on the event loop of the router, read by scrapes on other threads. */
final class JobMeters {
    /** Further groups have no meters, so that their names cannot exhaust the memory. */
    private static final int MAX_GROUPS = 1000;

    private record OfGroup(AtomicReference<Figures> figures, List<Meter> meters) {}

    private final MeterRegistry registry;
    private final Map<String, OfGroup> byGroup = new HashMap<>();
    private final AtomicLong queued = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong limit = new AtomicLong();
    private final AtomicLong copies = new AtomicLong();
    private final AtomicLong unreplicated = new AtomicLong();
    private final AtomicLong ids = new AtomicLong();

    JobMeters(Meters meters) {
        registry = meters.registry();
        meters.gauge(MeterId.MESSAGES_QUEUED, queued, "jobs");
        meters.gauge(MeterId.JOBS_BYTES, bytes);
        meters.gauge(MeterId.JOBS_LIMIT_BYTES, limit);
        meters.gauge(MeterId.JOBS_COPIES, copies);
        meters.gauge(MeterId.JOBS_UNREPLICATED, unreplicated);
        meters.gauge(MeterId.JOBS_DEDUP_IDS, ids);
    }

    void update(JobNode node, long limitBytes) {
        queued.set(node.queued());
        bytes.set(node.backlogBytes());
        ids.set(node.ids());
        limit.set(limitBytes);
        copies.set(node.copies());
        unreplicated.set(node.unreplicated());
        MeteredGroups.Update update = node.metered().next(MAX_GROUPS);
        for (Figures figures : update.figures()) {
            if (byGroup.containsKey(figures.getGroup())) {
                byGroup.get(figures.getGroup()).figures().set(figures);
            } else {
                byGroup.put(figures.getGroup(), register(new AtomicReference<>(figures)));
            }
        }
        update.ended().forEach(group -> byGroup.remove(group).meters().forEach(registry::remove));
    }

    private OfGroup register(AtomicReference<Figures> figures) {
        return new OfGroup(
                figures,
                List.of(
                        meter(MeterId.JOBS_BACKLOG, figures, Figures::getWaiting),
                        meter(MeterId.JOBS_WAITING, figures, GroupFigures::waiting),
                        meter(MeterId.JOBS_DELAYED, figures, Figures::getDelayed),
                        meter(MeterId.JOBS_FAILED, figures, Figures::getFailed),
                        meter(MeterId.JOBS_DONE, figures, Figures::getDone),
                        meter(MeterId.JOBS_PAUSED_SECONDS, figures, of -> of.getPausedMs() / 1000.0),
                        meter(MeterId.JOBS_RUNNING, figures, Figures::getRunning),
                        meter(MeterId.JOBS_OLDEST_AGE_SECONDS, figures, of -> of.getOldestAgeMs() / 1000.0),
                        meter(MeterId.JOBS_WORKERS, figures, Figures::getWorkers),
                        meter(MeterId.JOBS_OVERDUE_HANDLERS, figures, Figures::getOverdueHandlers),
                        meter(MeterId.JOBS_REDELIVERED, figures, Figures::getRedelivered),
                        meter(MeterId.JOBS_DEAD_LETTERS, figures, Figures::getDeadLetters)));
    }

    private Meter meter(MeterId id, AtomicReference<Figures> figures, ToDoubleFunction<Figures> value) {
        SharedFilter shared = SharedFilter.of(figures.get().getGroup()).orElseThrow();
        Tags tags = id.tags(shared.group(), shared.filter());
        ToDoubleFunction<AtomicReference<Figures>> read = latest -> value.applyAsDouble(latest.get());
        return id.kind() == MeterId.Kind.COUNTER
                ? FunctionCounter.builder(id.id(), figures, read)
                        .description(id.help())
                        .tags(tags)
                        .register(registry)
                : Gauge.builder(id.id(), figures, read)
                        .description(id.help())
                        .tags(tags)
                        .register(registry);
    }
}
