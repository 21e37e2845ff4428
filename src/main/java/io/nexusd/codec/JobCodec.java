package io.nexusd.codec;

import io.nexusd.model.Bytes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.LeaseState;
import io.nexusd.proto.notes.Wire;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Jobs and their outcomes in notes, with times as in {@link PackedCodec}. */
public final class JobCodec {
    private static final Bytes DEDUP_ID = Bytes.utf8(JobHeaders.DEDUP_ID);

    private JobCodec() {}

    /** As {@link #encode}, for a node that may become their owner. */
    public static Wire.Jobs encodeForOwner(List<JobCopy> jobs, long nowNs) {
        return withPrincipals(jobs, job -> !job.message().header(DEDUP_ID).isEmpty(), nowNs);
    }

    /** As {@link #encode}, for the node of their workers, which may make dead letters of them. */
    public static Wire.Jobs encodeForWorkers(List<JobCopy> jobs, long nowNs) {
        return withPrincipals(jobs, job -> true, nowNs);
    }

    private static Wire.Jobs withPrincipals(List<JobCopy> jobs, Predicate<JobCopy> needsPrincipal, long nowNs) {
        Map<Integer, String> principals = new HashMap<>();
        for (int i = 0; i < jobs.size(); i++) {
            JobCopy job = jobs.get(i);
            if (!job.principal().isEmpty() && needsPrincipal.test(job)) {
                principals.put(i, job.principal());
            }
        }
        Wire.Jobs encoded = encode(jobs, nowNs);
        return principals.isEmpty()
                ? encoded
                : encoded.toBuilder().putAllPrincipals(principals).build();
    }

    public static Wire.Jobs encode(List<JobCopy> jobs, long nowNs) {
        List<Packed> messages = new ArrayList<>(jobs.size());
        jobs.forEach(job -> messages.add(job.message()));
        Wire.Jobs.Builder out = Wire.Jobs.newBuilder().addAllMessages(PackedCodec.encode(messages, nowNs));
        String group = "";
        for (JobCopy job : jobs) {
            JobStatus status = job.status();
            if (status.phase() != JobStatus.Phase.READY
                    || status.hasLease()
                    || !status.error().isEmpty()) {
                Wire.JobStatus.Builder stated = Wire.JobStatus.newBuilder()
                        .setDelayMs(status.delayMs(nowNs))
                        .setError(status.error());
                if (status.isFailed()) {
                    stated.setFailedMs(status.failedMs(nowNs));
                }
                if (status.hasLease()) {
                    stated.setLease(encodeLease(status.lease()));
                }
                out.putStatuses(out.getGroupsCount(), stated.build());
            }
            out.addGroups(job.group().equals(group) ? "" : job.group()).addDeliveries(job.deliveries());
            group = job.group();
        }
        return out.build();
    }

    public static Wire.Outcomes.Builder encodeOutcomes(List<JobOutcome> outcomes, long nowNs) {
        Wire.Outcomes.Builder out = Wire.Outcomes.newBuilder();
        JobId last = new JobId("", "", 0);
        for (JobOutcome outcome : outcomes) {
            JobId job = outcome.job();
            JobStatus status = outcome.status();
            Wire.Outcome.Builder stated = Wire.Outcome.newBuilder()
                    .setGroup(job.group().equals(last.group()) ? "" : job.group())
                    .setSource(job.source().equals(last.source()) ? "" : job.source())
                    .setNumber(job.number())
                    .setResult(encodeResult(outcome.result()))
                    .setEnded(outcome.result() == Result.GIVEN_UP)
                    .setDeliveries(status.deliveries())
                    .setDelayMs(status.delayMs(nowNs))
                    .setError(status.error());
            if (status.isFailed()) {
                stated.setFailedMs(status.failedMs(nowNs));
            }
            if (status.hasLease()) {
                stated.setLease(encodeLease(status.lease()));
            }
            outcome.data().ifPresent(stated::setData);
            out.addOutcomes(stated);
            last = job;
        }
        return out;
    }

