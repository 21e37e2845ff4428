package io.nexusd.core.jobs.compat;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.notes.Wire;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The copies that this node keeps as the standby of one owner of an older release. Does no I/O. Not thread-safe. */
final class StandbyCopies {
    final Map<JobId, JobCopy> jobs = new LinkedHashMap<>();
    final IdTable ids = new IdTable();

    /** The jobs are all open jobs of the owner up to this row of its data directory. */
    long storedThrough;

    /** Those of the owner whose jobs are among the copies. */
    Map<String, Long> takeovers = Map.of();

    /** Null while the copies are in memory alone. */
    StoredCopies stored;

    boolean hasKeys;
    long serial = -1;

    /** The copies from before the owner began to send all jobs again. They serve until it has done so. */
    private final Set<JobId> unconfirmed = new HashSet<>();

    /** The same for ids. One that has outlasted its job would make the retry of a failed publish a duplicate. */
    private final IdTable unconfirmedIds = new IdTable();

    private long jobBytes;

    /** Applies a note. Returns false if earlier notes are missing or its jobs need more than this room; its ends apply in any case. */
    boolean apply(Wire.Copy note, List<JobCopy> added, long roomBytes, long nowNs) {
        for (JobOutcome outcome : JobCodec.decodeOutcomes(note.getOutcomesList(), nowNs)) {
            JobCopy job = jobs.get(outcome.job());
            if (outcome.result() != Result.RETURNED) {
                remove(outcome.job());
            } else if (job != null) {
                put(new JobCopy(job.group(), job.message(), outcome.status(), job.principal()));
            }
        }
        long bytes = added.stream()
                .filter(job -> !jobs.containsKey(job.id()))
                .mapToLong(Job::noteBytes)
                .sum();
        if (!(note.getFirst() || note.getSerial() == serial + 1) || (bytes > 0 && bytes > roomBytes)) {
            for (RememberedIds group : note.getIdsList()) {
                List<IdTable.Entry> entries = IdTable.decode(group, 0, nowNs);
                removeIds(group.getGroup(), entries.stream().filter(id -> id.untilNs() == nowNs), nowNs);
            }
            return false;
        }
        if (note.getFirst()) {
            unconfirmed.addAll(jobs.keySet());
            ids.all().forEach(id -> unconfirmedIds.put(id, nowNs));
        }
        serial = note.getSerial();
        storedThrough = Math.max(storedThrough, note.getStoredThrough());
        takeovers = note.hasTakeovers() ? note.getTakeovers().getThroughByOwnerMap() : takeovers;
        for (JobCopy job : added) {
            unconfirmed.remove(job.id());
            put(job);
        }
        for (RememberedIds group : note.getIdsList()) {
            putIds(group.getGroup(), IdTable.decode(group, 0, nowNs), nowNs);
        }
        hasKeys |= !ids.names().isEmpty();
        JobCodec.decodeIds(note.getReplacedList()).forEach(this::remove);
        if (note.getComplete()) {
            unconfirmed.forEach(this::remove);
            unconfirmed.clear();
            for (String group : List.copyOf(unconfirmedIds.groups())) {
                removeIds(group, unconfirmedIds.of(group).stream(), nowNs);
            }
        }
        return true;
    }

    private void putIds(String group, List<IdTable.Entry> entries, long nowNs) {
        for (IdTable.Entry id : entries) {
            ids.put(id, nowNs);
            unconfirmedIds.put(ended(id, nowNs), nowNs);
        }
        if (stored != null && !entries.isEmpty()) {
            stored.putIds(group, entries);
        }
    }

    private void removeIds(String group, Stream<IdTable.Entry> entries, long nowNs) {
        putIds(group, entries.map(id -> ended(id, nowNs)).toList(), nowNs);
    }

    private static IdTable.Entry ended(IdTable.Entry id, long nowNs) {
        return new IdTable.Entry(id.group(), id.digest(), id.high(), id.low(), nowNs);
    }

    private void put(JobCopy job) {
        JobCopy before = jobs.put(job.id(), job);
        jobBytes += Job.noteBytes(job) - (before == null ? 0 : Job.noteBytes(before));
        hasKeys |= OrderKey.of(job.message()) != null;
        if (stored != null) {
            stored.put(job);
        }
    }

    void remove(JobId id) {
        JobCopy job = jobs.remove(id);
        jobBytes -= job == null ? 0 : Job.noteBytes(job);
        if (stored != null) {
            stored.remove(id);
        }
    }

    void deleteRows() {
        if (stored != null) {
            stored.delete();
        }
    }

    long bytes() {
        return jobBytes + ids.bytes() + unconfirmedIds.bytes() + (stored == null ? 0 : stored.bytes());
    }
}
