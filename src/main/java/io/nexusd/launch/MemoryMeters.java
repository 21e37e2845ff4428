package io.nexusd.launch;

import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.telemetry.MeterId;

/** The gauges of the memory budget. */
final class MemoryMeters {
    private MemoryMeters() {}

    static void bind(MeterRegistry registry, MemoryBudget budget) {
        for (Holder holder : Holder.values()) {
            MeterId.MEMORY_HELD_BYTES.gauge(registry, () -> budget.held(holder), holder.text());
        }
        MeterId.MEMORY_LIMIT_BYTES.gauge(registry, budget::limit);
        MeterId.MEMORY_COMMITTED_RATIO.gauge(registry, budget::committedRatio);
    }
}
