package io.nexusd.model.note;

import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.RetryPolicy;
import io.nexusd.model.Settings;
import io.nexusd.proto.jobs.JobControl;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.RememberedIds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The notes about jobs. A group is named by its shared filter. The owner of a job is its origin, or the standby that has taken it over. */
public sealed interface JobNote extends Note {
    /**
     * The groups of the sender and, in a sparse mesh, of others.
     *
     * @param known in a greeting, all groups that the sender knows, also those without a worker
     * @param isSparse whether the sender has members that are no neighbours, so that the receiver passes on what is new to it
     */
    record Groups(List<Roster> rosters, List<GroupState> known, boolean isGreeting, boolean isSparse)
            implements JobNote, News {
        public Groups(List<Roster> rosters, List<GroupState> known, boolean isGreeting) {
            this(rosters, known, isGreeting, false);
        }

        @Override
        public Groups asSparse() {
            return new Groups(rosters, known, isGreeting, true);
        }
    }

    /** The sender has missed a change of a roster, and asks for a greeting. */
    record Confused() implements JobNote {}

    /**
     * The members and declarations of one node.
     *
     * @param revision grows by one with each change
     * @param isWhole whether it has all groups, or only those that have changed since the revision before
     */
    record Roster(NodeId node, long revision, boolean isWhole, List<GroupState> groups) {}

    /** The sender has jobs. The receiver answers at once, and pulls whenever it has credit until a grant says that there are no more. */
    record Offer(String group) implements JobNote {}

    /** Requests up to this many jobs. With 0 it answers an offer, and gets no grant. */
    record Pull(String group, int jobs) implements JobNote {}

    /** Leases jobs to the receiver. */
    record Grant(String group, List<JobCopy> jobs, boolean hasMore) implements JobNote {}

    /** Ends leases. */
    record Report(List<Outcome> outcomes) implements JobNote {}

    /**
     * Asks for the leases that the receiver holds and has recently completed, and for reports about them from now on.
     *
     * @param sources the origins of the jobs in question; empty for all
     */
    record Inquire(long id, Set<String> sources) implements JobNote {}

    /** The answer to an inquiry. */
    record Holding(long id, List<Outcome> outcomes) implements JobNote {}

    /**
     * Changes of the jobs of the sender, for its standby.
     *
     * @param isFirst whether all open jobs follow, beginning with this note
     * @param isComplete whether they have followed, so that older copies are obsolete
     * @param storedThrough the standby now has every open job up to this row of the sender's data directory; 0 for no statement
     */
    record Copy(
            long serial,
            boolean isFirst,
            boolean isComplete,
            List<JobCopy> jobs,
            List<Outcome> outcomes,
            long storedThrough,
            List<RememberedIds> ids)
            implements JobNote {}

    /** Confirms a copy, or declines to be the standby. */
    record Copied(long serial, boolean isKept) implements JobNote {
        /** The standby has given up its copies without being asked. */
        public static final Copied WITHDRAWN = new Copied(0, false);
    }

    /** Another node is the standby of the sender now. */
    record Discard() implements JobNote {}

    /**
     * Asks the receiver to own these jobs, because the sender drains.
     *
     * @param mayRun whether workers may have some of them
     * @param isForDisk whether the receiver takes them only onto a disk, and beyond its memory too
     */
    record Handed(long serial, List<JobCopy> jobs, boolean mayRun, boolean isForDisk) implements JobNote {}

    /** The same between nodes of which one is of release 0.2, for the jobs that the receiver has got as copies. */
    record TakeOver(long serial) implements JobNote {}

    /** The answer to both, with the size of all jobs that the sender owns. */
    record TookOver(long serial, boolean isTaken, long ownedBytes) implements JobNote {}

    /**
     * Asks for the figures of groups, and then applies an action to them.
     *
     * @param name the name of the groups, empty for all
     * @param filter their filter, empty for any
     */
    record Census(long id, String name, String filter, Action action) implements JobNote {}

    /** The answer to a census. */
    record Counted(long id, List<Figures> groups) implements JobNote {}

    /** The sender has the data directory of these processes, which have ended. It asks which of their jobs were taken over. */
    record Returned(long id, List<NodeId> owners) implements JobNote {}

    /** The answer: the last row that was taken over, or 0. */
    record Succeeded(long id, long through) implements JobNote {}

