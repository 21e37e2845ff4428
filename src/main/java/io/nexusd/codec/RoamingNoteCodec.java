package io.nexusd.codec;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.note.RoamingNote;
import io.nexusd.model.note.RoamingNote.Executed;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Piece;
import io.nexusd.model.note.RoamingNote.Roll;
import io.nexusd.model.note.RoamingNote.RollCall;
import io.nexusd.model.note.RoamingNote.Seek;
import io.nexusd.model.note.RoamingNote.Sought;
import io.nexusd.model.note.RoamingNote.Spare;
import io.nexusd.model.note.RoamingNote.Taken;
import io.nexusd.model.note.RoamingNote.Testament;
import io.nexusd.model.note.RoamingNote.Testaments;
import io.nexusd.model.note.RoamingNote.Title;
import io.nexusd.model.note.RoamingNote.Titles;
import io.nexusd.proto.notes.Wire;
import java.util.Optional;

/** The codec of the notes about client ids and sessions. */
final class RoamingNoteCodec {
    private RoamingNoteCodec() {}

    static void encode(RoamingNote note, Wire.Note.Builder out, long nowNs) {
        if (note instanceof Seek seek) {
            out.getSeekBuilder()
                    .setTitle(toWire(seek.title()))
                    .setClean(seek.isClean())
                    .setResumer(seek.resumer());
        } else if (note instanceof Sought sought) {
            out.getSoughtBuilder()
                    .setStamp(sought.stamp())
                    .setForeign(sought.isForeign())
                    .setMovedTo(sought.movedTo());
            sought.will().ifPresent(will -> out.getSoughtBuilder().setWill(toWire(will)));
            sought.spare()
                    .ifPresent(spare -> out.getSoughtBuilder()
                            .setSpare(toWire(spare.copy()))
                            .setSpareHolder(spare.holder().value()));
        } else if (note instanceof Testaments wills) {
            out.getTestamentsBuilder()
                    .setOfNames(wills.isOfNames())
                    .setFirst(wills.isFirst())
                    .addAllChanges(wills.changes().stream()
                            .map(RoamingNoteCodec::toWire)
                            .toList());
        } else if (note instanceof Executed executed) {
            out.getExecutedBuilder()
                    .addAllTitles(executed.titles().stream()
                            .map(RoamingNoteCodec::toWire)
                            .toList());
        } else if (note instanceof RollCall call) {
            out.setRollCall(call.message());
        } else if (note instanceof Roll roll) {
            out.setRoll(roll.message());
        } else if (note instanceof Piece piece) {
            Parcel content = piece.content();
            out.getPieceBuilder()
                    .setSerial(piece.serial())
                    .setOffset(piece.offset())
                    .setLast(piece.isLast())
                    .setStoredBytes(piece.storedBytes())
                    .setPassed(EnvelopeEncoder.toProto(content.passed()))
                    .setTitle(toWire(content.title()))
                    .setState(EnvelopeEncoder.toProto(content.state()))
                    .addAllMessages(NoteCodec.toWire(
                            content.messages().stream()
                                    .map(RoamingNoteCodec::pack)
                                    .toList(),
                            nowNs));
        } else if (note instanceof Taken taken) {
            out.setTaken(taken.serial());
        } else if (note instanceof RoamingNote.Declined declined) {
            out.setSessionDeclined(declined.serial());
        } else if (note instanceof RoamingNote.Ended ended) {
            out.getTitlesBuilder()
                    .addAllEnded(ended.titles().stream()
                            .map(RoamingNoteCodec::toWire)
                            .toList());
        } else if (note instanceof Titles titles) {
            out.getTitlesBuilder()
                    .addAllTitles(titles.titles().stream()
                            .map(RoamingNoteCodec::toWire)
                            .toList());
        }
    }

    /** Null for a note of another kind. */
    static RoamingNote decode(Wire.Note in, long nowNs) {
        return switch (in.getKindCase()) {
            case SEEK ->
                new Seek(
                        fromWire(in.getSeek().getTitle()),
                        in.getSeek().getClean(),
                        in.getSeek().getResumer());
            case SOUGHT -> {
                Wire.Sought sought = in.getSought();
                String movedTo = sought.getMovedTo();
                yield new Sought(
                        sought.getStamp(),
                        sought.getForeign(),
                        movedTo.isEmpty() ? "" : NoteCodec.origin(movedTo),
                        sought.hasWill() ? Optional.of(fromWire(sought.getWill())) : Optional.empty(),
                        sought.hasSpare()
                                ? Optional.of(new Spare(
                                        new NodeId(NoteCodec.origin(sought.getSpareHolder())),
                                        fromWire(sought.getSpare())))
                                : Optional.empty());
            }
            case TESTAMENTS ->
                new Testaments(
                        in.getTestaments().getOfNames(),
                        in.getTestaments().getFirst(),
                        in.getTestaments().getChangesList().stream()
                                .map(RoamingNoteCodec::fromWire)
                                .toList());
            case EXECUTED ->
                new Executed(in.getExecuted().getTitlesList().stream()
                        .map(RoamingNoteCodec::fromWire)
                        .toList());
            case ROLL_CALL -> new RollCall(in.getRollCall());
            case ROLL -> new Roll(in.getRoll());
            case PIECE -> fromWire(in.getPiece(), nowNs);
            case TAKEN -> new Taken(in.getTaken());
            case SESSION_DECLINED -> new RoamingNote.Declined(in.getSessionDeclined());
            case TITLES ->
                in.getTitles().getEndedCount() > 0
                        ? new RoamingNote.Ended(in.getTitles().getEndedList().stream()
                                .map(RoamingNoteCodec::fromWire)
                                .toList())
                        : new Titles(in.getTitles().getTitlesList().stream()
                                .map(RoamingNoteCodec::fromWire)
                                .toList());
            default -> null;
        };
    }

    private static Piece fromWire(Wire.Piece in, long nowNs) {
        return new Piece(
                in.getSerial(),
                in.getOffset(),
                in.getLast(),
                new Parcel(
                        fromWire(in.getTitle()),
                        Bytes.wrap(in.getState().toByteArray()),
                        NoteCodec.fromWire(in.getMessagesList(), nowNs).stream()
                                .map(RoamingNoteCodec::unpack)
                                .toList(),
                        Bytes.wrap(in.getPassed().toByteArray())),
                in.getStoredBytes());
    }

    /** A record needs a number above 0, which retained messages and those of older nodes lack. */
    private static Packed pack(Envelope message) {
        return Packed.of(message.numbered(message.number() + 1));
    }

    private static Envelope unpack(Packed packed) {
        return packed.unpack().numbered(packed.number() - 1);
    }

    private static Wire.Title toWire(Title title) {
        return Wire.Title.newBuilder()
                .setKey(title.key())
                .setOwner(title.owner())
                .setStamp(title.stamp())
                .build();
    }

    private static Wire.Testament toWire(Testament will) {
        return Wire.Testament.newBuilder()
                .setTitle(toWire(will.title()))
                .setWill(EnvelopeEncoder.toProto(will.will()))
                .setDelayMs(will.delayMs())
                .build();
    }

    private static Testament fromWire(Wire.Testament in) {
        return new Testament(fromWire(in.getTitle()), Bytes.wrap(in.getWill().toByteArray()), in.getDelayMs());
    }

    private static Title fromWire(Wire.Title in) {
        return new Title(in.getKey(), in.getOwner(), in.getStamp());
    }
}
