package io.nexusd.core.replay;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Fetch;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;

/**
 * Whether another node has the topics that this one has announced. A publish is confirmed only then, so that a kill of this node causes a gap for
 * its subscribers. Notes arrive in order, so the answer to a fetch confirms the announcements before it, also from nodes of earlier releases.
 * Does no I/O. Not thread-safe.
 */
final class TopicWitnesses {
    /** By then the members suspect a node that they cannot hear, and would report its end to all subscriptions. */
    private static final long MAX_WAIT_NS = 2_500_000_000L;

    private static final int MAX_ASKED = 4;

    private final NotePeers peers;
    private List<NodeId> asked = List.of();
    private long announced;
    private long witnessed;
    private long waitingSinceNs;

    TopicWitnesses(NotePeers peers) {
        this.peers = peers;
    }

    /** To be called after the announcement of a topic. */
    void onAnnounced() {
        if (witnessed == announced) {
            waitingSinceNs = peers.clock().nowNs();
        }
        announced++;
        List<NodeId> reachable = peers.neighbours().stream()
                .filter(peers::isReachable)
                // The others would not believe a restricted witness.
                .filter(id -> !peers.isRestricted(id))
                .toList();
        // Sidecars end together, so they are asked only if no server can be.
        boolean hasServer = !reachable.stream().allMatch(peers.placement()::isSidecar);
        asked = reachable.stream()
                .filter(member -> !(hasServer && peers.placement().isSidecar(member)))
                .limit(MAX_ASKED)
                .toList();
        witnessed = asked.isEmpty() ? announced : witnessed;
        asked.forEach(this::ask);
    }

    /** To be called after a member was greeted again, because notes were lost. */
    void onReset(NodeId member) {
        if (witnessed < announced && asked.contains(member)) {
            ask(member);
        }
    }

    private void ask(NodeId member) {
        peers.send(member, question(peers.self(), -announced));
    }

    /** A member has no log of the asking node, so it answers at once with an empty page. The fetches of subscriptions have positive ids. */
    static Note.Builder question(NodeId self, long id) {
        return Note.newBuilder()
                .setFetch(Fetch.newBuilder().setId(id).setOrigin(self.value()).addFilters("#"));
    }

    void onPage(long id) {
        if (-id > witnessed && -id <= announced) {
            witnessed = -id;
            waitingSinceNs = peers.clock().nowNs();
        }
    }

    long announced() {
        return announced;
    }

    /** Whether the wait for this many announcements is over. */
    boolean isSettled(long announcements) {
        if (witnessed < announcements
                && (peers.clock().nowNs() - waitingSinceNs > MAX_WAIT_NS
                        || asked.stream().allMatch(member -> !peers.isMember(member) || peers.isRefused(member)))) {
            witnessed = announced;
        }
        return witnessed >= announcements;
    }
}
