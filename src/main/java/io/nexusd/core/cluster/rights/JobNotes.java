package io.nexusd.core.cluster.rights;

import io.nexusd.codec.JobCodec;
import io.nexusd.model.JobCopy;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobControl;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.KeyState;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.Submission;
import io.nexusd.proto.jobs.Submissions;
import io.nexusd.proto.jobs.TrackingNote;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.security.Quota;
import java.util.List;
import java.util.Optional;

/** The rules for notes about jobs. A sidecar submits jobs and has workers; it owns no job and configures no group. */
final class JobNotes {
    private JobNotes() {}

    /** A roster with a forbidden member is left out whole, so that the same revision still applies once the rules allow it. */
    static Optional<Note> groupsFrom(Sidecar sidecar, Note note) {
        Wire.Groups stated = note.getGroups();
        Wire.Groups.Builder allowed =
                stated.toBuilder().clearKnown().clearRosters().addAllKnown(states(sidecar, stated.getKnownList()));
        for (Wire.Roster roster : stated.getRostersList()) {
            if (sidecar.is(roster.getNode())
                    && roster.getGroupsList().stream()
                            .allMatch(state -> (state.getWorkers() == 0 && state.getPlainMembers() == 0)
                                    || sidecar.rights().admitsReading(state.getGroup()))) {
                Wire.Roster.Builder own =
                        allowed.addRostersBuilder().mergeFrom(roster).clearGroups();
                roster.getGroupsList()
                        .forEach(state -> own.addGroups(
                                sidecar.rights().mayRead(state.getGroup())
                                        ? ofMember(state)
                                        : Wire.GroupState.newBuilder()
                                                .setGroup(state.getGroup())
                                                .build()));
            }
        }
        return Optional.of(Note.newBuilder().setGroups(allowed).build());
    }

    private static List<Wire.GroupState> states(Sidecar sidecar, List<Wire.GroupState> known) {
        return known.stream()
                .filter(state -> sidecar.rights().mayRead(state.getGroup()))
                .map(JobNotes::ofMember)
                .toList();
    }

    /** What a member of the group can cause. An MQTT session whose client is away declares its groups. */
    private static Wire.GroupState ofMember(Wire.GroupState state) {
        return Wire.GroupState.newBuilder()
                .setGroup(state.getGroup())
                .setWorkers(state.getWorkers())
                .setMqttWorkers(state.getMqttWorkers())
                .setAudienceValue(state.getAudienceValue())
                .setPlainMembers(state.getPlainMembers())
                .setOverdueHandlers(state.getOverdueHandlers())
                .setMembersHash(state.getMembersHash())
                .setDeclared(state.getDeclared())
                .setWhenFull(state.getWhenFull())
                .setSince(state.getSince())
                .setIdleMs(state.getIdleMs())
                .build();
    }

    /** A forbidden pull still answers the offer. */
    static Optional<Note> pullFrom(Sidecar sidecar, Note note) {
        Wire.Pull pull = note.getPull();
        return Optional.of(
                pull.getJobs() == 0 || sidecar.rights().admitsReading(pull.getGroup())
                        ? note
                        : Note.newBuilder()
                                .setPull(Wire.Pull.newBuilder().setGroup(pull.getGroup()))
                                .build());
    }

    static Optional<Note> grantTo(Sidecar sidecar, Note note) {
        Wire.Grant grant = note.getGrant();
        if (grant.getJobs().getMessagesCount() > 0) {
            if (!sidecar.rights().admitsReading(grant.getGroup())) {
                return Optional.empty();
            }
            sidecar.grantedGroups().add(grant.getGroup());
        }
        return Optional.of(note);
    }

    /** It polls, reports and claims in the groups that it may read. An owner looks for the jobs in the named groups only. */
    static Optional<Note> leasesFrom(Sidecar sidecar, Note note) {
        LeaseNote stated = note.getLeases().getNote();
        return sidecar.require(stated.hasTake() || stated.hasOrders() || stated.hasFlush(), note)
                .filter(request -> stated.getGroupsList().stream().allMatch(sidecar.rights()::admitsReading));
    }

