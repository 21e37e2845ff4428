package io.nexusd.core.jobs.volumes;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.replication.Adoption;
import io.nexusd.core.jobs.replication.StoredCopies;
import io.nexusd.core.jobs.store.Durability;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.StoredReplicas;
import io.nexusd.proto.notes.Wire;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The replicas that an earlier process of this node had in memory, and its own jobs that another node has taken over. They are deleted when
 * their owner has newer ones, and adopted a page at a time if it stays away. Does no I/O. Not thread-safe.
 */
final class FoundReplicas {
    private static final int PAGE_BYTES = 512 * 1024;
    private static final int MAX_REMOVED = 32_768;
    private static final int MAX_TAKERS = 32;
    private static final int ENTRY_BYTES = 224;

    /** Says nothing about the replicas of other volumes, since the job may have moved there. */
    private record Removed(String volume, JobId job) {}

    private final JobParts parts;
    private final JobDisk disk;
    private final ReplicaRows rows;
    private final Adoption adoption;
    private final Map<String, StoredReplicas> byKey = new LinkedHashMap<>();
    /** The jobs from before this process that their owner has removed since. With more rows than memory, it may never have newer replicas of all. */
    private final Set<Removed> removed = BoundedMap.newSet(MAX_REMOVED);

    /** The questions of returning owners. They would load the jobs that are being adopted, so they get their answers afterwards. */
    private final Map<NodeId, Wire.Note> questions = new LinkedHashMap<>();

    private final Set<Volume> takers = BoundedMap.newSet(MAX_TAKERS);

    /** By the volume that has taken jobs over, the key of their former rows. */
    private final Map<String, String> keysOfTaken = new HashMap<>();

    private final long startedAt;
    private long lastTakenRow;
    /** The key that is being adopted; null for none. */
    private String adopting;

    private IdTable ids = new IdTable();
    private long row;
    private boolean hasAllJobs;
    private boolean isWaiting;

    FoundReplicas(JobParts parts, ReplicaRows rows, Adoption adoption) {
        this.parts = parts;
        disk = parts.disk();
        this.rows = rows;
        this.adoption = adoption;
        startedAt = parts.peers().clock().next();
    }

    void restore(Row head) {
        byKey.put(head.key(), RowStates.parse(head, StoredReplicas.parser()));
    }

    /** A volume has jobs of earlier processes of this node. */
    void addTaker(Volume taker) {
        takers.add(taker);
    }

    /** Keeps a job whose row is deleted, if the volume that has taken it over may have its only other copy. */
    void keepTaken(JobCopy job) {
        takers.stream()
                .filter(taker -> !taker.hello.getReplicated())
                .findFirst()
                .ifPresent(taker -> keep(taker, job));
    }

    private void keep(Volume taker, JobCopy job) {
        String key = keysOfTaken.get(taker.id);
        if (!byKey.containsKey(key) || key.equals(adopting)) {
            key = StoredCopies.newKey(parts.peers());
            keysOfTaken.put(taker.id, key);
            byKey.put(
                    key,
                    StoredReplicas.newBuilder()
                            .setOwner(taker.row.getLast().getProcess())
                            .setVolume(taker.id)
                            .build());
            StoredCopies.storeHead(disk, key, byKey.get(key));
        }
        rows.put(key, ++lastTakenRow, job);
    }

    /** Whether replicas have kept newer ones off a full disk for this time. Unlike a snapshot, they stand for no row of their owner. */
    boolean areInTheWay(StoredReplicas replicas, long forNs) {
        return replicas.getThrough() == 0
                && !disk.takesReplicas()
                && !disk.isFailing()
                && parts.peers().clock().sinceNs(startedAt) >= forNs;
    }

    Collection<StoredReplicas> all() {
        return byKey.values();
    }

    /** The replicas with ids or ordered jobs whose volume this process has not met. */
    Stream<StoredReplicas> withheldKeys(VolumeTable volumes) {
        return all().stream().filter(replicas -> {
            Volume volume = volumes.get(replicas.getVolume());
            return replicas.getHasKeys() && volume != null && !volume.wasSeen;
        });
    }

