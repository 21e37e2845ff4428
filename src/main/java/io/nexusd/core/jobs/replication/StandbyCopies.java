package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.jobs.store.ErrorTexts;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.OrderKey;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillRow;
import io.nexusd.core.jobs.store.SpillStamp;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Copy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The copies that this node keeps of the jobs of others. Does no I/O. Not thread-safe. */
final class StandbyCopies {
    /** The copies of one owner. */
    private static final class Kept {
        private final Map<JobId, JobCopy> jobs = new LinkedHashMap<>();
        /** Copies from before the owner began to send all jobs again. They serve until it has done so. */
        private final Set<JobId> unconfirmed = new HashSet<>();

        /** The same for ids. */
        private IdTable unconfirmedIds = new IdTable();

        private IdTable ids = new IdTable();

        /** Those of jobs that this node has handed to the owner. They are not the beginning of a snapshot, and serve until one has ended. */
        private final Set<JobId> handed = new HashSet<>();

        /** Whether it has sent an id or an ordered job. */
        private boolean hasKeys;

        private long serial;

        /** Whether a snapshot has ever ended, so that confirmations may have counted these copies. */
        private boolean wasComplete;
        /** When the last snapshot ended. Empty while one is arriving, and once former standbys were told of it. */
        private OptionalLong completedNs = OptionalLong.empty();
        /** Whether the last note was part of a snapshot that has not ended. */
        private boolean isInSnapshot;

        /** These are all open jobs of the owner up to this row of its data directory. */
        private long storedThrough;
        /** Null unless they are on disk too. */
        private StoredCopies stored;

        private final TwinRows twins = new TwinRows();

        /** Those of the owner whose jobs are among the copies. */
        private Map<String, Long> takeovers = Map.of();

        /** Copies are about to be removed that the owner has sent. */
        void endSequence() {
            serial = -1;
            completedNs = OptionalLong.empty();
            twins.onEvicted();
            setTakeovers(Map.of());
            storedThrough = 0;
            if (stored != null) {
                stored.setThrough(0, hasKeys);
            }
        }

        void setTakeovers(Map<String, Long> throughByOwner) {
            takeovers = throughByOwner;
            if (stored != null) {
                stored.setTakeovers(throughByOwner);
            }
        }
    }

    private final Map<NodeId, Kept> byOwner = new HashMap<>();
    private final ErrorTexts errors = new ErrorTexts();
    private long bytes;
    private long idBytes;
    /** The spilled jobs that wait in memory for a failing disk. */
    private long uncommittedBytes;

    private final JobParts parts;

    StandbyCopies(JobParts parts) {
        this.parts = parts;
    }

