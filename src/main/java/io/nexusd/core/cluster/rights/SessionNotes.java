package io.nexusd.core.cluster.rights;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.model.Bytes;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.security.Sha256;
import java.util.List;
import java.util.Optional;

/** The rules for notes about MQTT sessions, durable subscriptions and forwarded calls. A sidecar deals only with those of its principal. */
final class SessionNotes {
    private static final int OWNER_DIGITS = 32;

    /** See {@code session_rows.proto}. */
    private static final long FIRST_PART = 16;

    private SessionNotes() {}

    private static boolean owns(Sidecar sidecar, Wire.Title epoch) {
        return epoch.getOwner().equals(Sha256.hex(sidecar.rights().principal()).substring(0, OWNER_DIGITS));
    }

    /** The node that continues a session acts with the rights of the caller in its state, which is field 2 of each kind of state. */
    private static boolean isOwnState(Sidecar sidecar, ByteString state) {
        try {
            Stored.Caller caller = Stored.Owned.parseFrom(state).getCaller();
            return caller.getPrincipal().equals(sidecar.rights().principal()) && caller.getRolesCount() == 0;
        } catch (InvalidProtocolBufferException e) {
            return false;
        }
    }

    private static boolean isOwn(Sidecar sidecar, Wire.Testament replica) {
        return owns(sidecar, replica.getTitle())
                && (replica.getWill().isEmpty() || isOwnState(sidecar, replica.getWill()));
    }

    static Optional<Note> seekFrom(Sidecar sidecar, Note note) {
        return sidecar.require(owns(sidecar, note.getSeek().getTitle()), note);
    }

    static Optional<Note> soughtFrom(Sidecar sidecar, Note note) {
        return sought(
                sidecar,
                Note.newBuilder()
                        .setSought(note.getSought().toBuilder().clearStoredFor())
                        .build());
    }

    static Optional<Note> sought(Sidecar sidecar, Note note) {
        Wire.Sought.Builder sought = note.getSought().toBuilder();
        if (sought.hasWill() && !isOwn(sidecar, sought.getWill())) {
            sought.clearWill();
        }
        if (sought.hasSpare() && !isOwn(sidecar, sought.getSpare())) {
            sought.clearSpare().clearSpareHolder();
        }
        return Optional.of(Note.newBuilder().setSought(sought).build());
    }

    static Optional<Note> pieceFrom(Sidecar sidecar, Note note) {
        Wire.Piece piece = note.getPiece();
        return sidecar.require(
                        owns(sidecar, piece.getTitle()) && (!piece.getLast() || isOwnState(sidecar, piece.getState())),
                        note)
                .filter(own -> sidecar.admitsReading(piece.getMessagesList()));
    }

    static Optional<Note> pieceTo(Sidecar sidecar, Note note) {
        return sidecar.require(owns(sidecar, note.getPiece().getTitle()), note)
                .filter(own -> sidecar.admitsReading(note.getPiece().getMessagesList()));
    }

    /** Offers go to all members, so those for other principals are left out without an audit. */
    static Optional<Note> offersTo(Sidecar sidecar, Note note) {
        List<Wire.PageOffers.Offer> own = note.getPageOffers().getOffersList().stream()
                .filter(offer -> owns(sidecar, offer.getTitle()))
                .filter(offer ->
                        offer.getMessagesList().stream().allMatch(row -> sidecar.admitsReading(row.getMessageList())))
                .toList();
        return Optional.of(Note.newBuilder()
                .setPageOffers(Wire.PageOffers.newBuilder().addAllOffers(own))
                .build());
    }

    static Optional<Note> pageAnswerFrom(Sidecar sidecar, Note note) {
        return sidecar.require(owns(sidecar, note.getPageAnswer().getTitle()), note);
    }

    static Optional<Note> changesFrom(Sidecar sidecar, Note note) {
        return sidecar.require(
                note.getSessionChanges().getPutsList().stream().allMatch(row -> isOwnRow(sidecar, row)), note);
    }

