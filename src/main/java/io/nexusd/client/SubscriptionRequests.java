package io.nexusd.client;

import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.Backpressure;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.buffer.Buffer;

/** The requests that open the streams of one subscription. */
final class SubscriptionRequests {
    /** The most messages that a name without acknowledgements receives ahead of its handlers. */
    private static final int PROGRESS_WINDOW = 1024;

    private final SubscribeRequest first;

    SubscriptionRequests(String clientId, Subscribe options, int concurrency) {
        SubscribeRequest.Builder request = SubscribeRequest.newBuilder()
                .addAllTopics(options.filters())
                .setClientId(clientId)
                .setReceiveRetained(options.retained())
                .setMaxBufferSize(options.queueLimit())
                .setGroup(options.group())
                .setDurable(options.isNamed() ? options.durableId() : "")
                .setAcceptBatches(true)
                .setAcceptPositions(true)
                .setAwaitInterestMs(options.awaitInterestMs())
                .setBackpressure(
                        switch (options.whenBehind()) {
                            case DEFAULT -> Backpressure.BACKPRESSURE_DEFAULT;
                            case DROP_OLDEST -> Backpressure.BACKPRESSURE_DROP_OLDEST;
                            case DROP_NEWEST -> Backpressure.BACKPRESSURE_DROP_NEWEST;
                            case BLOCK -> Backpressure.BACKPRESSURE_BLOCK;
                        });
        if (options.acknowledgement() == Subscribe.Acknowledgement.PROGRESS) {
            request.setAckMode(AckMode.ACK_EXPLICIT)
                    .setMaxInFlight(Math.max(PROGRESS_WINDOW, options.concurrency()))
                    .setAckTimeoutMs(0);
        } else if (options.isAcknowledged()) {
            request.setAckMode(AckMode.ACK_EXPLICIT)
                    .setConcurrency(concurrency)
                    .setClaimsJobs(!options.group().isEmpty())
                    .setMaxInFlight(options.maxInFlight())
                    .setMaxDeliveries(options.maxDeliveries())
                    .setDeadLetterTopic(options.deadLetterTopic());
            if (options.ackTimeoutMs() != Subscribe.DEFAULT_ACK_TIMEOUT) {
                request.setAckTimeoutMs(options.ackTimeoutMs());
            }
        }
        first = request.build();
    }

    Buffer subscribe() {
        return GrpcFrames.frame(first);
    }

    /** Asks for the group member that an earlier process has left under this id, or for a new one. */
    Buffer claim(String subscriptionId) {
        return GrpcFrames.frame(ResumeSubscribeRequest.newBuilder()
                .setSubscriptionId(subscriptionId)
                .addAllTopics(first.getTopicsList())
                .setReceiveRetained(first.getReceiveRetained())
                .setOptions(first)
                .build());
    }

    /** Asks for the messages after a position. Retained messages were delivered before, as far as there were any. */
    Buffer resume(String subscriptionId, MeshPosition inMesh) {
        return GrpcFrames.frame(ResumeSubscribeRequest.newBuilder()
                .setSubscriptionId(subscriptionId)
                .addAllTopics(first.getTopicsList())
                .setPosition(inMesh.token())
                .putAllLastSequencePerSource(inMesh.lastSequences())
                .setOptions(first.toBuilder().setReceiveRetained(false).setAwaitInterestMs(0))
                .build());
    }
}
