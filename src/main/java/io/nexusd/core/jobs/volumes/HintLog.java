package io.nexusd.core.jobs.volumes;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.store.Durability;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.core.jobs.store.Replicator;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillListener;
import io.nexusd.model.Bytes;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.Hints;
import io.nexusd.proto.jobs.VolumeNote;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Hinted handoff of removals. Whichever volume of a spilled job removes it stores a hint for the other in the same commit, and sends it
 * when that one is in reach. So a volume that returns catches up by the difference. Does no I/O. Not thread-safe.
 */
final class HintLog implements SpillListener {
    private static final int PAGE_BYTES = 128 * 1024;

    private static final long LAG_NS = 3_000_000_000L;

    /** Commands and ordered jobs wait for hints, so these are held back only for a few attempts to find a standby. */
    private static final long STANDBY_WAIT_NS = 30_000_000_000L;

    private record Waiter(long through, Runnable proceed) {}

    private final NotePeers peers;
    private final JobStore store;
    private final JobDisk disk;
    private final VolumeTable volumes;
    private final ReplicaRows rows;
    /** Gets the count from which delayed rows have to be copied again. */
    private final LongConsumer onPurged;

    private final Set<Volume> reading = new HashSet<>();
    /** Those of them whose read is repeated at the next tick. */
    private final Set<Volume> failed = new HashSet<>();
    /** By volume, the least delayed count of a purge that it has not confirmed. It removes later rows too. */
    private final Map<Volume, Long> purges = new HashMap<>();

    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private OptionalLong lackingSinceNs = OptionalLong.empty();
    private long last;

    HintLog(JobParts parts, VolumeTable volumes, ReplicaRows rows, LongConsumer onPurged) {
        peers = parts.peers();
        store = parts.store();
        disk = parts.disk();
        this.volumes = volumes;
        this.rows = rows;
        this.onPurged = onPurged;
    }

    /** Hints are numbered like rows, so those of earlier processes are below the first row of this one. */
    void begin() {
        last = store.lastRow();
        for (Volume volume : volumes.all()) {
            volume.lastHint = last;
            volume.lastTakenHint = last;
        }
    }

    @Override
    public void onRemoved(RunId run, SortedMap<Long, Long> removed) {
        add(
                run,
                hint(run).addAllRows(removed.keySet()).addAllNumbers(run.isOwn() ? List.of() : removed.values()),
                null);
    }

    @Override
    public void onRemovedThrough(RunId run, long row) {
        add(
                run,
                hint(run)
                        .setThroughRow(row)
                        .setPublishedThrough(peers.clock().next())
                        .setDelayedCount(rows.position().delayedCount()),
                null);
    }

    /** A volume has replicas now that others may have had. */
    void onMoved(RunId run, List<Long> moved, Volume keeper) {
        add(run, hint(run).addAllRows(moved), keeper);
    }

    private static Hint.Builder hint(RunId run) {
        return Hint.newBuilder()
                .setTable(run.table().id())
                .setGroup(run.group())
                .setTaken(!run.isOwn());
    }

    private void add(RunId run, Hint.Builder hint, Volume except) {
        for (Volume volume : volumes.all()) {
            if (run.isOwn() ? volume.row.getHasReplicas() && !volume.equals(except) : volume.id.equals(run.volume())) {
                volume.lastHint = ++last;
                volume.lastTakenHint = run.isOwn() ? volume.lastTakenHint : last;
                disk.put(Table.HINTS, volume.id, last, Bytes.wrap(hint.build().toByteArray()), null);
            }
        }
    }

    @Override
    public void whenLearned(Runnable proceed) {
        if (areLearned(last)) {
            proceed.run();
        } else {
            waiters.add(new Waiter(last, proceed));
        }
    }

    /** Whether the volumes in reach have applied their hints up to one. */
    boolean areLearned(long through) {
        return volumes.all().stream().allMatch(volume -> hasLearned(volume, through));
    }

