package io.nexusd.core.session.durable;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SafeText;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The meters of the subscriptions with a name. Updated on the event loop of the sessions, read by scrapes on other threads. */
final class NameMeters {
    /** Only so many, those with the oldest messages, have series of their own. */
    private static final int MAX_NAMES = 200;

    private record Sample(NamedSubscription named, long ageS) {}

    private record Series(AtomicLong backlog, AtomicLong ageS, List<Gauge> gauges) {}

    private final MeterRegistry registry;
    private final AtomicLong connected = new AtomicLong();
    private final AtomicLong away = new AtomicLong();
    private final Counter expired;
    private final Map<Tags, Series> byName = new HashMap<>();

    NameMeters(Meters meters) {
        registry = meters.registry();
        meters.gauge(MeterId.DURABLE_SUBSCRIPTIONS, connected, "connected");
        meters.gauge(MeterId.DURABLE_SUBSCRIPTIONS, away, "away");
        expired = MeterId.DURABLE_EXPIRED.counter(registry);
    }

    void onExpired() {
        expired.increment();
    }

    void update(List<NamedSubscription> all, long nowMs) {
        connected.set(all.stream().filter(NamedSubscription::hasHolder).count());
        away.set(all.size() - connected.get());
        Map<Tags, Sample> shown = new HashMap<>();
        all.stream()
                .map(named -> new Sample(named, (nowMs - Math.min(nowMs, named.oldestTimestampMs())) / 1000))
                .sorted(Comparator.comparingLong(Sample::ageS).reversed())
                .limit(MAX_NAMES)
                .forEach(sample -> shown.putIfAbsent(
                        MeterId.DURABLE_BACKLOG.tags(
                                SafeText.excerpt(sample.named().name()),
                                sample.named().principal()),
                        sample));
        for (Tags tags : List.copyOf(byName.keySet())) {
            if (!shown.containsKey(tags)) {
                byName.remove(tags).gauges().forEach(registry::remove);
            }
        }
        shown.forEach((tags, sample) -> {
            Series series = byName.computeIfAbsent(tags, this::register);
            series.backlog().set(sample.named().waiting());
            series.ageS().set(sample.ageS());
        });
    }

    private Series register(Tags tags) {
        AtomicLong backlog = new AtomicLong();
        AtomicLong ageS = new AtomicLong();
        return new Series(
                backlog,
                ageS,
                List.of(
                        gauge(MeterId.DURABLE_BACKLOG, backlog, tags),
                        gauge(MeterId.DURABLE_OLDEST_AGE_SECONDS, ageS, tags)));
    }

    private Gauge gauge(MeterId id, AtomicLong value, Tags tags) {
        return Gauge.builder(id.id(), value, AtomicLong::get)
                .description(id.help())
                .tags(tags)
                .register(registry);
    }
}
