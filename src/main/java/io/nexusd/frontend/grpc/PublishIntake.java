package io.nexusd.frontend.grpc;

import io.nexusd.bus.Bus;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.Publication;
import io.nexusd.core.publish.PublishCoalescer;
import io.nexusd.core.publish.PublishRefusal;
import io.nexusd.core.publish.Publisher;
import io.nexusd.frontend.PublishRules;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Accepts the publish requests of one event loop: checks them, makes messages of them, and routes these. In: encoded requests, in bursts. Out:
 * messages to the router, and their results. Not thread-safe.
 */
final class PublishIntake {
    private final Bus bus;
    private final PublishCoalescer coalescer;
    private final Publisher publisher;

    /** Replaced after each burst, because the garbage collector makes it expensive to set the fields of an object that has lived long. */
    private PublishRequestDecoder request = new PublishRequestDecoder();

    PublishIntake(Bus bus, PublishCoalescer coalescer, Publisher publisher) {
        this.bus = bus;
        this.coalescer = coalescer;
        this.publisher = publisher;
    }

    /** Adds the message of an encoded request to a burst, or returns the reason to refuse it. */
    Optional<GrpcStatusException> accept(Caller caller, byte[] bytes, int from, int to, PublishBurst burst) {
        request.read(bytes, from, to);
        return accept(caller, request, request.waitFor(), request.waitTimeoutMs(), burst);
    }

    private Optional<GrpcStatusException> accept(
            Caller caller, Publication publication, int waitFor, int waitTimeoutMs, PublishBurst burst) {
        Optional<GrpcStatusException> problem =
                burst.admits(publication.headers().size())
                        ? PublishRules.problemWithWait(waitFor, waitTimeoutMs)
                        : Optional.of(PublishRules.tooManyHeaders());
        if (problem.isPresent()) {
            return problem;
        }
        Optional<PublishRefusal> refusal = publisher.admit(caller, publication);
        if (refusal.isPresent() && refusal.get().skipsRouter()) {
            return refusal.map(PublishRules::status);
        }
        Publisher.Accepted accepted = refusal.isEmpty()
                ? burst
                : (message, span) -> burst.accept(refusal.get().mark(message), span);
        publisher.accept(caller, publication, burst.nowMs(), burst.nowNs(), accepted);
        if (waitFor == WaitFor.WAIT_DELIVERED_VALUE) {
            burst.awaitReceipts(PublishRules.waitMs(waitTimeoutMs));
        }
        return Optional.empty();
    }

    /**
     * Routes the messages of a burst, after those that were accepted before. Completes when its results are known.
     *
     * @param isSingle whether the burst is one request, which is joined with others of the same turn
     * @param call the hash of its call, as a {@link io.nexusd.bus.Routing.Source}
     */
    Future<?> route(PublishBurst burst, boolean isSingle, int call) {
        request = new PublishRequestDecoder(request);
        if (burst.awaitsReceipts()) {
            coalescer.flush();
            return ConfirmedPublishes.route(bus, burst, call);
        }
        return (isSingle ? coalescer.join(burst.envelopes(), call) : coalescer.sendAlone(burst.envelopes(), call))
                .onSuccess(published -> burst.onPublished(0, published));
    }
}
