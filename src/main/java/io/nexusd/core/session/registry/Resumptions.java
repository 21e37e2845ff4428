package io.nexusd.core.session.registry;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Jobs;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SessionException.Reason;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.SubscriptionIds;
import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import java.util.List;

/**
 * Handles requests to resume subscriptions, known or not. Requests their retained messages from the router. Lives on the event loop of the
 * sessions.
 */
public final class Resumptions {

    /** Keeps the ids below 2^53, for JavaScript. */
    public static final long DELIVERY_IDS_PER_MS = 1000;

    private final Bus bus;
    private final SessionRegistry registry;
    private final SessionLifecycle lifecycle;

    public Resumptions(Bus bus, SessionRegistry registry, SessionLifecycle lifecycle) {
        this.bus = bus;
        this.registry = registry;
        this.lifecycle = lifecycle;
    }

    /** Resumes a subscription that this node knows. If its stream is still open, that stream ends. */
    public void resumeKnown(Session session, Caller caller, ResumeOptions request, SubscriberSink sink) {
        SubscriberSink before = session.sink();
        boolean shared = session.options().isShared();
        if (shared) {
            // The queued messages are for other members, so this one must not be in the group while they are assigned.
            registry.unroute(session);
        }
        registry.reassign(session.resume(sink, caller, System.nanoTime()));
        session.options()
                .acknowledgement()
                .ifPresent(rules -> session.mailbox()
                        .setConcurrency(request.options()
                                .acknowledgement()
                                .orElse(rules)
                                .concurrency()));
        if (shared) {
            registry.assignHandle(session);
        }
        if (before != null) {
            before.end(EndReason.RESUMED_ELSEWHERE);
        }
        lifecycle.connect(session, sink);
        if (session.mailbox().keepsMessages()) {
            continueKept(session);
            return;
        }
        start(
                session,
                request,
                true,
                sink,
                shared ? lifecycle.route(session).map(List.<Envelope>of()) : retainedFor(session));
    }

    /** Continues a session that has kept its messages. The only missed messages are those that its queue has lost. */
    private static void continueKept(Session session) {
        long lost = session.mailbox().continueKept(System.nanoTime());
        Notice.SubscriptionInfo info =
                new Notice.SubscriptionInfo(session.id(), session.options().filters(), lost > 0, lost, false);
        session.start(info, System.nanoTime());
    }

    /** Opens a subscription with an id that this node does not know, or no longer knows. */
    public void resumeUnknown(Caller caller, ResumeOptions request, SubscriberSink sink) {
        List<String> filters = request.filters().isEmpty() ? request.options().filters() : request.filters();
        checkUnknown(request, filters);
        boolean wantsRetained = request.retained() || request.options().retained();
        SubscribeOptions options = request.options().with(filters, wantsRetained);
        Session session = lifecycle.create(caller, request.id(), options);
        if (options.acknowledgement().isPresent()) {
            // A late report about a delivery of the previous node may be forwarded here, and must not match a new one.
            session.mailbox().continueIdsAfter(System.currentTimeMillis() * DELIVERY_IDS_PER_MS);
        }
        resumeCreated(session, request, sink);
    }

    /** Starts a new session as the continuation of a subscription. */
    public void resumeCreated(Session session, ResumeOptions request, SubscriberSink sink) {
        Caller caller = session.caller();

        session.resume(sink, caller, System.nanoTime());
        lifecycle.connect(session, sink);
        lifecycle
                .route(session)
                .onSuccess(subscribed -> {
                    if (sink.equals(session.sink()) || session.sink() == null) {
                        // At once, so that the position outlasts a stream that breaks meanwhile.
                        session.continueFrom(request.position());
                    }
                    start(session, request, false, sink, retainedFor(session));
                })
                .onFailure(e -> sink.end(EndReason.NOT_READY));
    }

    private void start(
            Session session,
            ResumeOptions request,
            boolean isKnown,
            SubscriberSink sink,
            Future<List<Envelope>> retained) {
        retained.onSuccess(reply -> {
                    if (lifecycle.isCurrent(session, sink)) {
                        session.start(request, isKnown, reply, System.nanoTime());
                        checkBacklog(session, isKnown);
                        registry.balance();
                    }
                })
                .onFailure(e -> sink.end(EndReason.NOT_READY));
    }

    /** Reports a gap to a worker whose group has not kept its jobs meanwhile. */
    private void checkBacklog(Session session, boolean wasHere) {
        if (session.options().isWorker()) {
            bus.request(Jobs.CONTINUES, new Jobs.Resumed(session.handle(), wasHere))
                    .onSuccess(continues -> {
                        if (!continues) {
                            session.mailbox().addGap(Loss.UNKNOWN_POSITION);
                        }
                    });
        }
    }

    private static SessionException withoutFilters(ResumeOptions request) {
        return SessionException.unknown(request.id(), "; give topics to start a new subscription under this id");
    }

    private static void checkUnknown(ResumeOptions request, List<String> filters) {
        if (filters.isEmpty()) {
            throw withoutFilters(request);
        }
        if (SubscriptionIds.isOfMember(request.id()) && !request.options().isShared()) {
            // As a subscription without a group it would process every message that the members process already.
            throw new SessionException(
                    Reason.FAILED_PRECONDITION,
                    "the subscription '" + SafeText.excerpt(request.id())
                            + "' was a member of a group and is not known on this node any more; resume it with"
                            + " options that name the group, or create a new subscription");
        }
    }

    /** A member of a group gets no retained messages. */
    private Future<List<Envelope>> retainedFor(Session session) {
        return session.options().isShared()
                ? Future.succeededFuture(List.of())
                : bus.request(
                                Interests.RETAINED,
                                new Interests.Filters(session.options().filters()))
                        .map(Interests.Retained::messages);
    }
}
