package io.nexusd.core.session.registry;

import io.nexusd.bus.Routing.Delivery;
import io.nexusd.core.session.QueuedMessage;
import java.util.List;

/** Finds consecutive deliveries to the same subscriptions, so that the work for each subscription is done once for all of them. */
final class DeliveryRuns {
    private DeliveryRuns() {}

    /** The messages of the run that begins at an index. A message for groups is a run of its own, and an expired one ends a run. */
    static QueuedMessage[] from(List<Delivery> deliveries, int first, long nowNs) {
        Delivery head = deliveries.get(first);
        int end = first + 1;
        if (head.assignments().isEmpty()) {
            while (end < deliveries.size() && continues(head, deliveries.get(end), nowNs)) {
                end++;
            }
        }
        QueuedMessage[] run = new QueuedMessage[end - first];
        for (int i = 0; i < run.length; i++) {
            Delivery one = deliveries.get(first + i);
            run[i] = QueuedMessage.of(one, nowNs);
        }
        return run;
    }

    private static boolean continues(Delivery head, Delivery next, long nowNs) {
        return next.subscriptions().equals(head.subscriptions())
                && next.assignments().isEmpty()
                && next.fromPeer() == head.fromPeer()
                && !next.envelope().expiredAt(nowNs);
    }
}