    /** Applies a note; false if earlier ones are missing or there is no room. Copies that were confirmed stay in any case. */
    boolean apply(NodeId owner, Copy note, List<JobCopy> jobs, long maxBytes, long nowNs) {
        errors.setLimit(maxBytes / 8);
        Kept kept = byOwner.computeIfAbsent(owner, node -> new Kept());
        if (kept.stored == null
                && note.getFirst()
                && !note.getVolume().isEmpty()
                && parts.disk().isOn()) {
            kept.stored = new StoredCopies(parts, owner, note.getVolume());
        }
        if (note.hasTakeovers() || note.getSerial() != kept.serial + 1) {
            kept.setTakeovers(Map.of());
        }
        for (JobOutcome outcome : JobCodec.decodeOutcomes(note.getOutcomesList(), nowNs)) {
            if (outcome.result() == Result.RETURNED) {
                kept.jobs.computeIfPresent(outcome.job(), (id, job) -> {
                    uncount(job);
                    return count(kept, job, outcome.status());
                });
            } else {
                remove(kept, outcome.job());
            }
        }
        List<IdTable.Entry> ids = new ArrayList<>(0);
        note.getIdsList().forEach(group -> ids.addAll(IdTable.decode(group, 0, nowNs)));
        for (IdTable.Entry id : ids) {
            if (id.untilNs() == nowNs) {
                put(kept, id, nowNs);
            }
        }
        if (!expects(owner, note)) {
            exchange(kept, JobCodec.decodeIds(note.getReplacedList()), jobs);
            return false;
        }
        if (note.getFirst()) {
            kept.isInSnapshot = true;
            kept.completedNs = OptionalLong.empty();
            kept.unconfirmed.addAll(kept.jobs.keySet());
            kept.ids.all().forEach(id -> kept.unconfirmedIds.put(id, nowNs));
            kept.ids = new IdTable();
            countIds();
        }
        if (!kept.unconfirmed.isEmpty()) {
            jobs.forEach(job -> kept.unconfirmed.remove(job.id()));
        }
        if (bytes() > maxBytes && !jobs.stream().allMatch(job -> kept.jobs.containsKey(job.id()))) {
            // An owner always sends its jobs in the same order, so the copies that it has not repeated before a new one
            // are outdated.
            kept.storedThrough = kept.unconfirmed.isEmpty() ? kept.storedThrough : 0;
            if (kept.stored != null) {
                kept.stored.setThrough(kept.storedThrough, kept.hasKeys);
            }
            removeUnconfirmed(kept);
            if (bytes() > maxBytes) {
                exchange(kept, JobCodec.decodeIds(note.getReplacedList()), jobs);
                return false;
            }
        }
        if (bytes() > maxBytes && ids.stream().anyMatch(id -> id.untilNs() != nowNs && !has(owner, id, nowNs))) {
            return false;
        }
        ids.forEach(id -> put(kept, id, nowNs));
        kept.hasKeys |= !ids.isEmpty();
        kept.serial = note.getSerial();
        kept.storedThrough = Math.max(kept.storedThrough, note.getStoredThrough());
        for (JobCopy job : jobs) {
            put(kept, job);
        }
        removeReplaced(kept, JobCodec.decodeIds(note.getReplacedList()));
        if (note.getComplete()) {
            kept.completedNs = kept.isInSnapshot ? OptionalLong.of(nowNs) : kept.completedNs;
            kept.isInSnapshot = false;
            kept.wasComplete = true;
            kept.handed.clear();
            removeUnconfirmed(kept);
        }
        if (kept.stored != null) {
            note.getIdsList()
                    .forEach(group -> kept.stored.putIds(group.getGroup(), IdTable.decode(group, 0, nowNs), nowNs));
            kept.stored.catchUp(kept.jobs.values(), kept.ids, nowNs);
            kept.stored.setThrough(kept.storedThrough, kept.hasKeys);
            if (note.getFirst()) {
                kept.stored.setSnapshot(note.getSerial());
            }
            for (Wire.LoadedRow row : note.getLoadedList()) {
                Optional.ofNullable(kept.jobs.get(jobs.get(row.getJobIndex()).id()))
                        .ifPresent(kept.stored::putLoaded);
                RunId run = new RunId(
                        Table.withId(row.getTable()).orElseThrow(),
                        jobs.get(row.getJobIndex()).group(),
                        note.getVolume());
                kept.twins.onLoaded(new SpillRow(run, row.getRow()), row.getStamp(), nowNs);
            }
        }
        if (note.hasTakeovers()) {
            kept.setTakeovers(note.getTakeovers().getThroughByOwnerMap());
        }
        return true;
    }

    /** Keeps copies of jobs that this node has handed to their owner. */
    void keep(NodeId owner, List<JobCopy> jobs) {
        for (JobCopy job : jobs) {
            Kept kept = byOwner.computeIfAbsent(owner, node -> new Kept());
            put(kept, job);
            kept.handed.add(job.id());
        }
    }

