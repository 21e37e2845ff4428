package io.nexusd.mesh.gossip;

import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.LinkDown;
import io.nexusd.bus.Links.LinkUp;
import io.nexusd.bus.Links.PeerActive;
import io.nexusd.bus.Links.PeerConnected;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** Stands in for the dialer and the inbound links of a simulated member, by the rules of {@link Gossip}. */
final class SimulatedLinks {
    private static final int DIAL_TIMEOUT_MS = 5_000;
    private static final int IDLE_MS = 15_000;
    /** Three round trips, for TCP, TLS and HTTP/2, precede the hello. */
    private static final int HANDSHAKE_WRITES = 6;

    private static final int UNCHANGED_HEARTBEAT_INTERVALS = 4;

    private final class Link {
        final SimulatedMember callee;
        final SimulatedNetwork.Pipe forth;
        final SimulatedNetwork.Pipe back;
        final List<Runnable> waiting = new ArrayList<>(0);
        boolean isUp;
        boolean isEnded;
        long usedMs = nowMs();
        long readMs;

        Link(SimulatedMember callee) {
            this.callee = callee;
            forth = network.new Pipe(self, callee);
            back = network.new Pipe(callee, self);
        }

        SimulatedLinks caller() {
            return SimulatedLinks.this;
        }

        /** Writes to the caller. */
        void answer(Runnable onArrival) {
            back.write(() -> {
                if (!isEnded) {
                    readMs = nowMs();
                    onArrival.run();
                }
            });
        }
    }

    private final SimulatedMember self;
    private final SimulatedNetwork network;
    private final Map<NodeId, Link> outbound = new LinkedHashMap<>();
    private final Map<NodeId, Link> inbound = new LinkedHashMap<>();
    private Gossip.Neighbours neighbours = Gossip.Neighbours.ALL;
    private long reportedMs;
    private int heartbeats;

    SimulatedLinks(SimulatedMember self, SimulatedNetwork network) {
        this.self = self;
        this.network = network;
    }

    int connections() {
        return outbound.size() + inbound.size();
    }

    void setNeighbours(Gossip.Neighbours changed) {
        neighbours = changed;
        dialNeighbours();
    }

    private void dialNeighbours() {
        if (neighbours.sparse()) {
            if (outbound.keySet().containsAll(neighbours.ids())) {
                return;
            }
            neighbours.ids().stream()
                    .filter(id -> !outbound.containsKey(id))
                    .sorted()
                    .forEach(this::linkTo);
        } else {
            self.node.members().all().forEach(member -> linkTo(member.id()));
        }
    }

    private Link linkTo(NodeId id) {
        Link link = outbound.get(id);
        if (link == null) {
            self.node
                    .members()
                    .find(id)
                    .ifPresent(member -> dial(member.identity().mesh()));
        }
        return outbound.get(id);
    }

    void dial(Endpoint endpoint) {
        SimulatedMember callee = network.listeners.get(endpoint);
        if (callee == self || outbound.containsKey(callee.id())) {
            return;
        }
        Link link = new Link(callee);
        outbound.put(callee.id(), link);
        long handshakeMs = 0;
        for (int i = 0; i < HANDSHAKE_WRITES; i++) {
            handshakeMs += network.delayMs();
        }
        network.clock.after(handshakeMs, () -> link.forth.write(() -> callee.links.accept(link)));
        network.clock.after(
                DIAL_TIMEOUT_MS,
                () -> self.execute(() -> {
                    if (!link.isUp) {
                        end(link);
                    }
                }));
    }

    private void accept(Link link) {
        SimulatedLinks caller = link.caller();
        NodeIdentity peer = caller.self.identity;
        if (link.isEnded || self.isLeaving()) {
            return;
        }
        inbound.put(peer.id(), link);
        long topicHash = self.interest().topicHash();
        link.answer(() -> caller.onHello(link, topicHash));
        self.apply(self.node.onPeerConnected(new PeerConnected(peer, peer.mesh().host(), 0), nowMs(), nowMs()));
        sendBack(link, self.heartbeat());
        if (neighbours.contains(peer.id())) {
            linkTo(peer.id());
        }
    }

    private void onHello(Link link, long topicHash) {
        link.isUp = true;
        NodeIdentity peer = link.callee.identity;
        link.waiting.forEach(link.forth::write);
        link.waiting.clear();
        self.apply(self.node.onLinkUp(new LinkUp(peer, peer.mesh(), topicHash), nowMs(), nowMs()));
        sendForth(link, self.heartbeat());
    }

    /** Writes to a member, over a link that is opened if necessary. */
    void send(NodeId to, Consumer<SimulatedMember> onArrival) {
        Link link = linkTo(to);
        if (link != null) {
            link.usedMs = nowMs();
            if (link.isUp) {
                link.forth.write(() -> onArrival.accept(link.callee));
            } else {
                link.waiting.add(() -> onArrival.accept(link.callee));
            }
        }
    }

    /** Calls a linked member; the function that it returns runs at this one. */
    void call(NodeId to, Function<SimulatedMember, Runnable> request) {
        Link link = outbound.get(to);
        if (link != null && link.isUp) {
            link.forth.write(() -> link.answer(request.apply(link.callee)));
        }
    }

    void onLocalHeartbeat(HeartbeatReceived heartbeat, boolean isChanged) {
        boolean isDue = isChanged || ++heartbeats % UNCHANGED_HEARTBEAT_INTERVALS == 0;
        List<PeerActive> reads = new ArrayList<>();
        for (Link link : List.copyOf(outbound.values())) {
            NodeId id = link.callee.id();
            link.usedMs = neighbours.contains(id) ? nowMs() : link.usedMs;
            if (nowMs() - link.usedMs > IDLE_MS) {
                close(id, true);
            } else if (link.isUp) {
                sendForth(link, heartbeat);
                if (link.readMs >= reportedMs) {
                    reads.add(new PeerActive(id, nowMs() - link.readMs));
                }
            }
        }
        inbound.forEach((id, link) -> {
            if (isDue || !outbound.containsKey(id) || !outbound.get(id).isUp) {
                sendBack(link, heartbeat);
            }
        });
        reportedMs = nowMs();
        self.apply(self.node.onLinksRead(new Gossip.LinksRead(reads), nowMs(), nowMs()));
        dialNeighbours();
    }

    private void sendForth(Link link, HeartbeatReceived heartbeat) {
        network.sentBytes += self.heartbeatBytes();
        link.forth.write(() -> link.callee.onHeartbeat(heartbeat));
    }

    private void sendBack(Link link, HeartbeatReceived heartbeat) {
        network.sentBytes += self.heartbeatBytes();
        link.answer(() -> link.caller().self.onHeartbeat(heartbeat));
    }

    /** Closes the outbound link to a node. */
    void close(NodeId id, boolean idle) {
        Link link = outbound.get(id);
        if (link != null) {
            end(link);
            self.apply(self.node.onLinkDown(new LinkDown(id, idle), nowMs()));
        }
    }

    private void end(Link link) {
        if (!link.isEnded) {
            link.isEnded = true;
            outbound.remove(link.callee.id(), link);
            link.forth.write(() -> link.callee.links.inbound.remove(self.id(), link));
            link.forth.close();
            link.back.close();
        }
    }

    /** Ends both links of a former member. */
    void onRemoved(NodeId id) {
        close(id, false);
        Link link = inbound.remove(id);
        if (link != null) {
            link.answer(() -> link.caller().close(self.id(), false));
        }
    }

    private long nowMs() {
        return network.clock.nowMs();
    }
}
