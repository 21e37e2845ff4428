package io.nexusd.frontend;

import io.nexusd.bus.Bus;
import io.nexusd.bus.TrackedJobs;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.proto.sidecar.JobOutput;
import io.nexusd.proto.sidecar.TrackedJob;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.grpc.StatusTexts;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads, cancels and watches tracked jobs for gRPC and HTTP, on one event loop. A future fails with a {@link GrpcStatusException}. */
public final class TrackedJobCalls {
    /** A stream of states. */
    public final class Watch {
        private final TrackedJobs.Handle handle =
                new TrackedJobs.Handle(ThreadLocalRandom.current().nextLong());
        private final JobQuestion asker;
        private final StateStream stream;
        private final Function<List<TrackedJob>, Buffer> encoder;
        private Caller caller;
        private boolean isReading;

        private Watch(Caller caller, StateStream stream, Function<List<TrackedJob>, Buffer> encoder) {
            this.caller = caller;
            this.stream = stream;
            this.encoder = encoder;
            asker = questionOf(caller);
        }

        /** Adds and removes jobs. After the {@code isLast} change, the stream ends when no job is left. */
        public Future<?> change(List<String> added, List<String> removed, boolean isLast) {
            if (!watches.contains(this)) {
                return Future.succeededFuture();
            }
            return bus.request(TrackedJobs.WATCH, new TrackedJobs.Watch(handle, asker, added, removed, isLast))
                    .onFailure(this::fail)
                    .onSuccess(refusal -> {
                        refusal.map(GrpcStatusException::overQuota).ifPresent(this::fail);
                        if (!isReading) {
                            isReading = true;
                            read();
                        }
                    });
        }

        private void read() {
            if (watches.contains(this)) {
                bus.request(TrackedJobs.NEXT, handle).onFailure(this::fail).onSuccess(this::write);
            }
        }

        private void write(TrackedJobs.States states) {
            if (states.jobs().isEmpty()) {
                end(Optional.empty());
                return;
            }
            pages.write(
                    states.jobs().stream()
                            .mapToLong(TrackedState::getSerializedSize)
                            .sum(),
                    () -> !watches.contains(this),
                    () -> fail(new GrpcStatusException(
                            GrpcStatus.UNAVAILABLE, "this node has had no memory to send results; watch again")),
                    () -> encoder.apply(
                            states.jobs().stream().map(TrackedJobCalls::toApi).toList()),
                    bytes -> stream.write(bytes).onFailure(this::fail).onSuccess(written -> {
                        if (states.isOver()) {
                            end(Optional.empty());
                        }
                        read();
                    }));
        }

        private void judge() {
            if (asker.getOperator() && !questionOf(caller).getOperator()) {
                fail(new GrpcStatusException(
                        GrpcStatus.UNAVAILABLE, "the rights of the caller have changed; watch again"));
            }
        }

        private void fail(Throwable failure) {
            end(Optional.of(
                    failure instanceof GrpcStatusException refusal
                            ? refusal
                            : new GrpcStatusException(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY)));
        }

        /** Ends the stream, with a failure or without one. */
        public void end(Optional<GrpcStatusException> failure) {
            if (release()) {
                stream.end(failure);
            }
        }

        private boolean release() {
            boolean wasOpen = watches.remove(this);
            if (wasOpen) {
                bus.publish(TrackedJobs.UNWATCH, handle);
                pages.forgetEnded();
            }
            return wasOpen;
        }
    }

    private final Bus bus;
    private final Supplier<Access> access;
    private final PageMemory pages;
    private final Set<Watch> watches = new HashSet<>();
    private boolean isDraining;

    public TrackedJobCalls(Bus bus, Supplier<Access> access) {
        this.bus = bus;
        this.access = access;
        pages = new PageMemory(bus.memory());
    }

    /** These calls hide no part of a job, so an operator who may read only some topics has to use the AdminService for the jobs of others. */
    private JobQuestion questionOf(Caller caller) {
        Access now = access.get();
        return JobQuestion.newBuilder()
                .setPublisher(now.asPublisher(caller))
                .setOperator(now.refusal(caller, Requirement.ADMINISTER).isEmpty()
                        && now.subscription(caller, List.of("#"), "").isEmpty())
                .build();
    }

    public Future<TrackedJob> get(Caller caller, String id) {
        return lookUp(questionOf(caller).toBuilder(), id);
    }

    /** Cancels a job, and returns its state afterwards. */
    public Future<TrackedJob> cancel(Caller caller, String id) {
        return lookUp(questionOf(caller).toBuilder().setCancels(true), id);
    }

    private Future<TrackedJob> lookUp(JobQuestion.Builder question, String id) {
        if (!Tracked.isId(question.setId(id.toLowerCase(Locale.ROOT)).getId())) {
            return Future.failedFuture(notFound(id));
        }
        return bus.request(TrackedJobs.LOOK_UP, question.build()).compose(state -> switch (state.getStage()) {
            case NOT_FOUND -> Future.failedFuture(notFound(id));
            case UNAVAILABLE -> Future.failedFuture(unavailable(id));
            default -> Future.succeededFuture(toApi(state));
        });
    }

    public static GrpcStatusException notFound(String id) {
        return new GrpcStatusException(
                GrpcStatus.NOT_FOUND,
                "no tracked job has the id '" + SafeText.excerpt(id)
                        + "'; it was published without nexusd-keep-ms or by another principal, or its outcome has expired");
    }

    public static GrpcStatusException unavailable(String id) {
        return new GrpcStatusException(
                GrpcStatus.UNAVAILABLE,
                "a server that may have the job '" + SafeText.excerpt(id)
                        + "' is out of reach, or its jobs are changing their owner; try again");
    }

    /** Opens a watch without jobs, which writes their states at the pace of the stream. */
    public Watch watch(Caller caller, StateStream stream, Function<List<TrackedJob>, Buffer> encoder) {
        if (isDraining) {
            throw StatusTexts.draining();
        }
        Watch watch = new Watch(caller, stream, encoder);
        watches.add(watch);
        stream.onClosed(watch::release);
        stream.onRenewed(renewed -> {
            watch.caller = renewed;
            watch.judge();
        });
        return watch;
    }

    private static TrackedJob toApi(TrackedState state) {
        TrackedJob.Builder job = TrackedJob.newBuilder()
                .setId(state.getId())
                .setStateValue(state.getStageValue())
                .setTopic(state.getTopic())
                .setGroup(state.getGroup())
                .setAttempts(state.getAttempts())
                .setError(state.getError())
                .setPublishedMs(state.getPublishedMs())
                .setDueMs(state.getDueMs())
                .setStartedMs(state.getStartedMs())
                .setEndedMs(state.getEndedMs())
                .setKeptUntilMs(state.getKeptUntilMs())
                .setStopping(state.getStopping());
        if (state.hasProgress()) {
            job.setProgress(toApi(state.getProgress()));
        }
        if (state.hasResult()) {
            job.setResult(toApi(state.getResult()));
        }
        return job.build();
    }

    private static JobOutput.Builder toApi(JobData data) {
        return JobOutput.newBuilder().setPayload(data.getPayload()).setContentType(data.getContentType());
    }

    /** Ends the watches of callers that are no operators any more. */
    public void judge() {
        List.copyOf(watches).forEach(Watch::judge);
    }

    /** Ends all watches, so that their clients move. */
    public void drain() {
        isDraining = true;
        List.copyOf(watches).forEach(watch -> watch.fail(StatusTexts.draining()));
    }
}
