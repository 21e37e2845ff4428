package io.nexusd.mesh.gossip;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.AwaitInterest;
import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * The subscriptions of this node that wait until every member routes messages to them. During such a wait, the heartbeats of this node
 * request confirmations from the members, and in a sparse mesh its rumours. Runs on gossip's event loop.
 */
final class InterestWaits implements Confirmations.Waits {
    /** Further subscriptions get an answer without waiting. */
    private static final int MAX_WAITS = 16_384;

    /** The most by which a subscription precedes its wait. */
    private static final long BEGIN_NS = 1_000_000_000L;

    /** One subscription, with the first revision of the interest that contains it. */
    private static final class Wait {
        final long revision;
        /** The members that may publish nothing for it. They count as informed. */
        final Set<NodeId> barred;

        final Promise<InformedMembers> reply = Promise.promise();
        long timer;

        Wait(long revision, Set<NodeId> barred) {
            this.barred = barred;
            this.revision = revision;
        }
    }

    private final Vertx vertx;
    private final Bus bus;
    private final Runnable publishHeartbeat;
    private final LongConsumer askByRumour;
    private final AppliedRevisions applied = new AppliedRevisions();
    private final Set<NodeId> restricted = new HashSet<>();
    /** In the order of their revisions, because the revision of the interest only grows. */
    private final Deque<Wait> waits = new ArrayDeque<>();
    /** The revision in the heartbeats of this node. */
    private long announced;

    InterestWaits(Vertx vertx, Bus bus, Runnable publishHeartbeat, LongConsumer askByRumour) {
        this.vertx = vertx;
        this.bus = bus;
        this.publishHeartbeat = publishHeartbeat;
        this.askByRumour = askByRumour;
    }

    /** Completes when every member knows the subscriptions that the router has now, or the time has expired. */
    Future<InformedMembers> await(AwaitInterest request) {
        Future<Set<NodeId>> barred = restricted.isEmpty()
                ? Future.succeededFuture(Set.of())
                : bus.request(Interests.BARRED, request).map(Interests.Barred::members);
        return barred.compose(members -> bus.request(Interests.INTEREST_REVISION)
                .compose(interest -> await(new Wait(interest.revision(), members), request.withinMs())));
    }

    private Future<InformedMembers> await(Wait wait, int withinMs) {
        long revision = wait.revision;
        if (applied.isConfirmed(revision, wait.barred) || waits.size() >= MAX_WAITS) {
            return Future.succeededFuture(applied.informed(revision, wait.barred));
        }
        // While others wait, the members are sending confirmations already.
        boolean isFirst = waits.isEmpty();
        waits.add(wait);
        long sinceNs = System.nanoTime() - BEGIN_NS;
        wait.timer = vertx.setTimer(withinMs, timer -> {
            waits.remove(wait);
            bus.publish(
                    Membership.INTEREST_UNCONFIRMED,
                    new Membership.Unconfirmed(applied.missing(revision), System.nanoTime() - sinceNs));
            answer(wait);
        });
        // A revision that is not announced yet will be announced with a separate heartbeat.
        if (isFirst && announced >= revision) {
            publishHeartbeat.run();
            askByRumour.accept(announced);
        }
        return wait.reply.future();
    }

    /** The revision for which the heartbeats of this node request confirmations; 0 while no subscription waits. */
    @Override
    public long awaitedRevision() {
        return waits.isEmpty() ? 0 : announced;
    }

    @Override
    public List<NodeId> unconfirmed() {
        return applied.missing(announced);
    }

    /** The heartbeats of this node now announce a new interest. */
    void onAnnounced(long revision) {
        announced = revision;
        if (!waits.isEmpty()) {
            askByRumour.accept(revision);
        }
    }

    void onJoined(NodeIdentity member) {
        if (member.isRestricted()) {
            restricted.add(member.id());
        }
        applied.joined(member.id());
        askAgain();
    }

    void onRemoved(NodeId id) {
        restricted.remove(id);
        applied.removed(id);
        answerInformed();
    }

    /** A member has opened a new link. It may have removed this node, and its interest, in the meantime. */
    void onConnected(NodeId id) {
        applied.forget(id);
        askAgain();
    }

    void onConfirmed(List<NodeId> members, long revision) {
        if (!waits.isEmpty()) {
            members.forEach(id -> applied.confirmed(id, revision));
            answerInformed();
        }
    }

    private void askAgain() {
        if (!waits.isEmpty()) {
            publishHeartbeat.run();
        }
    }

    private void answerInformed() {
        if (waits.isEmpty()) {
            return;
        }
        long confirmed = applied.confirmedByAll();
        while (!waits.isEmpty() && waits.peek().revision <= confirmed) {
            Wait wait = waits.poll();
            vertx.cancelTimer(wait.timer);
            answer(wait);
        }
        if (!restricted.isEmpty()) {
            for (Wait wait : List.copyOf(waits)) {
                if (!wait.barred.isEmpty() && applied.isConfirmed(wait.revision, wait.barred)) {
                    waits.remove(wait);
                    vertx.cancelTimer(wait.timer);
                    answer(wait);
                }
            }
        }
    }

    private void answer(Wait wait) {
        wait.reply.complete(applied.informed(wait.revision, wait.barred));
        if (waits.isEmpty()) {
            applied.forgetAll();
        }
    }
}
