package io.nexusd.core.routing;

import io.nexusd.bus.Membership;
import io.nexusd.bus.Routing.Incoming;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.roaming.RoamingService;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Committed;
import io.nexusd.proto.notes.Wire.Note;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells other nodes when the stored sessions of this node have committed their messages; the other side of {@link RemoteCommits}. A receipt of
 * the link would do that too, but would keep the messages of all other topics waiting for the disk. Not thread-safe.
 */
final class CommitReports implements NoteExchange.Protocol {
    /** A search for sessions that are behind visits all of them. Publishers ask for their own topics meanwhile. */
    private static final long SEARCH_PAUSE_NS = 100_000_000L;

    /** The numbers of the messages of one node. A question may overtake its message. */
    private static final class Origin {
        private long delivered;
        private long firstAsked = Long.MAX_VALUE;
        private long lastAsked;
        private boolean isCommitting;

        /** Whether sessions may have to read some of its messages from its log, so that a commit does not cover them. */
        private boolean isInterrupted = true;

        private long nextSearchNs;

        Origin(long nowNs) {
            nextSearchNs = nowNs;
        }
    }

    private final NotePeers peers;
    private final RoamingService sessions;
    private final Map<String, Origin> origins = new HashMap<>();

    CommitReports(NotePeers peers, RoamingService sessions) {
        this.peers = peers;
        this.sessions = sessions;
    }

    /** Messages of one peer were passed to the sessions. Those for groups alone may be older, or from other origins. */
    void onDelivered(List<Incoming> messages) {
        for (Incoming incoming : messages.reversed()) {
            if (incoming.direct()) {
                onDelivered(incoming.envelope());
                return;
            }
        }
    }

    private void onDelivered(Envelope last) {
        NodeId peer = new NodeId(last.source());
        if (origins.containsKey(last.source()) || peers.isMember(peer)) {
            Origin origin = originOf(peer);
            origin.delivered = Math.max(origin.delivered, last.number());
            report(peer, origin);
        }
    }

    private Origin originOf(NodeId peer) {
        return origins.computeIfAbsent(
                peer.value(), first -> new Origin(peers.clock().nowNs()));
    }

    /** Messages of an origin may be missing. To be called before its later messages are delivered. */
    void onInterrupted(String id) {
        Optional.ofNullable(origins.get(id)).ifPresent(origin -> origin.isInterrupted = true);
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (note.hasAwaitCommit() && peers.isMember(from)) {
            Origin origin = originOf(from);
            origin.firstAsked = Math.min(origin.firstAsked, note.getAwaitCommit());
            origin.lastAsked = Math.max(origin.lastAsked, note.getAwaitCommit());
            report(from, origin);
        } else if (note.hasAwaitSessions() && peers.isMember(from)) {
            sessions.continued(from, note.getAwaitSessions())
                    .onSuccess(answer -> peers.send(from, Note.newBuilder().setSessionsContinued(answer)));
        }
    }

    private void report(NodeId peer, Origin origin) {
        if (origin.isCommitting || origin.delivered < origin.firstAsked) {
            return;
        }
        long number = origin.delivered;
        origin.firstAsked = origin.lastAsked > number ? number + 1 : Long.MAX_VALUE;
        origin.isCommitting = true;
        // The search comes first, so that the commit includes what the sessions have read.
        mayBeBehind(peer, origin).onSuccess(isBehind -> commit(peer, origin, number, isBehind));
    }

    private Future<Boolean> mayBeBehind(NodeId peer, Origin origin) {
        if (!origin.isInterrupted || peers.clock().nowNs() - origin.nextSearchNs < 0) {
            return Future.succeededFuture(origin.isInterrupted);
        }
        origin.nextSearchNs = peers.clock().nowNs() + SEARCH_PAUSE_NS;
        origin.isInterrupted = false;
        return sessions.isAnyBehind(peer).otherwise(true).andThen(found -> origin.isInterrupted |= found.result());
    }

    private void commit(NodeId peer, Origin origin, long number, boolean isBehind) {
        sessions.committed().onComplete(result -> {
            String problem = result.failed() ? String.valueOf(result.cause().getMessage()) : "";
            peers.send(
                    peer,
                    Note.newBuilder()
                            .setCommitted(Committed.newBuilder()
                                    .setNumber(number)
                                    .setProblem(problem)
                                    .setSessionsLeft(isBehind || sessions.mayLackDeliveries())));
            origin.isCommitting = false;
            report(peer, origin);
        });
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        origins.remove(down.id().value());
    }
}
