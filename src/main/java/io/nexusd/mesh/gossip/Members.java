package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.model.Crc64;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The members by id, without this node, and the indexes and hashes over them. Bounded. Not thread-safe. */
final class Members {
    /** Further members are refused. */
    static final int MAX_MEMBERS = 8192;

    private static final Comparator<RemoteMember> BY_ID = Comparator.comparing(RemoteMember::id);

    private final NodeId self;
    private final Map<NodeId, RemoteMember> byId = new HashMap<>();
    /** The latest member at each advertised endpoint. */
    private final Map<Endpoint, RemoteMember> byEndpoint = new HashMap<>();

    private final MemberBuckets buckets = new MemberBuckets();
    private final FormerMembers former = new FormerMembers();
    private int fullMeshLimit = Integer.MAX_VALUE;
    private int restricted;
    /** Compared with the hash in every heartbeat, therefore kept; empty after a change. */
    private OptionalLong hash = OptionalLong.empty();

    Members(NodeId self) {
        this.self = self;
    }

    /** Sets the largest number of nodes that gossip, this one included, in which all are neighbours. */
    void setFullMeshLimit(int limit) {
        fullMeshLimit = limit;
    }

    int fullMeshLimit() {
        return fullMeshLimit;
    }

    /** Whether only some of the members are neighbours. */
    boolean isSparse() {
        return byId.size() >= fullMeshLimit;
    }

    int size() {
        return byId.size();
    }

    Optional<RemoteMember> find(NodeId id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** The member with this id, or null. */
    RemoteMember get(NodeId id) {
        return byId.get(id);
    }

    /** The latest member that advertises this endpoint. */
    Optional<RemoteMember> at(Endpoint endpoint) {
        return Optional.ofNullable(byEndpoint.get(endpoint));
    }

    boolean contains(NodeId id) {
        return byId.containsKey(id);
    }

    /** The number of restricted sidecars. */
    int restricted() {
        return restricted;
    }

    boolean isRestricted(NodeId id) {
        RemoteMember member = byId.get(id);
        return member != null && member.identity().isRestricted();
    }

    boolean isFull() {
        return byId.size() >= MAX_MEMBERS;
    }

    void add(RemoteMember member) {
        byId.put(member.id(), member);
        index(member);
        hash = OptionalLong.empty();
    }

    /** Removes a member, and remembers it as a former one. */
    void remove(NodeId id) {
        RemoteMember member = byId.remove(id);
        if (member != null) {
            unindex(member);
            former.add(member);
            hash = OptionalLong.empty();
        }
    }

    void setIdentity(RemoteMember member, NodeIdentity identity) {
        if (!identity.equals(member.identity())) {
            unindex(member);
            member.setIdentity(identity);
            index(member);
        }
    }

    private void index(RemoteMember member) {
        restricted += member.identity().isRestricted() ? 1 : 0;
        byEndpoint.merge(member.identity().mesh(), member, (known, added) -> added.startedAfter(known) ? added : known);
        buckets.add(member);
    }

    private void unindex(RemoteMember member) {
        restricted -= member.identity().isRestricted() ? 1 : 0;
        byEndpoint.remove(member.identity().mesh(), member);
        buckets.remove(member);
    }

    /** To be called after a change of the incarnation of a member, or of the revision of its interest. */
    void changed(RemoteMember member) {
        buckets.update(member);
    }

    MemberBuckets buckets() {
        return buckets;
    }

    FormerMembers former() {
        return former;
    }

    /** A copy in the order of the ids, so that members can be removed while it is read. */
    List<RemoteMember> all() {
        List<RemoteMember> all = new ArrayList<>(byId.values());
        all.sort(BY_ID);
        return all;
    }

    /** The members in any order, without a copy. */
    Collection<RemoteMember> unordered() {
        return byId.values();
    }

    /** A copy of the members that this node judges by its own fetches and timeouts. In a sparse mesh, rumours tell about all. */
    List<RemoteMember> unrumoured() {
        return isSparse() ? List.of() : all();
    }

    long count(boolean suspected) {
        return byId.values().stream()
                .filter(member -> member.isSuspected() == suspected)
                .count();
    }

    /** The members as described to other nodes. */
    List<KnownMember> descriptions() {
        return all().stream().map(RemoteMember::description).toList();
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
