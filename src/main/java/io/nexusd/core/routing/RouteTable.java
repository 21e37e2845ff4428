package io.nexusd.core.routing;

import io.nexusd.bus.Gossip;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.core.jobs.service.JobRoutes;
import io.nexusd.core.store.Store;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.StoredFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.TopicTrie;
import io.nexusd.model.Utf8Order;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The routes of topics: the local subscriptions, peers and groups that get a message. Owns the tries of filters and a bounded cache of
 * routes. A change of interest removes only the routes that it may affect. Not thread-safe.
 */
public final class RouteTable implements JobRoutes {
    private final TopicTrie<Long> subscriptions = new TopicTrie<>();
    private final TopicTrie<NodeId> peers = new TopicTrie<>();
    private final StoringPeers storing = new StoringPeers();
    private final GroupAssignment groups = new GroupAssignment();
    /** By handle: filters, or shared filters for a member of a group. */
    private final Map<Long, List<String>> interestBySubscription = new HashMap<>();

    /** Each distinct and in byte order. The received list is kept without a copy, because it may have a hundred thousand filters. */
    private final Map<NodeId, List<String>> interestByPeer = new HashMap<>();

    private final RouteCache cache;

    /** Many topics have the same receivers, and then share the route. */
    private Route lastRoute = new Route(List.of(), List.of(), List.of(), List.of());

    private long peerInterestBytes;
    private BiPredicate<NodeId, String> mayRead = (id, topic) -> true;
    private Gossip.Neighbours neighbours = Gossip.Neighbours.ALL;

    /**
     * The receivers of a topic. The lists are immutable.
     *
     * @param sharedFilters the matching shared filters with a member that may get the topic; one member of each gets a message
     * @param storing the nodes whose stored sessions may want a message
     * @param receivers the peers as receivers of a message that is neither retained nor for a group
     */
    public record Route(
            List<Long> subscriptions,
            List<NodeId> peers,
            List<String> sharedFilters,
            List<NodeId> storing,
            List<Receiver> receivers) {
        Route(List<Long> subscriptions, List<NodeId> peers, List<String> sharedFilters, List<NodeId> storing) {
            this(subscriptions, peers, sharedFilters, storing, new ReceiverList(peers).receivers());
        }
    }

    /** Creates a table without interest. It caches the routes of the topics that the store has. */
    public RouteTable(Store store) {
        cache = new RouteCache(store);
    }

    /** The route of a valid topic. */
    public Route route(String topic) {
        Route route = cache.get(topic);
        if (route == null) {
            route = match(topic);
            cache.put(topic, route);
        }
        return route;
    }

    private Route match(String topic) {
        Set<Long> matchedSubscriptions = new LinkedHashSet<>();
        subscriptions.match(topic, matchedSubscriptions);
        Set<NodeId> matchedPeers = new LinkedHashSet<>();
        peers.match(topic, matchedPeers);
        Set<String> matchedSharedFilters = new LinkedHashSet<>();
        groups.match(topic, matchedSharedFilters);
        List<NodeId> matchedStoring = storing.match(topic);
        if (!areSame(matchedSubscriptions, lastRoute.subscriptions())
                || !matchedStoring.equals(lastRoute.storing())
                || !areSame(matchedPeers, lastRoute.peers())
                || !areSame(matchedSharedFilters, lastRoute.sharedFilters())) {
            lastRoute = new Route(
                    List.copyOf(matchedSubscriptions),
                    List.copyOf(matchedPeers),
                    List.copyOf(matchedSharedFilters),
                    matchedStoring);
        }
        return lastRoute;
    }

