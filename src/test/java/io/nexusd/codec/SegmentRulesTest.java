package io.nexusd.codec;

import static io.nexusd.testkit.Messages.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.model.Bytes;
import io.nexusd.proto.notes.Wire.Note;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SegmentRulesTest {
    private static final String SERIES = "group: '$share/w/j' series: 'p1' ";
    private static final String HEAD = "head { " + SERIES + "owner: 'a' }";
    private static final String FULL_SET = "'" + "x".repeat(128) + "'";
    private static final String LONG_SET = "'" + "x".repeat(129) + "'";
    /** An empty bitmap in the portable format of Roaring. */
    private static final String NO_INDEXES = "indexes: '\\072\\060\\0\\0\\0\\0\\0\\0'";

    private static Note note(String content, int jobs) {
        String messages = "messages { source: 'a' topic: 'j' } ".repeat(jobs);
        return parse(Note.class, "segments { note { " + content + " } jobs { " + messages + " } }");
    }

    private static Optional<Note> receive(Note note) {
        return NoteRules.parse(Bytes.wrap(note.toByteArray()));
    }

    private static String part(String content) {
        return "merge { parts { " + content + " } }";
    }

    /** A head in each place where a note has one. */
    private static Stream<String> everywhere(String fields) {
        String head = "head { " + fields + " }";
        return Stream.of(
                part(head),
                part(HEAD + " predecessors { " + head + " }"),
                "compare { digests { " + head + " } }",
                "stored { digests { " + head + " } }");
    }

    static Stream<String> valid() {
        return Stream.concat(
                everywhere(SERIES + "owner: 'a' replica: 'b' size: 1024 ended: " + FULL_SET + " offered: " + FULL_SET),
                Stream.of(
                        "received: true",
                        part(HEAD + " statuses { slot: 0 } statuses { slot: 1023 } predecessors { " + HEAD
                                + " slot: 1023 }"),
                        "compare { digests { " + HEAD + " bodies: " + FULL_SET + " } }",
                        "compare { finished { " + SERIES + NO_INDEXES + " } }"));
    }

    @ParameterizedTest
    @MethodSource("valid")
    void shouldPassANoteAtTheLimits(String content) {
        assertThat(receive(note(content, 0))).contains(note(content, 0));
    }

    static Stream<String> invalid() {
        Stream<String> heads = Stream.of(
                        "series: 'p1' owner: 'a'",
                        "group: '$share/w/j' owner: 'a'",
                        "group: '$share/w/j' series: 'p 1' owner: 'a'",
                        SERIES,
                        SERIES + "owner: 'a' replica: 'a'",
                        SERIES + "owner: 'a' index: -1",
                        SERIES + "owner: 'a' size: 1025",
                        SERIES + "owner: 'a' size: -1",
                        SERIES + "owner: 'a' ended: " + LONG_SET,
                        SERIES + "owner: 'a' offered: " + LONG_SET)
                .flatMap(SegmentRulesTest::everywhere);
        return Stream.concat(
                heads,
                Stream.of(
                        part(HEAD + " statuses { slot: 1024 }"),
                        part(HEAD + " statuses { slot: -1 }"),
                        part(HEAD + " predecessors { " + HEAD + " slot: 1024 }"),
                        part(HEAD + " revisions: 0"),
                        part(HEAD + " slots: 0 revisions: 0"),
                        "compare { digests { " + HEAD + " bodies: " + LONG_SET + " } }",
                        "compare { finished { " + SERIES + "indexes: 'malformed' } }",
                        "compare { finished { series: 'p1' " + NO_INDEXES + " } }"));
    }

    @ParameterizedTest
    @MethodSource("invalid")
    void shouldRefuseAnInvalidNote(String content) {
        Note note = note(content, 0);
        assertThatThrownBy(() -> receive(note)).isInstanceOf(NoteRules.Invalid.class);
    }

    @Test
    void shouldNeedOneValidSlotForEachJob() {
        assertThat(receive(note(part(HEAD + " slots: 1023 revisions: 0"), 1))).isPresent();
        assertThatThrownBy(() -> receive(note(part(HEAD + " slots: 1024 revisions: 0"), 1)))
                .hasMessageContaining("out of range");
        assertThatThrownBy(() -> receive(note(part(HEAD), 1))).hasMessageContaining("slots and jobs differ");
    }
}
