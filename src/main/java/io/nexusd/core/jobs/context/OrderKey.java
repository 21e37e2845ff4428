package io.nexusd.core.jobs.context;

import io.nexusd.model.Bytes;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.MessageIds;
import io.nexusd.model.Packed;

/** The order key of a job, and the number that the holder of its group has given it. Both are headers, so they move with the message. */
public record OrderKey(String key, long number) {
    private static final Bytes KEY = Bytes.utf8(JobHeaders.ORDER_KEY);
    private static final Bytes NUMBER = Bytes.utf8(JobHeaders.ORDER_NUMBER);

    /** A directory of format 1 may have any header, and later numbers must not overflow. */
    private static final long MAX_NUMBER = 8_000_000_000_000_000_000L;

    /** The key that a publisher has set; empty for none. */
    public static String statedIn(Packed message) {
        return message.header(KEY);
    }

    /** Null for a job that is not ordered. */
    public static OrderKey of(Packed message) {
        String number = message.header(NUMBER);
        String key = number.isEmpty() ? "" : statedIn(message);
        if (key.isEmpty() || !MessageIds.isOfApplication(message.messageId())) {
            return null;
        }
        try {
            return new OrderKey(key, Math.min(MAX_NUMBER, Long.parseLong(number)));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    public static Packed numbered(Packed message, long number) {
        return Packed.of(message.unpack().with(JobHeaders.ORDER_NUMBER, Long.toString(number)));
    }
}
