package io.nexusd.core.cluster;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The owner's side of the standby protocol, for sessions, names and wills. It chooses a member by {@link Placement}, and sends it a
 * snapshot and then the changes, within a window of unacknowledged notes. A member that declines or stays silent is replaced. Former standbys
 * keep their replicas until the present one has acknowledged the snapshot. Does no I/O. Not thread-safe.
 */
public final class Standby {
    /** The size of the content of a note. */
    public static final int NOTE_BYTES = 256 * 1024;

    /** Above any distance. */
    private static final int LEVEL_WEIGHT = 32;

    private static final int WINDOW = 8;
    private static final int DISTANT_SNAPSHOT_WINDOW = 20;
    private static final long DECLINED_NS = 10_000_000_000L;
    private static final int MAX_FORMER = 64;

    /** The state that is replicated. */
    public interface Source {

        /** Whether a member may be the standby. */
        default boolean suits(NodeId member) {
            return true;
        }

        /** Forgets what is unsent, and queues a snapshot if there is a standby. */
        void restart();

        boolean hasUnsent();

        /** Sends the next note. */
        Sent send(NodeId to, long serial, boolean isFirst);

        /** The note on which a member forgets its replicas. */
        Note releaseNote();
    }

    /**
     * A note that was sent.
     *
     * @param through a position of the source, for {@link #hasAcknowledged}
     * @param isComplete whether the snapshot has ended with it or before it
     */
    public record Sent(long through, boolean isComplete) {}

    private final NotePeers peers;
    private final Source source;
    private final Deque<Sent> unacknowledged = new ArrayDeque<>();
    private final Map<NodeId, Long> declinedUntilNs = new BoundedMap<>(MAX_FORMER);
    private final Set<NodeId> former = BoundedMap.newSet(MAX_FORMER);

    /** Null while there is none. */
    private NodeId node;

    private int window = WINDOW;
    private long serial;
    private long acknowledged;
    private long progressNs;
    private boolean isFirst;
    private boolean isSynced;
    private boolean areFormerReleased;

    public Standby(NotePeers peers, Source source) {
        this.peers = peers;
        this.source = source;
    }

    public boolean exists() {
        return node != null;
    }

    public Optional<NodeId> node() {
        return Optional.ofNullable(node);
    }

    /** The best member that could be the standby now. */
    public Optional<NodeId> candidate() {
        return peers.standbys(this::isWilling).reduce((best, next) -> rank(next) > rank(best) ? next : best);
    }

    public boolean hasCandidate() {
        return peers.hasStandby(this::isWilling);
    }

    private boolean isWilling(NodeId member) {
        return peers.isMember(member) && source.suits(member) && !hasDeclined(member);
    }

    public boolean hasDeclined(NodeId member) {
        long nowNs = peers.clock().nowNs();
        return declinedUntilNs.getOrDefault(member, nowNs) - nowNs > 0;
    }

    /** A member has room. It {@code isWaiting} if it needs that of the present standby for its own state. */
    public void onVacancy(NodeId member, boolean isWaiting) {
        declinedUntilNs.remove(member);
        if (isWaiting
                && isSynced
                && peers.canStandBy(member)
                && rank(member) >= rank(node)
                && !peers.isDraining(peers.self())) {
            appoint(member);
        }
    }

    private int rank(NodeId member) {
        return LEVEL_WEIGHT * peers.placement().level(member) + 2 * peers.distance(member);
    }

    /** Gives up a standby that is lost or does not answer, and chooses one if one is wanted. */
    public void choose(Predicate<NodeId> isLost, boolean isWanted) {
        if (exists() && isLost.test(node)) {
            abandon();
        }
        if (!unacknowledged.isEmpty() && peers.clock().nowNs() - progressNs > 2 * NotePeers.PATIENCE_NS) {
            decline();
        }
        if (!exists() && isWanted) {
            candidate().ifPresent(this::change);
        }
    }

    /** Changes to a better member, if one has appeared. */
    public void reconsider() {
        if (exists() && !peers.isDraining(peers.self())) {
            candidate().filter(member -> rank(member) > rank(node)).ifPresent(this::change);
        }
    }

    /** Sends what the window allows. */
    public void flush() {
        while (exists() && unacknowledged.size() < window && (isFirst || source.hasUnsent())) {
            progressNs = unacknowledged.isEmpty() ? peers.clock().nowNs() : progressNs;
            Sent sent = source.send(node, ++serial, isFirst);
            isFirst = false;
            unacknowledged.add(sent);
        }
    }

    public void onVerdict(NodeId from, Verdict verdict) {
        boolean isNext = !unacknowledged.isEmpty() && verdict.getSerial() == serial - unacknowledged.size() + 1;
        if (!from.equals(node)) {
            return;
        }
        if (isNext && verdict.getAccepted()) {
            onAcknowledged(unacknowledged.remove());
        } else if (isNext || verdict.getSerial() == 0) {
            decline();
        }
    }

    private void onAcknowledged(Sent sent) {
        acknowledged = sent.through();
        if (sent.isComplete()) {
            window = WINDOW;
        } else if (peers.clock().nowNs() - progressNs > NotePeers.DISTANT_NS) {
            window = DISTANT_SNAPSHOT_WINDOW;
        }
        progressNs = peers.clock().nowNs();
        if (sent.isComplete() && !isSynced) {
            isSynced = true;

            releaseFormer();
        }
    }

    /** Notes to or from a member were lost. */
    public void onReset(NodeId member) {
        if (member.equals(node)) {
            change(member);
        } else if (former.contains(member) && areFormerReleased) {
            peers.send(member, source.releaseNote());
        }
    }

    /** The standby cannot serve, and is not asked again for some time. */
    public void decline() {
        declinedUntilNs.put(node, peers.clock().nowNs() + DECLINED_NS);
        abandon();
    }

    /** Changes to a member that is no candidate, unless it has declined. */
    public void appoint(NodeId member) {
        if (!member.equals(node) && isWilling(member)) {
            change(member);
        }
    }

    public void abandon() {
        change(null);
    }

    private void change(NodeId next) {
        if (exists()) {
            former.add(node);
            areFormerReleased = false;
        }
        former.remove(next);
        node = next;
        window = WINDOW;
        isFirst = true;
        isSynced = false;
        unacknowledged.clear();
        source.restart();
    }

    /** A member has a replica that lacks changes. The standby gets a snapshot, and another member is released. */
    public void onStaleReplica(NodeId member) {
        if (member.equals(node)) {
            change(member);
        } else {
            former.add(member);
            areFormerReleased = false;
            if (isSynced) {
                releaseFormer();
            }
        }
    }

    /** The former standbys that still keep replicas. */
    public Stream<NodeId> unreleased() {
        return areFormerReleased ? Stream.empty() : former.stream();
    }

    public void releaseFormer() {
        if (!areFormerReleased) {
            areFormerReleased = true;
            former.forEach(member -> peers.send(member, source.releaseNote()));
        }
    }

    /** Whether the standby has the snapshot, and all up to a position of the source. */
    public boolean hasAcknowledged(long through) {
        return isSynced && through <= acknowledged;
    }

    /** Whether the standby has acknowledged all up to a position of the source, possibly before the end of the snapshot. */
    public boolean hasReceived(long through) {
        return through <= acknowledged;
    }

    /** Whether a standby has yet to acknowledge a change. */
    public boolean isBehind() {
        return exists() && !(isSynced && unacknowledged.isEmpty() && !source.hasUnsent());
    }
}