    /** The successors of moved jobs take no more room, and only their copies are replaced by rows if they spill. */
    private void exchange(Kept kept, List<JobId> replaced, List<JobCopy> jobs) {
        Map<String, List<JobCopy>> byMessage = replaced.stream()
                .map(kept.jobs::get)
                .filter(Objects::nonNull)
                .collect(Collectors.groupingBy(old -> old.message().messageId()));
        Set<JobId> exchanged = new LinkedHashSet<>();
        for (JobCopy job : jobs) {
            List<JobCopy> earlier = byMessage.get(job.message().messageId());
            if (earlier != null) {
                earlier.forEach(old -> exchanged.add(old.id()));
                exchanged.remove(job.id());
                uncount(kept.jobs.put(job.id(), count(kept, job, job.status())));
            }
        }
        removeReplaced(kept, exchanged);
    }

    /** On a full disk, the successors get the room of the rows. They may have come in an earlier note. */
    private void removeReplaced(Kept kept, Collection<JobId> replaced) {
        StoredCopies stored = kept.stored;
        if (stored != null && !stored.isComplete() && !replaced.isEmpty()) {
            Set<String> messages = replaced.stream()
                    .filter(stored::has)
                    .map(kept.jobs::get)
                    .filter(Objects::nonNull)
                    .map(old -> old.message().messageId())
                    .collect(Collectors.toSet());
            kept.jobs.values().stream()
                    .filter(job -> !stored.has(job.id())
                            && messages.contains(job.message().messageId()))
                    .forEach(stored::putSuccessor);
        }
        replaced.forEach(old -> remove(kept, old));
    }

    void remove(NodeId owner, JobId job) {
        if (byOwner.containsKey(owner)) {
            remove(byOwner.get(owner), job);
        }
    }

    private void remove(Kept kept, JobId job) {
        uncount(kept.jobs.remove(job));
        kept.twins.onCopyRemoved(job);
        if (!kept.handed.isEmpty()) {
            kept.handed.remove(job);
        }
        if (kept.stored != null) {
            kept.stored.remove(job);
        }
    }

    /** Removes the latest copies of an owner, and at last its ids, until all fit into {@code maxBytes}. It has to begin with a snapshot again. */
    void evict(NodeId owner, long maxBytes) {
        Kept kept = byOwner.get(owner);
        kept.endSequence();
        Deque<JobId> jobs = new ArrayDeque<>(kept.jobs.keySet());
        while (bytes() > maxBytes && !jobs.isEmpty()) {
            remove(kept, jobs.removeLast());
        }
        if (bytes() > maxBytes) {
            take(owner);
        }
    }

    /** Whether copies of an owner are from a snapshot that has never ended. */
    boolean hasPartialSnapshot(NodeId owner) {
        Kept kept = byOwner.get(owner);
        return kept != null && !kept.wasComplete && kept.jobs.size() > kept.handed.size();
    }

    /** Removes the copies that an owner has sent. */
    void removeSnapshot(NodeId owner) {
        Kept kept = byOwner.get(owner);
        if (kept == null || kept.handed.isEmpty()) {
            take(owner);
            return;
        }
        kept.endSequence();
        List.copyOf(kept.jobs.keySet()).stream()
                .filter(job -> !kept.handed.contains(job))
                .forEach(job -> remove(kept, job));
    }

    /** Passes on, once, each owner that meets a condition and whose snapshot has ended after a time, with the serial of its last note. */
    void takeNewSnapshots(long afterNs, Predicate<NodeId> isWanted, ObjLongConsumer<NodeId> action) {
        byOwner.forEach((owner, kept) -> {
            if (kept.completedNs.orElse(afterNs) - afterNs > 0 && isWanted.test(owner)) {
                kept.completedNs = OptionalLong.empty();
                action.accept(owner, kept.serial);
            }
        });
    }

    /** Another standby has all jobs of an owner as of a note. Removes the copies that are older, unless only they are on a disk. */
    void onSuperseded(NodeId owner, long serial, boolean isStoredThere) {
        Kept kept = byOwner.get(owner);
        if (kept != null && kept.serial > 0 && kept.serial < serial && (isStoredThere || kept.stored == null)) {
            removeSnapshot(owner);
        }
    }

