package io.nexusd.core.jobs.service;

import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.store.Admission;
import io.nexusd.model.Copies;
import io.nexusd.model.JobId;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;

/** Collects the outcomes of the jobs in a burst of publishes, each of which has an index. */
public interface JobBatch {
    /** Adds a job, which its backlog counts as a target. */
    void addJob(int index, JobId job, Admission admission);

    /** Notes that the jobs of a publish are decided later, and returns what takes the outcome. */
    Consumer<Acceptance> defer(int index, int groups);

    /** Completes when the other jobs are confirmed, and the outcomes of the deferred ones are added. */
    Future<?> withDeferred(Future<?> others);

    /** Refuses the publishes whose jobs were taken back. */
    void withdrawJobs(String reason);

    void setCopies(Copies copies);

    List<JobId> jobs();

    long receipt();
}
