package io.nexusd.codec;

import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.RetryPolicy;
import io.nexusd.model.Settings;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.note.JobNote;
import io.nexusd.model.note.JobNote.Action;
import io.nexusd.model.note.JobNote.Census;
import io.nexusd.model.note.JobNote.Copied;
import io.nexusd.model.note.JobNote.Copy;
import io.nexusd.model.note.JobNote.Counted;
import io.nexusd.model.note.JobNote.Discard;
import io.nexusd.model.note.JobNote.Figures;
import io.nexusd.model.note.JobNote.Grant;
import io.nexusd.model.note.JobNote.GroupState;
import io.nexusd.model.note.JobNote.Groups;
import io.nexusd.model.note.JobNote.Holding;
import io.nexusd.model.note.JobNote.Inquire;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.JobId;
import io.nexusd.model.note.JobNote.Offer;
import io.nexusd.model.note.JobNote.Outcome;
import io.nexusd.model.note.JobNote.Pull;
import io.nexusd.model.note.JobNote.Report;
import io.nexusd.model.note.JobNote.Result;
import io.nexusd.model.note.JobNote.Roster;
import io.nexusd.model.note.JobNote.TakeOver;
import io.nexusd.model.note.JobNote.TookOver;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.notes.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The codec of the notes about jobs. */
final class JobNoteCodec {
    private JobNoteCodec() {}

    static void encode(JobNote note, Wire.Note.Builder out, long nowNs) {
        if (note instanceof Groups groups) {
            out.getGroupsBuilder()
                    .setGreeting(groups.isGreeting())
                    .setSparse(groups.isSparse())
                    .addAllRosters(
                            groups.rosters().stream().map(JobNoteCodec::toWire).toList())
                    .addAllKnown(
                            groups.known().stream().map(JobNoteCodec::toWire).toList());
        } else if (note instanceof JobNote.Confused) {
            out.setConfused(true);
        } else if (note instanceof Offer offer) {
            out.setOffer(offer.group());
        } else if (note instanceof Pull pull) {
            out.getPullBuilder().setGroup(pull.group()).setJobs(pull.jobs());
        } else if (note instanceof Grant grant) {
            out.getGrantBuilder()
                    .setGroup(grant.group())
                    .setJobs(toWire(grant.jobs(), nowNs))
                    .setMore(grant.hasMore());
        } else if (note instanceof Report report) {
            out.getReportBuilder().addAllOutcomes(outcomesToWire(report.outcomes(), nowNs));
        } else if (note instanceof Inquire inquire) {
            out.getInquireBuilder().setId(inquire.id()).addAllSources(inquire.sources());
        } else if (note instanceof Holding holding) {
            out.getHoldingBuilder().setId(holding.id()).addAllOutcomes(outcomesToWire(holding.outcomes(), nowNs));
        } else if (note instanceof Copy copy) {
            out.getCopyBuilder()
                    .setSerial(copy.serial())
                    .setFirst(copy.isFirst())
                    .setComplete(copy.isComplete())
                    .setStoredThrough(copy.storedThrough())
                    .addAllIds(copy.ids())
                    .setJobs(toWire(copy.jobs(), nowNs))
                    .addAllOutcomes(outcomesToWire(copy.outcomes(), nowNs));
        } else if (note instanceof Copied copied) {
            out.getCopiedBuilder().setSerial(copied.serial()).setAccepted(copied.isKept());
        } else if (note instanceof JobNote.Handed handed) {
            out.getHandedBuilder()
                    .setSerial(handed.serial())
                    .setJobs(toWire(handed.jobs(), nowNs))
                    .setMayRun(handed.mayRun())
                    .setToDisk(handed.isForDisk());
        } else if (note instanceof JobNote.Returned returned) {
            out.getReturnedBuilder()
                    .setId(returned.id())
                    .addAllOwners(returned.owners().stream().map(NodeId::value).toList());
        } else if (note instanceof JobNote.Succeeded answer) {
            out.getSucceededBuilder().setId(answer.id()).setThrough(answer.through());
        } else if (note instanceof JobNote.Takeovers known) {
            Wire.Takeovers.Builder takeovers = out.getTakeoversBuilder();
            known.throughByOwner().forEach((owner, through) -> takeovers.putThroughByOwner(owner.value(), through));
        } else if (note instanceof TakeOver take) {
            out.setTakeOver(take.serial());
        } else if (note instanceof TookOver took) {
            out.getTookOverBuilder()
                    .setSerial(took.serial())
                    .setAccepted(took.isTaken())
                    .setOwnedBytes(took.ownedBytes());
        } else if (note instanceof Census census) {
            out.getCensusBuilder()
                    .setId(census.id())
                    .setName(census.name())
                    .setFilter(census.filter())
                    .setAction(Wire.Action.valueOf(census.action().name()));
        } else if (note instanceof Counted counted) {
            out.getCountedBuilder()
                    .setId(counted.id())
                    .addAllGroups(
                            counted.groups().stream().map(JobNoteCodec::toWire).toList());
        } else if (note instanceof JobNote.Control control) {
            out.setJobControl(control.message());
        } else if (note instanceof JobNote.Keys keys) {
            out.getKeysBuilder().setNote(keys.message()).setJobs(toWire(keys.jobs(), nowNs));
        } else if (note instanceof Discard) {
            out.setDiscard(true);
        } else {
            throw new IllegalStateException("no encoding for " + note.getClass());
        }
    }

