package io.nexusd.core.cluster.rights;

import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Note.KindCase;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The rule for each kind of note from a restricted sidecar, and to one. A kind without a rule is refused. */
final class NoteRights {
    /** Returns what passes of a note. */
    private interface Rule {
        Optional<Note> apply(Sidecar sidecar, Note note);
    }

    private static final Rule PASS = (sidecar, note) -> Optional.of(note);
    private static final Rule REFUSE = (sidecar, note) -> sidecar.require(false, note);

    /** For notes that correct nodes send to any member, which are not worth an audit. */
    private static final Rule IGNORE = (sidecar, note) -> Optional.empty();

    private static final Map<KindCase, Rule> FROM = new EnumMap<>(KindCase.class);
    private static final Map<KindCase, Rule> TO = new EnumMap<>(KindCase.class);

    static {
        rule(KindCase.HELLO, PASS, PASS);
        rule(KindCase.CONTACTS, REFUSE, PASS);
        rule(KindCase.UNREACHABLE, PASS, PASS);
        rule(KindCase.WAVE, NoteRights::waveFrom, NoteRights::waveTo);
        rule(KindCase.ECHO, NoteRights::echoFrom, NoteRights::echoTo);

        rule(KindCase.STATUS, LogNotes::statusFrom, PASS);
        rule(KindCase.AWARE, PASS, PASS);
        rule(KindCase.HOLE, PASS, PASS);
        rule(KindCase.UNROUTED, PASS, PASS);
        rule(KindCase.FETCH, LogNotes::fetchFrom, PASS);
        rule(KindCase.PAGE, LogNotes::pageFrom, LogNotes::pageTo);
        rule(KindCase.BEQUEST, LogNotes::bequestFrom, REFUSE);
        rule(KindCase.INHERITED, REFUSE, PASS);
        rule(KindCase.CLAIM, PASS, PASS);
        rule(KindCase.CLAIMED, PASS, PASS);
        rule(KindCase.STORE_RETAINED, LogNotes::storeFrom, REFUSE);
        rule(KindCase.RETAINED_STORED, REFUSE, PASS);
        rule(KindCase.RETAINED, LogNotes::retainedFrom, LogNotes::retainedTo);

        rule(KindCase.GROUPS, JobNotes::groupsFrom, PASS);
        rule(KindCase.CONFUSED, PASS, PASS);
        rule(KindCase.KEYS, JobNotes::keysFrom, JobNotes::keysTo);
        rule(KindCase.OFFER, REFUSE, PASS);
        rule(KindCase.PULL, JobNotes::pullFrom, IGNORE);
        rule(KindCase.GRANT, REFUSE, JobNotes::grantTo);
        rule(KindCase.LEASES, JobNotes::leasesFrom, JobNotes::leasesTo);
        rule(KindCase.REPORT, JobNotes::reportFrom, IGNORE);
        rule(KindCase.TRACKING, JobNotes::trackingFrom, PASS);
        rule(KindCase.INQUIRE, REFUSE, PASS);
        rule(KindCase.HOLDING, JobNotes::holdingFrom, REFUSE);
        rule(KindCase.SEGMENTS, REFUSE, REFUSE);
        rule(KindCase.VOLUMES, REFUSE, REFUSE);
        rule(KindCase.RETURNED, REFUSE, PASS);
        rule(KindCase.SUCCEEDED, (sidecar, note) -> JobNotes.succeededFrom(note), REFUSE);
        rule(KindCase.CENSUS, REFUSE, PASS);
        rule(KindCase.COUNTED, JobNotes::countedFrom, REFUSE);
        rule(KindCase.JOB_CONTROL, JobNotes::controlFrom, JobNotes::controlTo);

        rule(KindCase.SEEK, SessionNotes::seekFrom, PASS);
        rule(KindCase.SOUGHT, SessionNotes::soughtFrom, SessionNotes::sought);
        rule(KindCase.PIECE, SessionNotes::pieceFrom, SessionNotes::pieceTo);
        rule(KindCase.TAKEN, PASS, PASS);
        rule(KindCase.SESSION_DECLINED, PASS, PASS);
        rule(KindCase.TITLES, SessionNotes::titlesFrom, PASS);
        rule(KindCase.EXECUTED, SessionNotes::executedFrom, PASS);
        rule(KindCase.TESTAMENTS, SessionNotes::testamentsFrom, IGNORE);
        rule(KindCase.WILLS_COPIED, REFUSE, PASS);
        rule(KindCase.NAMES_COPIED, REFUSE, PASS);
        rule(KindCase.ROLL_CALL, REFUSE, PASS);
        rule(KindCase.ROLL, PASS, REFUSE);
        rule(KindCase.SESSION_CHANGES, SessionNotes::changesFrom, REFUSE);
        rule(KindCase.SESSIONS_STORED, REFUSE, PASS);
        rule(KindCase.MIRROR_CHANGES, REFUSE, REFUSE);
        rule(KindCase.MIRROR_STORED, REFUSE, REFUSE);
        rule(KindCase.MIRROR_OFFER, REFUSE, REFUSE);
        rule(KindCase.PAGE_OFFERS, REFUSE, SessionNotes::offersTo);
        rule(KindCase.PAGE_ANSWER, SessionNotes::pageAnswerFrom, IGNORE);
        rule(KindCase.SESSIONS_WAIT, REFUSE, PASS);
        rule(KindCase.SESSIONS_STAY, REFUSE, PASS);
        rule(KindCase.ABSENT_HOLDERS, (sidecar, note) -> SessionNotes.holdersFrom(note), SessionNotes::holdersTo);
        rule(KindCase.AWAIT_COMMIT, PASS, PASS);
        rule(KindCase.COMMITTED, PASS, PASS);
        rule(KindCase.AWAIT_SESSIONS, PASS, PASS);
        rule(KindCase.SESSIONS_CONTINUED, PASS, PASS);
        rule(KindCase.FULL_SESSIONS, SessionNotes::fullFrom, SessionNotes::fullTo);
        rule(KindCase.CALL, SessionNotes::call, SessionNotes::call);
        rule(KindCase.CALL_OUTCOME, SessionNotes::callOutcome, SessionNotes::callOutcome);
    }

