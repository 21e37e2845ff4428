package io.nexusd.core.cluster.rights;

import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.RetainedStored;
import io.nexusd.proto.notes.Wire.StoreRetained;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The rules for notes about origin logs and retained messages. */
final class LogNotes {
    private LogNotes() {}

    /** Keeps the facts about the sidecar. One about this node only confirms its seal, and is never applied. */
    static Optional<Note> statusFrom(Sidecar sidecar, Note note) {
        Wire.Status.Builder status = note.getStatus().toBuilder().clearFacts().clearForgottenThrough();
        for (Wire.Fact fact : note.getStatus().getFactsList()) {
            if (sidecar.is(fact.getOrigin())
                    || fact.getOrigin().equals(sidecar.self().value())) {
                status.addFacts(fact);
            }
        }
        return Optional.of(Note.newBuilder().setStatus(status).build());
    }

    /** A node fetches from its own log to learn that its announcements have arrived. */
    static Optional<Note> fetchFrom(Sidecar sidecar, Note note) {
        Wire.Fetch fetch = note.getFetch();
        return Sidecar.passIf(
                sidecar.is(fetch.getOrigin())
                        || fetch.getFiltersList().stream().allMatch(sidecar.rights()::admitsReading),
                note);
    }

    static Optional<Note> pageFrom(Sidecar sidecar, Note note) {
        return page(note, Sidecar.messages(note.getPage().getMessagesList(), sidecar::admitsPublishing));
    }

    static Optional<Note> pageTo(Sidecar sidecar, Note note) {
        return page(
                note,
                Sidecar.messages(
                        note.getPage().getMessagesList(),
                        one -> sidecar.rights().mayRead(one.topic())));
    }

    /** Messages that are left out count as evicted, so that the subscriber gets a gap. */
    private static Optional<Note> page(Note note, List<Wire.Packed> allowed) {
        Wire.Page page = note.getPage();
        return Optional.of(
                allowed.size() == page.getMessagesCount()
                        ? note
                        : Note.newBuilder()
                                .setPage(page.toBuilder()
                                        .clearMessages()
                                        .addAllMessages(allowed)
                                        .setEvictedThrough(Math.max(page.getEvictedThrough(), page.getThrough())))
                                .build());
    }

    static Optional<Note> bequestFrom(Sidecar sidecar, Note note) {
        Wire.Bequest part = note.getBequest();
        Wire.Bequest.Builder allowed = part.toBuilder().clearBlocks();
        allowed.addAllBlocks(Sidecar.messages(part.getBlocksList(), block -> {
            boolean isAdmitted = sidecar.admitsPublishing(block);
            if (!isAdmitted) {
                long last =
                        block.split().stream().mapToLong(Packed::number).max().orElseThrow();
                allowed.putEvicted(block.topic(), Math.max(last, allowed.getEvictedOrDefault(block.topic(), 0)));
            }
            return isAdmitted;
        }));
        return sidecar.require(
                sidecar.is(part.getOrigin()),
                Note.newBuilder().setBequest(allowed).build());
    }

    static Optional<Note> storeFrom(Sidecar sidecar, Note note) {
        return sidecar.require(
                note.getStoreRetained().getVersions().getChangesList().stream()
                        .allMatch(change -> sidecar.rights().mayRetain(change.getTopic())),
                note);
    }

    /** The answer to a request that {@link #storeFrom} has refused. The sidecar may not have these rules yet, and its publishers wait. */
    static Note storeDenied(Sidecar sidecar, StoreRetained request) {
        return Note.newBuilder()
                .setRetainedStored(RetainedStored.newBuilder()
                        .setSerial(request.getSerial())
                        .setRefusal("its access rules deny a retained message of this sidecar")
                        .addAllDeniedTopics(request.getVersions().getChangesList().stream()
                                .map(change -> change.getTopic())
                                .filter(topic -> !sidecar.rights().mayRetain(topic))
                                .distinct()
                                .toList()))
                .build();
    }

    static Optional<Note> retainedFrom(Sidecar sidecar, Note note) {
        return retained(note, change -> sidecar.rights().mayRetain(change.getTopic()));
    }

    static Optional<Note> retainedTo(Sidecar sidecar, Note note) {
        return retained(note, change -> sidecar.rights().mayKnowRetained(change.getTopic(), change.getCleared()));
    }

    private static Optional<Note> retained(Note note, Predicate<Wire.Retained.Change> isAllowed) {
        List<Wire.Retained.Change> allowed = Sidecar.only(note.getRetained().getChangesList(), isAllowed);
        return Sidecar.passIf(
                !allowed.isEmpty(),
                Note.newBuilder()
                        .setRetained(
                                note.getRetained().toBuilder().clearChanges().addAllChanges(allowed))
                        .build());
    }
}
