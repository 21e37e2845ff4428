package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Unheard;
import io.nexusd.core.cluster.Briefings;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Spread;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Fact;
import io.nexusd.proto.notes.Wire.Fact.Whereabouts;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Status;
import io.nexusd.proto.notes.Wire.Status.Occasion;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What this node tells the members about origins. Neighbours exchange the whole directory when they meet, so that a new node can judge a
 * position from before its start, and then spread its changes. Does no I/O. Not thread-safe.
 */
final class OriginNews {
    /** Origins that have changed, each with its new topics. */
    final Spread<Origin, Set<String>> spread;
    /** Bounded by the cover of the topics of this node. */
    final Briefings<Origin, String> briefings;

    final TopicWitnesses witnesses;

    private final NotePeers peers;
    private final MeshClock clock;
    private final Origins origins;

    /** The topics that wait for the end of a burst. Bounded like the briefings. */
    private final List<String> newTopics = new ArrayList<>();

    private boolean isInBurst;

    OriginNews(NotePeers peers, Origins origins) {
        this.peers = peers;
        this.clock = peers.clock();
        this.origins = origins;
        spread = new Spread<>(peers, Integer.MAX_VALUE, OriginNews::union, news -> List.of(news(news)));
        witnesses = new TopicWitnesses(peers);
        briefings = new Briefings<>(peers);
    }

    void announce(List<Origin> changed) {
        spread.announce(status(Occasion.NEWS, changed.stream().map(this::fact).toList()));
    }

    /** Announces a topic of this node, which also precedes the next message to each member. */
    void announceTopic(String filter) {
        newTopics.add(filter);
        if (!isInBurst) {
            announceNewTopics();
        }
    }

    void setInBurst(boolean lasts) {
        isInBurst = lasts;
        announceNewTopics();
    }

    private void announceNewTopics() {
        if (!newTopics.isEmpty()) {
            List<String> filters = List.copyOf(newTopics);
            newTopics.clear();
            briefings.addLasting(origins.own(), filters);
            spread.announce(status(Occasion.NEWS, List.of(fact(origins.own(), filters))));
            witnesses.onAnnounced();
        }
    }

    /** Announces the seal of an origin whose publishers may come to this node next. It precedes their messages on every link. */
    void announceAhead(Origin sealed) {
        briefings.addPassing(sealed, sealed.topics.filters());
        announce(List.of(sealed));
    }

    private Note status(Occasion occasion, List<Fact> facts) {
        Status.Builder status = Status.newBuilder()
                .setClock(clock.next())
                .setOccasion(occasion)
                .addAllFacts(facts)
                .setForgottenThrough(origins.forgottenThrough());
        return Note.newBuilder().setStatus(status).build();
    }

    /** What this node says about itself. */
    Note ownStatus(Occasion occasion) {
        return status(occasion, List.of(fact(origins.own())));
    }

    /** Tells a member that messages are forwarded to it from now on. */
    void greet(NodeId member) {
        briefings.forget(member);
        peers.send(
                member,
                peers.wantsAll(member)
                        ? status(
                                Occasion.GREETING,
                                origins.all().stream().map(this::fact).toList())
                        : ownStatus(Occasion.INTRODUCTION));
    }

    /** Precedes the logs of origins on their way to an heir, which may not have been greeted yet and cannot serve a log without its origin. */
    void introduce(NodeId heir, List<Origin> bequeathed) {
        if (!bequeathed.isEmpty()) {
            peers.send(
                    heir,
                    status(Occasion.NEWS, bequeathed.stream().map(this::fact).toList()));
        }
    }

    /** False if {@link #brief} has nothing for any member. */
    boolean mayBrief() {
        return briefings.mayHaveAny();
    }

    /** Sends a member the news that has to precede the next message. */
    void brief(NodeId member) {
        Map<Origin, Set<String>> news = briefings.take(member);
        if (!news.isEmpty()) {
            peers.send(member, news(news));
        }
    }

    /** Passes on what this node has learned since the last call. */
    void relay() {
        spread.flush();
    }

    private static Set<String> union(Set<String> topics, Set<String> further) {
        Set<String> all = new LinkedHashSet<>(topics);
        all.addAll(further);
        return all;
    }

    private Note news(Map<Origin, Set<String>> news) {
        return status(
                Occasion.NEWS,
                news.entrySet().stream()
                        .map(one -> fact(one.getKey(), List.copyOf(one.getValue())))
                        .toList());
    }

    private Fact fact(Origin origin) {
        return fact(origin, origin.topics.filters());
    }

    private Fact fact(Origin origin, List<String> topics) {
        Whereabouts whereabouts;
        if (origin.holders.contains(peers.self())) {
            whereabouts = Whereabouts.HELD;
        } else if (origin.holders.stream().anyMatch(peers::isReachable) || origins.isExpected(origin)) {
            whereabouts = Whereabouts.REACHABLE;
        } else {
            whereabouts = origin.isGivenUp ? Whereabouts.LOST : Whereabouts.AWAY;
        }
        long agoMs = origin.sealedAt > 0 || origin.lostAt > 0 ? (clock.nowNs() - origin.endedNs) / 1_000_000 : 0;
        return Fact.newBuilder()
                .setOrigin(origin.id)
                .setWhereabouts(whereabouts)
                .addAllTopics(topics)
                .setSealedAt(origin.sealedAt)
                .setLostAt(origin.lostAt)
                .setEndedAgoMs(agoMs)
                .setSilent(origin.isSilent)
                .setRefused(origin.isRefused)
                .addAllHeirs(NodeId.values(origin.heirs))
                .setLate(origin.isLate)
                .setFirstAt(origin.firstAt)
                .setSkippedNs(origin.skippedNs)
                .setUnheardUntil(origin.unheardUntil)
                .setAbsentSince(origin.absence.map(Unheard::since).orElse(0L))
                .setAbsentUntil(origin.absence.map(Unheard::until).orElse(0L))
                .build();
    }
}
