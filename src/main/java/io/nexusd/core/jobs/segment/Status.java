package io.nexusd.core.jobs.segment;

import io.nexusd.model.JobStatus;

/**
 * The part of a job that changes. A job without a status is as it was published.
 *
 * @param group the group that has the job now
 */
public record Status(Revision revision, String group, JobStatus progress) {}
