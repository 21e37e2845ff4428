package io.nexusd.client;

import io.nexusd.model.AppliedOptions;
import io.nexusd.model.JobHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A message to publish. Immutable: each method that changes something returns another message. The payload is not copied until the message is
 * published, and must not be changed before.
 */
public final class Message {
    private static final byte[] NOTHING = {};

    private final String topic;
    private final byte[] payload;
    private final String contentType;
    private final String correlationId;
    private final Map<String, String> headers;
    private final boolean retained;
    private final long ttlMs;
    /** The time to wait for deliveries; 0 if the publish does not wait for them. */
    private final int waitMs;

    private final boolean requiresJob;

    private Message(
            String topic,
            byte[] payload,
            String contentType,
            String correlationId,
            Map<String, String> headers,
            boolean retained,
            long ttlMs,
            int waitMs,
            boolean requiresJob) {
        this.topic = topic;
        this.payload = payload;
        this.contentType = contentType;
        this.correlationId = correlationId;
        this.headers = headers;
        this.retained = retained;
        this.ttlMs = ttlMs;
        this.waitMs = waitMs;
        this.requiresJob = requiresJob;
    }

    /** Creates a message. */
    public static Message of(String topic, byte[] payload) {
        return new Message(topic, payload, "", "", Map.of(), false, 0, 0, false);
    }

    /** Creates a message with a text, encoded in UTF-8. */
    public static Message of(String topic, String text) {
        return of(topic, text.getBytes(StandardCharsets.UTF_8)).contentType("text/plain; charset=utf-8");
    }

    /** Creates the message that clears the retained message of a topic. */
    public static Message clearing(String topic) {
        return of(topic, NOTHING).retained();
    }

    /** Sets the media type of the payload. */
    public Message contentType(String type) {
        return new Message(topic, payload, type, correlationId, headers, retained, ttlMs, waitMs, requiresJob);
    }

    /** Sets the id that connects a reply with its request. */
    public Message correlationId(String id) {
        return new Message(topic, payload, contentType, id, headers, retained, ttlMs, waitMs, requiresJob);
    }

    /** Adds a header, or replaces the one of this name. */
    public Message header(String name, String value) {
        return headers(Map.of(name, value));
    }

    /** Adds headers, and replaces those of the same names. The job options among the headers of a received message are left out. */
    public Message headers(Map<String, String> more) {
        if (more.isEmpty()) {
            return this;
        }
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(AppliedOptions.withoutCopied(more));
        return new Message(
                topic,
                payload,
                contentType,
                correlationId,
                Collections.unmodifiableMap(AppliedOptions.withoutCopied(all)),
                retained,
                ttlMs,
                waitMs,
                requiresJob);
    }

    /** Lets the nodes keep the message as the last one of its topic, for later subscribers. */
    public Message retained() {
        return new Message(topic, payload, contentType, correlationId, headers, true, ttlMs, waitMs, requiresJob);
    }

    /** Limits the lifetime. An expired message is not delivered. */
    public Message expiresAfter(Duration lifetime) {
        return new Message(
                topic,
                payload,
                contentType,
                correlationId,
                headers,
                retained,
                Math.max(1, lifetime.toMillis()),
                waitMs,
                requiresJob);
    }

    /**
     * Lets the publish complete when every receiver has the message, or will not get it. {@link Receipt#nodes} has the outcome of each node.
     *
     * @param limit the longest wait
     */
    public Message awaitDelivery(Duration limit) {
        int ms = (int) Math.max(1, Math.min(Integer.MAX_VALUE, limit.toMillis()));
        return new Message(topic, payload, contentType, correlationId, headers, retained, ttlMs, ms, requiresJob);
    }

    /** Lets the publish fail unless the message becomes a job: if its topic has no group of workers, or if one of them is full. */
    public Message requireJob() {
        return new Message(topic, payload, contentType, correlationId, headers, retained, ttlMs, waitMs, true);
    }

    /**
     * Lets the job start no earlier than this long after the daemon has accepted it. The publish fails if the topic has no consumer group.
     *
     * @throws IllegalArgumentException unless the delay is from 0 to 366 days
     */
    public Message delay(Duration delay) {
        if (delay.isNegative() || delay.compareTo(Duration.ofDays(366)) > 0) {
            throw new IllegalArgumentException("the delay is " + delay + "; it must be from 0 to 366 days");
        }
        return option(
                JobHeaders.DELAY_MS, Long.toString(delay.plusNanos(999_999).toMillis()));
    }

    /** As {@link #delay}, with a time on the clock of the daemon. */
    public Message deliverAt(Instant time) {
        return option(JobHeaders.DELIVER_AT, time.toString());
    }

    /**
     * Makes one job of all publishes with this id, topic and principal within the daemon's window, by default five minutes. See {@link Receipt#isDuplicate}.
     *
     * @param id 1 to 256 bytes
     */
    public Message dedupId(String id) {
        return option(JobHeaders.DEDUP_ID, id);
    }

    /**
     * Lets the jobs with this key run one at a time, in order. Cannot be combined with a delay.
     *
     * @param key 1 to 256 bytes
     */
    public Message orderKey(String key) {
        return option(JobHeaders.ORDER_KEY, key);
    }

    /**
     * Makes the job a tracked one, whose state and result are kept for this long after its end. See {@link NexusdClient#submit(Message)}.
     *
     * @throws IllegalArgumentException unless the time is from 1 ms to 14 days
     */
    public Message keep(Duration time) {
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(Duration.ofDays(14)) > 0) {
            throw new IllegalArgumentException("the time to keep is " + time + "; it must be from 1 ms to 14 days");
        }
        return option(JobHeaders.KEEP_MS, Long.toString(time.toMillis()));
    }

    /**
     * Names the group whose job is tracked, which is needed if the topic has several.
     *
     * @param group its name, or name/filter
     */
    public Message keepGroup(String group) {
        return option(JobHeaders.KEEP_GROUP, group);
    }

    /** This message with the default time to keep, unless it has a time. */
    Message tracked() {
        return headers.keySet().stream().anyMatch(JobHeaders.KEEP_MS::equalsIgnoreCase)
                ? this
                : keep(Duration.ofDays(1));
    }

    private Message option(String name, String value) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        AppliedOptions.set(all, name, Objects.requireNonNull(value));
        return new Message(
                topic,
                payload,
                contentType,
                correlationId,
                Collections.unmodifiableMap(all),
                retained,
                ttlMs,
                waitMs,
                requiresJob);
    }

    public String topic() {
        return topic;
    }

    /** The payload, which is not copied. */
    public byte[] payload() {
        return payload;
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

    public boolean isRetained() {
        return retained;
    }

    /** The lifetime in milliseconds; 0 for the default of the daemon. */
    public long ttlMs() {
        return ttlMs;
    }

    boolean requiresJob() {
        return requiresJob;
    }

    int waitMs() {
        return waitMs;
    }

    /** Topic and size. The payload may be a secret. */
    @Override
    public String toString() {
        return "Message[" + topic + ", " + payload.length + " bytes]";
    }
}
