package io.nexusd.testkit;

import static java.util.Map.entry;

import io.nexusd.config.keys.SettingsFactory;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Settings for tests: the defaults with free ports, and the values that a test sets. */
public final class TestSettings {
    /** Random tests build settings at each step. */
    private static final Map<String, Object> DEFAULTS = new ConcurrentHashMap<>();

    public int subscriberQueueLimit = 10_000;
    public long subscriberQueueBytes = 32 * 1024 * 1024;
    public BackpressurePolicy policy = BackpressurePolicy.DROP_OLDEST;
    public int blockTimeoutMs = 5000;
    public int slowSubscriberShare = 20;
    public long defaultTtlMs;
    public int reaperIntervalMs = 50;
    public int maxSubscriptions = 10_000;
    public int maxTopicsPerSubscription = 1000;
    public int maxPayloadBytes = 4 * 1024 * 1024;
    public int outboundQueueLimit = 10_000;
    public long outboundQueueBytes = 32 * 1024 * 1024;
    public long outboundTotalBytes = 256 * 1024 * 1024;
    public long retainedMaxBytes = 67_108_864;
    public int appPort;
    public int adminPort;
    public List<String> adminHostNames = List.of();

    public Settings build() {
        return build(Map.of());
    }

    /** The settings with further keys, whose values are given as in a file. */
    public Settings build(Map<String, String> texts) {
        Map<String, Object> set = Map.ofEntries(
                entry("node.name", "n1"),
                entry("data.dir", "memory"),
                entry("mesh.bind", "127.0.0.1"),
                entry("mesh.port", 0),
                entry("mesh.outbound-queue-limit", outboundQueueLimit),
                entry("mesh.outbound-queue-bytes", outboundQueueBytes),
                entry("mesh.outbound-total-bytes", outboundTotalBytes),
                entry("app.port", appPort),
                entry("app.max-payload-bytes", maxPayloadBytes),
                entry("app.max-subscriptions", maxSubscriptions),
                entry("app.max-topics-per-subscription", maxTopicsPerSubscription),
                entry("admin.port", adminPort),
                entry("admin.host-names", adminHostNames),
                entry("discovery.multicast.enabled", Settings.Switch.FALSE),
                entry("delivery.subscriber-queue-limit", subscriberQueueLimit),
                entry("delivery.subscriber-queue-bytes", subscriberQueueBytes),
                entry("delivery.backpressure-policy", policy),
                entry("delivery.block-timeout-ms", blockTimeoutMs),
                entry("delivery.slow-subscriber-share", slowSubscriberShare),
                entry("delivery.default-message-ttl-ms", defaultTtlMs),
                entry("delivery.ttl-reaper-interval-ms", reaperIntervalMs),
                entry("retained.max-bytes", retainedMaxBytes));
        return SettingsFactory.from(key -> texts.containsKey(key.path())
                ? key.type().parse(texts.get(key.path())).value().orElseThrow()
                : set.containsKey(key.path())
                        ? set.get(key.path())
                        : DEFAULTS.computeIfAbsent(
                                key.path(),
                                path -> key.type()
                                        .parse(key.defaultText())
                                        .value()
                                        .orElseThrow()));
    }

    /** The section {@code app} alone. */
    public Settings.App app() {
        return build().app();
    }
}
