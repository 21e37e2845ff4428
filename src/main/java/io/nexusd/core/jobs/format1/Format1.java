package io.nexusd.core.jobs.format1;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.dispatch.Attempts;
import io.nexusd.core.jobs.keys.Format1Keys;
import io.nexusd.core.jobs.keys.KeyClaim;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.notes.Wire.Note;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The one entry to this package: routes the rows of format 1, and the notes between nodes that migrate them. Does no I/O. Not thread-safe. */
public final class Format1 implements Format1Keys {
    /** The tables that {@link #restore} takes, in that order. */
    public static final List<Table> TABLES =
            List.of(Table.PROCESSES, Table.TAKEOVERS, Table.VOLUMES, Table.HINTS, Table.REPLICA_OWNERS);

    private final JobParts parts;
    private final NotePeers peers;
    private final Supplier<KeyHolders> holders;
    private final Takeovers takeovers;
    private final Volumes volumes;
    private final Migration migration;

    /** The processes that were holders when a directory of format 1 was last in use. */
    private final Set<String> foundHolders = new HashSet<>();

    private boolean isStarted;

    public Format1(
            JobParts parts, Room room, Attempts attempts, Supplier<KeyHolders> holders, Supplier<JobRules> rules) {
        this.parts = parts;
        peers = parts.peers();
        this.holders = holders;
        Arrivals arrivals = new Arrivals(parts, room, attempts);
        takeovers = new Takeovers(parts.disk());
        volumes = new Volumes(parts, rules);
        migration = new Migration(parts, arrivals, takeovers, volumes);
    }

    public void restore(Row row) {
        switch (row.table()) {
            case TAKEOVERS -> takeovers.restore(row);
            case VOLUMES, HINTS -> volumes.restore(row);
            default -> migration.restore(row);
        }
    }

    /** Whether a process of format 1 has used the directory. */
    public boolean wasUsed() {
        return migration.generation() > 0;
    }

    /** To be called after the last row, with the id of the directory and the keys that have rows of jobs. */
    public void onRestored(String directory, List<Extent> extents) {
        volumes.onRestored(directory, migration.generation());
        migration.onRestored(extents);
        if (wasUsed()) {
            holders.get()
                    .claims()
                    .forEach(claim -> foundHolders.add(claim.holder().getNode()));
        }
        peers.members().forEach(volumes::onReset);
    }

    /** How many workers the last process may have left with unrecorded leases, if it was of release 0.5. */
    public int workers() {
        return wasUsed() ? volumes.workers() : 0;
    }

    public void onStarted() {
        isStarted = true;
        volumes.onStarted();
    }

    public void onNote(NodeId from, Note note) {
        switch (note.getKindCase()) {
            case RETURNED -> migration.onReturned(from, note);
            case SUCCEEDED -> migration.onSucceeded(from, note.getSucceeded());
            case VOLUMES -> volumes.onNote(from, note.getVolumes());
            default -> {}
        }
    }

    @Override
    public boolean hasOrderedRows(String name) {
        return migration.hasRuns(run -> (run.table() == Table.JOBS || run.table() == Table.ORDERED_JOBS)
                && SharedFilter.nameOf(run.group()).equals(name));
    }

    @Override
    public boolean awaitsOrderedJobs(String name) {
        return migration.isAdopting();
    }

    @Override
    public boolean awaitsIds(KeyClaim claim) {
        return volumes.expectsKeys()
                || migration.isAdoptingIds()
                || (foundHolders.contains(claim.holder().getNode()) && volumes.expectsHolder(claim.holder()));
    }

    /** Whether a group has rows that have yet to become segments. */
    public boolean isMigrating(String group) {
        return migration.hasRuns(run -> run.group().equals(group));
    }

    public boolean isMigrating() {
        return migration.hasRuns();
    }

    /** The names of the nodes with jobs that no running node counts yet. */
    public Stream<String> away() {
        return migration.hasRuns()
                ? Stream.concat(
                        Stream.of(peers.name(peers.self())),
                        volumes.missingNames().stream().filter(any -> migration.isWaitingForVolumes()))
                : Stream.empty();
    }

    /** A member is new, or notes to or from it may have been lost. */
    public void onReset(NodeId member) {
        volumes.onReset(member);
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    public void onDown(NodeId member) {
        volumes.onDown(member);
    }

    /** Does what the last inputs allow; returns whether something waits for a timeout. */
    public boolean advance() {
        boolean waits = false;
        if (isStarted && !(migration.isIdle() && volumes.isIdle())) {
            volumes.hints.advance();
            waits = migration.advance();
        }
        return waits;
    }

    /** To be called about once a second. */
    public void tick() {
        migration.tick();
        if (!volumes.isIdle()) {
            volumes.tick(!migration.hasRuns() && parts.replication().isOnTwoDisks());
        }
    }

    public long bytes() {
        return takeovers.bytes();
    }
}
