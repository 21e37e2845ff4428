package io.nexusd.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Storage;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.CallOutcome.Presence;
import io.nexusd.proto.notes.Wire.Note;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Validates notes on their arrival. The messages and jobs in them are validated when they are decoded, before they have any effect. */
public final class NoteRules {
    /** A note has what no valid node sends. */
    public static final class Invalid extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        Invalid(String problem) {
            super(problem);
        }
    }

    private NoteRules() {}

    /** Returns a valid note; empty for one of a later version. */
    public static Optional<Note> parse(Bytes bytes) {
        try {
            new MessageSlice(bytes.array(), bytes.offset(), bytes.offset() + bytes.size())
                    .requireFew(Note.parser(), ElementCount.MAX_FROM_NODE);
            Note note = Note.parser().parseFrom(bytes.array(), bytes.offset(), bytes.size());
            check(note);
            return isKnown(note) ? Optional.of(note) : Optional.empty();
        } catch (InvalidProtocolBufferException | IllegalArgumentException | GrpcStatusException e) {
            throw new Invalid(String.valueOf(e.getMessage()));
        }
    }

    private static boolean isKnown(Note note) {
        return switch (note.getKindCase()) {
            case KIND_NOT_SET -> false;
            case WAVE -> isKnown(note.getWave().getContent());
            case CALL -> Wire.Call.Method.forNumber(note.getCall().getMethod()) != null;
            case CALL_OUTCOME -> Presence.forNumber(note.getCallOutcome().getPresence()) != null;
            default -> true;
        };
    }

    private static void check(Note note) {
        switch (note.getKindCase()) {
            case WAVE ->
                relayed(note.getWave().getContent(), List.of(note.getWave().getAuthor()));
            case ECHO -> {
                node(note.getEcho().getAuthor());
                note.getEcho().getAnswersList().forEach(one -> relayed(one.getContent(), one.getMembersList()));
            }
            case RETAINED -> note.getRetained().getChangesList().forEach(change -> topic(change.getTopic()));
            case STORE_RETAINED ->
                note.getStoreRetained().getVersions().getChangesList().forEach(change -> topic(change.getTopic()));
            case SESSION_CHANGES -> sessionChanges(note.getSessionChanges());
            case MIRROR_CHANGES -> sessionChanges(note.getMirrorChanges());
            case FULL_SESSIONS ->
                note.getFullSessions().getFullList().forEach(full -> {
                    filters(List.of(full.getFilter()));
                    filters(full.getDeniedList());
                });
            case SEEK -> nodes(note.getSeek().getSilentHoldersList());
            case AWAIT_SESSIONS -> {
                nodeIfAny(note.getAwaitSessions().getEnded());
                note.getAwaitSessions().getTopicsList().forEach(NoteRules::topic);
            }
            case SESSIONS_CONTINUED -> nodeIfAny(note.getSessionsContinued().getSuccessor());
            case ABSENT_HOLDERS -> absentHolders(note.getAbsentHolders());
            case CONTACTS -> nodes(note.getContacts().getNodesList());
            case UNREACHABLE -> unreachable(note.getUnreachable());
            case STATUS -> note.getStatus().getFactsList().forEach(NoteRules::fact);
            case FETCH -> filters(note.getFetch().getFiltersList());
            case BEQUEST -> logPart(note.getBequest());
            case GROUPS -> groups(note.getGroups());
            case REPORT -> outcomes(note.getReport().getOutcomesList());
            case HOLDING -> outcomes(note.getHolding().getOutcomesList());
            case SUCCEEDED -> outcomes(note.getSucceeded().getInheritedList());
            case SEGMENTS -> SegmentRules.check(note.getSegments());
            case VOLUMES -> volumes(note.getVolumes());
            case KEYS -> keys(note.getKeys().getNote(), note.getKeys().getJobs());
            case LEASES -> leases(note.getLeases().getNote());
            case TRACKING -> note.getTracking().getQuestionsList().forEach(NoteRules::question);
            case RETURNED -> nodes(note.getReturned().getOwnersList());
            case CENSUS -> require(note.getCensus().getAction() != Wire.Action.UNRECOGNIZED, "the action is unknown");
            case COUNTED -> note.getCounted().getGroupsList().forEach(figures -> group(figures.getGroup()));
            case SOUGHT -> sought(note.getSought());
            case ROLL_CALL -> {
                int limit = note.getRollCall().getLimit();
                require(limit >= 0 && limit <= Roaming.MAX_LISTED, "the limit of a roll call is out of range");
            }
            default -> {}
        }
    }

    private static void relayed(Note content, List<String> senders) {
        require(!content.hasWave() && !content.hasEcho() && !content.hasHello(), "a wave has a wave, echo or hello");
        nodes(senders);
        check(content);
    }

    private static void fact(Wire.Fact fact) {
        node(fact.getOrigin());
        nodes(fact.getHeirsList());
        filters(fact.getTopicsList());
    }

    private static void logPart(Wire.Bequest part) {
        node(part.getOrigin());
        filters(part.getEvictedMap().keySet());
        for (Wire.Bequest.Jump jump : part.getJumpsList()) {
            require(jump.getAgoNs() >= 0 && jump.getByNs() > 0, "a jump of a clock must be forward and in the past");
        }
    }

    private static void groups(Wire.Groups groups) {
        groups.getKnownList().forEach(state -> group(state.getGroup()));
        for (Wire.Roster roster : groups.getRostersList()) {
            node(roster.getNode());
            roster.getGroupsList().forEach(state -> group(state.getGroup()));
        }
    }

    private static void outcomes(List<Wire.Outcome> outcomes) {
        outcomes.forEach(one -> require(one.getResult() != Wire.Result.UNRECOGNIZED, "a result is unknown"));
        outcomes.forEach(one -> data(one.getData()));
    }

    private static void data(JobData data) {
        TrackedStates.problemWithResult(data).ifPresent(problem -> require(false, problem));
    }

    private static void question(JobQuestion question) {
        require(
                Tracked.isId(question.getId())
                        && question.getPublisher().length()
                                <= 2 * question.getId().length(),
                "the id or the publisher of a tracked job is malformed");
    }

    private static void volumes(VolumeNote note) {
        if (note.hasHello()) {
            node(note.getHello().getVolume());
        }
        for (Hint hint : note.getHints().getHintsList()) {
            spillTable(hint.getTable());
            require(
                    !hint.getTaken() || hint.getRowsCount() == hint.getNumbersCount(),
                    "rows and jobs of a hint differ in number");
        }
    }

    private static void spillTable(int id) {
        require(
                Storage.Table.withId(id).filter(Storage.Table::isSpill).isPresent(),
                "a table is not one of spilled jobs");
    }

    private static void leases(LeaseNote note) {
        note.getGroupsList().forEach(NoteRules::group);
        note.getOrders().getOrdersList().forEach(order -> data(order.getData()));
        require(
                !note.hasTake()
                        || (note.getGroupsCount() == 1
                                && (note.getTake().getJobs() == 0
                                        || note.getTake().getLease().getDurationMs() > 0)),
                "a take needs one group and a lease");
    }

    private static void keys(KeyNote note, Wire.Jobs jobs) {
        if (note.getHolder().getEpoch() != 0 || !note.getHolder().getNode().isEmpty()) {
            node(note.getHolder().getNode());
        }
        nodes(note.getHolder().getDirectoriesMap().keySet());
        nodes(note.getState().getSourcesList());
        if (note.hasSettled()) {
            node(note.getSettled().getNode());
        }
        require(
                !note.hasSubmissions() || note.getSubmissions().getJobsCount() == jobs.getMessagesCount(),
                "submissions and jobs differ in number");
    }

    private static void sessionChanges(Wire.SessionChanges changes) {
        for (Wire.SessionChanges.Range range : changes.getDeletesList()) {
            require(
                    !range.getKey().contains("/") && 0 <= range.getFrom() && range.getFrom() <= range.getTo(),
                    "a range of rows is invalid");
        }
        for (Wire.SessionChanges.Row row : changes.getPutsList()) {
            require(!row.getKey().contains("/") && row.getNumber() >= 0, "the key or number of a row is invalid");
            if (!row.getKey().isEmpty() && row.getNumber() == SessionRowCodec.HEAD) {
                SessionRowCodec.Head head = SessionRowCodec.head(
                        row.getKey(), Bytes.wrap(row.getState().toByteArray()));
                SessionRowCodec.shownName(head);
                filters(head.filters());
            }
        }
    }

    private static void absentHolders(Wire.AbsentHolders news) {
        for (Wire.AbsentHolders.Holder holder : news.getHoldersList()) {
            node(holder.getNode());
            require(holder.getEndedAgoMs() >= 0, "the end of a holder is in the future");
        }
        nodes(news.getWantedList());
        nodeIfAny(news.getFiltersOf());
        filters(news.getFiltersList());
    }

    private static void nodeIfAny(String id) {
        if (!id.isEmpty()) {
            node(id);
        }
    }

    private static void unreachable(Wire.Unreachable report) {
        node(report.getTo());
        nodeIfAny(report.getFrom());
        filters(report.getPublishedMap().keySet());
        filters(report.getInterestList());
    }

    private static void sought(Wire.Sought sought) {
        nodes(sought.getStoredForList());
        nodeIfAny(sought.getMovedTo());
        if (sought.hasSpare()) {
            node(sought.getSpareHolder());
        }
    }

    static String node(String id) {
        require(!id.isEmpty() && id.length() <= NodeId.MAX_LENGTH, "an instance UUID is empty or too long");
        return id;
    }

    static void nodes(Collection<String> ids) {
        ids.forEach(NoteRules::node);
    }

    static String group(String text) {
        require(SharedFilter.of(text).isPresent(), "a group is not a shared filter");
        return text;
    }

    static String topic(String topic) {
        Topic.problemWithTopic(topic).ifPresent(problem -> require(false, problem));
        return topic;
    }

    private static void filters(Collection<String> filters) {
        filters.forEach(filter -> Topic.problemWithFilter(filter).ifPresent(problem -> require(false, problem)));
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new Invalid(problem);
        }
    }
}
