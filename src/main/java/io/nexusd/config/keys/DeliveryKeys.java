package io.nexusd.config.keys;

import static io.nexusd.config.schema.Units.DAY;
import static io.nexusd.config.schema.Units.HOUR;
import static io.nexusd.config.schema.Units.MANY;
import static io.nexusd.config.schema.Units.MIB;
import static io.nexusd.config.schema.Units.ONE_TIB;
import static io.nexusd.config.schema.Units.SECOND;
import static io.nexusd.config.schema.Units.TEN_YEARS;
import static io.nexusd.config.schema.ValueTypes.integer;
import static io.nexusd.config.schema.ValueTypes.longInteger;
import static io.nexusd.config.schema.ValueTypes.oneOf;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;

/** The configuration keys of delivery, resuming, retained messages and memory. */
public final class DeliveryKeys {
    static final Key<Integer> SUBSCRIBER_QUEUE_LIMIT = Key.of(
                    "delivery.subscriber-queue-limit",
                    integer(1, MANY),
                    "core.routing, frontend.grpc",
                    "Maximum number of messages queued for one subscription.")
            .defaultsTo(10_000)
            .flag("--subscriber-queue-limit")
            .in("messages");

    static final Key<Long> SUBSCRIBER_QUEUE_BYTES = Key.of(
                    "delivery.subscriber-queue-bytes",
                    longInteger(1024, ONE_TIB),
                    "core.routing, frontend.grpc",
                    "Maximum size of the queue of one subscription.")
            .defaultsTo(32 * MIB)
            .in("bytes");

    static final Key<BackpressurePolicy> BACKPRESSURE_POLICY = Key.of(
                    "delivery.backpressure-policy",
                    oneOf(BackpressurePolicy.class, BackpressurePolicy::text),
                    "core.routing, frontend.grpc, mesh.dialer",
                    "Handling of a message for a subscription whose queue is full.")
            .defaultsTo("drop-oldest")
            .flag("--backpressure-policy")
            .explained("drop-oldest makes room, drop-newest drops this message, block delays the publisher.");

    static final Key<Settings.WhenFull> STORED_WHEN_FULL = Key.of(
                    "delivery.stored-when-full",
                    oneOf(Settings.WhenFull.class, ValueTypes::lowerCase),
                    "frontend.grpc",
                    "Handling of a message for a full durable subscription or stored MQTT session.")
            .defaultsTo("refuse")
            .explained(
                    "With refuse, it keeps all messages and its publishers are refused. With drop, it has the limits and the policy of a plain subscription.");

    static final Key<Integer> BLOCK_TIMEOUT_MS = Key.of(
                    "delivery.block-timeout-ms",
                    integer(0, Settings.Delivery.MAX_BLOCK_TIMEOUT_MS),
                    "core.routing, frontend.grpc, mesh.dialer",
                    "Maximum time that a publish waits for a slow receiver; with the policy block, the oldest message is dropped then.")
            .defaultsTo(5 * SECOND)
            .flag("--block-timeout-ms")
            .in("ms")
            .explained(
                    "Only the policy block also waits for a receiver that makes no progress. With 0, publishes never wait.");

    static final Key<Integer> SLOW_SUBSCRIBER_SHARE = Key.of(
                    "delivery.slow-subscriber-share",
                    integer(0, 100),
                    "frontend.grpc",
                    "Maximum share of the time for which a slow subscriber delays publishers that have other receivers too.")
            .defaultsTo(20)
            .in("percent")
            .explained(
                    "Beyond it the policy applies to its queue. With 0 it never delays them, with 100 without a limit.");

    static final Key<Long> DEFAULT_MESSAGE_TTL_MS = Key.of(
                    "delivery.default-message-ttl-ms",
                    longInteger(0, TEN_YEARS),
                    "frontend.admin, frontend.grpc",
                    "Lifetime of messages that do not set one; 0 is unlimited.")
            .defaultsTo(0)
            .flag("--default-message-ttl")
            .in("ms");

    static final Key<Integer> TTL_REAPER_INTERVAL_MS = Key.of(
                    "delivery.ttl-reaper-interval-ms",
                    integer(10, HOUR),
                    "core.routing, mesh.dialer",
                    "Interval at which expired messages are removed from memory; they are never delivered, even before that.")
            .defaultsTo(SECOND)
            .flag("--ttl-reaper-interval")
            .in("ms");

    static final Key<Integer> DRAIN_TIMEOUT_MS = Key.of(
                    "delivery.drain-timeout-ms",
                    integer(0, HOUR),
                    "launch",
                    "Time limit for delivering queued messages when the daemon stops.")
            .defaultsTo(10 * SECOND)
            .in("ms")
            .explained("With 0 it stops at once.");

    public static final Key<Long> PAUSED_SUBSCRIPTION_TTL_MS = Key.of(
                    "history.paused-subscription-ttl-ms",
                    longInteger(0, TEN_YEARS),
                    "frontend.grpc",
                    "Time for which a paused subscription can be resumed.")
            .defaultsTo(300 * SECOND)
            .flag("--paused-subscription-ttl")
            .in("ms");

    public static final Key<Long> DURABLE_SUBSCRIPTION_TTL_MS = Key.of(
                    "history.durable-subscription-ttl-ms",
                    longInteger(0, TEN_YEARS),
                    "frontend.grpc",
                    "Time for which a durable subscription and its messages last without a subscriber.")
            .in("ms")
            .defaultsToNever(Settings.NEVER_MS)
            .explained("Downtime of its node does not count.");

    static final Key<Integer> LINGER_MS = Key.of(
                    "history.linger-ms",
                    integer(0, DAY),
                    "core.routing, frontend.grpc, mesh.dialer",
                    "Time for which a subscription can be resumed after its stream broke.")
            .defaultsTo(30 * SECOND)
            .in("ms");

    static final Key<Long> LOG_BYTES = Key.of(
                    "history.log-bytes",
                    longInteger(0, ONE_TIB),
                    "config, core.routing",
                    "Maximum size of the origin log, from which subscribers on any node recover messages.")
            .defaultsTo(56 * MIB)
            .in("bytes")
            .explained("With 0 there is no log.");

    static final Key<Integer> RETAINED_MAX_MESSAGES = Key.of(
                    "retained.max-messages",
                    integer(0, MANY),
                    "core.routing, frontend.grpc",
                    "Number of topics with a retained message from which new topics are refused; 0 retains none.")
            .defaultsTo(100_000)
            .in("messages");

    static final Key<Long> RETAINED_MAX_BYTES = Key.of(
                    "retained.max-bytes",
                    longInteger(0, ONE_TIB),
                    "config, core.routing, frontend.grpc",
                    "Size of all retained messages from which new or larger ones are refused.")
            .defaultsTo(64 * MIB)
            .in("bytes")
            .explained(
                    "A reserve of half as much is for wills, small replacements and small principals. With 0 all are refused.");

    public static final Key<Long> MEMORY_LIMIT_BYTES = Key.of(
                    "memory.limit-bytes",
                    longInteger(0, ONE_TIB),
                    "config, launch",
                    "Maximum memory of everything that grows with clients, topics and messages; 0 follows the heap and the limit of the container.")
            .defaultsTo(0)
            .in("bytes")
            .explained("All other sizes are upper limits within it.");

    private DeliveryKeys() {}
}
