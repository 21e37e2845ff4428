package io.nexusd.model;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An accepted message. Immutable; all receivers share it and its payload.
 *
 * @param messageId UUID that the message got when it was accepted
 * @param timestampMs time of the publish, milliseconds since the epoch on the clock of the source node
 * @param source id of the node that accepted the publish
 * @param ttlMs lifetime from timestampMs in milliseconds, 0 for none
 * @param headers user headers, in no particular order
 * @param expiresNs end of the lifetime, or {@link #NEVER}. On the monotonic clock ({@link System#nanoTime}) of this process, so that
 *     neither a step of a wall clock nor a difference between two of them expires a message
 * @param publishedNs approximate time of the publish on the same clock, or {@link #UNKNOWN}
 * @param encoded the cached encoded form, or {@link EncodedForm#NONE}. It has no information beyond the other components
 * @param number its number in the log of its source, 0 for none. Numbers ascend with the clock of the mesh
 * @param sender known for a retained message, one with a deduplication id or an order key, and one whose publisher has a limit for jobs
 */
public record Envelope(
        String messageId,
        String topic,
        Bytes payload,
        String contentType,
        long timestampMs,
        String source,
        boolean retain,
        String correlationId,
        long ttlMs,
        Map<String, String> headers,
        long expiresNs,
        long publishedNs,
        EncodedForm encoded,
        long number,
        Sender sender) {
    /** The expiry of a message without a lifetime. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The publish time of a message whose age is not known. */
    public static final long UNKNOWN = Long.MIN_VALUE;

    /** A hundred years. Longer lifetimes count as none, because their nanoseconds would overflow. */
    private static final long ENDLESS_MS = 100L * 365 * 24 * 3600 * 1000;

    /** Approximate memory of a message besides its texts and payload: objects and references. */
    private static final int OVERHEAD_BYTES = 300;

    private static final int HEADER_OVERHEAD_BYTES = 100;
    private static final int FEW_HEADERS = 100;

    public Envelope {
        headers = headers.isEmpty() ? Map.of() : copy(headers);
    }

    private static Map<String, String> copy(Map<String, String> headers) {
        // Map.copyOf searches entry by entry where hashes collide, which a sender can choose.
        return headers.size() <= FEW_HEADERS
                ? Map.copyOf(headers)
                : Collections.unmodifiableMap(new HashMap<>(headers));
    }

    /** A message without a number. */
    public Envelope(
            String messageId,
            String topic,
            Bytes payload,
            String contentType,
            long timestampMs,
            String source,
            boolean retain,
            String correlationId,
            long ttlMs,
            Map<String, String> headers,
            long expiresNs,
            long publishedNs,
            EncodedForm encoded) {
        this(
                messageId,
                topic,
                payload,
                contentType,
                timestampMs,
                source,
                retain,
                correlationId,
                ttlMs,
                headers,
                expiresNs,
                publishedNs,
                encoded,
                0,
                Sender.UNKNOWN);
    }

    /** A message of unknown age that has not been encoded yet. */
    public Envelope(
            String messageId,
            String topic,
            Bytes payload,
            String contentType,
            long timestampMs,
            String source,
            boolean retain,
            String correlationId,
            long ttlMs,
            Map<String, String> headers,
            long expiresNs) {
        this(
                messageId,
                topic,
                payload,
                contentType,
                timestampMs,
                source,
                retain,
                correlationId,
                ttlMs,
                headers,
                expiresNs,
                UNKNOWN,
                EncodedForm.NONE);
    }

    /**
     * The end of a lifetime.
     *
     * @param ttlMs the lifetime, 0 for none
     * @param publishedNs its beginning, monotonic clock
     */
    public static long expiry(long ttlMs, long publishedNs) {
        return ttlMs <= 0 || ttlMs >= ENDLESS_MS ? NEVER : publishedNs + ttlMs * 1_000_000;
    }

    /**
     * The publish time of a message of a known age, on the monotonic clock.
     *
     * @param ageMs the age; a negative one counts as 0
     */
    public static long published(long ageMs, long nowNs) {
        return nowNs - Math.min(ENDLESS_MS, Math.max(0, ageMs)) * 1_000_000;
    }

    /** The time since the publish in nanoseconds, negative when it is unknown. */
    public long ageNs(long nowNs) {
        return publishedNs == UNKNOWN ? -1 : Math.max(0, nowNs - publishedNs);
    }

    /** Whether the lifetime has ended. */
    public boolean expiredAt(long nowNs) {
        return expiresNs != NEVER && expiresNs - nowNs <= 0;
    }

    /** The approximate memory that the message holds. Constant, so that it can be added and subtracted. */
    public int memoryBytes() {
        int contentBytes = Math.max(payload.size(), encoded.size());
        int bytes = OVERHEAD_BYTES + topic.length() + contentBytes + contentType.length() + correlationId.length();
        return headers.isEmpty() ? bytes : bytes + headerBytes();
    }

    private int headerBytes() {
        int bytes = 0;
        for (Map.Entry<String, String> header : headers.entrySet()) {
            bytes += HEADER_OVERHEAD_BYTES
                    + header.getKey().length()
                    + header.getValue().length();
        }
        return bytes;
    }

    /** The message without a header. Only before it is numbered. */
    public Envelope without(String header) {
        if (!headers.containsKey(header)) {
            return this;
        }
        Map<String, String> others = new LinkedHashMap<>(headers);
        others.remove(header);
        return withHeaders(others);
    }

    /** The message with a further header, or with another value of one. */
    public Envelope with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return withHeaders(all);
    }

    private Envelope withHeaders(Map<String, String> others) {
        return new Envelope(
                messageId,
                topic,
                payload,
                contentType,
                timestampMs,
                source,
                retain,
                correlationId,
                ttlMs,
                others,
                expiresNs,
                publishedNs,
                EncodedForm.NONE,
                number,
                sender);
    }

    /** The message with another timestamp. */
    public Envelope publishedAt(long otherTimestampMs) {
        return new Envelope(
                messageId,
                topic,
                payload,
                contentType,
                otherTimestampMs,
                source,
                retain,
                correlationId,
                ttlMs,
                headers,
                expiresNs,
                publishedNs,
                EncodedForm.NONE,
                0,
                sender);
    }

    /** The message as a plain one. Only before it is numbered. */
    public Envelope unretained() {
        return from(source);
    }

    /** Returns it as a message of a node, which is not retained and has no number yet. */
    public Envelope from(String node) {
        return new Envelope(
                messageId,
                topic,
                payload,
                contentType,
                timestampMs,
                node,
                false,
                correlationId,
                ttlMs,
                headers,
                expiresNs,
                publishedNs,
                EncodedForm.NONE,
                0,
                sender);
    }

    /** The message with another id. */
    public Envelope withId(String otherId) {
        return new Envelope(
                otherId,
                topic,
                payload,
                contentType,
                timestampMs,
                source,
                retain,
                correlationId,
                ttlMs,
                headers,
                expiresNs,
                publishedNs,
                EncodedForm.NONE,
                number,
                sender);
    }

    /** The message with its number in the log of its source. */
    public Envelope numbered(long newNumber) {
        return numbered(newNumber, topic);
    }

    /** As {@link #numbered(long)}, with another instance of its topic. */
    public Envelope numbered(long newNumber, String equalTopic) {
        return new Envelope(
                messageId,
                equalTopic,
                payload,
                contentType,
                timestampMs,
                source,
                retain,
                correlationId,
                ttlMs,
                headers,
                expiresNs,
                publishedNs,
                encoded,
                newNumber,
                sender);
    }

    /** The message with its sender. */
    public Envelope sentBy(Sender other) {
        return other.equals(sender)
                ? this
                : new Envelope(
                        messageId,
                        topic,
                        payload,
                        contentType,
                        timestampMs,
                        source,
                        retain,
                        correlationId,
                        ttlMs,
                        headers,
                        expiresNs,
                        publishedNs,
                        encoded,
                        number,
                        other);
    }
}
