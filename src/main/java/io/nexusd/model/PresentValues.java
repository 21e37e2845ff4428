package io.nexusd.model;

/**
 * What marks a retained message as a present value, which lasts as long as its client is connected. The mark is the variant of the UUID in
 * the message id. No publisher can choose an id, and the id is part of every version and tombstone.
 */
public final class PresentValues {
    /** The header with the name of the client that holds the value. */
    public static final String HOLDER = "nexusd-holder";

    /** The header by which a client recognizes its value after a reconnect. */
    public static final String HOLDER_ID = "nexusd-holder-id";

    private static final int ID_CHARS = 36;
    private static final int VARIANT_AT = 19;

    /** Other ids have 8, 9, a or b here. */
    private static final char VALUE = 'e';

    private static final char DEPARTURE = 'f';

    private PresentValues() {}

    /** Turns an id of {@link MessageIds} into the id of a present value. */
    public static String valueId(String id) {
        return withVariant(id, VALUE);
    }

    /** Turns an id of {@link MessageIds} into the id of the empty message that ends a present value. */
    public static String departureId(String id) {
        return withVariant(id, DEPARTURE);
    }

    /** Whether an id belongs to a present value or to a departure. */
    public static boolean isMarked(String id) {
        return id.length() == ID_CHARS
                && (id.charAt(VARIANT_AT) == VALUE || id.charAt(VARIANT_AT) == DEPARTURE)
                && MessageIds.isOfApplication(id);
    }

    /** Whether a message is a present value. */
    public static boolean isValue(Envelope message) {
        return isMarked(message.messageId()) && !message.payload().isEmpty();
    }

    /** The name of the client that holds a message; empty for a message that is no present value. */
    public static String holder(Envelope message) {
        return isValue(message) ? message.headers().getOrDefault(HOLDER, "") : "";
    }

    /** Whether two messages name the same holder id and have the same principal. */
    public static boolean haveOneHolder(Envelope one, Envelope other) {
        String id = one.headers().get(HOLDER_ID);
        return id != null
                && id.equals(other.headers().get(HOLDER_ID))
                && one.sender().principal().equals(other.sender().principal());
    }

    /** Whether a message only repeats a present value, as after a reconnect. */
    public static boolean repeats(Envelope message, Envelope before) {
        return isValue(message)
                && isValue(before)
                && message.payload().equals(before.payload())
                && message.contentType().equals(before.contentType())
                && message.headers().equals(before.headers());
    }

    /** Returns a message with another lifetime, which begins now; 0 for none. */
    public static Envelope lasting(Envelope message, long ttlMs, long nowNs) {
        return new Envelope(
                message.messageId(),
                message.topic(),
                message.payload(),
                message.contentType(),
                message.timestampMs(),
                message.source(),
                true,
                message.correlationId(),
                ttlMs,
                message.headers(),
                Envelope.expiry(ttlMs, nowNs),
                nowNs,
                EncodedForm.NONE,
                0,
                message.sender());
    }

    private static String withVariant(String id, char variant) {
        return id.substring(0, VARIANT_AT) + variant + id.substring(VARIANT_AT + 1);
    }
}
