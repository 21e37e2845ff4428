package io.nexusd.core.cluster;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Brings changes of state to every member. A node announces its own to its neighbours. In a full mesh these are all members; in a sparse
 * one, each node relays the changes that were new to it, so a change stops where it is known. What is new is for the user to decide. Does no
 * I/O. Not thread-safe.
 *
 * @param <K> what has changed
 * @param <C> a change
 */
public final class Spread<K, C> {
    /** The number of ticks in which every neighbour gets one batch. */
    static final int TURNS = 4;

    /** Two ticks enclose a whole second. */
    private static final int QUIET_TICKS = 2;

    private final NotePeers peers;
    private final BinaryOperator<C> merge;
    private final Function<Map<K, C>, List<Note>> notes;
    private final Map<K, C> unrelayed;

    /** By turn, the changes that wait for it. */
    private final Map<Integer, Map<K, C>> batches = new TreeMap<>();

    private final int maxKeys;
    private int turn;
    private int ticksSinceChange = QUIET_TICKS;

    /**
     * Creates the spread of one kind of state.
     *
     * @param maxKeys the most changes between two flushes; the oldest gives way
     * @param merge makes one change of an earlier and a later one with the same key, and modifies neither
     * @param notes makes the notes for changes, and must not keep the map
     */
    public Spread(NotePeers peers, int maxKeys, BinaryOperator<C> merge, Function<Map<K, C>, List<Note>> notes) {
        this.peers = peers;
        this.merge = merge;
        this.notes = notes;
        this.maxKeys = maxKeys;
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
        }
    }

    /** The same for a change that came with a note, whose sender may rely on this node to relay it. */
    public void relay(K key, C change, Note source) {
        if (isRelayed(source)) {
            unrelayed.merge(key, change, merge);
        }
    }

    /**
     * The same for a change that may wait if it closely follows another. Every node relays every change, so changes of all members would cost
     * the mesh the square of its size in notes. The neighbours take turns, and those that come first pass a change on meanwhile.
     */
    public void relayInBatches(K key, C change, Note source) {
        if (!isRelayed(source)) {
            return;
        }
        if (ticksSinceChange >= QUIET_TICKS) {
            unrelayed.merge(key, change, merge);
        } else {
            for (int each = 0; each < TURNS; each++) {
                batches.computeIfAbsent(each, first -> new BoundedMap<>(maxKeys))
                        .merge(key, change, merge);
            }
        }
        ticksSinceChange = 0;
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

    /** Sends a batch to the neighbours whose turn it is. To be called about once a second, if changes are relayed in batches. */
    public void tick() {
        ticksSinceChange = Math.min(ticksSinceChange + 1, QUIET_TICKS);
        turn = (turn + 1) % TURNS;
        Map<K, C> batch = batches.remove(turn);
        if (batch != null) {
            send(batch, neighbour -> Math.floorMod(neighbour.value().hashCode(), TURNS) == turn);
        }
    }

    /** Sends the changes that cannot wait, and the batches with them. A draining node holds nothing back. */
    public void flush() {
        if (!unrelayed.isEmpty() || (!batches.isEmpty() && peers.isDraining(peers.self()))) {
            batches.values()
                    .forEach(batch -> batch.forEach((key, earlier) ->
                            unrelayed.merge(key, earlier, (later, same) -> merge.apply(earlier, later))));
            batches.clear();
            send(unrelayed, neighbour -> true);
        }
    }

    private void send(Map<K, C> changes, Predicate<NodeId> isDue) {
        List<Note> due = peers.isRestricted(peers.self()) ? List.of() : notes.apply(changes);
        changes.clear();
        List<NodeId> receivers = peers.neighbours().stream().filter(isDue).toList();
        due.forEach(note -> receivers.forEach(receiver -> peers.send(receiver, note)));
    }
}
