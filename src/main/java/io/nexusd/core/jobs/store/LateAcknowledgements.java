package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.SegmentReader;
import io.nexusd.model.JobId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Loads the jobs that a worker acknowledges after they have failed or were delayed, and have left the memory. Memory does not have the ids of such
 * jobs, so this reads the attempted jobs of each segment whose range of message numbers fits. Does no I/O. Not thread-safe.
 */
public final class LateAcknowledgements {
    private static final int ACKNOWLEDGEMENT_BYTES = 300;

    /** The holder is 0 unless a poll has taken the job. */
    private record Acknowledgement(long holder, Runnable apply) {}

    /** The acknowledgements that arrive during one search share the reads of the next. */
    private static final class Search {
        private final Map<JobId, List<Acknowledgement>> byJob = new LinkedHashMap<>();
        private final SequencedSet<OwnedSegment> unread = new LinkedHashSet<>();
        private final List<Runnable> atEnd = new ArrayList<>();
    }

    private final JobStore store;
    private final SegmentReader reader;
    private Search next = new Search();
    private boolean isSearching;
    private int waiting;

    LateAcknowledgements(JobStore store, SegmentReader reader) {
        this.store = store;
        this.reader = reader;
    }

    /**
     * Loads an acknowledged job if it is on the disk, and then applies the acknowledgement. That may happen at once, and happens also if the job
     * is not found.
     *
     * @param holder the holder that a poll states; 0 for any other worker
     */
    public void load(JobId job, long holder, Runnable apply) {
        List<OwnedSegment> segments =
                store.get(job) == null ? store.backlog().of(job.group()).mayHaveAttempted(job.number()) : List.of();
        if (segments.isEmpty()) {
            apply.run();
            return;
        }
        waiting++;
        next.byJob.computeIfAbsent(job, first -> new ArrayList<>(1)).add(new Acknowledgement(holder, apply));
        next.unread.addAll(segments);
        searchIfDue();
    }

    /** Runs an action, perhaps at once, when the acknowledgements so far are applied. */
    public void whenApplied(Runnable action) {
        next.atEnd.add(action);
        searchIfDue();
    }

    private void searchIfDue() {
        if (!isSearching && !(next.byJob.isEmpty() && next.atEnd.isEmpty())) {
            Search search = next;
            next = new Search();
            isSearching = true;
            readNext(search);
        }
    }

    private void readNext(Search search) {
        while (!search.unread.isEmpty() && !search.byJob.isEmpty()) {
            OwnedSegment owned = search.unread.removeFirst();
            if (!owned.attempted.isEmpty()) {
                reader.read(owned.segment, (BitSet) owned.attempted.clone(), items -> {
                    items.orElse(List.of()).forEach(item -> onRead(search, owned, item));
                    readNext(search);
                });
                return;
            }
        }
        search.byJob.values().forEach(this::apply);
        search.atEnd.forEach(Runnable::run);
        isSearching = false;
        searchIfDue();
    }

    private void onRead(Search search, OwnedSegment owned, Item item) {
        List<Acknowledgement> ofJob = search.byJob.get(item.job().id());
        long lateHolder = owned.segment.index().lateHolder(item.slot());
        if (ofJob != null
                && owned.isUnloaded(item.slot())
                && ofJob.stream().anyMatch(each -> each.holder() == 0 || each.holder() == lateHolder)) {
            store.load(owned, item, false);
            apply(search.byJob.remove(item.job().id()));
        }
    }

    private void apply(List<Acknowledgement> acknowledgements) {
        waiting -= acknowledgements.size();
        acknowledgements.forEach(each -> each.apply().run());
    }

    long bytes() {
        return (long) ACKNOWLEDGEMENT_BYTES * waiting;
    }
}
