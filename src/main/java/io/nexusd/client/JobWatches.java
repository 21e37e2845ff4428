package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.proto.sidecar.TrackedJob;
import io.nexusd.proto.sidecar.WatchJobsRequest;
import io.nexusd.proto.sidecar.WatchJobsResponse;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * All watches of a client for tracked jobs, on one WatchJobs call. The call is open while there are watches, and is made again with all
 * their ids whenever it breaks. Lives on the event loop of the client.
 */
final class JobWatches {
    /** The daemon ends a call that exceeds one of these two limits, which would fail all watches. */
    private static final int MAX_JOBS = 100_000;

    private static final int MAX_IDS_PER_REQUEST = 10_000;

    /** An application that waits for one result after the other keeps its call. */
    private static final long IDLE_MS = 1000;

    private static final long FIRST_DELAY_MS = 50;
    private static final long MAX_DELAY_MS = 2000;

    private static final class Watcher {
        private final Consumer<JobState> onState;
        private final CompletableFuture<JobState> ended;

        /** Null before the first state. */
        private JobState last;

        Watcher(Consumer<JobState> onState, CompletableFuture<JobState> ended) {
            this.onState = onState;
            this.ended = ended;
        }

        void accept(JobState state) {
            if (last == null || !state.repeats(last)) {
                last = state;
                onState.accept(state);
            }
            if (state.hasEnded()) {
                ended.complete(state);
            }
        }
    }

    private final RetainedCalls calls;
    private final ClientLoop loop;
    private final Map<String, Set<Watcher>> byId = new HashMap<>();

    /** The ids that the next requests add if they have watchers, and remove otherwise. */
    private final Set<String> changed = new LinkedHashSet<>();

    /** Null while no call is open or due. */
    private Attempt attempt;

    /** Whether a daemon has served the present watches, so that a refusal may be temporary. */
    private boolean isServed;

    private boolean isSendDue;
    private boolean isIdleCheckDue;
    private long delayMs;

    /** Null while the client is open. */
    private NexusdException failure;

    JobWatches(RetainedCalls calls) {
        this.calls = calls;
        loop = calls.loop();
    }

    /**
     * Begins a watch. May be called on any thread.
     *
     * @param onState gets the present state and each change, on the event loop
     * @param ended is completed with the last state. If the caller fails it, the watch ends
     */
    void add(String id, Consumer<JobState> onState, CompletableFuture<JobState> ended) {
        if (!loop.run(() -> add(id.toLowerCase(Locale.ROOT), new Watcher(onState, ended)))) {
            ended.completeExceptionally(new NexusdException(Reason.CLOSED, "the client is closed"));
        }
    }

    private void add(String id, Watcher watcher) {
        if (failure != null) {
            watcher.ended.completeExceptionally(failure);
        } else if (!TrackedJobs.mayBeId(id)) {
            watcher.accept(JobState.notFound(id));
        } else if (byId.size() >= MAX_JOBS && !byId.containsKey(id)) {
            watcher.ended.completeExceptionally(new NexusdException(
                    Reason.REJECTED,
                    "a client watches at most " + MAX_JOBS
                            + " jobs at a time; close some watches, or use another client"));
        } else {
            byId.computeIfAbsent(id, first -> new LinkedHashSet<>()).add(watcher);
            var _ = watcher.ended.whenComplete((last, reason) -> {
                if (reason != null) {
                    loop.run(() -> remove(id, watcher));
                }
            });
            // Also for a job that is watched already: the daemon then sends its present state again.
            change(id);
            begin(0);
        }
    }

    private void remove(String id, Watcher watcher) {
        Set<Watcher> watchers = byId.get(id);
        if (watchers != null && watchers.remove(watcher) && watchers.isEmpty()) {
            byId.remove(id);
            change(id);
            closeWhenIdle();
        }
    }

    private void change(String id) {
        if (isOpen()) {
            changed.add(id);
            if (!isSendDue) {
                isSendDue = true;
                loop.run(this::send);
            }
        }
    }

    private boolean isOpen() {
        return attempt != null && attempt.call != null;
    }

