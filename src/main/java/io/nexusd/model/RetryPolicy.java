package io.nexusd.model;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The attempts and the backoff of a declared group. They hold for every worker, beside its own.
 *
 * @param attempts the deliveries after which a job fails; 0 for no limit
 * @param backoffMs the delay after the first failure, which doubles with each further one
 */
public record RetryPolicy(String group, int attempts, long backoffMs, long maxBackoffMs) {
    private static final Pattern OPTION = Pattern.compile("(attempts|backoff-ms|max-backoff-ms)=(\\S+)");
    private static final BigInteger MAX_VALUE = BigInteger.valueOf(999_999_999);
    private static final long DEFAULT_MAX_BACKOFF_MS = 3_600_000;
    private static final int MAX_DOUBLINGS = 30;

    /** Parses the form {@code mail attempts=5 backoff-ms=1000 max-backoff-ms=60000}; empty if it is not valid. */
    public static Optional<RetryPolicy> parse(String text) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        String[] words = text.strip().split("\\s+(?=[a-z-]+=)", -1);
        Map<String, Long> options = new HashMap<>();
        for (int i = 1; i < words.length; i++) {
            Matcher option = OPTION.matcher(words[i]);
            Optional<Long> value = option.matches() ? value(option.group(1), option.group(2)) : Optional.empty();
            if (value.isEmpty() || options.put(option.group(1), value.get()) != null) {
                return Optional.empty();
            }
        }
        long backoffMs = options.getOrDefault("backoff-ms", 0L);
        long maxMs = options.getOrDefault("max-backoff-ms", Math.max(backoffMs, DEFAULT_MAX_BACKOFF_MS));
        return options.isEmpty()
                        || maxMs < backoffMs
                        || SharedFilter.problemWithGroup(words[0]).isPresent()
                ? Optional.empty()
                : Optional.of(new RetryPolicy(
                        words[0], options.getOrDefault("attempts", 0L).intValue(), backoffMs, maxMs));
    }

    private static Optional<Long> value(String option, String text) {
        return Durations.in(TimeUnit.MILLISECONDS, text)
                .filter(value -> text.matches("[0-9]+") || (option.endsWith("-ms") && Durations.hasUnit(text)))
                .filter(value -> value.signum() >= 0 && value.compareTo(MAX_VALUE) <= 0)
                .map(BigInteger::longValue);
    }

    public String text() {
        return group + " attempts=" + attempts + " backoff-ms=" + backoffMs + " max-backoff-ms=" + maxBackoffMs;
    }

    /** The status of a job whose delivery has just failed, given the one that its worker asks for. */
    public JobStatus after(JobStatus asked, long nowNs) {
        if (asked.isFailed() || (attempts > 0 && asked.deliveries() >= attempts)) {
            return JobStatus.failed(asked.deliveries(), 0, asked.error(), nowNs);
        }
        long delayMs = Math.min(maxBackoffMs, backoffMs << Math.min(asked.deliveries() - 1, MAX_DOUBLINGS));
        return JobStatus.due(asked.deliveries(), Math.max(delayMs, asked.delayMs(nowNs)), asked.error(), nowNs);
    }
}
