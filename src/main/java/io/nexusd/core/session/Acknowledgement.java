package io.nexusd.core.session;

import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.LeaseOrder;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The report of an application about deliveries of one subscription.
 *
 * @param id the id of the subscription
 * @param processed the deliveries whose messages were processed
 * @param upTo every delivery up to and including this one was processed, except for rejected ones; 0 for none
 * @param rejected the deliveries whose messages are to be delivered again
 * @param redeliveryDelayMs the time before rejected messages are delivered again
 * @param givesUp whether rejected messages become dead letters instead
 * @param error why they were rejected; empty if the application does not say
 * @param handlers what the application states about its handlers
 * @param outputs what the handlers of tracked jobs have produced
 */
public record Acknowledgement(
        String id,
        List<Long> processed,
        long upTo,
        List<Long> rejected,
        long redeliveryDelayMs,
        LeaseChanges leases,
        boolean givesUp,
        String error,
        HandlerNews handlers,
        Outputs outputs) {
    public Acknowledgement {
        processed = List.copyOf(processed);
        rejected = List.copyOf(rejected);
    }

    /** A report that gives nothing up. */
    public Acknowledgement(
            String id,
            List<Long> processed,
            long upTo,
            List<Long> rejected,
            long redeliveryDelayMs,
            LeaseChanges leases) {
        this(id, processed, upTo, rejected, redeliveryDelayMs, leases, false, "", HandlerNews.NONE, Outputs.NONE);
    }

    /** A report that changes no lease. */
    public Acknowledgement(String id, List<Long> processed, long upTo, List<Long> rejected, long redeliveryDelayMs) {
        this(
                id,
                processed,
                upTo,
                rejected,
                redeliveryDelayMs,
                new LeaseChanges(List.of(), List.of(), 0, OptionalInt.empty(), OptionalInt.empty(), List.of()));
    }

    /**
     * What an application reports besides outcomes.
     *
     * @param released deliveries that it has not started and gives back
     * @param extended deliveries whose time limit begins again
     * @param extensionMs their new limit, 0 for that of the subscription
     * @param concurrency the number of deliveries that it runs at a time from now on; 0 to get no more
     * @param prefetch the number that it takes in addition
     * @param claims the jobs that it has started on earlier streams
     */
    public record LeaseChanges(
            List<Long> released,
            List<Long> extended,
            long extensionMs,
            OptionalInt concurrency,
            OptionalInt prefetch,
            List<LeaseOrder> claims) {}

    /**
     * What an application states about its handlers.
     *
     * @param releaseDelayMs the time before released messages are delivered again
     * @param haveTimedOut whether the rejected deliveries have reached their time limit
     * @param areRunning whether the handlers of the rejected deliveries go on, so that a second report follows
     * @param overdue the number of handlers that ignore their time limit
     * @param blockedAfter the last started delivery of an application that cannot read its stream; 0 if it can
     */
    public record HandlerNews(
            long releaseDelayMs, boolean haveTimedOut, boolean areRunning, OptionalInt overdue, long blockedAfter) {
        public static final HandlerNews NONE = new HandlerNews(0, false, false, OptionalInt.empty(), 0);
    }

    /** By delivery, the results of the acknowledged jobs and the progress of running ones. */
    public record Outputs(Map<Long, JobData> results, Map<Long, JobData> progress) {
        public static final Outputs NONE = new Outputs(Map.of(), Map.of());
    }

    /**
     * The effect of an acknowledgement.
     *
     * @param accepted the number of deliveries that were acknowledged or rejected
     * @param unknown the number of stated deliveries that were not outstanding
     */
    public record Outcome(int accepted, int unknown) {}
}
