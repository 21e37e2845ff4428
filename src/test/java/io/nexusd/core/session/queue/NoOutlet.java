package io.nexusd.core.session.queue;

import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.Subscriber;
import java.util.List;

/** The outlet of sessions without acknowledgements, which is never used. */
public final class NoOutlet extends DetachedOutlet {
    public static final NoOutlet INSTANCE = new NoOutlet();

    private NoOutlet() {}

    @Override
    public void reassign(List<Redelivery> messages) {
        throw new AssertionError("reassigned " + messages);
    }

    @Override
    public void settled(QueuedMessage message, boolean isDelivered) {
        throw new AssertionError("settled " + message.envelope());
    }

    @Override
    public void giveUp(Subscriber subscriber, QueuedMessage message, DeliveryFailure failure) {
        throw new AssertionError("given up " + message.envelope());
    }
}
