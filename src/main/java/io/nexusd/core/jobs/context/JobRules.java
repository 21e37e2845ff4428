package io.nexusd.core.jobs.context;

import io.nexusd.model.RetryPolicy;
import io.nexusd.model.Settings;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of jobs on one node.
 *
 * @param backlogBytes the limit for the jobs that the node owns
 * @param isDiskACopy whether the data directory counts for {@code minCopies}
 * @param lacksPlace whether the node has no data directory although nobody has chosen that, so that it confirms no new job
 * @param whenFull the policy of groups that have chosen none
 * @param declared the declared groups with their policies
 */
public record JobRules(
        long backlogBytes,
        boolean hasStandby,
        int minCopies,
        boolean isDiskACopy,
        boolean lacksPlace,
        long groupLingerNs,
        long failedRetentionNs,
        Settings.BacklogPolicy whenFull,
        long blockTimeoutNs,
        Map<String, Declaration> declared,
        Keys keys) {
    /** The settings of deduplication ids and order keys. The limit is for the ids that the node remembers. */
    public record Keys(long windowNs, long limitBytes, long holderWaitNs) {}

    /** The policies of a declared group. */
    public record Declaration(Settings.BacklogPolicy whenFull, Optional<RetryPolicy> retries, boolean isConfigured) {}

    /** Whether a job is confirmed only when another node has it. */
    public boolean needsStandby() {
        return minCopies > 1 && !isDiskACopy;
    }
}
