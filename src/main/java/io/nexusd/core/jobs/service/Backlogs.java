package io.nexusd.core.jobs.service;

import io.nexusd.bus.Routing.Refused;
import io.nexusd.core.jobs.intake.JobPlan;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The backlogs of the groups whose workers pull jobs. */
public interface Backlogs {
    /** What becomes of a message in the groups of workers, if it is published. */
    JobPlan plan(Envelope envelope, JobOptions options);

    /** Whether no message is accepted at present, because any might be a job of a group that is not known here. */
    boolean refusesAll();

    /** Whether a message has receivers besides these groups. */
    boolean hasOtherReceivers(Envelope envelope, List<String> pulling);

    /** Whether jobs with these options are submitted to an owner, which may refuse them after this turn. */
    boolean isSubmitted(JobOptions options);

    /** Whether a message, with the headers that its publisher has set, is or should be a job. No other message is refused here. */
    boolean mayBeJob(JobPlan plan, Envelope envelope, JobOptions options);

    /** The refusal of the message with this index, which {@link #mayBeJob}; empty if it may be published. */
    Optional<Refused> refusal(JobPlan plan, Envelope envelope, JobOptions options, int index);

    /** The refusal of a job behind a refused job with its order key, or else the result of {@code check}, which then stops the next jobs. */
    Optional<Refused> keepingOrder(Envelope envelope, JobOptions options, int index, Supplier<Optional<Refused>> check);

    /** Makes jobs of the numbered message with this index in the batch. */
    void add(JobPlan plan, Envelope envelope, JobOptions options, boolean hasOtherReceivers, int index, JobBatch batch);
}
