package io.nexusd.frontend.http;

import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.frontend.SessionStatus;
import io.nexusd.frontend.SubscriptionRequests;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.security.Caller;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The subscriptions over HTTP. Passes requests from the event loops of connections to that of the sessions, which all protocols share. */
public final class Subscriptions {
    private final Sessions sessions;
    private final Executor sessionLoop;

    /**
     * Creates the subscriptions of a node.
     *
     * @param sessionLoop runs actions in order on the event loop of the sessions, never at once
     */
    public Subscriptions(Sessions sessions, Executor sessionLoop) {
        this.sessions = sessions;
        this.sessionLoop = sessionLoop;
    }

    /**
     * Opens or resumes a subscription. A refusal ends the writer.
     *
     * @param request may refuse with a {@link SessionException}
     * @param lastEventId the id of the last event that the subscriber has; empty for a new subscription
     */
    void open(
            Caller caller,
            Supplier<SubscribeOptions> request,
            String lastEventId,
            EventWriter writer,
            Executor connectionLoop) {
        sessionLoop.execute(() -> {
            try {
                SubscribeOptions options = request.get();
                if (lastEventId.isEmpty()) {
                    sessions.subscribe(caller, options, new EventSink(sessionLoop, connectionLoop, writer));
                } else {
                    resume(caller, options, EventId.parse(lastEventId), writer, connectionLoop);
                }
            } catch (SessionException e) {
                connectionLoop.execute(() -> writer.end(Optional.of(SessionStatus.of(e))));
            }
        });
    }

    private void resume(
            Caller caller, SubscribeOptions options, EventId last, EventWriter writer, Executor connectionLoop) {
        ResumeOptions resume = new ResumeOptions(
                last.subscription(),
                false,
                options.filters(),
                options,
                SubscriptionRequests.position(last.position(), Map.of()));
        sessions.resume(caller, resume, new EventSink(sessionLoop, connectionLoop, writer));
    }

    /** Ends a subscription. */
    Future<Void> unsubscribe(Caller caller, String id) {
        return call(() -> {
            sessions.unsubscribe(caller, id, false);
            return null;
        });
    }

    /** Applies what an application reports about deliveries. */
    Future<Acknowledgement.Outcome> acknowledge(Caller caller, AckRequest request) {
        return call(() -> sessions.acknowledge(caller, SubscriptionRequests.acknowledgement(request)));
    }

    /** Admits a poll for jobs, which counts as a subscription until {@link #endPoll}. */
    Future<Void> beginPoll(Caller caller, SharedFilter group) {
        return call(() -> {
            sessions.beginPoll(caller, group.group(), group.filter());
            return null;
        });
    }

    void endPoll(Caller caller) {
        sessionLoop.execute(() -> sessions.endPoll(caller));
    }

    private <T> Future<T> call(Supplier<T> operation) {
        // Completes on the event loop of the caller.
        Promise<T> result = Promise.promise();
        Context connectionLoop = Vertx.currentContext();
        sessionLoop.execute(() -> {
            try {
                T value = operation.get();
                connectionLoop.runOnContext(v -> result.complete(value));
            } catch (SessionException e) {
                connectionLoop.runOnContext(v -> result.fail(SessionStatus.of(e)));
            }
        });
        return result.future();
    }
}
