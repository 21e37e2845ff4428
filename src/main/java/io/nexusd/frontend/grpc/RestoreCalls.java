package io.nexusd.frontend.grpc;

import static io.nexusd.codec.GrpcStatusException.invalid;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Retention;
import io.nexusd.codec.EventSize;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalStatus;
import io.nexusd.core.publish.PayloadLimits;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Sender;
import io.nexusd.model.Settings;
import io.nexusd.model.Topic;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.RestoreRequest;
import io.nexusd.proto.sidecar.RestoreResponse;
import io.nexusd.proto.sidecar.RetainedVersion;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules.Rights;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Quota;
import io.nexusd.security.Refusal;
import io.nexusd.security.Usage;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Adds retained messages of the past, which an application has stored outside of the mesh. A request is accepted as a whole, or refused. */
final class RestoreCalls {
    private static final int MAX_MESSAGES = 1000;
    private static final int MAX_ID_CHARS = 512;
    /** A clock may be wrong, but later messages must get later timestamps. */
    private static final long MAX_AHEAD_MS = 24 * 3_600_000L;

    private final Bus bus;
    private final Supplier<Settings> settings;
    private final Supplier<Access> access;
    private final Audit audit;

    RestoreCalls(Bus bus, Supplier<Settings> settings, Supplier<Access> access, Audit audit) {
        this.bus = bus;
        this.settings = settings;
        this.access = access;
        this.audit = audit;
    }

    Future<RestoreResponse> restore(Caller caller, RestoreRequest request) {
        if (request.getMessagesCount() > MAX_MESSAGES) {
            return Future.failedFuture(invalid("the request has " + request.getMessagesCount() + " messages; at most "
                    + MAX_MESSAGES + " are allowed"));
        }
        Optional<Rights> rights = access.get().rights(caller);
        Sender sender = access.get().sender(caller);
        long nowMs = System.currentTimeMillis();
        long nowNs = System.nanoTime();
        List<Envelope> envelopes = new ArrayList<>();
        for (Message message : request.getMessagesList()) {
            Optional<GrpcStatusException> problem = problemWith(message, nowMs);
            if (problem.isEmpty() && rights.isPresent()) {
                Optional<Refusal> refusal = Access.publishing(caller, rights.get(), message.getTopic(), true)
                        .or(() -> Access.requesting(caller, rights.get(), message.getHeadersMap()));
                refusal.ifPresent(refused -> audit.refused(caller, refused));
                problem = refusal.map(RefusalStatus::of);
            }
            if (problem.isPresent()) {
                return Future.failedFuture(problem.get());
            }
            envelopes.add(envelope(message, nowMs, nowNs).sentBy(sender));
        }
        Optional<Refusal> tooFast = access.get()
                .limit(caller, Quota.PUBLISH_RATE)
                .filter(rate -> audit.usage().publish(caller.principal(), rate.value(), envelopes.size(), 0, nowNs)
                        == Usage.REFUSED)
                .map(rate -> rate.refusal(caller));
        if (tooFast.isPresent()) {
            audit.refused(caller, tooFast.get());
            return Future.failedFuture(RefusalStatus.of(tooFast.get()));
        }
        return bus.request(Retention.RESTORE, new Retention.Restore(envelopes)).map(RestoreCalls::response);
    }

    private Optional<GrpcStatusException> problemWith(Message message, long nowMs) {
        Optional<String> topicProblem = Topic.problemWithTopic(message.getTopic());
        if (topicProblem.isPresent()) {
            return Optional.of(invalid(topicProblem.get()));
        }
        String of = " of the message on '" + message.getTopic() + "' ";
        if (message.getTimestampMs() <= 0 || message.getTimestampMs() > nowMs + MAX_AHEAD_MS) {
            return Optional.of(invalid("timestamp_ms" + of + "is " + message.getTimestampMs()
                    + "; it must be the time of its publish in milliseconds since 1970, at most a day ahead of the"
                    + " clock of the daemon"));
        }
        if (message.getMessageId().isEmpty() || !isId(message.getMessageId())) {
            return Optional.of(invalid("message_id" + of + "has "
                    + message.getMessageId().length() + " characters; it must have 1 to " + MAX_ID_CHARS
                    + " and no control characters"));
        }
        if (!isId(message.getSourceNodeId())) {
            return Optional.of(invalid("source_node_id" + of + "has "
                    + message.getSourceNodeId().length() + " characters; it may have " + MAX_ID_CHARS
                    + " and no control characters"));
        }
        if (message.getTtlMs() < 0) {
            return Optional.of(invalid("ttl_ms" + of + "is " + message.getTtlMs() + "; it must be 0 (none) or more"));
        }
        return problemWithSize(message)
                .map(text -> new GrpcStatusException(
                        GrpcStatus.RESOURCE_EXHAUSTED, "topic '" + message.getTopic() + "': " + text));
    }

    private static boolean isId(String text) {
        return text.length() <= MAX_ID_CHARS && text.chars().noneMatch(Character::isISOControl);
    }

    private Optional<String> problemWithSize(Message message) {
        int payload = message.getPayload().size();
        int maxPayload = settings.get().app().maxPayloadBytes();
        long limit = EventSize.limit(maxPayload);
        long size = (long) message.getSerializedSize() + EventSize.NUMBERS_BYTES;
        return PayloadLimits.problemWithSize(payload, maxPayload)
                .or(() -> PayloadLimits.problemWithRetainedSize(
                        payload, settings.get().retained().maxBytes()))
                .or(() -> size > limit ? Optional.of(EventSize.problem(size, limit)) : Optional.empty());
    }

    private static Envelope envelope(Message message, long nowMs, long nowNs) {
        long publishedNs = Envelope.published(nowMs - message.getTimestampMs(), nowNs);
        return new Envelope(
                message.getMessageId(),
                message.getTopic(),
                Bytes.wrap(message.getPayload().toByteArray()),
                message.getContentType(),
                message.getTimestampMs(),
                message.getSourceNodeId(),
                true,
                message.getCorrelationId(),
                message.getTtlMs(),
                message.getHeadersMap(),
                Envelope.expiry(message.getTtlMs(), publishedNs));
    }

    private static RestoreResponse response(Retention.Restored restored) {
        if (restored.refusal().isPresent()) {
            throw GrpcStatusException.overQuota(restored.refusal().get());
        }
        RestoreResponse.Builder response = RestoreResponse.newBuilder();
        restored.versions()
                .forEach(version -> response.addVersions(RetainedVersion.newBuilder()
                        .setTimestampMs(version.timestampMs())
                        .setSourceNodeId(version.source())
                        .setMessageId(version.messageId())
                        .setCleared(version.cleared())));
        return response.build();
    }
}
