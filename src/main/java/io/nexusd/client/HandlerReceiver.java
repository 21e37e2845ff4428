package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.client.Subscribe.Acknowledgement;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls the handler of a subscription, and acknowledges its messages. Thread-safe. */
final class HandlerReceiver implements Handover.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(HandlerReceiver.class);

    private static final long LOG_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Subscribe options;
    private final MessageHandler handler;
    private final TraceContext tracing;

    private long lastLogNs = System.nanoTime() - LOG_INTERVAL_NS;
    private long unlogged;

    HandlerReceiver(Subscribe options, MessageHandler handler, TraceContext tracing) {
        this.options = options;
        this.handler = handler;
        this.tracing = tracing;
    }

    @Override
    public void onMessage(ReceivedMessage message) {
        TrackedDelivery tracking = message.tracking();
        if (tracking != null && !tracking.enter()) {
            message.postponeInTurn(0);
            return;
        }
        Throwable failure = null;
        try (TraceContext.Scope scope = tracing.open(message)) {
            handler.onMessage(message);
        } catch (Throwable e) {
            // An error too: the next message may be processed, and the subscription must not stop silently.
            failure = e;
        }
        if (tracking != null) {
            tracking.leave();
        }
        TimeLimits.Timeout timeout =
                message.run() == null ? null : message.run().leave();
        // An interrupt that this handler has left behind would fail the next one.
        Thread.interrupted();
        if (timeout != null && !message.isReported()) {
            message.timeOut(timeout);
            logFailure(message, new TimeoutException(timeout.reason()).initCause(failure));
        } else if (failure != null && message.isCancelled()) {
            message.postponeInTurn(0);
        } else if (failure != null) {
            onFailure(message, failure);
        } else if (options.isAcknowledged() && options.acknowledgement() != Acknowledgement.MANUAL) {
            message.acknowledgeInTurn();
        }
    }

    @Override
    public void onEvent(SubscriptionEvent event) {
        if (event instanceof SubscriptionEvent.Ended end && end.failure().reason() == Reason.CLOSED) {
            return;
        }
        if (options.events() == null) {
            log(event);
            return;
        }
        try {
            options.events().accept(event);
        } catch (Throwable e) {
            LOG.warn("the receiver of events has failed filters={}", options.filters(), e);
        }
    }

    private void onFailure(ReceivedMessage message, Throwable failure) {
        String error = options.sendsErrors() ? ErrorTexts.of(failure) : "";
        // A durable subscription has no failed state, so giving up without a dead letter would drop the message.
        boolean hasOnlyCopy = options.isNamed() && options.deadLetterTopic().isEmpty();
        if (failure instanceof UnreadableMessageException unreadable && !unreadable.isRetried() && !hasOnlyCopy) {
            message.giveUp(error);
        } else if (options.isAcknowledged()
                && (options.acknowledgement() != Acknowledgement.MANUAL
                        || failure instanceof UnreadableMessageException)) {
            message.reject(
                    Duration.ofMillis(RetryDelay.afterMs(message.deliveryCount(), ThreadLocalRandom.current())), error);
        }
        logFailure(message, failure);
    }

    private void logFailure(ReceivedMessage message, Throwable failure) {
        long earlier = takeTurnToLog();
        if (earlier >= 0) {
            String text = "the handler has failed topic={} messageId={} earlierFailures={}";
            try {
                LOG.warn(text, message.topic(), message.id(), earlier, failure);
            } catch (RuntimeException | StackOverflowError e) {
                // A failure that cannot describe itself must not end the thread of the subscription.
                LOG.warn(
                        text + " type={}",
                        message.topic(),
                        message.id(),
                        earlier,
                        failure.getClass().getName());
            }
        }
    }

    /** Returns the number of failures that were not logged, or -1 if this one is not logged either. */
    private synchronized long takeTurnToLog() {
        long nowNs = System.nanoTime();
        if (nowNs - lastLogNs < LOG_INTERVAL_NS) {
            unlogged++;
            return -1;
        }
        lastLogNs = nowNs;
        long earlier = unlogged;
        unlogged = 0;
        return earlier;
    }

    private void log(SubscriptionEvent event) {
        if (event instanceof SubscriptionEvent.Gap gap) {
            LOG.warn(
                    "messages were missed filters={} count={}{}",
                    gap.filters(),
                    gap.missed() < 0 ? "unknown" : gap.missed(),
                    gap.details().isEmpty() ? "" : " " + gap.details());
        } else if (event instanceof SubscriptionEvent.Dropped dropped) {
            LOG.warn(
                    "the daemon has dropped messages filters={} dropped={} expired={}",
                    options.filters(),
                    dropped.dropped(),
                    dropped.expired());
        } else if (event instanceof SubscriptionEvent.Ended ended) {
            LOG.error("the subscription has ended filters={}", options.filters(), ended.failure());
        } else {
            LOG.debug("subscription event filters={} event={}", options.filters(), event);
        }
    }
}
