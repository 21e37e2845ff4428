package io.nexusd.frontend.admin.console;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Confirmed;
import io.nexusd.bus.Routing.NodeReceipt;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.Published;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.Publication;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.core.publish.Publisher;
import io.nexusd.frontend.admin.json.JsonRenderer;
import io.nexusd.frontend.admin.operation.ApiRequest;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.MessageIds;
import io.nexusd.model.Settings;
import io.nexusd.proto.views.PublishBody;
import io.nexusd.proto.views.PublishResult;
import io.nexusd.security.Audit;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** Publishes the messages of API requests, by the rules for applications. */
final class MessagePublisher {
    private final Bus bus;
    private final Supplier<Settings> settings;
    private final Audit audit;
    private final MessageIds ids = new MessageIds();

    MessagePublisher(Bus bus, Supplier<Settings> settings, Audit audit) {
        this.bus = bus;
        this.settings = settings;
        this.audit = audit;
    }

    /** Publishes the message in the body of a request. */
    Future<JsonObject> publish(ApiRequest request) {
        return publish(request, OutgoingMessage.of(request.body()));
    }

    /** Clears the retained message of a topic. */
    Future<JsonObject> clearRetained(ApiRequest request) {
        String topic = request.required("topic", "/api/v1/retained?topic=sensors%2Fkitchen");
        return publish(
                request,
                PublishBody.newBuilder().setTopic(topic).setRetain(true).build());
    }

    private Future<JsonObject> publish(ApiRequest request, PublishBody message) {
        Publication publication = new PlainPublication(
                message.getTopic(),
                OutgoingMessage.payload(message),
                message.getContentType(),
                message.getRetain(),
                message.getCorrelationId(),
                message.getTtlMs(),
                JobHeaders.withLowerCaseOptions(message.getHeadersMap()));
        return bus.request(Membership.PEERS).compose(members -> {
            Publisher publisher =
                    new Publisher(members.self().id(), ids, settings, request::access, audit, bus.spans());
            Optional<PublishRefusal> refusal = publisher.admit(request.caller(), publication);
            return refusal.isPresent()
                    ? Future.failedFuture(failure(refusal.get()))
                    : publisher
                            .acceptOne(
                                    request.caller(),
                                    publication,
                                    envelope -> route(envelope, (int) message.getWaitMs()))
                            .map(result -> JsonRenderer.render("PublishResult", result.build()));
        });
    }

    private static ApiException failure(PublishRefusal refusal) {
        return switch (refusal.reason()) {
            case INVALID -> new ApiException(400, refusal.text());
            case TOO_LARGE -> new ApiException(413, refusal.text());
            case DENIED -> new ApiException(403, refusal.text());
            case LIMITED, LIMITED_IN_ORDER -> new ApiException(429, refusal.text());
        };
    }

    private Future<PublishResult.Builder> route(Envelope envelope, int waitMs) {
        if (waitMs == 0) {
            return bus.request(Routing.PUBLISH, new Routing.Publish(List.of(envelope)))
                    .map(published -> answer(envelope, published));
        }
        return bus.request(Routing.PUBLISH_CONFIRMED, new Routing.PublishConfirmed(envelope, waitMs))
                .map(confirmed -> confirmed(envelope, confirmed));
    }

    private static PublishResult.Builder answer(Envelope envelope, Published published) {
        if (!published.refused().isEmpty()) {
            Routing.Refused refused = published.refused().get(0);
            throw new ApiException(503, refused.reason(), refused.cause() != Routing.Refused.Cause.UNAVAILABLE);
        }
        List<OverflowCount> counts = published.overflows();
        PublishResult.Builder answer = PublishResult.newBuilder()
                .setMessageId(envelope.messageId())
                .setJob(!published.jobs().isEmpty())
                .setReceivers(published.receivers().get(0))
                .setWaiting(counts.stream().mapToInt(OverflowCount::waiting).sum())
                .setDropped(counts.stream().mapToInt(OverflowCount::dropped).sum())
                .setBlocked(counts.stream().mapToInt(OverflowCount::blocked).sum());
        published
                .repeats()
                .forEach(repeat -> answer.setMessageId(repeat.messageId()).setDuplicate(repeat.isDuplicate()));
        return answer;
    }

    private static PublishResult.Builder confirmed(Envelope envelope, Confirmed confirmed) {
        PublishResult.Builder result = answer(envelope, confirmed.published()).setConfirmed(true);
        for (NodeReceipt receipt : confirmed.receipts()) {
            result.addReceiptsBuilder()
                    .setId(receipt.id().value())
                    .setName(receipt.name())
                    .setOutcome(receipt.outcome().name().toLowerCase(Locale.ROOT))
                    .setSubscribers(receipt.subscribers())
                    .setDropped(receipt.dropped());
        }
        return result;
    }
}
