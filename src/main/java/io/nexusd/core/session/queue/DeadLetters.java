package io.nexusd.core.session.queue;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.core.publish.Publication;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.core.publish.Publisher;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.Subscriber;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Dropped;
import io.nexusd.telemetry.RateLimitedLog;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles messages that were delivered as often as their subscription allows: they are published on its dead letter topic. A job stays
 * as failed unless a group takes that letter. Lives on the event loop of the sessions.
 */
public final class DeadLetters {
    /** The original topic of the message. */
    static final String TOPIC_HEADER = JobHeaders.DEAD_LETTER_TOPIC;

    /** The reason why its last delivery failed: {@code rejected}, {@code timed_out} or {@code disconnected}. */
    static final String REASON_HEADER = "nexusd-dead-letter-reason";

    /** The number of its deliveries. */
    static final String DELIVERIES_HEADER = "nexusd-dead-letter-deliveries";

    /** The id of the subscription that the message was for. */
    static final String SUBSCRIPTION_HEADER = "nexusd-dead-letter-subscription";

    /** For a dead letter of a dead letter, the topics before its original one, separated by {@code #}, which no topic contains. */
    static final String PATH_HEADER = "nexusd-dead-letter-path";

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);
    private static final int LINES_PER_WINDOW = 10;
    private static final long WINDOW_MS = 10_000;

    private final Bus bus;
    private final Publisher publisher;
    private final Meters meters;
    private final Supplier<Access> access;

    private final RateLimitedLog log;
    private final RateLimitedLog lossLog;

    public DeadLetters(Vertx vertx, Bus bus, NodeId self, Meters meters, SessionRules rules) {
        this.bus = bus;
        publisher = new Publisher(
                self, MessageIds.ofDeadLetters(), rules.settings(), rules.access(), rules.audit(), bus.spans());
        this.meters = meters;
        access = rules.access();

        lossLog = new RateLimitedLog(
                vertx,
                LINES_PER_WINDOW,
                WINDOW_MS,
                suppressed -> LOG.warn("more dead letters lost messages={} seconds={}", suppressed, WINDOW_MS / 1000));
        log = new RateLimitedLog(
                vertx,
                LINES_PER_WINDOW,
                WINDOW_MS,
                suppressed -> LOG.warn("more messages given up messages={} seconds={}", suppressed, WINDOW_MS / 1000));
    }

    /** Returns the refusal of a dead letter topic; empty if the caller may publish on it. */
    public static Optional<Refusal> refusal(Access access, Caller caller, String topic) {
        return access.rights(caller).flatMap(rights -> Access.publishing(caller, rights, topic, false));
    }

    /**
     * Publishes a message of a session on its dead letter topic, if it has one, and counts the outcome. The result is what becomes of a job.
     *
     * @param isKept whether the message stays if its dead letter has no receiver
     */
    Future<Result> giveUp(Subscriber subscriber, QueuedMessage message, DeliveryFailure failure, boolean isKept) {
        String topic = subscriber
                .options()
                .acknowledgement()
                .map(AcknowledgementRules::deadLetterTopic)
                .orElse("");
        if (log.tryAcquire()) {
            LOG.warn(
                    "message given up subscription={} topic={} deliveries={} reason={} dead_letter_topic={} id={}",
                    subscriber.id(),
                    SafeText.excerpt(message.topic()),
                    message.deliveries(),
                    Meters.text(failure.reason()),
                    topic,
                    SafeText.excerpt(message.envelope().messageId()));
        }
        Publication letter = letter(subscriber, message, topic, failure);
        // Subscriptions may match their own dead letter topics, or those of each other.
        Optional<String> problem = topic.equals(message.topic())
                        || earlierTopics(message.envelope()).contains(topic)
                ? Optional.of("it has failed on this topic before")
                : Optional.empty();
        if (topic.isEmpty()) {
            if (!isKept) {
                meters.dropped(Dropped.UNDELIVERABLE, message.topic(), 1);
            }
            return Future.succeededFuture(Result.FAILED);
        }
        problem = problem.or(
                () -> publisher.refusalOfDeadLetter(subscriber.caller(), letter).map(PublishRefusal::text));
        if (problem.isPresent()) {
            onLost(message, isKept, topic, problem.get());
            return Future.succeededFuture(Result.FAILED);
        }
        return publisher
                .acceptOne(
                        subscriber.caller(),
                        letter,
                        envelope -> bus.request(Routing.PUBLISH, new Routing.Publish(List.of(envelope))))
                .map(published -> published.refused().isEmpty()
                        ? onPublished(message, isKept, topic, published)
                        : onRefused(message, isKept, topic, published.refused().get(0)))
                .otherwise(e -> onRefused(message, isKept, topic, "the node is stopping"));
    }

    private Result onPublished(QueuedMessage message, boolean isKept, String topic, Routing.Published published) {
        if (published.receivers().get(0) == 0) {
            onLost(message, isKept, topic, "nobody subscribes to its topic; declare a group for it in jobs.groups");
            return Result.FAILED;
        }
        meters.deadLettered(message.topic());
        if (message.lease() == 0 || !published.jobs().isEmpty()) {
            return Result.GIVEN_UP;
        }
        // The job has left the ledger as a dead letter, and enters it again as failed.
        meters.targets(1);
        return Result.FAILED;
    }

    /** A full group may stay so for days, during which the job would block its own group and could not be repaired. */
    private Result onRefused(QueuedMessage message, boolean isKept, String topic, Routing.Refused refusal) {
        if (refusal.cause() == Routing.Refused.Cause.UNAVAILABLE
                || refusal.cause() == Routing.Refused.Cause.POSTPONED
                || refusal.cause() == Routing.Refused.Cause.SHUT_OUT) {
            return onRefused(message, isKept, topic, refusal.reason());
        }
        onLost(message, isKept, topic, refusal.reason());
        return Result.FAILED;
    }

    private Result onRefused(QueuedMessage message, boolean isKept, String topic, String why) {
        if (message.lease() == 0) {
            onLost(message, isKept, topic, why);
        } else if (lossLog.tryAcquire()) {
            LOG.warn(
                    "dead letter refused, its job stays topic={} dead_letter_topic={}: {}",
                    SafeText.excerpt(message.topic()),
                    topic,
                    why);
        }
        return Result.RETURNED;
    }

    private void onLost(QueuedMessage message, boolean isKept, String topic, String why) {
        if (isKept) {
            if (lossLog.tryAcquire()) {
                LOG.warn(
                        "dead letter not delivered, {} topic={} dead_letter_topic={}: {}",
                        message.lease() == 0 ? "its message is delivered again" : "its job stays as failed",
                        SafeText.excerpt(message.topic()),
                        topic,
                        why);
            }
            return;
        }
        meters.dropped(Dropped.UNDELIVERABLE, message.topic(), 1);
        if (lossLog.tryAcquire()) {
            LOG.warn(
                    "dead letter lost topic={} dead_letter_topic={}: {}",
                    SafeText.excerpt(message.topic()),
                    topic,
                    why);
        }
    }

    /** The topics on which a dead letter has failed. A message of an application has none, whatever headers it carries. */
    private static List<String> earlierTopics(Envelope message) {
        return MessageIds.isOfApplication(message.messageId())
                ? List.of()
                : Stream.of(PATH_HEADER, TOPIC_HEADER)
                        .map(message.headers()::get)
                        .filter(Objects::nonNull)
                        .flatMap(topics -> Arrays.stream(topics.split("#", -1)))
                        .toList();
    }

    private Publication letter(Subscriber subscriber, QueuedMessage message, String topic, DeliveryFailure failure) {
        Envelope original = message.envelope();
        Map<String, String> headers = new HashMap<>(original.headers());
        // Other nodes hold every message of a restricted sidecar to the rule for reply-to.
        access.get()
                .ownPrincipal()
                .flatMap(access.get()::rights)
                .ifPresent(rights -> headers.entrySet()
                        .removeIf(header -> Access.requesting(subscriber.caller(), rights, Map.ofEntries(header))
                                .isPresent()));
        List<String> earlier = earlierTopics(original);
        headers.compute(PATH_HEADER, (name, stated) -> earlier.isEmpty() ? null : String.join("#", earlier));
        String trackedBy = headers.remove(JobHeaders.TRACKED_BY);
        headers.compute(JobHeaders.DEAD_LETTER_TRACKED_BY, (name, stated) -> trackedBy);
        String principal = original.sender().principal();
        headers.compute(JobHeaders.DEAD_LETTER_PRINCIPAL, (name, stated) -> principal.isEmpty() ? null : principal);
        headers.put(TOPIC_HEADER, original.topic());
        headers.put(REASON_HEADER, Meters.text(failure.reason()));
        headers.put(JobHeaders.DEAD_LETTER_ID, original.messageId());
        // MQTT and HTTP cannot carry control characters in a header.
        headers.put(JobHeaders.DEAD_LETTER_ERROR, failure.error().replaceAll("\\p{Cc}", " "));
        headers.compute(
                JobHeaders.DEAD_LETTER_GROUP, (name, stated) -> groupOf(subscriber.options(), original.topic()));
        headers.put(DELIVERIES_HEADER, String.valueOf(message.deliveries()));
        headers.put(SUBSCRIPTION_HEADER, subscriber.id());
        return new PlainPublication(
                topic, original.payload(), original.contentType(), false, original.correlationId(), 0, headers);
    }

    /** The group, as name/filter, in which a subscription gets a topic; null if it is in none. */
    private static String groupOf(SubscribeOptions options, String topic) {
        return options.filters().stream()
                .filter(filter -> !options.group().isEmpty() && Topic.matches(filter, topic))
                .findFirst()
                .map(filter -> new SharedFilter(options.group(), filter).declaration())
                .orElse(null);
    }
}
