package io.nexusd.storage;

import io.nexusd.bus.Storage.Range;
import io.nexusd.storage.Database.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Turns the changes of one commit to one series of jobs into changes of its stored rows and {@linkplain Run runs}. Not thread-safe. */
final class SeriesChanges {
    /** Fewer bodies gain less than the look-ups for a run cost. */
    private static final int MIN_MEMBERS = 4;

    /** Each read or deletion of a member reads the whole run. */
    private static final int RUN_BYTES = 32 * 1024;

    private record Body(long number, int bytes, Supplier<Entry> row) {}

    private final SeriesRows series;
    private final NumberSet deleted = new NumberSet();
    private final NavigableMap<Long, Body> bodies = new TreeMap<>();

    /** The numbers that have to leave the runs which are not deleted whole. */
    private final NumberSet leaving = new NumberSet();

    /** The number before which those runs have been changed. */
    private long thinnedBefore;

    SeriesChanges(SeriesRows series) {
        this.series = series;
    }

    /** Whether a row could be a member of a run. */
    static boolean isBody(Entry row) {
        return Run.mayBeIn(row.table()) && row.number() % Run.STEP == 0;
    }

    void delete(Range range) {
        deleted.add(range.from(), range.to());
    }

    /** Takes a body, and a way to get it again, so that it need not stay in memory. */
    void put(Entry body, Supplier<Entry> again) {
        bodies.put(body.number(), new Body(body.number(), body.bytes(), again));
    }

    /** Adds the changes that have to be committed together. To be called once, after the last change. */
    void begin(List<Range> deletes, LazyRows puts) throws StorageException {
        deleted.ranges().forEach((from, to) -> {
            deletes.add(series.range(from, to));
            long beforeBlocks = (from - 1) | (SeriesRows.BLOCK - 1);
            long throughBlocks =
                    (to & (SeriesRows.BLOCK - 1)) == SeriesRows.BLOCK - 1 ? to : (to & -SeriesRows.BLOCK) - 1;
            if (beforeBlocks < throughBlocks) {
                deletes.add(series.runs(beforeBlocks + 1, throughBlocks));
                leaving.add(from, beforeBlocks);
                if (throughBlocks < to) {
                    leaving.add(throughBlocks + 1, to);
                }
            } else {
                leaving.add(from, to);
            }
        });
        List<Body> consecutive = new ArrayList<>();
        for (Body body : bodies.values()) {
            if (!consecutive.isEmpty() && body.number() != consecutive.getLast().number() + Run.STEP) {
                write(consecutive, deletes, puts);
                consecutive = new ArrayList<>();
            }
            consecutive.add(body);
        }
        write(consecutive, deletes, puts);
    }

    private void write(List<Body> consecutive, List<Range> deletes, LazyRows puts) throws StorageException {
        boolean mayPack = consecutive.size() >= MIN_MEMBERS
                && isNew(consecutive.getFirst().number(), consecutive.getLast().number());
        for (int start = 0, end; start < consecutive.size(); start = end) {
            end = endOfRun(consecutive, start);
            List<Body> members = consecutive.subList(start, end);
            if (mayPack && members.size() >= MIN_MEMBERS) {
                puts.append(() -> Run.pack(
                        members.stream().map(body -> body.row().get()).toList(),
                        members.getLast().number()));
            } else {
                members.forEach(body -> puts.append(body.row()));
            }
        }
        if (mayPack) {
            series.onPacked(consecutive.getLast().number());
            // Only a damaged run can be there, and these bodies replace it.
            deletes.add(series.runs(
                    consecutive.getFirst().number(), consecutive.getLast().number()));
        } else {
            consecutive.forEach(body -> leaving.add(body.number(), body.number()));
        }
    }

    private boolean isNew(long from, long to) throws StorageException {
        return !deleted.intersects(from, to) && series.isVacant(from, to);
    }

    private static int endOfRun(List<Body> consecutive, int start) {
        long bytes = consecutive.get(start).bytes();
        int end = start + 1;
        for (; end < consecutive.size() && end - start < Run.MAX_MEMBERS; end++) {
            bytes += consecutive.get(end).bytes();
            if (bytes > RUN_BYTES || consecutive.get(end).number() % SeriesRows.BLOCK == 0) {
                break;
            }
        }
        return end;
    }

    /** Adds the change of the next run that loses members, and returns the size that it writes; negative if no run is left. */
    int thinNext(List<Range> deletes, LazyRows puts) throws StorageException {
        Run run = series.nextRun(leaving, thinnedBefore);
        if (run == null) {
            return -1;
        }
        thinnedBefore = run.last() + 1;
        // A body may be written into a block that is deleted whole. The rest of its run must not be written back.
        Run thinned = run.without(number -> leaving.contains(number) || deleted.contains(number));
        if (thinned == null) {
            deletes.add(series.runs(run.last(), run.last()));
        } else if (!thinned.equals(run)) {
            puts.append(thinned::row);
            return thinned.row().bytes();
        }
        return 0;
    }
}
