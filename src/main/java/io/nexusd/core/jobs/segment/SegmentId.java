package io.nexusd.core.jobs.segment;

/** Names a segment. The segments of a series are counted from 0. */
public record SegmentId(Series series, int index) {}