    /** Returns null for a note of another kind. */
    static JobNote decode(Wire.Note in, long nowNs) {
        return switch (in.getKindCase()) {
            case GROUPS ->
                new Groups(
                        in.getGroups().getRostersList().stream()
                                .map(JobNoteCodec::fromWire)
                                .toList(),
                        in.getGroups().getKnownList().stream()
                                .map(JobNoteCodec::fromWire)
                                .toList(),
                        in.getGroups().getGreeting(),
                        in.getGroups().getSparse());
            case CONFUSED -> new JobNote.Confused();
            case OFFER -> new Offer(in.getOffer());
            case PULL -> new Pull(in.getPull().getGroup(), in.getPull().getJobs());
            case GRANT ->
                new Grant(
                        in.getGrant().getGroup(),
                        fromWire(in.getGrant().getJobs(), nowNs),
                        in.getGrant().getMore());
            case REPORT -> new Report(fromWire(in.getReport().getOutcomesList(), nowNs));
            case INQUIRE ->
                new Inquire(in.getInquire().getId(), Set.copyOf(in.getInquire().getSourcesList()));
            case HOLDING ->
                new Holding(in.getHolding().getId(), fromWire(in.getHolding().getOutcomesList(), nowNs));
            case COPY -> {
                Wire.Copy copy = in.getCopy();
                yield new Copy(
                        copy.getSerial(),
                        copy.getFirst(),
                        copy.getComplete(),
                        fromWire(copy.getJobs(), nowNs),
                        fromWire(copy.getOutcomesList(), nowNs),
                        copy.getStoredThrough(),
                        copy.getIdsList());
            }
            case COPIED -> new Copied(in.getCopied().getSerial(), in.getCopied().getAccepted());
            case JOB_CONTROL -> new JobNote.Control(in.getJobControl());
            case KEYS -> keys(in.getKeys().getNote(), fromWire(in.getKeys().getJobs(), nowNs));
            case DISCARD -> new Discard();
            case HANDED ->
                new JobNote.Handed(
                        in.getHanded().getSerial(),
                        fromWire(in.getHanded().getJobs(), nowNs),
                        in.getHanded().getMayRun(),
                        in.getHanded().getToDisk());
            case RETURNED ->
                new JobNote.Returned(
                        in.getReturned().getId(),
                        in.getReturned().getOwnersList().stream()
                                .map(NodeId::new)
                                .toList());
            case SUCCEEDED ->
                new JobNote.Succeeded(
                        in.getSucceeded().getId(), in.getSucceeded().getThrough());
            case TAKEOVERS ->
                new JobNote.Takeovers(in.getTakeovers().getThroughByOwnerMap().entrySet().stream()
                        .collect(Collectors.toUnmodifiableMap(
                                entry -> new NodeId(entry.getKey()), Map.Entry::getValue)));
            case TAKE_OVER -> new TakeOver(in.getTakeOver());
            case TOOK_OVER ->
                new TookOver(
                        in.getTookOver().getSerial(),
                        in.getTookOver().getAccepted(),
                        in.getTookOver().getOwnedBytes());
            case CENSUS -> {
                Wire.Census census = in.getCensus();
                yield new Census(
                        census.getId(),
                        census.getName(),
                        census.getFilter(),
                        Action.valueOf(census.getAction().name()));
            }
            case COUNTED ->
                new Counted(
                        in.getCounted().getId(),
                        in.getCounted().getGroupsList().stream()
                                .map(JobNoteCodec::fromWire)
                                .toList());
            default -> null;
        };
    }

