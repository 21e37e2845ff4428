package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Fact;
import io.nexusd.proto.notes.Wire.Fact.Whereabouts;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Status;
import io.nexusd.proto.notes.Wire.Status.Occasion;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Takes what members say about origins into the directory, and passes on what is new. Does no I/O. Not thread-safe. */
final class OriginMerge {
    /** Well within the memory of origins, so that one which some nodes have forgotten does not circulate. */
    static final long MAX_RELAYED_AGE_MS = 300_000;

    private final NotePeers peers;
    private final MeshClock clock;
    private final Origins origins;
    private final OriginNews news;
    private final UnheardOrigins unheard;
    private final Consumer<Interrupted> interruptions;

    OriginMerge(NotePeers peers, Origins origins, UnheardOrigins unheard, Consumer<Interrupted> interruptions) {
        this.peers = peers;
        this.clock = peers.clock();
        this.origins = origins;
        this.news = origins.news();
        this.unheard = unheard;
        this.interruptions = interruptions;
    }

    void onStatus(NodeId from, Note note) {
        Status status = note.getStatus();
        clock.observe(status.getClock());
        origins.onForgotten(status.getForgottenThrough());
        if (status.getOccasion() == Occasion.GREETING) {
            peers.onGreeted(from);
        }
        for (Fact fact : status.getFactsList()) {
            if (origins.isFull() && origins.get(fact.getOrigin()) == null) {
                origins.onForgotten(clock.next());
            } else if (fact.getOrigin().equals(origins.own().id)) {
                unheard.mergeOwn(fact);
            } else if (!origins.hasDrainedLongAgo(fact.getOrigin())) {
                merge(from, fact, note);
            }
        }
        if (status.getOccasion() == Occasion.GREETING) {
            origins.absences().onGreeting(status.getFactsList(), origins::get);
        }
    }