    private static <T> boolean areSame(Set<T> matched, List<T> known) {
        if (matched.size() != known.size()) {
            return false;
        }
        int index = 0;
        for (T holder : matched) {
            if (!holder.equals(known.get(index++))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Adds a local subscription.
     *
     * @param interest its filters, or shared filters for a member of a group
     */
    void addSubscription(long handle, List<String> interest) {
        interestBySubscription.put(handle, interest);
        for (String one : interest) {
            if (SharedFilter.isShared(one)) {
                groups.addMember(one, handle);
            } else {
                subscriptions.add(one, handle);
            }
        }
        invalidate(interest);
    }

    /** Removes a local subscription; returns its interest, which is empty for an unknown handle. */
    List<String> removeSubscription(long handle) {
        List<String> interest = interestBySubscription.remove(handle);
        if (interest == null) {
            return List.of();
        }
        for (String one : interest) {
            if (SharedFilter.isShared(one)) {
                groups.removeMember(one, handle);
            } else {
                subscriptions.remove(one, handle);
            }
        }
        invalidate(interest);
        return interest;
    }

    public GroupAssignment groups() {
        return groups;
    }

    /** All peers, whatever their interest. */
    Set<NodeId> peers() {
        return interestByPeer.keySet();
    }

    /** The peers that get every retained message from its origin. The others get it from their neighbours. */
    public Collection<NodeId> neighbours() {
        return neighbours.among(peers());
    }

    /** Those of the {@link #neighbours()} that may read a topic. */
    Collection<NodeId> neighbours(String topic) {
        return neighbours().stream().filter(id -> mayRead.test(id, topic)).toList();
    }

    void setReaders(BiPredicate<NodeId, String> condition) {
        mayRead = condition;
    }

    void setNeighbours(Gossip.Neighbours changed) {
        neighbours = changed;
    }

    /** Adds a peer without interest. */
    void addPeer(NodeId id) {
        interestByPeer.putIfAbsent(id, List.of());
    }

    boolean hasPeer(NodeId id) {
        return interestByPeer.containsKey(id);
    }

    /** Replaces the interest of a peer. An unknown peer is ignored. */
    void setPeerInterest(NodeId id, List<String> filters) {
        List<String> before = interestByPeer.get(id);
        if (before == null) {
            return;
        }
        List<String> after = FilterLists.ordered(filters);
        List<String> changed = FilterLists.compare(
                before, after, removed -> removePeerInterest(id, removed), added -> addPeerInterest(id, added));
        interestByPeer.put(id, after);
        peerInterestBytes += Topic.memoryOfFilters(after) - Topic.memoryOfFilters(before);
        invalidate(changed);
    }

    /** Replaces the marks of the groups that have only MQTT members on a peer. */
    void setMqttOnly(NodeId id, List<String> marks) {
        List<String> after = FilterLists.ordered(marks);
        List<String> before = groups.setMqttOnly(id, after);
        if (!before.equals(after)) {
            peerInterestBytes += Topic.memoryOfFilters(after) - Topic.memoryOfFilters(before);
            cache.clear();
        }
    }

    /** Replaces the filters of the stored sessions of a node, which may have left. */
    void setStoredFilters(NodeId id, List<String> filters) {
        invalidate(storing.set(id, filters));
    }

    List<String> storedFiltersOf(NodeId id) {
        return storing.of(id);
    }

    boolean isStored(NodeId id, String filter) {
        return Collections.binarySearch(storing.of(id), filter, Utf8Order.INSTANCE) >= 0;
    }

    /** Replaces the filters of a stored session that is leaving this node, so that publishes on them wait for this node. */
    void changeLeaving(NodeId self, String key, List<String> added, List<String> removed) {
        storing.changeLeaving(self, key, added, removed);
        invalidate(added);
        invalidate(removed);
    }

    /** Adds the keys of such sessions that want a topic. */
    void matchLeaving(String topic, Set<String> keys) {
        storing.matchLeaving(topic, keys);
    }

    void removePeer(NodeId id) {
        setMqttOnly(id, List.of());
        List<String> filters = interestByPeer.remove(id);
        if (filters != null) {
            filters.forEach(filter -> removePeerInterest(id, filter));
            peerInterestBytes -= Topic.memoryOfFilters(filters);
            cache.clear();
        }
    }

    /** The interest of a local subscription, empty for an unknown handle. */
    List<String> interestOf(long handle) {
        return interestBySubscription.getOrDefault(handle, List.of());
    }

    /** The interest of a peer, empty for an unknown one. */
    List<String> interestOf(NodeId id) {
        return interestByPeer.getOrDefault(id, List.of());
    }

    @Override
    public boolean hasNode(String group) {
        return groups().hasNode(group, any -> true);
    }

    @Override
    public List<Long> subscriptions(String topic) {
        return route(topic).subscriptions();
    }

    @Override
    public boolean hasReceiversBesides(String topic, List<String> sharedFilters) {
        Route route = route(topic);
        return !route.subscriptions().isEmpty()
                || !route.peers().isEmpty()
                || !sharedFilters.containsAll(route.sharedFilters());
    }

    @Override
    public boolean isRouted(NodeId id, List<String> filters) {
        List<String> interest = interestOf(id);
        for (String filter : filters) {
            if (StoredFilter.isMark(filter)
                    ? !isStored(id, StoredFilter.markedBy(filter))
                    : Collections.binarySearch(interest, filter, Utf8Order.INSTANCE) < 0) {
                return false;
            }
        }
        return true;
    }

    /** The memory of the filters of all peers. */
    long peerInterestBytes() {
        return peerInterestBytes;
    }

    /** The memory of the filters for whose stored sessions publishes wait. */
    long storedFilterBytes() {
        return storing.bytes();
    }

    int subscriptionCount() {
        return interestBySubscription.size();
    }

    /** Removes the cached routes that a change of these filters may affect: one for each filter without wildcards. */
    private void invalidate(List<String> interest) {
        if (cache.isEmpty()) {
            return;
        }
        for (String one : interest) {
            String filter = SharedFilter.filterOf(one);
            if (Topic.hasWildcard(filter)) {
                cache.clear();
                return;
            }
            cache.remove(filter);
        }
    }

    private void addPeerInterest(NodeId id, String interest) {
        if (SharedFilter.isShared(interest)) {
            groups.addNode(interest, id);
        } else {
            peers.add(interest, id);
        }
    }

    private void removePeerInterest(NodeId id, String interest) {
        if (SharedFilter.isShared(interest)) {
            groups.removeNode(interest, id);
        } else {
            peers.remove(interest, id);
        }
    }
}