    /** The parts of a session are appended to its state, so they could replace the caller. */
    private static boolean isOwnRow(Sidecar sidecar, Wire.SessionChanges.Row row) {
        if (row.getKey().isEmpty()) {
            return true;
        }
        Bytes state = Bytes.wrap(row.getState().toByteArray());
        try {
            if (row.getNumber() == SessionRowCodec.HEAD) {
                SessionRowCodec.Head head = SessionRowCodec.head(row.getKey(), state);
                return owns(sidecar, head.epoch()) && isOwnState(sidecar, EnvelopeEncoder.toProto(head.state()));
            }
            return row.getNumber() < FIRST_PART
                    || row.getNumber() >= SessionRowCodec.FIRST_MESSAGE
                    || !SessionRowCodec.client(state).hasCaller();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** A sidecar stops only the publishers of topics to which it could subscribe. */
    static Optional<Note> fullFrom(Sidecar sidecar, Note note) {
        Wire.FullSessions all = note.getFullSessions();
        return Optional.of(Note.newBuilder()
                .setFullSessions(all.toBuilder()
                        .clearFull()
                        .addAllFull(Sidecar.only(
                                all.getFullList(), one -> sidecar.rights().mayRead(one.getFilter()))))
                .build());
    }

    /** A sidecar learns only of the filters that concern its publishes, and not the names of other applications. */
    static Optional<Note> fullTo(Sidecar sidecar, Note note) {
        Wire.FullSessions all = note.getFullSessions();
        Wire.FullSessions.Builder concerning = Wire.FullSessions.newBuilder()
                .addAllFreed(Sidecar.only(all.getFreedList(), sidecar.rights()::mayPublishWithin));
        all.getFullList().stream()
                .filter(one -> sidecar.rights().mayPublishWithin(one.getFilter()))
                .forEach(one -> concerning.addFull(one.toBuilder()
                        .clearName()
                        .clearDenied()
                        .addAllDenied(Sidecar.only(one.getDeniedList(), sidecar.rights()::mayPublishWithin))));
        return Optional.of(Note.newBuilder().setFullSessions(concerning).build());
    }

    /** A sidecar may only ask. What it tells would keep the publishers of any topic waiting. */
    static Optional<Note> holdersFrom(Note note) {
        return Optional.of(Note.newBuilder()
                .setAbsentHolders(Wire.AbsentHolders.newBuilder()
                        .addAllWanted(note.getAbsentHolders().getWantedList()))
                .build());
    }

    static Optional<Note> holdersTo(Sidecar sidecar, Note note) {
        Wire.AbsentHolders news = note.getAbsentHolders();
        return Optional.of(Note.newBuilder()
                .setAbsentHolders(news.toBuilder()
                        .clearFilters()
                        .addAllFilters(Sidecar.only(news.getFiltersList(), sidecar.rights()::mayPublishWithin)))
                .build());
    }

    static Optional<Note> titlesFrom(Sidecar sidecar, Note note) {
        return Optional.of(
                Note.newBuilder().setTitles(own(sidecar, note.getTitles())).build());
    }

    static Optional<Note> executedFrom(Sidecar sidecar, Note note) {
        return Optional.of(
                Note.newBuilder().setExecuted(own(sidecar, note.getExecuted())).build());
    }

    private static Wire.Titles.Builder own(Sidecar sidecar, Wire.Titles stated) {
        return Wire.Titles.newBuilder()
                .addAllTitles(Sidecar.only(stated.getTitlesList(), epoch -> owns(sidecar, epoch)))
                .addAllEnded(Sidecar.only(stated.getEndedList(), epoch -> owns(sidecar, epoch)));
    }

    static Optional<Note> testamentsFrom(Sidecar sidecar, Note note) {
        return sidecar.require(
                note.getTestaments().getChangesList().stream().allMatch(replica -> isOwn(sidecar, replica)), note);
    }

    /**
     * Whoever knows the key of a call can end its subscription, so only sidecars of one principal exchange calls. For others it becomes a
     * search that finds nothing, which keeps nobody waiting.
     */
    static Optional<Note> call(Sidecar sidecar, Note note) {
        return Optional.of(
                sidecar.rights().isSibling()
                        ? note
                        : Note.newBuilder()
                                .setCall(Wire.Call.newBuilder()
                                        .setSerial(note.getCall().getSerial()))
                                .build());
    }

    static Optional<Note> callOutcome(Sidecar sidecar, Note note) {
        return Optional.of(
                sidecar.rights().isSibling()
                        ? note
                        : Note.newBuilder()
                                .setCallOutcome(Wire.CallOutcome.newBuilder()
                                        .setSerial(note.getCallOutcome().getSerial()))
                                .build());
    }
}
