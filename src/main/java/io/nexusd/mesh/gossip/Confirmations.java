package io.nexusd.mesh.gossip;

import io.nexusd.core.cluster.echo.Echo;
import io.nexusd.mesh.gossip.MembershipEvent.InterestAwaited;
import io.nexusd.mesh.gossip.MembershipEvent.InterestConfirmed;
import io.nexusd.model.NodeId;
import io.nexusd.proto.mesh.GossipFrame.Await;
import io.nexusd.proto.mesh.GossipFrame.Confirmed;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the confirmations for {@code await_interest} without a link to every member, by the {@link Echo} algorithm over rumours.
 * A node confirms when its router has applied the interest. Not thread-safe.
 */
final class Confirmations {
    /** The members in one rumour, which fits into a frame with the longest ids. */
    private static final int MAX_NAMED = 256;

    /** The origin repeats its question, so one that this node cannot answer is dropped after these intervals. */
    private static final long OPEN_INTERVALS = 10;

    /** The subscriptions of this node that wait. */
    interface Waits {
        /** The revision for which they wait; 0 while none does. */
        long awaitedRevision();

        /** The members that have not confirmed that revision. */
        List<NodeId> unconfirmed();
    }

    /** The latest question of an origin. */
    private record Question(long revision, long atMs) {}

    private final NodeId self;
    private final Members members;
    private final RumourQueue queue;
    private final OwnLag lag;
    /** Has one question for each member, and the confirming members by revision as its answers. */
    private final Echo<NodeId, NodeId, Map<Long, List<NodeId>>> echo =
            new Echo<>(Integer.MAX_VALUE, Echo::byValue, this::sendUp);
    /** The questions that this node has not answered, by origin. */
    private final Map<NodeId, Question> open = new LinkedHashMap<>();

    private long round;
    private long askedAtMs = Long.MIN_VALUE / 2;

    Confirmations(NodeId self, Members members, RumourQueue queue, OwnLag lag) {
        this.self = self;
        this.members = members;
        this.queue = queue;
        this.lag = lag;
    }

    /** Asks all members to confirm a revision of the interest of this node. */
    void ask(long revision) {
        askedAtMs = lag.awakeMs();
        queue.spread(Rumours.await(self, ++round, revision, true));
    }

    /** Asks the members that have not answered for an interval. */
    void askAgain(Waits waits, int intervalMs) {
        long revision = waits.awaitedRevision();
        if (revision == 0 || lag.awakeMs() - askedAtMs < intervalMs) {
            return;
        }
        List<NodeId> missing = waits.unconfirmed().stream()
                .filter(id -> members.get(id) != null)
                .toList();
        if (missing.size() > Echo.MAX_DIRECT) {
            ask(revision);
            return;
        }
        askedAtMs = lag.awakeMs();
        round++;
        for (NodeId id : missing) {
            queue.tell(id, Rumours.interestOffer(self, revision));
            queue.tell(id, Rumours.await(self, round, revision, false));
        }
    }

    void onAwait(NodeId from, Await await, List<MembershipEvent> events) {
        RemoteMember origin = members.get(new NodeId(await.getOrigin()));
        if (origin == null || echo.hear(origin.id(), await.getRound(), from).isEmpty()) {
            return;
        }
        open.put(origin.id(), new Question(await.getRevision(), lag.awakeMs()));
        if (await.getRelayed()) {
            queue.spread(Rumour.newBuilder().setAwait(await).build());
        }
        onStored(origin, events);
    }

    /** Has the router confirm the stored interest of a member that waits. An earlier revision may end the wait of an earlier subscription. */
    void onStored(RemoteMember origin, List<MembershipEvent> events) {
        if (open.containsKey(origin.id()) && origin.interestRevision() > 0) {
            events.add(new InterestAwaited(origin.id(), origin.interestRevision()));
        }
    }

    /** The router of this node routes by a revision of the interest of a member. */
    void onApplied(NodeId origin, long revision) {
        if (open.containsKey(origin)) {
            collect(origin, revision, List.of(self));
            if (revision >= open.get(origin).revision()) {
                open.remove(origin);
            }
        }
    }

    void onConfirmed(Confirmed confirmed, List<MembershipEvent> events) {
        if (new NodeId(confirmed.getOrigin()).equals(self)) {
            events.add(new InterestConfirmed(NodeId.all(confirmed.getMembersList()), confirmed.getRevision()));
        } else {
            collect(new NodeId(confirmed.getOrigin()), confirmed.getRevision(), NodeId.all(confirmed.getMembersList()));
        }
    }

    private void collect(NodeId origin, long revision, List<NodeId> confirming) {
        echo.find(origin).ifPresent(branch -> {
            branch.add(Map.of(revision, confirming));
            queue.hurry();
        });
    }

    /** Passes on the confirmations that have arrived since the last flush. */
    void flush() {
        echo.flush();
    }

    private void sendUp(NodeId origin, NodeId parent, Map<Long, List<NodeId>> byRevision) {
        byRevision.forEach((revision, ids) -> {
            for (int from = 0; from < ids.size(); from += MAX_NAMED) {
                List<NodeId> part = ids.subList(from, Math.min(ids.size(), from + MAX_NAMED));
                Confirmed.Builder confirmed = Confirmed.newBuilder()
                        .setOrigin(origin.value())
                        .setRevision(revision)
                        .addAllMembers(NodeId.values(part));
                queue.tell(parent, Rumour.newBuilder().setConfirmed(confirmed).build());
            }
        });
    }

    /** Asks the router again, which does not answer while it holds an interest back. */
    void tick(int intervalMs, List<MembershipEvent> events) {
        open.values().removeIf(question -> lag.awakeMs() - question.atMs() > OPEN_INTERVALS * intervalMs);
        open.forEach((id, question) -> {
            RemoteMember origin = members.get(id);
            if (origin != null && origin.interestRevision() >= question.revision()) {
                onStored(origin, events);
            }
        });
    }

    void onRemoved(NodeId id) {
        echo.forget(id);
        open.remove(id);
    }
}
