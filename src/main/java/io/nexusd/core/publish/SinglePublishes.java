package io.nexusd.core.publish;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.NodeReceipt;
import io.nexusd.bus.Routing.Published;
import io.nexusd.model.Envelope;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** The publishes of one event loop that arrive one at a time and get one answer each. They are routed in the order of the calls. */
public final class SinglePublishes {
    /**
     * What the router has done with a message.
     *
     * @param published the outcome of this message alone
     * @param receipts empty unless the publisher has waited for them
     */
    public record Outcome(String messageId, Published published, List<NodeReceipt> receipts) {}

    private final Bus bus;
    private final PublishCoalescer coalescer;
    private final Publisher publisher;
    private long unsettled;

    public SinglePublishes(Bus bus, PublishCoalescer coalescer, Publisher publisher) {
        this.bus = bus;
        this.coalescer = coalescer;
        this.publisher = publisher;
    }

    /** See {@link Publisher#admit}. */
    public Optional<PublishRefusal> admit(Caller caller, Publication publication) {
        return publisher.admit(caller, publication);
    }

    /**
     * Publishes an admitted message. Fails if the router does not answer.
     *
     * @param refusal the result of {@link #admit}, if the router is to refuse the message
     * @param waitMs the longest wait for receipts; 0 for none
     */
    public Future<Outcome> publish(
            Caller caller, Publication publication, Optional<PublishRefusal> refusal, int waitMs) {
        unsettled++;
        return publisher
                .acceptOne(
                        caller,
                        publication,
                        message -> route(refusal.map(due -> due.mark(message)).orElse(message), waitMs))
                .andThen(routed -> unsettled--);
    }

    private Future<Outcome> route(Envelope message, int waitMs) {
        String id = message.messageId();
        if (waitMs == 0) {
            return coalescer
                    .join(List.of(message), Routing.Source.UNORDERED)
                    .map(published -> new Outcome(id, published, List.of()));
        }
        coalescer.flush();
        return bus.request(Routing.PUBLISH_CONFIRMED, new Routing.PublishConfirmed(message, waitMs))
                .map(confirmed -> new Outcome(id, confirmed.published(), confirmed.receipts()));
    }

    /** The number of accepted messages that are not routed, or wait for receipts. */
    public long unsettled() {
        return unsettled;
    }
}
