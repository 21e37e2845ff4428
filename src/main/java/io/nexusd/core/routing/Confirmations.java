package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.NodeReceipt;
import io.nexusd.bus.Routing.Settlement;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The receipts for publishers that wait until every receiver has their message. In: outcomes from the sessions and from the dialer, names
 * and links of the peers. Lives on the event loop of the router.
 */
final class Confirmations {
    private static final long EXPIRY_CHECK_MS = 25;

    private final Vertx vertx;
    private final Bus bus;
    private final NotePeers peers;
    private final NodeId self;
    private final Supplier<String> selfName;
    private final Receipts receipts = new Receipts();
    private boolean isCheckScheduled;

    Confirmations(Vertx vertx, Bus bus, NotePeers peers, Supplier<String> selfName) {
        this.vertx = vertx;
        this.bus = bus;
        this.peers = peers;
        self = peers.self();
        this.selfName = selfName;
    }

    void listen() {
        bus.on(Routing.SETTLED, settled -> settled.settlements().forEach(this::settle));
    }

    /**
     * Tracks the only message of a batch, which is not {@linkplain #onRouted routed} yet. Completes when all outcomes are known or the time has
     * expired.
     */
    Future<List<NodeReceipt>> track(DispatchBatch batch, int timeoutMs) {
        Promise<List<NodeReceipt>> settled = Promise.promise();
        long untilNs = System.nanoTime() + timeoutMs * 1_000_000L;
        // One further target stands for the routing.
        batch.confirmAs(receipts.add(
                Map.of(self, batch.takeDeferredJobs() + 1),
                untilNs,
                nodes -> settled.complete(nodes.stream().map(this::receipt).toList())));
        scheduleCheck();
        return settled.future();
    }

    /** Adds the receivers of a tracked message, which is not sent yet. */
    void onRouted(DispatchBatch batch) {
        long receipt = batch.receipt();
        batch.confirmAs(receipt);
        receipts.expect(
                receipt,
                self,
                batch.deliveries().stream().mapToInt(Routing.Delivery::targets).sum()
                        + batch.jobs().size()
                        + batch.takeDeferredJobs());
        for (Forwarding forwarding : batch.forwardings()) {
            forwarding.receivers().forEach(receiver -> receipts.expect(receipt, receiver.id(), 1));
        }
        receipts.settle(receipt, self, 1, 0, 0, true);
    }

    /** Messages for groups were passed on to other nodes. */
    void onForwarded(List<Forwarding> forwardings) {
        for (Forwarding forwarding : forwardings) {
            if (forwarding.receipt() != 0) {
                forwarding.receivers().forEach(receiver -> receipts.move(forwarding.receipt(), self, receiver.id()));
            }
        }
    }

    /** A message for a group was dropped, because no member got it in time. */
    void onDropped(long receipt) {
        if (receipt != 0) {
            receipts.settle(receipt, self, 1, 0, 1, true);
        }
    }

    /** A job was done or dropped on this node, or was leased to another one. */
    void onJobSettled(long receipt, NodeId node, boolean isDelivered) {
        if (!node.equals(self)) {
            receipts.move(receipt, self, node);
        }
        receipts.settle(receipt, node, 1, isDelivered ? 1 : 0, isDelivered ? 0 : 1, true);
    }

    private void settle(Settlement settled) {
        receipts.settle(
                settled.receipt(),
                settled.peer().orElse(self),
                settled.targets(),
                settled.subscribers(),
                settled.dropped(),
                settled.isReached());
    }

    private NodeReceipt receipt(Receipts.NodeCount node) {
        String name = node.id().equals(self) ? selfName.get() : peers.statedName(node.id());
        return new NodeReceipt(node.id(), name, node.outcome(), node.subscribers(), node.dropped());
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && !receipts.isEmpty()) {
            isCheckScheduled = true;
            vertx.setTimer(EXPIRY_CHECK_MS, timer -> {
                isCheckScheduled = false;
                receipts.expire(System.nanoTime(), id -> id.equals(self) || peers.isLinked(id));
                scheduleCheck();
            });
        }
    }
}
