package io.nexusd.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The reserved headers of jobs and dead letters. */
public final class JobHeaders {
    /**
     * With {@code true}, a publish fails unless every group of workers for its topic takes it. With {@code false}, even a delayed one needs no
     * group. Receivers do not see this header.
     */
    public static final String REQUIRE_JOB = "nexusd-require-job";

    /** The milliseconds after the publish before which its jobs do not start. */
    public static final String DELAY_MS = "nexusd-delay-ms";

    /** The time, in RFC 3339, before which the jobs of a message do not start. */
    public static final String DELIVER_AT = "nexusd-deliver-at";

    /** Within a window, publishes with the same id, topic and principal are one job in each group. */
    public static final String DEDUP_ID = "nexusd-dedup-id";

    /** The jobs of a group that have the same key run one at a time, in order. */
    public static final String ORDER_KEY = "nexusd-order-key";

    /** Makes the job a tracked one, whose outcome is kept for this many milliseconds after its end. */
    public static final String KEEP_MS = "nexusd-keep-ms";

    /** The group whose job is tracked, by its name or as name/filter, if the topic has several. */
    public static final String KEEP_GROUP = "nexusd-keep-group";

    /** A digest of the principal that has published a tracked job, which the daemon sets. Only the workers of that job see this header. */
    public static final String TRACKED_BY = "nexusd-tracked-by";

    /** Identifies the attempts of a client to send one publish. Receivers do not see this header. */
    public static final String RESEND_ID = "nexusd-resend-id";

    /** Begins the {@link #RESEND_ID} of a publish in a chain: {@code chain/NAME/NUMBER}, counted from 0. */
    public static final String CHAIN = "chain/";

    /** The place of a job among those with its order key, which the daemon sets. Later jobs have higher numbers. */
    public static final String ORDER_NUMBER = "nexusd-order-number";

    /** The group that an ordered job moves to when the running job of its key has ended, which the daemon sets. */
    public static final String MOVES_TO = "nexusd-moves-to";

    /** The names of all headers that a dead letter has beyond those of its message begin with this. */
    public static final String DEAD_LETTER = "nexusd-dead-letter-";

    /** The original topic of a dead letter. */
    public static final String DEAD_LETTER_TOPIC = DEAD_LETTER + "topic";

    /** The id of the message that has failed. */
    public static final String DEAD_LETTER_ID = DEAD_LETTER + "id";

    /** The group in which it has failed, as name/filter. */
    public static final String DEAD_LETTER_GROUP = DEAD_LETTER + "group";

    /** The {@link #TRACKED_BY} of its job, which is tracked again if the dead letter is retried. */
    public static final String DEAD_LETTER_TRACKED_BY = DEAD_LETTER + "tracked-by";

    /** The {@linkplain JobCopy#principal principal} of its job, for a retry. Only the jobs of a dead letter keep this header, and no worker sees it. */
    public static final String DEAD_LETTER_PRINCIPAL = DEAD_LETTER + "principal";

    /** The error of its last delivery. */
    public static final String DEAD_LETTER_ERROR = DEAD_LETTER + "error";

    private static final List<String> OPTIONS =
            List.of(REQUIRE_JOB, DELAY_MS, DELIVER_AT, DEDUP_ID, ORDER_KEY, KEEP_MS, KEEP_GROUP, RESEND_ID);

    private JobHeaders() {}

    /** The name of an option in lower case, and the name of any other header as it is. */
    public static String optionName(String header) {
        if (header.startsWith("-", "nexusd".length())) {
            for (String option : OPTIONS) {
                if (option.equalsIgnoreCase(header)) {
                    return option;
                }
            }
        }
        return header;
    }

    /** The headers with the names of options in lower case. Another spelling is never a copy from a received message, so it counts. */
    public static Map<String, String> withLowerCaseOptions(Map<String, String> headers) {
        if (headers.isEmpty()) {
            return headers;
        }
        Map<String, String> renamed = null;
        for (String name : headers.keySet()) {
            String option = optionName(name);
            if (!option.equals(name)) {
                renamed = renamed == null ? new LinkedHashMap<>(headers) : renamed;
                String value = renamed.remove(name);
                if (AppliedOptions.isOption(option)) {
                    AppliedOptions.set(renamed, option, value);
                } else {
                    renamed.put(option, value);
                }
            }
        }
        return renamed == null ? headers : renamed;
    }

    /** The headers of a request that has these options as fields. An empty id is none. */
    public static Map<String, String> withFields(Map<String, String> stated, boolean requiresJob, String resendId) {
        Map<String, String> headers = withLowerCaseOptions(stated);
        if (!requiresJob && resendId.isEmpty()) {
            return headers;
        }
        if (!requiresJob && headers.isEmpty()) {
            return Map.of(RESEND_ID, resendId);
        }
        Map<String, String> all = new LinkedHashMap<>(headers);
        if (requiresJob) {
            all.put(REQUIRE_JOB, "true");
        }
        if (!resendId.isEmpty()) {
            all.put(RESEND_ID, resendId);
        }
        return Collections.unmodifiableMap(all);
    }
}
