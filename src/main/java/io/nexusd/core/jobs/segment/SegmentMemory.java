package io.nexusd.core.jobs.segment;

import io.nexusd.core.jobs.context.Digests;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What the segments of one node share: the index of their ids, their assignments, and the count of their memory. Not thread-safe. */
final class SegmentMemory {
    final OpenIds ids = new OpenIds();
    final SharedAssignments assignments = new SharedAssignments();
    final Digests digests = new Digests();

    /** The segments that have tracked jobs or outcomes. */
    final Map<Segment, TrackedIndex> tracked = new LinkedHashMap<>();

    /** The segments whose overhead may have changed since it was counted. */
    final List<Segment> resized = new ArrayList<>();

    /** The size of the bodies in memory. */
    long bodyBytes;
}
