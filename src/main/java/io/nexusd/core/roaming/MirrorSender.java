package io.nexusd.core.roaming;

import io.nexusd.bus.Storage.Changes;
import io.nexusd.bus.Storage.Row;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Standby;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.SessionChanges;
import io.nexusd.proto.notes.Wire.Verdict;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Copies the rows of this server's sessions to the disk of another server, its keeper. A new keeper gets a snapshot, which is read from
 * the local disk in pages, and each commit from then on. Not thread-safe.
 *
 * <p>A page can be older than a commit that is running, and would undo that commit. So during a snapshot, a commit is sent only after the
 * local disk has it. At other times, both disks write at once.
 */
final class MirrorSender implements Standby.Source {
    /** A commit waits this long for the keeper. Later commits wait again only when the keeper has caught up. */
    private static final long COMMIT_WAIT_NS = 1_000_000_000L;

    /** Commits wait for the end of a snapshot during this time after its start, which suffices for a small one. */
    private static final long SNAPSHOT_WAIT_NS = 250_000_000L;

    /** A keeper that falls further behind is replaced. */
    private static final long MAX_LAG_BYTES = 8L * Standby.NOTE_BYTES;

    private static final Changes NOTHING = new Changes(List.of(), List.of());

    /** The committed rows of the sessions. */
    @FunctionalInterface
    interface Pages {
        /** Reads the rows after a key and number. An empty page is the last. */
        Future<List<Row>> after(String key, long number);
    }

    private enum End {
        NONE,
        OF_TRANSACTION,
        OF_SNAPSHOT
    }

    private record Part(Changes changes, long bytes, long through, End end) {}

    /** The one commit that the sessions run at a time. */
    private static final class Commit {
        private final Changes changes;
        private boolean isQueued;
        /** Null until the local disk has it. */
        private Runnable onDone;

        private long storedNs;

        Commit(Changes changes) {
            this.changes = changes;
        }
    }

    private static final class Snapshot {
        private String key = "";
        private long number = Long.MIN_VALUE;
        private boolean isReading;
        private boolean isRead;
    }

    private final NotePeers peers;
    private final Pages pages;
    private final Supplier<String> directory;
    private final Standby standby;
    private final Deque<Part> unsent = new ArrayDeque<>();
    /** The members that have stated their data directory, and so offer to keep a mirror. */
    private final Set<NodeId> keepers = new HashSet<>();

    /** Null while none runs. */
    private Commit commit;
    /** Null unless a part of one has yet to be queued. */
    private Snapshot snapshot;

    private long snapshotBeganNs;
    private long version;
    private long unsentBytes;
    private boolean isSnapshotSent;
    private boolean isLagging;
    private boolean isWanted;

    MirrorSender(NotePeers peers, Pages pages, Supplier<String> directory) {
        this.peers = peers;
        this.pages = pages;
        this.directory = directory;
        standby = new Standby(peers, this);
    }

    Standby standby() {
        return standby;
    }

    void onKeeper(NodeId member) {
        keepers.add(member);
    }

    void onDown(NodeId member) {
        keepers.remove(member);
    }

    /** This server has a session. Until then it needs no keeper. */
    void onSession() {
        isWanted = true;
    }

    /** The local disk begins a commit. One that has failed begins again, with further changes. */
    void onCommitting(Changes changes) {
        isWanted |= changes.puts().stream().anyMatch(row -> !row.key().isEmpty());
        commit = new Commit(changes);
        if (snapshot == null) {
            queueCommit();
        }
    }

    /** The local disk has the commit. The action runs when the keeper has it too, or is not worth waiting for. */
    void onCommitted(Runnable onDone) {
        commit.onDone = onDone;
        commit.storedNs = peers.clock().nowNs();
        if (!commit.isQueued) {
            queueCommit();
        }
    }

    private void queueCommit() {
        commit.isQueued = true;
        if (!standby.exists()) {
            return;
        }
        if (isLagging && unsentBytes > MAX_LAG_BYTES) {
            standby.decline();
        } else {
            version++;
            queue(commit.changes, End.OF_TRANSACTION);
        }
    }

