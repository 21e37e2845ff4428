package io.nexusd.core.jobs.segment;

import io.nexusd.core.jobs.context.Digests;
import java.util.ArrayList;
import java.util.List;

/** What the segments of one node share: the index of their ids, their assignments, and the count of their memory. Not thread-safe. */
final class SegmentMemory {
    final OpenIds ids = new OpenIds();
    final SharedAssignments assignments = new SharedAssignments();
    final Digests digests = new Digests();
    final TrackedSegments tracked = new TrackedSegments();

    /** The segments whose overhead may have changed since it was counted. */
    final List<Segment> resized = new ArrayList<>();

    /** The size of the bodies in memory. */
    long bodyBytes;
}
