package io.nexusd.client;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/** Starts the handlers of one subscription in the order of its messages, as many at a time as its concurrency allows. */
final class Dispatcher implements Handover.Receiver {
    private final Handover.Receiver application;
    private final HandlerTasks tasks;
    private final Deliveries deliveries;
    private final boolean isAcknowledged;
    private final boolean isParallel;
    private final Handover handover;
    /** One for each submitted task. The task that begins first takes the oldest. */
    private final Queue<ReceivedMessage> submitted = new ConcurrentLinkedQueue<>();

    private final TimeLimits limits;
    /** The messages without acknowledgements that the application has got. */
    private final AtomicLong started = new AtomicLong();

    Dispatcher(
            Subscribe options,
            ClientLoop loop,
            Handover.Receiver application,
            Executor executor,
            ClientCounters counters,
            Handover.SpaceListener listener) {
        this.application = application;
        // A Flow.Subscriber has its own demand, and gets one signal at a time.
        boolean isFlow = application instanceof FlowSubscription;
        boolean isMeasured = !isFlow && options.acknowledgement() == Subscribe.Acknowledgement.AUTOMATIC;
        int concurrency = Math.max(options.concurrency(), isMeasured ? 1 : 0);
        isAcknowledged = options.isAcknowledged();
        isParallel = !isFlow && concurrency > 1;
        tasks = new HandlerTasks(executor);
        boolean isStated = options.acknowledgement() != Subscribe.Acknowledgement.PROGRESS;
        deliveries = new Deliveries(
                isStated ? concurrency : 0, isMeasured, !options.group().isEmpty(), counters);
        limits = new TimeLimits(options, loop, deliveries);
        long demand = isParallel ? concurrency : Long.MAX_VALUE;
        handover = new Handover(tasks, this, listener, isFlow ? 0 : demand);
    }

    Handover handover() {
        return handover;
    }

    Deliveries deliveries() {
        return deliveries;
    }

    TimeLimits limits() {
        return limits;
    }

    long started() {
        return started.get();
    }

    HandlerTasks tasks() {
        return tasks;
    }

    /** Starts no further handler. May be called on any thread. */
    void stop() {
        deliveries.stop();
        handover.close(null);
        tasks.stop();
    }

    @Override
    public void onMessage(ReceivedMessage message) {
        if (isParallel) {
            submitted.add(message);
            try {
                tasks.execute(this::handleSubmitted);
            } catch (RejectedExecutionException e) {
                // This thread belongs to the same executor, which has no other one.
                handleSubmitted();
            }
        } else if (!handle(message)) {
            handover.request(1);
        }
    }

    @Override
    public void onEvent(SubscriptionEvent event) {
        application.onEvent(event);
    }

    private void handleSubmitted() {
        ReceivedMessage message = submitted.remove();
        if (!tasks.isStopped()) {
            handle(message);
            handover.request(1);
        }
    }

    /** Returns whether the application got the message. */
    private boolean handle(ReceivedMessage message) {
        if (!isAcknowledged) {
            if (isParallel) {
                started.incrementAndGet();
            } else {
                started.lazySet(started.getPlain() + 1);
            }
            application.onMessage(message);
            return true;
        }
        if (!deliveries.start(message)) {
            return false;
        }
        long startNs = System.nanoTime();
        limits.started(message);
        application.onMessage(message);
        limits.finished(message);
        deliveries.finished(message, System.nanoTime() - startNs);
        return true;
    }
}
