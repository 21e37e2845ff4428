package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.View;
import io.nexusd.telemetry.Meters;

/** Members and membership tables as operators see them. */
public final class MemberViews {
    static final String ALIVE = "alive";
    static final String SUSPECTED = "suspected";

    private MemberViews() {}

    public static Peer identity(NodeIdentity node) {
        return Peer.newBuilder()
                .setInstanceUuid(node.id().value())
                .setName(node.name())
                .setEndpoint(node.mesh().toString())
                .setClusterId(node.clusterId())
                .setVersion(node.version())
                .setProtocolVersion(node.protocolVersion())
                .setAppPort(node.appPort())
                .setRole(node.role().map(Meters::text).orElse(""))
                .setHasDisk(node.hasDisk())
                .setPrincipal(node.isRestricted() ? node.principal() : "")
                .setStartedAtMs(node.startedAtMs())
                .build();
    }

    static Peer.Builder peer(PeerView member, VisibleTopics visible) {
        Peer.Builder peer = identity(member.peer()).toBuilder()
                .setState(member.state() == State.SUSPECTED ? SUSPECTED : ALIVE)
                .setLinked(member.linked())
                .setOnDemand(!member.neighbour())
                .setLastSeenMs(member.lastHeardMs())
                .setSilentDurationMs(Math.max(0, System.currentTimeMillis() - member.lastHeardMs()))
                .addAllTopics(visible.of(member.filters()));
        member.encrypted().ifPresent(peer::setTls);
        member.reachedAt().ifPresent(endpoint -> peer.setReachedAt(endpoint.toString()));
        member.roundTripUs().ifPresent(peer::setRoundTripUs);
        member.clockAheadMs().ifPresent(peer::setClockAheadMs);
        return peer;
    }

    public static View table(Peers members, VisibleTopics visible) {
        View.Builder view =
                of(identity(members.self())).setMembers(members.peers().size());
        members.peers().forEach(member -> view.addPeers(peer(member, visible)));
        return view.build();
    }

    public static View failed(Peer node, String problem) {
        return of(node).setProblem(problem).build();
    }

    static View.Builder of(Peer node) {
        return View.newBuilder()
                .setInstanceUuid(node.getInstanceUuid())
                .setName(node.getName())
                .setEndpoint(node.getEndpoint())
                .setNode(node);
    }
}
