package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.FRONTEND_GRPC;

import io.nexusd.model.Envelope;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.jobs.GroupLoad;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseToken;
import io.nexusd.proto.jobs.LeaseVerdict;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.proto.notes.Wire.Figures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The jobs that the workers of this node have. A worker is a member of a group that acknowledges messages. */
public final class Jobs {
    /** Jobs for workers. Credit bounds them. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Leased> LEASED = new Address<>("jobs.leased");

    /** The leases whose jobs are cancelled. They follow those leases, and are repeated until the leases end. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<Cancelled> CANCELLED = new Address<>("jobs.cancelled");

    /** Changes of credit, and the ends of leases. Every lease is reported, and once more if its acknowledgement comes late. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Reported> REPORTED = new Address<>("jobs.reported");

    /** The groups that collect jobs for members that are away, as if they were declared. Replaces the earlier ones. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Kept> KEPT = new Address<>("jobs.kept");

    /** The groups in which workers may still begin have changed, because there are too many or there is room again. */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<OpenGroups> OPEN_GROUPS = new Address<>("jobs.open-groups");

    /** Asks whether the groups of a resumed worker have kept their jobs. On a node that has just started, the reply waits for its peers. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Resumed, Boolean> CONTINUES = Query.patient("jobs.continues");

    /** Sums the figures of groups over the mesh, and applies the action of an operator on every node. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<Census, GroupTotals> CENSUS = Query.patient("jobs.census");

    /** Requests the figures of the groups on this node alone. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<Void, GroupTotals> FIGURES = new Query<>("jobs.figures");

    /** Carries out the command of an operator on every node, or asks for its progress. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<JobCommand, JobProgress> COMMAND = Query.patient("jobs.command");

    /** Requests the rows of those groups of a census that a caller may see. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<GroupTotals, GetGroupsResponse> ROWS = new Query<>("jobs.rows");

    /** Requests the load of such groups. It is partial also if this node has not joined its mesh, or has lately lost a member. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<GroupTotals, GroupLoad> LOAD = new Query<>("jobs.load");

    /** Takes jobs for a worker without a stream. The reply waits for a job, or for the end of the poll. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Poll, Polled> POLL = Query.patient("jobs.poll");

    /** A poll has waited long enough, or its worker has left. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<PollEnded> POLL_ENDED = new Address<>("jobs.poll-ended");

    /** Passes the report of such a worker to the owner of its job. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<LeaseReport, LeaseVerdict> LEASE_REPORT = Query.patient("jobs.lease-report");

    private Jobs() {}

    /** A request for jobs of a group, which is a shared filter. Its id is random. */
    public record Poll(long id, String principal, String group, int maxJobs, int leaseMs) {}

    /** The end of the wait of a poll. One that is not abandoned still gets a job that is waiting now. */
    public record PollEnded(long id, boolean isAbandoned) {}

    /** The jobs of a poll, of which there may be none. */
    public record Polled(List<PolledJob> jobs) {
        public Polled {
            jobs = List.copyOf(jobs);
        }
    }

    /** A job with its lease. */
    public record PolledJob(Envelope envelope, LeaseToken token) {}

    /** What a principal reports about a lease. The order needs only its verb, time and error. */
    public record LeaseReport(String principal, LeaseToken token, LeaseOrder order) {}

    /** The jobs that a worker has started on earlier streams. */
    public record Claimed(long handle, List<LeaseOrder> jobs) {
        public Claimed {
            jobs = List.copyOf(jobs);
        }
    }

    /** The shared filters of the only groups that take workers; none while any group may begin. */
    public record OpenGroups(Set<String> only) {
        public static final OpenGroups ANY = new OpenGroups(Set.of());

        public OpenGroups {
            only = Set.copyOf(only);
        }
    }

    /** Groups, each as its shared filter. */
    public record Kept(List<String> groups) {
        public Kept {
            groups = List.copyOf(groups);
        }
    }

    /** Leases whose handlers are to stop. */
    public record Cancelled(List<Stop> stops) {
        public Cancelled {
            stops = List.copyOf(stops);
        }
    }

    /** A lease, and the worker that has it. */
    public record Stop(long lease, long handle) {}

    /** Jobs in the order of their delivery. */
    public record Leased(List<Lease> leases) {
        public Leased {
            leases = List.copyOf(leases);
        }
    }

    /**
     * A job for one worker.
     *
     * @param deliveries how often handlers have started it before
     * @param isClaimed whether the worker has started it already
     */
    public record Lease(
            long id,
            long handle,
            Envelope envelope,
            int deliveries,
            boolean fromPeer,
            String lastError,
            boolean isClaimed) {}

    /**
     * What workers have done in one turn.
     *
     * @param credits by handle, the number of leases that a worker may hold from now on
     * @param overdueHandlers by handle, the number of handlers that ignore their time limit
     */
    public record Reported(
            Map<Long, Integer> credits, List<LeaseEnd> ends, List<Claimed> claims, Map<Long, Integer> overdueHandlers) {
        public Reported {
            claims = List.copyOf(claims);
            credits = Map.copyOf(credits);
            overdueHandlers = Map.copyOf(overdueHandlers);
            ends = List.copyOf(ends);
        }

        public Reported(Map<Long, Integer> credits, List<LeaseEnd> ends) {
            this(credits, ends, List.of(), Map.of());
        }
    }

    /** What is known of the handler of a returned job. */
    public enum Handler {
        ENDED,
        /** Its connection has ended. */
        DISCONNECTED,
        /** This node ends its stream. The delay is the rest of its lease. */
        RUNNING
    }

    /**
     * The end of a lease, or with the result RUNNING its extension by the delay. The other components concern returned and failed jobs.
     *
     * @param data the result of a job that is done, or with RUNNING the progress
     */
    public record LeaseEnd(
            long lease,
            Result result,
            int deliveries,
            long delayMs,
            String error,
            Handler handler,
            Optional<JobData> data) {
        public LeaseEnd(long lease, Result result, int deliveries, long delayMs, String error, Handler handler) {
            this(lease, result, deliveries, delayMs, error, handler, Optional.empty());
        }

        public LeaseEnd(long lease, Result result, Optional<JobData> data) {
            this(lease, result, 0, 0, "", Handler.ENDED, data);
        }

        public LeaseEnd(long lease, Result result, int deliveries, long delayMs, String error) {
            this(lease, result, deliveries, delayMs, error, Handler.ENDED);
        }
    }

    /** A worker that has resumed, and whether its session was on this node before. */
    public record Resumed(long handle, boolean wasHere) {}

    /**
     * The groups of the mesh, as they were before the action.
     *
     * @param silent the names of the members that did not answer
     */
    public record GroupTotals(List<Figures> groups, List<String> silent) {
        public GroupTotals {
            groups = List.copyOf(groups);
            silent = List.copyOf(silent);
        }
    }
}
