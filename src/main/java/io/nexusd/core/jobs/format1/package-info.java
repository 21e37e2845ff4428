/**
 * Migrates the jobs in data directories of format 1, which releases up to 0.5 have written. A mesh with current directories enters none of it.
 * Start at {@code Format1}.
 */
package io.nexusd.core.jobs.format1;
