package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.Deadlines;
import io.nexusd.core.jobs.groups.GroupChanges;
import io.nexusd.core.jobs.segment.OpenId;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentIndex;
import io.nexusd.model.SharedFilter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The jobs that this node owns and has only on its disk, by group. Does no I/O. Not thread-safe. */
public final class DiskBacklog {
    /** The counts of one group. */
    public static final class OfGroup {
        final String group;
        final String name;

        /** Those with jobs on the disk, the oldest first. */
        final NavigableSet<OwnedSegment> segments = new TreeSet<>(OLDEST_FIRST);

        /** Those of them with jobs in one state, so that no read walks the segments that wait for something else. */
        final NavigableSet<OwnedSegment> withWaiting = new TreeSet<>(OLDEST_FIRST);

        final NavigableSet<OwnedSegment> withFailed = new TreeSet<>(OLDEST_FIRST);
        final NavigableSet<OwnedSegment> withDoubtful = new TreeSet<>(OLDEST_FIRST);
        final NavigableSet<OwnedSegment> withDelayed =
                new TreeSet<>(Comparator.<OwnedSegment>comparingInt(owned -> owned.firstDueSecond)
                        .thenComparing(OLDEST_FIRST));
        final NavigableSet<OwnedSegment> withAttempted = new TreeSet<>(BY_LAST_ATTEMPTED);

        /** Whether its last waiting jobs are being read. The jobs that arrive meanwhile keep their bodies, or the reads would never end. */
        boolean isCatchingUp;

        private long plain;
        private long ordered;
        private long delayed;
        private long failed;
        private long doubtful;

        private OfGroup(String group) {
            this.group = group;
            name = group.isEmpty() ? "" : SharedFilter.nameOf(group);
        }

        /** No delayed job is due before this second. */
        int firstDueSecond() {
            return withDelayed.isEmpty() ? Integer.MAX_VALUE : withDelayed.first().firstDueSecond;
        }

        /** The segments that may have an attempted job with a message number, the newest first. */
        List<OwnedSegment> mayHaveAttempted(long number) {
            return withAttempted.reversed().stream()
                    .takeWhile(owned -> owned.lastAttempted >= number)
                    .filter(owned -> owned.segment.index().firstNumber() <= number)
                    .toList();
        }

        /** The waiting jobs without an order key. */
        public long plain() {
            return plain;
        }

        public long ordered() {
            return ordered;
        }

        public long delayed() {
            return delayed;
        }

        public long failed() {
            return failed;
        }

        /** The jobs that an earlier owner may have granted. */
        public long doubtful() {
            return doubtful;
        }

        /** All but the failed ones. */
        public long queued() {
            return plain + ordered + delayed;
        }
    }

    private static final Comparator<OwnedSegment> OLDEST_FIRST =
            Comparator.<OwnedSegment>comparingLong(owned -> owned.position).thenComparingLong(owned -> owned.serial);

    private static final Comparator<OwnedSegment> BY_LAST_ATTEMPTED = Comparator.<OwnedSegment>comparingLong(
                    owned -> owned.lastAttempted)
            .thenComparingLong(owned -> owned.serial);

    private static final OfGroup NONE = new OfGroup("");

    private final MeshClock clock;
    private final GroupChanges changes;
    private final Map<String, OfGroup> byGroup = new LinkedHashMap<>();
    private final Map<String, List<OfGroup>> byName = new HashMap<>();

    /** The groups that may have jobs to read now, in the order of their turns. */
    private final Set<OfGroup> active = new LinkedHashSet<>();

    /** When each of the other groups becomes active again, if it has delayed jobs. */
    private final Deadlines resting = new Deadlines();

    /** The groups that have failed jobs. */
    private final Set<OfGroup> withFailed = new LinkedHashSet<>();

    /** The groups with doubtful jobs that have got such jobs, or jobs in memory, since the last inquiry. */
    private final Set<OfGroup> unasked = new LinkedHashSet<>();

    private final PrincipalBytes byPrincipal = new PrincipalBytes();

    /** The ordered jobs for which a later job of their key waits in memory. */
    private final Set<Place> demanded = new LinkedHashSet<>();

    /** Gets each segment of which jobs have left this backlog. */
    Consumer<Segment> onRemoved = segment -> {};

    private long jobs;
    private long revision;

    DiskBacklog(MeshClock clock, GroupChanges changes) {
        this.changes = changes;
        this.clock = clock;
    }

    public OfGroup of(String group) {
        return byGroup.isEmpty() ? NONE : byGroup.getOrDefault(group, NONE);
    }

    /** Makes a group inactive until it gets a job, or until some seconds before its first delayed job is due. */
    void rest(OfGroup group, int leadSeconds) {
        active.remove(group);
        if (group.delayed > 0) {
            resting.add(group.group, TimeUnit.SECONDS.toNanos((long) group.firstDueSecond() - leadSeconds));
        }
    }

    /** Makes the groups active whose rest has ended, and on request those with failed jobs. */
    void activate(boolean readsFailed) {
        resting.takeDue(clock.nowNs()).forEach(group -> active.add(byGroup.get(group)));
        if (readsFailed) {
            active.addAll(withFailed);
        }
    }

