package io.nexusd.core.jobs.format1;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Hint;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.StoredReplicas;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Turns the rows of jobs of format 1 into segments while the node runs. Each page is deleted right after its jobs are written, so a kill
 * loses nothing, and the migration needs little room. In doubt a job is kept, and may run twice. Does no I/O. Not thread-safe.
 */
final class Migration {
    private static final int PAGE_BYTES = 512 * 1024;

    /** Added to the key of the replicas of jobs, it gives the key of their ids. Later rows of ids override earlier rows. */
    static final String IDS = "/ids";

    /** The jobs that are needed first come first. */
    private static final List<Table> TABLES =
            List.of(Table.JOBS, Table.ORDERED_JOBS, Table.SPILLED_JOBS, Table.DELAYED_JOBS, Table.FAILED_JOBS);

    private final JobParts parts;
    private final NotePeers peers;
    private final JobDisk disk;
    private final Arrivals arrivals;
    private final Takeovers takeovers;
    private final Volumes volumes;
    private final JobRows rows;
    private final Polls<Wire.Succeeded> polls;

    /** The runs of this directory, and after them those of lost volumes. */
    private final List<Run> runs = new ArrayList<>();

    /** By the key of their rows, the replicas of the jobs that other owners had in memory. */
    private final Map<String, StoredReplicas> replicas = new LinkedHashMap<>();

    /** The earlier processes that may have had a standby. */
    private final List<String> predecessors = new ArrayList<>();

    private final Set<JobId> takenJobs = new HashSet<>();

    /** Null until the members have said which rows they have taken over. */
    private Wire.Succeeded taken;

    private long generation;
    private boolean isAsking;
    private boolean isCleared;
    private boolean isWaiting;
    private boolean hasFailed;

    Migration(JobParts parts, Arrivals arrivals, Takeovers takeovers, Volumes volumes) {
        this.parts = parts;
        peers = parts.peers();
        disk = parts.disk();
        this.arrivals = arrivals;
        this.takeovers = takeovers;
        this.volumes = volumes;
        rows = new JobRows(disk, peers.clock());
        polls = new Polls<>(peers, Wire.Succeeded.getDefaultInstance(), NotePeers.PATIENCE_NS, 1);
    }

    /** Takes a row of {@link Table#PROCESSES} or {@link Table#REPLICA_OWNERS}. */
    void restore(Row row) {
        if (row.table() == Table.REPLICA_OWNERS) {
            replicas.put(row.key(), RowStates.parse(row, StoredReplicas.parser()));
        } else {
            generation = row.number();
            if (!row.state().isEmpty()) {
                predecessors.add(row.state().toUtf8String());
            }
        }
    }

    /** The number of the processes that have used the directory in format 1; 0 once it is migrated. */
    long generation() {
        return generation;
    }

    void onRestored(List<Extent> extents) {
        for (Table table : TABLES) {
            extents.stream().filter(extent -> extent.table() == table).forEach(extent -> {
                runs.add(Run.own(table, extent.key()));
                parts.groups().obtain(extent.key(), peers.clock().next(), 0);
            });
        }
        if (runs.isEmpty() || predecessors.isEmpty()) {
            taken = Wire.Succeeded.getDefaultInstance();
        }
        // Release 0.5 has forgotten a volume only when its replicas were obsolete.
        deleteReplicas(head -> volumes.all().stream().noneMatch(volume -> volume.id.equals(head.getVolume())));
    }

    /** Whether rows of this directory's own jobs, or of a lost volume, are left. */
    boolean hasRuns() {
        return !runs.isEmpty();
    }

    boolean hasRuns(Predicate<Run> condition) {
        return !runs.isEmpty() && runs.stream().anyMatch(condition);
    }

    boolean isWaitingForVolumes() {
        return hasRuns() && !isCleared;
    }

    /** Whether jobs of a lost volume may be among the replicas here. */
    boolean isAdopting() {
        return !volumes.all().isEmpty()
                && volumes.all().stream().anyMatch(volume -> volume.hasReplicasHere && volumes.isLost(volume));
    }

    /** Whether the ids of a lost volume are among the replicas here. */
    boolean isAdoptingIds() {
        return !replicas.isEmpty()
                && volumes.all().stream()
                        .filter(volumes::isLost)
                        .anyMatch(volume -> replicas.values().stream()
                                .anyMatch(head ->
                                        head.getHasKeys() && head.getVolume().equals(volume.id)));
    }

    /** Whether nothing of format 1 is left that this class has to deal with. */
    boolean isIdle() {
        return runs.isEmpty() && replicas.isEmpty() && generation == 0;
    }

