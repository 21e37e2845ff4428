package io.nexusd.core.jobs.intake;

import java.util.List;
import java.util.Optional;

/**
 * What becomes of a message in the groups of workers for its topic.
 *
 * @param takers the groups that get it as a job
 * @param pulling the groups to whose members it is not pushed
 * @param refusal why it is not published at all, for lack of room
 */
public record JobPlan(List<String> takers, List<String> pulling, Optional<String> refusal) {
    /** The message is no job. */
    public static final JobPlan NONE = new JobPlan(List.of(), List.of(), Optional.empty());

    public static JobPlan refused(String reason) {
        return new JobPlan(List.of(), List.of(), Optional.of(reason));
    }

    /** Whether no group of workers is concerned. */
    public boolean isEmpty() {
        return pulling.isEmpty() && refusal.isEmpty();
    }
}
