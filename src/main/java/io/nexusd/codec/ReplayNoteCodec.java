package io.nexusd.codec;

import io.nexusd.model.NodeId;
import io.nexusd.model.Position;
import io.nexusd.model.note.ReplayNote;
import io.nexusd.model.note.ReplayNote.Bequest;
import io.nexusd.model.note.ReplayNote.Bookmark;
import io.nexusd.model.note.ReplayNote.Claim;
import io.nexusd.model.note.ReplayNote.Claimed;
import io.nexusd.model.note.ReplayNote.Estate;
import io.nexusd.model.note.ReplayNote.Fact;
import io.nexusd.model.note.ReplayNote.Fetch;
import io.nexusd.model.note.ReplayNote.Hole;
import io.nexusd.model.note.ReplayNote.Inherited;
import io.nexusd.model.note.ReplayNote.Occasion;
import io.nexusd.model.note.ReplayNote.Page;
import io.nexusd.model.note.ReplayNote.Status;
import io.nexusd.model.note.ReplayNote.Step;
import io.nexusd.model.note.ReplayNote.Whereabouts;
import io.nexusd.proto.notes.Wire;
import java.util.Optional;

/** The codec of the notes about origin logs. */
final class ReplayNoteCodec {
    private ReplayNoteCodec() {}

    static void encode(ReplayNote note, Wire.Note.Builder out, long nowNs) {
        if (note instanceof Status status) {
            out.getStatusBuilder()
                    .setClock(status.clock())
                    .setOccasion(Wire.Status.Occasion.valueOf(status.occasion().name()))
                    .setSparse(status.isSparse())
                    .setForgottenThrough(status.forgottenThrough())
                    .addAllFacts(
                            status.facts().stream().map(ReplayNoteCodec::toWire).toList());
        } else if (note instanceof Fetch fetch) {
            out.getFetchBuilder()
                    .setId(fetch.id())
                    .setOrigin(fetch.origin())
                    .addAllFilters(fetch.filters())
                    .setAfter(fetch.after())
                    .setMaxBytes(fetch.maxBytes());
        } else if (note instanceof Page page) {
            out.getPageBuilder()
                    .setId(page.id())
                    .addAllMessages(NoteCodec.toWire(page.messages(), nowNs))
                    .setThrough(page.through())
                    .setEvictedThrough(page.evictedThrough())
                    .setComplete(page.isComplete());
        } else if (note instanceof Bequest bequest) {
            Estate estate = bequest.estate();
            out.getBequestBuilder()
                    .setAttempt(bequest.attempt())
                    .setIndex(bequest.index())
                    .setLast(bequest.isLast())
                    .setOrigin(estate.origin())
                    .addAllBlocks(NoteCodec.toWire(estate.blocks(), nowNs))
                    .putAllEvicted(estate.evicted())
                    .addAllBookmarks(estate.bookmarks().stream()
                            .map(ReplayNoteCodec::toWire)
                            .toList())
                    .addAllTrail(
                            estate.trail().stream().map(ReplayNoteCodec::toWire).toList());
        } else if (note instanceof Inherited inherited) {
            out.setInherited(inherited.attempt());
        } else if (note instanceof Claim claim) {
            out.getClaimBuilder()
                    .setId(claim.id())
                    .setKey(claim.key())
                    .setLastMessageId(claim.lastMessageId())
                    .putAllLastSequences(claim.lastSequences());
        } else if (note instanceof Claimed claimed) {
            Wire.Claimed.Builder answer = out.getClaimedBuilder().setId(claimed.id());
            claimed.bookmark().ifPresent(bookmark -> answer.setBookmark(toWire(bookmark)));
        } else if (note instanceof ReplayNote.Aware) {
            out.setAware(true);
        } else {
            out.setHole(true);
        }
    }