    void delete(Predicate<StoredReplicas> isObsolete) {
        for (String key : List.copyOf(byKey.keySet())) {
            if (!key.equals(adopting) && isObsolete.test(byKey.get(key))) {
                byKey.remove(key);
                StoredCopies.delete(disk, key);
            }
        }
    }

    /** Deletes the replicas for which another volume has later ones that are complete. Both would adopt theirs otherwise. */
    void yieldTo(StoredReplicas other) {
        delete(own -> own.getVolume().equals(other.getVolume())
                && other.getThrough() > 0
                && other.getThrough() >= own.getThrough()
                && (own.getOwner().equals(other.getOwner())
                        ? other.getSnapshot() > own.getSnapshot()
                        : own.getThrough() > 0));
    }

    /** Notes what a later process of an owner tells its standby. */
    void onCopy(Wire.Copy note) {
        if (has(note.getVolume())) {
            Stream<JobId> done = JobCodec.decodeOutcomes(note.getOutcomesList(), 0).stream()
                    .filter(outcome -> outcome.result() == JobOutcome.Result.DONE)
                    .map(JobOutcome::job);
            onGone(note.getVolume(), Stream.concat(done, JobCodec.decodeIds(note.getReplacedList()).stream()));
        }
    }

    /** Notes jobs of a volume that have ended or have another owner. */
    void onGone(String volume, Stream<JobId> jobs) {
        if (has(volume)) {
            jobs.filter(job -> job.number() < startedAt).forEach(job -> removed.add(new Removed(volume, job)));
        }
    }

    private boolean has(String volume) {
        return !byKey.isEmpty()
                && byKey.values().stream().anyMatch(head -> head.getVolume().equals(volume));
    }

    void onReturned(NodeId from, Wire.Note question) {
        if (adopting != null
                && question.getReturned()
                        .getOwnersList()
                        .contains(byKey.get(adopting).getOwner())) {
            questions.put(from, question);
        } else {
            adoption.onReturned(from, question);
        }
    }

    long bytes() {
        return (long) ENTRY_BYTES * removed.size();
    }

    void advance(Predicate<StoredReplicas> isDue) {
        if (byKey.isEmpty() && !removed.isEmpty()) {
            removed.clear();
        }
        if (byKey.isEmpty() || isWaiting || disk.isFailing()) {
            return;
        }
        adopting = adopting != null
                ? adopting
                : byKey.keySet().stream()
                        .filter(key -> isDue.test(byKey.get(key)))
                        .findFirst()
                        .orElse(null);
        if (adopting != null) {
            isWaiting = true;
            // A read sees committed rows only.
            disk.whenCommitted(failure -> {
                isWaiting = failure.isEmpty();
                if (isWaiting) {
                    readPage();
                }
            });
        }
    }

    private void readPage() {
        disk.read(Table.JOB_REPLICAS, hasAllJobs ? adopting + StoredCopies.IDS : adopting, row, PAGE_BYTES, page -> {
            page.ifPresent(this::take);
            parts.store().durability().await(Durability.Scope.ADDITIONS, outcome -> isWaiting = false);
        });
    }

    private void take(List<Row> page) {
        long nowNs = parts.peers().clock().nowNs();
        row = page.isEmpty() ? 0 : page.get(page.size() - 1).number();
        if (!hasAllJobs) {
            String volume = byKey.get(adopting).getVolume();
            adoption.adoptStored(page.stream()
                    .filter(one -> one.message().isPresent())
                    .map(rows::job)
                    .filter(job -> !removed.contains(new Removed(volume, job.id())))
                    .toList());
            disk.delete(Table.JOB_REPLICAS, adopting, 0, row);
            hasAllJobs = page.isEmpty();
        } else if (!page.isEmpty()) {
            page.forEach(one -> IdTable.decode(RowStates.parse(one, RememberedIds.parser()), disk.rowMs(), nowNs)
                    .forEach(id -> ids.put(id, nowNs)));
        } else {
            StoredReplicas head = byKey.remove(adopting);
            adoption.onAdoptedStored(head, ids);
            StoredCopies.delete(disk, adopting);
            adopting = null;
            hasAllJobs = false;
            ids = new IdTable();
            questions.forEach(adoption::onReturned);
            questions.clear();
        }
    }
}
