package io.nexusd.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the options of a job to the publish that has set them. An accepted message repeats each option in a marker header. An option that
 * equals its marker was therefore copied from a received message, as handlers do for a trace, and is left out of a new publish.
 */
public final class AppliedOptions {
    /** The headers that marking and ordering add to a message, at most. */
    public static final int MAX_ADDED_HEADERS = 5;

    /** Their encoded size, at most. */
    public static final int MAX_ADDED_BYTES = 1024;

    /** What tracking adds to these two limits. */
    public static final int TRACKING_HEADERS = 3;

    public static final int TRACKING_BYTES = 1024;

    private static final Map<String, String> MARKERS = Map.of(
            JobHeaders.DELAY_MS, "nexusd-applied-delay-ms",
            JobHeaders.DELIVER_AT, "nexusd-applied-deliver-at",
            JobHeaders.DEDUP_ID, "nexusd-applied-dedup-id",
            JobHeaders.ORDER_KEY, "nexusd-applied-order-key",
            JobHeaders.KEEP_MS, "nexusd-applied-keep-ms",
            JobHeaders.KEEP_GROUP, "nexusd-applied-keep-group");

    private AppliedOptions() {}

    public static boolean isOption(String header) {
        return MARKERS.containsKey(header);
    }

    /** Whether there is a delay, a due time, an id, a key or a time to keep the outcome among some headers. */
    public static boolean hasOptions(Map<String, String> headers) {
        return !headers.isEmpty()
                && (headers.containsKey(JobHeaders.DEDUP_ID)
                        || headers.containsKey(JobHeaders.ORDER_KEY)
                        || headers.containsKey(JobHeaders.DELAY_MS)
                        || headers.containsKey(JobHeaders.DELIVER_AT)
                        || headers.containsKey(JobHeaders.KEEP_MS)
                        || headers.containsKey(JobHeaders.KEEP_GROUP));
    }

    /** The headers without the options that were copied from another message, and without the markers of these. */
    public static Map<String, String> withoutCopied(Map<String, String> headers) {
        if (!hasOptions(headers)) {
            return headers;
        }
        Map<String, String> own = new LinkedHashMap<>(headers);
        MARKERS.forEach((option, marker) -> {
            if (own.containsKey(option)) {
                own.remove(option, own.remove(marker));
            }
        });
        return own;
    }

    /** The headers of an accepted message, given the valid ones of its publish. */
    public static Map<String, String> marked(Map<String, String> stated) {
        if (!hasOptions(stated)) {
            return stated;
        }
        Map<String, String> headers = withoutCopied(stated);
        headers.remove(JobHeaders.ORDER_NUMBER);
        headers.remove(JobHeaders.MOVES_TO);
        headers.remove(JobHeaders.TRACKED_BY);
        // Programs write no plus sign. So a job that postpones itself by the same delay differs from a copy.
        headers.computeIfPresent(
                JobHeaders.DELAY_MS,
                (name, delay) -> "+" + JobTimes.delayMs(delay).orElseThrow());
        MARKERS.forEach((option, marker) -> headers.compute(marker, (name, stale) -> headers.get(option)));
        return headers;
    }

    /** Sets an option so that it applies even if the headers have a copy with the same value. */
    public static void set(Map<String, String> headers, String option, String value) {
        headers.put(option, value);
        headers.remove(MARKERS.get(option));
    }

    /** Lets the options among the headers of a received message apply again. Nobody knows the new id, so the new job is not tracked. */
    public static void reapply(Map<String, String> headers) {
        if (headers.containsKey(MARKERS.get(JobHeaders.KEEP_MS))) {
            headers.keySet().removeAll(List.of(JobHeaders.KEEP_MS, JobHeaders.KEEP_GROUP, JobHeaders.TRACKED_BY));
        }
        headers.keySet().removeAll(MARKERS.values());
    }
}
