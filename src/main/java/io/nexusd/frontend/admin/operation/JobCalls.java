package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;
import static io.nexusd.security.Requirement.VIEW;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.GetGroupLoadRequest;
import io.nexusd.proto.jobs.GetJobErrorsRequest;
import io.nexusd.proto.jobs.GetJobRequest;
import io.nexusd.proto.jobs.GroupLoad;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobErrors;
import io.nexusd.proto.jobs.JobPage;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.ListJobsRequest;
import io.nexusd.proto.jobs.ListedJob;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.jobs.ResumeGroupRequest;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.security.Audit;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operations on jobs. Other nodes do not know the rights of a caller, so a command names exactly the groups that it may see. */
final class JobCalls {
    /** The groups of a request that a caller sees, and whether those are all of them. */
    private record Seen(Jobs.GroupTotals totals, boolean isAll) {
        List<String> keys() {
            return totals.groups().stream().map(Figures::getGroup).toList();
        }
    }

    private final Bus bus;
    private final Audit audit;

    JobCalls(Bus bus, Audit audit) {
        this.bus = bus;
        this.audit = audit;
    }

    void declare(Operations all) {
        ChangeJobsRequest change = ChangeJobsRequest.getDefaultInstance();
        all.add("GetGroupLoad", VIEW, GetGroupLoadRequest.getDefaultInstance(), this::load)
                .at("/groups/load");
        all.add("ListJobs", INSPECT, ListJobsRequest.getDefaultInstance(), this::list)
                .at("/jobs");
        all.add("GetJobErrors", INSPECT, GetJobErrorsRequest.getDefaultInstance(), this::errors)
                .at("/jobs/errors");
        all.add("GetJob", INSPECT, GetJobRequest.getDefaultInstance(), this::show)
                .at("/job");
        all.add("RetryJobs", ADMINISTER, change, changing(Verb.RETRY)).at("/jobs/retry");
        all.add("DeleteJobs", ADMINISTER, change, changing(Verb.DELETE)).at("/jobs/delete");
        all.add("MoveJobs", ADMINISTER, change, changing(Verb.MOVE)).at("/jobs/move");
        all.add(
                        "PauseGroup",
                        ADMINISTER,
                        PauseGroupRequest.getDefaultInstance(),
                        (call, request) -> pause(call, request.getGroup(), JobRequests.durationMs(request)))
                .at("/groups/pause");
        all.add(
                        "ResumeGroup",
                        ADMINISTER,
                        ResumeGroupRequest.getDefaultInstance(),
                        (call, request) -> pause(call, request.getGroup(), 0))
                .at("/groups/resume");
    }

    private Operations.Handler<ChangeJobsRequest> changing(Verb verb) {
        return (call, request) -> change(verb, call, request);
    }

    /** An autoscaler would stop all workers for a work of 0, but keeps them after an error. */
    private Future<GroupLoad> load(Call call, GetGroupLoadRequest request) {
        return find(call, request.getGroup())
                .map(Seen::totals)
                .compose(totals -> bus.request(Jobs.LOAD, totals).map(load -> {
                    if (load.getPartial() && load.getWork() == 0) {
                        throw new GrpcStatusException(
                                GrpcStatus.UNAVAILABLE,
                                "no work was found for '" + request.getGroup() + "', but nodes are missing"
                                        + without(totals.silent()) + "; ask again later");
                    }
                    return load;
                }));
    }

    private Future<JobPage> list(Call call, ListJobsRequest request) {
        JobCommand.Builder command = JobRequests.list(request);
        return find(call, request.getGroup(), !request.getError().isEmpty())
                .compose(seen -> begin(command.addAllGroups(seen.keys())))
                .map(progress -> {
                    List<ListedJob> jobs = progress.getListedList().stream()
                            .limit(command.getLimit() - 1L)
                            .toList();
                    JobPage.Builder page = page(call, progress, jobs);
                    if (!request.getOrderKey().isEmpty()
                            || !request.getDedupId().isEmpty()) {
                        keepMatches(page);
                    }
                    return page.setNextPageToken(
                                    jobs.size() < progress.getListedCount()
                                            ? JobRequests.tokenAfter(command.getAfter(), jobs)
                                            : "")
                            .build();
                });
    }

    private Future<JobErrors> errors(Call call, GetJobErrorsRequest request) {
        JobCommand.Builder command = JobRequests.errors(request);
        return find(call, request.getGroup(), true)
                .compose(seen -> begin(command.addAllGroups(seen.keys())))
                .map(progress -> JobErrors.newBuilder()
                        .addAllErrors(progress.getErrorsList())
                        .setOtherJobs(progress.getOtherErrors())
                        .addAllSilentNodes(progress.getSilentNodesList())
                        .build());
    }

