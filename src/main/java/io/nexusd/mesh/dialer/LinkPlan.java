package io.nexusd.mesh.dialer;

import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links;
import io.nexusd.model.Backoff;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The links of a sparse mesh: where each node answers, which ones are to be dialed, and which links are idle. Links to neighbours, and
 * between a sidecar and the servers, are always open. Any other member is dialed when something waits for it, and after a failure until it
 * answers, so that the router learns of its return. Times are monotonic milliseconds. Does no I/O. Not thread-safe.
 */
final class LinkPlan {
    /** A message that all members want must not start a thousand handshakes at once. Neighbours do not wait for a turn. */
    static final int MAX_DIALS = 64;

    /** Up to this number of servers, their links cost a sidecar no more than those to its neighbours. */
    static final int MAX_KEPT_SERVERS = 8;

    private static final int MAX_STRANGERS = 1024;
    private static final long FIRST_RETRY_MS = 250;
    private static final long LONGEST_RETRY_MS = 2_000;

    private static final long SHORT_IDLE_MS = 15_000;

    /** An attempt to reach a node. */
    record Dial(NodeId id, Endpoint endpoint) {}

    private static final class Node {
        private final Backoff backoff = new Backoff(FIRST_RETRY_MS, LONGEST_RETRY_MS);
        private List<Endpoint> stated = List.of();
        private Optional<Endpoint> source = Optional.empty();
        private Optional<Endpoint> answered = Optional.empty();
        private int failures;
        private long dueMs = Long.MIN_VALUE;
        private boolean isLinked;
        private boolean isBroken;
        private long closedMs = Long.MIN_VALUE / 2;

        /** How long its link was closed for being idle, before it was opened again. */
        private long pauseMs;

        private long usedMs;
        private long activity;

        List<Endpoint> endpoints() {
            return Stream.of(answered.stream(), stated.stream(), source.stream())
                    .flatMap(Function.identity())
                    .filter(DialScheduler::isDialable)
                    .distinct()
                    .toList();
        }
    }

    private final Map<NodeId, Node> members = new HashMap<>();
    /** Nodes that are about to become members, or have just ceased to be. */
    private final Map<NodeId, Node> strangers = BoundedMap.leastRecentlyUsed(MAX_STRANGERS);

    private final Set<NodeId> servers = new HashSet<>();
    private final Set<NodeId> wanted = new LinkedHashSet<>();
    private final Set<NodeId> dialing = new HashSet<>();
    private final boolean isServer;
    private Gossip.Neighbours neighbours = Gossip.Neighbours.ALL;

    LinkPlan(Settings.Role role) {
        isServer = role == Settings.Role.SERVER;
    }

    boolean isSparse() {
        return neighbours.sparse();
    }

    boolean isLasting(NodeId id) {
        return neighbours.contains(id);
    }

    /**
     * Whether a link stays open without use. Servers own the jobs of all sidecars, so the first burst of jobs would otherwise wait until each
     * server has opened links to all of them.
     */
    private boolean isKept(NodeId id) {
        return isLasting(id)
                || (isMember(id)
                        && servers.contains(id) != isServer
                        && servers.size() + (isServer ? 1 : 0) <= MAX_KEPT_SERVERS);
    }

    boolean isMember(NodeId id) {
        return members.containsKey(id);
    }

    Set<NodeId> members() {
        return Collections.unmodifiableSet(members.keySet());
    }

    void setNeighbours(Gossip.Neighbours changed) {
        neighbours = changed;
        if (changed.sparse()) {
            changed.ids().forEach(this::want);
            members.forEach((id, member) -> {
                if (member.isBroken || isKept(id)) {
                    want(id);
                }
            });
        } else {
            wanted.clear();
        }
    }

    private Node node(NodeId id) {
        Node member = members.get(id);
        return member != null ? member : strangers.computeIfAbsent(id, unknown -> new Node());
    }

    /** Whether only other members have told where a node is. */
    boolean isVouchedFor(NodeId id) {
        Node node = node(id);
        return !node.stated.isEmpty() && node.source.isEmpty() && !node.isLinked;
    }

    /** The endpoints of a node, the most promising one first. */
    List<Endpoint> endpoints(NodeId id) {
        return node(id).endpoints();
    }

    void onLocated(Links.KnownMember located) {
        Node node = node(located.id());
        List<Endpoint> stated = Stream.concat(Stream.of(located.mesh()), located.observed().stream())
                .toList();
        if (!node.stated.isEmpty() && !node.stated.get(0).equals(located.mesh())) {
            node.answered = Optional.empty();
        }
        node.stated = stated;
    }