    long bytes() {
        return resting.bytes();
    }

    /** Gives the other groups their turn first. */
    void moveToEnd(OfGroup group) {
        if (active.remove(group)) {
            active.add(group);
        }
    }

    Set<OfGroup> active() {
        return active;
    }

    public long jobs() {
        return jobs;
    }

    /** Changes whenever an ordered job comes or goes. */
    long revision() {
        return revision;
    }

    long bytesOf(String principal) {
        return byPrincipal.of(principal);
    }

    /** Charges a job to its publisher, or with a negative size takes that back. */
    void charge(OwnedSegment owned, String principal, long bytes) {
        long change = Math.max(bytes, -owned.byPrincipal.of(principal));
        owned.byPrincipal.add(principal, change);
        byPrincipal.add(principal, change);
    }

    void add(OwnedSegment owned, int slot) {
        Segment segment = owned.segment;
        OfGroup group = byGroup.computeIfAbsent(segment.group(), key -> {
            OfGroup added = new OfGroup(key);
            byName.computeIfAbsent(added.name, name -> new ArrayList<>(1)).add(added);
            return added;
        });
        active.add(group);
        if (!owned.hasUnloaded()) {
            owned.position = segment.isOrdered()
                    ? segment.index().firstOrder()
                    : segment.index().firstNumber();
            group.segments.add(owned);
        }
        int dueSecond = segment.index().dueSecond(slot);
        if (segment.index().isFailed(slot)) {
            set(owned, owned.failed, slot, group.withFailed);
            withFailed.add(group);
        } else if (!segment.isOrdered() && dueSecond >= SegmentIndex.second(clock.nowNs())) {
            owned.delayed.set(slot);
            if (dueSecond < owned.firstDueSecond) {
                group.withDelayed.remove(owned);
                owned.firstDueSecond = dueSecond;
                group.withDelayed.add(owned);
            }
        } else {
            set(owned, owned.waiting, slot, group.withWaiting);
        }
        if (segment.wasOffered(slot) && !owned.known.get(slot) && !owned.failed.get(slot)) {
            set(owned, owned.doubtful, slot, group.withDoubtful);
            unasked.add(group);
        }
        if (segment.index().wasAttempted(slot)) {
            owned.attempted.set(slot);
            group.withAttempted.remove(owned);
            owned.lastAttempted = segment.index().lastNumber();
            group.withAttempted.add(owned);
        }
        count(group, owned, slot, 1);
    }

    /** Whether any failed job is on the disk alone. */
    public boolean hasFailed() {
        return !withFailed.isEmpty();
    }

    /** Has the next inquiry cover the doubtful jobs of a group. */
    void askAgainAbout(String group) {
        if (of(group).doubtful > 0) {
            unasked.add(of(group));
        }
    }

    List<OfGroup> takeUnasked() {
        List<OfGroup> groups = List.copyOf(unasked);
        // Unlike clear(), this takes no time for the capacity of the set.
        groups.forEach(unasked::remove);
        return groups;
    }

    /** Adds many jobs of a segment. Those that only wait for a worker take no time each, since a takeover adds all jobs of a node. */
    void addAll(OwnedSegment owned, BitSet slots) {
        BitSet together = (BitSet) slots.clone();
        owned.segment.index().retainNew(together);
        // The first job enters the segment into the sets of its group.
        together.clear(Math.max(0, together.nextSetBit(0)));
        BitSet singly = (BitSet) slots.clone();
        singly.andNot(together);
        singly.stream().forEach(slot -> add(owned, slot));
        if (!together.isEmpty()) {
            owned.waiting.or(together);
            jobs += together.cardinality();
            countWaiting(byGroup.get(owned.segment.group()), owned, together.cardinality());
            together.and(owned.segment.head().offered());
            together.andNot(owned.known);
            setDoubtful(owned, together, true);
        }
    }

    /** Removes all jobs of a segment, and returns their slots. */
    BitSet removeAll(OwnedSegment owned) {
        BitSet all = owned.unloaded();
        BitSet together = (BitSet) owned.waiting.clone();
        together.andNot(owned.attempted);
        // The last job takes the segment out of the sets of its group.
        together.clear(Math.max(0, together.nextSetBit(0)));
        if (!together.isEmpty()) {
            setDoubtful(owned, together, false);
            owned.waiting.andNot(together);
            jobs -= together.cardinality();
            countWaiting(byGroup.get(owned.segment.group()), owned, -together.cardinality());
        }
        owned.unloaded().stream().forEach(slot -> remove(owned, slot));
        return all;
    }

