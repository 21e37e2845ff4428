package io.nexusd.core.jobs.keys;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.replication.Adoption;
import io.nexusd.core.jobs.replication.JobHandover;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.OrderedSpill;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.volumes.JobVolumes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.StoredKeyHolder;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Jobs with a deduplication id or an order key. Such a job goes to the holder of its group, which owns it like any other. This class
 * connects the {@link KeyHolders} to the store, the handover and the notes. Does no I/O. Not thread-safe.
 */
public final class KeyedJobs {
    private final JobParts parts;
    private final NotePeers peers;
    private final JobStore store;
    private final Room room;
    private final Replication replication;
    private final Adoption adoption;
    private final JobVolumes volumes;
    private final Predicate<String> unconfirmed;
    private final KeyHolders holders;
    private final JobHandover handover;
    private final OrderedSpill spill;
    private final SpillSource source;
    private final SpillFetches fetches;

    /** Creates the keys of a node, which stay here while new jobs under their name are {@code unconfirmed}. */
    public KeyedJobs(
            JobParts parts,
            Room room,
            Replication replication,
            JobHandover handover,
            Adoption adoption,
            JobVolumes volumes,
            Supplier<JobRules> rules,
            Predicate<String> unconfirmed,
            Predicate<RunId> mayLoad,
            JobPost post) {
        this.parts = parts;
        peers = parts.peers();
        store = parts.store();
        this.room = room;
        this.replication = replication;
        this.handover = handover;
        this.adoption = adoption;
        this.volumes = volumes;
        this.unconfirmed = unconfirmed;
        holders = new KeyHolders(parts, replication, rules, new LocalKeys());
        spill = room.ordered();
        source = new SpillSource(parts, holders, volumes, spill, post, mayLoad);
        fetches = new SpillFetches(parts, room, holders, spill, post);
    }

    public KeyHolders holders() {
        return holders;
    }

    /** Moves ordered jobs to and from the disks; returns whether something waits for a timeout. */
    public boolean advanceSpill() {
        boolean waits = spill.advance(name -> holders.isOwn(holders.claim(name)));
        waits |= source.advance();
        return fetches.advance() || waits;
    }

    /** To be called about once a second. */
    public void tick() {
        holders.tick();
        spill.review();
        source.tick();
        fetches.tick();
    }

    private final class LocalKeys implements KeyHolders.Keys {
        @Override
        public boolean has(String group) {
            if (group.equals(IdTable.MARKS)) {
                return false;
            }
            return store.keyQueues().groups().contains(group)
                    || store.ids().table().groups().contains(group)
                    || unconfirmed.test(group)
                    || isLeaving(group);
        }

        @Override
        public boolean isLeaving(String group) {
            return handover.isSending(group);
        }

        @Override
        public boolean areOnDisk(String name) {
            return parts.groups().named(name).stream().anyMatch(group -> store.spilled(Table.JOBS, group.key) > 0);
        }

        @Override
        public boolean isLoading() {
            return room.hasMemory(room.pageBytes());
        }

        @Override
        public List<NodeId> replicated() {
            return Stream.concat(adoption.ownersOfKeys().stream(), volumes.ownersOfKeys())
                    .toList();
        }

        @Override
        public boolean areWithheld(NodeId holder) {
            return volumes.withholdsKeysOf(holder);
        }

        @Override
        public Optional<NodeId> successor(NodeId process) {
            return volumes.successor(process);
        }

        @Override
        public boolean isStranded(String process) {
            return volumes.isStranded(process);
        }

        @Override
        public boolean expectsDirectory() {
            return volumes.mayBeStarting();
        }

        @Override
        public List<String> dismissed() {
            return volumes.dismissed().toList();
        }

        @Override
        public boolean isWrittenOff(NodeId process) {
            return volumes.isWrittenOff(process);
        }

        @Override
        public boolean wereAdopted(NodeId holder) {
            return adoption.hasAdopted(holder);
        }

        @Override
        public boolean areIncomplete(NodeId holder) {
            return adoption.hasAdoptedInPart(holder);
        }