    static Optional<Note> leasesTo(Sidecar sidecar, Note note) {
        LeaseNote stated = note.getLeases().getNote();
        boolean passes = (stated.hasAvailable() || stated.hasVerdicts() || stated.hasFlushed())
                && stated.getGroupsList().stream().allMatch(sidecar.rights()::admitsReading);
        if (passes) {
            sidecar.grantedGroups().addAll(note.getLeases().getJobs().getGroupsList());
        }
        return Sidecar.passIf(passes, note);
    }

    static Optional<Note> reportFrom(Sidecar sidecar, Note note) {
        return Optional.of(
                Note.newBuilder().setReport(outcomes(sidecar, note.getReport())).build());
    }

    static Optional<Note> holdingFrom(Sidecar sidecar, Note note) {
        return Optional.of(Note.newBuilder()
                .setHolding(outcomes(sidecar, note.getHolding()))
                .build());
    }

    private static Wire.Outcomes.Builder outcomes(Sidecar sidecar, Wire.Outcomes stated) {
        Wire.Outcomes.Builder allowed = stated.toBuilder().clearOutcomes();
        boolean isAllowed = false;
        String source = "";
        for (Wire.Outcome outcome : stated.getOutcomesList()) {
            source = outcome.getSource().isEmpty() ? source : outcome.getSource();
            String group = outcome.getGroup();
            if (!group.isEmpty()) {
                isAllowed = sidecar.grantedGroups().contains(group)
                        || sidecar.rights().admitsReading(group);
            }
            if (isAllowed) {
                allowed.addOutcomes(
                        group.isEmpty()
                                ? outcome
                                : outcome.toBuilder().setSource(source).build());
            }
        }
        return allowed;
    }

    /** It asks only for the jobs of its own principal, and never as an operator. It owns no job, so it has nothing else to say. */
    static Optional<Note> trackingFrom(Sidecar sidecar, Note note) {
        String own = Tracked.digest(sidecar.rights().principal());
        TrackingNote.Builder allowed = TrackingNote.newBuilder();
        for (JobQuestion question : note.getTracking().getQuestionsList()) {
            allowed.addQuestions(question.toBuilder()
                    .setOperator(false)
                    .setPublisher(question.getPublisher().startsWith(own) ? question.getPublisher() : own));
        }
        return Sidecar.passIf(
                allowed.getQuestionsCount() > 0,
                Note.newBuilder().setTracking(allowed).build());
    }

    static Optional<Note> countedFrom(Sidecar sidecar, Note note) {
        Wire.Counted counted = note.getCounted();
        return Optional.of(Note.newBuilder()
                .setCounted(counted.toBuilder()
                        .clearGroups()
                        .addAllGroups(Sidecar.only(
                                counted.getGroupsList(), one -> sidecar.rights().mayRead(one.getGroup()))))
                .build());
    }

    static Optional<Note> succeededFrom(Note note) {
        return Optional.of(Note.newBuilder()
                .setSucceeded(
                        Wire.Succeeded.newBuilder().setId(note.getSucceeded().getId()))
                .build());
    }

    static Optional<Note> controlFrom(Sidecar sidecar, Note note) {
        JobControl control = note.getJobControl();
        return switch (control.getKindCase()) {
            case PROGRESS ->
                Optional.of(Note.newBuilder()
                        .setJobControl(control.toBuilder()
                                .setProgress(JobProgress.newBuilder()
                                        .setOperation(control.getProgress().getOperation())
                                        .setEnded(true)))
                        .build());
            // Every node repeats the pauses that it knows.
            case PAUSES -> Optional.empty();
            case COMMAND, FREED_IDS, LOOKUP, FOUND, KIND_NOT_SET -> sidecar.require(false, note);
        };
    }