    /** Returns null for a note of another kind. */
    static ReplayNote decode(Wire.Note in, long nowNs) {
        return switch (in.getKindCase()) {
            case HOLE -> new Hole();
            case AWARE -> new ReplayNote.Aware();
            case INHERITED -> new Inherited(in.getInherited());
            case STATUS -> {
                Wire.Status status = in.getStatus();
                yield new Status(
                        status.getClock(),
                        status.getOccasion() == Wire.Status.Occasion.UNRECOGNIZED
                                ? Occasion.NEWS
                                : Occasion.valueOf(status.getOccasion().name()),
                        status.getSparse(),
                        status.getFactsList().stream()
                                .map(ReplayNoteCodec::fromWire)
                                .toList(),
                        status.getForgottenThrough());
            }
            case FETCH -> {
                Wire.Fetch fetch = in.getFetch();
                yield new Fetch(
                        fetch.getId(),
                        fetch.getOrigin(),
                        NoteCodec.filters(fetch.getFiltersList()),
                        fetch.getAfter(),
                        fetch.getMaxBytes());
            }
            case PAGE -> {
                Wire.Page page = in.getPage();
                yield new Page(
                        page.getId(),
                        NoteCodec.fromWire(page.getMessagesList(), nowNs),
                        page.getThrough(),
                        page.getEvictedThrough(),
                        page.getComplete());
            }
            case BEQUEST -> {
                Wire.Bequest part = in.getBequest();
                NoteCodec.filters(part.getEvictedMap().keySet());
                Estate estate = new Estate(
                        NoteCodec.origin(part.getOrigin()),
                        NoteCodec.fromWire(part.getBlocksList(), nowNs),
                        part.getEvictedMap(),
                        part.getBookmarksList().stream()
                                .map(ReplayNoteCodec::fromWire)
                                .toList(),
                        part.getTrailList().stream()
                                .map(ReplayNoteCodec::fromWire)
                                .toList());
                yield new Bequest(part.getAttempt(), part.getIndex(), part.getLast(), estate);
            }
            case CLAIM -> {
                Wire.Claim claim = in.getClaim();
                yield new Claim(claim.getId(), claim.getKey(), claim.getLastMessageId(), claim.getLastSequencesMap());
            }
            case CLAIMED -> {
                Wire.Claimed claimed = in.getClaimed();
                yield new Claimed(
                        claimed.getId(),
                        claimed.hasBookmark() ? Optional.of(fromWire(claimed.getBookmark())) : Optional.empty());
            }
            default -> null;
        };
    }

    private static Wire.Fact toWire(Fact fact) {
        return Wire.Fact.newBuilder()
                .setOrigin(fact.origin())
                .setWhereabouts(Wire.Fact.Whereabouts.valueOf(fact.whereabouts().name()))
                .addAllTopics(fact.topics())
                .setSealedAt(fact.sealedAt())
                .setLostAt(fact.lostAt())
                .setEndedAgoMs(fact.endedAgoMs())
                .setSilent(fact.isSilent())
                .setOlder(fact.isOlder())
                .setRefused(fact.isRefused())
                .setLate(fact.isLate())
                .addAllHeirs(fact.heirs().stream().map(NodeId::value).toList())
                .build();
    }

    private static Wire.Bookmark toWire(Bookmark bookmark) {
        return Wire.Bookmark.newBuilder()
                .setKey(bookmark.key())
                .addAllFilters(bookmark.filters())
                .setPosition(bookmark.position().text())
                .setLastMessageId(bookmark.lastMessageId())
                .setMadeAt(bookmark.madeAt())
                .build();
    }

    private static Wire.Step toWire(Step step) {
        return Wire.Step.newBuilder()
                .setMessageId(step.messageId())
                .setTopic(step.topic())
                .setSequence(step.sequence())
                .setOrigin(step.origin())
                .setNumber(step.number())
                .setAfterCut(step.isAfterCut())
                .build();
    }

    private static Fact fromWire(Wire.Fact in) {
        Whereabouts whereabouts = in.getWhereabouts() == Wire.Fact.Whereabouts.UNRECOGNIZED
                ? Whereabouts.AWAY
                : Whereabouts.valueOf(in.getWhereabouts().name());
        return new Fact(
                NoteCodec.origin(in.getOrigin()),
                whereabouts,
                NoteCodec.filters(in.getTopicsList()),
                in.getSealedAt(),
                in.getLostAt(),
                in.getEndedAgoMs(),
                in.getSilent(),
                in.getOlder(),
                in.getRefused(),
                in.getHeirsList().stream().map(NodeId::new).toList(),
                in.getLate());
    }

    private static Bookmark fromWire(Wire.Bookmark in) {
        return new Bookmark(
                in.getKey(),
                NoteCodec.filters(in.getFiltersList()),
                Position.parse(in.getPosition()),
                in.getLastMessageId(),
                in.getMadeAt());
    }

    private static Step fromWire(Wire.Step in) {
        return new Step(
                in.getMessageId(),
                NoteCodec.topic(in.getTopic()),
                in.getSequence(),
                NoteCodec.origin(in.getOrigin()),
                in.getNumber(),
                in.getAfterCut());
    }
}
