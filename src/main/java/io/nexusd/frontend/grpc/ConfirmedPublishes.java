package io.nexusd.frontend.grpc;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.PublishConfirmed;
import io.nexusd.frontend.PublishRules;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** Routes bursts in which some publishers wait for receipts. */
final class ConfirmedPublishes {
    private ConfirmedPublishes() {}

    /** Routes the messages in order; each one that waits for receipts is a separate request. Completes when all results are known. */
    static Future<?> route(Bus bus, PublishBurst burst, int call) {
        List<Envelope> envelopes = burst.envelopes();
        List<Future<?>> parts = new ArrayList<>();
        int first = 0;
        for (int i = 0; i < envelopes.size(); i++) {
            int waitMs = burst.waitMs(i);
            if (waitMs > 0) {
                routeOthers(bus, burst, call, first, i, parts);
                parts.add(routeConfirmed(bus, burst, call, i, waitMs));
                first = i + 1;
            }
        }
        routeOthers(bus, burst, call, first, envelopes.size(), parts);
        return Future.all(parts);
    }

    private static void routeOthers(Bus bus, PublishBurst burst, int call, int from, int to, List<Future<?>> parts) {
        if (to > from) {
            parts.add(bus.request(
                            Routing.PUBLISH,
                            new Routing.Publish(burst.envelopes().subList(from, to), call))
                    .onSuccess(published -> burst.onPublished(from, published)));
        }
    }

    private static Future<?> routeConfirmed(Bus bus, PublishBurst burst, int call, int index, int waitMs) {
        PublishConfirmed publish = new PublishConfirmed(burst.envelopes().get(index), waitMs, call);
        return bus.request(Routing.PUBLISH_CONFIRMED, publish).onSuccess(confirmed -> {
            burst.onPublished(index, confirmed.published());
            burst.onReceipts(
                    index,
                    confirmed.receipts().stream().map(PublishRules::receipt).toList());
        });
    }
}