    private static JobNote keys(KeyNote note, List<JobCopy> jobs) {
        if (note.getHolder().getEpoch() != 0 || !note.getHolder().getNode().isEmpty()) {
            NoteCodec.origin(note.getHolder().getNode());
        }
        note.getHolder().getDirectoriesMap().keySet().forEach(NoteCodec::origin);
        note.getState().getSourcesList().forEach(NoteCodec::origin);
        if (note.hasSubmissions() && note.getSubmissions().getJobsCount() != jobs.size()) {
            throw new IllegalArgumentException("submissions and jobs differ in number");
        }
        return new JobNote.Keys(note, jobs);
    }

    private static Wire.Jobs toWire(List<JobCopy> jobs, long nowNs) {
        Wire.Jobs.Builder out = Wire.Jobs.newBuilder()
                .addAllMessages(
                        NoteCodec.toWire(jobs.stream().map(JobCopy::message).toList(), nowNs));
        String group = "";
        for (JobCopy job : jobs) {
            JobStatus status = job.status();
            if (status.phase() != JobStatus.Phase.READY || !status.error().isEmpty()) {
                Wire.JobStatus.Builder stated = Wire.JobStatus.newBuilder()
                        .setDelayMs(status.delayMs(nowNs))
                        .setError(status.error());
                if (status.isFailed()) {
                    stated.setFailedMs(status.failedMs(nowNs));
                }
                out.putStatuses(out.getGroupsCount(), stated.build());
            }
            out.addGroups(job.group().equals(group) ? "" : job.group()).addDeliveries(job.deliveries());
            group = job.group();
        }
        return out.build();
    }

    private static List<Wire.Outcome> outcomesToWire(List<Outcome> outcomes, long nowNs) {
        List<Wire.Outcome> out = new ArrayList<>(outcomes.size());
        JobId last = new JobId("", "", 0);
        for (Outcome outcome : outcomes) {
            JobId job = outcome.job();
            JobStatus status = outcome.status();
            Wire.Outcome.Builder stated = Wire.Outcome.newBuilder()
                    .setGroup(job.group().equals(last.group()) ? "" : job.group())
                    .setSource(job.source().equals(last.source()) ? "" : job.source())
                    .setNumber(job.number())
                    .setResult(
                            outcome.result() == Result.FAILED
                                    ? Wire.Result.GIVEN_UP
                                    : Wire.Result.valueOf(outcome.result().name()))
                    .setEnded(outcome.result() == Result.GIVEN_UP)
                    .setDeliveries(status.deliveries())
                    .setDelayMs(status.delayMs(nowNs))
                    .setError(status.error());
            if (status.isFailed()) {
                stated.setFailedMs(status.failedMs(nowNs));
            }
            out.add(stated.build());
            last = job;
        }
        return out;
    }

    private static Wire.Roster toWire(Roster roster) {
        return Wire.Roster.newBuilder()
                .setNode(roster.node().value())
                .setRevision(roster.revision())
                .setWhole(roster.isWhole())
                .addAllGroups(roster.groups().stream().map(JobNoteCodec::toWire).toList())
                .build();
    }

    private static Roster fromWire(Wire.Roster in) {
        return new Roster(
                new NodeId(in.getNode()),
                in.getRevision(),
                in.getWhole(),
                in.getGroupsList().stream().map(JobNoteCodec::fromWire).toList());
    }

    private static Wire.GroupState toWire(GroupState state) {
        return Wire.GroupState.newBuilder()
                .setGroup(state.group())
                .setWorkers(state.workers())
                .setPlainMembers(state.plainMembers())
                .setMembersHash(state.membersHash())
                .setDeclared(state.isDeclared())
                .setWhenFull(state.whenFull().map(Settings.BacklogPolicy::text).orElse(""))
                .setSince(state.since())
                .setIdleMs(state.idleMs())
                .setRetries(state.retries().map(RetryPolicy::text).orElse(""))
                .build();
    }

