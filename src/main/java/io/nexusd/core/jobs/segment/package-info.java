/** Copies of jobs as values that merge. Start at {@code Segment}, then {@code SegmentTable}; docs/internals/segments.md has the protocol. */
package io.nexusd.core.jobs.segment;
