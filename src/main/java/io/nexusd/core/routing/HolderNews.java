package io.nexusd.core.routing;

import io.nexusd.bus.Membership;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.notes.Wire.AbsentHolders;
import io.nexusd.proto.notes.Wire.AbsentHolders.Holder;
import io.nexusd.proto.notes.Wire.Note;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells a node of the holders of stored sessions that it may never meet, so that its publishes wait for their sessions too. The list precedes each
 * greeting, and a node asks for the filters of the holders that are new to it. Does no I/O. Not thread-safe.
 */
final class HolderNews implements NoteExchange.Protocol {

    private static final int NOTE_CHARS = 256 * 1024;

    private final NotePeers peers;
    private final Takeovers takeovers;

    /** The holders whose filters are not complete, with the time at which they were first asked for. */
    private final Map<NodeId, Long> wanted = new HashMap<>();

    /** The members that have failed in this turn. */
    private final Set<String> failed = new HashSet<>();

    HolderNews(NotePeers peers, Takeovers takeovers) {
        this.peers = peers;
        this.takeovers = takeovers;
    }

    /** Whether filters are about to arrive. */
    boolean isLearning() {
        return wanted.entrySet().stream()
                .anyMatch(asked -> takeovers.isAwaited(asked.getKey())
                        && peers.clock().nowNs() - asked.getValue() < NotePeers.PATIENCE_NS);
    }

    @Override
    public void onReset(NodeId peer) {
        // A member may have ended without this node knowing it yet. In a sparse mesh, gossip names it to a newcomer.
        tell(
                peer,
                peers.waves().dependsOnRelays()
                        ? takeovers.ended()
                        : Stream.concat(takeovers.ended(), takeovers.running()));
    }

    /** A sidecar that was cut off for long may remember servers that have been replaced since, so servers learn only from each other. */
    private void tell(NodeId peer, Stream<Holder> holders) {
        AbsentHolders news = AbsentHolders.newBuilder()
                .addAllHolders(holders.filter(holder -> !holder.getNode().equals(peer.value()))
                        .toList())
                .addAllLostServers(takeovers.lostServers())
                .build();
        if (!news.equals(AbsentHolders.getDefaultInstance())
                && (!peers.placement().isSidecar(peers.self())
                        || peers.placement().isSidecar(peer))) {
            send(peer, news);
        }
    }

    private void send(NodeId peer, AbsentHolders news) {
        peers.send(peer, Note.newBuilder().setAbsentHolders(news));
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (!note.hasAbsentHolders()) {
            return;
        }
        AbsentHolders news = note.getAbsentHolders();
        news.getLostServersList().forEach(takeovers::onLostServer);
        List<String> lacking = news.getHoldersList().stream()
                .filter(this::adopt)
                .map(Holder::getNode)
                .toList();
        if (!lacking.isEmpty()) {
            send(from, AbsentHolders.newBuilder().addAllWanted(lacking).build());
        }
        NodeId.all(news.getWantedList()).stream().distinct().forEach(holder -> sendFilters(from, holder));
        if (!news.getFiltersOf().isEmpty()) {
            NodeId holder = new NodeId(news.getFiltersOf());
            takeovers.onToldFilters(holder, news.getFiltersList());
            if (news.getLast()) {
                wanted.remove(holder);
            }
        }
    }

    /** Returns whether the filters of the holder are lacking. */
    private boolean adopt(Holder told) {
        NodeId holder = new NodeId(told.getNode());
        if ((!told.getRunning() || isNewcomer()) && takeovers.adopt(told)) {
            wanted.put(holder, peers.clock().nowNs());
        }
        return wanted.containsKey(holder) && takeovers.isAwaited(holder);
    }

    private boolean isNewcomer() {
        return !peers.joining().hasJoined()
                || peers.clock().sinceNs(peers.joining().joinedAt()) < NotePeers.PATIENCE_NS;
    }

    private void sendFilters(NodeId peer, NodeId holder) {
        AbsentHolders.Builder part = AbsentHolders.newBuilder().setFiltersOf(holder.value());
        for (List<String> filters : Parts.of(takeovers.filtersOf(holder), String::length, NOTE_CHARS)) {
            send(peer, part.clearFilters().addAllFilters(filters).build());
        }
        send(peer, part.clearFilters().setLast(true).build());
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        if (down.reason() == RemovalReason.DEAD
                && !peers.waves().dependsOnRelays()
                && !peers.placement().isSidecar(peers.self())) {
            failed.add(down.id().value());
        }
    }

    @Override
    public boolean advance() {
        if (!failed.isEmpty()) {
            List<Holder> ended = takeovers
                    .ended()
                    .filter(holder -> failed.contains(holder.getNode()))
                    .toList();
            failed.clear();
            if (!ended.isEmpty()) {
                peers.members().forEach(member -> tell(member, ended.stream()));
            }
        }
        return false;
    }

    @Override
    public void tick() {
        wanted.keySet().removeIf(holder -> !takeovers.isAwaited(holder));
    }
}
