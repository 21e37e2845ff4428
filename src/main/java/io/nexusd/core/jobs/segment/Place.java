package io.nexusd.core.jobs.segment;

/** Where a job is for all its life: its segment, and its number in that segment. */
public record Place(Segment segment, int slot) {}
