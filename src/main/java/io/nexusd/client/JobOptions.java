package io.nexusd.client;

import java.util.Map;

/** The headers with the options of a job, and the guard that keeps an older daemon from ignoring them. */
final class JobOptions {
    static final String DELAY_MS = "nexusd-delay-ms";
    static final String DELIVER_AT = "nexusd-deliver-at";
    static final String DEDUP_ID = "nexusd-dedup-id";
    static final String ORDER_KEY = "nexusd-order-key";

    /** The topic that an older daemon sees and refuses. A current one reads the field job_topic. */
    static final String GUARD_TOPIC = "$needs-daemon-0.4";

    private JobOptions() {}

    static boolean needGuard(Message message) {
        Map<String, String> headers = message.headers();
        return !headers.isEmpty()
                && !message.topic().isEmpty()
                && (headers.containsKey(DELAY_MS)
                        || headers.containsKey(DELIVER_AT)
                        || headers.containsKey(DEDUP_ID)
                        || headers.containsKey(ORDER_KEY));
    }

    /** Replaces a complaint about the guard by its meaning. */
    static String explain(String refusal) {
        return refusal.contains(GUARD_TOPIC)
                ? "the daemon is older than version 0.4 and would ignore a delay, a deduplication id or an order key;"
                        + " the message was not published; upgrade the daemon"
                : refusal;
    }
}
