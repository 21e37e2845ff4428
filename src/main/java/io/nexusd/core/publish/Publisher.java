package io.nexusd.core.publish;

import io.nexusd.codec.Utf8StringCache.Utf8String;
import io.nexusd.model.AppliedOptions;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Usage;
import io.nexusd.telemetry.Spans;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The one way in which a request becomes a message: limits, rights, id, lifetime and trace span. Every frontend and the dead letters use it,
 * and then send the message to the router. One instance serves one event loop.
 */
public final class Publisher {
    private final Utf8String source;
    private final MessageIds ids;
    private final Supplier<Settings> settings;
    private final PublishRights rights;
    private final Spans spans;

    /** Receives an accepted message. */
    @FunctionalInterface
    public interface Accepted {
        /** Takes a message, and the span that ends with the response to its publisher, which is null unless the message is traced. */
        void accept(Envelope envelope, Spans.Span span);
    }

    public Publisher(
            NodeId self,
            MessageIds ids,
            Supplier<Settings> settings,
            Supplier<Access> access,
            Audit audit,
            Spans spans) {
        this.source = Utf8String.of(self.value());
        this.ids = ids;
        this.settings = settings;
        this.rights = new PublishRights(access, audit);
        this.spans = spans;
    }

    /** Returns the reason to refuse a request; empty if it may be accepted. A denial is written to the audit log. */
    public Optional<PublishRefusal> refusal(Caller caller, Publication request) {
        return refusal(caller, request, request.headers());
    }

    /** As {@link #refusal(Caller, Publication)}, and counts the message against the rate of its publisher. */
    public Optional<PublishRefusal> admit(Caller caller, Publication request) {
        Optional<PublishRefusal> refusal = refusal(caller, request);
        return refusal.isEmpty() && pace(caller, 0) == Usage.REFUSED ? Optional.of(tooFast(caller, request)) : refusal;
    }

    /**
     * Counts a message against the rate of its publisher.
     *
     * @return the time for which the publisher has to wait afterwards; {@link Usage#REFUSED} if that is more than {@code maxWaitNs}
     */
    public long pace(Caller caller, long maxWaitNs) {
        return rights.areLimited() ? rights.count(caller, maxWaitNs) : 0;
    }

    /** The refusal of a message that {@link #pace} has refused. */
    public PublishRefusal tooFast(Caller caller, Publication request) {
        return new PublishRefusal(
                request.headers().containsKey(JobHeaders.ORDER_KEY)
                        ? PublishRefusal.Reason.LIMITED_IN_ORDER
                        : PublishRefusal.Reason.LIMITED,
                rights.tooFast(caller));
    }

    /** As {@link #refusal(Caller, Publication)}, for a dead letter. Its headers were judged by the rights of the first publisher. */
    public Optional<PublishRefusal> refusalOfDeadLetter(Caller caller, Publication letter) {
        return refusal(caller, letter, Map.of());
    }

    private Optional<PublishRefusal> refusal(Caller caller, Publication request, Map<String, String> ownHeaders) {
        Optional<PublishRefusal> problem = PublishLimits.problemWith(request, settings.get());
        if (problem.isEmpty() && !ownHeaders.isEmpty()) {
            problem = PublishLimits.problemWithOptions(AppliedOptions.withoutCopied(ownHeaders), ttlMs(request));
        }
        return problem.isEmpty() && rights.areLimited()
                ? rights.problemWith(caller, request.topic(), request.retain(), ownHeaders)
                : problem;
    }

    /** Creates the message of a request for which there is no {@link #refusal}. */
    public void accept(Caller caller, Publication request, long nowMs, long nowNs, Accepted accepted) {
        String messageId = ids.next(nowMs);
        Spans.Maker tracing = spans.maker();
        Spans.Span span = tracing == null ? null : tracing.beginPublish(request.topic(), messageId, request.headers());

        Map<String, String> headers = span == null ? request.headers() : span.headers();
        // A dead letter keeps the options of its job, for which they apply again when it is retried.
        if (!headers.isEmpty() && MessageIds.isOfApplication(messageId)) {
            headers = AppliedOptions.marked(headers);
            if (headers.containsKey(JobHeaders.KEEP_MS)) {
                headers.put(JobHeaders.TRACKED_BY, rights.asPublisher(caller));
            }
        }
        accepted.accept(
                rights.attributed(caller, request.envelope(messageId, nowMs, nowNs, source, headers, ttlMs(request))),
                span);
    }

    private long ttlMs(Publication request) {
        return request.ttlMs() > 0 ? request.ttlMs() : settings.get().delivery().defaultMessageTtlMs();
    }

    /** Accepts a single request, passes its message to {@code route}, and ends its span with the result. */
    public <T> Future<T> acceptOne(Caller caller, Publication request, Function<Envelope, Future<T>> route) {
        Promise<T> routed = Promise.promise();
        accept(
                caller,
                request,
                System.currentTimeMillis(),
                System.nanoTime(),
                (envelope, span) -> route.apply(envelope).onComplete(result -> {
                    if (span != null) {
                        span.end();
                    }
                    routed.handle(result);
                }));
        return routed.future();
    }
}
