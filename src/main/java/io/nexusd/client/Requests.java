package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of a client that wait for replies. All replies come to one topic, to which the client subscribes with its first request. May
 * be used on any thread.
 */
final class Requests {
    private static final Logger LOG = LoggerFactory.getLogger(Requests.class);
    private static final int INTEREST_LIMIT_MS = 2000;

    private final NexusdClient client;
    private final ClientLoop loop;
    private final String inbox;
    /** Apart from those of the application, since handlers still make requests while these are closing. */
    private final Subscriptions own;

    private final Map<String, CompletableFuture<ReceivedMessage>> waiting = new ConcurrentHashMap<>();
    private final AtomicReference<CompletableFuture<Subscription>> subscription = new AtomicReference<>();

    Requests(NexusdClient client, Subscriptions own) {
        this.client = client;
        this.own = own;
        loop = own.loop();
        inbox = own.settings().replyTopic() + "/" + UUID.randomUUID();
    }

    /** Publishes a request. The result completes on the event loop. */
    CompletionStage<ReceivedMessage> send(Message request, Duration timeout) {
        int timeoutMs = (int) Math.max(0, Math.min(Integer.MAX_VALUE, TimeUnit.MILLISECONDS.convert(timeout)));
        String topic = request.topic();
        String id = UUID.randomUUID().toString();
        Message addressed = request.correlationId(id)
                .header(ReceivedMessage.REPLY_TO, inbox)
                .header(ReceivedMessage.REPLY_DEADLINE, String.valueOf(System.currentTimeMillis() + timeoutMs));
        CompletableFuture<ReceivedMessage> reply = new CompletableFuture<>();
        waiting.put(id, reply);
        // The inbox may take longer to begin than the request lasts.
        AtomicReference<Message> unsent = new AtomicReference<>(addressed);
        CompletableFuture<ReceivedMessage> result = reply.whenComplete((message, failure) -> {});
        // Also when the application cancels the result, or limits its time.
        result.whenComplete((message, failure) -> {
            waiting.remove(id);
            unsent.set(null);
        });
        loop.run(() ->
                loop.runUnlessDone(result, timeoutMs, () -> reply.completeExceptionally(timedOut(topic, timeoutMs))));
        inbox(timeoutMs)
                .thenCompose(subscribed -> {
                    Message message = unsent.getAndSet(null);
                    return message == null
                            ? CompletableFuture.completedFuture(null)
                            : client.send(
                                    message, Math.min(timeoutMs, own.settings().timeoutMs()), false);
                })
                .whenComplete((receipt, failure) -> {
                    if (failure != null) {
                        reply.completeExceptionally(NexusdClient.unwrapped(failure));
                    } else if (receipt != null && receipt.receivers() + receipt.waiting() == 0) {
                        reply.completeExceptionally(new NoRespondersException(topic));
                    }
                });
        return result;
    }

    /** Ends the inbox and lets all waiting requests fail. Called on the event loop. */
    void end(NexusdException failure) {
        failAll(failure);
        own.end(failure);
    }

    private void failAll(NexusdException failure) {
        waiting.values().forEach(reply -> reply.completeExceptionally(failure));
    }

    private NexusdException timedOut(String topic, int timeoutMs) {
        String text = "no reply on '" + topic + "' within " + timeoutMs + " ms";
        ConnectionState state = client.connection();
        return state.isConnected()
                ? new NexusdException(Reason.NO_REPLY, text)
                : new NexusdException(
                        Reason.UNAVAILABLE, text + "; no connection to " + state.daemon() + ": " + state.reason());
    }

    /** A member that has failed confirms nothing, so the wait for all members takes only a part of the time of the request. */
    private CompletionStage<Subscription> inbox(int timeoutMs) {
        CompletableFuture<Subscription> known = subscription.get();
        if (known != null && !known.isCompletedExceptionally()) {
            return known;
        }
        CompletableFuture<Subscription> fresh = new CompletableFuture<>();
        if (!subscription.compareAndSet(known, fresh)) {
            return inbox(timeoutMs);
        }
        // On the event loop: the executor of the application may be busy with a handler that waits for a reply.
        own.subscribe(
                        Subscribe.to(inbox)
                                .awaitInterest(Duration.ofMillis(Math.min(INTEREST_LIMIT_MS, timeoutMs / 4)))
                                .onEvent(this::onEvent),
                        this::onReply,
                        Runnable::run,
                        TraceContext.NONE)
                .whenComplete((subscribed, failure) -> {
                    if (failure == null) {
                        fresh.complete(subscribed);
                    } else {
                        fresh.completeExceptionally(failure);
                    }
                });
        return fresh;
    }

    private void onEvent(SubscriptionEvent event) {
        if (event instanceof SubscriptionEvent.Ended ended) {
            subscription.set(null);
            failAll(ended.failure());
        } else if (!waiting.isEmpty()
                && (event instanceof SubscriptionEvent.Gap || event instanceof SubscriptionEvent.Dropped)) {
            loop.callbacks().run(() -> LOG.warn("replies may be missing event={}", event));
        }
    }

    private void onReply(ReceivedMessage message) {
        CompletableFuture<ReceivedMessage> reply = waiting.remove(message.correlationId());
        if (reply == null) {
            // The second reply of a topic with several responders, or a late one.
            return;
        }
        String error = message.header(ReceivedMessage.REPLY_ERROR);
        if (error == null) {
            reply.complete(message);
        } else {
            reply.completeExceptionally(new ResponderFailedException(error));
        }
    }
}
