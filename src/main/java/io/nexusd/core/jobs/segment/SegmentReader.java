package io.nexusd.core.jobs.segment;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.JobStatus;
import io.nexusd.proto.jobs.StoredJob;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Reads jobs from the disk. A copy has only the jobs that can be read, so a job whose row is missing or damaged is removed from the copy, and
 * the next comparison with another node brings it back. Does no I/O. Not thread-safe.
 */
public final class SegmentReader {
    /** Gets what the reads show about the copies. */
    public interface Listener {
        /** All rows of an earlier process are known. */
        void onRead(Segment segment);

        /** The disk has lost this many bodies or statuses. */
        void onDamaged(Segment segment, int jobs);

        /** The due times of jobs on the disk have changed, because the clock of their rows was corrected. */
        void onRetimed(Segment segment);
    }

    private static final int SCAN_BYTES = 2 * 1024 * 1024;
    private static final int ID_NUMBERS = 4;

    /** The rows of one series, which are read up to a number. */
    private static final class Scan {
        private final Table table;
        private final Series series;
        private final NavigableMap<Integer, Segment> unread = new TreeMap<>();
        private long nextRow;

        Scan(Table table, Series series) {
            this.table = table;
            this.series = series;
        }
    }

    private final SegmentTable table;
    private final SegmentRows rows;
    private final JobDisk disk;
    private final Listener listener;

    /** The series take turns, so that each group soon has its first jobs. */
    private final Deque<Scan> scans = new ArrayDeque<>();

    private final Deque<Segment> unchecked = new ArrayDeque<>();
    private boolean isStarted;
    private boolean isReading;
    private boolean hasFailed;

    public SegmentReader(SegmentTable table, JobDisk disk, Listener listener) {
        this.table = table;
        this.disk = disk;
        this.listener = listener;
        rows = table.rows;
    }

    /** Takes the keys that have rows, after the heads were restored. */
    public void restore(List<Extent> extents) {
        Map<Series, Scan> bySeries = new LinkedHashMap<>();
        for (Extent extent : extents) {
            if (extent.table() == Table.SEGMENT_JOBS || extent.table() == Table.SEGMENT_REPLICAS) {
                Series series = Series.ofKey(extent.key());
                bySeries.put(series, new Scan(extent.table(), series));
            }
        }
        for (Segment segment : table.all()) {
            Scan scan = bySeries.get(segment.id.series());
            if (scan != null) {
                await(scan, segment);
            }
        }
        scans.addAll(bySeries.values());
    }

    private void await(Scan scan, Segment segment) {
        segment.isRead = false;
        scan.unread.put(segment.id.index(), segment);
        if (scan.table == Table.SEGMENT_JOBS) {
            rows.addOwn(scan.series);
        }
    }

    /** Lets the scan begin. */
    public void start() {
        isStarted = true;
    }

    /** Whether rows of earlier processes have yet to be read. */
    public boolean isScanning() {
        return !scans.isEmpty();
    }

    /** Checks all rows, because the database was rebuilt from what could be read. */
    public void checkAll() {
        table.rewriteHeads();
        readAgain();
    }

    /** Compares all indexes with their rows. */
    public void readAgain() {
        unchecked.clear();
        unchecked.addAll(table.all());
    }

    /** Whether the copies are known to have only jobs that can be read. */
    public boolean isChecked() {
        return isStarted && scans.isEmpty() && unchecked.isEmpty() && !isReading;
    }

    /** To be called about once a second. */
    public void tick() {
        hasFailed = false;
    }

    /** Begins the next read of a scan or a check. */
    public void advance() {
        if (!isStarted || isReading || hasFailed || disk.isFailing()) {
            return;
        }
        if (!scans.isEmpty()) {
            Scan scan = scans.element();
            isReading = true;
            Range rest = new Range(scan.table, scan.series.key(), scan.nextRow, Long.MAX_VALUE);
            disk.select(new Storage.Select(List.of(rest), SCAN_BYTES, false), page -> {
                isReading = false;
                hasFailed = page.isEmpty();
                scans.add(scans.remove());
                page.ifPresent(found -> onScanned(scan, found));
            });
        } else if (!unchecked.isEmpty()) {
            checkNext();
        }
    }

    private void checkNext() {
        // A segment without rows is checked at once.
        while (!unchecked.isEmpty() && !isReading && !hasFailed) {
            Segment segment = unchecked.remove();
            isReading = true;
            select(segment, segment.bodies(), false, items -> {
                isReading = false;
                hasFailed = items.isEmpty();
                if (hasFailed) {
                    unchecked.add(segment);
                }
            });
        }
    }

    private void onScanned(Scan scan, List<Row> page) {
        for (Row row : page) {
            scan.nextRow = row.number() + 1;
            SegmentId id = new SegmentId(scan.series, SegmentRows.indexOf(row));
            if (table.get(id) == null && !table.finished().contains(id)) {
                await(scan, table.obtain(id, Assignment.UNKNOWN));
            }
            Segment segment = table.get(id);
            if (segment == null || segment.hasEnded(SegmentRows.slotOf(row))) {
                disk.delete(row.table(), row.key(), row.number(), row.number());
            } else if (!segment.isRead) {
                index(segment, row);
            }
        }
        int endIndex = page.isEmpty() ? Integer.MAX_VALUE : SegmentRows.indexOf(page.get(page.size() - 1));
        if (page.isEmpty()) {
            scans.remove(scan);
        }
        while (!scan.unread.isEmpty() && scan.unread.firstKey() < endIndex) {
            Segment segment = scan.unread.pollFirstEntry().getValue();
            segment.isRead = true;
            listener.onRead(segment);
        }
    }

