package io.nexusd.codec;

import static io.nexusd.testkit.Messages.parse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NoteRulesTest {
    private static Optional<Note> receive(String text) {
        return NoteRules.parse(Bytes.wrap(parse(Note.class, text).toByteArray()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hello: false",
                "claimed { id: 1 }",
                "sought { stamp: 1 }",
                "status { occasion: 9 }",
                "wave { author: 'a' content { census {} } }"
            })
    void shouldPassAValidNoteOnUnchanged(String text) {
        assertThat(receive(text)).contains(parse(Note.class, text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "call { method: 9 }", "call_outcome { presence: 9 }", "wave { author: 'a' }"})
    void shouldIgnoreANoteOfALaterVersion(String text) {
        assertThat(receive(text)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wave { content { hole: true } }",
                "wave { author: 'a' content { hello: true } }",
                "echo { author: 'a' answers { content { counted { groups { group: 'x' } } } } }",
                "retained { changes { topic: '#' } }",
                "status { facts { origin: 'a' heirs: '' } }",
                "fetch { filters: '#/a' }",
                "groups { rosters { node: 'a' groups { group: 'x' } } }",
                "report { outcomes { result: 9 } }",
                "keys { note { submissions { jobs {} } } }",
                "returned { owners: '' }",
                "census { action: 9 }",
                "sought { spare {} }",
                "roll_call { limit: -1 }"
            })
    void shouldRefuseWhatNoNodeSends(String text) {
        assertThatThrownBy(() -> receive(text)).isInstanceOf(NoteRules.Invalid.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"groups: 'x'", "messages { topic: 't' }", "messages { source: 'a' topic: 't' records: 'x' }"})
    void shouldRefuseMalformedJobsWhenTheyAreDecoded(String text) {
        assertThatThrownBy(() -> JobCodec.decode(parse(Wire.Jobs.class, text), 0))
                .isInstanceOf(NoteRules.Invalid.class);
    }

    @Test
    void shouldKeepDelayAndLifetimeOfAJobOnANodeWithAnotherClock() {
        Envelope message = new Envelope("m", "t", Bytes.utf8("x"), "", 0, "n", false, "", 9, Map.of(), 9_000_000);
        JobCopy job = new JobCopy("$share/g/t", Packed.of(message.numbered(1)), JobStatus.due(2, 5, "failed", 0));

        JobCopy received =
                JobCodec.decode(JobCodec.encode(List.of(job, job), 0), 77).get(1);

        assertThat(received.id()).isEqualTo(job.id());
        assertThat(received.status()).isEqualTo(JobStatus.due(2, 5, "failed", 77));
        assertThat(received.message().expiresNs()).isEqualTo(9_000_077);
    }
}
