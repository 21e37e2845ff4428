package io.nexusd.core.session;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.Publication;
import io.nexusd.core.publish.Publisher;
import io.nexusd.model.Envelope;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Dropped;
import io.nexusd.telemetry.Meters.Redelivered;
import io.nexusd.telemetry.RateLimitedLog;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles messages that were delivered as often as their subscription allows: they are published on its dead letter topic, or dropped.
 * Lives on the event loop of the sessions.
 */
final class DeadLetters {
    /** The original topic of the message. */
    static final String TOPIC_HEADER = "nexusd-dead-letter-topic";

    /** The reason why its last delivery failed: {@code rejected}, {@code timed_out} or {@code disconnected}. */
    static final String REASON_HEADER = "nexusd-dead-letter-reason";

    /** The number of its deliveries. */
    static final String DELIVERIES_HEADER = "nexusd-dead-letter-deliveries";

    /** The id of the subscription that the message was for. */
    static final String SUBSCRIPTION_HEADER = "nexusd-dead-letter-subscription";

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);
    private static final int LINES_PER_WINDOW = 10;
    private static final long WINDOW_MS = 10_000;

    private final Bus bus;
    private final Publisher publisher;
    private final Meters meters;

    private final RateLimitedLog log;

    DeadLetters(Vertx vertx, Bus bus, NodeId self, Meters meters, Sessions.Rules rules) {
        this.bus = bus;
        publisher = new Publisher(self, new MessageIds(), rules.settings(), rules.access(), rules.audit(), bus.spans());
        this.meters = meters;

        log = new RateLimitedLog(
                vertx,
                LINES_PER_WINDOW,
                WINDOW_MS,
                suppressed -> LOG.warn("more messages given up messages={} seconds={}", suppressed, WINDOW_MS / 1000));
    }

    /** Returns the refusal of a dead letter topic; empty if the caller may publish on it. */
    static Optional<Refusal> refusal(Access access, Caller caller, String topic) {
        return access.rights(caller).flatMap(rights -> Access.publishing(caller, rights, topic, false));
    }

    /** Publishes a message of a session on its dead letter topic, or drops it, and counts the outcome. */
    void giveUp(Session session, QueuedMessage message, Redelivered reason) {
        String topic = session.options()
                .acknowledgement()
                .map(AcknowledgementRules::deadLetterTopic)
                .orElse("");
        if (log.tryAcquire()) {
            LOG.warn(
                    "message given up subscription={} topic={} deliveries={} reason={} dead_letter_topic={}",
                    session.id(),
                    SafeText.excerpt(message.topic()),
                    message.deliveries(),
                    Meters.text(reason),
                    topic);
        }
        Publication letter = letter(session, message, topic, reason);
        if (!isAccepted(session, message, letter)) {
            meters.dropped(Dropped.UNDELIVERABLE, message.topic(), 1);
            return;
        }
        publisher
                .acceptOne(letter, envelope -> bus.request(Routing.PUBLISH, new Routing.Publish(List.of(envelope))))
                .onSuccess(published -> meters.deadLettered(message.topic()))
                .onFailure(e -> meters.dropped(Dropped.UNDELIVERABLE, message.topic(), 1));
    }

    private boolean isAccepted(Session session, QueuedMessage message, Publication letter) {
        String topic = letter.topic();
        // A subscription may match its own dead letter topic. Without this rule, its dead letters would circulate
        // forever.
        boolean isReturned =
                topic.equals(message.topic()) || message.envelope().headers().containsKey(TOPIC_HEADER);
        if (topic.isEmpty() || isReturned) {
            return false;
        }
        return publisher.refusalOfDeadLetter(session.caller(), letter).isEmpty();
    }

    private static Publication letter(Session session, QueuedMessage message, String topic, Redelivered reason) {
        Envelope original = message.envelope();
        Map<String, String> headers = new HashMap<>(original.headers());
        headers.put(TOPIC_HEADER, original.topic());
        headers.put(REASON_HEADER, Meters.text(reason));
        headers.put(DELIVERIES_HEADER, String.valueOf(message.deliveries()));
        headers.put(SUBSCRIPTION_HEADER, session.id());
        return new PlainPublication(
                topic, original.payload(), original.contentType(), false, original.correlationId(), 0, headers);
    }
}
