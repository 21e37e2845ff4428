package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.model.Settings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Holds the publishes of a starting node, in order, until it knows the groups and the stored sessions of its mesh or has tried for long enough. The windows of the
 * publishing calls bound them. Lives on the event loop of the router.
 */
final class PublishGate {

    private final Bus bus;
    private final List<Promise<Void>> held = new ArrayList<>();
    private boolean isOpen;

    PublishGate(Bus bus, NoteExchange notes, HolderNews holders, Settings settings) {
        this.bus = bus;
        if (settings.peers().staticPeers().isEmpty() && settings.peers().dns().isEmpty() && !settings.multicastOn()) {
            open();
        } else {
            notes.when(() -> notes.peers().joining().isSettled(false) && !holders.isLearning())
                    .onSuccess(v -> open());
            // The drain waits for the mesh instead.
            bus.on(Lifecycle.DRAINING, draining -> open());
        }
    }

    private void open() {
        if (!isOpen) {
            isOpen = true;
            held.forEach(Promise::complete);
            held.clear();
            bus.publish(Lifecycle.JOIN_ENDED);
        }
    }

    <T> Future<T> pass(Supplier<Future<T>> routing) {
        if (isOpen) {
            return routing.get();
        }
        Promise<Void> opened = Promise.promise();
        held.add(opened);
        return opened.future().compose(v -> routing.get());
    }
}
