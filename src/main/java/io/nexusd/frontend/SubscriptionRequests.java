package io.nexusd.frontend;

import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Position;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.JobClaim;
import io.nexusd.proto.sidecar.JobOutput;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Translates requests of the SidecarService, and their default values, for the sessions. All protocols of the application port use them. */
public final class SubscriptionRequests {
    /** The largest number of messages in flight of an acknowledged subscription that does not choose one. */
    private static final int DEFAULT_IN_FLIGHT = 256;

    private static final long DEFAULT_ACK_TIMEOUT_MS = 30_000;

    /** The largest number of deliveries in one request; all that a subscription can have in flight, acknowledged and rejected. */
    private static final int MAX_DELIVERIES = 20_000;

    private SubscriptionRequests() {}

    /** Returns the options of a subscription. */
    public static SubscribeOptions options(SubscribeRequest request) {
        return new SubscribeOptions(
                request.getClientId(),
                request.getTopicsList(),
                request.getGroup(),
                request.getMaxBufferSize(),
                request.getAcceptBatches(),
                request.getReceiveRetained(),
                acknowledgement(request),
                backpressure(request),
                request.getAwaitInterestMs(),
                request.getAcceptPositions(),
                request.getDurable());
    }

    private static Optional<AcknowledgementRules> acknowledgement(SubscribeRequest request) {
        return switch (request.getAckMode()) {
            case ACK_NONE -> Optional.empty();
            case ACK_EXPLICIT ->
                Optional.of(new AcknowledgementRules(
                        request.getMaxInFlight() == 0
                                ? Math.max(DEFAULT_IN_FLIGHT, request.getConcurrency())
                                : request.getMaxInFlight(),
                        request.hasAckTimeoutMs() ? request.getAckTimeoutMs() : DEFAULT_ACK_TIMEOUT_MS,
                        request.getMaxDeliveries(),
                        request.getDeadLetterTopic(),
                        request.getConcurrency(),
                        request.getMaxInFlight() == 0,
                        request.getClaimsJobs()));
            case UNRECOGNIZED ->
                throw new SessionException(
                        SessionException.Reason.INVALID,
                        "ack_mode is " + request.getAckModeValue() + "; it must be ACK_NONE or ACK_EXPLICIT");
        };
    }

    private static Optional<BackpressurePolicy> backpressure(SubscribeRequest request) {
        return switch (request.getBackpressure()) {
            case BACKPRESSURE_DEFAULT -> Optional.empty();
            case BACKPRESSURE_DROP_OLDEST -> Optional.of(BackpressurePolicy.DROP_OLDEST);
            case BACKPRESSURE_DROP_NEWEST -> Optional.of(BackpressurePolicy.DROP_NEWEST);
            case BACKPRESSURE_BLOCK -> Optional.of(BackpressurePolicy.BLOCK);
            case UNRECOGNIZED ->
                throw new SessionException(
                        SessionException.Reason.INVALID,
                        "backpressure is " + request.getBackpressureValue()
                                + "; it must be BACKPRESSURE_DEFAULT, BACKPRESSURE_DROP_OLDEST,"
                                + " BACKPRESSURE_DROP_NEWEST or BACKPRESSURE_BLOCK");
        };
    }

    /** Returns the options of a resumption. */
    public static ResumeOptions options(ResumeSubscribeRequest request) {
        return new ResumeOptions(
                request.getSubscriptionId(),
                request.getReceiveRetained(),
                request.getTopicsList(),
                options(request.getOptions()),
                position(request.getPosition(), request.getLastSequencePerSourceMap()));
    }

