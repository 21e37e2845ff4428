package io.nexusd.core.roaming;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Range;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Standby;
import io.nexusd.core.session.storage.SessionImage;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.SessionChanges;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * Commits the rows of this node's sessions at a keeper, in place of a local disk. Without a keeper, commits complete in memory so that
 * messages keep flowing, and the next keeper gets a snapshot. Does no I/O. Not thread-safe.
 */
final class RemoteJournal implements Standby.Source {
    private static final int MAX_DEPARTED = 16_384;
    static final int DEPARTED_BYTES = 64;

    private record Part(Storage.Changes changes, long version, boolean isLast) {}

    private record Commit(long version, List<Range> deletes, Runnable onDone) {}

    private final NotePeers peers;

    private final Standby standby;
    private final SessionImage image = new SessionImage();
    /** At most a snapshot and one transaction, because the sessions wait for each commit. */
    private final Deque<Part> unsent = new ArrayDeque<>();

    private final Deque<Commit> commits = new ArrayDeque<>();
    /** The sessions that have left while no keeper knew. Their next node may have had none either, so the last keeper may have the only copy. */
    private final Set<Integer> departed = BoundedMap.newSet(MAX_DEPARTED);

    private long version;
    private long completedVersion;
    private long storedVersion;
    private long keptNs;

    RemoteJournal(NotePeers peers) {
        this.peers = peers;
        standby = new Standby(peers, this);
        keptNs = peers.clock().nowNs();
    }

    Standby standby() {
        return standby;
    }

    void commit(Storage.Changes changes, Runnable onDone) {
        image.apply(changes);
        commits.add(new Commit(++version, changes.deletes(), onDone));
        if (!standby.exists()) {
            noteDepartures(changes.deletes());
        }
        queue(changes);
    }

    private void noteDepartures(List<Range> deletes) {
        if (!wasStored()) {
            return;
        }
        for (Range range : deletes) {
            if (range.from() == SessionRowCodec.HEAD && !image.hasSession(range.key())) {
                departed.add(range.key().hashCode());
            }
        }
    }

    private void queue(Storage.Changes changes) {
        if (standby.exists()) {
            List<Storage.Changes> parts = ChangeNotes.split(changes);
            for (int i = 0; i < parts.size(); i++) {
                unsent.add(new Part(parts.get(i), version, i == parts.size() - 1));
            }
        }
    }

    void onVerdict(NodeId from, Verdict verdict) {
        if (verdict.getVacancy() != Verdict.Vacancy.NO_VACANCY) {
            standby.onVacancy(from, false);
        } else if (verdict.getSerial() == 0 && verdict.getAccepted()) {
            standby.onStaleReplica(from);
        } else {
            standby.onVerdict(from, verdict);
        }
    }

    /** Whether a keeper has acknowledged every commit that has completed. */
    boolean isStored() {
        return storedVersion >= completedVersion;
    }

    boolean wasStored() {
        return storedVersion > 0;
    }

    /** Whether keepers are in reach, and all have declined. */
    boolean isDeclined() {
        return version > 0 && !standby.exists() && peers.placement().keeper().isPresent();
    }

    /** Sends and completes what is due; returns whether a commit waits. */
    boolean advance() {
        if (version == 0) {
            return false;
        }
        standby.choose(this::isLost, true);
        if (!standby.exists()) {
            // The successor of a draining keeper may have declined.
            standby.unreleased().filter(this::isDrainingToDisk).toList().forEach(standby::appoint);
        }
        standby.flush();
        keptNs = standby.exists() ? peers.clock().nowNs() : keptNs;
        while (!commits.isEmpty() && (standby.hasAcknowledged(commits.element().version()) || !mayBeStored())) {
            completedVersion = commits.element().version();
            commits.remove().onDone().run();
        }
        if (standby.hasAcknowledged(completedVersion)) {
            storedVersion = completedVersion;
        }
        return !commits.isEmpty();
    }

    private boolean isDrainingToDisk(NodeId keeper) {
        return peers.isDraining(keeper)
                && peers.isReachable(keeper)
                && peers.placement().hasDisk(keeper);
    }

    private boolean mayBeStored() {
        return standby.exists()
                || (peers.clock().nowNs() - keptNs < NotePeers.PATIENCE_NS
                        && peers.placement().expectsKeeper());
    }

    /** A draining keeper without a successor of its rank serves until it exits, so that the rows stay on its disk. */
    private boolean isLost(NodeId keeper) {
        return !peers.isReachable(keeper)
                || (peers.isDraining(keeper)
                        && standby.candidate()
                                .filter(next -> !peers.rank(next).isBelow(peers.rank(keeper)))
                                .isPresent());
    }

    long heldBytes() {
        return image.bytesWithoutMessages() + (long) DEPARTED_BYTES * departed.size();
    }

    @Override
    public boolean suits(NodeId member) {
        return peers.placement().isAbove(member);
    }

    @Override
    public void restart() {
        commits.forEach(commit -> noteDepartures(commit.deletes()));
        if (!departed.isEmpty()) {
            image.keys().forEach(key -> departed.remove(key.hashCode()));
        }
        unsent.clear();
        queue(new Storage.Changes(List.of(), image.rows()));
    }

    @Override
    public boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    @Override
    public Standby.Sent send(NodeId to, long serial, boolean isFirst) {
        Part part = unsent.remove();
        SessionChanges.Builder note = ChangeNotes.encode(
                part.changes(), serial, isFirst, part.isLast(), peers.clock().nowNs());
        if (isFirst) {
            note.addAllDeparted(departed);
        }
        peers.send(to, Note.newBuilder().setSessionChanges(note));
        return new Standby.Sent(part.isLast() ? part.version() : part.version() - 1, part.isLast());
    }

    @Override
    public Note releaseNote() {
        return Note.newBuilder()
                .setSessionChanges(SessionChanges.newBuilder().addAllDeparted(departed))
                .build();
    }
}