    /** A match would reveal the key or id of a redacted job, which states neither. */
    private static void keepMatches(JobPage.Builder page) {
        List<JobView> listed = List.copyOf(page.getJobsList());
        page.clearJobs();
        for (JobView job : listed) {
            if (!job.getOrderKey().isEmpty() || !job.getDedupId().isEmpty()) {
                page.addJobs(job);
            }
        }
    }

    private Future<JobPage> show(Call call, GetJobRequest request) {
        JobCommand.Builder command = JobRequests.show(request);
        return find(call, request.getGroup())
                .compose(seen -> begin(command.addAllGroups(seen.keys())))
                .map(progress -> {
                    if (progress.getListedCount() == 0) {
                        throw unknownJob(request.getGroup(), request.getId(), progress);
                    }
                    return page(call, progress, progress.getListedList()).build();
                });
    }

    private static JobPage.Builder page(Call call, JobProgress progress, List<ListedJob> jobs) {
        JobPage.Builder page = JobPage.newBuilder().addAllSilentNodes(progress.getSilentNodesList());
        for (ListedJob listed : jobs) {
            JobView job = listed.getView();
            page.addJobs(
                    mayRead(call, JobRequests.group(job.getGroup()).group(), job.getTopic())
                            ? job
                            : job.toBuilder()
                                    .clearError()
                                    .clearOrderKey()
                                    .clearDedupId()
                                    .clearContent()
                                    .setRedacted(true)
                                    .build());
        }
        return page;
    }

    static boolean mayRead(Call call, String group, String filter) {
        return Stream.of("", group)
                .anyMatch(name -> call.access()
                        .subscription(call.caller(), List.of(filter), name)
                        .isEmpty());
    }

    private Future<ActionResult> change(Verb verb, Call call, ChangeJobsRequest request) {
        JobCommand.Builder command = JobRequests.change(verb, request);
        String action = verb.name().toLowerCase(Locale.ROOT);
        Future<JobProgress> outcome = !request.getOperation().isEmpty()
                ? submit(JobCommand.newBuilder().setOperation(request.getOperation()))
                : find(call, request.getGroup(), !request.getError().isEmpty())
                        .compose(seen -> targets(verb, call, request, seen).compose(targets -> {
                            if (!request.getDryRun()) {
                                audit.changedJobs(call.caller(), action, request.getGroup(), selection(request));
                            }
                            return begin(command.addAllGroups(seen.keys()).addAllTargets(targets));
                        }));
        return outcome.map(progress -> {
            Set<String> unknown = new LinkedHashSet<>(progress.getEnded() ? request.getIdsList() : List.of());
            progress.getFoundIdsList().forEach(unknown::remove);
            if (!unknown.isEmpty()
                    && progress.getFoundIdsCount() == 0
                    && request.getSelection().isEmpty()) {
                throw unknownJob(request.getGroup(), request.getIds(0), progress);
            }
            ActionResult result = result(progress, unknown);
            return request.getHold() && progress.getEnded()
                    ? result.toBuilder().setSelection(progress.getOperation()).build()
                    : result;
        });
    }

    private static String selection(ChangeJobsRequest request) {
        return Stream.of(
                        request.getAll() ? "all" : request.getIdsCount() + " by id",
                        request.getState() == JobState.STATE_ANY
                                ? ""
                                : request.getState().name().replace('_', ' ').toLowerCase(Locale.ROOT),
                        request.getTopic().isEmpty() ? "" : "topic " + request.getTopic(),
                        // An error may quote a payload.
                        request.getError().isEmpty() ? "" : "one kind of error",
                        request.getSelection().isEmpty() ? "" : "as counted before",
                        request.getTo().isEmpty() ? "" : "to " + request.getTo(),
                        String.join(" ", request.getIdsList()))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }

    /** The groups that may get jobs: those of a move, or for dead letters all that the caller sees. */
    private Future<List<String>> targets(Verb verb, Call call, ChangeJobsRequest request, Seen sources) {
        if (verb == Verb.MOVE) {
            return find(call, request.getTo()).map(seen -> {
                List<String> others = seen.keys().stream()
                        .filter(key -> !sources.keys().contains(key))
                        .toList();
                JobRequests.require(
                        !others.isEmpty(),
                        "the jobs of '" + request.getGroup()
                                + "' would move to their own group; name the source as name/filter, or another target");
                return others;
            });
        }
        return verb != Verb.RETRY || call.access().rights(call.caller()).isEmpty()
                ? Future.succeededFuture(List.of())
                : bus.request(Jobs.FIGURES)
                        .map(all -> Stream.concat(sources.keys().stream(), visible(call, all).keys().stream())
                                .toList());
    }