    @Override
    public BooleanSupplier watchRemovals() {
        long through = last;
        return () -> volumes.all().stream()
                .allMatch(volume -> hasLearned(volume, through)
                        || (volume.sentHint > volume.confirmedHint
                                && peers.clock().nowNs() - volume.hintedNs > LAG_NS));
    }

    @Override
    public void expedite() {
        lackingSinceNs = OptionalLong.of(peers.clock().nowNs() - STANDBY_WAIT_NS);
    }

    private boolean hasLearned(Volume volume, long through) {
        return !isInReach(volume) || volume.confirmedHint >= Math.min(through, volume.lastHint);
    }

    private boolean isInReach(Volume volume) {
        return volume.isPresent() && peers.isReachable(volume.node) && !peers.isDraining(volume.node);
    }

    void advance() {
        for (Volume volume : volumes.all()) {
            if (volume.lastHint > volume.confirmedHint
                    && volume.sentHint <= volume.confirmedHint
                    && volume.isPresent()
                    && volume.hello.getKnowsYou()
                    && !disk.isFailing()
                    && reading.add(volume)) {
                send(volume, volume.lastHint);
            }
        }
        while (!waiters.isEmpty() && areLearned(waiters.element().through())) {
            waiters.remove().proceed().run();
        }
    }

    /** Most of the jobs were only loaded, so they get their new replicas before they lose the old ones. */
    private void send(Volume volume, long through) {
        boolean wasRestoring = store.isRestoring();
        store.durability()
                .await(
                        Durability.Scope.ADDITIONS,
                        outcome -> disk.read(Table.HINTS, volume.id, volume.confirmedHint, PAGE_BYTES, page -> {
                            if (outcome.isCommitted()
                                    && page.isPresent()
                                    && !awaitsStandby(outcome, wasRestoring && hasTaken(page.get()))) {
                                reading.remove(volume);
                                if (volume.isPresent()) {
                                    send(volume, page.get(), through);
                                }
                            } else {
                                failed.add(volume);
                            }
                        }));
    }

    private static boolean hasTaken(List<Row> page) {
        return page.stream().anyMatch(row -> RowStates.parse(row, Hint.parser()).getTaken());
    }

    /** While all standbys decline the jobs in memory, or the jobs {@code areUnread} since a restart, the other volume has their only second copies. */
    private boolean awaitsStandby(Durability.Outcome outcome, boolean areUnread) {
        long nowNs = peers.clock().nowNs();
        boolean lacksOne = (areUnread || (outcome.replica() == Replicator.Kept.NOWHERE && !store.isEmpty()))
                && store.replicator().canStore()
                && !peers.isDraining(peers.self());
        lackingSinceNs = lacksOne ? OptionalLong.of(lackingSinceNs.orElse(nowNs)) : OptionalLong.empty();
        return lacksOne && nowNs - lackingSinceNs.getAsLong() < STANDBY_WAIT_NS;
    }

    private void send(Volume volume, List<Row> page, long through) {
        Hints.Builder hints = Hints.newBuilder().setThrough(through);
        for (Row row : page) {
            if (row.number() <= through) {
                Hint hint = RowStates.parse(row, Hint.parser());
                hints.addHints(hint).setThrough(row.number());
                if (!hint.getTaken() && hint.getThroughRow() == Long.MAX_VALUE) {
                    purges.merge(volume, hint.getDelayedCount(), Math::min);
                }
            }
        }
        volume.sentHint = hints.getThrough();
        volume.hintedNs = peers.clock().nowNs();
        peers.send(
                volume.node,
                Note.newBuilder().setVolumes(VolumeNote.newBuilder().setHints(hints)));
    }

    void onApplied(Volume volume, long through) {
        volume.confirmedHint = Math.max(volume.confirmedHint, through);
        disk.delete(Table.HINTS, volume.id, 0, through);
        Optional.ofNullable(purges.remove(volume)).ifPresent(onPurged::accept);
    }

    /** To be called about once a second. */
    void tick() {
        reading.removeAll(failed);
        failed.clear();
    }
}