    /** A node has started with the directory of the processes that it names. It deletes the rows that the answer covers. */
    void onReturned(NodeId from, Note question) {
        Wire.Succeeded.Builder covered =
                takeovers.takenFrom(question.getReturned().getOwnersList());
        parts.store().durability().await(Durability.Scope.ADDITIONS, outcome -> {
            Wire.Succeeded.Builder answer = outcome.isCommitted() ? covered : Wire.Succeeded.newBuilder();
            answer.setId(question.getReturned().getId());
            peers.waves().answer(from, question, Note.newBuilder().setSucceeded(answer));
        });
    }

    void onSucceeded(NodeId from, Wire.Succeeded answer) {
        polls.onAnswer(from, answer.getId(), answer);
    }

    /** Takes the next step, and returns whether something waits for a timeout. */
    boolean advance() {
        boolean isAsked = polls.advance();
        if (isWaiting || hasFailed || disk.isFailing() || (peers.isDraining(peers.self()) && !peers.isRetiring())) {
            return isAsked;
        }
        if (!isCleared) {
            clear();
        }
        if (isCleared && !runs.isEmpty()) {
            read(runs.get(0));
        } else if (isCleared) {
            end();
        }
        return !isCleared;
    }

    private void clear() {
        if (isAsking || !peers.joining().isSettled(!predecessors.isEmpty()) || !volumes.isSettled()) {
            return;
        }
        if (taken != null) {
            isCleared = true;
            runs.forEach(volumes::onMigrating);
            return;
        }
        isAsking = true;
        polls.ask(
                peers.placement().jobOwners().stream()
                        .filter(member -> !predecessors.contains(member.value()))
                        .toList(),
                id -> {
                    polls.onAnswer(
                            peers.self(), id, takeovers.takenFrom(predecessors).build());
                    return Note.newBuilder()
                            .setReturned(Wire.Returned.newBuilder().setId(id).addAllOwners(predecessors))
                            .build();
                },
                (one, other) -> one.toBuilder()
                        .setThrough(Math.max(one.getThrough(), other.getThrough()))
                        .setOwnThrough(Math.max(one.getOwnThrough(), other.getOwnThrough()))
                        .addAllInherited(other.getInheritedList())
                        .build(),
                (answers, silent) -> {
                    isAsking = false;
                    taken = answers;
                    takenJobs.addAll(JobCodec.decodeIds(answers.getInheritedList()));
                });
    }

    /** Reads the first page of a key, passes it on unless it is empty, and deletes it. */
    private void migrate(Table table, String key, Consumer<List<Row>> onPage, Runnable onEnd) {
        isWaiting = true;
        disk.whenCommitted(earlier -> disk.read(table, key, 0, PAGE_BYTES, page -> {
            hasFailed = earlier.isPresent() || page.isEmpty();
            if (hasFailed || page.get().isEmpty()) {
                isWaiting = false;
                if (!hasFailed) {
                    onEnd.run();
                }
                return;
            }
            onPage.accept(page.get());
            // This writes the heads of the segments, which must precede the deletion.
            parts.store().durability().await(Durability.Scope.ADDITIONS, outcome -> isWaiting = false);
            disk.delete(table, key, 0, page.get().get(page.get().size() - 1).number());
        }));
    }

    private void read(Run run) {
        migrate(run.storedTable(), run.storedKey(), page -> take(run, page), () -> runs.remove(run));
    }

    private void take(Run run, List<Row> page) {
        Hint.Builder hint = run.hint().setTaken(true);
        int jobs = 0;
        for (Row row : page) {
            if (row.message().isEmpty()) {
                parts.effects().damaged(run.group(), 1, false);
                continue;
            }
            JobCopy job = rows.job(run.group(), row.state(), row);
            hint.addRows(row.number())
                    .addNumbers(JobRows.stamp(run.table(), row.message().orElseThrow()));
            if (!run.volume().isEmpty() || !isTaken(row, job)) {
                arrivals.add(job, run.table() == Table.JOBS);
                jobs++;
            }
        }
        parts.effects().moved(Move.MIGRATED, "", jobs);
        volumes.all().stream()
                .filter(volume -> volume.id.equals(run.volume()))
                .forEach(volume -> volumes.hints.add(volume, hint.build()));
        // The groups take turns.
        List<Run> ofGroup =
                runs.stream().filter(other -> other.group().equals(run.group())).toList();
        runs.removeAll(ofGroup);
        runs.addAll(ofGroup);
    }

    private boolean isTaken(Row row, JobCopy job) {
        long ownThrough = taken.getOwnThrough();
        boolean isCovered = row.number() <= taken.getThrough()
                || (row.number() <= ownThrough
                        && row.number() >> JobRows.COUNTER_BITS == ownThrough >> JobRows.COUNTER_BITS);
        return (row.table() == Table.JOBS && isCovered) || takenJobs.contains(job.id());
    }

