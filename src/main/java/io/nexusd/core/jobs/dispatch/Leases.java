package io.nexusd.core.jobs.dispatch;

import io.nexusd.bus.Jobs;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.groups.Workers;
import io.nexusd.core.jobs.groups.Workers.Worker;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.notes.Wire.Inquire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Outcomes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The jobs that workers of this node have, and the reports to their owners. Does no I/O. Not thread-safe. */
public final class Leases {
    /** The last ends are kept beside the {@link ReportedEnds}, for grants that cross their report. */
    private static final int REMEMBERED = 16_384;

    /** Each may have an error of 1 KiB. */
    private static final int REMEMBERED_FAILURES = 512;

    /** An id with its entry in a set; and a lease with its id and its entries in two maps. */
    private static final int COMPLETED_BYTES = 128;

    private static final int RETURNED_BYTES = 300;

    private static final long FIRST_PASS_MS = 100;
    private static final long LAST_PASS_MS = 10_000;

    /** The first of the owners has granted it. Others have asked about it. */
    private record Lease(
            long id,
            JobId job,
            Worker worker,
            int bytes,
            List<NodeId> owners,
            int attempt,
            boolean isOrdered,
            boolean isTracked) {}

    private final NotePeers peers;
    private final Workers workers;
    private final Attempts attempts;
    private final JobEffects effects;
    private final Map<Long, Lease> open = new HashMap<>();
    private final Map<JobId, Lease> byJob = new LinkedHashMap<>();
    /** The acknowledgement of a returned job may still come. */
    private final Map<Long, Lease> returned = new BoundedMap<>(REMEMBERED);

    /** The last lease before the last inquiry of each node. The node may have taken over the job of any earlier lease. */
    private final Map<NodeId, Long> inquiredAfter = new LinkedHashMap<>();

    private final Map<JobId, Lease> failedAt = new BoundedMap<>(REMEMBERED);
    private final Set<JobId> completed = BoundedMap.newSet(REMEMBERED);

    /** The last failed or postponed deliveries, whose reports may have ended with their owner. */
    private final Map<JobId, JobOutcome> failures = new BoundedMap<>(REMEMBERED_FAILURES);

    private final Map<NodeId, Deque<JobOutcome>> reports = new HashMap<>();
    /** The ordered jobs whose workers have asked for more than their usual time. */
    private final Map<JobId, Integer> extendedMs = new HashMap<>();

    private final ReportedEnds ends;
    private long lastId;

    public Leases(NotePeers peers, Workers workers, Attempts attempts, JobEffects effects, JobPost post) {
        ends = new ReportedEnds(peers, post);
        this.peers = peers;
        this.workers = workers;
        this.attempts = attempts;
        this.effects = effects;
    }

    /** Gives a granted job to a worker, unless this node has it already or no worker is free any more. */
    public void accept(NodeId owner, JobCopy job) {
        accept(owner, job, false, 0);
    }

    /** Gives a job to the worker that has claimed it, unless that has left. */
    void acceptClaimed(NodeId owner, JobCopy job, long handle) {
        accept(owner, job, true, handle);
    }

    private void accept(NodeId owner, JobCopy job, boolean isClaimed, long claimant) {
        JobId id = job.id();
        if (!owner.equals(peers.self())) {
            effects.entered(1);
        }
        Lease known = byJob.get(id);
        boolean isTracked = Tracked.is(job.message());
        Optional<JobOutcome> ended = isTracked ? ends.tracked(id) : Optional.empty();
        if (known != null || ended.isPresent() || completed.contains(id) || (!isTracked && ends.isOrphan(id))) {
            effects.superseded();
            if (known == null) {
                report(owner, ended.orElseGet(() -> new JobOutcome(id, Result.DONE)));
            } else {
                addOwner(known, owner);
            }
            return;
        }
        Lease earlier = failedAt.remove(id);
        boolean isHidden =
                SharedFilter.isHiddenFromMqtt(job.group(), job.message().topic());
        Worker failed = job.deliveries() == 0 || earlier == null ? null : earlier.worker();
        Worker worker =
                isClaimed ? workers.find(claimant).orElse(null) : workers.choose(job.group(), failed, !isHidden);
        Lease lease = new Lease(
                ++lastId,
                id,
                worker,
                Job.bytes(job.message()),
                new ArrayList<>(List.of(owner)),
                job.deliveries() + 1,
                !OrderKey.statedIn(job.message()).isEmpty(),
                isTracked);
        if (worker == null) {
            report(
                    lease,
                    new JobOutcome(
                            id,
                            Result.RETURNED,
                            isClaimed
                                    ? job.status().started().with(new JobStatus.Lease(0, Attempts.CLAIM_MS))
                                    : isHidden ? passedOver(job) : job.status()));
            return;
        }
        if (earlier != null) {
            // During a partition, the owner of that attempt may still have the job.
            earlier.owners().stream().filter(this::isRunning).forEach(other -> addOwner(lease, other));
        }
        open.put(lease.id(), lease);
        byJob.put(id, lease);
        failures.remove(id);
        worker.onLeased(lease.id(), lease.bytes());
        effects.lease(lease.id(), worker.handle, job, isClaimed);
    }

