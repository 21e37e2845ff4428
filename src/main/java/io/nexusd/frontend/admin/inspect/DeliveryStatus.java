package io.nexusd.frontend.admin.inspect;

import io.micrometer.core.instrument.MeterRegistry;
import io.nexusd.telemetry.MeterId;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How well this node protects messages from failures. It is read from the meters.
 *
 * @param logCoveredMs how far back the origin log is complete for every topic
 * @param recovered messages that subscriptions got from origin logs
 * @param gaps reports to subscribers that messages cannot be recovered, by reason
 * @param jobCopies the nodes that have a job when this node confirms it
 */
public record DeliveryStatus(long logCoveredMs, long recovered, Map<String, Long> gaps, int jobCopies) {
    static DeliveryStatus read(MeterRegistry registry) {
        return new DeliveryStatus(
                TimeUnit.SECONDS.toMillis(MeterSums.of(registry, MeterId.ORIGIN_LOG_COVERED)),
                MeterSums.of(registry, MeterId.MESSAGES_RECOVERED),
                MeterSums.by(registry, MeterId.GAPS, "reason"),
                (int) MeterSums.of(registry, MeterId.JOBS_COPIES));
    }
}