    private void index(Segment segment, Row row) {
        StoredJob state = SegmentRows.stateOf(row);
        int slot = SegmentRows.slotOf(row);
        if (state != null && SegmentRows.isStatus(row)) {
            segment.update(slot, state.getStatus().getRevision(), rows.statusOf(state));
        } else if (state != null) {
            segment.addBody(slot, state.getNumber(), state.getBytes());
            if (state.getIdCount() == ID_NUMBERS) {
                segment.addId(
                        slot,
                        new UUID(state.getId(0), state.getId(1)),
                        new UUID(state.getId(2), state.getId(3)),
                        rows.expiresNsOf(state));
            }
            segment.setStatus(slot, state.getStatus().getRevision(), rows.statusOf(state));
            if (state.getTrackedHash() != 0) {
                segment.addTracked(slot, new TrackedIndex.Key(state.getTrackedMs(), state.getTrackedHash()));
            }
            if (segment.isOrdered()) {
                segment.index().addOrdered(slot, state.getKeyHash(), state.getOrder());
            }
        }
    }

    /**
     * Gets jobs with their present statuses, at once if all are in memory. The reply leaves out the jobs that have ended, are damaged, or
     * have changed on the disk during the read. It is empty if the disk fails.
     */
    public void read(Segment segment, BitSet slots, Consumer<Optional<List<Item>>> reply) {
        BitSet onDisk = (BitSet) slots.clone();
        slots.stream().filter(slot -> segment.inMemory(slot) != null).forEach(onDisk::clear);
        select(
                segment,
                onDisk,
                true,
                found -> reply.accept(found.map(items -> {
                    List<Item> all = new ArrayList<>();
                    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
                        if (segment.inMemory(slot) != null) {
                            all.add(new Item(slot, segment.revision(slot), segment.inMemory(slot)));
                        } else if (items.containsKey(slot)) {
                            all.add(items.get(slot));
                        }
                    }
                    return all;
                })));
    }

    /**
     * As {@link #read}, for jobs that only a failing disk has. It removes none from the copy, since they may be readable later. The reply is
     * empty if it has found none.
     */
    public void salvage(Segment segment, BitSet slots, Consumer<Optional<List<Item>>> reply) {
        disk.salvage(rows.ranges(segment.id, slots), page -> {
            List<Item> items = new ArrayList<>();
            FoundRows found = new FoundRows(page);
            for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
                if (segment.has(slot) && found.revision(slot) == segment.revision(slot)) {
                    itemOf(segment, found, slot).ifPresent(items::add);
                }
            }
            reply.accept(Optional.of(items).filter(any -> !any.isEmpty()));
        });
    }

    /** Empty if the read has left out the message. */
    private Optional<Item> itemOf(Segment segment, FoundRows found, int slot) {
        return found.message(slot)
                .map(message -> RowStates.job(segment.group(), message, rows.statusOf(found.state(slot))))
                .map(job -> new Item(slot, found.revision(slot), job));
    }

    private void select(
            Segment segment, BitSet slots, boolean hasMessages, Consumer<Optional<Map<Integer, Item>>> reply) {
        Digest before = segment.digest();
        slots.and(before.bodies());
        slots.andNot(segment.unwritten);
        if (slots.isEmpty()) {
            reply.accept(Optional.of(Map.of()));
            return;
        }
        // A read sees committed rows only.
        disk.whenCommitted(failure -> {
            if (failure.isPresent()) {
                reply.accept(Optional.empty());
            } else {
                disk.select(
                        new Storage.Select(rows.ranges(segment.id, slots), Integer.MAX_VALUE, hasMessages),
                        page -> reply.accept(page.map(found -> check(segment, slots, before, found))));
            }
        });
    }

    /** Compares the rows with what the copy had before the read, and returns the jobs that are still current. */
    private Map<Integer, Item> check(Segment segment, BitSet slots, Digest before, List<Row> page) {
        FoundRows found = new FoundRows(page);
        Map<Integer, Item> items = new HashMap<>();
        int damaged = 0;
        boolean isRetimed = false;
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            if (!segment.has(slot) || segment.revision(slot) != before.revision(slot)) {
                continue;
            }
            long revision = found.revision(slot);
            damaged += revision == segment.revision(slot) ? 0 : 1;
            if (revision != segment.revision(slot) && segment.inMemory(slot) != null) {
                rows.putBody(segment, slot, segment.inMemory(slot));
            } else if (revision < 0) {
                segment.forget(slot);
            } else {
                JobStatus status = rows.statusOf(found.state(slot));
                if (revision != segment.revision(slot)) {
                    segment.setStatus(slot, revision, status);
                }
                Optional<Item> item = itemOf(segment, found, slot);
                if (item.isEmpty()
                        && segment.inMemory(slot) == null
                        && segment.index().differs(slot, status)) {
                    segment.setStatus(slot, revision, status);
                    isRetimed = true;
                }
                item.ifPresent(read -> items.put(read.slot(), read));
            }
        }
        if (damaged > 0) {
            listener.onDamaged(segment, damaged);
        } else if (isRetimed) {
            listener.onRetimed(segment);
        }
        return items;
    }
}
