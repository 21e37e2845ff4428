package io.nexusd.core.cluster;

import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Which members were asked for something that can move between them, such as a session, and which have yet to answer. Does no I/O. Not
 * thread-safe.
 */
public final class Canvass {
    /** How often a sparse mesh is asked again because a member has left. During a rollout of a large one, a member is always leaving. */
    private static final int MAX_REPEATS = 2;

    private final NotePeers peers;
    private final Set<NodeId> asked = new HashSet<>();
    private final Set<NodeId> awaited = new HashSet<>();
    private int repeats;

    public Canvass(NotePeers peers) {
        this.peers = peers;
    }

    /** Asks those of the members that were not asked yet; see {@link Waves#ask}. */
    public void ask(List<NodeId> members, Note question, Predicate<NodeId> isAwaited) {
        List<NodeId> unasked =
                members.stream().filter(id -> !asked.contains(id)).toList();
        Collection<NodeId> reached = peers.waves().ask(unasked, question, isAwaited);
        asked.addAll(reached);
        awaited.addAll(reached);
    }

    /** Returns whether the answer was awaited. */
    public boolean onAnswer(NodeId from) {
        return awaited.remove(from);
    }

    public boolean awaits(NodeId member) {
        return awaited.contains(member);
    }

    public boolean isAnswered() {
        return awaited.isEmpty();
    }

    /** Makes the next {@link #ask} include a member again. */
    public void repeat(NodeId member) {
        asked.remove(member);
    }

    /** Stops waiting for members. They are asked again if they return. */
    public void giveUp(Predicate<NodeId> isGone) {
        asked.removeIf(isGone);
        awaited.removeIf(isGone);
    }

    /** A member was removed, and may have passed what is sought to one that has answered already. */
    public void onDown(NodeId member) {
        boolean hasAnswered = asked.contains(member) && !awaited.contains(member);
        if (!peers.isSparse() || (!hasAnswered && repeats++ < MAX_REPEATS)) {
            asked.clear();
        }
    }
}
