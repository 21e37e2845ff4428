package io.nexusd.measure.scale;

import io.nexusd.codec.MessageSlice;
import io.nexusd.measure.Waiting;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * A publisher with one PublishBatchStream. It keeps the number of unanswered and undelivered messages so low that no queue can fill
 * up. Runs on the event loop of the applications.
 */
final class Feed {
    private static final int BATCH = 100;

    /** The maximum number of messages in flight, far below the queue limits, so that nothing is dropped. */
    private static final int MOST_UNDER_WAY = 2_000;

    /** The maximum number of deliveries in flight. */
    private static final int MOST_DELIVERIES_UNDER_WAY = 400_000;

    private final ClientCall call;
    private final int total;
    private final int window;
    private final IntFunction<PublishRequest> requests;
    private final LongSupplier received;
    private final Promise<Void> answered = Promise.promise();
    private int sent;
    private int answers;

    private Feed(
            ClientCall call, int total, int receivers, IntFunction<PublishRequest> requests, LongSupplier received) {
        this.call = call;
        this.total = total;
        this.window = Math.min(MOST_UNDER_WAY, MOST_DELIVERIES_UNDER_WAY / receivers);
        this.requests = requests;
        this.received = received;
    }

    /**
     * Publishes messages.
     *
     * @param receivers the number of subscribers of each message
     * @param received returns the number of messages that every subscriber has received
     * @return seconds until all were answered and received
     */
    static double run(
            Applications applications,
            Applications.Connection connection,
            int total,
            int receivers,
            IntFunction<PublishRequest> requests,
            LongSupplier received) {
        long startedNs = System.nanoTime();
        Waiting.await(
                "publishing " + total + " messages",
                applications
                        .call(connection, "PublishBatchStream")
                        .compose(call -> new Feed(call, total, receivers, requests, received).start(applications)));
        return Waiting.secondsSince(startedNs);
    }

    private Future<Void> start(Applications applications) {
        call.onMessages(this::onAnswers);
        call.onEnd((status, text) -> {
            if (status != GrpcStatus.OK) {
                answered.tryFail("the publishing call ended: " + status + " " + text);
            }
        });
        // Polled, since there is no event when a message is received.
        return applications
                .until(() -> {
                    pump();
                    return answered.future().failed() || (answers == total && received.getAsLong() >= total);
                })
                .compose(v -> answered.future().failed() ? answered.future() : Future.succeededFuture())
                .onComplete(v -> call.halfClose());
    }

    private void pump() {
        long settled = Math.min(answers, received.getAsLong());
        while (sent < total && sent - settled < window && call.writable()) {
            PublishBatch.Builder batch = PublishBatch.newBuilder();
            int end = Math.min(total, sent + BATCH);
            while (sent < end) {
                batch.addRequests(requests.apply(sent));
                sent++;
            }
            call.write(GrpcFrames.frame(batch.build()));
        }
    }

    private void onAnswers(List<MessageSlice> messages) {
        for (MessageSlice message : messages) {
            for (PublishResponse response :
                    message.parsed(PublishBatchResponse.parser()).getResponsesList()) {
                answers++;
                if (!response.getSuccess() || response.getSubscribersDropped() > 0) {
                    answered.tryFail("a message was refused or dropped: " + response);
                }
            }
        }
        pump();
    }
}
