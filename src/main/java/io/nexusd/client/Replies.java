package io.nexusd.client;

import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers each request with the reply of a responder, or with the reason why there is none. */
final class Replies implements MessageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Replies.class);
    /** Keeps the reason within the limit for headers. */
    private static final int MAX_ERROR_CHARS = 1000;

    private final NexusdClient client;
    private final Responder responder;

    Replies(NexusdClient client, Responder responder) {
        this.client = client;
        this.responder = responder;
    }

    @Override
    public void onMessage(ReceivedMessage request) {
        if (!request.isRequest()) {
            return;
        }
        try {
            Message reply = Objects.requireNonNull(
                    responder.respond(request), "the responder returned null instead of a reply");
            client.publishAsync(reply).whenComplete((receipt, failure) -> {
                if (failure != null) {
                    onUnsent(request, failure);
                }
            });
        } catch (Exception e) {
            sendError(request, e.getMessage() == null ? e.toString() : e.getMessage());
        } catch (Error e) {
            sendError(request, e.toString());
            throw e;
        }
    }

    private void onUnsent(ReceivedMessage request, Throwable failure) {
        client.callbacks()
                .run(() -> LOG.warn(
                        "a reply was not published topic={} reason={}", request.topic(), failure.getMessage()));
        // An unconfirmed reply may still arrive, and a full outbox would discard another reply for the error.
        if (failure instanceof NexusdException known
                && (known.reason() == NexusdException.Reason.REJECTED
                        || known.reason() == NexusdException.Reason.FAILED)) {
            sendError(request, "the reply was refused: " + failure.getMessage());
        }
    }

    private void sendError(ReceivedMessage request, String error) {
        String text = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
        client.publishAsync(request.reply("").header(ReceivedMessage.REPLY_ERROR, text))
                .whenComplete((receipt, failure) -> {
                    if (failure != null) {
                        client.callbacks()
                                .run(() -> LOG.warn(
                                        "the failure of a request was not published topic={} reason={}",
                                        request.topic(),
                                        failure.getMessage()));
                    }
                });
    }
}
