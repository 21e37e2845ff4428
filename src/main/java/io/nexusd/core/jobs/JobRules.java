package io.nexusd.core.jobs;

import io.nexusd.model.Settings;
import java.util.Map;

/**
 * The settings of jobs on one node.
 *
 * @param backlogBytes the limit for the jobs that the node owns
 * @param whenFull the policy of groups that have chosen none
 * @param declared the declared groups with their policies
 */
public record JobRules(
        long backlogBytes,
        boolean hasStandby,
        int minCopies,
        long groupLingerNs,
        Settings.BacklogPolicy whenFull,
        long blockTimeoutNs,
        Map<String, Settings.BacklogPolicy> declared) {}
