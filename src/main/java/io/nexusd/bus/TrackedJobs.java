package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.FRONTEND_GRPC;

import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.TrackedState;
import java.util.List;
import java.util.Optional;

/** The states of tracked jobs, wherever these are in the mesh. */
public final class TrackedJobs {
    /** Requests the state of a job with a valid id, or cancels the job. */
    @Flow(
            from = {FRONTEND_GRPC, FRONTEND_ADMIN},
            to = CORE_ROUTING)
    public static final Query<JobQuestion, TrackedState> LOOK_UP = Query.patient("tracked.look-up");

    /** Begins a watch, or changes its jobs. The reply says why that is refused. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Watch, Optional<String>> WATCH = Query.patient("tracked.watch");

    /** Requests the next states of a watch. The reply waits until there are any. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Handle, States> NEXT = Query.patient("tracked.next");

    /** A watch has ended. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Handle> UNWATCH = new Address<>("tracked.unwatch");

    private TrackedJobs() {}

    /** Identifies a watch. It is random. */
    public record Handle(long value) {}

    /**
     * A change of the jobs of a watch.
     *
     * @param caller a question that states only who asks
     * @param isLast whether no further change follows, so that the watch is over when no job is left
     */
    public record Watch(Handle handle, JobQuestion caller, List<String> added, List<String> removed, boolean isLast) {
        public Watch {
            added = List.copyOf(added);
            removed = List.copyOf(removed);
        }
    }

    /** The latest states of some jobs, and whether the watch is over after them. */
    public record States(List<TrackedState> jobs, boolean isOver) {
        public States {
            jobs = List.copyOf(jobs);
        }
    }
}
