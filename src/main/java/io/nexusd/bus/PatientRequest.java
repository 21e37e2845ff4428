package io.nexusd.bus;

import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.RejectedExecutionException;

/**
 * A request on its way over the event bus, with the way back to its caller. Vert.x would register a reply address and start a timer for it,
 * which costs more than routing a message.
 */
final class PatientRequest<Q, R> implements Completable<R> {
    private final Q record;
    private final ContextInternal caller;
    private final Promise<R> reply;

    PatientRequest(Vertx vertx, Q record) {
        this.record = record;
        caller = (ContextInternal) vertx.getOrCreateContext();
        reply = caller.promise();
    }

    Q record() {
        return record;
    }

    Future<R> reply() {
        return reply.future();
    }

    /** Replies through the task queue even on the caller's own event loop, so as not to overtake messages of the answering verticle. */
    @Override
    public void complete(R result, Throwable failure) {
        try {
            caller.executor()
                    .execute(() -> reply.complete(
                            result,
                            failure == null
                                    ? null
                                    : new ReplyException(
                                            ReplyFailure.RECIPIENT_FAILURE,
                                            Bus.HANDLER_FAILED,
                                            String.valueOf(failure.getMessage()))));
        } catch (RejectedExecutionException e) {
            // The caller's event loop has ended, so nobody waits.
        }
    }
}
