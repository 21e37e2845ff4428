package io.nexusd.core.replay;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.proto.notes.Wire.Fact;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Finds the origins whose messages a floor may have passed before any subscription could get them: after a long partition, or because
 * their clock was behind. It sets {@link Origin#unheardUntil}, and tells the members. Does no I/O. Not thread-safe.
 */
final class UnheardOrigins {
    private final NotePeers peers;
    private final MeshClock clock;
    private final Origin own;
    private final OriginNews news;
    private final Supplier<ReplayLimits> limits;
    private final long startedNs;
    private final List<Origin> unannounced = new ArrayList<>();

    private long checkedOffsetNs;

    /** Whether the floors of this node have passed its start. They stand still while it looks for its mesh, however long its start takes. */
    private boolean hasRaisedFloors;

    UnheardOrigins(NotePeers peers, Origins origins, Supplier<ReplayLimits> limits) {
        this.peers = peers;
        this.limits = limits;
        clock = peers.clock();
        own = origins.own();
        news = origins.news();
        startedNs = clock.nowNs();
    }

    /** Takes a fact before its topics, with the clock of its sender. Returns whether the origin is now unheard for longer. */
    boolean merge(Origin origin, Fact fact, long statedAt) {
        long known = origin.unheardUntil;
        origin.unheardUntil = Math.max(known, fact.getUnheardUntil());
        boolean isFirst = origin.topics.isEmpty()
                && fact.getFirstAt() > 0
                && fact.getEndedAgoMs() < OriginMerge.MAX_RELAYED_AGE_MS;
        // One announcement serves all members that meet it at about the same time.
        if (isFirst
                && isOverdue(statedAt - fact.getFirstAt())
                && clock.sinceNs(origin.unheardUntil) > LogReads.JOINING_NS) {
            origin.unheardUntil = clock.next();
            unannounced.add(origin);
        }
        origin.firstAt = Math.max(origin.firstAt, fact.getFirstAt());
        origin.skippedNs = Math.max(origin.skippedNs, fact.getSkippedNs());
        return origin.unheardUntil > known;
    }

    /** Takes what a member states about this node. */
    void mergeOwn(Fact fact) {
        own.unheardUntil = Math.max(own.unheardUntil, fact.getUnheardUntil());
    }

    /** To be called about once a second. */
    void tick() {
        hasRaisedFloors |= clock.nowNs() - startedNs > limits.get().floorLagNs()
                && !peers.joining().isMissingItsMesh()
                && peers.joining().isSettled(false);
        if (own.firstAt > 0
                && peers.joining().isMissingItsMesh()
                && clock.sinceNs(own.firstAt) > limits.get().floorLagNs()) {
            // The nodes that it finds may be too new to tell.
            own.unheardUntil = clock.next();
        }
    }

    /** Announces what the last inputs have shown. */
    void advance() {
        if (own.firstAt > 0 && clock.offsetNs() != checkedOffsetNs) {
            checkedOffsetNs = clock.offsetNs();
            onJump();
        }
        if (!unannounced.isEmpty()) {
            news.announce(unannounced);
            unannounced.clear();
        }
    }

    /** This node may have numbered messages with a clock that was behind that of the mesh which it is joining. */
    private void onJump() {
        long moreNs = clock.skippedSince(own.firstAt - own.skippedNs) - own.skippedNs;
        if (moreNs > MeshClock.SKEW_NS && !hasJoinedLongAgo()) {
            own.firstAt += moreNs;
            own.skippedNs += moreNs;
            own.unheardUntil = clock.next();
            unannounced.add(own);
        }
    }

    /** Whether floors have passed a message of this age, of which this node should have heard before. */
    private boolean isOverdue(long ageNs) {
        return ageNs > limits.get().floorLagNs() && (hasRaisedFloors || hasJoinedLongAgo());
    }

    private boolean hasJoinedLongAgo() {
        return peers.joining().hasJoined() && clock.sinceNs(peers.joining().joinedAt()) > LogReads.JOINING_NS;
    }
}
