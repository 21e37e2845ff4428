package io.nexusd.mesh.gossip;

import io.nexusd.mesh.gossip.MembershipEvent.InterestAwaited;
import io.nexusd.mesh.gossip.MembershipEvent.InterestConfirmed;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rumour;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the confirmations for {@code await_interest} without a link to every member. The question is flooded. Each node confirms when
 * its router has applied the interest, to the neighbour from which it first heard the question, and passes on the confirmations of others.
 * They name their members, so the count is exact whatever is lost or repeated. Not thread-safe.
 */
final class Confirmations {
    /** If no more members than these are missing after an interval, they are asked directly; otherwise the flood is repeated. */
    private static final int MAX_ASKED_DIRECTLY = 16;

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

    /** The latest question of an origin, and the node from which it came. */
    private record Question(long round, long revision, NodeId parent, long atMs) {}

    private record Subject(NodeId origin, long revision) {}

    private final NodeId self;
    private final Members members;
    private final RumourQueue queue;
    private final OwnLag lag;
    private final Map<NodeId, Question> byOrigin = new HashMap<>();
    /** The origins whose question this node has not answered. */
    private final Set<NodeId> open = new LinkedHashSet<>();

    private final Map<Subject, Set<NodeId>> collected = new LinkedHashMap<>();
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
        queue.spread(new Rumour.Await(self, ++round, revision, true));
    }

    /** Asks the members that have not answered for an interval. */
    void askAgain(Waits waits, int intervalMs) {
        long revision = waits.awaitedRevision();
        if (revision == 0 || lag.awakeMs() - askedAtMs < intervalMs) {
            return;
        }
        List<NodeId> missing = waits.unconfirmed().stream()
                .filter(id -> members.gossiper(id) != null)
                .toList();
        if (missing.size() > MAX_ASKED_DIRECTLY) {
            ask(revision);
            return;
        }
        askedAtMs = lag.awakeMs();
        round++;
        for (NodeId id : missing) {
            queue.tell(id, new Rumour.InterestOffer(self, revision));
            queue.tell(id, new Rumour.Await(self, round, revision, false));
        }
    }

    void onAwait(NodeId from, Rumour.Await await, List<MembershipEvent> events) {
        RemoteMember origin = members.gossiper(await.origin());
        Question before = byOrigin.get(await.origin());
        if (origin == null || (before != null && before.round() >= await.round())) {
            return;
        }
        // The parent has heard this round earlier, or hears a later one, so confirmations cannot go in a circle.
        byOrigin.put(origin.id(), new Question(await.round(), await.revision(), from, lag.awakeMs()));
        open.add(origin.id());
        if (await.relayed()) {
            queue.spread(await);
        }
        onStored(origin, events);
    }

    /** Has the router confirm the stored interest of a member that waits. An earlier revision may end the wait of an earlier subscription. */
    void onStored(RemoteMember origin, List<MembershipEvent> events) {
        if (open.contains(origin.id()) && origin.interestRevision() > 0) {
            events.add(new InterestAwaited(origin.id(), origin.interestRevision()));
        }
    }

    /** The router of this node routes by a revision of the interest of a member. */
    void onApplied(NodeId origin, long revision) {
        if (open.contains(origin)) {
            collect(new Subject(origin, revision), List.of(self));
            if (revision >= byOrigin.get(origin).revision()) {
                open.remove(origin);
            }
        }
    }

    void onConfirmed(Rumour.Confirmed confirmed, List<MembershipEvent> events) {
        if (confirmed.origin().equals(self)) {
            events.add(new InterestConfirmed(confirmed.members(), confirmed.revision()));
        } else if (byOrigin.containsKey(confirmed.origin())) {
            collect(new Subject(confirmed.origin(), confirmed.revision()), confirmed.members());
        }
    }

    private void collect(Subject subject, List<NodeId> confirming) {
        collected.computeIfAbsent(subject, key -> new LinkedHashSet<>()).addAll(confirming);
        queue.hurry();
    }

    /** Passes on the confirmations that have arrived since the last flush. */
    void flush() {
        collected.forEach((subject, confirming) -> {
            Question question = byOrigin.get(subject.origin());
            List<NodeId> ids = new ArrayList<>(confirming);
            for (int from = 0; question != null && from < ids.size(); from += MAX_NAMED) {
                List<NodeId> part = ids.subList(from, Math.min(ids.size(), from + MAX_NAMED));
                queue.tell(question.parent(), new Rumour.Confirmed(subject.origin(), subject.revision(), part));
            }
        });
        collected.clear();
    }

    /** Asks the router again, which does not answer while it holds an interest back. */
    void tick(int intervalMs, List<MembershipEvent> events) {
        open.removeIf(id -> lag.awakeMs() - byOrigin.get(id).atMs() > OPEN_INTERVALS * intervalMs);
        for (NodeId id : open) {
            RemoteMember origin = members.gossiper(id);
            if (origin != null && origin.interestRevision() >= byOrigin.get(id).revision()) {
                onStored(origin, events);
            }
        }
    }

    void onRemoved(NodeId id) {
        byOrigin.remove(id);
        open.remove(id);
    }
}
