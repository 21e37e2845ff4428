package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Text;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import io.nexusd.client.SubscriptionEvent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A subscription of the Java client for the thread of a command. The handler of the client waits while too many bytes are not processed, so that a
 * slow terminal slows down the stream instead of filling the memory.
 */
final class MessageStream {
    private static final int REMOVE_WITHIN_MS = 2000;
    private static final int MAX_WAITING_BYTES = 4 * 1024 * 1024;
    /** The size that a message counts in addition to its payload. */
    private static final int MESSAGE_BYTES = 1024;

    /** Processes the events of the subscription on the thread of the command. */
    interface Receiver {
        void onBegin(Subscription subscription);

        /** Returns true after the last message that is wanted. */
        boolean onMessage(ReceivedMessage message);

        void onLosses(SubscriptionEvent.Dropped losses);
    }

    private final CommandContext context;
    private final Receiver receiver;
    private final EventQueue events = new EventQueue();
    private final Semaphore space = new Semaphore(MAX_WAITING_BYTES);
    /** Completes when the start of the subscription is in the queue, before which nothing else may be. */
    private final CompletableFuture<Subscription> begun = new CompletableFuture<>();

    MessageStream(CommandContext context, Receiver receiver) {
        this.context = context;
        this.receiver = receiver;
    }

    /**
     * Subscribes and processes messages until the last one that is wanted, the time limit, Ctrl-C, or the end of the stream.
     *
     * @param timeoutMs 0 for no limit
     */
    EventQueue.End run(NexusdClient client, Subscribe options, long timeoutMs) {
        context.onInterrupt(events::interrupt);
        try {
            client.subscribeAsync(options.onEvent(this::onEvent), this::onMessage)
                    .whenComplete(this::begin);
            return events.process(context.output(), () -> {}, timeoutMs);
        } finally {
            context.onInterrupt(null);
            // For a handler that waits.
            space.release(Integer.MAX_VALUE / 2);
            if (begun.isDone()) {
                remove(begun.join());
            } else {
                // Not before the connection is closed, which ends the call.
                begun.thenAccept(Subscription::close);
            }
        }
    }

    private void begin(Subscription subscription, Throwable failure) {
        if (failure == null) {
            events.add(() -> {
                receiver.onBegin(subscription);
                return false;
            });
            begun.complete(subscription);
        } else {
            events.fail(CliException.of(failure, context.addresses()));
        }
    }

    /** Called on the thread of the handler. */
    private void onMessage(ReceivedMessage message) {
        begun.join();
        int bytes = Math.min(MAX_WAITING_BYTES, message.payload().length + MESSAGE_BYTES);
        space.acquireUninterruptibly(bytes);
        events.add(() -> {
            space.release(bytes);
            return receiver.onMessage(message);
        });
    }

    private void onEvent(SubscriptionEvent event) {
        begun.join();
        if (event instanceof SubscriptionEvent.Dropped losses) {
            events.add(() -> {
                receiver.onLosses(losses);
                return false;
            });
        } else if (event instanceof SubscriptionEvent.Gap gap) {
            note("gap: " + (gap.missed() < 0 ? "messages may be missing" : gap.missed() + " messages are missing")
                    + (gap.details().isEmpty() ? "" : " (" + Text.safe(gap.details()) + ")"));
        } else if (event instanceof SubscriptionEvent.Interrupted interrupted) {
            note("interrupted: " + Text.safe(interrupted.reason()) + "; reconnecting");
        } else if (event instanceof SubscriptionEvent.Resumed resumed) {
            note("resumed at " + resumed.daemon());
        } else if (event instanceof SubscriptionEvent.Ended end) {
            if (end.failure().reason() == NexusdException.Reason.REMOVED) {
                events.end();
            } else {
                events.fail(CliException.of(end.failure(), context.addresses()));
            }
        }
    }

    private void note(String text) {
        events.add(() -> {
            context.output().note(text);
            return false;
        });
    }

    /** Waits until the daemon has removed the subscription, so that the next command does not see it. */
    private static void remove(Subscription subscription) {
        try {
            subscription.closeAsync().toCompletableFuture().get(REMOVE_WITHIN_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The daemon is stopping or unreachable; it removes the subscription when its linger time ends.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
