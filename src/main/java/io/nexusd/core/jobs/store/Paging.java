package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.SegmentIndex;
import io.nexusd.core.jobs.segment.SegmentReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Keeps the jobs in memory that workers need next, and the others on the disk alone. It chooses by the indexes of the segments, and reads one
 * page at a time. Does no I/O. Not thread-safe.
 */
public final class Paging {
    /** Several ticks, and enough for a read and a commit. */
    private static final int LEAD_SECONDS = 4;

    /** A group whose first job is due later is left alone until then. */
    private static final int REST_SECONDS = 60;

    /** Each segment of a page takes a request to the disk. */
    private static final int MAX_SEGMENTS = 64;

    private static final int SHED_PAGES = 4;

    /** The jobs that one step reads. */
    static final class Page {
        private final Map<OwnedSegment, BitSet> slots = new LinkedHashMap<>();
        private long roomBytes;

        Page(long bytes) {
            roomBytes = bytes;
        }

        boolean isFull() {
            return roomBytes <= 0 || slots.size() > MAX_SEGMENTS;
        }

        void add(OwnedSegment owned, int slot) {
            BitSet chosen = slots.computeIfAbsent(owned, first -> new BitSet());
            roomBytes -= chosen.get(slot) ? 0 : owned.segment.jobBytes();
            chosen.set(slot);
        }

        boolean hasDoubtful() {
            return slots.entrySet().stream()
                    .anyMatch(entry -> entry.getKey().doubtful.intersects(entry.getValue()));
        }

        boolean isEmpty() {
            return slots.isEmpty();
        }
    }

    private final MeshClock clock;
    private final JobStore store;
    private final DiskBacklog backlog;
    private final SegmentReader reader;
    private final JobDisk disk;
    private final Room room;
    private final OrderedChoice ordered;
    private final IdleJobs idleJobs;

    /** The groups of the page that is being read. */
    private final List<DiskBacklog.OfGroup> reading = new ArrayList<>();

    private int openReads;
    private boolean hasFailed;
    private boolean isTurnOfOrdered;

    public Paging(JobParts parts, Room room) {
        clock = parts.peers().clock();
        store = parts.store();
        backlog = store.backlog();
        reader = parts.replication().reader();
        disk = parts.disk();
        this.room = room;
        ordered = new OrderedChoice(clock, store, room);
        idleJobs = new IdleJobs(parts, room);
    }

    /** Reads the next page, and returns whether something waits for a timeout. */
    public boolean advance() {
        store.confirmLoaded();
        room.advance();
        if (openReads > 0) {
            return false;
        }
        if (backlog.jobs() == 0 || hasFailed) {
            store.segments().setReadingDoubtful(false);
            return false;
        }
        Page page = new Page(room.pageBytes());
        chooseDemanded(page);
        chooseInTurn(page);
        openReads = page.slots.size();
        store.segments().setReadingDoubtful(page.hasDoubtful());
        page.slots.forEach((owned, slots) -> reader.read(owned.segment, slots, items -> onRead(owned, items)));
        // Jobs that have no row are read at once.
        return ordered.takeIsWaiting() || (openReads == 0 && !page.isEmpty() && !hasFailed);
    }

    /** Visits the groups until the page is full, or as many as a page can have wait for answers. */
    private void chooseInTurn(Page page) {
        boolean isStarting = store.segments().isStarting();
        // The answers to an open inquiry may end the doubt, and a further page would need a further inquiry.
        Predicate<DiskBacklog.OfGroup> awaitsAnswers =
                group -> isStarting && group.doubtful() > 0 && group.ordered() > 0;
        if (!room.hasMemoryForPage()
                && backlog.active().stream().anyMatch(group -> group.doubtful() > 0 && !awaitsAnswers.test(group))) {
            shed();
        }
        List<DiskBacklog.OfGroup> waiting = new ArrayList<>();
        List<DiskBacklog.OfGroup> resting = new ArrayList<>();
        for (DiskBacklog.OfGroup group : backlog.active()) {
            if (page.isFull() || waiting.size() > MAX_SEGMENTS) {
                break;
            }
            if (awaitsAnswers.test(group)) {
                waiting.add(group);
            } else if (choose(group, page)) {
                reading.add(group);
            } else if (isResting(group)) {
                resting.add(group);
            }
        }
        if (waiting.size() > MAX_SEGMENTS) {
            waiting.forEach(backlog::moveToEnd);
        }
        reading.forEach(backlog::moveToEnd);
        resting.forEach(group -> backlog.rest(group, REST_SECONDS));
    }

    /** Whether a group has nothing to read in the next minute, besides failed jobs. */
    private boolean isResting(DiskBacklog.OfGroup group) {
        return group.plain() + group.ordered() + group.doubtful() == 0
                && group.firstDueSecond() > SegmentIndex.second(clock.nowNs()) + REST_SECONDS;
    }

