package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Cause;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote.Title;
import io.nexusd.model.note.RoamingNote.Titles;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Leaves one session where nodes that could not ask each other have granted the same client id: the one with the later title. A title
 * follows a session that has left this node. Does no I/O. Not thread-safe.
 */
final class RivalTitles {
    private static final int TITLES_PER_NOTE = 2048;
    private static final int REMEMBERED = 16_384;

    private static final int REMEMBERED_GRANTS = 32_768;

    private final NotePeers peers;
    private final Holdings holdings;

    /** By key, for sessions that are leaving or have left. */
    private final Map<String, Title> pending = new LinkedHashMap<>();

    /** Each title is passed on once, so that it cannot circle. */
    private final Map<String, Title> passedOn = new BoundedMap<>(REMEMBERED);

    /** The keys of sessions that came unasked. If the confirmation of a transfer is late, two nodes have the same one. */
    private final Map<String, Title> doubted = new BoundedMap<>(REMEMBERED);

    /** The stamps of the latest grants, by {@link InheritedWills#hash}. They end earlier sessions that return from a disk. */
    private final Map<Long, Long> granted = BoundedMap.leastRecentlyUsed(REMEMBERED_GRANTS);

    private final List<Title> unasked = new ArrayList<>();
    private final List<Title> unannounced = new ArrayList<>();
    private boolean hasDisk;

    RivalTitles(NotePeers peers, Holdings holdings) {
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
    }

    /** Announces the sessions from the disk, so that the nodes with later ones answer. */
    void onLoaded() {
        hasDisk = true;
        unannounced.addAll(holdings.titles());
    }

    /** Remembers a title beyond the end of its session, if this node has a disk. */
    void remember(Title title) {
        if (hasDisk) {
            granted.put(InheritedWills.hash(title), title.stamp());
        }
    }

    void onGranted(Title title) {
        if (doubted.remove(title.key()) != null) {
            unannounced.add(title);
        }
    }

    /** Ends the earlier sessions of this node, and answers with the titles of its later ones. */
    void onTitles(NodeId from, Titles stated) {
        List<Title> later = new ArrayList<>(0);
        for (Title other : stated.titles()) {
            Title own = holdings.get(other.key());
            long stamp = own != null || granted.isEmpty() ? 0 : granted.getOrDefault(InheritedWills.hash(other), 0L);
            if (stamp > other.stamp()) {
                later.add(new Title(other.key(), other.owner(), stamp));
            } else if (own != null && own.owner().equals(other.owner()) && own.stamp() > other.stamp()) {
                later.add(own);
            } else if (own != null
                    && hasDisk
                    && own.isName()
                    && own.stamp() == other.stamp() - 1
                    && peers.isMember(from)) {
                // This node has continued the name as a standby, and the original may be back from a disk.
                holdings.release(own, Optional.of(from), Cause.OUTDATED);
            } else if (own != null) {
                yieldTo(other);
            } else if (holdings.isLeaving(other.key())
                    || !holdings.movedTo(other.key()).orElse(from).equals(from)) {
                pending.merge(other.key(), other, (one, next) -> one.stamp() > next.stamp() ? one : next);
            }
        }
        notes(later).forEach(note -> peers.send(from, note));
        // The sender may only have passed the earlier titles on.
        unannounced.addAll(later);
    }

    private void yieldTo(Title other) {
        Title own = holdings.get(other.key());
        if (!holdings.excludes(own, other) && own.stamp() < other.stamp()) {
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