    private void send() {
        isSendDue = false;
        if (isOpen()) {
            // Removals come first, so that the call stays within its limit.
            List<String> ids = new ArrayList<>(changed);
            ids.sort((one, other) -> Boolean.compare(byId.containsKey(one), byId.containsKey(other)));
            ClientCall call = attempt.call;
            ids.stream()
                    .gather(Gatherers.windowFixed(MAX_IDS_PER_REQUEST))
                    .map(this::request)
                    .toList()
                    .forEach(request -> call.write(GrpcFrames.frame(request)));
        }
        changed.clear();
    }

    private WatchJobsRequest request(List<String> ids) {
        WatchJobsRequest.Builder request = WatchJobsRequest.newBuilder();
        for (String id : ids) {
            if (byId.containsKey(id)) {
                request.addAdd(id);
            } else {
                request.addRemove(id);
            }
        }
        return request.build();
    }

    private void begin(long afterMs) {
        if (attempt == null) {
            Attempt next = new Attempt();
            attempt = next;
            Runnable connect = () -> calls.connections().whenConnected(next.abandoned, next::open);
            if (afterMs == 0) {
                connect.run();
            } else {
                loop.runAfter(afterMs, connect);
            }
        }
    }

    private void onState(TrackedJob job) {
        JobState state = new JobState(job);
        Set<Watcher> watchers = state.hasEnded() ? byId.remove(state.id()) : byId.get(state.id());
        if (watchers != null) {
            watchers.forEach(watcher -> watcher.accept(state));
        } else if (!state.hasEnded()) {
            change(state.id());
        }
    }

    private void closeWhenIdle() {
        if (byId.isEmpty() && attempt != null && !isIdleCheckDue) {
            isIdleCheckDue = true;
            loop.runAfter(IDLE_MS, () -> {
                isIdleCheckDue = false;
                if (byId.isEmpty()) {
                    closeCall();
                }
            });
        }
    }

    private void closeCall() {
        Attempt last = attempt;
        attempt = null;
        isServed = false;
        delayMs = 0;
        if (last != null) {
            last.abandoned.complete(null);
            if (last.call != null) {
                last.call.cancel();
            }
        }
    }

    private void failAll(NexusdException reason) {
        List<Watcher> all = byId.values().stream().flatMap(Set::stream).toList();
        byId.clear();
        closeCall();
        all.forEach(watcher -> watcher.ended.completeExceptionally(reason));
    }

    /** Ends all watches, and refuses others. */
    void end(NexusdException reason) {
        failure = reason;
        failAll(reason);
    }

    private final class Attempt implements Link.CallHandler {
        /** Frees the place in the queue for a connection. */
        private final CompletableFuture<Void> abandoned = new CompletableFuture<>();

        /** Null until the call is open. */
        private ClientCall call;

        void open(Link link) {
            if (this.equals(attempt)) {
                link.open("WatchJobs", this);
            }
        }

        @Override
        public void onOpen(ClientCall opened) {
            if (this.equals(attempt)) {
                call = opened;
                changed.clear();
                changed.addAll(byId.keySet());
                send();
            } else {
                opened.cancel();
            }
        }

        @Override
        public void onMessages(List<MessageSlice> responses) {
            if (this.equals(attempt)) {
                isServed = true;
                delayMs = 0;
                calls.onStanding();
                responses.forEach(response -> response.parsed(WatchJobsResponse.parser())
                        .getJobsList()
                        .forEach(JobWatches.this::onState));
                closeWhenIdle();
            }
        }

        @Override
        public void onEnd(GrpcStatus status, String text, Optional<RefusalCode> code) {
            if (!this.equals(attempt)) {
                return;
            }
            attempt = null;
            boolean repeats = isServed ? Failures.isTemporary(status) : Failures.reasonOf(status) == Reason.UNAVAILABLE;
            if (repeats && !byId.isEmpty()) {
                long afterMs = ThreadLocalRandom.current().nextLong(delayMs / 2, delayMs + 1);
                delayMs = Math.clamp(2 * delayMs, FIRST_DELAY_MS, MAX_DELAY_MS);
                begin(Math.max(1, afterMs));
            } else {
                failAll(TrackedJobs.failureOf(status, text));
            }
        }
    }
}
