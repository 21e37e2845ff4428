package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Cause;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.proto.notes.Wire.Titles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Leaves one session where nodes that could not ask each other have granted the same client id: the one with the later epoch. An earlier
 * one that is stored goes there to be merged, unless it was ended on purpose. An epoch follows a session that has left this node. Does no I/O. Not thread-safe.
 */
final class RivalEpochs {
    private static final int EPOCHS_PER_NOTE = 2048;
    private static final int REMEMBERED = 16_384;

    /** A session that the holder of the later one has not taken is offered again after this time. */
    private static final long OFFER_NS = 10_000_000_000L;
    /** The endings that a draining node leaves to another one. */
    private static final int HANDED_OVER = 2 * EPOCHS_PER_NOTE;

    private final NotePeers peers;
    private final Holdings holdings;
    private final Endings endings;

    /** By key, for sessions that are leaving or have left. */
    private final Map<String, Title> pending = new LinkedHashMap<>();

    /** Each epoch is passed on once, so that it cannot circle. */
    private final Map<String, Title> passedOn = new BoundedMap<>(REMEMBERED);

    /** The keys of sessions that came unasked. If the confirmation of a transfer is late, two nodes have the same one. */
    private final Map<String, Title> doubted = new BoundedMap<>(REMEMBERED);

    /** When sessions were sent to be merged, for as long as they are not offered again. */
    private final Map<Title, Long> offeredNs = new HashMap<>();

    private final Set<Title> unasked = new LinkedHashSet<>();
    private final List<Title> unannounced = new ArrayList<>();
    private boolean hasDisk;

    RivalEpochs(NotePeers peers, Holdings holdings, Endings endings) {
        this.endings = endings;
        this.peers = peers;
        this.holdings = holdings;
    }

    static List<Note> notes(List<Title> epochs) {
        return epochs.isEmpty()
                ? List.of()
                : Parts.of(epochs, epoch -> 1, EPOCHS_PER_NOTE).stream()
                        .map(RivalEpochs::note)
                        .toList();
    }

    static Note note(List<Title> epochs) {
        return Note.newBuilder()
                .setTitles(Titles.newBuilder().addAllTitles(epochs))
                .build();
    }

    /** A session has come that no search waits for, so its client may have a later one elsewhere. */
    void onUnasked(Title epoch) {
        doubted.put(epoch.getKey(), epoch);
        unasked.add(epoch);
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
        unannounced.addAll(holdings.epochs());
    }

    /** Notes an ending, and ends the session of this node that it voids. */
    void onEnded(Title ending) {
        peers.clock().observe(ending.getStamp());
        endings.add(ending);
        Title own = holdings.get(ending.getKey());
        if (hasDisk && own != null && endings.after(own).isPresent()) {
            holdings.release(own, Optional.empty(), Cause.ENDED);
        }
    }

    /** Leaves the latest endings to another node, because this one may be down when a copy returns. */
    void handOver() {
        if (hasDisk) {
            peers.standby(peers::isMember).ifPresent(heir -> send(heir, endings.newest(HANDED_OVER)));
        }
    }

    private void send(NodeId to, List<Title> ended) {
        Parts.of(ended, epoch -> 1, EPOCHS_PER_NOTE).forEach(part -> peers.send(to, Endings.note(part)));
    }

    void onGranted(Title epoch) {
        if (doubted.remove(epoch.getKey()) != null) {
            unannounced.add(epoch);
        }
    }

    /** Gives up the earlier sessions of this node, and answers with its later epochs and endings. */
    void onEpochs(NodeId from, Titles stated) {
        List<Title> later = new ArrayList<>(0);
        List<Title> ended = new ArrayList<>(0);
        for (Title other : stated.getTitlesList()) {
            Title own = holdings.get(other.getKey());
            Optional<Title> ending = hasDisk && own == null ? endings.after(other) : Optional.empty();
            if (ending.isPresent()) {
                ended.add(ending.get());
            } else if (own != null && own.getOwner().equals(other.getOwner()) && own.getStamp() > other.getStamp()) {
                later.add(own);
            } else if (hasDisk && other.equals(own)) {
                // A kill has interrupted its move. The copies are merged when the client connects.
                doubted.put(own.getKey(), own);
            } else if (own != null && movesTo(own, other)) {
                offer(own, from);
            } else if (own != null) {
                yieldTo(other);
            } else if (holdings.isLeaving(other.getKey())
                    || !holdings.movedTo(other.getKey()).orElse(from).equals(from)) {
                pending.merge(other.getKey(), other, (one, next) -> one.getStamp() > next.getStamp() ? one : next);
            }
        }
        send(from, ended);
        notes(later).forEach(note -> peers.send(from, note));
        // The sender may only have passed the earlier epochs on.
        unannounced.addAll(later);
    }

    /**
     * Whether an earlier session goes to the later one. That merges it if it is stored.
     * A name continues there if the later epoch was granted to a process that had gone.
     */
    private boolean movesTo(Title own, Title other) {
        return own.getOwner().equals(other.getOwner())
                && (hasDisk
                        || (SessionEpochs.isName(own)
                                && own.getStamp() < other.getStamp() - RoamingNode.STANDBY_STEPS));
    }

    /** Sends a session to the node that has stated a later one. If that is not possible now, a new announcement leads here again. */
    private void offer(Title own, NodeId to) {
        if (peers.isMember(to)
                && !peers.isDraining(to)
                && offeredNs.putIfAbsent(own, peers.clock().nowNs()) == null) {
            holdings.release(own, Optional.of(to), Cause.OUTDATED);
        } else {
            onUnasked(own);
        }
    }

    private void yieldTo(Title other) {
        Title own = holdings.get(other.getKey());
        if (movesTo(own, other)) {
            // The answer shows where the later one is.
            onUnasked(own);
        } else if (!holdings.excludes(own, other) && own.getStamp() < other.getStamp()) {
            holdings.release(own, Optional.empty(), Cause.OUTDATED);
        }
    }

    void advance() {
        notes(unannounced).forEach(note -> peers.waves().tell(note));
        unannounced.clear();
        if (!pending.isEmpty()) {
            settlePending();
        }
    }

    /** Applies the epochs whose sessions have returned, and passes on those whose sessions have arrived elsewhere. */
    private void settlePending() {
        Map<NodeId, List<Title>> following = new LinkedHashMap<>();
        for (Title epoch : List.copyOf(pending.values())) {
            if (holdings.isLeaving(epoch.getKey())) {
                continue;
            }
            pending.remove(epoch.getKey());
            if (holdings.get(epoch.getKey()) != null) {
                yieldTo(epoch);
            } else if (!epoch.equals(passedOn.put(epoch.getKey(), epoch))) {
                holdings.movedTo(epoch.getKey())
                        .ifPresent(node -> following
                                .computeIfAbsent(node, same -> new ArrayList<>())
                                .add(epoch));
            }
        }
        following.forEach((node, epochs) -> notes(epochs).forEach(note -> peers.send(node, note)));
    }
}
