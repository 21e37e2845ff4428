package io.nexusd.model;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/** The rules of tracked jobs that need no state: which jobs are tracked, whose they are, and their limits. */
public final class Tracked {
    /** The group under which outcomes are stored. No topic matches its filter, so it has no job. */
    public static final String OUTCOMES = "$share/$outcomes/$outcomes";

    public static final long MAX_KEEP_MS = Duration.ofDays(14).toMillis();
    public static final int MAX_RESULT_BYTES = 64 * 1024;
    public static final int MAX_PROGRESS_BYTES = 1024;
    public static final int MAX_CONTENT_TYPE_CHARS = 256;

    private static final Bytes KEEP_MS = Bytes.utf8(JobHeaders.KEEP_MS);
    private static final Bytes TRACKED_BY = Bytes.utf8(JobHeaders.TRACKED_BY);
    private static final Pattern ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private Tracked() {}

    /** Whether a message is that of a tracked job. */
    public static boolean is(Packed message) {
        return !publisherOf(message).isEmpty()
                && keepMs(message) > 0
                && MessageIds.isOfApplication(message.messageId());
    }

    /** How long the outcome of a job is kept. */
    public static long keepMs(Packed message) {
        return keepMs(message.header(KEEP_MS));
    }

    /** Parses the header of a publish; 0 if it is not valid. */
    public static long keepMs(String header) {
        long keepMs = NUMBER.matcher(header).matches() ? Long.parseLong(header) : 0;
        return keepMs <= MAX_KEEP_MS ? keepMs : 0;
    }

    /** The {@linkplain #digest digest} of the principal that has published a tracked job. */
    public static String publisherOf(Packed message) {
        return message.header(TRACKED_BY);
    }

    /** Stands for a principal in a header, which workers see. */
    public static String digest(String principal) {
        return UUID.nameUUIDFromBytes(principal.getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Whether a text has the form of the id of a job. */
    public static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    /** Those of the groups of a tracked publish whose job could be the tracked one. The publish needs exactly one. */
    public static List<String> candidates(Envelope message, List<String> groups) {
        String named = message.headers().getOrDefault(JobHeaders.KEEP_GROUP, "");
        return named.isEmpty()
                ? groups
                : groups.stream()
                        .filter(key -> SharedFilter.of(key)
                                .filter(group -> group.group().equals(named)
                                        || group.declaration().equals(named))
                                .isPresent())
                        .toList();
    }

    /** The message of a tracked publish as one of its groups gets it. No other receiver gets the header that makes a job tracked. */
    public static Envelope forGroup(Envelope message, JobOptions options, String group, List<String> groups) {
        return candidates(message, groups).contains(group)
                ? message.with(JobHeaders.TRACKED_BY, options.trackedBy())
                : message.without(JobHeaders.TRACKED_BY);
    }
}
