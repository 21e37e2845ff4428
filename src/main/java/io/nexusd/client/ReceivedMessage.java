package io.nexusd.client;

import io.nexusd.model.MonotonicClock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A message that a subscription has received. Thread-safe. */
public final class ReceivedMessage {
    /** The ways by which messages reach a subscription. */
    public enum Kind {
        LIVE,
        /** The last message of its topic, published before the subscription began. */
        RETAINED,
        /** Missed while the subscription had no stream. */
        REPLAYED
    }

    /** What the application has reported about a message. */
    public enum Outcome {
        UNREPORTED,
        ACKNOWLEDGED,
        REJECTED,
        GIVEN_UP
    }

    /** The header with the topic for replies. */
    public static final String REPLY_TO = "reply-to";

    static final String REPLY_DEADLINE = "reply-deadline";
    private static final Pattern DEADLINE = Pattern.compile("[0-9]{1,14}");

    /** The header of a reply with the reason why a request has failed. */
    public static final String REPLY_ERROR = "reply-error";

    private static final AtomicReferenceFieldUpdater<ReceivedMessage, Outcome> REPORTED =
            AtomicReferenceFieldUpdater.newUpdater(ReceivedMessage.class, Outcome.class, "reported");

    private final Kind kind;
    private final String id;
    private final String topic;
    private final byte[] payload;
    private final String contentType;
    private final long timestampMs;
    private final String source;
    private final String correlationId;
    private final Map<String, String> headers;
    private final long deliveryId;
    private final int deliveryCount;
    private final boolean retained;
    private final long ttlMs;
    private final long sourceSequence;
    private final Acknowledger acknowledger;
    /** Null until there is an outcome; see {@link #REPORTED}. */
    private volatile Outcome reported;

    private volatile boolean isPostponed;

    /** Null unless it is a job that was started. */
    private volatile Claims.Claim claim;

    /** Null unless a handler has started it, and it has a lease or a time limit. */
    private volatile TimeLimits.Run run;

    /** The delivery on a later stream that takes the reports about this one; null for none. */
    private volatile ReceivedMessage successor;

    /** Null unless it is a tracked job. */
    private volatile TrackedDelivery tracking;

    ReceivedMessage(Kind kind, MessageFields fields, Acknowledger acknowledger) {
        this.kind = kind;
        // Without a reference to the record, there is one object less for each message.
        id = fields.id();
        topic = fields.topic();
        payload = fields.payload();
        contentType = fields.contentType();
        timestampMs = fields.timestampMs();
        source = fields.source();
        correlationId = fields.correlationId();
        headers = fields.headers();
        deliveryId = fields.deliveryId();
        deliveryCount = fields.deliveryCount();
        retained = fields.retained();
        ttlMs = fields.ttlMs();
        sourceSequence = fields.sourceSequence();
        this.acknowledger = acknowledger;
    }

    /** Creates the first delivery of a message, for the test of a handler. {@link #outcome} has what that has reported. */
    public static ReceivedMessage of(Message message) {
        MessageFields fields = new MessageFields(
                UUID.randomUUID().toString(),
                message.topic(),
                message.payload(),
                message.contentType(),
                System.currentTimeMillis(),
                "",
                message.correlationId(),
                message.headers(),
                0,
                1,
                message.isRetained(),
                message.ttlMs(),
                0);
        return new ReceivedMessage(Kind.LIVE, fields, Acknowledger.NONE);
    }

    public Kind kind() {
        return kind;
    }

    /** The id that the daemon gave to the message. It is the same for all receivers and deliveries. */
    public String id() {
        return id;
    }

    public String topic() {
        return topic;
    }

    /** The payload, which is not copied. */
    public byte[] payload() {
        return payload;
    }

    /** The payload as UTF-8. */
    public String text() {
        return new String(payload, StandardCharsets.UTF_8);
    }

    /**
     * The payload as an object.
     *
     * @throws UnreadableMessageException if Jackson refuses the payload. Only a payload that is no JSON at all is given up
     * @throws Exception any other failure of the codec
     */
    public <T> T decode(Codec<T> codec) throws Exception {
        try {
            return codec.decode(payload);
        } catch (Exception e) {
            if (UnreadableMessageException.isBadJson(e)) {
                // Without the cause, whose text can quote the payload.
                throw UnreadableMessageException.ofJson(id, payload, e);
            }
            throw e;
        }
    }

    public String contentType() {
        return contentType;
    }

    public String correlationId() {
        return correlationId;
    }

    public Map<String, String> headers() {
        return headers;
    }

    /** The header of this name; null if there is none. */
    public String header(String name) {
        return headers.get(name);
    }

    /** The time of the publish, on the clock of the node that accepted the message. */
    public Instant publishedAt() {
        return Instant.ofEpochMilli(timestampMs);
    }

    /** The instance of the node that accepted the message. */
    public String sourceNode() {
        return source;
    }

    /** Whether the message was published as the retained message of its topic, or to clear it. */
    public boolean isRetained() {
        return retained;
    }