    /** Sets whether an earlier owner may have granted some jobs of this backlog. */
    void setDoubtful(OwnedSegment owned, BitSet slots, boolean areDoubtful) {
        if (slots.isEmpty()) {
            return;
        }
        OfGroup group = byGroup.get(owned.segment.group());
        group.doubtful -= owned.doubtful.cardinality();
        if (areDoubtful) {
            owned.doubtful.or(slots);
            unasked.add(group);
        } else {
            owned.doubtful.andNot(slots);
        }
        group.doubtful += owned.doubtful.cardinality();
        if (owned.doubtful.isEmpty()) {
            group.withDoubtful.remove(owned);
        } else {
            group.withDoubtful.add(owned);
        }
        active.add(group);
        revision += owned.segment.isOrdered() ? 1 : 0;
    }

    private void countWaiting(OfGroup group, OwnedSegment owned, int change) {
        if (owned.segment.isOrdered()) {
            group.ordered += change;
        } else {
            group.plain += change;
        }
    }

    private void count(OfGroup group, OwnedSegment owned, int slot, int sign) {
        boolean isOrdered = owned.segment.isOrdered();
        changes.add(group.group);
        jobs += sign;
        revision += isOrdered ? 1 : 0;
        countWaiting(group, owned, owned.waiting.get(slot) ? sign : 0);
        group.delayed += owned.delayed.get(slot) ? sign : 0;
        group.failed += owned.failed.get(slot) ? sign : 0;
        group.doubtful += owned.doubtful.get(slot) ? sign : 0;
    }

    void remove(OwnedSegment owned, int slot) {
        OfGroup group = byGroup.get(owned.segment.group());
        onRemoved.accept(owned.segment);
        count(group, owned, slot, -1);
        clear(owned, owned.waiting, slot, group.withWaiting);
        clear(owned, owned.delayed, slot, group.withDelayed);
        clear(owned, owned.failed, slot, group.withFailed);
        clear(owned, owned.doubtful, slot, group.withDoubtful);
        clear(owned, owned.attempted, slot, group.withAttempted);
        if (group.failed == 0) {
            withFailed.remove(group);
        }
        owned.firstDueSecond = owned.delayed.isEmpty() ? Integer.MAX_VALUE : owned.firstDueSecond;
        if (!owned.hasUnloaded()) {
            group.segments.remove(owned);
            owned.byPrincipal.moveOutOf(byPrincipal);
            if (group.segments.isEmpty()) {
                byGroup.remove(group.group);
                resting.remove(group.group);
                active.remove(group);
                unasked.remove(group);
                byName.computeIfPresent(group.name, (name, all) -> all.remove(group) && all.isEmpty() ? null : all);
            }
        }
    }

    private static void set(OwnedSegment owned, BitSet slots, int slot, Set<OwnedSegment> withSlots) {
        if (slots.isEmpty()) {
            withSlots.add(owned);
        }
        slots.set(slot);
    }

    private static void clear(OwnedSegment owned, BitSet slots, int slot, Set<OwnedSegment> withSlots) {
        if (slots.get(slot)) {
            slots.clear(slot);
            if (slots.isEmpty()) {
                withSlots.remove(owned);
            }
        }
    }

    /** Counts the delayed jobs whose time has passed as waiting, and returns the segments that have other delayed jobs up to a second. */
    List<OwnedSegment> wake(OfGroup group, int throughSecond) {
        int nowSecond = SegmentIndex.second(clock.nowNs());
        List<OwnedSegment> due = new ArrayList<>();
        while (group.firstDueSecond() <= throughSecond) {
            due.add(group.withDelayed.pollFirst());
        }
        for (OwnedSegment owned : due) {
            owned.firstDueSecond = Integer.MAX_VALUE;
            for (int slot = owned.delayed.nextSetBit(0); slot >= 0; slot = owned.delayed.nextSetBit(slot + 1)) {
                int dueSecond = owned.segment.index().dueSecond(slot);
                if (dueSecond < nowSecond) {
                    owned.delayed.clear(slot);
                    set(owned, owned.waiting, slot, group.withWaiting);
                    changes.add(group.group);
                    group.delayed--;
                    group.plain++;
                } else {
                    owned.firstDueSecond = Math.min(owned.firstDueSecond, dueSecond);
                }
            }
            if (!owned.delayed.isEmpty()) {
                group.withDelayed.add(owned);
            }
        }
        due.removeIf(owned -> owned.firstDueSecond > throughSecond);
        return due;
    }

    /** The groups under a name that have ordered jobs on the disk. */
    List<OfGroup> withOrderedJobs(String name) {
        return byGroup.isEmpty()
                ? List.of()
                : byName.getOrDefault(name, List.of()).stream()
                        .filter(group -> group.ordered > 0)
                        .toList();
    }

    /** The deduplication ids of the jobs of a group that meet a condition. */
    public List<OpenId> ids(String group, boolean includesFailed, Predicate<OpenId> condition) {
        List<OpenId> ids = new ArrayList<>();
        for (OwnedSegment owned : of(group).segments) {
            owned.segment.forEachId(id -> {
                if (owned.isUnloaded(id.slot) && (includesFailed || !owned.failed.get(id.slot)) && condition.test(id)) {
                    ids.add(id);
                }
            });
        }
        return ids;
    }

    /** Has a job read before others. */
    void demand(Place place) {
        demanded.add(place);
    }

    Set<Place> demanded() {
        return demanded;
    }
}
