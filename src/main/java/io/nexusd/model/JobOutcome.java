package io.nexusd.model;

import io.nexusd.proto.jobs.JobData;
import java.util.Optional;

/**
 * What has become of a job. The status concerns returned, failed and tracked jobs.
 *
 * @param data the result of a tracked job that has ended, or the progress of one that is running
 */
public record JobOutcome(JobId job, Result result, JobStatus status, Optional<JobData> data) {
    public JobOutcome(JobId job, Result result, JobStatus status) {
        this(job, result, status, Optional.empty());
    }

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
