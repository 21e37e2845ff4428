package io.nexusd.core.jobs.compat;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.dispatch.Attempts;
import io.nexusd.core.jobs.keys.KeyClaim;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.core.jobs.keys.OlderKeys;
import io.nexusd.core.jobs.replication.IdStore;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.KeyParcel;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The one entry to this package: routes the notes of older releases and the rows of format 1. Does no I/O. Not thread-safe. */
public final class OlderReleases implements OlderKeys {
    /** The tables that {@link #restore} takes, in that order. */
    public static final List<Table> TABLES =
            List.of(Table.PROCESSES, Table.TAKEOVERS, Table.VOLUMES, Table.HINTS, Table.REPLICA_OWNERS);

    private final JobParts parts;
    private final NotePeers peers;
    private final Supplier<KeyHolders> holders;
    private final Takeovers takeovers;
    private final OlderOwners owners;
    private final OlderSpill spill;
    private final OlderVolumes volumes;
    private final Migration migration;

    /** By the serial of a parcel with ids, its receiver and what gets the answer. */
    private final Map<Long, Map.Entry<NodeId, Consumer<Boolean>>> parcels = new LinkedHashMap<>();

    /** The processes that were holders when a directory of format 1 was last in use. */
    private final Set<String> foundHolders = new HashSet<>();

    private long lastParcel;
    private boolean isStarted;

    public OlderReleases(
            JobParts parts, Room room, Attempts attempts, Supplier<KeyHolders> holders, Supplier<JobRules> rules) {
        this.parts = parts;
        peers = parts.peers();
        this.holders = holders;
        Arrivals arrivals = new Arrivals(parts, room, attempts);
        takeovers = new Takeovers(parts.disk());
        volumes = new OlderVolumes(parts, rules);
        owners = new OlderOwners(parts, arrivals, takeovers, volumes);
        spill = new OlderSpill(parts, holders, rules);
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
        peers.members(Capability.VOLUMES).forEach(volumes::onReset);
    }

    /** How many workers the last process may have left with unrecorded leases, if it was of release 0.5. */
    public int workers() {
        return wasUsed() ? volumes.workers() : 0;
    }

    public void onStarted() {
        isStarted = true;
        volumes.onStarted();
    }

    /** Sets the memory that is left for copies, and how much more the jobs of a draining node may take. */
    public void setRoom(long bytes, long reserveBytes) {
        owners.setRoom(bytes, reserveBytes);
    }

    /** Takes a note of a kind that current nodes do not send each other. */
    public void onNote(NodeId from, Note note, List<JobCopy> jobs) {
        switch (note.getKindCase()) {
            case COPY -> owners.onCopy(from, note.getCopy(), jobs);
            case DISCARD -> owners.onDiscard(from);
            case TAKE_OVER -> owners.onTakeOver(from, note.getTakeOver());
            case HANDED -> owners.onHanded(from, note.getHanded(), jobs);
            case TAKEOVERS -> owners.onTakeovers(note.getTakeovers());
            case RETURNED -> owners.onReturned(from, note);
            case SUCCEEDED -> migration.onSucceeded(from, note.getSucceeded());
            case VOLUMES -> volumes.onNote(from, note.getVolumes());
            case KEYS -> onKeys(from, note.getKeys().getNote(), jobs);
            default -> {}
        }
    }

    private void onKeys(NodeId from, KeyNote note, List<JobCopy> jobs) {
        KeyClaim claim = holders.get().learn(note.getHolder());
        KeyNote.Builder answer = KeyNote.newBuilder().setSerial(note.getSerial());
        Consumer<Boolean> reply = isTaken -> peers.send(from, KeyHolders.note(claim, answer.setParcelTaken(isTaken)));
        switch (note.getKindCase()) {
            case PARCEL -> {
                if (holders.get().isOwn(claim) && !holders.get().yieldsToOlderServer()) {
                    owners.onKeys(from, note.getParcel(), jobs, reply);
                } else {
                    reply.accept(false);
                }
            }
            case PARCEL_TAKEN ->
                Optional.ofNullable(parcels.remove(note.getSerial()))
                        .ifPresent(sent -> sent.getValue().accept(note.getParcelTaken()));
            case FETCH -> {
                // This node sends no ordered job to an older holder, and takes the group when it has a replica.
                spill.onFetch(note.getFetch().getGroup());
                boolean isUnsettled = holders.get().hasOrderedJobs(holders.get().attend(claim.group))
                        || awaitsOrderedJobs(claim.group);
                answer.getFetchedBuilder()
                        .setUnsettled(isUnsettled)
                        .setClearThrough(Long.MAX_VALUE)
                        .setPageEnd(Long.MAX_VALUE)
                        // The holder may not have met a server that has returned with its jobs.
                        .addAllSources(NodeId.values(volumes.members()));
                peers.send(from, KeyHolders.note(claim, answer));
            }
            case FETCHED -> spill.onFetched(from, note.getSerial(), note.getFetched());
            case SPILL_ENDED -> spill.onEnded(note.getSpillEnded());
            case SPILL_FOUND -> spill.begin(note.getSpillFound());
            default -> {}
        }
    }

