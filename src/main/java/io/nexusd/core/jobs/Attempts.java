package io.nexusd.core.jobs;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.Job.State;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Capability;

/** The owner's side of the end of a lease: the job is done, is delivered again, or has failed. Does no I/O. Not thread-safe. */
final class Attempts {
    private final NotePeers peers;
    private final GroupTable groups;
    private final Backlog backlog;
    private final JobEffects effects;

    Attempts(NotePeers peers, GroupTable groups, Backlog backlog, JobEffects effects) {
        this.peers = peers;
        this.groups = groups;
        this.backlog = backlog;
        this.effects = effects;
    }

    /** Applies what a node reports. Returns whether a job came back from a session of this node, so that it stays in the ledger. */
    boolean onOutcome(NodeId from, JobOutcome outcome) {
        Job job = backlog.get(outcome.job());
        if (job == null) {
            return false;
        }
        switch (outcome.result()) {
            case RUNNING -> {
                if (job.state != State.LEASED && !job.status.isFailed()) {
                    effects.superseded();
                    backlog.move(job, State.LEASED, from, 0);
                }
            }
            case DONE, GIVEN_UP -> {
                // A node before 0.4 remembers a job that it has given up as done.
                if (!job.status.isFailed() || keepsStatus(from)) {
                    end(job, outcome.result() == Result.DONE);
                }
            }
            case RETURNED, FAILED -> {
                if (job.state == State.LEASED && job.node.equals(from)) {
                    boolean wasInSession = job.isInSession;
                    takeBack(job, outcome.status());
                    return wasInSession;
                }
                merge(job, outcome.status());
            }
        }
        return false;
    }

    boolean keepsStatus(NodeId node) {
        return node.equals(peers.self()) || peers.has(node, Capability.JOB_STATUS);
    }

    private void end(Job job, boolean isDone) {
        GroupQueue queue = backlog.queue(job.id.group());
        queue.progressNs = peers.clock().nowNs();
        queue.done += isDone ? 1 : 0;
        queue.deadLetters += isDone || backlog.isExpired(job) ? 0 : 1;
        backlog.settle(job, peers.self(), isDone);
        backlog.drop(job, isDone ? Removal.DONE : Removal.MOVED);
    }

    /** Takes over what another node knows of a job that is not running, if that is more recent. */
    void merge(Job job, JobStatus other) {
        JobStatus own = job.status;
        long nowNs = peers.clock().nowNs();
        boolean isLater = other.isFailed()
                || other.deliveries() > own.deliveries()
                || (other.deliveries() == own.deliveries() && other.delayMs(nowNs) > own.delayMs(nowNs));
        if (isLater && job.state != State.LEASED && !own.isFailed()) {
            apply(job, other);
            if (job.state != State.UNCERTAIN || job.status.isFailed()) {
                backlog.release(job);
            }
        }
    }

    /** Ends the lease of a job that was not done. */
    void takeBack(Job job, JobStatus reported) {
        if (!job.isInSession) {
            effects.entered(1);
        }
        job.isInSession = false;
        boolean wasStarted = reported.deliveries() > job.status.deliveries();
        if (wasStarted || job.isLeaseCopied || reported.phase() != JobStatus.Phase.READY) {
            apply(job, reported);
        }
        job.isLeaseCopied = false;
        GroupTable.Group group = groups.get(job.id.group());
        if (wasStarted
                && !job.status.isFailed()
                && group != null
                && group.workers > 1
                && group.workersOn(job.node) == 1) {
            long nowNs = peers.clock().nowNs();
            backlog.move(job, State.DELAYED, job.node, nowNs + job.status.delayMs(nowNs) * 1_000_000);
        } else {
            backlog.release(job);
        }
    }

    private void apply(Job job, JobStatus reported) {
        GroupQueue queue = backlog.queue(job.id.group());
        boolean wasStarted = reported.deliveries() > job.status.deliveries();
        JobStatus status = new JobStatus(
                reported.phase(),
                Math.max(reported.deliveries(), job.status.deliveries()),
                reported.atNs(),
                reported.error().isEmpty() ? job.status.error() : reported.error());
        GroupTable.Group group = groups.get(job.id.group());
        if (wasStarted && group != null && group.retries.isPresent()) {
            status = group.retries.get().after(status, peers.clock().nowNs());
        }
        if (status.isFailed()) {
            queue.progressNs = peers.clock().nowNs();
            queue.deadLetters += backlog.isExpired(job) ? 0 : 1;
            backlog.settle(job, peers.self(), false);
        } else if (wasStarted) {
            queue.redelivered++;
        }
        backlog.setStatus(job, status);
    }

    /** Keeps a job that has failed here, because its owner is of a release that deletes it. */
    void keepFailed(JobCopy job) {
        if (backlog.get(job.id()) == null) {
            backlog.add(job, State.FAILED);
        }
    }
}
