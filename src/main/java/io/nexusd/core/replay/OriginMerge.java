package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.ReplayNote.Fact;
import io.nexusd.model.note.ReplayNote.Occasion;
import io.nexusd.model.note.ReplayNote.Status;
import io.nexusd.model.note.ReplayNote.Whereabouts;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Takes what members say about origins into the directory, and passes on what is new. Does no I/O. Not thread-safe. */
final class OriginMerge {
    /** Well within the memory of origins, so that one which some nodes have forgotten does not circulate. */
    private static final long MAX_RELAYED_AGE_MS = 300_000;

    private final NotePeers peers;
    private final MeshClock clock;
    private final Origins origins;
    private final OriginNews news;
    private final Consumer<Interrupted> interruptions;

    OriginMerge(NotePeers peers, Origins origins, Consumer<Interrupted> interruptions) {
        this.peers = peers;
        this.clock = peers.clock();
        this.origins = origins;
        this.news = origins.news();
        this.interruptions = interruptions;
    }

    void onStatus(NodeId from, Status status) {
        clock.observe(status.clock());
        origins.onForgotten(status.forgottenThrough());
        if (status.occasion() == Occasion.GREETING) {
            peers.onGreeted(from);
        }
        for (Fact fact : status.facts()) {
            if (origins.isFull() && origins.get(fact.origin()) == null) {
                origins.onForgotten(clock.next());
            } else if (!fact.origin().equals(origins.own().id)) {
                merge(from, fact, status);
            }
        }
    }

    private void merge(NodeId from, Fact fact, Status status) {
        boolean isGreeting = status.occasion() == Occasion.GREETING || status.occasion() == Occasion.INTRODUCTION;
        boolean isRelayed = news.spread.isRelayed(status);
        boolean isNew = origins.get(fact.origin()) == null;
        boolean isOfSender = fact.origin().equals(from.value());
        Origin origin = origins.obtain(fact.origin());
        boolean isInterrupted = isGreeting && isOfSender;
        if (fact.isLate() && !origin.isLate && origin.received == 0) {
            // Its messages may be older than the floors of the subscriptions.
            origin.absentSince = 0;
            origin.absentNs = clock.nowNs();
        }
        origin.isLate = isOfSender ? fact.isLate() : origin.isLate || fact.isLate();
        List<String> added = fact.topics().stream()
                .map(topic -> origin.topics.add(topic, 1))
                .filter(Objects::nonNull)
                .toList();
        isInterrupted |= !added.isEmpty() && origin.isGivenUp;
        boolean isNews = !added.isEmpty() || (isNew && fact.lostAt() > 0);
        long endedNs = clock.nowNs() - fact.endedAgoMs() * 1_000_000;
        if (fact.whereabouts() == Whereabouts.HELD) {
            isInterrupted |= origins.hold(origin, from);
        } else if (isNew) {
            origin.isOlder = fact.isOlder();
            origin.isSilent = fact.isSilent();
            origin.isGivenUp = fact.whereabouts() == Whereabouts.LOST;
            origin.lostAt = fact.lostAt() > 0 ? fact.lostAt() : clock.next();
            origin.endedNs = endedNs;
            isInterrupted = origin.isGivenUp;
        }
        for (NodeId heir : fact.heirs()) {
            if (origin.addHeir(heir)) {
                isNews = true;
                isInterrupted |= peers.isMember(heir) && origins.hold(origin, heir);
            }
        }
        if (isRelayed && !isNew) {
            isNews |= mergeEnd(origin, fact);
        }
        if (isGreeting && fact.whereabouts() == Whereabouts.REACHABLE && fact.sealedAt() == 0 && !fact.isOlder()) {
            peers.joining().onAnnounced(status, new NodeId(origin.id));
        }
        if (fact.whereabouts() == Whereabouts.REACHABLE && origin.holders.isEmpty() && !origin.isVouchedFor) {
            // A publisher may have moved from there to the sender, whose messages must not overtake the earlier ones.
            origin.isVouchedFor = true;
            origin.changedNs = clock.nowNs();
            origin.lostAt = clock.next();
            origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
            isInterrupted = true;
        }
        if (fact.sealedAt() > 0 && (isOfSender || isRelayed)) {
            peers.onDraining(new NodeId(origin.id));
        }
        if (fact.sealedAt() > origin.sealedAt) {
            origin.sealedAt = fact.sealedAt();
            origin.endedNs = endedNs;
            isInterrupted = true;
            isNews = true;
            if (fact.whereabouts() != Whereabouts.LOST
                    && fact.endedAgoMs() * 1_000_000 < NotePeers.PATIENCE_NS
                    && !origin.topics.isEmpty()) {
                origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
                news.announceAhead(origin);
                isNews = false;
            } else if (isOfSender && !isRelayed) {
                // A node that is cut off from it would take its silence for a loss.
                news.announce(List.of(origin));
            }
        }
        if (isNews && fact.endedAgoMs() < MAX_RELAYED_AGE_MS) {
            news.spread.relay(origin, new LinkedHashSet<>(added), status);
        }
        // The sender's own note precedes its messages, even if the topics are known by another way.
        List<String> newTopics = isOfSender ? fact.topics() : added;
        if (!newTopics.isEmpty() && origin.unconfirmedUntilNs - clock.nowNs() > 0) {
            interruptions.accept(Interrupted.ofUnconfirmed(origin.id, newTopics, origin.unconfirmedSince));
        }
        if (isInterrupted) {
            origins.interrupt(origin);
        } else if (!newTopics.isEmpty() && (origin.isRemoved || origin.outdatedUntilNs - clock.nowNs() > 0)) {
            interruptions.accept(new Interrupted(origin.id, newTopics, origin.received, origin.absentSince));
        } else if (!newTopics.isEmpty() && origins.isPassedOver(origin)) {
            interruptions.accept(new Interrupted(origin.id, newTopics, origin.received, origin.absentSince, true, 0));
        }
    }

    /** Takes from the neighbours of an origin what only its link could tell. Returns whether that is news. */
    private boolean mergeEnd(Origin origin, Fact fact) {
        boolean isNews = (fact.isSilent() && !origin.isSilent) || (fact.isRefused() && !origin.isRefused);
        if (!isNews || origin.sealedAt > 0 || peers.isReachable(new NodeId(origin.id))) {
            return false;
        }
        origin.isSilent |= fact.isSilent();
        origin.isRefused |= fact.isRefused();
        if (origin.holders.isEmpty() && (origin.isRefused || origin.isGivenUp)) {
            origins.giveUp(origin);
        }
        return true;
    }
}
