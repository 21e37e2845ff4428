package io.nexusd.core.jobs.operations;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.segment.OpenId;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.Packed;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.jobs.FreedIds;
import io.nexusd.proto.jobs.JobControl;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Carries out what operators do to jobs, together with its effect on their ids and keys. Does no I/O. Not thread-safe. */
public final class JobChanges {
    static final Bytes DEDUP_ID = Bytes.utf8(JobHeaders.DEDUP_ID);
    private static final Bytes MOVES_TO = Bytes.utf8(JobHeaders.MOVES_TO);
    private static final int IDS_PER_NOTE = 8192;

    /** The window of an id begins at its key owner, which a publish may reach this much later. */
    private static final long SUBMISSION_NS = TimeUnit.MINUTES.toNanos(1);

    /** That of a UUID. The table of ids also has entries whose values are counters. */
    private static final int UUID_VARIANT = 2;

    private final JobParts parts;
    private final NotePeers peers;
    private final JobStore store;
    private final Room room;
    private final Supplier<JobRules> rules;
    private final Digests digests = new Digests();

    /** By the name of their group, until the next {@link #flush}. */
    private final Map<String, FreedIds.Builder> freed = new LinkedHashMap<>();

    private final Map<String, List<IdTable.Entry>> movedIds = new LinkedHashMap<>();

    public JobChanges(JobParts parts, Room room, Supplier<JobRules> rules) {
        this.parts = parts;
        this.rules = rules;
        peers = parts.peers();
        store = parts.store();
        store.keyQueues().beforeUnblocking(this::moveDeferred);
        this.room = room;
    }

    /** Adds the job that takes the place of another one. */
    void add(JobCopy successor, Place predecessor) {
        admit(JobEdits.renumbered(successor, peers.self(), peers.clock().next()), predecessor);
    }

    private void admit(JobCopy job, Place predecessor) {
        Group group = parts.groups().obtain(job.group(), peers.clock().next(), 0);
        parts.groups().touch(group);
        store.admitSuccessor(job, predecessor, room.spills() && !room.fitsInMemory(group, job));
    }

    /**
     * Adds a job to its new group, with its id.
     *
     * @param isDeferred whether a job with its key is running. It then stays in its group with a mark, which outlasts this node
     */
    void move(JobCopy job, String target, Place place, boolean isDeferred) {
        Envelope message = job.message().unpack();
        Envelope marked = isDeferred ? message.with(JobHeaders.MOVES_TO, target) : message.without(JobHeaders.MOVES_TO);
        add(new JobCopy(isDeferred ? job.group() : target, Packed.of(marked), job.status(), job.principal()), place);
        String id = JobOptions.of(message).dedupId();
        long leftNs = rules.get().keys().windowNs() - peers.clock().sinceNs(message.number());
        if (!id.isEmpty() && leftNs > 0) {
            UUID messageId = UUID.fromString(message.messageId());
            UUID digest = digests.ofId(target, message.topic(), job.principal(), id);
            String name = SharedFilter.nameOf(target).intern();
            movedIds.computeIfAbsent(name, first -> new ArrayList<>())
                    .add(new IdTable.Entry(
                            name,
                            digest,
                            messageId.getMostSignificantBits(),
                            messageId.getLeastSignificantBits(),
                            peers.clock().nowNs() + leftNs));
        }
    }

    /** The group to which a job moves when its turn has come. */
    static Optional<String> targetOf(Job job) {
        return targetOf(job.message());
    }

    static Optional<String> targetOf(Packed message) {
        return SharedFilter.of(message.header(MOVES_TO))
                .filter(target -> Topic.matches(target.filter(), message.topic()))
                .map(SharedFilter::interest);
    }

    /** Moves the marked jobs at the head of a key, and returns whether there were any. */
    private boolean moveDeferred(Job first) {
        if (targetOf(first).isEmpty()) {
            return false;
        }
        if (!parts.replication().mayReplace(first.place().segment())) {
            return true;
        }
        // The mark of a cancellation belongs to the place, so a cancelled job ends here, and the later ones wait for
        // that.
        List<Job> due = store.keyQueues().sameKey(first).stream()
                .takeWhile(job -> job.state() == State.BLOCKED
                        && !job.isCancelled()
                        && store.keyQueues().isBeforeDisk(job)
                        && targetOf(job).isPresent())
                .toList();
        for (Job job : due) {
            parts.effects().dropped(Removal.MOVED, job.copy());
            JobCopy successor = JobEdits.unmarked(job.copy(), targetOf(job).orElseThrow());
            if (store.get(successor.id()) == null) {
                admit(successor, job.place());
            }
        }
        if (!due.isEmpty()) {
            store.replace(due.stream().map(Job::place).toList(), outcome -> {});
        }
        return true;
    }

