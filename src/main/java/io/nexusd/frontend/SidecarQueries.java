package io.nexusd.frontend;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.proto.sidecar.GetPeersResponse;
import io.nexusd.proto.sidecar.GetTopicsResponse;
import io.nexusd.proto.sidecar.PeerInfo;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules.Rights;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The queries of gRPC and HTTP applications, which other components answer over the bus. */
public final class SidecarQueries {
    private final Bus bus;
    private final Supplier<Access> access;

    public SidecarQueries(Bus bus, Supplier<Access> access) {
        this.bus = bus;
        this.access = access;
    }

    public Future<GetTopicsResponse> topics(Caller caller) {
        return bus.request(Interests.TOPICS).map(topics -> {
            Map<String, Integer> visible = new TreeMap<>(topics.subscriptionsByFilter());
            access.get()
                    .rights(caller)
                    .ifPresent(rights -> visible.keySet().removeIf(filter -> !Access.isVisible(rights, filter)));
            return GetTopicsResponse.newBuilder().putAllTopics(visible).build();
        });
    }

    public Future<GetPeersResponse> peers(Caller caller, boolean withTopics) {
        return bus.request(Membership.PEERS).map(peers -> {
            GetPeersResponse.Builder response = GetPeersResponse.newBuilder();
            Optional<Rights> rights = access.get().rights(caller);
            peers.peers().forEach(peer -> response.addPeers(peerInfo(peer, withTopics, rights)));
            return response.build();
        });
    }

    private static PeerInfo peerInfo(PeerView view, boolean withTopics, Optional<Rights> rights) {
        PeerInfo.Builder info = PeerInfo.newBuilder()
                .setInstanceUuid(view.peer().id().value())
                .setEndpoint(view.peer().mesh().toString())
                .setLastSeenMs(view.lastHeardMs())
                .setClusterId(view.peer().clusterId())
                .setTopicStateHash(view.topicHash())
                .setStatus(view.state().name().toLowerCase(Locale.ROOT));
        if (withTopics) {
            info.addAllTopics(
                    rights.isEmpty()
                            ? view.filters()
                            : view.filters().stream()
                                    .filter(filter -> Access.isVisible(rights.get(), filter))
                                    .toList());
        }
        return info.build();
    }
}