    private void queue(Changes changes, End end) {
        List<Changes> parts = ChangeNotes.split(changes);
        for (int i = 0; i < parts.size(); i++) {
            boolean isLast = i == parts.size() - 1;
            Part part = new Part(
                    parts.get(i),
                    ChangeNotes.bytes(parts.get(i)),
                    isLast ? version : version - 1,
                    isLast ? end : End.NONE);
            unsent.add(part);
            unsentBytes += part.bytes();
        }
    }

    void onVerdict(NodeId from, Verdict verdict) {
        if (verdict.getSerial() == 0 && verdict.getAccepted()) {
            standby.onStaleReplica(from);
        } else {
            standby.onVerdict(from, verdict);
        }
    }

    /** Sends and completes what is due; returns whether a commit waits. */
    boolean advance() {
        standby.choose(
                keeper -> !peers.isReachable(keeper) || peers.isDraining(keeper),
                isWanted && !peers.isDraining(peers.self()));
        standby.flush();
        if (snapshot != null) {
            continueSnapshot(snapshot);
            standby.flush();
        }
        if (commit == null || commit.onDone == null) {
            return false;
        }
        if (awaitsKeeper()) {
            if (peers.clock().nowNs() - commit.storedNs < COMMIT_WAIT_NS) {
                return true;
            }
            isLagging = true;
        }
        Runnable onDone = commit.onDone;
        commit = null;
        onDone.run();
        return false;
    }

    private boolean awaitsKeeper() {
        // One commit may be on its way.
        isLagging &= !standby.hasReceived(version - 1);
        boolean isEarly = peers.clock().nowNs() - snapshotBeganNs < SNAPSHOT_WAIT_NS;
        return standby.exists()
                && !isLagging
                && !(isEarly ? standby.hasAcknowledged(version) : standby.hasReceived(version));
    }

    private void continueSnapshot(Snapshot current) {
        if (current.isRead) {
            // The pages may have a part of the running commit.
            if (commit == null || commit.isQueued) {
                snapshot = null;
                queue(NOTHING, End.OF_SNAPSHOT);
            }
        } else if (!current.isReading && unsentBytes < Standby.NOTE_BYTES) {
            current.isReading = true;
            pages.after(current.key, current.number).onComplete(page -> {
                if (current.equals(snapshot) && page.succeeded()) {
                    onPage(page.result());
                } else if (current.equals(snapshot)) {
                    standby.decline();
                }
            });
        }
    }

    private void onPage(List<Row> rows) {
        snapshot.isReading = false;
        snapshot.isRead = rows.isEmpty();
        if (!rows.isEmpty()) {
            snapshot.key = rows.getLast().key();
            snapshot.number = rows.getLast().number();
            queue(new Changes(List.of(), rows), End.OF_TRANSACTION);
        }
    }

    /** Whether commits are on the local disk alone. */
    boolean lacksMirror() {
        return isWanted && !standby.hasAcknowledged(isLagging ? version : 0);
    }

    /** While commits wait for the keeper, the sessions are charged for what is unsent. */
    long heldBytes() {
        return isLagging || commit == null ? unsentBytes : 0;
    }

    @Override
    public boolean suits(NodeId member) {
        return keepers.contains(member);
    }

    @Override
    public void restart() {
        unsent.clear();
        unsentBytes = 0;
        isLagging = false;
        isSnapshotSent = false;
        snapshot = null;
        if (standby.exists()) {
            snapshot = new Snapshot();
            snapshotBeganNs = peers.clock().nowNs();
            queue(NOTHING, End.OF_TRANSACTION);
        }
        if (commit != null && commit.onDone == null) {
            commit.isQueued = false;
        }
    }

    @Override
    public boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    @Override
    public Standby.Sent send(NodeId to, long serial, boolean isFirst) {
        Part part = unsent.remove();
        unsentBytes -= part.bytes();
        isSnapshotSent |= part.end() == End.OF_SNAPSHOT;
        SessionChanges.Builder note = ChangeNotes.encode(
                        part.changes(),
                        serial,
                        isFirst,
                        part.end() != End.NONE,
                        peers.clock().nowNs())
                .setCompletes(part.end() == End.OF_SNAPSHOT)
                .setDirectory(isFirst ? directory.get() : "");
        peers.send(to, Note.newBuilder().setMirrorChanges(note));
        return new Standby.Sent(part.through(), isSnapshotSent);
    }

    @Override
    public Note releaseNote() {
        return Note.newBuilder()
                .setMirrorChanges(SessionChanges.getDefaultInstance())
                .build();
    }
}