    /**
     * The status of a job that only MQTT clients were free for, which may not get it. It steps aside for the jobs behind
     * it, without using an attempt. The delay grows with its age, because its workers may be away for long.
     */
    private JobStatus passedOver(JobCopy job) {
        long ageMs = peers.clock().sinceNs(job.id().number()) / 1_000_000;
        return JobStatus.due(
                job.deliveries(),
                Math.clamp(ageMs / 4, FIRST_PASS_MS, LAST_PASS_MS),
                job.status().error(),
                peers.clock().nowNs());
    }

    private boolean isRunning(NodeId node) {
        return node.equals(peers.self()) || peers.isMember(node);
    }

    private int holdMs(Lease lease) {
        return extendedMs.getOrDefault(
                lease.job(), Attempts.holdMs(lease.worker().terms(), lease.isOrdered()));
    }

    private JobOutcome running(Lease lease) {
        return new JobOutcome(
                lease.job(),
                Result.RUNNING,
                JobStatus.due(lease.attempt(), 0, "", 0).with(new JobStatus.Lease(0, holdMs(lease))));
    }

    private void onExtended(Lease lease, long timeMs) {
        if (lease != null && lease.isOrdered() && timeMs > holdMs(lease)) {
            extendedMs.put(lease.job(), (int) Math.min(Integer.MAX_VALUE, timeMs));
            lease.owners().stream().filter(this::isRunning).forEach(owner -> report(owner, running(lease)));
        }
    }

    private void onProgress(Lease lease, JobData progress) {
        if (lease != null && lease.isTracked()) {
            JobOutcome report =
                    new JobOutcome(lease.job(), Result.RUNNING, running(lease).status(), Optional.of(progress));
            lease.owners().stream().filter(this::isRunning).forEach(owner -> report(owner, report));
        }
    }

    /** An owner says that a job is cancelled. */
    public void stop(JobId job) {
        Lease lease = byJob.get(job);
        if (lease != null) {
            effects.stop(lease.id(), lease.worker().handle);
        }
    }

    public void onEnd(Jobs.LeaseEnd end) {
        if (end.result() == Result.RUNNING) {
            onExtended(open.get(end.lease()), end.delayMs());
            end.data().ifPresent(progress -> onProgress(open.get(end.lease()), progress));
            return;
        }
        Lease lease = open.remove(end.lease());
        boolean isLate = lease == null;
        if (!isLate) {
            byJob.remove(lease.job());
            lease.worker().onLeaseEnded(lease.bytes());
        } else {
            lease = returned.remove(end.lease());
        }
        if (lease == null) {
            return;
        }
        JobOutcome outcome = outcome(lease, end);
        extendedMs.remove(lease.job());
        if (comesBack(outcome)) {
            returned.put(end.lease(), lease);
            failedAt.put(lease.job(), lease);
            boolean isPostponed = end.delayMs() > 0 && end.deliveries() < lease.attempt();
            if (isPostponed || !end.error().isEmpty() || outcome.status().hasLease()) {
                failures.put(lease.job(), outcome);
            }
        } else {
            if (isLate) {
                addInquirers(lease);
            }
            // Without its result, the end of a tracked job must not reach an owner.
            if (lease.isTracked()) {
                ends.addRecent(outcome);
            } else {
                completed.add(lease.job());
            }
            failures.remove(lease.job());
            for (NodeId owner : lease.owners()) {
                if (!owner.equals(peers.self())) {
                    ends.add(owner, outcome);
                }
            }
        }
        report(lease, outcome);
    }

    private JobOutcome outcome(Lease lease, Jobs.LeaseEnd end) {
        if (!lease.isTracked() || (end.result() != Result.DONE && end.result() != Result.GIVEN_UP)) {
            return new JobOutcome(lease.job(), end.result(), status(lease, end));
        }
        return new JobOutcome(
                lease.job(),
                end.result(),
                JobStatus.due(end.result() == Result.DONE ? lease.attempt() : end.deliveries(), 0, end.error(), 0),
                Optional.of(end.data().orElse(JobData.getDefaultInstance())));
    }

