package io.nexusd.core.jobs;

import io.nexusd.bus.Jobs;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.Workers.Worker;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.JobNote.Holding;
import io.nexusd.model.note.JobNote.Inquire;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.JobId;
import io.nexusd.model.note.JobNote.Outcome;
import io.nexusd.model.note.JobNote.Report;
import io.nexusd.model.note.JobNote.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The jobs that workers of this node have, and the reports to their owners. Does no I/O. Not thread-safe. */
final class Leases {
    /** Covers the jobs that complete between the last copy of an owner and the inquiry of its standby. */
    private static final int REMEMBERED = 16_384;

    /** The first of the owners has granted it. Others have asked about it. */
    private record Lease(JobId job, Worker worker, int bytes, List<NodeId> owners) {}

    private final NotePeers peers;
    private final Workers workers;
    private final Backlog backlog;
    private final JobEffects effects;
    private final Map<Long, Lease> open = new HashMap<>();
    private final Map<JobId, Lease> byJob = new LinkedHashMap<>();
    /** The acknowledgement of a returned job may still come. */
    private final Map<Long, Lease> returned = new BoundedMap<>(REMEMBERED);

    private final Map<JobId, Worker> failedAt = new BoundedMap<>(REMEMBERED);
    private final Set<JobId> completed = BoundedMap.newSet(REMEMBERED);
    private final Map<NodeId, List<Outcome>> reports = new HashMap<>();
    private long lastId;

    Leases(NotePeers peers, Workers workers, Backlog backlog, JobEffects effects) {
        this.peers = peers;
        this.workers = workers;
        this.backlog = backlog;
        this.effects = effects;
    }

    /** Gives a granted job to a worker, unless this node has it already or no worker is free any more. */
    void accept(NodeId owner, JobCopy job) {
        JobId id = job.id();
        if (!owner.equals(peers.self())) {
            effects.entered(1);
        }
        Lease known = byJob.get(id);
        if (known != null || completed.contains(id)) {
            effects.superseded();
            if (known == null) {
                report(owner, new Outcome(id, Result.DONE));
            } else {
                addOwner(known, owner);
            }
            return;
        }
        Worker worker = workers.choose(job.group(), job.deliveries() == 0 ? null : failedAt.remove(id));
        Lease lease = new Lease(id, worker, Job.bytes(job.message()), new ArrayList<>(List.of(owner)));
        if (worker == null) {
            report(lease, new Outcome(id, Result.RETURNED, job.deliveries(), 0));
            return;
        }
        open.put(++lastId, lease);
        byJob.put(id, lease);
        worker.leases++;
        worker.bytes += lease.bytes();
        worker.lastLease = lastId;
        effects.lease(lastId, worker.handle, job);
    }

    void onEnd(Jobs.LeaseEnd end) {
        Lease lease = open.remove(end.lease());
        if (lease != null) {
            byJob.remove(lease.job());
            lease.worker().leases--;
            lease.worker().bytes -= lease.bytes();
        } else {
            lease = returned.remove(end.lease());
        }
        if (lease == null) {
            return;
        }
        if (end.result() == Result.RETURNED) {
            returned.put(end.lease(), lease);
            failedAt.put(lease.job(), lease.worker());
        } else {
            completed.add(lease.job());
        }
        report(lease, new Outcome(lease.job(), end.result(), end.deliveries(), end.delayMs()));
    }

    private void report(Lease lease, Outcome outcome) {
        boolean staysHere = false;
        for (NodeId owner : lease.owners()) {
            staysHere |= report(owner, outcome);
        }
        if (outcome.result() == Result.RETURNED && !staysHere) {
            if (peers.isMember(lease.owners().get(0))) {
                effects.forwarded(lease.owners().get(0), 1);
            } else {
                effects.superseded();
            }
        }
    }

    private boolean report(NodeId owner, Outcome outcome) {
        if (owner.equals(peers.self())) {
            return backlog.onOutcome(owner, outcome);
        }
        reports.computeIfAbsent(owner, node -> new ArrayList<>()).add(outcome);
        return false;
    }

    private static void addOwner(Lease lease, NodeId owner) {
        if (!lease.owners().contains(owner)) {
            lease.owners().add(owner);
        }
    }

    /** Sends the collected reports. */
    void flush() {
        reports.forEach((owner, outcomes) -> peers.send(owner, new Report(outcomes)));
        reports.clear();
    }

    /** Answers an inquiry. The node may own any of the jobs, so it gets their reports too. */
    Holding holding(NodeId inquirer, Inquire inquiry) {
        flush();
        List<Outcome> outcomes = new ArrayList<>();
        Predicate<JobId> isAsked =
                job -> inquiry.sources().isEmpty() || inquiry.sources().contains(job.source());
        completed.stream().filter(isAsked).forEach(job -> outcomes.add(new Outcome(job, Result.DONE)));
        for (Lease lease : byJob.values()) {
            if (isAsked.test(lease.job())) {
                addOwner(lease, inquirer);
                outcomes.add(new Outcome(lease.job(), Result.RUNNING));
            }
        }
        return new Holding(inquiry.id(), outcomes);
    }
}
