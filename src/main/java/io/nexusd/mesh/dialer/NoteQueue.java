package io.nexusd.mesh.dialer;

import io.nexusd.model.Bytes;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

/** The notes for one peer. They share their sequence numbers with its messages, and are kept until it acknowledges them. Not thread-safe. */
final class NoteQueue {
    /** Far more than the windows of the protocols allow. One note may exceed it. */
    private static final long MAX_BYTES = 64L * 1024 * 1024;

    private static final int OVERHEAD_BYTES = 64;
    private static final Bytes HOLE =
            Bytes.wrap(Note.newBuilder().setHole(true).build().toByteArray());

    /** A note waits while more than this of higher priorities is unacknowledged, because nothing overtakes what is on the wire. It is also the share of bulk notes. */
    private static final int BUSY_BYTES = 64 * 1024;

    /** The highest first. Notes keep their order within a priority. */
    enum Priority {
        NORMAL,
        HANDOVER,
        BULK
    }

    /** A note that was sent. */
    record Numbered(long sequence, Bytes note, Priority priority) {}

    private final Deque<Bytes> unsent = new ArrayDeque<>();
    private final Deque<Bytes> handover = new ArrayDeque<>();
    private final Deque<Bytes> bulk = new ArrayDeque<>();
    private final Deque<Numbered> sent = new ArrayDeque<>();
    private final Deque<Numbered> again = new ArrayDeque<>();
    private long bytes;
    private boolean hasHole;

    /** Adds a note. Returns false if the queue was full, and has discarded all that were not sent. */
    boolean add(Bytes note, Priority priority) {
        if (bytes > MAX_BYTES) {
            unsent.clear();
            handover.clear();
            bulk.clear();
            bytes = 0;
            hasHole = true;
            return false;
        }
        queue(priority).add(note);
        bytes += Math.min(MAX_BYTES / 4, note.size()) + OVERHEAD_BYTES;
        return true;
    }

    /** Messages were dropped. The peer learns it after the waiting notes, which name their topics, and before any later message. */
    void addHole() {
        hasHole = true;
    }

    /** Whether a note that was never sent is due. */
    boolean hasUnsent() {
        Priority next = next();
        return next == Priority.NORMAL || isBulkWithinShare() || (!queue(next).isEmpty() && !isBusyAbove(next));
    }

    private Priority next() {
        if (hasHole || !unsent.isEmpty()) {
            return Priority.NORMAL;
        }
        return handover.isEmpty() || isBulkWithinShare() ? Priority.BULK : Priority.HANDOVER;
    }

    /** Otherwise a long handover of jobs would leave no time for a small log. */
    private boolean isBulkWithinShare() {
        return !bulk.isEmpty() && bulk.element().size() + sentBytes(Priority.BULK::equals) <= BUSY_BYTES;
    }

    private Deque<Bytes> queue(Priority priority) {
        return switch (priority) {
            case NORMAL -> unsent;
            case HANDOVER -> handover;
            case BULK -> bulk;
        };
    }

    private boolean isBusyAbove(Priority priority) {
        return sentBytes(other -> other.compareTo(priority) < 0) > BUSY_BYTES;
    }

    private long sentBytes(Predicate<Priority> isCounted) {
        return sent.stream()
                .filter(one -> isCounted.test(one.priority()))
                .mapToLong(one -> one.note().size())
                .sum();
    }

    /** Whether no note waits or is unacknowledged. */
    boolean isEmpty() {
        return !hasUnsent() && sent.isEmpty() && again.isEmpty();
    }

    /** The size of the notes that were never sent. */
    long bytes() {
        return bytes;
    }

    /** Takes the next note that was never sent. */
    Numbered takeUnsent(long sequence) {
        Priority priority = next();
        Bytes note = queue(priority).poll();
        if (note == null) {
            note = HOLE;
            hasHole = false;
        } else {
            bytes -= Math.min(MAX_BYTES / 4, note.size()) + OVERHEAD_BYTES;
        }
        sent.add(new Numbered(sequence, note, priority));
        return sent.getLast();
    }

    /** The number of the next note to be sent again, the largest number for none. */
    long nextAgain() {
        return again.isEmpty() ? Long.MAX_VALUE : again.peek().sequence();
    }

    Numbered takeAgain() {
        sent.add(again.remove());
        return sent.getLast();
    }

    void acknowledge(long throughSequence) {
        while (!sent.isEmpty() && sent.peek().sequence() <= throughSequence) {
            sent.remove();
        }
    }

    /** A new link is up: the notes after this number are to be sent again. */
    void relink(long lastReceivedSequence) {
        while (!sent.isEmpty()) {
            again.addFirst(sent.removeLast());
        }
        again.removeIf(note -> note.sequence() <= lastReceivedSequence);
    }
}
