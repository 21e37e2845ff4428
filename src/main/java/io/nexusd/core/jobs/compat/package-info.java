/**
 * Takes the jobs of the releases before segments: from their nodes, and from data directories of format 1. A mesh of current nodes with current
 * directories enters none of it. Start at {@code OlderReleases}.
 */
package io.nexusd.core.jobs.compat;
