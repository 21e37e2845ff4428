package io.nexusd.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The gauges of all subscriptions of a node. Each frontend that has subscriptions contributes its own numbers. Thread-safe. */
public final class SubscriberGauges {
    /** The numbers of one frontend, written by it and read by a scrape on another thread. */
    public static final class Counts {
        private volatile int streaming;
        private volatile int deepestQueue;
        private volatile double fullestQueue;
        private volatile long queued;
        private volatile long unacknowledged;

        /** Sets the number of subscriptions that have a stream. */
        public void setStreaming(int subscriptions) {
            streaming = subscriptions;
        }

        /** Sets the number of queued messages, how many of them are in the deepest queue, and the full share of the fullest queue. */
        public void setQueued(long messages, int deepest, double fullest) {
            fullestQueue = fullest;
            queued = messages;
            deepestQueue = deepest;
        }

        /** Sets the number of messages that were delivered and are not acknowledged. */
        public void setUnacknowledged(long messages) {
            unacknowledged = messages;
        }
    }

    private final List<Counts> frontends = new CopyOnWriteArrayList<>();

    SubscriberGauges(MeterRegistry registry) {
        MeterId.ACTIVE_SUBSCRIPTIONS.gauge(
                registry,
                () -> frontends.stream().mapToInt(counts -> counts.streaming).sum());
        MeterId.SUBSCRIBER_QUEUE_FILL_RATIO.gauge(
                registry,
                () -> frontends.stream()
                        .mapToDouble(counts -> counts.fullestQueue)
                        .max()
                        .orElse(0));
        MeterId.SUBSCRIBER_QUEUE_DEPTH.gauge(
                registry,
                () -> frontends.stream()
                        .mapToInt(counts -> counts.deepestQueue)
                        .max()
                        .orElse(0));
        MeterId.MESSAGES_QUEUED.gauge(
                registry,
                () -> frontends.stream().mapToLong(counts -> counts.queued).sum(),
                "subscribers");
        MeterId.MESSAGES_QUEUED.gauge(
                registry,
                () -> frontends.stream()
                        .mapToLong(counts -> counts.unacknowledged)
                        .sum(),
                "unacknowledged");
    }

    /** Adds a frontend. */
    public Counts join() {
        Counts counts = new Counts();
        frontends.add(counts);
        return counts;
    }
}
