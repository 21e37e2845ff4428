package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Cause;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote;
import io.nexusd.model.note.RoamingNote.Title;
import io.nexusd.model.note.RoamingNote.Titles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Leaves one session where nodes that could not ask each other have granted the same client id: the one with the later title. An earlier
 * one that is stored goes there to be merged, unless it was ended on purpose. A title follows a session that has left this node. Does no I/O. Not thread-safe.
 */
final class RivalTitles {
    private static final int TITLES_PER_NOTE = 2048;
    private static final int REMEMBERED = 16_384;

    /** A session that the holder of the later one has not taken is offered again after this time. */
    private static final long OFFER_NS = 10_000_000_000L;
    /** The endings that a draining node leaves to another one. */
    private static final int BEQUEATHED = 2 * TITLES_PER_NOTE;

    private final NotePeers peers;
    private final Holdings holdings;
    private final Endings endings;

    /** By key, for sessions that are leaving or have left. */
    private final Map<String, Title> pending = new LinkedHashMap<>();

    /** Each title is passed on once, so that it cannot circle. */
    private final Map<String, Title> passedOn = new BoundedMap<>(REMEMBERED);

    /** The keys of sessions that came unasked. If the confirmation of a transfer is late, two nodes have the same one. */
    private final Map<String, Title> doubted = new BoundedMap<>(REMEMBERED);

    /** When sessions were sent to be merged, for as long as they are not offered again. */
    private final Map<Title, Long> offeredNs = new HashMap<>();

    private final Set<Title> unasked = new LinkedHashSet<>();
    private final List<Title> unannounced = new ArrayList<>();
    private boolean hasDisk;

    RivalTitles(NotePeers peers, Holdings holdings, Endings endings) {
        this.endings = endings;
        this.peers = peers;
        this.holdings = holdings;
    }

    static List<Titles> notes(List<Title> titles) {
        return titles.isEmpty()
                ? List.of()
                : Parts.of(titles, title -> 1, TITLES_PER_NOTE).stream()
                        .map(Titles::new)
                        .toList();
    }

    /** A session has come that no search waits for, so its client may have a later one elsewhere. */
    void onUnasked(Title title) {
        doubted.put(title.key(), title);
        unasked.add(title);
    }

    /** Announces the sessions that came unasked, all of a second together, since a drain brings thousands. */
    void tick() {
        unannounced.addAll(unasked);
        unasked.clear();
        offeredNs.values().removeIf(sinceNs -> peers.clock().nowNs() - sinceNs > OFFER_NS);
    }

    /** Announces the sessions from the disk, so that the nodes with later ones answer. */
    void onLoaded() {
        hasDisk = true;
        unannounced.addAll(holdings.titles());
    }

    /** Notes an ending, and ends the session of this node that it voids. */
    void onEnded(Title ending) {
        peers.clock().observe(ending.stamp());
        endings.add(ending);
        Title own = holdings.get(ending.key());
        if (hasDisk && own != null && endings.after(own).isPresent()) {
            holdings.release(own, Optional.empty(), Cause.ENDED);
        }
    }

    /** Leaves the latest endings to another node, because this one may be down when a copy returns. */
    void bequeath() {
        if (hasDisk) {
            peers.standby(member -> peers.has(member, Capability.MERGE))
                    .ifPresent(heir -> send(heir, endings.newest(BEQUEATHED)));
        }
    }

    private void send(NodeId to, List<Title> ended) {
        notes(ended).forEach(note -> peers.send(to, isOlder(to) ? note : new RoamingNote.Ended(note.titles())));
    }

    /** Whether a node is of a release in which every title ends the earlier ones. */
    boolean isOlder(NodeId node) {
        return peers.isMember(node) && !peers.has(node, Capability.MERGE);
    }

    void onGranted(Title title) {
        if (doubted.remove(title.key()) != null) {
            unannounced.add(title);
        }
    }

    /** Gives up the earlier sessions of this node, and answers with its later titles and endings. */
    void onTitles(NodeId from, Titles stated) {
        List<Title> later = new ArrayList<>(0);
        List<Title> ended = new ArrayList<>(0);
        for (Title other : stated.titles()) {
            Title own = holdings.get(other.key());
            Optional<Title> ending = hasDisk && own == null ? endings.after(other) : Optional.empty();
            if (ending.isPresent()) {
                ended.add(ending.get());
            } else if (own != null && own.owner().equals(other.owner()) && own.stamp() > other.stamp()) {
                later.add(own);
            } else if (hasDisk && other.equals(own)) {
                // A kill has interrupted its move. The copies are merged when the client connects.
                doubted.put(own.key(), own);
            } else if (own != null && hasDisk && own.owner().equals(other.owner())) {
                offer(own, other, from);
            } else if (own != null) {
                yieldTo(other);
            } else if (holdings.isLeaving(other.key())
                    || !holdings.movedTo(other.key()).orElse(from).equals(from)) {
                pending.merge(other.key(), other, (one, next) -> one.stamp() > next.stamp() ? one : next);
            }
        }
        send(from, ended);
        notes(later).forEach(note -> peers.send(from, note));
        // The sender may only have passed the earlier titles on.
        unannounced.addAll(later);
    }

    /** Sends a stored session to the node that has stated a later one. If that is not possible now, a new announcement leads here again. */
    private void offer(Title own, Title later, NodeId to) {
        // A node of release 0.3 takes only what a standby has collected for a name.
        if (isOlder(to) && !(own.isName() && own.stamp() == later.stamp() - 1)) {
            holdings.release(own, Optional.empty(), Cause.OUTDATED);
        } else if (peers.isMember(to)
                && !peers.isDraining(to)
                && offeredNs.putIfAbsent(own, peers.clock().nowNs()) == null) {
            holdings.release(own, Optional.of(to), Cause.OUTDATED);
        } else {
            onUnasked(own);
        }
    }

    private void yieldTo(Title other) {
        Title own = holdings.get(other.key());
        if (hasDisk && own.owner().equals(other.owner())) {
            // The answer shows where the later one is.
            onUnasked(own);
        } else if (!holdings.excludes(own, other) && own.stamp() < other.stamp()) {
            holdings.release(own, Optional.empty(), Cause.OUTDATED);
        }
    }

    void advance() {
        notes(unannounced).forEach(note -> peers.waves().tell(Capability.ROAMING, note));
        unannounced.clear();
        if (!pending.isEmpty()) {
            settlePending();
        }
    }

    /** Applies the titles whose sessions have returned, and passes on those whose sessions have arrived elsewhere. */
    private void settlePending() {
        Map<NodeId, List<Title>> following = new LinkedHashMap<>();
        for (Title title : List.copyOf(pending.values())) {
            if (holdings.isLeaving(title.key())) {
                continue;
            }
            pending.remove(title.key());
            if (holdings.get(title.key()) != null) {
                yieldTo(title);
            } else if (!title.equals(passedOn.put(title.key(), title))) {
                holdings.movedTo(title.key())
                        .ifPresent(node -> following
                                .computeIfAbsent(node, same -> new ArrayList<>())
                                .add(title));
            }
        }
        following.forEach((node, titles) -> notes(titles).forEach(note -> peers.send(node, note)));
    }
}
