package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Settled;
import io.nexusd.bus.Routing.Settlement;
import io.nexusd.model.NodeId;
import io.nexusd.proto.mesh.EnvelopeReceipt;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The reports to the router about messages with receipts. Other messages are ignored. Lives on dialer's event loop. */
final class Settlements {
    private final Bus bus;

    Settlements(Bus bus) {
        this.bus = bus;
    }

    /**
     * A peer has acknowledged messages.
     *
     * @param receipts by sequence number, what the peer states about them
     */
    void confirmed(NodeId peer, List<Outbox.Entry> entries, Map<Long, EnvelopeReceipt> receipts) {
        if (!entries.isEmpty()) {
            publish(entries.stream()
                    .map(entry -> {
                        EnvelopeReceipt receipt =
                                receipts.getOrDefault(entry.sequence(), EnvelopeReceipt.getDefaultInstance());
                        return new Settlement(
                                entry.receipt(),
                                Optional.of(peer),
                                1,
                                receipt.getSubscribers(),
                                receipt.getDropped(),
                                true);
                    })
                    .toList());
        }
    }

    /** A message was dropped from the queue of a peer. The number of its subscriptions is not known. */
    void dropped(NodeId peer, Outbox.Entry entry) {
        if (entry.receipt() != 0) {
            publish(List.of(new Settlement(entry.receipt(), Optional.of(peer), 1, 0, 1, true)));
        }
    }

    /** A peer was removed before it had acknowledged these messages. */
    void unreachable(NodeId peer, List<Outbox.Entry> entries) {
        List<Settlement> lost = entries.stream()
                .filter(entry -> entry.receipt() != 0)
                .map(entry -> new Settlement(entry.receipt(), Optional.of(peer), 1, 0, 0, false))
                .toList();
        if (!lost.isEmpty()) {
            publish(lost);
        }
    }

    private void publish(List<Settlement> settlements) {
        bus.publish(Routing.SETTLED, new Settled(settlements));
    }
}
