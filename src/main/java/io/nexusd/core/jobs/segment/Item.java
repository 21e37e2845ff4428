package io.nexusd.core.jobs.segment;

import io.nexusd.model.JobCopy;

/**
 * A job in a segment.
 *
 * @param revision orders the statuses of the job; 0 for the status with which it was published
 */
public record Item(int slot, long revision, JobCopy job) {}
