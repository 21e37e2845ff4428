package io.nexusd.core.cluster;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * Brings changes of state to every member. A node announces its own to its neighbours. In a full mesh these are all members; in a sparse
 * one, each node relays the changes that were new to it, so a change stops where it is known. What is new is for the user to decide. Does no
 * I/O. Not thread-safe.
 *
 * @param <K> what has changed
 * @param <C> a change
 */
public final class Spread<K, C> {
    private final NotePeers peers;
    private final BinaryOperator<C> merge;
    private final Function<Map<K, C>, List<Note>> notes;
    private final Map<K, C> unrelayed;
    private boolean isUrgent;
    private boolean hasFlushedSinceTick;

    /**
     * Creates the spread of one kind of state.
     *
     * @param maxKeys the most changes between two flushes; the oldest gives way
     * @param merge makes one change of an earlier and a later one with the same key
     * @param notes makes the notes for changes, and must not keep the map
     */
    public Spread(NotePeers peers, int maxKeys, BinaryOperator<C> merge, Function<Map<K, C>, List<Note>> notes) {
        this.peers = peers;
        this.merge = merge;
        this.notes = notes;
        unrelayed = new BoundedMap<>(maxKeys);
    }

    /** Sends news of this node at once, so that it precedes the messages that are routed next. */
    public void announce(Note news) {
        peers.sendToNeighbours(news);
    }

    /** Relays a change with the next {@link #flush}, unless every member gets it from its owner. */
    public void relay(K key, C change) {
        if (isRelaying()) {
            unrelayed.merge(key, change, merge);
            isUrgent = true;
        }
    }

    /** The same for a change that came with a note, whose sender may rely on this node to relay it. */
    public void relay(K key, C change, Note source) {
        relayInBatches(key, change, source);
        isUrgent |= isRelayed(source);
    }

    /**
     * The same for a change that may wait for the next {@link #tick}, if others were relayed since the last one. Every node relays every
     * change, so changes of all members would otherwise cost the mesh the square of its size in notes.
     */
    public void relayInBatches(K key, C change, Note source) {
        if (isRelayed(source)) {
            unrelayed.merge(key, change, merge);
        }
    }

    /** Whether a note may be the only way by which this node learns what it says about third nodes. */
    public boolean isRelayed(Note note) {
        return NotePeers.isMarked(note) || peers.isSparse();
    }

    /** Whether a member relies on this node for the state of third nodes. */
    public boolean relaysTo(NodeId member) {
        return peers.isSparse() && peers.wantsAll(member);
    }

    /** Whether this node passes on changes that have come without a note. */
    public boolean isRelaying() {
        return peers.isSparse();
    }

    /** To be called about once a second, before a {@link #flush}, if changes are relayed in batches. */
    public void tick() {
        hasFlushedSinceTick = false;
    }

    /** Sends the changes that are due. */
    public void flush() {
        if (!unrelayed.isEmpty() && (isUrgent || !hasFlushedSinceTick || peers.isDraining(peers.self()))) {
            isUrgent = false;
            hasFlushedSinceTick = true;
            List<Note> due = peers.isRestricted(peers.self()) ? List.of() : notes.apply(unrelayed);
            unrelayed.clear();
            due.forEach(peers::sendToNeighbours);
        }
    }
}
