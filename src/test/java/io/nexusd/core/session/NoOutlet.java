package io.nexusd.core.session;

import io.nexusd.bus.Routing.Redelivery;
import java.util.List;

/** The outlet of sessions without acknowledgements, which is never used. */
final class NoOutlet extends DetachedOutlet {
    static final NoOutlet INSTANCE = new NoOutlet();

    private NoOutlet() {}

    @Override
    void reassign(List<Redelivery> messages) {
        throw new AssertionError("reassigned " + messages);
    }

    @Override
    void settled(QueuedMessage message, boolean isDelivered) {
        throw new AssertionError("settled " + message.envelope());
    }

    @Override
    void giveUp(Subscriber subscriber, QueuedMessage message, DeliveryFailure failure) {
        throw new AssertionError("given up " + message.envelope());
    }
}
