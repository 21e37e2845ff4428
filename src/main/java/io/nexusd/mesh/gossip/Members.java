package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.model.Crc64;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The members by id, without this node, and the hash over their ids. Bounded. Not thread-safe. */
final class Members {
    /** Further members are refused. A full mesh of links is far smaller. */
    static final int MAX_MEMBERS = 4096;

    private final NodeId self;
    private final Map<NodeId, RemoteMember> byId = new TreeMap<>();
    /** Compared with the hash in every heartbeat, therefore kept; empty after a change. */
    private OptionalLong hash = OptionalLong.empty();

    Members(NodeId self) {
        this.self = self;
    }

    Optional<RemoteMember> find(NodeId id) {
        return Optional.ofNullable(byId.get(id));
    }

    boolean contains(NodeId id) {
        return byId.containsKey(id);
    }

    boolean isFull() {
        return byId.size() >= MAX_MEMBERS;
    }

    void add(RemoteMember member) {
        byId.put(member.id(), member);
        hash = OptionalLong.empty();
    }

    void remove(NodeId id) {
        byId.remove(id);
        hash = OptionalLong.empty();
    }

    /** A copy, so that members can be removed while it is read. */
    List<RemoteMember> all() {
        return List.copyOf(byId.values());
    }

    long count(boolean suspected) {
        return byId.values().stream()
                .filter(member -> member.isSuspected() == suspected)
                .count();
    }

    List<PeerView> views() {
        return byId.values().stream().map(RemoteMember::view).toList();
    }

    /** The members as described to other nodes. */
    List<KnownMember> descriptions() {
        return byId.values().stream().map(RemoteMember::description).toList();
    }

    /** The hash over the ids of all members and of this node. Equal on two nodes that know the same members. */
    long hash() {
        if (hash.isEmpty()) {
            List<String> ids = new ArrayList<>(byId.size() + 1);
            ids.add(self.value());
            byId.keySet().forEach(id -> ids.add(id.value()));
            ids.sort(null);
            hash = OptionalLong.of(Crc64.ofLines(ids));
        }
        return hash.getAsLong();
    }
}