    private Future<ActionResult> pause(Call call, String group, long durationMs) {
        return find(call, group)
                .compose(seen -> {
                    // The pause of a whole name also holds for filters that it gets later.
                    List<String> paused = seen.isAll()
                            ? List.of(group)
                            : seen.keys().stream()
                                    .map(key ->
                                            SharedFilter.of(key).orElseThrow().declaration())
                                    .toList();
                    JobCommand.Builder command = JobCommand.newBuilder().setVerb(Verb.PAUSE);
                    paused.forEach(
                            one -> command.addPausesBuilder().setGroup(one).setUntil(durationMs));
                    audit.changedJobs(
                            call.caller(),
                            durationMs == 0 ? "resume" : "pause",
                            group,
                            durationMs == 0 || durationMs == Long.MAX_VALUE ? "all" : "all, for " + durationMs + " ms");
                    return begin(command);
                })
                .map(progress -> result(progress, Set.of()));
    }

    private static ActionResult result(JobProgress progress, Set<String> unknownIds) {
        return ActionResult.newBuilder()
                .setComplete(
                        progress.getEnded() && progress.getSilentNodesList().isEmpty() && unknownIds.isEmpty())
                .setJobs(progress.getChanged())
                .setSkipped(progress.getSkipped())
                .addAllUnknownIds(unknownIds)
                .addAllSilentNodes(progress.getSilentNodesList())
                .setOperation(progress.getEnded() ? "" : progress.getOperation())
                .build();
    }

    /** Counts and matches of errors reveal their text, so the caller must be allowed to read every job of the group. */
    private Future<Seen> find(Call call, String stated, boolean readsErrors) {
        return find(call, stated).map(seen -> {
            for (String key : seen.keys()) {
                SharedFilter group = SharedFilter.of(key).orElseThrow();
                if (readsErrors && !mayRead(call, group.group(), group.filter())) {
                    throw new GrpcStatusException(
                            GrpcStatus.PERMISSION_DENIED,
                            "the errors of '" + group.declaration()
                                    + "' need the right to subscribe to its filter; JOBS LIST shows the errors that you may read");
                }
            }
            return seen;
        });
    }

    private Future<Seen> find(Call call, String stated) {
        SharedFilter group = JobRequests.group(stated);
        return bus.request(Jobs.CENSUS, GroupCalls.census(group.group(), group.filter(), Action.NONE))
                .map(all -> {
                    Seen seen = visible(call, all);
                    if (seen.keys().isEmpty()) {
                        throw new GrpcStatusException(
                                GrpcStatus.NOT_FOUND,
                                "there is no acknowledged group '" + stated + "'" + without(all.silent())
                                        + "; GROUPS lists the names and filters");
                    }
                    return seen;
                });
    }

    private static Seen visible(Call call, Jobs.GroupTotals all) {
        Jobs.GroupTotals visible = call.visible().ofGroups(all);
        return new Seen(visible, visible.groups().size() == all.groups().size());
    }

    /** The id is random, so only the caller can ask for the progress. */
    private Future<JobProgress> begin(JobCommand.Builder command) {
        return submit(command.setOperation(UUID.randomUUID().toString()));
    }

    private Future<JobProgress> submit(JobCommand.Builder command) {
        return bus.request(Jobs.COMMAND, command.build()).map(progress -> {
            if (!progress.getRefusal().isEmpty()) {
                throw new GrpcStatusException(
                        command.getVerb() == Verb.CONTINUE ? GrpcStatus.NOT_FOUND : GrpcStatus.RESOURCE_EXHAUSTED,
                        progress.getRefusal());
            }
            return progress;
        });
    }

    private static GrpcStatusException unknownJob(String group, String id, JobProgress progress) {
        return new GrpcStatusException(
                GrpcStatus.NOT_FOUND,
                "the group '" + group + "' has no job '" + SafeText.excerpt(id) + "'"
                        + without(progress.getSilentNodesList()) + "; it may be done, and JOBS LIST shows the others");
    }

    private static String without(List<String> nodes) {
        return nodes.isEmpty() ? "" : " (no answer from " + String.join(", ", nodes) + ")";
    }
}
