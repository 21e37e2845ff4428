package io.nexusd.frontend.http;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.Published;
import io.nexusd.codec.BoundedResponse;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.core.publish.SinglePublishes;
import io.nexusd.frontend.PublishRules;
import io.nexusd.frontend.SidecarQueries;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseToken;
import io.nexusd.proto.jobs.LeaseVerdict;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** The calls over HTTP besides subscriptions, on one event loop. A future fails with a {@link GrpcStatusException} if a call is refused. */
public final class ApplicationCalls {
    private final Bus bus;
    private final SinglePublishes publishes;
    private final SidecarQueries queries;
    private final Supplier<Access> access;
    private final Audit audit;

    public ApplicationCalls(Bus bus, SinglePublishes publishes, Supplier<Access> access, Audit audit) {
        this.bus = bus;
        this.publishes = publishes;
        this.queries = new SidecarQueries(bus, access);
        this.access = access;
        this.audit = audit;
    }

    /** Publishes a message, and returns the body of the response. */
    Future<JsonObject> publish(Caller caller, HttpPublish request) {
        Optional<GrpcStatusException> problem = request.message().headers().size() > PublishRules.MAX_HEADERS
                ? Optional.of(PublishRules.tooManyHeaders())
                : PublishRules.problemWithTimeout(request.waitTimeoutMs());
        if (problem.isPresent()) {
            return Future.failedFuture(problem.get());
        }
        Optional<PublishRefusal> refusal = publishes.admit(caller, request.message());
        if (refusal.isPresent() && refusal.get().skipsRouter()) {
            return Future.failedFuture(PublishRules.status(refusal.get()));
        }
        return publishes
                .publish(
                        caller,
                        request.message(),
                        refusal,
                        request.awaitsReceipts() ? PublishRules.waitMs(request.waitTimeoutMs()) : 0)
                .recover(e -> unavailable(StatusTexts.NOT_READY))
                .compose(outcome -> outcome.published().refused().isEmpty()
                        ? Future.succeededFuture(json(outcome))
                        : refuse(outcome.published().refused().get(0)));
    }

    /** A full backlog is 503 too, which invites a retry; RESOURCE_EXHAUSTED would be 413. */
    private static <T> Future<T> refuse(Routing.Refused refused) {
        return refused.cause() == Routing.Refused.Cause.NO_ROOM
                ? unavailable(refused.reason())
                : Future.failedFuture(PublishRules.status(refused));
    }

    private static <T> Future<T> unavailable(String text) {
        return Future.failedFuture(new GrpcStatusException(GrpcStatus.UNAVAILABLE, text));
    }

    /** The documented body is the JSON form of a PublishResponse. */
    private static JsonObject json(SinglePublishes.Outcome outcome) {
        Published published = outcome.published();
        int waiting = sum(published, OverflowCount::waiting);
        PublishResponse.Builder response = PublishResponse.newBuilder()
                .setSuccess(true)
                .setMessageId(outcome.messageId())
                .setSubscriberCount(published.receivers().get(0) - waiting)
                .setSubscribersWaiting(waiting)
                .setSubscribersDropped(sum(published, OverflowCount::dropped))
                .setSubscribersBlocked(sum(published, OverflowCount::blocked));
        if (!published.jobs().isEmpty() && published.copies().isJob()) {
            response.setCopies(published.copies().nodes())
                    .setDisks(published.copies().disks());
        }
        published
                .repeats()
                .forEach(repeat -> response.setMessageId(repeat.messageId()).setDuplicate(repeat.isDuplicate()));
        published.missed().forEach(missed -> response.addMissedGroups(missed.declaration()));
        outcome.receipts().forEach(receipt -> response.addReceipts(PublishRules.receipt(receipt)));
        return ProtoJson.write(response.build());
    }

    private static int sum(Published published, ToIntFunction<OverflowCount> count) {
        return published.overflows().stream().mapToInt(count).sum();
    }

    Future<Jobs.Polled> poll(Jobs.Poll poll) {
        return bus.request(Jobs.POLL, poll);
    }

    void endPoll(long id, boolean isAbandoned) {
        bus.publish(Jobs.POLL_ENDED, new Jobs.PollEnded(id, isAbandoned));
    }

    Future<LeaseVerdict> report(Caller caller, LeaseToken token, LeaseOrder.Builder order) {
        return bus.request(Jobs.LEASE_REPORT, new Jobs.LeaseReport(caller.principal(), token, order.build()));
    }

    /** The reason why a caller may not work in a group, which is audited; empty if it may. */
    Optional<Refusal> refusalOfWorker(Caller caller, SharedFilter group) {
        Optional<Refusal> refusal = access.get().subscription(caller, List.of(group.filter()), group.group());
        refusal.ifPresent(found -> audit.refused(caller, found));
        return refusal;
    }

    /** Returns the number of subscriptions by filter. */
    Future<JsonObject> topics(Caller caller) {
        return queries.topics(caller)
                .map(found -> ProtoJson.write(BoundedResponse.fit(found, BoundedResponse.CLIENT_MESSAGE_BYTES)));
    }

    /** Returns the other nodes. */
    Future<JsonObject> peers(Caller caller, boolean withTopics) {
        return queries.peers(caller, withTopics)
                .map(found -> ProtoJson.write(BoundedResponse.fit(found, BoundedResponse.CLIENT_MESSAGE_BYTES)));
    }
}
