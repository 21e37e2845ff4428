package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Frees the room of replicas for jobs that are handed to this node. An owner loses its replicas only on its answer to a question, since a silent
 * one may have died and left no other copy. Until then the jobs exceed the room. Does no I/O. Not thread-safe.
 */
final class Evictions {
    /** Answers to the census of an operator have positive ids. */
    static final long QUESTION_ID = -1;

    /** The largest window of a sender. */
    private static final long MAX_OWED_BYTES = 4 * 1024 * 1024;

    private final NotePeers peers;
    private final StandbyCopies copies;
    private final Consumer<NodeId> onEvicted;
    /** The windows of the senders bound them. */
    private final List<Runnable> waiting = new ArrayList<>();

    private Predicate<NodeId> mayYield = owner -> false;
    private long owedBytes;
    /** Null unless room is owed. */
    private NodeId asked;

    Evictions(NotePeers peers, StandbyCopies copies, Consumer<NodeId> onEvicted) {
        this.peers = peers;
        this.copies = copies;
        this.onEvicted = onEvicted;
    }

    /** Returns whether jobs of this size fit, if need be in the place of the replicas of some owners. */
    boolean makeRoom(long bytes, long roomBytes, Predicate<NodeId> owners) {
        if (bytes == 0 || bytes <= roomBytes) {
            return true;
        }
        long missing = bytes - roomBytes;
        long evictable = copies.owners().stream()
                .filter(owners.and(peers::isReachable))
                .mapToLong(this::bytesOf)
                .sum();
        if (missing > evictable || (asked != null && missing > MAX_OWED_BYTES)) {
            return false;
        }
        owedBytes = missing;
        mayYield = owners;
        if (asked == null) {
            ask();
        }
        return true;
    }

    private long bytesOf(NodeId owner) {
        return copies.bytes(owner)
                + copies.ids(owner).stream().mapToLong(IdTable::bytes).sum();
    }

    /** Runs an action when no room is owed, or nobody can yield it. */
    void whenSettled(Runnable action) {
        if (asked == null) {
            action.run();
        } else {
            waiting.add(action);
        }
    }

    void onAnswer(NodeId owner) {
        if (!owner.equals(asked)) {
            return;
        }
        if (copies.owners().contains(owner) && mayYield.test(owner)) {
            long before = copies.bytes();
            copies.evict(owner, before - owedBytes);
            owedBytes -= before - copies.bytes();
            onEvicted.accept(owner);
        }
        ask();
    }

    /** To be called about once a second. The question may have been lost, or its owner may be out of reach by now. */
    void tick() {
        if (asked != null) {
            ask();
        }
    }

    /** The fewest copies go first. Nodes of all releases answer a census at once, and no group has this name. */
    private void ask() {
        asked = copies.owners().stream()
                .filter(owner ->
                        owedBytes > 0 && peers.isReachable(owner) && mayYield.test(owner) && bytesOf(owner) > 0)
                .min(Comparator.comparingInt(copies::count))
                .orElse(null);
        if (asked != null) {
            peers.send(
                    asked,
                    Note.newBuilder()
                            .setCensus(Census.newBuilder().setId(QUESTION_ID).setName("/")));
        } else {
            // It may refer to a whole parcel.
            mayYield = owner -> false;
            List<Runnable> due = List.copyOf(waiting);
            waiting.clear();
            due.forEach(Runnable::run);
        }
    }
}
