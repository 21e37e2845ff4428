package io.nexusd.frontend.grpc;

import static io.nexusd.security.Requirement.IDENTITY;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.frontend.TrackedJobCalls;
import io.nexusd.proto.sidecar.JobRequest;
import io.nexusd.proto.sidecar.WatchJobsRequest;
import io.nexusd.proto.sidecar.WatchJobsResponse;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.GrpcFrames;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.ServerCall;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.core.Future;
import java.util.List;

/** The calls of the SidecarService about tracked jobs. They run on the event loop of their connection. */
public final class JobCalls {
    private static final int MAX_REQUEST_BYTES = 1024 * 1024;
    private static final int MAX_IDS = 10_000;
    private static final GrpcService SERVICE =
            new GrpcService(ServiceNames.SIDECAR, GrpcService.Loop.CONNECTION, settings -> MAX_REQUEST_BYTES, true);

    private final TrackedJobCalls jobs;

    public JobCalls(TrackedJobCalls jobs) {
        this.jobs = jobs;
    }

    public List<GrpcMethod> methods() {
        return List.of(
                SERVICE.unary("GetJob", IDENTITY, JobRequest.parser(), (caller, job) -> jobs.get(caller, job.getId())),
                SERVICE.unary(
                        "CancelJob", IDENTITY, JobRequest.parser(), (caller, job) -> jobs.cancel(caller, job.getId())),
                SERVICE.call("WatchJobs", Shape.BIDI_STREAM, IDENTITY, this::watch));
    }

    private void watch(Caller caller, ServerCall call) {
        TrackedJobCalls.Watch watch = jobs.watch(
                caller,
                new CallStream(call),
                states -> GrpcFrames.frame(
                        WatchJobsResponse.newBuilder().addAllJobs(states).build()));
        call.onHalfClose(() -> watch.change(List.of(), List.of(), true));
        call.onMessages(requests -> {
            Future<?> last = Future.succeededFuture();
            for (MessageSlice slice : requests) {
                WatchJobsRequest request = valid(slice.parsedRequest(WatchJobsRequest.parser()));
                last = watch.change(request.getAddList(), request.getRemoveList(), false);
            }
            // The bus has no backpressure.
            call.pause();
            last.onComplete(changed -> call.resume());
        });
    }

    private static WatchJobsRequest valid(WatchJobsRequest request) {
        int ids = request.getAddCount() + request.getRemoveCount();
        if (ids > MAX_IDS) {
            throw GrpcStatusException.invalid(
                    "add and remove have " + ids + " ids; at most " + MAX_IDS + " are allowed; use more requests");
        }
        return request;
    }
}