    /** A node has opened a link to this one, from an address that may be empty. */
    void onConnected(NodeIdentity peer, String fromIp) {
        Node node = node(peer.id());
        if (!node.stated.contains(peer.mesh())) {
            onLocated(new Links.KnownMember(peer.id(), peer.name(), peer.mesh()));
        }
        if (!fromIp.isEmpty()) {
            node.source = Optional.of(new Endpoint(fromIp, peer.mesh().port()));
        }
        node.dueMs = Long.MIN_VALUE;
    }

    void onUp(NodeIdentity peer) {
        Node node = node(peer.id());
        strangers.remove(peer.id());
        members.put(peer.id(), node);
        // The router has heard of no failure of this member.
        node.isBroken = false;
        node.stated = node.stated.isEmpty() ? List.of(peer.mesh()) : node.stated;
        if (peer.isServer()) {
            servers.add(peer.id());
        }
        if (isKept(peer.id())) {
            want(peer.id());
        }
    }

    /** A member was removed, and its link is closed. */
    void onDown(NodeId id) {
        members.remove(id);
        servers.remove(id);
        strangers.remove(id);
        wanted.remove(id);
    }

    /** Something waits for a link to a node. Returns whether that is news. */
    boolean want(NodeId id) {
        return isSparse() && !node(id).isLinked && wanted.add(id);
    }

    /** Whether a link to a node can be expected in a moment, if something needs it. */
    boolean opensOnDemand(NodeId id) {
        return isSparse() && !node(id).isBroken;
    }

    boolean isWanted(NodeId id) {
        return wanted.contains(id);
    }

    /** Returns the attempts to begin now. Each must end with {@link #onDialed}. */
    List<Dial> takeDue(long nowMs) {
        List<Dial> due = new ArrayList<>();
        for (NodeId id : wanted) {
            if (!dialing.contains(id) && (dialing.size() < MAX_DIALS || isLasting(id))) {
                Node node = node(id);
                List<Endpoint> endpoints = node.dueMs <= nowMs ? node.endpoints() : List.of();
                if (!endpoints.isEmpty()) {
                    dialing.add(id);
                    due.add(new Dial(id, endpoints.get(node.failures % endpoints.size())));
                }
            }
        }
        return due;
    }

    /** Whether a node waits for a further attempt. */
    boolean hasWaiting() {
        return !dialing.containsAll(wanted);
    }

    /** An attempt has ended, after {@link #onLinked} if it has succeeded. Returns whether all endpoints of the node have now failed. */
    boolean onDialed(NodeId id, long nowMs) {
        dialing.remove(id);
        if (!wanted.contains(id)) {
            return false;
        }
        Node node = node(id);
        if (++node.failures % Math.max(1, node.endpoints().size()) != 0) {
            return false;
        }
        node.dueMs = nowMs + node.backoff.nextMs();
        if (!isMember(id)) {
            wanted.remove(id);
        }
        return true;
    }

    void onLinked(NodeId id, Endpoint dialed, long nowMs) {
        Node node = node(id);
        wanted.remove(id);
        node.answered = Optional.of(dialed);
        node.isLinked = true;
        node.isBroken = false;
        node.failures = 0;
        node.pauseMs = nowMs - node.closedMs;
        node.backoff.reset();
        node.usedMs = nowMs;
        // A link that breaks at once is not dialed in a loop.
        node.dueMs = nowMs + FIRST_RETRY_MS;
    }

    /** A link has broken, or could not be opened. Returns whether that is news. */
    boolean onBroken(NodeId id) {
        Node node = node(id);
        boolean isNews = !node.isBroken;
        node.isLinked = false;
        node.isBroken = true;
        if (isMember(id)) {
            want(id);
        }
        return isNews;
    }

    /** The idle time of a link. One that only a join or a drain has needed is unlikely to be needed again. */
    long idleMs(NodeId id, boolean hasCarriedMessages, long longestMs) {
        return hasCarriedMessages || node(id).pauseMs < longestMs ? longestMs : Math.min(longestMs, SHORT_IDLE_MS);
    }

    void onUsed(NodeId id, long nowMs) {
        node(id).usedMs = nowMs;
    }

    /**
     * Decides whether a link is to be closed. If so, it counts as closed.
     *
     * @param activity a number that changes with all that is sent over the link
     * @param isBusy whether something waits for the link, or for an answer over it
     */
    boolean closesIdle(NodeId id, long activity, boolean isBusy, long idleMs, long nowMs) {
        Node node = node(id);
        if (isBusy || activity != node.activity) {
            node.activity = activity;
            node.usedMs = nowMs;
        }
        boolean isIdle = !isKept(id) && nowMs - node.usedMs >= idleMs;
        node.isLinked = !isIdle;
        node.closedMs = isIdle ? nowMs : node.closedMs;
        return isIdle;
    }
}
