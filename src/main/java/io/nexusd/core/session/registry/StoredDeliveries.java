package io.nexusd.core.session.registry;

import io.nexusd.bus.Routing.Deliver;
import io.nexusd.bus.Routing.Delivered;
import io.nexusd.bus.Routing.Delivery;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.core.session.storage.SessionStore;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Delivers on a node that has stored sessions. The reply follows the commit if one of them keeps a message, and names what could not be
 * stored. Lives on the event loop of the sessions.
 */
public final class StoredDeliveries {
    private final SessionRegistry registry;
    private final SessionStore store;

    public StoredDeliveries(SessionRegistry registry, SessionStore store) {
        this.registry = registry;
        this.store = store;
    }

    public Future<Delivered> deliver(Deliver deliver) {
        if (!deliver.awaitsCommit()) {
            // The link would wait for the disk, with all its other messages.
            return registry.deliver(deliver);
        }
        List<Delivery> deliveries = deliver.deliveries();
        List<Integer> kept = new ArrayList<>(0);
        for (int i = 0; i < deliveries.size(); i++) {
            if (isKept(deliveries.get(i))) {
                kept.add(i);
            }
        }
        if (kept.isEmpty()) {
            return registry.deliver(deliver);
        }
        boolean fromPeer = deliveries.get(0).fromPeer();
        // The publisher of a peer's message may have its confirmation, so that message is kept in any case.
        Optional<String> refusal = fromPeer ? Optional.empty() : store.refusal();
        if (refusal.isPresent()) {
            return registry.deliver(withoutStored(deliver, kept))
                    .map(delivered -> new Delivered(delivered.overflows(), kept, refusal.get()));
        }
        for (int index : kept) {
            // A stored packet id confirms the repetition of its packet, so it must not precede any copy of the message.
            if (!deliver.awaitedElsewhere().contains(index)) {
                store.onQueued(deliveries.get(index).envelope().messageId());
            }
        }
        return registry.deliver(deliver)
                .compose(delivered -> store.committed()
                        .compose(v -> store.shortfall()
                                .map(Future::<Delivered>failedFuture)
                                .orElseGet(() -> Future.succeededFuture(
                                        new Delivered(delivered.overflows(), List.of(), "", kept))))
                        .otherwise(failure -> failed(delivered, kept, fromPeer, failure)));
    }

    private boolean isKept(Delivery delivery) {
        List<Long> handles = delivery.subscriptions();
        QueuedMessage message = null;
        for (int i = 0; i < handles.size(); i++) {
            Journal journal = registry.journal(handles.get(i));
            if (journal.isOn()) {
                message = message == null ? messageOf(delivery) : message;
                if (journal.keeps(message)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static QueuedMessage messageOf(Delivery delivery) {
        return new QueuedMessage(delivery.envelope(), 0, QueuedMessage.Kind.LIVE, delivery.fromPeer(), 0);
    }

    private Deliver withoutStored(Deliver deliver, List<Integer> kept) {
        List<Delivery> deliveries = new ArrayList<>(deliver.deliveries());
        for (int index : kept) {
            Delivery one = deliveries.get(index);
            QueuedMessage message = messageOf(one);
            List<Long> others = one.subscriptions().stream()
                    .filter(handle -> !registry.journal(handle).keeps(message))
                    .toList();
            registry.refuse(one, one.subscriptions().size() - others.size());
            deliveries.set(index, new Delivery(one.envelope(), others, one.assignments(), false, one.receipt()));
        }
        return new Deliver(deliveries, deliver.elsewhere(), true);
    }

    /** The messages stay queued, and are stored when the disk recovers. A peer that expects receipts learns of them as of dropped ones. */
    private static Delivered failed(Delivered delivered, List<Integer> kept, boolean fromPeer, Throwable failure) {
        if (!fromPeer) {
            return new Delivered(delivered.overflows(), kept, String.valueOf(failure.getMessage()));
        }
        List<OverflowCount> overflows = new ArrayList<>(delivered.overflows());
        kept.forEach(index -> overflows.add(new OverflowCount(index, 1, 0, 0)));
        return new Delivered(overflows);
    }
}
