package io.nexusd.frontend.admin.operation;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.GetJobErrorsRequest;
import io.nexusd.proto.jobs.GetJobRequest;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.ListJobsRequest;
import io.nexusd.proto.jobs.ListedJob;
import io.nexusd.proto.jobs.PageToken;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.telemetry.SafeText;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Checks the requests about jobs, and turns them into commands. Each method throws a {@link GrpcStatusException} for an invalid one. */
final class JobRequests {
    private static final int DEFAULT_PAGE = 50;
    private static final int MAX_PAGE = 500;
    private static final int MAX_IDS = 1000;
    private static final int MAX_ID_LENGTH = 64;
    private static final int MAX_ERROR_LENGTH = 1024;
    private static final long MAX_PAUSE_MS = 365L * 24 * 3600 * 1000;

    private JobRequests() {}

    /** The name and the filter of a group. The filter is empty for all. */
    static SharedFilter group(String stated) {
        String[] parts = stated.split("/", 2);
        SharedFilter.problemWithGroup(parts[0])
                .or(() -> parts.length == 1 ? Optional.empty() : Topic.problemWithFilter(parts[1]))
                .ifPresent(problem -> require(false, problem));
        return new SharedFilter(parts[0], parts.length == 1 ? "" : parts[1]);
    }

    /** The command asks for one job more than the page has, which shows whether another page follows. */
    static JobCommand.Builder list(ListJobsRequest request) {
        require(
                request.getLimit() >= 0 && request.getLimit() <= MAX_PAGE,
                "limit is " + request.getLimit() + "; it must be 1 to " + MAX_PAGE);
        JobCommand.Builder command = selecting(Verb.LIST, List.of(), request.getState(), request.getTopic())
                .setLimit((request.getLimit() == 0 ? DEFAULT_PAGE : request.getLimit()) + 1)
                .setOrderKey(request.getOrderKey())
                .setDedupId(request.getDedupId())
                .setError(error(request.getError()));
        try {
            return command.setAfter(PageToken.parseFrom(Base64.getUrlDecoder().decode(request.getPageToken())));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw GrpcStatusException.invalid("the page token '" + SafeText.excerpt(request.getPageToken())
                    + "' is not valid; pass that of the page before unchanged");
        }
    }

    /** The token of the page after these jobs. */
    static String tokenAfter(PageToken before, List<ListedJob> page) {
        PageToken.Builder token = before.toBuilder();
        for (ListedJob job : page) {
            if (job.getNumber() >= token.getNumber()) {
                token.setNumber(job.getNumber()).setKey(job.getKey());
            }
            if (job.getRow() != 0) {
                token.putRows(job.getKey(), job.getRow());
            }
        }
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(token.build().toByteArray());
    }

    static JobCommand.Builder errors(GetJobErrorsRequest request) {
        JobState state = request.getState() == JobState.STATE_ANY ? JobState.STATE_FAILED : request.getState();
        return selecting(Verb.ERRORS, List.of(), state, request.getTopic());
    }

    private static String error(String kind) {
        require(
                kind.length() <= MAX_ERROR_LENGTH,
                "error has " + kind.length() + " characters; it must be a kind of error as JOBS ERRORS shows it");
        return kind;
    }

    static JobCommand.Builder show(GetJobRequest request) {
        return selecting(Verb.SHOW, List.of(request.getId()), JobState.STATE_ANY, "")
                .setLimit(1);
    }

    static JobCommand.Builder change(Verb verb, ChangeJobsRequest request) {
        require(request.getAll() == (request.getIdsCount() == 0), "name the ids of jobs or ask for all, but not both");
        require(
                verb != Verb.DELETE || !request.getAll() || request.getState() != JobState.STATE_ANY,
                "deleting all jobs needs a state: waiting, delayed, running or failed");
        require(
                (verb == Verb.MOVE) != request.getTo().isEmpty(),
                "'to' names the group that gets the jobs of a move; set it for a move, and only then");
        require(
                !request.getHold()
                        || (request.getDryRun() && request.getSelection().isEmpty()),
                "hold makes a selection; set it together with dry_run, and without a selection");
        require(
                request.getSelection().length() <= MAX_ID_LENGTH,
                "the selection '" + SafeText.excerpt(request.getSelection())
                        + "' is not valid; pass that of a dry run unchanged");
        return selecting(verb, request.getIdsList(), request.getState(), request.getTopic())
                .setError(error(request.getError()))
                .setHold(request.getHold())
                .setSelection(request.getSelection())
                .setDryRun(request.getDryRun())
                .setReports(request.getProgress());
    }

    /** The duration of a pause as a command has it. */
    static long durationMs(PauseGroupRequest request) {
        long ms = request.getDurationMs();
        require(
                ms >= 0 && ms <= MAX_PAUSE_MS,
                "the duration is " + ms
                        + " ms; it must be at most a year, or 0 for a pause until the group is resumed");
        return ms == 0 ? Long.MAX_VALUE : ms;
    }

    private static JobCommand.Builder selecting(Verb verb, List<String> ids, JobState state, String topic) {
        require(state != JobState.UNRECOGNIZED, "the state is unknown; there are waiting, delayed, running and failed");
        require(ids.size() <= MAX_IDS, "there are " + ids.size() + " ids; name at most " + MAX_IDS + " at a time");
        ids.forEach(id -> require(
                !id.isEmpty() && id.length() <= MAX_ID_LENGTH,
                "'" + SafeText.excerpt(id) + "' is not the id of a job; JOBS LIST shows the ids"));
        if (!topic.isEmpty()) {
            Topic.problemWithFilter(topic).ifPresent(problem -> require(false, problem));
        }
        return JobCommand.newBuilder()
                .setVerb(verb)
                .addAllIds(ids)
                .setState(state)
                .setTopic(topic);
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw GrpcStatusException.invalid(problem);
        }
    }
}
