package io.nexusd.core.jobs.groups;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Spread;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobControl;
import io.nexusd.proto.jobs.Pause;
import io.nexusd.proto.jobs.PauseList;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The groups whose workers get no jobs. Every node has all pauses, and of two entries for a group the later one counts. A resume stays as
 * an entry, so that a node that returns with the pause does not bring it back. Does no I/O. Not thread-safe.
 */
public final class Pauses {
    private static final int MAX_ENTRIES = 4096;
    private static final int ENTRY_BYTES = 500;
    private static final long CLOCK_SLACK_NS = 1_000_000_000L;

    /**
     * A pause with its times on the monotonic clock, because that of the mesh jumps when a node joins whose wall clock is ahead.
     *
     * @param isRestored whether they come from the disk, and so depend on the wall clock at the start
     */
    private record Entry(Pause pause, long sinceNs, long untilNs, boolean isRestored) {
        static final Entry NONE = new Entry(Pause.getDefaultInstance(), 0, 0, false);

        /** Reads a pause whose clock has this reading now. */
        static Entry of(Pause pause, long reading, long nowNs, boolean isRestored) {
            long since =
                    pause.getStatedAt() == 0 ? pause.getVersion() : pause.getStatedAt() - pause.getAgeMs() * 1_000_000;
            return new Entry(pause, nowNs + since - reading, nowNs + pause.getUntil() - reading, isRestored);
        }

        Pause statedAt(long reading, long nowNs) {
            return pause.toBuilder()
                    .setStatedAt(reading)
                    .setAgeMs((nowNs - sinceNs) / 1_000_000)
                    .setUntil(isTimed(pause) ? reading + untilNs - nowNs : pause.getUntil())
                    .build();
        }

        boolean holdsAt(long nowNs) {
            return isTimed(pause) ? untilNs - nowNs > 0 : pause.getUntil() > 0;
        }

        long version() {
            return pause.getVersion();
        }
    }

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobDisk disk;
    private final Spread<String, Entry> spread;
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    /** Gets each group that is no longer paused. */
    private final Consumer<String> onResumed;

    private final Set<String> wasPaused = new LinkedHashSet<>();

    public Pauses(NotePeers peers, GroupTable groups, JobDisk disk, Consumer<String> onResumed) {
        this.peers = peers;
        this.groups = groups;
        this.disk = disk;
        this.onResumed = onResumed;
        spread =
                new Spread<>(peers, MAX_ENTRIES, (earlier, later) -> later, changed -> List.of(note(changed.values())));
    }

    private static boolean isTimed(Pause pause) {
        return pause.getUntil() > 0 && pause.getUntil() < Long.MAX_VALUE;
    }

    private Note note(Collection<Entry> stated) {
        List<Pause> pauses = stated.stream()
                .map(entry -> entry.statedAt(peers.clock().next(), peers.clock().nowNs()))
                .toList();
        return Note.newBuilder()
                .setJobControl(JobControl.newBuilder()
                        .setPauses(PauseList.newBuilder().addAllPauses(pauses))
                        .build())
                .build();
    }

    public void restore(Row row) {
        put(Entry.of(
                RowStates.parse(row, Pause.parser()),
                disk.rowMs() * 1_000_000,
                peers.clock().nowNs(),
                true));
    }

    /** Gives the order of an operator a version above all known ones, and turns its duration into an end. */
    public Pause stamp(Pause order) {
        long now = peers.clock().next();
        long version = Math.max(
                now, entries.values().stream().mapToLong(Entry::version).max().orElse(0) + 1);

        return order.toBuilder()
                .setVersion(version)
                .setStatedAt(now)
                .setUntil(isTimed(order) ? now + order.getUntil() * 1_000_000 : order.getUntil())
                .build();
    }

    /** Applies entries, and passes on those that are new here, since their author may not reach every node. */
    public void apply(NodeId from, List<Pause> stated) {
        long nowNs = peers.clock().nowNs();
        List<Entry> learned = new ArrayList<>();
        for (Pause pause : stated) {
            Entry entry = Entry.of(pause, pause.getStatedAt(), nowNs, false);
            if (put(entry)) {
                learned.add(entry);
                disk.put(
                        Table.PAUSES,
                        pause.getGroup(),
                        0,
                        Bytes.wrap(
                                entry.statedAt(disk.rowMs() * 1_000_000, nowNs).toByteArray()),
                        null);
            }
        }
        while (entries.size() > MAX_ENTRIES) {
            Entry oldest = Collections.min(
                    entries.values(),
                    Comparator.comparing((Entry one) -> one.holdsAt(nowNs)).thenComparingLong(Entry::version));
            entries.remove(oldest.pause().getGroup());
            learned.remove(oldest);
            disk.delete(Table.PAUSES, oldest.pause().getGroup(), 0, 0);
        }
        if (!learned.isEmpty()) {
            spread.announce(note(learned));
            tick();
        }
    }

    private boolean put(Entry stated) {
        Entry known = entry(stated.pause().getGroup());
        boolean isNew = stated.version() > known.version()
                || (stated.version() == known.version()
                        && known.isRestored()
                        && stated.sinceNs() - known.sinceNs() > CLOCK_SLACK_NS);
        if (isNew) {
            entries.put(stated.pause().getGroup(), stated);
        }
        return isNew;
    }

    private Entry entry(String group) {
        return entries.getOrDefault(group, Entry.NONE);
    }

    /** To be called before the groups are stated to a member, which may start jobs once it knows them. */
    public void greet(NodeId member) {
        if (!entries.isEmpty()) {
            peers.send(member, note(entries.values()));
        }
    }

    /** For how long a group has been paused; 0 if it is not. */
    public long pausedMs(Group group) {
        if (entries.isEmpty()) {
            return 0;
        }
        Entry ofName = entry(group.shared.group());
        Entry ofFilter = entry(group.shared.declaration());
        Entry latest = ofFilter.version() > ofName.version() ? ofFilter : ofName;
        long nowNs = peers.clock().nowNs();
        return latest.holdsAt(nowNs) ? Math.max(1, (nowNs - latest.sinceNs()) / 1_000_000) : 0;
    }

    /** Whether a group is paused. If so, its resume will be reported. */
    public boolean holds(String key) {
        Group group = entries.isEmpty() ? null : groups.get(key);
        boolean isPaused = group != null && pausedMs(group) > 0;
        if (isPaused) {
            wasPaused.add(key);
        }
        return isPaused;
    }

    /** To be called about once a second. The workers of a paused group may be scaled to zero, so its retention does not run. */
    public void tick() {
        if (entries.isEmpty() && wasPaused.isEmpty()) {
            return;
        }
        List<String> before = List.copyOf(wasPaused);
        wasPaused.clear();
        before.stream().filter(key -> !holds(key)).forEach(onResumed);
        entries.values().stream()
                .filter(entry -> entry.holdsAt(peers.clock().nowNs()))
                .map(Entry::pause)
                .flatMap(pause -> groups.named(pause.getGroup().split("/", 2)[0]).stream())
                .filter(group -> pausedMs(group) > 0)
                .forEach(groups::touch);
    }

    public long bytes() {
        return (long) ENTRY_BYTES * entries.size();
    }
}
