package io.nexusd.core.jobs;

import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.JobNote.Copy;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.JobId;
import io.nexusd.model.note.JobNote.Outcome;
import io.nexusd.model.note.JobNote.Result;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The copies that this node keeps of the jobs of others. Does no I/O. Not thread-safe. */
final class StandbyCopies {
    /** The copies of one owner. */
    private static final class Kept {
        private final Map<JobId, JobCopy> jobs = new HashMap<>();
        /** Copies from before the owner began to send all jobs again. They serve until it has done so. */
        private final Set<JobId> unconfirmed = new HashSet<>();

        private long serial;

        /** These are all open jobs of the owner up to this row of its data directory. */
        private long storedThrough;
    }

    private final Map<NodeId, Kept> byOwner = new HashMap<>();
    private final ErrorTexts errors = new ErrorTexts();
    private long bytes;

    /** Applies a note; false if earlier ones are missing or there is no room. Copies that were confirmed stay in any case. */
    boolean apply(NodeId owner, Copy note, long maxBytes) {
        errors.setLimit(maxBytes / 8);
        Kept kept = byOwner.computeIfAbsent(owner, node -> new Kept());
        for (Outcome outcome : note.outcomes()) {
            if (outcome.result() == Result.RETURNED) {
                kept.jobs.computeIfPresent(outcome.job(), (id, job) -> {
                    uncount(job);
                    return count(job, outcome.status());
                });
            } else {
                uncount(kept.jobs.remove(outcome.job()));
            }
        }
        if (!note.isFirst() && note.serial() != kept.serial + 1) {
            return false;
        }
        if (note.isFirst()) {
            kept.unconfirmed.addAll(kept.jobs.keySet());
        }
        if (!kept.unconfirmed.isEmpty()) {
            note.jobs().forEach(job -> kept.unconfirmed.remove(job.id()));
        }
        if (bytes() > maxBytes && !note.jobs().stream().allMatch(job -> kept.jobs.containsKey(job.id()))) {
            // An owner always sends its jobs in the same order, so the copies that it has not repeated before a new one
            // are outdated.
            kept.storedThrough = kept.unconfirmed.isEmpty() ? kept.storedThrough : 0;
            removeUnconfirmed(kept);
            if (bytes() > maxBytes) {
                return false;
            }
        }
        kept.serial = note.serial();
        kept.storedThrough = Math.max(kept.storedThrough, note.storedThrough());
        for (JobCopy job : note.jobs()) {
            uncount(kept.jobs.put(job.id(), count(job, job.status())));
        }
        if (note.isComplete()) {
            removeUnconfirmed(kept);
        }
        return true;
    }

    private void removeUnconfirmed(Kept kept) {
        if (!kept.unconfirmed.isEmpty()) {
            kept.unconfirmed.forEach(id -> uncount(kept.jobs.remove(id)));
            kept.unconfirmed.clear();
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

    int count(NodeId owner) {
        return byOwner.containsKey(owner) ? byOwner.get(owner).jobs.size() : 0;
    }

    boolean has(NodeId owner, JobId job) {
        return byOwner.containsKey(owner) && byOwner.get(owner).jobs.containsKey(job);
    }

    /** Removes the copy of a job that this node is about to own, and returns the job. */
    JobCopy take(NodeId owner, JobCopy job) {
        if (byOwner.containsKey(owner)) {
            uncount(byOwner.get(owner).jobs.remove(job.id()));
        }
        return job;
    }

    /** Removes and returns the copies of an owner. */
    Collection<JobCopy> take(NodeId owner) {
        Kept kept = byOwner.remove(owner);
        Collection<JobCopy> jobs = kept == null ? List.of() : kept.jobs.values();
        jobs.forEach(this::uncount);
        return jobs;
    }

    long bytes() {
        return bytes + errors.bytes();
    }

    List<NodeId> owners() {
        return List.copyOf(byOwner.keySet());
    }

    private JobCopy count(JobCopy job, JobStatus status) {
        bytes += Job.bytes(job.message());
        return new JobCopy(job.group(), job.message(), errors.retain(status));
    }

    private void uncount(JobCopy job) {
        if (job != null) {
            bytes -= Job.bytes(job.message());
            errors.release(job.status());
        }
    }
}