    private JobStatus status(Lease lease, Jobs.LeaseEnd end) {
        boolean isRunning = end.handler() == Jobs.Handler.RUNNING;
        // A drain disconnects MQTT clients, whose handlers go on.
        boolean mayBeRunning = end.handler() == Jobs.Handler.DISCONNECTED
                && !lease.worker().terms().getClaims()
                && peers.isDraining(peers.self());
        if (isRunning || (mayBeRunning && lease.isOrdered())) {
            long leftMs = end.delayMs() > 0 ? Math.min(Integer.MAX_VALUE, end.delayMs()) : holdMs(lease);
            return JobStatus.leased(
                    end.deliveries(),
                    new JobStatus.Lease(0, (int) leftMs),
                    "",
                    peers.clock().nowNs());
        }
        return switch (end.result()) {
            case FAILED ->
                JobStatus.failed(end.deliveries(), 0, end.error(), peers.clock().nowNs());
            case RETURNED ->
                JobStatus.due(
                        end.deliveries(),
                        end.delayMs(),
                        end.error(),
                        peers.clock().nowNs());
            case RUNNING, DONE, GIVEN_UP -> JobStatus.NEW;
        };
    }

    private static boolean comesBack(JobOutcome outcome) {
        return outcome.result() == Result.RETURNED || outcome.result() == Result.FAILED;
    }

    private void report(Lease lease, JobOutcome outcome) {
        boolean staysHere = false;
        for (NodeId owner : lease.owners()) {
            staysHere |= report(owner, outcome);
        }
        if (comesBack(outcome) && !staysHere) {
            if (peers.isMember(lease.owners().get(0))) {
                effects.forwarded(lease.owners().get(0), 1);
            } else {
                effects.superseded();
            }
        }
    }

    private boolean report(NodeId owner, JobOutcome outcome) {
        if (owner.equals(peers.self())) {
            return attempts.onOutcome(owner, outcome);
        }
        reports.computeIfAbsent(owner, node -> new ArrayDeque<>()).add(outcome);
        return false;
    }

    private static void addOwner(Lease lease, NodeId owner) {
        if (!lease.owners().contains(owner)) {
            lease.owners().add(owner);
        }
    }

    /** Does for a returned lease what {@link #holding} does for the open ones. */
    private void addInquirers(Lease lease) {
        inquiredAfter.forEach((node, lastLease) -> {
            if (lastLease >= lease.id() && isRunning(node)) {
                addOwner(lease, node);
            }
        });
    }

    /** Sends the collected reports. */
    public void flush() {
        reports.forEach((owner, outcomes) -> {
            while (!outcomes.isEmpty()) {
                Outcomes.Builder report = JobCodec.encodeOutcomes(
                        Job.takeForNote(outcomes), peers.clock().nowNs());
                peers.send(owner, Note.newBuilder().setReport(report));
            }
            ends.onSent(owner);
        });
        reports.clear();
    }

    /** An owner has stored and replicated the ends that preceded a request. */
    public void onFlushed(NodeId owner, LeaseNote answer) {
        ends.onFlushed(owner, answer.getSerial(), answer.getRepeatableList());
    }

    /** A member is gone, or notes to or from it may have been lost. */
    public void onReset(NodeId member) {
        ends.onReset(member);
    }

    /** The memory of the last deliveries, and of the ends that no owner has confirmed. */
    public long bytes() {
        return ends.bytes(completed.size())
                + (long) COMPLETED_BYTES * completed.size()
                + (long) RETURNED_BYTES * Math.max(returned.size(), failedAt.size());
    }

    private static Predicate<JobId> isAskedBy(Inquire inquiry) {
        return job ->
                inquiry.getSourcesList().isEmpty() || inquiry.getSourcesList().contains(job.source());
    }

    /** Reports the ends of tracked jobs ahead of the answer to an inquiry, which could not hold all results. Returns whether there were any. */
    public boolean reportTracked(NodeId inquirer, Inquire inquiry) {
        Predicate<JobId> isAsked = isAskedBy(inquiry);
        List<JobOutcome> asked =
                ends.tracked().filter(end -> isAsked.test(end.job())).toList();
        asked.forEach(end -> report(inquirer, end));
        return !asked.isEmpty();
    }

    /** Answers an inquiry. The node may own any of the jobs, so it gets their reports too. It also learns of some {@code done} jobs of this owner. */
    public Outcomes holding(NodeId inquirer, Inquire inquiry, Stream<JobId> done) {
        flush();
        inquiredAfter.keySet().removeIf(node -> !isRunning(node));
        inquiredAfter.put(inquirer, lastId);
        List<JobOutcome> outcomes = new ArrayList<>();
        Predicate<JobId> isAsked = isAskedBy(inquiry);
        Stream<JobId> recent = completed.stream().filter(job -> job.number() >= inquiry.getFirstNumber());
        Stream.concat(done, Stream.concat(ends.untracked(), recent))
                .distinct()
                .filter(isAsked)
                .forEach(job -> outcomes.add(new JobOutcome(job, Result.DONE)));
        failures.values().stream()
                .filter(failure -> isAsked.test(failure.job()))
                .forEach(outcomes::add);
        for (Lease lease : byJob.values()) {
            if (isAsked.test(lease.job())) {
                addOwner(lease, inquirer);
                outcomes.add(running(lease));
            }
        }
        return JobCodec.encodeOutcomes(outcomes, peers.clock().nowNs())
                .setId(inquiry.getId())
                .build();
    }
}
