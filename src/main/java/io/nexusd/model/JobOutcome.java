package io.nexusd.model;

/** What has become of a job. The status concerns returned and failed jobs. */
public record JobOutcome(JobId job, Result result, JobStatus status) {
    public JobOutcome(JobId job, Result result) {
        this(job, result, JobStatus.NEW);
    }

    /** The state of a lease. */
    public enum Result {
        RUNNING,
        DONE,
        /** It has expired, or a group has taken its dead letter. */
        GIVEN_UP,
        /** It was given up, and stays in its group. */
        FAILED,
        /** It is to be delivered again. */
        RETURNED
    }
}
