package io.nexusd.core.jobs.tracking;

import io.nexusd.codec.TrackedStates;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.Outcomes;
import io.nexusd.core.jobs.store.OwnedSegments;
import io.nexusd.model.JobCopy;
import io.nexusd.proto.jobs.StoredOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What this node has of one tracked job, at one moment. Does no I/O. */
final class Findings {
    /** A job that this node owns. Its part in the store is null if it is only on the disk. */
    record Open(Place place, JobCopy job, Job loaded) {}

    /** Twins are several jobs with one id. */
    final List<Open> open = new ArrayList<>(1);

    /** The places that have to be read before the other findings count. */
    final List<Place> unread = new ArrayList<>(0);

    /** The outcome of the highest rank; null for none. */
    StoredOutcome outcome;

    /** Whether this node has a copy of the job for which it cannot answer, because another node owns the job or the job is changing. */
    boolean hasCopy;

    private final JobParts parts;
    private final String id;
    private final Map<Place, Item> read;

    /** Searches the indexes, with the rows that were read for the same question. */
    Findings(JobParts parts, String id, Map<Place, Item> read) {
        this.parts = parts;
        this.id = id;
        this.read = read;
        for (Place place : parts.replication().findTracked(id)) {
            if (place.segment().hasOutcomes()) {
                addOutcome(place);
            } else {
                addJob(place);
            }
        }
    }

    private void addOutcome(Place place) {
        JobCopy record = bodyAt(place);
        if (record != null && record.status().delayMs(parts.peers().clock().nowNs()) > 0) {
            Outcomes.decode(record)
                    .filter(found ->
                            outcome == null || TrackedStates.RANK.compare(found.getState(), outcome.getState()) < 0)
                    .ifPresent(found -> outcome = found);
        }
    }

    private void addJob(Place place) {
        OwnedSegments segments = parts.store().segments();
        if (!segments.owns(place.segment()) || !segments.isOpen(place.segment(), place.slot())) {
            hasCopy = true;
            return;
        }
        JobCopy job = bodyAt(place);
        if (job != null) {
            Job loaded = segments.jobAt(place.segment(), place.slot());
            open.add(new Open(place, loaded == null ? job : loaded.copy(), loaded));
        }
    }

    /** Null if it has yet to be read, or has another id with the same hash. */
    private JobCopy bodyAt(Place place) {
        Segment segment = place.segment();
        JobCopy body = segment.inMemory(place.slot());
        Item item = read.get(place);
        if (body == null && item != null && item.revision() == segment.revision(place.slot())) {
            body = item.job();
        }
        if (body == null) {
            unread.add(place);
        }
        return body != null && body.message().messageId().equals(id) ? body : null;
    }
}
