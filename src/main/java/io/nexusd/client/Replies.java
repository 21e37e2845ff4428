package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers each request with the reply of a responder, or with the reason why there is none. */
final class Replies implements MessageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Replies.class);
    /** Keeps the reason within the limit for headers. */
    private static final int MAX_ERROR_CHARS = 1000;

    private final NexusdClient client;
    private final ClientLoop loop;
    private final Responder responder;
    private final boolean isAcknowledged;

    Replies(NexusdClient client, ClientLoop loop, Responder responder, boolean isAcknowledged) {
        this.client = client;
        this.loop = loop;
        this.responder = responder;
        this.isAcknowledged = isAcknowledged;
    }

    @Override
    public void onMessage(ReceivedMessage request) {
        if (!request.isRequest()) {
            return;
        }
        CompletionStage<Void> answered = answer(request);
        // The return acknowledges the request. The event loop cannot wait, because it reads the receipt.
        if (!isAcknowledged || loop.isCurrent()) {
            return;
        }
        try {
            answered.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof NexusdException failure && mayPass(failure) && !request.isAbandoned()) {
                throw failure;
            }
        }
    }

    /** Whether the answer of a further attempt may be published. */
    private static boolean mayPass(NexusdException failure) {
        boolean isRefused = failure.reason() == Reason.REJECTED || failure.reason() == Reason.DENIED;
        return !isRefused || failure.isTemporary() || failure.isOverLimit();
    }

    /** The stage has the outcome of the reply, or of the error in its place. */
    private CompletionStage<Void> answer(ReceivedMessage request) {
        try {
            Message reply = Objects.requireNonNull(
                    responder.respond(request), "the responder returned null instead of a reply");
            return client.publishAsync(reply)
                    .<Void>thenApply(receipt -> null)
                    .exceptionallyCompose(failure -> onUnsent(request, NexusdClient.unwrapped(failure)));
        } catch (Exception e) {
            return sendError(request, e.getMessage() == null ? e.toString() : e.getMessage());
        } catch (Error e) {
            sendError(request, e.toString());
            throw e;
        }
    }

    private CompletionStage<Void> onUnsent(ReceivedMessage request, Throwable failure) {
        client.callbacks()
                .run(() -> LOG.warn(
                        "a reply was not published topic={} reason={}", request.topic(), failure.getMessage()));
        // An unconfirmed reply may still arrive, and a full outbox would discard another reply for the error.
        if (failure instanceof NexusdException known && known.reason() == Reason.REJECTED) {
            return sendError(request, "the reply was refused: " + failure.getMessage());
        }
        return CompletableFuture.failedFuture(failure);
    }

    private CompletionStage<Void> sendError(ReceivedMessage request, String error) {
        String text = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
        return client.publishAsync(request.reply("").header(ReceivedMessage.REPLY_ERROR, text))
                .<Void>thenApply(receipt -> null)
                .whenComplete((published, failure) -> {
                    if (failure != null) {
                        client.callbacks()
                                .run(() -> LOG.warn(
                                        "the failure of a request was not published topic={} reason={}",
                                        request.topic(),
                                        NexusdClient.unwrapped(failure).getMessage()));
                    }
                });
    }
}
