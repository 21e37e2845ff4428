package io.nexusd.codec;

import io.nexusd.model.NodeId;
import io.nexusd.model.note.Note;
import io.nexusd.model.note.RetainedNote;
import io.nexusd.model.note.WaveNote.Answer;
import io.nexusd.model.note.WaveNote.Echo;
import io.nexusd.model.note.WaveNote.Wave;
import io.nexusd.proto.notes.Wire;
import java.util.Optional;

/** The codec of the notes that only neighbours in a sparse mesh exchange. */
final class RelayedNoteCodec {
    private RelayedNoteCodec() {}

    static void encode(Note note, Wire.Note.Builder out, long nowNs) {
        if (note instanceof Wave wave) {
            out.getWaveBuilder()
                    .setAuthor(wave.author().value())
                    .setId(wave.id())
                    .setRound(wave.round())
                    .setContent(NoteCodec.toWire(wave.content(), nowNs));
        } else if (note instanceof Echo echo) {
            Wire.Echo.Builder answers =
                    out.getEchoBuilder().setAuthor(echo.author().value()).setId(echo.id());
            echo.answers()
                    .forEach(answer -> answers.addAnswersBuilder()
                            .setContent(NoteCodec.toWire(answer.content(), nowNs))
                            .addAllMembers(
                                    answer.members().stream().map(NodeId::value).toList()));
        } else if (note instanceof RetainedNote retained) {
            Wire.Retained.Builder changes = out.getRetainedBuilder();
            retained.changes()
                    .forEach(change -> changes.addChangesBuilder()
                            .setTopic(change.topic())
                            .setTimestampMs(change.timestampMs())
                            .setSource(change.source())
                            .setMessageId(change.messageId())
                            .setCleared(change.isCleared()));
        }
    }

    /** Empty for a note of another kind. */
    static Optional<Note> decode(Wire.Note in, long nowNs) {
        return switch (in.getKindCase()) {
            case WAVE -> {
                Wire.Wave wave = in.getWave();
                yield content(wave.getContent(), nowNs)
                        .map(content -> new Wave(new NodeId(wave.getAuthor()), wave.getId(), wave.getRound(), content));
            }
            case ECHO ->
                Optional.of(new Echo(
                        new NodeId(in.getEcho().getAuthor()),
                        in.getEcho().getId(),
                        in.getEcho().getAnswersList().stream()
                                .flatMap(answer -> answer(answer, nowNs).stream())
                                .toList()));
            case RETAINED ->
                Optional.of(new RetainedNote(in.getRetained().getChangesList().stream()
                        .map(change -> new RetainedNote.Change(
                                NoteCodec.topic(change.getTopic()),
                                change.getTimestampMs(),
                                change.getSource(),
                                change.getMessageId(),
                                change.getCleared()))
                        .toList()));
            default -> Optional.empty();
        };
    }

    private static Optional<Answer> answer(Wire.Echo.Answer in, long nowNs) {
        return content(in.getContent(), nowNs)
                .map(content -> new Answer(
                        content, in.getMembersList().stream().map(NodeId::new).toList()));
    }

    private static Optional<Note> content(Wire.Note in, long nowNs) {
        if (in.hasWave() || in.hasEcho() || in.hasHello()) {
            throw new IllegalArgumentException("a wave cannot carry a note of the kind " + in.getKindCase());
        }
        return NoteCodec.fromWire(in, nowNs);
    }
}
