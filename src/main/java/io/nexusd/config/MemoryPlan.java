package io.nexusd.config;

import io.nexusd.config.keys.DeliveryKeys;
import io.nexusd.config.schema.Values;
import io.nexusd.config.source.Problem;
import io.nexusd.core.memory.Heap;
import io.nexusd.core.memory.Shares;
import io.nexusd.model.Settings;
import java.util.List;
import java.util.Optional;

/** What the memory budget allows with a configuration, in the JVM that checks it. */
final class MemoryPlan {
    private MemoryPlan() {}

    /** The limit, and the most that the holders with a key may have. */
    static List<String> lines(Settings settings) {
        long configured = settings.memory().limitBytes();
        long limit = Heap.limit(configured);
        return List.of(
                "memory: limit " + size(limit)
                        + (limit == configured ? "" : ", from the heap and the container of this JVM"),
                "memory: at most " + size(Math.min(settings.jobs().backlogBytes(), Shares.jobs(limit))) + " of jobs, "
                        + size(Math.min(settings.retained().maxBytes(), Shares.retained(limit)))
                        + " of retained messages, "
                        + size(Math.min(settings.history().logBytes(), limit)) + " of origin log, "
                        + size(Shares.clients(limit))
                        + " each of connections and subscriptions; queues take what is free");
    }

    /** The warning for a limit that does not apply as it is set. */
    static Optional<Problem> warning(Values values) {
        return values.find(DeliveryKeys.MEMORY_LIMIT_BYTES)
                .filter(limit -> limit.value() != 0 && limit.value() != Heap.limit(limit.value()))
                .map(limit -> new Problem(
                        DeliveryKeys.MEMORY_LIMIT_BYTES.path(),
                        limit.text(),
                        limit.source(),
                        limit.value() < Heap.MIN_LIMIT_BYTES
                                ? "is below the minimum, so " + size(Heap.MIN_LIMIT_BYTES)
                                        + " apply; set at least that, or 0"
                                : "is more than the heap and the container hold, so " + size(Heap.capacity())
                                        + " apply; raise -Xmx and the limit of the container, or set 0"));
    }

    private static String size(long bytes) {
        return bytes < 1 << 20 ? bytes + " bytes" : (bytes >> 20) + " MiB";
    }
}
