package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Membership;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.security.ServerPolicy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Takes the policy of the servers from the links of a sidecar, and keeps such links open in a sparse mesh. Runs on dialer's event loop. */
final class PolicyFeed {

    /** A server that has failed unnoticed delays no change. */
    private static final int SERVERS = 2;

    private final Bus bus;
    private final NodeId self;
    private final Channels channels;
    private final LinkPlan plan;
    private final PeerChannel.Demand demand;
    private final ServerPolicies policies = new ServerPolicies();
    private final Map<NodeId, NodeIdentity> servers = new HashMap<>();
    private Optional<ServerPolicy> published = Optional.empty();
    private boolean isStarted;

    PolicyFeed(Bus bus, NodeId self, Channels channels, LinkPlan plan, PeerChannel.Demand demand) {
        this.bus = bus;
        this.self = self;
        this.channels = channels;
        this.plan = plan;
        this.demand = demand;
    }

    void listen() {
        channels.onLinked(this::onLinked);
        bus.on(Membership.PEER_UP, up -> {
            if (up.peer().isServer()) {
                servers.put(up.peer().id(), up.peer());
            }
        });
        bus.on(Membership.PEER_DOWN, down -> servers.remove(down.id()));
        bus.on(Lifecycle.STARTED, () -> {
            isStarted = true;
            publish();
        });
    }

    private void onLinked(Link link) {
        NodeIdentity peer = link.peer();
        if (peer.isServer()) {
            link.onPolicy(policy -> {
                policies.onStated(peer, policy);
                publish();
            });
        }
    }

    /** To be called about once a second. */
    void tick() {
        for (NodeId server : policies.linked()) {
            if (!channels.isLinked(server)) {
                policies.onUnlinked(server);
                publish();
            }
        }
        if (plan.isSparse()) {
            keepLinks();
        }
    }

    /** Prefers the servers that have rules, then the links that exist anyway. */
    private void keepLinks() {
        servers.keySet().stream()
                .sorted(Comparator.comparing((NodeId id) ->
                                !policies.hasRulesOf(servers.get(id).name()))
                        .thenComparing(id -> !plan.isLasting(id))
                        .thenComparingInt(id -> id.hashCode() * (self.hashCode() | 1)))
                .limit(SERVERS)
                .forEach(id -> {
                    plan.onUsed(id, MonotonicClock.nowMs());
                    demand.want(id);
                });
    }

    private void publish() {
        policies.inForce()
                .filter(policy -> isStarted && !published.equals(Optional.of(policy)))
                .ifPresent(this::publish);
    }

    private void publish(ServerPolicy policy) {
        published = Optional.of(policy);
        bus.publish(Configuration.SERVER_POLICY, policy);
    }
}