    /** Whether all copies of an owner are written to the disk. */
    boolean areStored(NodeId owner) {
        Kept kept = byOwner.get(owner);
        return kept != null && kept.stored != null && kept.stored.isComplete();
    }

    /** Forgets the copies of an owner, and leaves their rows to the next process. */
    void leaveOnDisk(NodeId owner) {
        Optional.ofNullable(byOwner.get(owner)).ifPresent(kept -> kept.stored = null);
        take(owner);
    }

    private void put(Kept kept, JobCopy job) {
        kept.hasKeys = kept.hasKeys || OrderKey.of(job.message()) != null;
        uncount(kept.jobs.put(job.id(), count(kept, job, job.status())));
    }

    private void put(Kept kept, IdTable.Entry id, long nowNs) {
        idBytes -= kept.ids.bytes() + kept.unconfirmedIds.bytes();
        kept.ids.put(id, nowNs);
        if (kept.unconfirmedIds.bytes() > 0) {
            kept.unconfirmedIds.put(id.endingAt(nowNs), nowNs);
        }
        idBytes += kept.ids.bytes() + kept.unconfirmedIds.bytes();
    }

    private void countIds() {
        idBytes = byOwner.values().stream()
                .mapToLong(kept -> kept.ids.bytes() + kept.unconfirmedIds.bytes())
                .sum();
    }

    /** The ids of an owner. */
    List<IdTable> ids(NodeId owner) {
        Kept kept = byOwner.get(owner);
        return kept == null ? List.of() : List.of(kept.unconfirmedIds, kept.ids);
    }

    /** To be called about once a second. */
    void tick(long nowNs) {
        uncommittedBytes = parts.disk().isFailing() ? uncommittedBytes : 0;
        byOwner.values().forEach(kept -> kept.twins.expire(nowNs));
        byOwner.values().stream().filter(kept -> kept.stored != null).forEach(kept -> kept.stored.expireIds(nowNs));
        byOwner.keySet().forEach(owner -> ids(owner).forEach(table -> table.expire(nowNs)));
        countIds();
    }

    List<NodeId> ownersOfKeys() {
        return byOwner.keySet().stream()
                .filter(owner -> byOwner.get(owner).hasKeys)
                .toList();
    }

    /** The replica of a spilled job was written. */
    void onSpilled(NodeId owner, JobCopy job, SpillRow row, long nowNs) {
        long stamp = SpillStamp.of(row.run().table(), job);
        boolean hasCopy = has(owner, job.id());
        uncommittedBytes += parts.disk().isFailing() ? Job.bytes(job.message()) : 0;
        twins(owner).onSpilled(job.id(), hasCopy, row, stamp);
        if (!hasCopy && !job.id().source().equals(owner.value())) {
            twins(owner).onInherited(job.id(), row, stamp, nowNs);
        }
    }

    void forEachTwins(BiConsumer<NodeId, TwinRows> action) {
        byOwner.forEach((owner, kept) -> action.accept(owner, kept.twins));
    }

    TwinRows twins(NodeId owner) {
        return byOwner.containsKey(owner) ? byOwner.get(owner).twins : new TwinRows();
    }

    Map<String, Long> takeovers(NodeId owner) {
        return byOwner.containsKey(owner) ? byOwner.get(owner).takeovers : Map.of();
    }

    long twinBytes() {
        long sum = 0;
        for (Kept kept : byOwner.values()) {
            sum += kept.twins.bytes() + (long) HandedJobs.JOB_BYTES * kept.handed.size();
        }
        return sum;
    }

    long idBytes() {
        return idBytes;
    }

    private void removeUnconfirmed(Kept kept) {
        if (kept.unconfirmedIds.bytes() > 0) {
            kept.unconfirmedIds = new IdTable();
            countIds();
        }
        if (!kept.unconfirmed.isEmpty()) {
            kept.unconfirmed.stream().filter(id -> !kept.handed.contains(id)).forEach(id -> remove(kept, id));
            kept.unconfirmed.retainAll(kept.handed);
        }
    }