    /** A draining node passes on its answers for owners that have not returned yet. */
    record Takeovers(Map<NodeId, Long> throughByOwner) implements JobNote {}

    /** A command of an operator, its progress, or the pauses that the sender knows. */
    record Control(JobControl message) implements JobNote {}

    /** A note about jobs with a deduplication id or an order key. */
    record Keys(KeyNote message, List<JobCopy> jobs) implements JobNote {}

    /** Identifies a job by its group, and the origin and number of its message. */
    record JobId(String group, String source, long number) {}

    /**
     * A job, as nodes and disks exchange it.
     *
     * @param principal its publisher, on the node where that one has a limit for jobs; otherwise empty
     */
    record JobCopy(String group, Packed message, JobStatus status, String principal) {
        public JobCopy(String group, Packed message, JobStatus status) {
            this(group, message, status, "");
        }

        public int deliveries() {
            return status.deliveries();
        }

        public JobId id() {
            return new JobId(group, message.source(), message.number());
        }
    }

    /** The state of a lease. */
    enum Result {
        RUNNING,
        DONE,
        /** It has expired, or a group has taken its dead letter. */
        GIVEN_UP,
        /** It was given up, and stays in its group. */
        FAILED,
        /** It is to be delivered again. */
        RETURNED
    }

    /** What has become of a job. The status concerns returned and failed jobs. */
    record Outcome(JobId job, Result result, JobStatus status) {
        public Outcome(JobId job, Result result) {
            this(job, result, JobStatus.NEW);
        }
    }

    /**
     * A group on one node.
     *
     * @param plainMembers the members without acknowledgements
     * @param membersHash equal for two groups with the same workers
     * @param whenFull the policy that a declaration or a worker has chosen
     * @param since the clock of the mesh when the group began; 0 if it has never had a worker
     * @param idleMs for how long the sender has known of no worker; negative while the group is kept for workers that are out of reach
     */
    record GroupState(
            String group,
            int workers,
            int plainMembers,
            long membersHash,
            boolean isDeclared,
            Optional<Settings.BacklogPolicy> whenFull,
            long since,
            long idleMs,
            Optional<RetryPolicy> retries) {
        /** Whether the node has no member and no declaration. */
        public boolean isEmpty() {
            return workers == 0 && plainMembers == 0 && !isDeclared;
        }
    }

    /** What an operator does to groups. */
    enum Action {
        NONE,
        /** Drops the waiting and delayed jobs. */
        PURGE,
        /** Drops all jobs, and ends the groups that have no worker and are not declared. */
        DELETE
    }

    /**
     * The figures of a group on one node, or their sum.
     *
     * @param backlog the waiting and the delayed jobs
     * @param running the leased jobs, prefetched ones included
     * @param bytes the memory of the jobs in all states
     * @param oldestAgeMs the age of the oldest waiting job
     * @param singleCopy the jobs that no standby has
     * @param done the jobs that workers have completed
     * @param plainMembers the members without acknowledgements
     * @param overlaps the filters of other groups with this name that get some of the same messages
     * @param pausedMs for how long it has been paused; 0 if it is not
     */
    record Figures(
            String group,
            long backlog,
            long running,
            long bytes,
            long oldestAgeMs,
            long redelivered,
            long deadLetters,
            int workers,
            long singleCopy,
            boolean isDeclared,
            long delayed,
            long failed,
            long done,
            int plainMembers,
            List<String> overlaps,
            long pausedMs) {
        public Figures {
            overlaps = List.copyOf(overlaps);
        }

        /** The jobs that a free worker would get now. */
        public long waiting() {
            return backlog - delayed;
        }

        public Figures plus(Figures other) {
            return new Figures(
                    group,
                    backlog + other.backlog,
                    running + other.running,
                    bytes + other.bytes,
                    Math.max(oldestAgeMs, other.oldestAgeMs),
                    redelivered + other.redelivered,
                    deadLetters + other.deadLetters,
                    workers + other.workers,
                    singleCopy + other.singleCopy,
                    isDeclared || other.isDeclared,
                    delayed + other.delayed,
                    failed + other.failed,
                    done + other.done,
                    plainMembers + other.plainMembers,
                    overlaps.isEmpty() ? other.overlaps : overlaps,
                    Math.max(pausedMs, other.pausedMs));
        }
    }
}
