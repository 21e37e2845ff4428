package io.nexusd.core.jobs;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.GroupTable.Group;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.StoredKeyHolder;
import io.nexusd.proto.jobs.Verdicts;
import io.nexusd.proto.notes.Wire.Note;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Jobs with a deduplication id or an order key. Such a job goes to the holder of its group, which owns it like any other. This class
 * connects the parts; start reading at {@link KeyHolders}. Does no I/O. Not thread-safe.
 */
public final class KeyedJobs {
    private final JobTask.Parts parts;
    private final NotePeers peers;
    private final Backlog backlog;
    private final Room room;
    private final Adoption adoption;
    private final KeyedIntake intake;
    private final KeyHolders holders;
    private final KeyParcels parcels;
    private final KeySubmitter submitter;
    private final JobPost post;

    KeyedJobs(
            JobTask.Parts parts,
            Room room,
            Grants grants,
            Adoption adoption,
            KeyedIntake intake,
            Supplier<JobRules> rules,
            JobPost post) {
        this.parts = parts;
        peers = parts.peers();
        backlog = parts.backlog();
        this.room = room;
        this.adoption = adoption;
        this.intake = intake;
        this.post = post;
        parcels = new KeyParcels(parts, grants);
        holders = new KeyHolders(parts, rules, new LocalKeys());
        submitter = new KeySubmitter(parts, holders, post);
    }

    private final class LocalKeys implements KeyHolders.Keys {
        @Override
        public boolean has(String group) {
            return backlog.keyQueues().groups().contains(group)
                    || backlog.ids().table().groups().contains(group)
                    || intake.isBusy(group)
                    || isLeaving(group);
        }

        @Override
        public boolean isLeaving(String group) {
            return parcels.isSending(group);
        }

        @Override
        public boolean areOnDisk(String name) {
            return parts.groups().named(name).stream()
                    .anyMatch(group -> backlog.spill().jobs(Table.JOBS, group.key) > 0);
        }

        @Override
        public boolean isLoading() {
            return room.hasMemory(room.pageBytes());
        }

        @Override
        public List<NodeId> replicated() {
            return adoption.ownersOfKeys();
        }

        @Override
        public void handOver(KeyHolder holder) {
            if (has(holder.getGroup()) && !intake.isBusy(holder.getGroup())) {
                parcels.send(holder);
            }
        }
    }

    /** Takes a row of {@link Table#KEY_HOLDERS} or {@link Table#JOB_IDS}, after the jobs were counted. */
    public void restore(Row row) {
        ByteBuffer state = ByteBuffer.wrap(
                row.state().array(), row.state().offset(), row.state().size());
        try {
            if (row.table() == Table.JOB_IDS) {
                backlog.ids().restore(RememberedIds.parseFrom(state));
            } else {
                holders.restore(row.key(), StoredKeyHolder.parseFrom(state));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the stored keys of '" + row.key() + "' are damaged; restore a backup", e);
        }
    }

    /** To be called after the last row. */
    public void onRestored() {
        holders.onRestored();
    }

    /** Offers a message to known groups, which are sorted. It is refused if all are full, unless it has other receivers. */
    public void submit(
            Envelope message,
            JobOptions options,
            List<String> groups,
            boolean hasOtherReceivers,
            Consumer<Acceptance> reply) {
        submitter.submit(
                new KeyedPublish(
                        message,
                        options,
                        hasOtherReceivers && !options.needsGroup(),
                        peers.clock().nowNs() + KeySubmitter.TIMEOUT_NS,
                        parts.effects(),
                        reply),
                groups);
    }

    /** Jobs that come with the note may take {@code roomBytes}. */
    void onNote(NodeId from, Note received, List<JobCopy> jobs, long roomBytes) {
        KeyNote note = received.getKeys().getNote();
        KeyClaim claim = holders.learn(note.getHolder());
        KeyNote.Builder answer = KeyNote.newBuilder().setSerial(note.getSerial());
        switch (note.getKindCase()) {
            case INQUIRY ->
                peers.waves().answer(from, received, KeyHolders.note(claim, answer.setState(holders.state(claim))));
            case STATE -> holders.onState(from, note.getSerial(), note.getState());
            case SUBMISSIONS ->
                onSubmissions(
                        from,
                        claim,
                        note,
                        jobs,
                        verdicts -> post.send(from, KeyHolders.note(claim, answer.setVerdicts(verdicts))));
            case VERDICTS -> submitter.onVerdicts(claim.group, note.getSerial(), note.getVerdicts());
            case PARCEL ->
                onParcel(
                        from,
                        claim,
                        note,
                        jobs,
                        roomBytes,
                        isTaken -> peers.send(
                                from,
                                KeyHolders.note(
                                        claim,
                                        answer.setParcelTaken(isTaken)
                                                .setSingleCopy(isTaken
                                                        && !jobs.isEmpty()
                                                        && !peers.isDraining(from)
                                                        && !backlog.replication()
                                                                .standby()
                                                                .exists()))));
            case PARCEL_TAKEN -> {
                if (note.getParcelTaken() && !(note.getSingleCopy() && holders.reclaim(claim, from))) {
                    parcels.transfer().onConfirmed(from, note.getSerial());
                } else {
                    parcels.transfer().onDeclined(from, note.getSerial());
                }
            }
            case KIND_NOT_SET -> {}
        }
    }

    private void onSubmissions(
            NodeId from, KeyClaim claim, KeyNote note, List<JobCopy> jobs, Consumer<Verdicts> reply) {
        if (claim.isReady) {
            intake.take(claim, from, note.getSubmissions().getJobsList(), jobs, reply);
        } else {
            reply.accept(Verdicts.getDefaultInstance());
        }
    }

    private void onParcel(
            NodeId from, KeyClaim claim, KeyNote note, List<JobCopy> jobs, long roomBytes, Consumer<Boolean> reply) {
        // If two nodes took the same keys from each other, both would remove them.
        if (holders.isOwn(claim) && !parcels.isSending(claim.group)) {
            adoption.onKeys(from, note.getParcel(), jobs, roomBytes, reply);
        } else {
            reply.accept(false);
        }
    }

    void onUp(NodeId member) {
        holders.onChanged(member, true);
    }

    void onReset(NodeId member) {
        holders.onChanged(member, true);
        submitter.onReset(member);
        parcels.transfer().onReset(member);
    }

    void onDown(NodeId member) {
        holders.onChanged(member, false);
        submitter.onReset(member);
    }

    void retire() {
        parcels.retire();
    }

    /** Whether stored jobs of a group are needed in memory, because none of its ordered ones runs before. */
    boolean needsRows(Table table, String key) {
        Group group = parts.groups().get(key);
        return table == Table.JOBS
                && group != null
                && holders.isRestoring(group.shared.group())
                && room.hasMemory(room.pageBytes());
    }

    /** Whether no publish waits here, and no id is left. */
    boolean isEmpty() {
        return submitter.isEmpty() && backlog.ids().table().bytes() == 0;
    }

    /** Returns whether something waits for a timeout. */
    boolean advance() {
        boolean waits = holders.advance();
        if (waits) {
            parcels.transfer().advance();
        }
        submitter.advance();
        backlog.keyQueues().advance();
        return waits || !submitter.isEmpty();
    }

    /** To be called about once a second. */
    void tick() {
        backlog.ids().tick();
        holders.tick();
    }

    long bytes() {
        return holders.bytes();
    }
}