    /** Parses a position, and adds the numbers of the messages after it; empty for an empty text. */
    public static Optional<Position> position(String text, Map<String, Long> later) {
        boolean isValid = later.size() <= Position.MAX_ORIGINS
                && later.entrySet().stream()
                        .allMatch(last -> !last.getKey().isEmpty()
                                && last.getKey().length() <= NodeId.MAX_LENGTH
                                && last.getValue() >= 0);
        if (!isValid || (text.isEmpty() && !later.isEmpty())) {
            throw new SessionException(
                    SessionException.Reason.INVALID_POSITION,
                    "position: last_sequence_per_source has " + later.size()
                            + " entries; it needs a position, and takes source_node_id and"
                            + " source_sequence of received messages, at most " + Position.MAX_ORIGINS
                            + "; resume without both");
        }
        try {
            return text.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Position.parse(text).after(later).limitedTo(Position.MAX_ORIGINS));
        } catch (IllegalArgumentException e) {
            throw new SessionException(SessionException.Reason.INVALID_POSITION, e.getMessage());
        }
    }

    /** Returns what an application reports about deliveries. */
    public static Acknowledgement acknowledgement(AckRequest request) {
        int deliveries = request.getDeliveryIdsCount()
                + request.getRejectedCount()
                + request.getReleasedCount()
                + request.getExtendedCount();
        if (deliveries > MAX_DELIVERIES) {
            throw new SessionException(
                    SessionException.Reason.INVALID,
                    "delivery_ids and rejected have " + deliveries + " values; at most " + MAX_DELIVERIES
                            + " are allowed; use up_to, or more requests");
        }
        return new Acknowledgement(
                request.getSubscriptionId(),
                request.getDeliveryIdsList(),
                request.getUpTo(),
                request.getRejectedList(),
                request.getRedeliveryDelayMs(),
                new Acknowledgement.LeaseChanges(
                        request.getReleasedList(),
                        request.getExtendedList(),
                        request.getExtensionMs(),
                        request.hasConcurrency() ? OptionalInt.of(request.getConcurrency()) : OptionalInt.empty(),
                        request.hasPrefetch() ? OptionalInt.of(request.getPrefetch()) : OptionalInt.empty(),
                        request.getClaimsCount() == 0 ? List.of() : claims(request.getClaimsList())),
                request.getGiveUp(),
                JobStatus.cut(request.getError()),
                new Acknowledgement.HandlerNews(
                        request.getReleaseDelayMs(),
                        request.getTimedOut(),
                        request.getStillRunning(),
                        request.hasOverdueHandlers()
                                ? OptionalInt.of(request.getOverdueHandlers())
                                : OptionalInt.empty(),
                        request.getBlockedAfter()),
                request.getResultsCount() + request.getProgressCount() == 0
                        ? Acknowledgement.Outputs.NONE
                        : new Acknowledgement.Outputs(
                                outputs(request.getResultsList()), outputs(request.getProgressList())));
    }

    private static Map<Long, JobData> outputs(List<JobOutput> stated) {
        Map<Long, JobData> byDelivery = new LinkedHashMap<>();
        for (JobOutput output : stated) {
            byDelivery.put(
                    output.getDeliveryId(),
                    JobData.newBuilder()
                            .setPayload(output.getPayload())
                            .setContentType(output.getContentType())
                            .build());
        }
        return byDelivery;
    }

    private static List<LeaseOrder> claims(List<JobClaim> claims) {
        if (claims.size() > AcknowledgementRules.MAX_IN_FLIGHT
                || claims.stream().anyMatch(claim -> claim.getSourceNodeId().length() > NodeId.MAX_LENGTH)) {
            throw new SessionException(
                    SessionException.Reason.INVALID,
                    "claims has " + claims.size() + " entries; it takes the fields of received messages, at most "
                            + AcknowledgementRules.MAX_IN_FLIGHT);
        }
        return claims.stream()
                .map(claim -> LeaseOrder.newBuilder()
                        .setVerb(claim.getRejected() ? LeaseOrder.Verb.CLAIM_REJECTED : LeaseOrder.Verb.CLAIM)
                        .setSource(claim.getSourceNodeId())
                        .setNumber(claim.getSourceSequence())
                        .setAttempt(claim.getDeliveryCount())
                        .build())
                .toList();
    }
}