        @Override
        public void handOver(KeyHolder holder) {
            if (has(holder.getGroup()) && !unconfirmed.test(holder.getGroup())) {
                handover.sendTo(holder);
            }
        }
    }

    /** Takes a row of {@link Table#KEY_HOLDERS} or {@link Table#JOB_IDS}, after the jobs were counted. */
    public void restore(Row row) {
        if (row.table() == Table.JOB_IDS) {
            store.ids().restore(RowStates.parse(row, RememberedIds.parser()));
        } else {
            holders.restore(row.key(), RowStates.parse(row, StoredKeyHolder.parser()));
        }
    }

    /** To be called after the last row. */
    public void onRestored() {
        holders.onRestored();
        // Release 0.4 drops these from the rows of the claims.
        store.spilledGroups(Table.ORDERED_JOBS).forEach(group -> holders.setSpilled(group, true));
        spill.review();
    }

    /** Jobs that come with the note may take {@code roomBytes}. */
    public void onNote(NodeId from, Note received, List<JobCopy> jobs, long roomBytes) {
        KeyNote note = received.getKeys().getNote();
        KeyClaim claim = holders.learn(note.getHolder());
        KeyNote.Builder answer = KeyNote.newBuilder().setSerial(note.getSerial());
        switch (note.getKindCase()) {
            case INQUIRY ->
                peers.waves().answer(from, received, KeyHolders.note(claim, answer.setState(holders.state(claim))));
            case STATE -> holders.onState(from, note.getSerial(), note.getState());

            case PARCEL ->
                onParcel(
                        from,
                        claim,
                        note,
                        jobs,
                        roomBytes,
                        isTaken -> answerParcel(from, claim, answer.setParcelTaken(isTaken), jobs));
            case PARCEL_TAKEN -> onParcelAnswer(from, claim, note);
            case FETCH -> source.onFetch(from, note.getSerial(), note.getFetch());
            case FETCHED -> fetches.onFetched(from, note.getSerial(), note.getFetched());
            case SPILL_FOUND -> {
                if (claim.isReady() && store.horizons().get(note.getSpillFound()) == null) {
                    store.horizons().obtain(note.getSpillFound()).reset();
                }
            }
            case SPILL_ENDED ->
                holders.setSpilled(note.getSpillEnded(), store.spilled(Table.ORDERED_JOBS, note.getSpillEnded()) > 0);
            default -> {}
        }
    }

    private void onParcel(
            NodeId from, KeyClaim claim, KeyNote note, List<JobCopy> jobs, long roomBytes, Consumer<Boolean> reply) {
        // If two nodes took the same keys from each other, both would remove them.
        if (holders.isOwn(claim) && !handover.isSending(claim.group)) {
            adoption.onKeys(from, note.getParcel(), jobs, roomBytes, reply);
        } else {
            reply.accept(false);
        }
    }

    private void answerParcel(NodeId sender, KeyClaim claim, KeyNote.Builder answer, List<JobCopy> jobs) {
        answer.setSingleCopy(answer.getParcelTaken() && replication.leaveCopiesIfSingle(sender, jobs));
        peers.send(sender, KeyHolders.note(claim, answer));
    }

    /** Jobs that would have one copy at their holder stay here: as jobs if they have two that way, and otherwise as its copies. */
    private void onParcelAnswer(NodeId holder, KeyClaim claim, KeyNote answer) {
        boolean isTaken = answer.getParcelTaken() && !(answer.getSingleCopy() && holders.reclaim(claim, holder));
        if (isTaken) {
            adoption.onTaken(holder, answer.getSerial(), answer.getSingleCopy());
        }
        handover.onAnswer(holder, answer.getSerial(), isTaken);
    }

    /** Whether stored jobs of a group are needed in memory, because none of its ordered ones runs before. */
    public boolean needsRows(Table table, String key) {
        Group group = parts.groups().get(key);
        return table == Table.JOBS
                && group != null
                && holders.isRestoring(group.shared.group())
                && room.hasMemory(room.pageBytes());
    }
}
