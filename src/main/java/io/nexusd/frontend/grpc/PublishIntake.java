package io.nexusd.frontend.grpc;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.Publication;
import io.nexusd.core.publish.Publisher;
import io.nexusd.model.Settings;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Accepts the publish requests of one event loop: checks them, makes messages of them, and routes these. In: encoded requests, in bursts. Out:
 * messages to the router, and their results. Not thread-safe.
 */
final class PublishIntake {
    private static final int DEFAULT_WAIT_MS = 5_000;

    private static final GrpcStatusException TOO_MANY_HEADERS = new GrpcStatusException(
            GrpcStatus.RESOURCE_EXHAUSTED,
            "the requests received together have more than " + PublishBurst.MAX_HEADERS
                    + " headers; send fewer of them at once");

    private final Bus bus;
    private final PublishCoalescer coalescer;
    private final Publisher publisher;
    private final Supplier<Settings> settings;

    /** Replaced after each burst, because the garbage collector makes it expensive to set the fields of an object that has lived long. */
    private PublishRequestDecoder request = new PublishRequestDecoder();

    PublishIntake(Bus bus, PublishCoalescer coalescer, Publisher publisher, Supplier<Settings> settings) {
        this.bus = bus;
        this.coalescer = coalescer;
        this.publisher = publisher;
        this.settings = settings;
    }

    /** Adds the message of an encoded request to a burst, or returns the reason to refuse it. */
    Optional<GrpcStatusException> accept(Caller caller, byte[] bytes, int from, int to, PublishBurst burst) {
        request.read(bytes, from, to);
        return accept(caller, request, request.waitFor(), request.waitTimeoutMs(), burst);
    }

    /** Adds the message of a request to a burst, or returns the reason to refuse it. */
    Optional<GrpcStatusException> accept(
            Caller caller, Publication publication, int waitFor, int waitTimeoutMs, PublishBurst burst) {
        Optional<GrpcStatusException> problem =
                burst.admits(publication.headers().size())
                        ? PublishRules.problemWithWait(waitFor, waitTimeoutMs)
                        : Optional.of(TOO_MANY_HEADERS);
        if (problem.isEmpty()) {
            problem = publisher.admit(caller, publication).map(PublishRules::status);
        }
        if (problem.isPresent()) {
            return problem;
        }
        publisher.accept(publication, burst.nowMs(), burst.nowNs(), burst);
        if (waitFor == WaitFor.WAIT_DELIVERED_VALUE) {
            burst.awaitReceipts(waitTimeoutMs == 0 ? DEFAULT_WAIT_MS : waitTimeoutMs);
        }
        return Optional.empty();
    }

    /**
     * Routes the messages of a burst, after those that were accepted before. Completes when its results are known.
     *
     * @param isSingle whether the burst is one request, which is joined with others of the same turn
     */
    Future<?> route(PublishBurst burst, boolean isSingle) {
        request = new PublishRequestDecoder(request);
        // With the policy block the reply waits for the slowest receiver of all messages, so calls are not joined.
        boolean isJoined = isSingle
                && !burst.awaitsReceipts()
                && settings.get().delivery().backpressurePolicy() != Settings.BackpressurePolicy.BLOCK;
        if (isJoined) {
            return coalescer.publish(burst.envelopes()).onSuccess(published -> burst.onPublished(0, published));
        }
        coalescer.flush();
        return burst.awaitsReceipts()
                ? ConfirmedPublishes.route(bus, burst)
                : bus.request(Routing.PUBLISH, new Routing.Publish(burst.envelopes()))
                        .onSuccess(published -> burst.onPublished(0, published));
    }
}