    private void merge(NodeId from, Fact fact, Note note) {
        Status status = note.getStatus();
        boolean isGreeting = status.getOccasion() == Occasion.GREETING || status.getOccasion() == Occasion.INTRODUCTION;
        boolean isRelayed = news.spread.isRelayed(note);
        boolean isNew = origins.get(fact.getOrigin()) == null;
        boolean isOfSender = fact.getOrigin().equals(from.value());
        Origin origin = origins.obtain(fact.getOrigin().intern());
        boolean isInterrupted = isGreeting && isOfSender;
        if (fact.getLate() && !origin.isLate && origin.received == 0) {
            // Its messages may be older than the floors of the subscriptions.
            origin.absentSince = 0;
            origin.absentNs = clock.nowNs();
        }
        origin.isLate = isOfSender ? fact.getLate() : origin.isLate || fact.getLate();
        boolean isUnheard = unheard.merge(origin, fact, status.getClock());
        isInterrupted |= isUnheard && origin.absentSince == 0;
        List<String> added = fact.getTopicsList().stream()
                .map(topic -> origin.topics.add(topic, 1))
                .filter(Objects::nonNull)
                .toList();
        isInterrupted |= !added.isEmpty() && origin.isGivenUp;
        boolean isNews = isUnheard || (isNew && fact.getLostAt() > 0);
        long endedNs = clock.nowNs() - fact.getEndedAgoMs() * 1_000_000;
        // A note of a killed process can arrive after its successor. Its log would then be awaited, and reported as
        // lost, a second time.
        boolean isFromTheDead = isOfSender && !isGreeting && origin.isReplaced && !peers.isMember(from);
        if (fact.getWhereabouts() == Whereabouts.HELD && !isFromTheDead) {
            isInterrupted |= origins.hold(origin, from);
            origin.isSilent &= !isGreeting;
        } else if (isNew) {
            // This node may have heard it to its end long ago, while the sender was frozen.
            origin.isSilent = fact.getSilent() && !origin.isRefused;
            origin.isGivenUp = fact.getWhereabouts() == Whereabouts.LOST;
            origin.lostAt = fact.getLostAt() > 0 ? fact.getLostAt() : clock.next();
            origin.endedNs = endedNs;
            isInterrupted = origin.isGivenUp;
        }
        for (NodeId heir : NodeId.all(fact.getHeirsList())) {
            if (origin.addHeir(heir)) {
                isNews = true;
                isInterrupted |= peers.isMember(heir) && origins.hold(origin, heir);
            }
        }
        if (isRelayed && !isNew) {
            isNews |= mergeEnd(origin, fact, clock.nowNs() - clock.sinceNs(status.getClock()));
        } else if (fact.getRefused() && !fact.getSilent()) {
            // The sender has heard it to its end, and so knows all its topics.
            origin.isSilent = false;
        }
        if (isNew && isGreeting && mayBeCutOff(fact)) {
            peers.joining().onCutOff();
        }
        if (isGreeting && fact.getWhereabouts() == Whereabouts.REACHABLE && fact.getSealedAt() == 0) {
            peers.joining().onAnnounced(note, new NodeId(origin.id));
        }
        if (fact.getWhereabouts() == Whereabouts.REACHABLE
                && origin.holders.isEmpty()
                && !origin.isVouchedFor
                && (!origin.isReplaced || fact.getSealedAt() > 0)) {
            // A publisher may have moved from there to the sender, whose messages must not overtake the earlier ones.
            origin.isVouchedFor = true;
            if (fact.getSealedAt() == 0 && !origin.isRemoved) {
                peers.joining().onNamed(new NodeId(origin.id));
            }
            origin.changedNs = clock.nowNs();
            origin.lostAt = clock.next();
            origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
            isInterrupted = true;
        }
        if (fact.getSealedAt() > 0 && (isOfSender || isRelayed)) {
            peers.onDraining(new NodeId(origin.id));
        }
        boolean isAnnounced = false;
        if (fact.getSealedAt() > origin.sealedAt) {
            origin.sealedAt = fact.getSealedAt();
            origin.endedNs = endedNs;
            isInterrupted = true;
            isNews = true;
            if (fact.getWhereabouts() != Whereabouts.LOST
                    && fact.getEndedAgoMs() * 1_000_000 < NotePeers.PATIENCE_NS
                    && !origin.topics.isEmpty()) {
                origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
                news.announceAhead(origin);
                isAnnounced = true;
            } else if (isOfSender && !isRelayed) {
                // A node that is cut off from it would take its silence for a loss.
                news.announce(List.of(origin));
            }
        }
        if (!isAnnounced && fact.getEndedAgoMs() < MAX_RELAYED_AGE_MS) {
            relay(origin, isNews, added, note);
        }
        // The sender's own note precedes its messages, even if the topics are known by another way.
        List<String> newTopics = isOfSender ? fact.getTopicsList() : added;
        if (!newTopics.isEmpty() && origin.unconfirmedUntilNs - clock.nowNs() > 0) {
            interruptions.accept(Interrupted.ofUnconfirmed(origin.id, newTopics, origin.unconfirmedSince));
        }
        if (isInterrupted) {
            origins.interrupt(origin);
        } else if (!newTopics.isEmpty() && (origin.isRemoved || origin.outdatedUntilNs - clock.nowNs() > 0)) {
            interruptions.accept(new Interrupted(origin.id, newTopics, origin.received, origin.absentSince));
        } else if (!newTopics.isEmpty() && origins.isPassedOver(origin)) {
            interruptions.accept(
                    new Interrupted(origin.id, newTopics, origin.received, origin.absentSince, true, 0, List.of()));
        }
    }

    /** The topics of a running origin can wait: it names them itself before its messages, and a resume reads them when they arrive. */
    private void relay(Origin origin, boolean hasOtherNews, List<String> topics, Note source) {
        if (hasOtherNews || (!topics.isEmpty() && (origin.sealedAt > 0 || origin.holders.isEmpty()))) {
            news.spread.relay(origin, new LinkedHashSet<>(topics), source);
        } else if (!topics.isEmpty()) {
            news.spread.relayInBatches(origin, new LinkedHashSet<>(topics), source);
        }
    }

    private static boolean mayBeCutOff(Fact fact) {
        return (fact.getWhereabouts() == Whereabouts.AWAY || fact.getWhereabouts() == Whereabouts.LOST)
                && fact.getSealedAt() == 0
                && !fact.getRefused();
    }

    /** Takes from the neighbours of an origin what only its link could tell. Returns whether that is news. */
    private boolean mergeEnd(Origin origin, Fact fact, long sentNs) {
        // A cut may have held the report up until long after that silence had ended.
        boolean isSilent = fact.getSilent() && !origin.wasLinkedAfter(sentNs + NotePeers.PATIENCE_NS);
        boolean isNews = (isSilent && !origin.isSilent) || (fact.getRefused() && !origin.isRefused);
        if (!isNews || origin.sealedAt > 0 || peers.isReachable(new NodeId(origin.id))) {
            return false;
        }
        origin.isSilent |= isSilent;
        origin.isRefused |= fact.getRefused();
        if (origin.holders.isEmpty() && (origin.isRefused || origin.isGivenUp)) {
            origins.giveUp(origin);
        }
        return true;
    }
}