    /** Whether the notes of an owner were applied up to exactly this one. */
    boolean isAt(NodeId owner, long serial) {
        return byOwner.containsKey(owner) && byOwner.get(owner).serial == serial;
    }

    /** The last row of an owner that its copies cover; 0 if it has no data directory. */
    long storedThrough(NodeId owner) {
        return byOwner.containsKey(owner) ? byOwner.get(owner).storedThrough : 0;
    }

    /** The number of the copies of an owner if its last snapshot has named all of them; otherwise 0. */
    int confirmed(NodeId owner) {
        return byOwner.containsKey(owner) && byOwner.get(owner).unconfirmed.isEmpty() ? count(owner) : 0;
    }

    boolean wereComplete(NodeId owner) {
        return byOwner.get(owner).wasComplete;
    }

    /** Whether a note begins or continues a sequence. */
    boolean expects(NodeId owner, Copy note) {
        return note.getFirst() || isAt(owner, note.getSerial() - 1);
    }

    int count(NodeId owner) {
        return byOwner.containsKey(owner) ? byOwner.get(owner).jobs.size() : 0;
    }

    boolean has(NodeId owner, IdTable.Entry id, long nowNs) {
        return ids(owner).stream().anyMatch(table -> table.get(id.group(), id.digest(), nowNs) != null);
    }

    boolean has(NodeId owner, JobId job) {
        return byOwner.containsKey(owner) && byOwner.get(owner).jobs.containsKey(job);
    }

    boolean hasRow(NodeId owner, JobId job) {
        Kept kept = byOwner.get(owner);
        return kept != null && kept.stored != null && kept.stored.has(job);
    }

    /** A node for which this one has a copy of a job; null for none. */
    NodeId ownerOf(JobId job) {
        for (Map.Entry<NodeId, Kept> kept : byOwner.entrySet()) {
            if (kept.getValue().jobs.containsKey(job)) {
                return kept.getKey();
            }
        }
        return null;
    }

    /** Removes the copy of a job that this node is about to own, and returns the job. */
    JobCopy take(NodeId owner, JobCopy job) {
        remove(owner, job.id());
        return job;
    }

    /** An inherited job has ended here. It may have come by way of another standby, and left a copy that a takeover would revive. */
    void onEnded(JobId job) {
        byOwner.values().forEach(kept -> remove(kept, job));
    }

    /** Removes and returns the copies of an owner. */
    Collection<JobCopy> take(NodeId owner) {
        Kept kept = byOwner.remove(owner);
        Collection<JobCopy> jobs = kept == null ? List.of() : new ArrayList<>(kept.jobs.values());
        jobs.forEach(this::uncount);
        if (kept != null && kept.stored != null) {
            kept.stored.delete();
        }
        countIds();
        return jobs;
    }

    long bytes() {
        long sum = bytes + errors.bytes() + idBytes + uncommittedBytes;
        for (Kept kept : byOwner.values()) {
            sum += kept.stored == null ? 0 : kept.stored.bytes();
        }
        return sum;
    }

    /** The size of the jobs of one owner. It reads them all. */
    long bytes(NodeId owner) {
        return byOwner.get(owner).jobs.values().stream()
                .mapToLong(job -> Job.bytes(job.message()))
                .sum();
    }

    List<NodeId> owners() {
        return List.copyOf(byOwner.keySet());
    }

    private JobCopy count(Kept kept, JobCopy job, JobStatus status) {
        bytes += Job.bytes(job.message());
        JobCopy copy = new JobCopy(job.group(), job.message(), errors.retain(status), job.principal());
        if (kept.stored != null) {
            kept.stored.put(copy);
        }
        return copy;
    }

    private void uncount(JobCopy job) {
        if (job != null) {
            bytes -= Job.bytes(job.message());
            errors.release(job.status());
        }
    }
}
