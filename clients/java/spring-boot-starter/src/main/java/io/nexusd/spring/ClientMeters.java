package io.nexusd.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.nexusd.client.ClientStatistics;
import io.nexusd.client.NexusdClient;
import java.util.function.ToDoubleFunction;

/** The {@link ClientStatistics} as meters. */
record ClientMeters(NexusdClient client) implements MeterBinder {
    private static final String PREFIX = "nexusd.client.";

    @Override
    public void bindTo(MeterRegistry registry) {
        count(registry, "published", ClientStatistics::published);
        count(registry, "confirmed", ClientStatistics::confirmed);
        count(registry, "failed", ClientStatistics::failed);
        count(registry, "received", ClientStatistics::received);
        count(registry, "missed", ClientStatistics::missed);
        count(registry, "dropped", ClientStatistics::dropped);
        count(registry, "connections", ClientStatistics::connections);
        Gauge.builder(PREFIX + "pending", () -> client.statistics().pending()).register(registry);
        Gauge.builder(PREFIX + "connected", () -> client.connection().isConnected() ? 1 : 0)
                .register(registry);
    }

    private void count(MeterRegistry registry, String name, ToDoubleFunction<ClientStatistics> value) {
        FunctionCounter.builder(PREFIX + name, client, source -> value.applyAsDouble(source.statistics()))
                .register(registry);
    }
}
