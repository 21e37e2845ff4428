package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The subscription of a {@link Flow.Subscriber}. Its demand is the window of the stream: messages that were not requested stay in the daemon,
 * except for those in transit. Signals are sent one after the other, on the thread of the handler.
 */
final class FlowSubscription implements Flow.Subscription, Handover.Receiver {
    private final Flow.Subscriber<? super ReceivedMessage> subscriber;
    private final HandlerReceiver messages;
    private final AtomicBoolean ended = new AtomicBoolean();
    /** Set before the subscriber gets this object. */
    private SubscriptionStream stream;

    FlowSubscription(Flow.Subscriber<? super ReceivedMessage> subscriber, Subscribe options, TraceContext tracing) {
        this.subscriber = subscriber;
        messages = new HandlerReceiver(options, subscriber::onNext, tracing);
    }

    /** Gives the stream to the subscriber and opens it. */
    void start(SubscriptionStream opened, ClientLoop loop) {
        stream = opened;
        subscriber.onSubscribe(this);
        stream.subscribed().whenComplete((subscription, failure) -> {
            if (failure != null) {
                fail(failure);
            }
        });
        if (!ended.get() && !loop.run(stream::start)) {
            fail(new NexusdException(Reason.CLOSED, "the client is closed"));
        }
    }

    @Override
    public void request(long number) {
        if (number <= 0) {
            stream.close();
            fail(new IllegalArgumentException("the demand " + number + " is not positive"));
        } else {
            stream.handover().request(number);
        }
    }

    @Override
    public void cancel() {

        stream.close();
        ended.set(true);
    }

    @Override
    public void onMessage(ReceivedMessage message) {
        if (!ended.get()) {
            messages.onMessage(message);
        } else {
            message.reject();
        }
    }

    @Override
    public void onEvent(SubscriptionEvent event) {
        if (event instanceof SubscriptionEvent.Ended end) {
            fail(end.failure());
        } else {
            messages.onEvent(event);
        }
    }

    private void fail(Throwable failure) {
        if (!ended.compareAndSet(false, true)) {
            return;
        }
        if (failure instanceof NexusdException known && known.reason() == Reason.CLOSED) {
            subscriber.onComplete();
        } else {
            subscriber.onError(failure);
        }
    }
}
