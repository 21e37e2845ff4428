package io.nexusd.core.jobs.format1;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.Hints;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/**
 * Sends and applies the hints of release 0.5. Either volume of a spilled job may have run it, and has then stored a hint for the other volume.
 * Does no I/O. Not thread-safe.
 */
final class HintExchange {
    private static final int PAGE_BYTES = 128 * 1024;

    /** The hints of release 0.5 are numbered like its rows. Those of this release have the clock of the mesh, which is above this. */
    private static final long FIRST_OWN_NUMBER = 1L << 60;

    /** The hints of a note that are about jobs of this directory. */
    private record Received(Volume volume, Deque<Hint> taken, long through) {}

    private final NotePeers peers;
    private final JobDisk disk;
    private final Deque<Received> received = new ArrayDeque<>();

    /** The last row that the first open hint was compared with. */
    private long row;

    private boolean isWaiting;

    HintExchange(NotePeers peers, JobDisk disk) {
        this.peers = peers;
        this.disk = disk;
    }

    static void count(Volume volume, long number, Hint hint) {
        volume.lastHint = Math.max(volume.lastHint, number);
        volume.lastTakenHint = hint.getTaken() ? Math.max(volume.lastTakenHint, number) : volume.lastTakenHint;
    }

    void add(Volume volume, Hint hint) {
        long number = Math.max(volume.lastHint + 1, peers.clock().next());
        count(volume, number, hint);
        disk.put(Table.HINTS, volume.id, number, Bytes.wrap(hint.toByteArray()), null);
    }

    /** Sends the next page. The hints that delete the replicas of migrated jobs wait until those {@code areReplicated} again. */
    void send(Volume volume, boolean areReplicated) {
        if (volume.isSendingHints
                || volume.lastHint <= volume.confirmedHint
                || !volume.hello.getKnowsYou()
                || disk.isFailing()) {
            return;
        }
        volume.isSendingHints = true;
        disk.whenCommitted(failure -> disk.read(Table.HINTS, volume.id, volume.confirmedHint, PAGE_BYTES, page -> {
            Hints.Builder hints = Hints.newBuilder();
            for (Row stored : page.orElse(List.of())) {
                Hint hint = RowStates.parse(stored, Hint.parser());
                if (stored.number() >= FIRST_OWN_NUMBER && !hint.getTaken() && !areReplicated) {
                    break;
                }
                hints.addHints(hint).setThrough(stored.number());
            }
            volume.isSendingHints = hints.getHintsCount() > 0 && volume.node != null;
            if (volume.isSendingHints) {
                peers.send(
                        volume.node,
                        Note.newBuilder().setVolumes(VolumeNote.newBuilder().setHints(hints)));
            }
        }));
    }

    void onApplied(Volume volume, long through) {
        volume.isSendingHints = false;
        volume.confirmedHint = Math.max(volume.confirmedHint, through);
        disk.delete(Table.HINTS, volume.id, 0, through);
    }

    void onHints(Volume volume, Hints note) {
        Deque<Hint> taken = new ArrayDeque<>();
        for (Hint hint : note.getHintsList()) {
            if (hint.getTaken()) {
                taken.add(hint);
            } else if (volume.hasReplicasHere) {
                Run run = Run.of(hint, volume.id);
                disk.delete(run.storedTable(), run.storedKey(), 1, hint.getThroughRow());
                hint.getRowsList().forEach(one -> disk.delete(run.storedTable(), run.storedKey(), one, one));
            }
        }
        received.add(new Received(volume, taken, note.getThrough()));
    }

    /** Deletes the next rows that other volumes have taken. */
    void advance() {
        if (received.isEmpty() || isWaiting || disk.isFailing()) {
            return;
        }
        Received first = received.element();
        isWaiting = true;
        if (first.taken().isEmpty()) {
            disk.whenCommitted(failure -> {
                isWaiting = false;
                if (failure.isEmpty()) {
                    confirm(received.remove());
                }
            });
            return;
        }
        Hint hint = first.taken().element();
        long lastRow = hint.getRowsCount() == 0 ? hint.getThroughRow() : hint.getRows(hint.getRowsCount() - 1);
        long after = hint.getRowsList().stream()
                .filter(one -> one > row)
                .findFirst()
                .map(next -> next - 1)
                .orElse(row);
        Run run = Run.of(hint, "");
        disk.read(run.table(), run.group(), after, PAGE_BYTES, page -> {
            isWaiting = false;
            page.ifPresent(rows -> {
                rows.stream()
                        .filter(one -> one.number() <= lastRow && names(hint, one))
                        .forEach(one -> disk.delete(one.table(), one.key(), one.number(), one.number()));
                row = rows.isEmpty()
                        ? Long.MAX_VALUE
                        : rows.get(rows.size() - 1).number();
                if (row >= lastRow) {
                    first.taken().remove();
                    row = 0;
                }
            });
        });
    }

    /** A volume that has gone back to a snapshot uses the numbers of rows again, so the job itself is compared. */
    private static boolean names(Hint hint, Row row) {
        int index = Collections.binarySearch(hint.getRowsList(), row.number());
        return row.message()
                .filter(message -> index >= 0
                        ? hint.getNumbers(index) == JobRows.stamp(row.table(), message)
                        : message.number() <= hint.getPublishedThrough())
                .isPresent();
    }

    private void confirm(Received note) {
        Volume volume = note.volume();
        volume.appliedHint = Math.max(volume.appliedHint, note.through());
        if (volume.node != null) {
            peers.send(
                    volume.node,
                    Note.newBuilder().setVolumes(VolumeNote.newBuilder().setApplied(note.through())));
        }
    }

    boolean isBusy() {
        return !received.isEmpty();
    }
}
