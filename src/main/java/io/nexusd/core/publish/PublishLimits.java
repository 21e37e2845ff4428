package io.nexusd.core.publish;

import io.nexusd.codec.EventSize;
import io.nexusd.codec.HeaderDecoder;
import io.nexusd.model.AppliedOptions;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.SafeText;
import java.util.Map;
import java.util.Optional;

/** The rules that a message must follow, whoever publishes it. */
public final class PublishLimits {
    private PublishLimits() {}

    /** Returns the reason to refuse a request; empty if it follows the rules. */
    public static Optional<PublishRefusal> problemWith(Publication request, Settings settings) {
        Settings.App limits = settings.app();
        int size = request.payloadBytes();
        Optional<String> sizeProblem = PayloadLimits.problemWithSize(size, limits.maxPayloadBytes());
        if (sizeProblem.isPresent()) {
            return refused(PublishRefusal.Reason.TOO_LARGE, sizeProblem.get());
        }
        boolean isMarked = AppliedOptions.hasOptions(request.headers());
        boolean isTracked = isMarked && request.headers().containsKey(JobHeaders.KEEP_MS);
        long limit = EventSize.limit(limits.maxPayloadBytes())
                - (isMarked ? AppliedOptions.MAX_ADDED_BYTES : 0)
                - (isTracked ? AppliedOptions.TRACKING_BYTES : 0);
        if (request.roughEventBytes() > limit && request.eventBytes() > limit) {
            return refused(
                    PublishRefusal.Reason.TOO_LARGE,
                    "the message has " + request.eventBytes()
                            + " bytes as subscribers get it, with topic, headers and ids; at"
                            + " most " + limit
                            + " are allowed, which gRPC clients read by default; send a smaller payload ("
                            + size
                            + " bytes) or fewer headers, or raise app.max-payload-bytes and the subscribers' own"
                            + " limit");
        }
        Optional<String> topicProblem = request.topicProblem();
        if (topicProblem.isPresent()) {
            return refused(PublishRefusal.Reason.INVALID, topicProblem.get());
        }
        int maxHeaders = HeaderDecoder.MAX_HEADERS
                - (isMarked ? AppliedOptions.MAX_ADDED_HEADERS : 0)
                - (isTracked ? AppliedOptions.TRACKING_HEADERS : 0);
        if (request.headers().size() > maxHeaders) {
            return refused(
                    PublishRefusal.Reason.TOO_LARGE,
                    "a message has more than " + maxHeaders + " headers, the maximum; send fewer of them");
        }
        if (request.ttlMs() < 0) {
            return refused(
                    PublishRefusal.Reason.INVALID,
                    "ttl_ms is " + request.ttlMs() + "; it must be 0 (the daemon's default) or more");
        }
        return Optional.empty();
    }

    /** The same for the options of jobs among the headers that the publisher has set. */
    static Optional<PublishRefusal> problemWithOptions(Map<String, String> headers, long ttlMs) {
        return JobOptions.problemWith(headers, ttlMs, System.currentTimeMillis())
                .flatMap(problem -> refused(
                        PublishRefusal.Reason.INVALID,
                        "the header " + problem.header() + " is '" + SafeText.excerpt(headers.get(problem.header()))
                                + "'; " + problem.rule()));
    }

    private static Optional<PublishRefusal> refused(PublishRefusal.Reason reason, String text) {
        return Optional.of(new PublishRefusal(reason, text));
    }
}