    private FreedIds.Builder freed(String group) {
        return freed.computeIfAbsent(
                SharedFilter.nameOf(group), name -> FreedIds.newBuilder().setGroup(name));
    }

    /** Frees the deduplication id of a job with the next {@link #flush}. */
    public void onDeleted(JobCopy job) {
        String id = job.message().header(DEDUP_ID);
        if (!id.isEmpty()) {
            UUID digest = digests.ofId(job.group(), job.message().topic(), job.principal(), id);
            free(job.group(), digest, job.message().messageId());
        }
    }

    private void free(String group, UUID digest, String messageId) {
        FreedIds.Builder ids = freed(group)
                .addMessageIds(messageId)
                .addDigests(digest.getMostSignificantBits())
                .addDigests(digest.getLeastSignificantBits());
        if (ids.getMessageIdsCount() >= IDS_PER_NOTE) {
            flush();
        }
    }

    /** Any other id ends with the body of its job. So the notes of a purge are bounded by the table of ids, whatever the backlog. */
    private boolean mayBeInTable(String name, OpenId id) {
        long ageNs = peers.clock().sinceNs(id.segment.index().lastNumber());
        return ageNs - MeshClock.SKEW_NS < rules.get().keys().windowNs() + SUBMISSION_NS
                || store.ids().get(name, id.digest()) != null;
    }

    /** Deletes the backlog of a group, or all its jobs. */
    void purge(String group, boolean isWhole) {
        Map<Job, JobCopy> withIds = new LinkedHashMap<>();
        store.select(job -> job.id.group().equals(group)
                        && !job.message().header(DEDUP_ID).isEmpty())
                .forEach(job -> withIds.put(job, job.copy()));
        String name = SharedFilter.nameOf(group);
        List<OpenId> onDisk = store.backlog().ids(group, isWhole, id -> mayBeInTable(name, id));
        if (isWhole) {
            store.remove(group, Removal.DELETED);
        } else {
            store.purge(group, Removal.DELETED);
        }
        withIds.keySet().removeIf(Job::isOpen);
        withIds.values().forEach(this::onDeleted);
        onDisk.forEach(id -> free(group, id.digest(), id.messageId().toString()));
        flush();
    }

    /** Passes on the changes of ids. A job and its id may have different owners. */
    public void flush() {
        for (FreedIds.Builder ids : freed.values()) {
            Note note = Note.newBuilder()
                    .setJobControl(JobControl.newBuilder().setFreedIds(ids))
                    .build();
            onFreed(note.getJobControl().getFreedIds());
            peers.placement().jobOwners().forEach(member -> peers.send(member, note));
        }
        freed.clear();
        movedIds.forEach(store.ids()::putAll);
        movedIds.clear();
    }

    void onFreed(FreedIds ids) {
        if (ids.getDigestsCount() != 2 * ids.getMessageIdsCount() || ids.getAll()) {
            onFreedWithoutDigests(ids);
            return;
        }
        List<IdTable.Entry> entries = new ArrayList<>();
        for (int i = 0; i < ids.getMessageIdsCount(); i++) {
            IdTable.Entry entry =
                    store.ids().get(ids.getGroup(), new UUID(ids.getDigests(2 * i), ids.getDigests(2 * i + 1)));
            // A later job may have the id by now.
            if (entry != null && entry.messageId().equals(ids.getMessageIds(i))) {
                entries.add(entry);
            }
        }
        store.ids().remove(ids.getGroup(), entries);
    }

    /** The note of a node of release 0.6, during an upgrade. */
    private void onFreedWithoutDigests(FreedIds ids) {
        Set<String> messageIds = new HashSet<>(ids.getMessageIdsList());
        store.ids()
                .free(
                        ids.getGroup(),
                        id -> id.variant() == UUID_VARIANT && (ids.getAll() || messageIds.contains(id.toString())));
    }
}
