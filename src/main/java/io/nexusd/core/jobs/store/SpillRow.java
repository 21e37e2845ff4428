package io.nexusd.core.jobs.store;

/** A row of a spilled job. */
public record SpillRow(RunId run, long row) {}
