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
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells other nodes when the stored sessions of this node have committed their messages; the other side of {@link RemoteCommits}. A receipt of
 * the link would do that too, but would keep the messages of all other topics waiting for the disk. Not thread-safe.
 */
final class CommitReports implements NoteExchange.Protocol {
    /** The numbers of the messages of one node. A question may overtake its message. */
    private static final class Origin {
        private long delivered;
        private long firstAsked = Long.MAX_VALUE;
        private long lastAsked;
        private boolean isCommitting;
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
            Origin origin = origins.computeIfAbsent(last.source(), first -> new Origin());
            origin.delivered = Math.max(origin.delivered, last.number());
            report(peer, origin);
        }
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (note.hasAwaitCommit() && peers.isMember(from)) {
            Origin origin = origins.computeIfAbsent(from.value(), first -> new Origin());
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
        sessions.committed().onComplete(result -> {
            String problem = result.failed() ? String.valueOf(result.cause().getMessage()) : "";
            peers.send(
                    peer,
                    Note.newBuilder()
                            .setCommitted(Committed.newBuilder()
                                    .setNumber(number)
                                    .setProblem(problem)
                                    .setSessionsLeft(sessions.mayLackDeliveries())));
            origin.isCommitting = false;
            report(peer, origin);
        });
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        origins.remove(down.id().value());
    }
}
