package io.nexusd.core.jobs.volumes;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.RowVisitor;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillStamp;
import io.nexusd.model.JobCopy;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.Hints;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;

/** Applies the hints of other volumes, one after the other. Repeating one changes nothing. Does no I/O. Not thread-safe. */
final class HintReader implements RowVisitor {
    /** A note. Each volume has about one open. */
    private record Received(Volume volume, Deque<Hint> hints, long through) {}

    private final JobParts parts;
    private final Deque<Received> received = new ArrayDeque<>();
    /** The hint whose rows are being read; otherwise null. */
    private Hint reading;

    private long row;
    private boolean isWaiting;

    HintReader(JobParts parts) {
        this.parts = parts;
    }

    /** Replicas are deleted unread and at once, before their volume can be away. */
    void add(Volume volume, Hints note) {
        Deque<Hint> taken = new ArrayDeque<>();
        for (Hint hint : note.getHintsList()) {
            if (hint.getTaken()) {
                taken.add(hint);
            } else {
                deleteReplicas(volume, hint);
            }
        }
        received.add(new Received(volume, taken, note.getThrough()));
    }

    void deleteReplicas(Volume owner, Hint hint) {
        RunId run = runOf(hint, owner.id);
        parts.disk().delete(run.storedTable(), run.storedKey(), 1, hint.getThroughRow());
        hint.getRowsList().forEach(one -> parts.disk().delete(run.storedTable(), run.storedKey(), one, one));
    }

    private static RunId runOf(Hint hint, String volume) {
        return new RunId(Table.withId(hint.getTable()).orElseThrow(), hint.getGroup(), volume);
    }

    /** Returns whether hints remain. */
    boolean advance() {
        while (!received.isEmpty() && !isWaiting && !parts.disk().isFailing()) {
            Received first = received.element();
            if (reading == null && !first.hints().isEmpty()) {
                reading = first.hints().remove();
                row = 0;
            }
            if (reading == null) {
                confirm(first);
            } else if (parts.store().spilled(runOf(reading, "")) == 0 || row >= lastRow()) {
                reading = null;
            } else {
                isWaiting = true;
                row = reading.getRowsList().stream()
                        .filter(one -> one > row)
                        .findFirst()
                        .map(next -> next - 1)
                        .orElse(row);
                parts.store().visit(runOf(reading, ""), row, this);
            }
        }
        return !received.isEmpty();
    }

    private long lastRow() {
        return reading.getRowsCount() == 0 ? reading.getThroughRow() : reading.getRows(reading.getRowsCount() - 1);
    }

    private void confirm(Received note) {
        isWaiting = true;
        parts.disk().whenCommitted(failure -> {
            isWaiting = false;
            if (failure.isEmpty()) {
                received.remove();
                note.volume().appliedHint = Math.max(note.volume().appliedHint, note.through());
                if (note.volume().isPresent()) {
                    parts.peers()
                            .send(
                                    note.volume().node,
                                    Note.newBuilder()
                                            .setVolumes(VolumeNote.newBuilder().setApplied(note.through())));
                }
            }
        });
    }

    /** A volume that has gone back to a snapshot uses the numbers of rows again, so the job itself is compared. */
    @Override
    public boolean take(JobCopy job, long itsRow) {
        int index = Collections.binarySearch(reading.getRowsList(), itsRow);

        boolean isTaken = index >= 0
                ? reading.getNumbers(index) == SpillStamp.of(runOf(reading, "").table(), job)
                : job.message().number() <= reading.getPublishedThrough();
        if (isTaken) {
            parts.effects().superseded();
        }
        return isTaken;
    }

    @Override
    public void onPage(long lastRow) {
        isWaiting = false;
        row = lastRow == 0 ? Long.MAX_VALUE : Math.max(row, lastRow);
    }
}
