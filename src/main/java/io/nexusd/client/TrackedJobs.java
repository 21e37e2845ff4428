package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.codec.MessageSlice;
import io.nexusd.proto.sidecar.JobRequest;
import io.nexusd.proto.sidecar.TrackedJob;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The calls of a client that read, watch or cancel tracked jobs. They may begin on any thread, and complete on the event loop. */
final class TrackedJobs {
    private static final Pattern POSSIBLE_ID = Pattern.compile("[!-~]{1,64}");

    private final RetainedCalls calls;
    private final ClientLoop loop;
    private final JobWatches watches;

    TrackedJobs(RetainedCalls calls) {
        this.calls = calls;
        loop = calls.loop();
        watches = new JobWatches(calls);
    }

    /** Any other text is not sent, because it could make the daemon refuse a request that has the ids of other watches too. */
    static boolean mayBeId(String text) {
        return POSSIBLE_ID.matcher(text).matches();
    }

    static NexusdException failureOf(GrpcStatus status, String text) {
        return status == GrpcStatus.UNIMPLEMENTED
                ? new NexusdException(Reason.REJECTED, "the daemon is too old for tracked jobs; upgrade the daemon")
                : Failures.of(status, text);
    }

    CompletableFuture<Optional<JobState>> get(String id) {
        return ask("GetJob", id)
                .thenApply(Optional::of)
                .exceptionallyCompose(failure -> NexusdClient.unwrapped(failure) instanceof JobException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    CompletableFuture<JobState> cancel(String id) {
        return ask("CancelJob", id);
    }

    private CompletableFuture<JobState> ask(String method, String id) {
        if (!mayBeId(id)) {
            return CompletableFuture.failedFuture(new JobException(JobState.notFound(id)));
        }
        Answer answer = new Answer(id);
        StandingCall call = new StandingCall(
                calls, method, JobRequest.newBuilder().setId(id).build(), answer);
        return calls.run(() -> call.start().thenApply(answered -> {
            call.finish();
            return answer.state;
        }));
    }

    JobWatch watch(String id, Duration timeout, Consumer<JobState> listener) {
        long timeoutMs = millisOf(timeout);
        JobWatch watch = new JobWatch(
                Objects.requireNonNull(id, "id"), loop.stages(), Objects.requireNonNull(listener, "listener"));
        watch.start(watches);
        watch.limitFirstState(loop, timeoutMs, () -> timedOut(id, timeoutMs, null));
        return watch;
    }

    private static long millisOf(Duration timeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("the timeout is " + timeout + "; it must be positive");
        }
        return Math.clamp(TimeUnit.MILLISECONDS.convert(timeout), 1, TimeLimits.NEVER_MS);
    }

    CompletableFuture<JobOutput> result(String id, Duration timeout) {
        Objects.requireNonNull(id, "id");
        long timeoutMs = millisOf(timeout);
        CompletableFuture<JobOutput> result = new CompletableFuture<>();
        CompletableFuture<JobState> ended = new CompletableFuture<>();
        AtomicReference<JobState> latest = new AtomicReference<>();
        var _ = ended.whenComplete((last, failure) -> {
            if (failure == null && last.result().isPresent()) {
                result.complete(last.result().orElseThrow());
            } else {
                result.completeExceptionally(failure == null ? new JobException(last) : failure);
            }
        });
        // The application may cancel its stage.
        var _ = result.whenComplete((output, failure) -> ended.cancel(false));
        watches.add(id, latest::set, ended);
        loop.run(() -> loop.runUnlessDone(
                ended, timeoutMs, () -> ended.completeExceptionally(timedOut(id, timeoutMs, latest.get()))));
        return result;
    }

    private NexusdException timedOut(String id, long timeoutMs, JobState latest) {
        ConnectionState connection = calls.connections().state();
        return latest == null || !connection.isConnected()
                ? new NexusdException(
                        Reason.UNAVAILABLE,
                        "no answer about the job '" + id + "' within " + timeoutMs + " ms; last state: " + connection)
                : new NexusdException(
                        Reason.NO_REPLY,
                        "the job '" + id + "' is still " + latest.stage() + " after " + timeoutMs
                                + " ms; wait again, or cancel the job");
    }

    /** Ends all watches, and refuses others. To be called on the event loop. */
    void end(NexusdException reason) {
        watches.end(reason);
    }

    private static final class Answer implements StandingCall.Receiver {
        private final String id;
        private JobState state;

        Answer(String id) {
            this.id = id;
        }

        @Override
        public void onResponse(MessageSlice response, boolean isFirst) {
            state = new JobState(response.parsed(TrackedJob.parser()));
        }

        @Override
        public NexusdException failureOf(GrpcStatus status, String text) {
            return status == GrpcStatus.NOT_FOUND
                    ? new JobException(JobState.notFound(id))
                    : TrackedJobs.failureOf(status, text);
        }
    }
}
