package io.nexusd.mesh.dialer;

import io.nexusd.model.Bytes;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Deque;

/** The notes for one peer. They share their sequence numbers with its messages, and are kept until it acknowledges them. Not thread-safe. */
final class NoteQueue {
    /** Far more than the windows of the protocols allow. One note may exceed it. */
    private static final long MAX_BYTES = 64L * 1024 * 1024;

    private static final int OVERHEAD_BYTES = 64;
    private static final Bytes HOLE =
            Bytes.wrap(Note.newBuilder().setHole(true).build().toByteArray());

    /** A note that was sent. */
    record Numbered(long sequence, Bytes note) {}

    private final Deque<Bytes> unsent = new ArrayDeque<>();
    private final Deque<Numbered> sent = new ArrayDeque<>();
    private final Deque<Numbered> again = new ArrayDeque<>();
    private long bytes;
    private boolean hasHole;

    /** Adds a note. Returns false if the queue was full, and has discarded all that were not sent. */
    boolean add(Bytes note) {
        if (bytes > MAX_BYTES) {
            unsent.clear();
            bytes = 0;
            hasHole = true;
            return false;
        }
        unsent.add(note);
        bytes += Math.min(MAX_BYTES / 4, note.size()) + OVERHEAD_BYTES;
        return true;
    }

    /** Messages were dropped. The peer learns it after the waiting notes, which name their topics, and before any later message. */
    void addHole() {
        hasHole = true;
    }

    boolean hasUnsent() {
        return hasHole || !unsent.isEmpty();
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
        Bytes note = unsent.poll();
        if (note == null) {
            note = HOLE;
            hasHole = false;
        } else {
            bytes -= Math.min(MAX_BYTES / 4, note.size()) + OVERHEAD_BYTES;
        }
        sent.add(new Numbered(sequence, note));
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
