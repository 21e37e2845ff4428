package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;

import io.nexusd.bus.Bus;
import io.nexusd.bus.TrackedJobs;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.TrackedJobCalls;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.TrackedJobRequest;
import io.nexusd.proto.jobs.TrackedJobView;
import io.nexusd.proto.jobs.TrackedOutput;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.security.Audit;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Locale;

/** The operations on a tracked job of any principal. As in {@link JobCalls}, a caller reaches only the groups that it may see. */
final class TrackedCalls {
    private final Bus bus;
    private final Audit audit;

    TrackedCalls(Bus bus, Audit audit) {
        this.bus = bus;
        this.audit = audit;
    }

    void declare(Operations all) {
        TrackedJobRequest request = TrackedJobRequest.getDefaultInstance();
        all.add("GetTrackedJob", INSPECT, request, this::show).at("/jobs/tracked");
        all.add("CancelTrackedJob", ADMINISTER, request, this::cancel).at("/jobs/cancel");
    }

    private Future<TrackedJobView> show(Call call, TrackedJobRequest request) {
        return lookUp(call, request.getId(), false).map(state -> view(call, state));
    }

    /** The first look-up finds the group, on which the right to cancel depends. */
    private Future<TrackedJobView> cancel(Call call, TrackedJobRequest request) {
        return lookUp(call, request.getId(), false)
                .compose(state -> {
                    audit.changedJobs(call.caller(), "cancel", state.getGroup(), "1 by id, " + state.getId());
                    return lookUp(call, state.getId(), true);
                })
                .map(state -> view(call, state));
    }

    private Future<TrackedState> lookUp(Call call, String stated, boolean cancels) {
        String id = stated.toLowerCase(Locale.ROOT);
        JobRequests.require(
                Tracked.isId(id),
                "the id is '" + SafeText.excerpt(stated) + "'; it must be the message id that a publish has returned");
        JobQuestion question = JobQuestion.newBuilder()
                .setId(id)
                .setOperator(true)
                .setCancels(cancels)
                .build();
        return bus.request(TrackedJobs.LOOK_UP, question).map(state -> {
            if (state.getStage() == TrackedState.Stage.UNAVAILABLE) {
                throw TrackedJobCalls.unavailable(id);
            }
            if (state.getStage() == TrackedState.Stage.NOT_FOUND
                    || !call.visible()
                            .includes(JobRequests.group(state.getGroup()).interest())) {
                throw new GrpcStatusException(
                        GrpcStatus.NOT_FOUND,
                        "no tracked job has the id '" + id
                                + "'; it was published without nexusd-keep-ms, or its outcome has expired. Its group lists other jobs");
            }
            return state;
        });
    }

    private static TrackedJobView view(Call call, TrackedState state) {
        TrackedJobView.Builder job = TrackedJobView.newBuilder()
                .setId(state.getId())
                .setStateValue(state.getStageValue())
                .setStopping(state.getStopping())
                .setGroup(state.getGroup())
                .setTopic(state.getTopic())
                .setAttempts(state.getAttempts())
                .setPublishedMs(state.getPublishedMs())
                .setDueMs(state.getDueMs())
                .setStartedMs(state.getStartedMs())
                .setEndedMs(state.getEndedMs())
                .setKeptUntilMs(state.getKeptUntilMs());
        if (!JobCalls.mayRead(call, JobRequests.group(state.getGroup()).group(), state.getTopic())) {
            return job.setRedacted(true).build();
        }
        if (state.hasProgress()) {
            job.setProgress(view(state.getProgress()));
        }
        if (state.hasResult()) {
            job.setResult(view(state.getResult()));
        }
        return job.setError(state.getError()).build();
    }

    private static TrackedOutput.Builder view(JobData data) {
        return TrackedOutput.newBuilder().setPayload(data.getPayload()).setContentType(data.getContentType());
    }
}