    private NoteRights() {}

    private static void rule(KindCase kind, Rule fromSidecar, Rule toSidecar) {
        FROM.put(kind, fromSidecar);
        TO.put(kind, toSidecar);
    }

    static Set<KindCase> kinds() {
        return Set.copyOf(FROM.keySet());
    }

    static Optional<Note> from(Sidecar sidecar, Note note) {
        return FROM.getOrDefault(note.getKindCase(), REFUSE).apply(sidecar, note);
    }

    static Optional<Note> to(Sidecar sidecar, Note note) {
        return TO.getOrDefault(note.getKindCase(), REFUSE).apply(sidecar, note);
    }

    /** Other nodes get the content from this one and trust it, so nothing passes that is harmless only here. */
    private static Optional<Note> relayedFrom(Sidecar sidecar, Note content) {
        return from(
                new Sidecar(sidecar.id(), sidecar.id(), sidecar.rights(), new HashSet<>(), sidecar.groupsOf()),
                content);
    }

    private static Optional<Note> waveFrom(Sidecar sidecar, Note note) {
        return sidecar.require(sidecar.is(note.getWave().getAuthor()), note)
                .flatMap(own -> relayedFrom(sidecar, own.getWave().getContent()))
                .map(content -> wave(note, content));
    }

    private static Optional<Note> waveTo(Sidecar sidecar, Note note) {
        return to(sidecar, note.getWave().getContent()).map(content -> wave(note, content));
    }

    private static Note wave(Note note, Note content) {
        return Note.newBuilder()
                .setWave(note.getWave().toBuilder().setContent(content))
                .build();
    }

    private static Optional<Note> echoFrom(Sidecar sidecar, Note note) {
        boolean isOwn = note.getEcho().getAnswersList().stream()
                .flatMap(answer -> answer.getMembersList().stream())
                .allMatch(sidecar::is);
        return sidecar.require(isOwn, note).map(own -> echo(sidecar, own, NoteRights::relayedFrom));
    }

    private static Optional<Note> echoTo(Sidecar sidecar, Note note) {
        return Optional.of(echo(sidecar, note, NoteRights::to));
    }

    private static Note echo(Sidecar sidecar, Note note, Rule rule) {
        Wire.Echo.Builder echo = note.getEcho().toBuilder().clearAnswers();
        for (Wire.Echo.Answer answer : note.getEcho().getAnswersList()) {
            rule.apply(sidecar, answer.getContent())
                    .ifPresent(content -> echo.addAnswers(answer.toBuilder().setContent(content)));
        }
        return Note.newBuilder().setEcho(echo).build();
    }
}