    /** The own jobs are migrated. What remains are the replicas for other volumes. */
    private void end() {
        if (generation > 0) {
            generation = 0;
            takenJobs.clear();
            disk.delete(Table.PROCESSES, "", 0, Long.MAX_VALUE);
            disk.delete(Table.DELAYED_COUNT, "", 0, 0);
        }
        for (Volume volume : volumes.all()) {
            if (volume.hasReplicasHere && volumes.isLost(volume)) {
                adopt(volume);
                return;
            }
            // Outdated replicas must not keep the segments of their owner off a full disk.
            boolean isMigrated = volume.node != null
                    && (volume.hello.getReplicated() || (volume.isMerged() && !disk.takesReplicas()));
            if (volume.hasReplicasHere && (isMigrated || volume.isSuperseded)) {
                onReplicasObsolete(volume);
                findRuns(volume, run -> disk.delete(run.storedTable(), run.storedKey(), 0, Long.MAX_VALUE));
                return;
            }
            if (volume.hello.getReplicated()) {
                onReplicasObsolete(volume);
            }
        }
    }

    /** Takes the jobs of a lost volume, first those that it had in memory. */
    private void adopt(Volume lost) {
        String key = replicas.keySet().stream()
                .filter(one -> replicas.get(one).getVolume().equals(lost.id))
                .findFirst()
                .orElse(null);
        if (key == null) {
            findRuns(lost, runs::add);
            return;
        }
        Consumer<List<Row>> takeJobs = page -> {
            page.stream()
                    .filter(row -> row.message().isPresent())
                    .forEach(row -> arrivals.add(rows.replica(row), true));
            parts.effects().moved(Move.TAKEN_OVER, lost.row.getName(), page.size());
        };
        migrate(Table.JOB_REPLICAS, key, takeJobs, () -> adoptIds(key, new IdTable(), 0));
    }

    /** Reads all ids of an owner before it takes any, because a later row may withdraw one. Then deletes the replicas under that key. */
    private void adoptIds(String key, IdTable ids, long afterRow) {
        isWaiting = true;
        disk.read(Table.JOB_REPLICAS, key + IDS, afterRow, PAGE_BYTES, page -> {
            hasFailed = page.isEmpty();
            if (hasFailed) {
                isWaiting = false;
            } else if (page.get().isEmpty()) {
                arrivals.addIds(ids);
                Optional.ofNullable(replicas.get(key)).ifPresent(head -> {
                    takeovers.add(head.getOwner(), head.getThrough());
                    head.getTakeoversMap().forEach(takeovers::add);
                    deleteReplicas(head::equals);
                });
                parts.store().durability().await(Durability.Scope.ADDITIONS, outcome -> isWaiting = false);
            } else {
                long nowNs = peers.clock().nowNs();
                for (Row row : page.get()) {
                    IdTable.decode(RowStates.parse(row, RememberedIds.parser()), disk.rowMs(), nowNs)
                            .forEach(id -> ids.put(id, nowNs));
                }
                adoptIds(key, ids, page.get().get(page.get().size() - 1).number());
            }
        });
    }

    /** Passes on each run with replicas of the spilled jobs of a volume. */
    private void findRuns(Volume volume, Consumer<Run> action) {
        isWaiting = true;
        disk.whenCommitted(earlier -> disk.count(Table.JOB_REPLICAS, Run.prefix(volume.id), found -> {
            isWaiting = false;
            hasFailed = earlier.isPresent() || found.isEmpty();
            if (!hasFailed) {
                volume.hasReplicasHere = !found.get().isEmpty();
                found.get().forEach(extent -> action.accept(Run.ofReplicas(extent.key())));
            }
        }));
    }

    /** The jobs that a volume had in memory have gone on without their replicas here. */
    private void onReplicasObsolete(Volume volume) {
        deleteReplicas(head -> head.getVolume().equals(volume.id));
    }

    private void deleteReplicas(Predicate<StoredReplicas> isObsolete) {
        replicas.entrySet().removeIf(entry -> {
            boolean deletes = isObsolete.test(entry.getValue());
            if (deletes) {
                disk.delete(Table.JOB_REPLICAS, entry.getKey(), 0, Long.MAX_VALUE);
                disk.delete(Table.JOB_REPLICAS, entry.getKey() + IDS, 0, Long.MAX_VALUE);
                disk.delete(Table.REPLICA_OWNERS, entry.getKey(), 0, 0);
            }
            return deletes;
        });
    }

    /** To be called about once a second. */
    void tick() {
        hasFailed = false;
    }
}