    static Optional<Note> controlTo(Sidecar sidecar, Note note) {
        return sidecar.require(
                note.getJobControl().hasCommand() || note.getJobControl().hasPauses(), note);
    }

    static Optional<Note> keysFrom(Sidecar sidecar, Note note) {
        KeyNote stated = note.getKeys().getNote();
        KeyNote.Builder allowed = stated.toBuilder()
                .setHolder(KeyHolder.newBuilder().setGroup(stated.getHolder().getGroup()));
        Wire.Keys.Builder keys = Wire.Keys.newBuilder();
        boolean passes =
                switch (stated.getKindCase()) {
                    case INQUIRY, SEARCH -> true;
                    case STATE -> {
                        allowed.setState(KeyState.getDefaultInstance());
                        yield true;
                    }
                    case SUBMISSIONS -> {
                        List<JobCopy> jobs = JobCodec.decode(note.getKeys().getJobs(), 0);
                        Submissions.Builder submissions = allowed.getSubmissionsBuilder();
                        if (!jobs.stream().allMatch(job -> isOwn(sidecar, job))) {
                            yield sidecar.rights().refuse("keys");
                        }
                        if (judge(sidecar, jobs, submissions)) {
                            keys.setJobs(note.getKeys().getJobs());
                        } else {
                            // The news of the group may be on its way. An answer without verdicts makes the sidecar try
                            // again.
                            submissions.clearJobs();
                        }
                        yield true;
                    }
                    // Every node repeats the holders that it knows.
                    case KIND_NOT_SET -> false;
                    case VERDICTS, FOUND, SETTLED -> sidecar.rights().refuse("keys");
                };
        return Sidecar.passIf(
                passes, Note.newBuilder().setKeys(keys.setNote(allowed)).build());
    }

    /** A submission begins its group, which would then collect the messages of other publishers. */
    private static boolean maySubmitTo(Sidecar sidecar, JobCopy job) {
        return sidecar.groupsOf().apply(job.message().topic()).contains(job.group())
                || sidecar.rights().mayPublish(SharedFilter.filterOf(job.group()))
                || sidecar.rights().mayRead(job.group());
    }

    private static void charge(Sidecar sidecar, Submission.Builder submission) {
        long own = submission.getPrincipal().isEmpty() ? Long.MAX_VALUE : Math.max(0, submission.getAllowedBytes());
        long allowed = Math.min(
                own,
                sidecar.rights().limit(Quota.JOB_BYTES).map(Quota.Limit::value).orElse(Long.MAX_VALUE));
        if (allowed != Long.MAX_VALUE || !submission.getPrincipal().isEmpty()) {
            submission.setPrincipal(sidecar.rights().principal()).setAllowedBytes(allowed);
        }
    }

    private static boolean isOwn(Sidecar sidecar, JobCopy job) {
        return Topic.matches(SharedFilter.filterOf(job.group()), job.message().topic())
                && sidecar.is(job.message().source());
    }

    /**
     * Marks the jobs that the rules deny. The sidecar may not have these rules yet, and its publishers wait for a verdict on each job.
     *
     * @return whether the other jobs may go to their groups
     */
    private static boolean judge(Sidecar sidecar, List<JobCopy> jobs, Submissions.Builder submissions) {
        boolean areGroupsOpen = true;
        for (int i = 0; i < jobs.size(); i++) {
            Submission.Builder submission = submissions.getJobsBuilder(i);
            charge(sidecar, submission);
            Optional<String> denial = sidecar.denialOfPublishing(jobs.get(i).message());
            submission.setDenial(denial.orElse(""));
            areGroupsOpen &= denial.isPresent() || maySubmitTo(sidecar, jobs.get(i));
        }
        return areGroupsOpen;
    }

    static Optional<Note> keysTo(Sidecar sidecar, Note note) {
        return sidecar.require(note.getKeys().getJobs().getMessagesCount() == 0, note);
    }
}
