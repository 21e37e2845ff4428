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
import io.nexusd.model.Envelope;
import io.nexusd.model.MessageIds;
import io.nexusd.model.Settings;
import io.nexusd.security.Audit;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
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
        return publish(request, OutgoingMessage.clearing(topic));
    }

    private Future<JsonObject> publish(ApiRequest request, OutgoingMessage message) {
        Publication publication = new PlainPublication(
                message.topic(),
                message.payload(),
                message.contentType(),
                message.retain(),
                message.correlationId(),
                message.ttlMs(),
                message.headers());
        return bus.request(Membership.PEERS).compose(members -> {
            Publisher publisher =
                    new Publisher(members.self().id(), ids, settings, request::access, audit, bus.spans());
            Optional<PublishRefusal> refusal = publisher.admit(request.caller(), publication);
            return refusal.isPresent()
                    ? Future.failedFuture(failure(refusal.get()))
                    : publisher.acceptOne(request.caller(), publication, envelope -> route(envelope, message.waitMs()));
        });
    }

    private static ApiException failure(PublishRefusal refusal) {
        return switch (refusal.reason()) {
            case INVALID -> ApiException.invalid(refusal.text());
            case TOO_LARGE -> new ApiException(413, refusal.text());
            case DENIED -> new ApiException(403, refusal.text());
            case LIMITED -> new ApiException(429, refusal.text());
        };
    }

    private Future<JsonObject> route(Envelope envelope, int waitMs) {
        if (waitMs == 0) {
            return bus.request(Routing.PUBLISH, new Routing.Publish(List.of(envelope)))
                    .map(published -> answer(envelope, published));
        }
        return bus.request(Routing.PUBLISH_CONFIRMED, new Routing.PublishConfirmed(envelope, waitMs))
                .map(confirmed -> confirmed(envelope, confirmed));
    }

    private static JsonObject answer(Envelope envelope, Published published) {
        if (!published.refused().isEmpty()) {
            throw new ApiException(503, published.refused().get(0).reason());
        }
        List<OverflowCount> counts = published.overflows();
        JsonObject answer = new JsonObject()
                .put("message_id", envelope.messageId())
                .put("receivers", published.receivers().get(0))
                .put("waiting", counts.stream().mapToInt(OverflowCount::waiting).sum())
                .put("dropped", counts.stream().mapToInt(OverflowCount::dropped).sum())
                .put("blocked", counts.stream().mapToInt(OverflowCount::blocked).sum());
        published
                .repeats()
                .forEach(repeat -> answer.put("message_id", repeat.messageId()).put("duplicate", repeat.isDuplicate()));
        return answer;
    }

    private static JsonObject confirmed(Envelope envelope, Confirmed confirmed) {
        JsonArray receipts = new JsonArray();
        confirmed.receipts().forEach(receipt -> receipts.add(receipt(receipt)));
        return answer(envelope, confirmed.published()).put("receipts", receipts);
    }

    private static JsonObject receipt(NodeReceipt receipt) {
        return new JsonObject()
                .put("id", receipt.id().value())
                .put("name", receipt.name())
                .put("outcome", receipt.outcome().name().toLowerCase(Locale.ROOT))
                .put("subscribers", receipt.subscribers())
                .put("dropped", receipt.dropped());
    }
}
