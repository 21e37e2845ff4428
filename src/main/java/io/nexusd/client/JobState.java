package io.nexusd.client;

import io.nexusd.proto.sidecar.TrackedJob;
import java.time.Instant;
import java.util.Optional;

/** The state of a tracked job at one moment. Immutable. */
public final class JobState {
    /** The stages in the life of a job. */
    public enum Stage {
        /** The job is not tracked, belongs to another principal, or its outcome is not kept any more. */
        NOT_FOUND,
        DELAYED,
        WAITING,
        /** A worker has the job, or has prefetched it. */
        RUNNING,
        /** The job was given up. An operator can retry it. */
        FAILED,
        DONE,
        CANCELLED,
        DELETED,
        EXPIRED,
        /** A stage of a later version of the daemon. */
        UNKNOWN
    }

    private final TrackedJob job;

    JobState(TrackedJob job) {
        this.job = job;
    }

    static JobState notFound(String id) {
        return new JobState(TrackedJob.newBuilder().setId(id).build());
    }

    public String id() {
        return job.getId();
    }

    public Stage stage() {
        return switch (job.getState()) {
            case JOB_NOT_FOUND -> Stage.NOT_FOUND;
            case JOB_DELAYED -> Stage.DELAYED;
            case JOB_WAITING -> Stage.WAITING;
            case JOB_RUNNING -> Stage.RUNNING;
            case JOB_FAILED -> Stage.FAILED;
            case JOB_DONE -> Stage.DONE;
            case JOB_CANCELLED -> Stage.CANCELLED;
            case JOB_DELETED -> Stage.DELETED;
            case JOB_EXPIRED -> Stage.EXPIRED;
            case UNRECOGNIZED -> Stage.UNKNOWN;
        };
    }

    /** Whether a watch ends with this state. Only a job that has failed can run again, if an operator retries it. */
    public boolean hasEnded() {
        return switch (stage()) {
            case DELAYED, WAITING, RUNNING, UNKNOWN -> false;
            case NOT_FOUND, FAILED, DONE, CANCELLED, DELETED, EXPIRED -> true;
        };
    }

    /** Whether the job is cancelled while a handler may still be running. It becomes {@code DONE} if that handler returns normally. */
    public boolean isStopping() {
        return job.getStopping();
    }

    public String topic() {
        return job.getTopic();
    }

    /** The group, as name/filter. */
    public String group() {
        return job.getGroup();
    }

    /** The attempts that have begun, a running one included. */
    public int attempts() {
        return job.getAttempts();
    }

    /** Why the last unsuccessful attempt has failed; empty for no failure. */
    public String error() {
        return job.getError();
    }

    public Optional<Instant> publishedAt() {
        return time(job.getPublishedMs());
    }

    /** When a delayed job may start. */
    public Optional<Instant> dueAt() {
        return time(job.getDueMs());
    }

    /** When a worker got the running or the last attempt, if the present owner of the job knows that. */
    public Optional<Instant> startedAt() {
        return time(job.getStartedMs());
    }

    /** When the job has ended or failed. */
    public Optional<Instant> endedAt() {
        return time(job.getEndedMs());
    }

    /** When the outcome will be deleted. */
    public Optional<Instant> keptUntil() {
        return time(job.getKeptUntilMs());
    }

    /** The latest progress of the running attempt. */
    public Optional<JobOutput> progress() {
        return job.hasProgress() ? Optional.of(JobOutput.fromWire(job.getProgress())) : Optional.empty();
    }

    /** The result of a job that is done. It has no bytes if the handler gave none. */
    public Optional<JobOutput> result() {
        return stage() == Stage.DONE ? Optional.of(JobOutput.fromWire(job.getResult())) : Optional.empty();
    }

    /** Whether another state tells the same. The times are left out, since each node derives them from its own clock. */
    boolean repeats(JobState earlier) {
        return job.getStateValue() == earlier.job.getStateValue()
                && attempts() == earlier.attempts()
                && isStopping() == earlier.isStopping()
                && error().equals(earlier.error())
                && group().equals(earlier.group())
                && progress().equals(earlier.progress());
    }

    private static Optional<Instant> time(long epochMs) {
        return epochMs == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(epochMs));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JobState state && job.equals(state.job);
    }

    @Override
    public int hashCode() {
        return job.hashCode();
    }

    /** Id, stage and attempts. The other values may be secrets. */
    @Override
    public String toString() {
        return "JobState[" + id() + ", " + stage() + (isStopping() ? ", stopping" : "") + ", attempts=" + attempts()
                + "]";
    }
}