    /** The name of the client that holds this {@link Presence present value}; empty for another message. */
    public String holder() {
        // The id of a present value has this letter at the place of the variant of a UUID.
        return id.startsWith("e", 19) ? headers.getOrDefault("nexusd-holder", "") : "";
    }

    /** The lifetime of a retained message in milliseconds, from its publish; 0 for none. */
    public long ttlMs() {
        return ttlMs;
    }

    /** The number of times that the message was delivered to an acknowledged subscription, this time included; 0 for others. */
    public int deliveryCount() {
        return deliveryCount;
    }

    /** Acknowledges the message. Only the first acknowledgement or rejection of a delivery has an effect. */
    public void acknowledge() {
        acknowledgeInTurn();
        acknowledger().flush();
    }

    /** As {@link #acknowledge}, for the client itself: the reports of one turn of its event loop leave together. */
    void acknowledgeInTurn() {
        JobOutput result = tracking == null ? null : tracking.result();
        if (result != null) {
            acknowledgeWith(result);
        } else if (REPORTED.compareAndSet(this, null, Outcome.ACKNOWLEDGED)) {
            report(Outcome.ACKNOWLEDGED, delivery -> delivery.acknowledger.acknowledge(delivery));
        }
    }

    private void acknowledgeWith(JobOutput result) {
        String problem = isReported() ? "" : tracking.problemWith(result);
        if (!problem.isEmpty()) {
            giveUp(problem);
        } else if (REPORTED.compareAndSet(this, null, Outcome.ACKNOWLEDGED)) {
            report(Outcome.ACKNOWLEDGED, delivery -> delivery.acknowledger.acknowledge(delivery, result));
        }
    }

    /** Whether the message is a tracked job, whose publisher can read its progress and result, and can cancel it. */
    public boolean isTracked() {
        return tracking != null;
    }

    /**
     * Whether the tracked job was cancelled. A running handler is then interrupted. If the handler throws an exception, or rejects or releases
     * the job, the job ends as cancelled. If the job is acknowledged, also by the return of the handler, the job is done.
     */
    public boolean isCancelled() {
        return tracking != null && tracking.isCancelled();
    }

    /**
     * Sets the result that the acknowledgement will carry. A result above {@link JobOutput#MAX_RESULT_BYTES} fails the job without a retry.
     * Has no effect unless the job {@linkplain #isTracked is tracked}.
     */
    public void setResult(JobOutput result) {
        Objects.requireNonNull(result, "result");
        if (tracking != null) {
            tracking.setResult(result);
        }
    }

    /**
     * States the progress of this attempt, without blocking. At most ten values a second are sent, each the latest. A progress above {@link
     * JobOutput#MAX_PROGRESS_BYTES} is dropped and logged. Has no effect unless the job {@linkplain #isTracked is tracked}.
     */
    public void progress(JobOutput progress) {
        Objects.requireNonNull(progress, "progress");
        if (tracking != null) {
            tracking.setProgress(progress);
        }
    }

    /** As {@link #progress(JobOutput)}, with a text. */
    public void progress(String text) {
        progress(JobOutput.of(text));
    }

    /** Lets the message be delivered again, to this subscription or to another member of its group; as {@link #acknowledge}. */
    public void reject() {
        reject(Duration.ZERO);
    }

    /** As {@link #reject()}, after a delay. */
    public void reject(Duration delay) {
        reject(delay, "");
    }

    /** As {@link #reject(Duration)}, with a reason that the job and its dead letter keep. It is cut to 1,024 bytes. */
    public void reject(Duration delay, String error) {
        Objects.requireNonNull(error, "error");
        long delayMs = Math.max(0, delay.toMillis());
        if (REPORTED.compareAndSet(this, null, Outcome.REJECTED)) {
            report(Outcome.REJECTED, delivery -> delivery.acknowledger.reject(delivery, delayMs, error));
            acknowledger().flush();
        }
    }

    /**
     * As {@link #reject()}, but the delivery does not count as an attempt, and no backoff applies. It is for a worker that stops, and has
     * nothing against the message. Its {@link #outcome} is {@code REJECTED}.
     */
    public void release() {
        postpone(Duration.ZERO);
    }

