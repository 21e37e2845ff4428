package io.nexusd.core.session.queue;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Settled;
import io.nexusd.bus.Routing.Settlement;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The reports to the router about messages with receipts, combined for each turn of the event loop of the sessions. */
public final class Settlements {
    private final Vertx vertx;
    private final Bus bus;
    private List<Settlement> settlements = new ArrayList<>();

    public Settlements(Vertx vertx, Bus bus) {
        this.vertx = vertx;
        this.bus = bus;
    }

    /** Adds the outcome of a message for some subscriptions. Messages without a receipt are ignored. */
    public void add(long receipt, int subscriptions, boolean isDelivered) {
        if (receipt == 0 || subscriptions == 0) {
            return;
        }
        if (settlements.isEmpty()) {
            vertx.runOnContext(v -> publish());
        }
        settlements.add(new Settlement(
                receipt,
                Optional.empty(),
                subscriptions,
                isDelivered ? subscriptions : 0,
                isDelivered ? 0 : subscriptions,
                true));
    }

    private void publish() {
        List<Settlement> reported = settlements;
        settlements = new ArrayList<>();
        bus.publish(Routing.SETTLED, new Settled(reported));
    }
}