    private void onRead(OwnedSegment owned, Optional<List<Item>> items) {
        if (--openReads == 0) {
            reading.forEach(group -> group.isCatchingUp = false);
            reading.clear();
        }
        hasFailed |= items.isEmpty();
        for (Item item : items.orElse(List.of())) {
            if (owned.isUnloaded(item.slot())) {
                store.load(owned, item, false);
            }
        }
    }

    private void chooseDemanded(Page page) {
        for (Iterator<Place> all = backlog.demanded().iterator();
                all.hasNext() && !page.isFull() && room.hasMemoryForPage();
                all.remove()) {
            Place place = all.next();
            OwnedSegment owned = store.segments().of(place.segment());
            if (owned != null && owned.isUnloaded(place.slot())) {
                page.add(owned, place.slot());
            }
        }
    }

    /** Adds the next jobs of a group to a page, and returns whether there were any. */
    private boolean choose(DiskBacklog.OfGroup group, Page page) {
        long before = page.roomBytes;
        if (group.doubtful() > 0) {
            // Their workers may want to report, so they are read beyond the limit.
            if (room.hasMemoryForPage()) {
                add(group.withDoubtful, page, owned -> owned.doubtful, (owned, slot) -> true);
            }
            return page.roomBytes < before;
        }
        chooseDue(group, page);
        if (group.plain() + group.ordered() > 0 && room.hasRoomForPage(group.group)) {
            isTurnOfOrdered = !isTurnOfOrdered;
            if (group.ordered() > 0 && isTurnOfOrdered) {
                ordered.choose(group, page);
            }
            if (group.plain() > 0) {
                add(
                        group.withWaiting,
                        page,
                        owned -> owned.segment.isOrdered() ? new BitSet() : owned.waiting,
                        (owned, slot) -> true);
            }
            if (group.ordered() > 0 && !isTurnOfOrdered) {
                ordered.choose(group, page);
            }
            group.isCatchingUp = page.roomBytes < before && !page.isFull() && group.ordered() == 0;
        }
        if (group.failed() > 0 && room.hasRoomForFailed()) {
            add(group.withFailed, page, owned -> owned.failed, (owned, slot) -> true);
        }
        return page.roomBytes < before;
    }

    private void chooseDue(DiskBacklog.OfGroup group, Page page) {
        int nowSecond = SegmentIndex.second(clock.nowNs());
        if (group.delayed() == 0 || group.firstDueSecond() > nowSecond + LEAD_SECONDS) {
            return;
        }
        int throughSecond = nowSecond + (room.hasRoomForDelayed(group.group, false) ? LEAD_SECONDS : 1);
        if (group.firstDueSecond() <= throughSecond && room.hasRoomForDelayed(group.group, true)) {
            add(
                    backlog.wake(group, throughSecond),
                    page,
                    owned -> owned.delayed,
                    (owned, slot) -> owned.segment.index().dueSecond(slot) <= throughSecond);
        }
    }

    private static void add(
            Iterable<OwnedSegment> segments,
            Page page,
            Function<OwnedSegment, BitSet> slotsOf,
            BiPredicate<OwnedSegment, Integer> isWanted) {
        for (OwnedSegment owned : segments) {
            BitSet slots = slotsOf.apply(owned);
            for (int slot = slots.nextSetBit(0); slot >= 0 && !page.isFull(); slot = slots.nextSetBit(slot + 1)) {
                if (isWanted.test(owned, slot)) {
                    page.add(owned, slot);
                }
            }
            if (page.isFull()) {
                return;
            }
        }
    }

    /** Takes some of the jobs that came last out of the memory, to make room for a page. */
    private void shed() {
        long targetBytes = store.bytes() - (long) SHED_PAGES * room.pageBytes();
        store.unloadNewest(() -> store.bytes() > targetBytes, Integer.MAX_VALUE);
    }

    /** To be called about once a second. */
    public void tick() {
        ordered.tick(hasFailed);
        hasFailed = false;
        int nowSecond = SegmentIndex.second(clock.nowNs());
        backlog.activate(room.hasRoomForFailed());
        for (DiskBacklog.OfGroup group : backlog.active()) {
            if (group.firstDueSecond() < nowSecond) {
                backlog.wake(group, nowSecond);
            }
        }

        boolean mayUnload = disk.isOn() && !disk.isFailing();
        if (mayUnload) {
            ordered.shed();
            shedWaiting();
        }
        idleJobs.tick(mayUnload);
    }

    public long bytes() {
        return backlog.bytes() + store.lateAcknowledgements().bytes();
    }

    /** After a takeover, a node has two backlogs in memory. */
    private void shedWaiting() {
        while (room.isFarAboveLimit()) {
            GroupQueue largest = Collections.max(
                    store.queues(),
                    Comparator.comparingInt(
                            queue -> queue.jobs(Job.State.WAITING).size()));
            Job newest = largest.newest();
            if (newest == null || newest.isInOrder() || !newest.owned.segment.isOnDisk(newest.slot)) {
                return;
            }
            store.unload(newest);
        }
    }
}