    static Wire.Figures toWire(Figures of) {
        return Wire.Figures.newBuilder()
                .setGroup(of.group())
                .setWaiting(of.backlog())
                .setRunning(of.running())
                .setBytes(of.bytes())
                .setOldestAgeMs(of.oldestAgeMs())
                .setRedelivered(of.redelivered())
                .setDeadLetters(of.deadLetters())
                .setWorkers(of.workers())
                .setSingleCopy(of.singleCopy())
                .setDeclared(of.isDeclared())
                .setDelayed(of.delayed())
                .setFailed(of.failed())
                .setDone(of.done())
                .setPlainMembers(of.plainMembers())
                .addAllOverlaps(of.overlaps())
                .setPausedMs(of.pausedMs())
                .build();
    }

    private static List<JobCopy> fromWire(Wire.Jobs in, long nowNs) {
        List<Packed> messages = NoteCodec.fromWire(in.getMessagesList(), nowNs);
        if (in.getGroupsCount() != messages.size() || in.getDeliveriesCount() != messages.size()) {
            throw new IllegalArgumentException("the lists of jobs differ in length");
        }
        List<JobCopy> jobs = new ArrayList<>(messages.size());
        for (int i = 0; i < messages.size(); i++) {
            Wire.JobStatus stated = in.getStatusesOrDefault(i, Wire.JobStatus.getDefaultInstance());
            String error = JobStatus.cut(stated.getError());
            jobs.add(new JobCopy(
                    i > 0 && in.getGroups(i).isEmpty() ? jobs.get(i - 1).group() : group(in.getGroups(i)),
                    messages.get(i),
                    stated.hasFailedMs()
                            ? JobStatus.failed(in.getDeliveries(i), stated.getFailedMs(), error, nowNs)
                            : JobStatus.due(in.getDeliveries(i), stated.getDelayMs(), error, nowNs)));
        }
        return jobs;
    }

    private static List<Outcome> fromWire(List<Wire.Outcome> outcomes, long nowNs) {
        List<Outcome> out = new ArrayList<>(outcomes.size());
        JobId job = new JobId("", "", 0);
        for (Wire.Outcome in : outcomes) {
            job = new JobId(
                    in.getGroup().isEmpty() ? job.group() : in.getGroup(),
                    in.getSource().isEmpty() ? job.source() : in.getSource(),
                    in.getNumber());
            boolean isKept = in.getResult() == Wire.Result.GIVEN_UP && !in.getEnded();
            String error = JobStatus.cut(in.getError());
            out.add(new Outcome(
                    job,
                    isKept ? Result.FAILED : Result.valueOf(in.getResult().name()),
                    isKept || in.hasFailedMs()
                            ? JobStatus.failed(in.getDeliveries(), in.getFailedMs(), error, nowNs)
                            : JobStatus.due(in.getDeliveries(), in.getDelayMs(), error, nowNs)));
        }
        return out;
    }

    private static GroupState fromWire(Wire.GroupState in) {
        Optional<Settings.BacklogPolicy> whenFull = Settings.BacklogPolicy.named(in.getWhenFull());
        return new GroupState(
                group(in.getGroup()),
                in.getWorkers(),
                in.getPlainMembers(),
                in.getMembersHash(),
                in.getDeclared(),
                whenFull,
                in.getSince(),
                in.getIdleMs(),
                RetryPolicy.parse(in.getRetries()));
    }

    static Figures fromWire(Wire.Figures in) {
        return new Figures(
                group(in.getGroup()),
                in.getWaiting(),
                in.getRunning(),
                in.getBytes(),
                in.getOldestAgeMs(),
                in.getRedelivered(),
                in.getDeadLetters(),
                in.getWorkers(),
                in.getSingleCopy(),
                in.getDeclared(),
                in.getDelayed(),
                in.getFailed(),
                in.getDone(),
                in.getPlainMembers(),
                in.getOverlapsList(),
                in.getPausedMs());
    }

    /** Interned, because jobs that arrive one by one would each keep a copy. */
    private static String group(String text) {
        if (SharedFilter.of(text).isEmpty()) {
            throw new IllegalArgumentException("a group is not a shared filter");
        }
        return text.intern();
    }
}