    /** As {@link #release}, after a delay. It is for a job that cannot be done yet, for example because of a rate limit. */
    public void postpone(Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("the delay " + delay + " is negative; use zero for none");
        }
        postponeInTurn(delay.toMillis());
        acknowledger().flush();
    }

    void postponeInTurn(long delayMs) {
        if (REPORTED.compareAndSet(this, null, Outcome.REJECTED)) {
            isPostponed = true;
            if (claim != null) {
                claim.notePostponement(delayMs);
            }
            long reportedMs = MonotonicClock.nowMs();
            report(Outcome.REJECTED, delivery -> {
                long passedMs = delivery.equals(this) ? 0 : MonotonicClock.nowMs() - reportedMs;
                delivery.acknowledger.release(delivery, Math.max(0, delayMs - passedMs));
            });
        }
    }

    /** Its handler has ended after its time limit. */
    void timeOut(TimeLimits.Timeout timeout) {
        Outcome outcome = timeout.givesUp() ? Outcome.GIVEN_UP : Outcome.REJECTED;
        if (REPORTED.compareAndSet(this, null, outcome)) {
            reportTimeout(outcome, timeout);
        }
    }

    /** Its handler goes on after its time limit, and may still acknowledge it. */
    void reportOverdue(TimeLimits.Timeout timeout) {
        reportTimeout(Outcome.UNREPORTED, timeout);
    }

    private void reportTimeout(Outcome outcome, TimeLimits.Timeout timeout) {
        long delayMs = RetryDelay.afterMs(deliveryCount, ThreadLocalRandom.current());
        report(
                outcome,
                delivery -> delivery.acknowledger.timeOut(delivery, delayMs, timeout, outcome == Outcome.UNREPORTED));
    }

    /** Makes the message a dead letter at once, because no further delivery could succeed; as {@link #acknowledge}. */
    public void giveUp() {
        giveUp("");
    }

    /** As {@link #giveUp()}, with a reason that the job and its dead letter keep. It is cut to 1,024 bytes. */
    public void giveUp(String error) {
        Objects.requireNonNull(error, "error");
        if (REPORTED.compareAndSet(this, null, Outcome.GIVEN_UP)) {
            long delayMs = RetryDelay.afterMs(deliveryCount, ThreadLocalRandom.current());
            report(Outcome.GIVEN_UP, delivery -> delivery.acknowledger.giveUp(delivery, delayMs, error));
            acknowledger().flush();
        }
    }

    /** The first report about this delivery. */
    public Outcome outcome() {
        return Objects.requireNonNullElse(reported, Outcome.UNREPORTED);
    }

    /** Whether the first report was {@link #release} or {@link #postpone}, which use no attempt. */
    public boolean isPostponed() {
        return isPostponed;
    }

    /** Restarts the lease, and gives a handler at least that time, or the stated {@link Subscribe#timeLimit}, from now. */
    public void extend() {
        extendBy(0);
    }

    /**
     * As {@link #extend()}, with another limit than that of the subscription.
     *
     * @param limit the time from now, at least a millisecond
     */
    public void extend(Duration limit) {
        if (limit.toMillis() < 1) {
            throw new IllegalArgumentException("the limit " + limit + " is shorter than a millisecond");
        }
        extendBy(limit.toMillis());
    }

    private void extendBy(long limitMs) {
        if (!isReported()) {
            renew(run == null ? limitMs : run.extend(limitMs));
            acknowledger().flush();
        }
    }

    void renew(long limitMs) {
        report(Outcome.UNREPORTED, delivery -> delivery.acknowledger.extend(delivery, limitMs));
    }

    /** Whether the sender waits for a reply. */
    public boolean isRequest() {
        return header(REPLY_TO) != null;
    }

    /** When the sender of a request stops waiting, by its own clock; empty if it has not stated that. */
    public Optional<Instant> deadline() {
        return Optional.ofNullable(header(REPLY_DEADLINE))
                .filter(DEADLINE.asMatchPredicate())
                .map(text -> Instant.ofEpochMilli(Long.parseLong(text)));
    }

    /** Whether the {@link #deadline} has passed, so that nobody waits for the reply. */
    public boolean isAbandoned() {
        return deadline().filter(Instant.now()::isAfter).isPresent();
    }

    /**
     * Returns the reply to this request, to be published.
     *
     * @throws IllegalStateException if the sender does not wait for one
     */
    public Message reply(byte[] payload) {
        return addressed(Message.of(replyTopic(), payload));
    }

    /** As {@link #reply(byte[])}, with a text. */
    public Message reply(String text) {
        return addressed(Message.of(replyTopic(), text));
    }

    private String replyTopic() {
        if (!isRequest()) {
            throw new IllegalStateException(
                    "the message " + id() + " has no header " + REPLY_TO + "; it is no request");
        }
        return header(REPLY_TO);
    }

    private Message addressed(Message reply) {
        return reply.correlationId(correlationId());
    }

    private void report(Outcome outcome, Consumer<ReceivedMessage> report) {
        report.accept(claim == null ? this : claim.keep(this, outcome, report));
    }

    TimeLimits.Run run() {
        return run;
    }

    void setRun(TimeLimits.Run started) {
        run = started;
    }

    void setClaim(Claims.Claim started) {
        claim = started;
    }

    void continueAs(ReceivedMessage delivery) {
        successor = delivery;
        if (tracking != null) {
            tracking.sendProgress();
        }
    }

    TrackedDelivery tracking() {
        return tracking;
    }

    void setTracking(TrackedDelivery tracked) {
        tracking = tracked;
    }

    ReceivedMessage delivery() {
        return Objects.requireNonNullElse(successor, this);
    }

    Acknowledger acknowledger() {
        return delivery().acknowledger;
    }

    long sourceSequence() {
        return sourceSequence;
    }

    boolean isReported() {
        return reported != null;
    }

    long deliveryId() {
        return deliveryId;
    }

    /** Topic, id and size. The payload may be a secret. */
    @Override
    public String toString() {
        return "ReceivedMessage[" + topic() + ", " + id() + ", " + payload().length + " bytes]";
    }
}
