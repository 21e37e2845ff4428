package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.codec.NoteRules;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelopes;
import io.nexusd.model.Settings;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NoteQueueTest {
    private final Outbox outbox = new Outbox(100, 1_000_000, 1);

    @Test
    void shouldSendNotesAndMessagesAgainInTheirFirstOrder() {
        offer();
        outbox.notes().add(Bytes.utf8("a"), NoteQueue.Priority.NORMAL);
        assertThat(sent()).containsExactly("note 1", "batch 2");
        outbox.notes().addHole();
        offer();
        assertThat(sent()).containsExactly("note 3", "batch 4");
        offer();
        outbox.notes().add(Bytes.utf8("b"), NoteQueue.Priority.NORMAL);
        outbox.relink(1);
        assertThat(sent()).containsExactly("batch 2", "note 3", "batch 4", "note 5", "batch 6");
        outbox.acknowledge(5);
        outbox.relink(5);
        assertThat(sent()).containsExactly("batch 6");
    }

    @Test
    void shouldReplaceTooManyNotesByAHole() {
        Bytes note = Bytes.wrap(new byte[1 << 20]);
        assertThat(IntStream.range(0, 1000)
                        .takeWhile(i -> outbox.notes().add(note, NoteQueue.Priority.NORMAL))
                        .count())
                .isEqualTo(64);
        assertThat(NoteRules.parse(outbox.nextNote(0).note()))
                .contains(Note.newBuilder().setHole(true).build());
        assertThat(sent()).isEmpty();
    }

    private void offer() {
        outbox.queue()
                .offer(
                        new Outbox.Entry(Envelopes.message("m", "t"), EncodedEnvelope.EMPTY, true, List.of(), 0, 0),
                        Settings.BackpressurePolicy.DROP_OLDEST,
                        0,
                        null);
    }

    private List<String> sent() {
        List<String> frames = new ArrayList<>();
        while (true) {
            NoteQueue.Numbered note = outbox.nextNote(0);
            Outbox.Batch batch = note == null ? outbox.nextBatch(0) : null;
            if (note == null && batch == null) {
                return frames;
            }
            frames.add(note == null ? "batch " + batch.firstSequence() : "note " + note.sequence());
        }
    }

    @Test
    void shouldSendLargeBulkNotesWhenTheOthersAreAcknowledged() {
        outbox.notes().add(Bytes.wrap(new byte[70_000]), NoteQueue.Priority.BULK);
        outbox.notes().add(Bytes.wrap(new byte[100_000]), NoteQueue.Priority.NORMAL);

        NoteQueue.Numbered first = outbox.nextNote(0);
        assertThat(first.priority()).isEqualTo(NoteQueue.Priority.NORMAL);
        assertThat(outbox.nextNote(0)).isNull();
        outbox.acknowledge(first.sequence());
        assertThat(outbox.notes().isEmpty()).isFalse();
        assertThat(outbox.nextNote(0).priority()).isEqualTo(NoteQueue.Priority.BULK);
    }

    @Test
    void shouldGiveBulkNotesASmallShareOfABusyLink() {
        Bytes large = Bytes.wrap(new byte[100_000]);
        outbox.notes().add(large, NoteQueue.Priority.NORMAL);
        outbox.notes().add(large, NoteQueue.Priority.HANDOVER);
        IntStream.range(0, 2).forEach(i -> outbox.notes().add(Bytes.wrap(new byte[40_000]), NoteQueue.Priority.BULK));

        assertThat(outbox.nextNote(0).priority()).isEqualTo(NoteQueue.Priority.NORMAL);
        assertThat(outbox.nextNote(0).priority()).isEqualTo(NoteQueue.Priority.BULK);
        assertThat(outbox.nextNote(0)).isNull();
    }

    @Test
    void shouldSendAHandoverAfterReplicasAndBeforeLogs() {
        Bytes large = Bytes.wrap(new byte[100_000]);
        List.of(NoteQueue.Priority.BULK, NoteQueue.Priority.HANDOVER, NoteQueue.Priority.NORMAL)
                .forEach(priority -> outbox.notes().add(large, priority));

        for (NoteQueue.Priority expected : NoteQueue.Priority.values()) {
            NoteQueue.Numbered note = outbox.nextNote(0);
            assertThat(note.priority()).isEqualTo(expected);
            assertThat(outbox.nextNote(0)).isNull();
            outbox.acknowledge(note.sequence());
        }
    }
}
