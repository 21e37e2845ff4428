package io.nexusd.mesh.gossip;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links;
import io.nexusd.bus.Membership;
import io.nexusd.codec.RumourCodec;
import io.nexusd.mesh.gossip.MembershipEvent.Conflict;
import io.nexusd.mesh.gossip.MembershipEvent.IdentityChanged;
import io.nexusd.mesh.gossip.MembershipEvent.InterestAwaited;
import io.nexusd.mesh.gossip.MembershipEvent.InterestChanged;
import io.nexusd.mesh.gossip.MembershipEvent.Joined;
import io.nexusd.mesh.gossip.MembershipEvent.Learned;
import io.nexusd.mesh.gossip.MembershipEvent.LinkSilent;
import io.nexusd.mesh.gossip.MembershipEvent.Located;
import io.nexusd.mesh.gossip.MembershipEvent.NeighboursChanged;
import io.nexusd.mesh.gossip.MembershipEvent.Removed;
import io.nexusd.mesh.gossip.MembershipEvent.Send;
import io.nexusd.mesh.gossip.MembershipEvent.SuspicionChanged;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.telemetry.Meters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Publishes changes of the membership on the bus, logs and counts them. Runs on gossip's event loop. */
final class MembershipEventPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipEventPublisher.class);

    private final NodeId self;
    private final Bus bus;
    private final Meters meters;
    private boolean sparse;

    MembershipEventPublisher(NodeId self, Bus bus, Meters meters) {
        this.self = self;
        this.bus = bus;
        this.meters = meters;
    }

    /** Publishes a change. Fetches that are due are not published. */
    void publish(MembershipEvent event) {
        if (event instanceof Joined joined) {
            onJoined(joined);
        } else if (event instanceof Removed removed) {
            onRemoved(removed);
        } else if (event instanceof IdentityChanged changed) {
            onIdentityChanged(changed);
        } else if (event instanceof Conflict conflict) {
            onConflict(conflict);
        } else if (event instanceof SuspicionChanged changed) {
            onSuspicionChanged(changed);
        } else if (event instanceof InterestChanged changed) {
            bus.publish(Membership.PEER_INTEREST, new Membership.PeerInterest(changed.id(), changed.filters()));
        } else if (event instanceof InterestAwaited awaited) {
            bus.publish(Membership.INTEREST_AWAITED, new Membership.InterestAwaited(awaited.id(), awaited.revision()));
        } else if (event instanceof Learned learned) {
            bus.publish(Links.PEER_LEARNED, new Links.PeerLearned(learned.member()));
        } else if (event instanceof Located located) {
            bus.publish(Gossip.LOCATED, located.member());
        } else if (event instanceof NeighboursChanged changed) {
            onNeighboursChanged(changed.neighbours());
        } else if (event instanceof LinkSilent link) {
            bus.publish(Gossip.LINK_SILENT, new Gossip.SilentLink(link.id(), link.silentMs()));
        } else if (event instanceof Send send) {
            for (Bytes frame : RumourCodec.encode(send.rumours())) {
                send.receivers().forEach(id -> bus.publish(Gossip.SEND, new Gossip.Frame(id, frame)));
            }
        }
    }

    private void onNeighboursChanged(Gossip.Neighbours neighbours) {
        if (neighbours.sparse() != sparse) {
            sparse = neighbours.sparse();
            LOG.info(
                    sparse
                            ? "mesh is above mesh.full-mesh-limit; only links to neighbours last"
                            : "mesh is within mesh.full-mesh-limit; all links last");
        }
        bus.publish(Gossip.NEIGHBOURS, neighbours);
    }

    private void onJoined(Joined joined) {
        LOG.info(
                "peer joined peer={} name={} endpoint={} version={} role={}",
                joined.peer().id(),
                joined.peer().name(),
                joined.peer().mesh(),
                joined.peer().version(),
                joined.peer().isSidecar() ? "sidecar" : "server");
        bus.publish(Membership.PEER_UP, new Membership.PeerUp(joined.peer()));
    }

    private void onRemoved(Removed removed) {
        meters.memberRemoved(removed.reason());
        // A dead peer did not announce its departure: worth an operator's attention.
        LOG.atLevel(removed.reason() == RemovalReason.DEAD ? Level.WARN : Level.INFO)
                .log(
                        "peer removed peer={} name={} endpoint={} reason={}",
                        removed.peer().id(),
                        removed.peer().name(),
                        removed.peer().mesh(),
                        removed.reason());
        bus.publish(
                Membership.PEER_DOWN,
                new Membership.PeerDown(removed.peer().id(), removed.reason(), removed.successor()));
    }

    /** Warns about a peer whose advertised endpoint leads to another node. Nodes that know only this endpoint cannot reach it. */
    void wrongAddress(WrongAddresses.Wrong wrong) {
        boolean isSelf = wrong.answered().id().equals(self);
        LOG.warn(
                "peer advertises an address at which {} answers; other nodes may not reach it, set node.advertise there"
                        + " peer={} name={} endpoint={} answered={} answered_name={}",
                isSelf ? "this node itself" : "another node",
                wrong.id(),
                wrong.name(),
                wrong.endpoint(),
                wrong.answered().id(),
                wrong.answered().name());
    }

    private static void onConflict(Conflict conflict) {
        LOG.warn(
                "two nodes have the same name and address, both are kept; set another node.name and node.advertise on one of"
                        + " them name={} endpoint={} peer={} other={}",
                conflict.one().name(),
                conflict.one().mesh(),
                conflict.one().id(),
                conflict.other().id());
    }

    private void onIdentityChanged(IdentityChanged changed) {
        bus.publish(Membership.PEER_CHANGED, changed.after());
        LOG.info(
                "peer changed peer={} name={} endpoint={} old_name={} old_endpoint={}",
                changed.after().id(),
                changed.after().name(),
                changed.after().mesh(),
                changed.before().name(),
                changed.before().mesh());
    }

    private void onSuspicionChanged(SuspicionChanged changed) {
        bus.publish(
                Membership.PEER_SUSPECTED,
                new Membership.PeerSuspected(changed.peer().id(), changed.suspected()));
        LOG.info(
                "peer {} peer={} name={} endpoint={} silent_ms={}",
                changed.suspected() ? "suspected" : "heard again",
                changed.peer().id(),
                changed.peer().name(),
                changed.peer().mesh(),
                changed.silentMs());
    }
}