    @Override
    public void sendIds(KeyClaim claim, List<IdTable.Entry> ids, Consumer<Boolean> reply) {
        NodeId holder = new NodeId(claim.holder().getNode());
        List<List<IdTable.Entry>> pages = Parts.of(ids, id -> 1, IdStore.PAGE);
        List<Boolean> answers = new ArrayList<>();
        for (List<IdTable.Entry> page : pages) {
            parcels.put(++lastParcel, Map.entry(holder, isTaken -> {
                answers.add(isTaken);
                if (answers.size() == pages.size()) {
                    reply.accept(!answers.contains(false));
                }
            }));
            KeyParcel.Builder parcel = KeyParcel.newBuilder()
                    .setIds(IdTable.encode(claim.group, page, 0, peers.clock().nowNs()));
            peers.send(
                    holder,
                    KeyHolders.note(
                            claim, KeyNote.newBuilder().setSerial(lastParcel).setParcel(parcel)));
        }
    }

    @Override
    public List<NodeId> replicatedOwners() {
        return owners.owners(copies -> copies.hasKeys);
    }

    @Override
    public boolean hasOrderedRows(String name) {
        return migration.hasRuns(run -> (run.table() == Table.JOBS || run.table() == Table.ORDERED_JOBS)
                && SharedFilter.nameOf(run.group()).equals(name));
    }

    @Override
    public void fetch(String group) {
        spill.begin(group);
    }

    @Override
    public boolean isFetching(String name) {
        return spill.isFetching(name);
    }

    @Override
    public boolean awaitsOrderedJobs(String name) {
        return spill.awaitsServer(name) || migration.isAdopting();
    }

    @Override
    public boolean awaitsIds(KeyClaim claim) {
        return volumes.expectsKeys()
                || migration.isAdoptingIds()
                || (foundHolders.contains(claim.holder().getNode()) && volumes.expectsHolder(claim.holder()));
    }

    /** Whether an owner has sent a mark here that covers a sequence number. */
    public boolean hasMark(UUID mark, long sequence) {
        return !owners.owners(copies -> Optional.ofNullable(copies.ids.get(
                                IdTable.MARKS, mark, peers.clock().nowNs()))
                        .filter(entry -> entry.high() >= sequence)
                        .isPresent())
                .isEmpty();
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
        spill.onReset(member);
        giveUpParcels(member);
    }

    private void giveUpParcels(NodeId member) {
        List<Long> lost = parcels.keySet().stream()
                .filter(serial -> parcels.get(serial).getKey().equals(member))
                .toList();
        lost.forEach(serial -> parcels.remove(serial).getValue().accept(false));
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    public void onDown(NodeId member) {
        owners.takeOver(member);
        spill.onDown(member, volumes.isRetiring(member));
        volumes.onDown(member).ifPresent(migration::onReplicasObsolete);
        giveUpParcels(member);
    }

    /** A drain has passed its first phase of the handover. */
    public void onDrainEnding() {
        owners.takeOverSilent();
    }

    /** Does what the last inputs allow; returns whether something waits for a timeout. */
    public boolean advance() {
        boolean waits = spill.advance();
        if (isStarted && !(migration.isIdle() && volumes.isIdle())) {
            volumes.hints.advance();
            waits |= migration.advance();
        }
        return waits;
    }

    /** To be called about once a second. */
    public void tick() {
        owners.tick();
        spill.tick();
        migration.tick();
        if (!volumes.isIdle()) {
            volumes.tick(!migration.hasRuns() && parts.replication().isOnTwoDisks());
        }
    }

    /** The memory of the copies that this node keeps for older owners. */
    public long copyBytes() {
        return owners.bytes() + takeovers.bytes();
    }
}