    /** Interns the groups, because jobs that arrive one by one would each keep a copy. */
    public static List<JobCopy> decode(Wire.Jobs in, long nowNs) {
        List<Packed> messages = PackedCodec.decode(in.getMessagesList(), nowNs);
        if (in.getGroupsCount() != messages.size() || in.getDeliveriesCount() != messages.size()) {
            throw new NoteRules.Invalid("the lists of jobs differ in length");
        }
        List<JobCopy> jobs = new ArrayList<>(messages.size());
        for (int i = 0; i < messages.size(); i++) {
            Wire.JobStatus stated = in.getStatusesOrDefault(i, Wire.JobStatus.getDefaultInstance());
            String error = JobStatus.cut(stated.getError());
            jobs.add(new JobCopy(
                    i > 0 && in.getGroups(i).isEmpty()
                            ? jobs.get(i - 1).group()
                            : NoteRules.group(in.getGroups(i)).intern(),
                    messages.get(i),
                    stated.hasFailedMs()
                            ? JobStatus.failed(in.getDeliveries(i), stated.getFailedMs(), error, nowNs)
                            : JobStatus.due(in.getDeliveries(i), stated.getDelayMs(), error, nowNs)
                                    .with(decodeLease(stated.getLease())),
                    in.containsPrincipals(i) ? in.getPrincipalsOrThrow(i).intern() : ""));
        }
        return jobs;
    }

    public static List<JobOutcome> decodeOutcomes(List<Wire.Outcome> outcomes, long nowNs) {
        List<JobOutcome> out = new ArrayList<>(outcomes.size());
        JobId job = new JobId("", "", 0);
        for (Wire.Outcome in : outcomes) {
            job = new JobId(
                    in.getGroup().isEmpty() ? job.group() : in.getGroup(),
                    in.getSource().isEmpty() ? job.source() : in.getSource(),
                    in.getNumber());
            Result result = decodeResult(in);
            String error = JobStatus.cut(in.getError());
            out.add(new JobOutcome(
                    job,
                    result,
                    result == Result.FAILED || in.hasFailedMs()
                            ? JobStatus.failed(in.getDeliveries(), in.getFailedMs(), error, nowNs)
                            : JobStatus.due(in.getDeliveries(), in.getDelayMs(), error, nowNs)
                                    .with(decodeLease(in.getLease())),
                    in.hasData() ? Optional.of(in.getData()) : Optional.empty()));
        }
        return out;
    }

    private static Wire.Result encodeResult(Result result) {
        return switch (result) {
            case RUNNING -> Wire.Result.RUNNING;
            case DONE -> Wire.Result.DONE;
            case GIVEN_UP, FAILED -> Wire.Result.GIVEN_UP;
            case RETURNED -> Wire.Result.RETURNED;
        };
    }

    private static Result decodeResult(Wire.Outcome outcome) {
        return switch (outcome.getResult()) {
            case RUNNING -> Result.RUNNING;
            case DONE -> Result.DONE;
            case GIVEN_UP -> outcome.getEnded() ? Result.GIVEN_UP : Result.FAILED;
            case RETURNED -> Result.RETURNED;
            case UNRECOGNIZED -> throw new NoteRules.Invalid("a result is unknown");
        };
    }

    private static LeaseState encodeLease(JobStatus.Lease lease) {
        return LeaseState.newBuilder()
                .setHolder(lease.holder())
                .setDurationMs(lease.durationMs())
                .build();
    }

    public static JobStatus.Lease decodeLease(LeaseState lease) {
        return lease.getDurationMs() <= 0
                ? JobStatus.Lease.NONE
                : new JobStatus.Lease(lease.getHolder(), lease.getDurationMs());
    }

    public static List<JobId> decodeIds(List<Wire.Outcome> jobs) {
        return decodeOutcomes(jobs, 0).stream().map(JobOutcome::job).toList();
    }
}
