package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests.PeerRoutes;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Redeliver;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Dropped;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Messages that a removed member has not acknowledged. Those for a group are redelivered to another member of the group. The
 * others are kept for the next instance of the node, if one is known, or dropped and counted. Runs on dialer's event loop.
 */
final class UndeliveredMessages {
    private static final Logger LOG = LoggerFactory.getLogger(UndeliveredMessages.class);

    private final Bus bus;
    private final Meters meters;
    private final Supplier<Settings> settings;
    private final QueueBudget budget;
    private final HintedHandoff handoff = new HintedHandoff();

    UndeliveredMessages(Bus bus, Meters meters, Supplier<Settings> settings, QueueBudget budget) {
        this.bus = bus;
        this.meters = meters;
        this.settings = settings;
        this.budget = budget;
    }

    /** Removes and returns the messages kept for a member that has not claimed them. */
    List<Outbox.Entry> takeBack(NodeId id) {
        return released(handoff.takeBack(id));
    }

    /** Keeps messages for the next instance of a node. They get new sequence numbers there. */
    void keep(List<Outbox.Entry> entries, NodeId successor, String name) {
        List<Outbox.Entry> kept = new ArrayList<>();
        for (Outbox.Entry entry : entries) {
            redeliver(entry);
            if (entry.direct) {
                kept.add(new Outbox.Entry(entry.envelope, entry.encoded, true, List.of(), 0, 0));
            }
        }
        if (!kept.isEmpty()) {
            long keepNs = settings.get().history().lingerMs() * 1_000_000L;
            handoff.keep(successor, kept, System.nanoTime() + keepNs);
            budget.charge(bytes(kept), kept.size());
            LOG.info("messages kept for restarted peer peer={} name={} messages={}", successor, name, kept.size());
        }
    }

    /** Removes and returns the kept messages that match the interest of an instance. */
    List<Outbox.Entry> claim(PeerRoutes routes) {
        return handoff.isEmpty() ? List.of() : released(handoff.claim(routes.id(), routes.filters()));
    }

    /** Drops messages and counts them. Logs them too if the member has a name. */
    void drop(List<Outbox.Entry> entries, String name) {
        int dropped = 0;
        for (Outbox.Entry entry : entries) {
            redeliver(entry);
            if (entry.direct) {
                meters.dropped(Dropped.PEER_DOWN, entry.envelope.topic(), 1);
                dropped++;
            }
        }
        if (dropped > 0 && !name.isEmpty()) {
            LOG.warn("messages for removed peer dropped name={} messages={}", name, dropped);
        }
    }

    /** Drops the kept messages that were not claimed in time. */
    void reap(long nowNs) {
        if (!handoff.isEmpty()) {
            drop(released(handoff.takeExpired(nowNs)), "restarted");
        }
    }

    /** The number of kept messages. */
    int size() {
        return handoff.size();
    }

    private List<Outbox.Entry> released(List<Outbox.Entry> entries) {
        budget.charge(-bytes(entries), -entries.size());
        return entries;
    }

    private static long bytes(List<Outbox.Entry> entries) {
        return entries.stream().mapToLong(Outbox.Entry::bytes).sum();
    }

    private void redeliver(Outbox.Entry entry) {
        if (entry.sharedFilters.isEmpty()) {
            return;
        }
        // The message was one target for the peer; now each group is a target of its own.
        meters.targets(entry.direct ? entry.sharedFilters.size() : entry.sharedFilters.size() - 1);
        bus.publish(
                Routing.REDELIVER,
                new Redeliver(entry.sharedFilters.stream()
                        .map(share -> new Redelivery(entry.envelope, share, entry.hops, entry.deliveries, 0, 0))
                        .toList()));
    }
}
