package io.nexusd.core.jobs.intake;

import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.keys.KeyClaim;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.core.jobs.replication.IdStore;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.replication.Twins;
import io.nexusd.core.jobs.replication.Whereabouts;
import io.nexusd.core.jobs.segment.OpenId;
import io.nexusd.core.jobs.store.Admission;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.Found;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.Settled;
import io.nexusd.proto.jobs.Submission;
import io.nexusd.proto.jobs.SubmittedJobs;
import io.nexusd.proto.jobs.Verdict;
import io.nexusd.proto.jobs.Verdicts;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The owner's side of submissions: it leaves out those that it has had, and passes the others to the {@link Intake}. Does no I/O. Not
 * thread-safe.
 *
 * <p>A submission without an id is recognised by a mark for its node and group, which is kept like an id: the last sequence number that was
 * taken, and the last one that was refused.
 *
 * <p>A note that only asks for {@link Promises} is judged by the same rules, and is answered at once, because nothing of it is stored.
 */
public final class Submitted {
    /** A sender needs longer to take the receiver of a note for dead. */
    private static final long STALE_NS = 2_500_000_000L;

    private static final int DECLINED_BYTES = 112;

    private static final Verdict TAKEN = Verdict.getDefaultInstance();
    private static final Verdict UNATTENDED =
            Verdict.newBuilder().setUnattended(true).build();
    private static final Verdict DISPLACING =
            Verdict.newBuilder().setDisplacing(true).build();
    static final Verdict IN_DOUBT = verdict(
            Verdict.Kind.UNAVAILABLE,
            "the job could not be confirmed, because a node or a disk has failed meanwhile; publish it again, with a deduplication id to be safe");

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobStore store;
    private final IdStore ids;
    private final Whereabouts whereabouts;
    private final Admissions admissions;
    private final Intake intake;
    private final JobPost post;
    private final JobDisk disk;
    private final Replication replication;

    private final Supplier<JobRules> rules;
    private final Digests digests = new Digests();
    /** By the group of their ids, the notes whose jobs may still be withdrawn. */
    private final Map<String, List<Decision>> open = new HashMap<>();

    /** By sender, group and kind, when old jobs were last sent back. */
    private final Map<UUID, Long> declinedNs = new LinkedHashMap<>();

    private final Freezes freezes;
    private final Promises promises;
    private final LastSubmissions last;

    public Submitted(JobParts parts, Admissions admissions, Intake intake, JobPost post, Supplier<JobRules> rules) {
        peers = parts.peers();
        freezes = parts.freezes();
        promises = new Promises(peers);
        last = new LastSubmissions(peers, parts.replication().twins());
        groups = parts.groups();
        store = parts.store();
        store.onInherited(last::onInherited);
        ids = store.ids();
        this.admissions = admissions;
        this.intake = intake;
        whereabouts = parts.replication().whereabouts();
        disk = parts.disk();
        replication = parts.replication();

        this.post = post;
        this.rules = rules;
    }

    static Verdict unavailable(String reason, boolean hasNoEffect) {
        return verdict(Verdict.Kind.UNAVAILABLE, reason).toBuilder()
                .setNoEffect(hasNoEffect)
                .build();
    }

    static Verdict verdict(Verdict.Kind kind, String text) {
        return Verdict.newBuilder().setKind(kind).setText(text).build();
    }

    /** Whether jobs with an id or key under a name wait for their confirmation. */
    public boolean isBusy(String name) {
        return open.containsKey(name);
    }

    /** Decides on the submissions of a node, and answers when the result is safe. */
    public void take(NodeId origin, KeyNote note, List<JobCopy> jobs, KeyHolders holders) {
        if (note.getSubmissions().getReleasedCount() > 0) {
            note.getSubmissions().getReleasedList().forEach(number -> promises.remove(origin, number));
            return;
        }
        if (note.getSubmissions().getKeyless()) {
            decideOrDecline(new Decision(origin, note, IdTable.MARKS, false), jobs);
            return;
        }
        KeyClaim claim = holders.learn(note.getHolder());
        // A sidecar may have inherited the keys from the last server, but a new job would end with it.
        if (claim.isReady() && !jobs.isEmpty() && !peers.placement().needsServer()) {
            decideOrDecline(
                    new Decision(
                            origin,
                            note,
                            claim.group,
                            claim.mayLackJobs(peers.clock().nowNs())),
                    jobs);
        } else {
            holders.find(claim);
            post.send(
                    origin,
                    KeyHolders.note(
                            claim,
                            KeyNote.newBuilder()
                                    .setSerial(note.getSerial())
                                    .setVerdicts(Verdicts.newBuilder().setProblem(holders.problem(claim)))));
        }
    }

    /** A note that has waited through a freeze or a partition may have gone to another owner too. Otherwise it comes again. */
    private void decideOrDecline(Decision decision, List<JobCopy> jobs) {
        if (decision.belongsElsewhere()) {
            decision.refuseAll();
            return;
        }
        // A holder checks its claim after a freeze, and hands its jobs over with the keys in a drain.
        boolean isUnfit = !decision.isKeyed && (peers.isDraining(peers.self()) || freezes.isThawing());
        if (decision.asks) {
            if (!isUnfit || decision.origin.equals(peers.self())) {
                decision.promise(jobs);
            }
            decision.answer();
            return;
        }
        // The jobs of a repeated note get their second copy when this node owns them.
        boolean isEarly = (decision.wasBegun() || decision.repeatsIds())
                && (jobs.stream().anyMatch(job -> whereabouts.isMoving(job.group())) || decision.awaitsRepair(jobs));
        if (isEarly
                || (!decision.origin.equals(peers.self())
                        && !decision.wasBegun()
                        && (isUnfit || mayBeStale(decision, jobs)))) {
            decision.verdicts.setBegun(isEarly);
            decision.answer();
        } else {
            decision.decide(jobs);
        }
    }

    /** Whether all jobs are old, and their sender has not lately shown that it still awaits this node. */
    private boolean mayBeStale(Decision decision, List<JobCopy> jobs) {
        if (jobs.isEmpty()
                || peers.clock().sinceNs(jobs.get(jobs.size() - 1).message().number()) < STALE_NS) {
            return false;
        }
        forgetDeclined();
        UUID lane =
                digests.of(decision.origin.value(), decision.note.getHolder().getGroup(), decision.idGroup);
        return declinedNs.putIfAbsent(lane, peers.clock().nowNs()) == null;
    }

    /** To be called about once a second. */
    public void expire() {
        forgetDeclined();
        promises.expire();
        last.expire();
    }

    /** A member is gone, or notes to or from it may have been lost. */
    public void onReset(NodeId member) {
        last.onReset(member);
    }

    /** The jobs that are done, although their submission may yet be repeated at another server. */
    public Stream<JobId> doneInDoubt() {
        return last.done();
    }

    /** The jobs whose submission may yet be repeated at another server, done or not. */
    public List<SubmittedJobs> repeatable() {
        return last.ranges();
    }

    /** Forgets the senders that were declined long ago. */
    private void forgetDeclined() {
        Iterator<Long> oldest = declinedNs.values().iterator();
        while (oldest.hasNext() && peers.clock().nowNs() - oldest.next() >= NotePeers.PATIENCE_NS) {
            oldest.remove();
        }
    }

    public long bytes() {
        return (long) DECLINED_BYTES * declinedNs.size() + promises.bytes();
    }

    /** The memory for the last jobs of each submitting node. */
    public long lastJobsBytes() {
        return last.bytes();
    }

    /** Answers a node whose owner has ended with open submissions. */
    public void onSearch(NodeId origin, KeyNote note) {
        UUID mark = digests.of(origin.value(), note.getHolder().getGroup());
        IdTable.Entry known = ids.get(IdTable.MARKS, mark);
        // A replica has each job that it has the mark of, and need not own the job to confirm it.
        Found found = known != null && known.high() >= note.getSearch() ? Found.OWNED : Found.NOT_HERE;
        send(origin, note.toBuilder().setFound(found));
    }

    private void send(NodeId to, KeyNote.Builder note) {
        post.send(
                to,
                Note.newBuilder().setKeys(Wire.Keys.newBuilder().setNote(note)).build());
    }

    private void follow(JobId job, NodeId origin, long receipt) {
        intake.follow(
                job,
                origin,
                (node, isDelivered) -> send(
                        origin,
                        KeyNote.newBuilder()
                                .setSettled(Settled.newBuilder()
                                        .setReceipt(receipt)
                                        .setNode(node.value())
                                        .setDelivered(isDelivered))));
    }

    /** Null for a submission without an id. */
    private static UUID idOf(Submission submission) {
        return submission.getIdHigh() == 0 && submission.getIdLow() == 0
                ? null
                : new UUID(submission.getIdHigh(), submission.getIdLow());
    }

    /** The submissions of one note. */
    private final class Decision {
        private final NodeId origin;
        private final KeyNote note;
        private final List<Submission> submissions;
        private final String idGroup;
        private final boolean isKeyed;
        private final boolean asks;
        private final boolean mayLackJobs;
        private final UUID markId;
        private final Intake.Batch batch;
        private final Verdicts.Builder verdicts = Verdicts.newBuilder();
        private final List<IdTable.Entry> entries = new ArrayList<>();
        /** The jobs of this note that were in memory already. */
        private final List<Job> kept = new ArrayList<>(0);

        private final List<JobId> readmitted = new ArrayList<>(0);
        /** By order key, the verdict on its first job that was not taken. The later ones get the same. */
        private final Map<String, Verdict> stopped = new HashMap<>();

        /** By order key, the last sequence number of a repeated note that was taken before. */
        private final Map<String, Long> lastTaken = new HashMap<>(0);
        /** The last sequence number that was taken before this note. The sender must not turn to another server with such a job. */
        private long begunThrough;

        /** Whether an earlier note has failed, on whose ids or mark this one may have relied. */
        private boolean followsFailure;

        Decision(NodeId origin, KeyNote note, String idGroup, boolean mayLackJobs) {
            this.mayLackJobs = mayLackJobs;
            this.origin = origin;
            this.note = note;
            this.idGroup = idGroup;

            submissions = note.getSubmissions().getJobsList();
            isKeyed = !note.getSubmissions().getKeyless();
            asks = note.getSubmissions().getAsks();
            markId = isKeyed
                    ? digests.of(origin.value())
                    : digests.of(origin.value(), note.getHolder().getGroup());
            batch = intake.beginSubmitted(note.getSubmissions().getMinCopies());
        }

        /** Whether this node has taken some of them before. */
        boolean wasBegun() {
            return !submissions.isEmpty() && submissions.get(0).getSequence() <= mark().high();
        }

        /** Whether this node may have taken some of them by their ids, which leave no mark. */
        boolean repeatsIds() {
            for (Submission one : submissions) {
                if (one.getRepeated() && idOf(one) != null && firstWith(idOf(one)) != null) {
                    return true;
                }
            }
            return false;
        }

        /** The message id of the job that has an id: within its window, or while it has neither ended nor failed. Null if the id is free. */
        private String firstWith(UUID id) {
            IdTable.Entry entry = ids.get(idGroup, id);
            if (entry != null) {
                return entry.messageId();
            }
            OpenId job = replication.openJob(id);
            return job == null ? null : job.messageId().toString();
        }

        /**
         * Counts the copies of the repeated jobs that are not in memory, so that no wait would cover them. Returns whether the note needs a second
         * copy that a repair has yet to make.
         */
        boolean awaitsRepair(List<JobCopy> jobs) {
            Map<String, LongSummaryStatistics> numbers = new HashMap<>();
            for (int i = 0; i < jobs.size(); i++) {
                JobCopy job = jobs.get(i);
                if (submissions.get(i).getRepeated()
                        && store.get(job.id()) == null
                        && wasTaken(submissions.get(i), job)) {
                    numbers.computeIfAbsent(job.group(), first -> new LongSummaryStatistics())
                            .accept(job.message().number());
                }
            }
            Kept worst = numbers.entrySet().stream()
                    .map(group -> whereabouts.secondCopyOf(
                            group.getKey(),
                            group.getValue().getMin(),
                            group.getValue().getMax()))
                    .min(Comparator.naturalOrder())
                    .orElse(Kept.ON_DISK);
            batch.include(worst);
            return worst == Kept.NOWHERE && batch.needsStandby() && replication.canCopy();
        }

        /** Whether these are new jobs without keys, which other servers confirm sooner. */
        boolean belongsElsewhere() {
            return !isKeyed
                    && !origin.equals(peers.self())
                    && disk.isSlow()
                    && replication.hasTwoFitServers()
                    && (asks || !wasBegun());
        }

        /** Answers at once, because nothing is stored. */
        void refuseAll() {
            Verdict refusal = verdict(
                    Verdict.Kind.UNAVAILABLE,
                    "the node " + peers.name(peers.self())
                            + " leaves new jobs to other servers, because it has a slow disk; publish again");
            for (Submission submission : submissions) {
                promises.remove(origin, submission.getPromise());
                verdicts.addJobs(refusal);
            }
            answer();
        }

        /** Judges the jobs without taking any. A job whose id is known needs no room. */
        void promise(List<JobCopy> jobs) {
            for (int i = 0; i < jobs.size(); i++) {
                Submission submission = submissions.get(i);
                UUID id = idOf(submission);
                promises.remove(origin, submission.getPromise());
                boolean isKnown = id != null && submission.getDenial().isEmpty() && firstWith(id) != null;
                verdicts.addJobs(isKnown ? TAKEN : add(submission, jobs.get(i)));
            }
        }

        void decide(List<JobCopy> jobs) {
            begunThrough = mark().high();
            for (int i = 0; isKeyed && i < jobs.size() && submissions.get(i).getRepeated(); i++) {
                if (wasTaken(submissions.get(i), jobs.get(i))) {
                    lastTaken.put(
                            OrderKey.statedIn(jobs.get(i).message()),
                            submissions.get(i).getSequence());
                }
            }
            lastTaken.remove("");
            for (int i = 0; i < jobs.size(); i++) {
                Submission submission = submissions.get(i);
                UUID id = idOf(submission);
                Verdict verdict =
                        id == null ? decideByMark(submission, jobs.get(i)) : decideById(id, submission, jobs.get(i));
                verdicts.addJobs(verdict);
                if (verdict.getKind() != Verdict.Kind.LATER) {
                    promises.remove(origin, submission.getPromise());
                }
                if (submission.getReceipt() != 0 && verdict.getKind() == Verdict.Kind.TAKEN) {
                    follow(jobs.get(i).id(), origin, submission.getReceipt());
                }
            }
            if (mark().high() > 0) {
                replication.cover(
                        mark(),
                        Stream.concat(kept.stream(), batch.jobs().stream())
                                .map(Job::place)
                                .toList(),
                        !submissions.isEmpty() && submissions.get(0).getSequence() <= begunThrough);
            }
            last.onTaken(new LastSubmissions.Lane(origin, note.getHolder().getGroup(), isKeyed), batch.jobs());
            open.computeIfAbsent(idGroup, first -> new ArrayList<>(1)).add(this);
            batch.confirm(this::storeIds, this::settle);
        }

        private void storeIds() {
            List<IdTable.Entry> all = new ArrayList<>(entries);
            if (mark().high() > 0) {
                all.add(mark());
            }
            ids.store(idGroup, all);
        }

        private boolean wasTaken(Submission repeated, JobCopy job) {
            if (idOf(repeated) == null) {
                return repeated.getSequence() <= mark().high() && repeated.getSequence() > mark().low();
            }
            return job.message().messageId().equals(firstWith(idOf(repeated)));
        }

        private Verdict decideByMark(Submission submission, JobCopy job) {
            long sequence = submission.getSequence();
            if (submission.getRepeated() && sequence <= mark().high()) {
                return wasTaken(submission, job) ? confirmAgain(submission, job) : keep(job) ? TAKEN : IN_DOUBT;
            }
            Verdict verdict = add(submission, job);
            raiseMark(sequence, verdict.getKind() == Verdict.Kind.TAKEN);
            return verdict;
        }

        /** An id or mark shows that a job has arrived, but not that a damaged disk still has it. In doubt, the job is taken again. */
        private Verdict confirmAgain(Submission repeated, JobCopy job) {
            return keep(job) || !(mayLackJobs || whereabouts.hasLost(job.group())) ? TAKEN : add(repeated, job);
        }

        /** Returns whether this node has a job in memory already. The confirmation then waits for its second copy. */
        private boolean keep(JobCopy job) {
            Job known = store.get(job.id());
            if (known != null) {
                store.confirmAgain(known);
                kept.add(known);
            }
            return known != null;
        }

        private Verdict decideById(UUID id, Submission submission, JobCopy job) {
            String first = firstWith(id);
            // A denied job learns nothing of the ids of others.
            if (first != null && (submission.getDenial().isEmpty() || wasTaken(submission, job))) {
                if (!submission.getRepeated() || !wasTaken(submission, job)) {
                    return duplicate(id, first, job);
                }
                return confirmAgain(submission, job);
            }
            if (!lastTaken.isEmpty()
                    && submission.getSequence() < lastTaken.getOrDefault(OrderKey.statedIn(job.message()), 0L)) {
                // A refusal would have stopped the later job. So the id was known then, and has been freed since.
                return verdict(Verdict.Kind.DUPLICATE, job.message().messageId());
            }
            UUID messageId = UUID.fromString(job.message().messageId());
            Verdict verdict = add(submission, job);
            if (verdict.getKind() == Verdict.Kind.TAKEN) {
                IdTable.Entry entry = new IdTable.Entry(
                        idGroup,
                        id,
                        messageId.getMostSignificantBits(),
                        messageId.getLeastSignificantBits(),
                        peers.clock().nowNs() + rules.get().keys().windowNs());
                entries.add(ids.put(entry));
            }
            return verdict;
        }

        /** The confirmation of a duplicate states the copies of the first job. */
        private Verdict duplicate(UUID id, String firstMessageId, JobCopy job) {
            OpenId first = replication.openJob(id);
            Kept secondCopy = first == null ? Kept.ON_DISK : whereabouts.secondCopyOf(first, true);
            if (secondCopy == Kept.NOWHERE && batch.needsStandby()) {
                Verdict refusal = verdict(Verdict.Kind.UNAVAILABLE, Intake.NO_STANDBY);
                stop(OrderKey.statedIn(job.message()), refusal);
                return refusal;
            }
            batch.include(secondCopy);
            return verdict(Verdict.Kind.DUPLICATE, firstMessageId);
        }

        private void stop(String key, Verdict verdict) {
            if (verdict.getKind() != Verdict.Kind.TAKEN && !key.isEmpty()) {
                stopped.putIfAbsent(key, verdict);
            }
        }

        private IdTable.Entry mark() {
            IdTable.Entry mark = ids.get(idGroup, markId);
            return mark == null
                    ? new IdTable.Entry(idGroup, markId, 0, 0, peers.clock().nowNs())
                    : mark;
        }

        /** What this node submits to itself is never repeated, and leaves no mark. */
        private void raiseMark(long sequence, boolean isTaken) {
            if (!origin.equals(peers.self())) {
                IdTable.Entry mark = mark();
                ids.put(new IdTable.Entry(
                        idGroup,
                        markId,
                        Math.max(mark.high(), isTaken ? sequence : 0),
                        Math.max(mark.low(), isTaken ? 0 : sequence),
                        peers.clock().nowNs() + 2 * Submitter.TIMEOUT_NS));
            }
        }

        private Verdict add(Submission submission, JobCopy job) {
            String key = isKeyed ? OrderKey.statedIn(job.message()) : "";
            Verdict verdict = stopped.containsKey(key)
                    ? stopped.get(key)
                    : !asks && keep(job) ? TAKEN : admit(submission, job, key);
            stop(key, verdict);
            return verdict;
        }

        private Verdict admit(Submission submission, JobCopy stated, String key) {
            if (!submission.getDenial().isEmpty()) {
                return verdict(Verdict.Kind.DENIED, submission.getDenial());
            }
            Group group = groups.obtain(stated.group(), peers.clock().next(), 0);
            Packed message = key.isEmpty()
                    ? stated.message()
                    : OrderKey.numbered(
                            stated.message(),
                            store.keyQueues().nextNumber(peers.clock().next()));
            JobCopy job = new JobCopy(group.key, message, stated.status(), submission.getPrincipal());
            boolean isPromised = promises.covers(origin, submission, stated);
            if (!isPromised
                    && !job.principal().isEmpty()
                    && store.bytesOf(job.principal()) + promises.bytesOf(job.principal()) + Job.bytes(message)
                            > submission.getAllowedBytes()) {
                return verdict(Verdict.Kind.OVER_LIMIT, "");
            }
            Optional<String> refusal = admissions.reserve(
                    group,
                    job,
                    idOf(submission) != null,
                    key,
                    submission.getRequired(),
                    isPromised ? Admissions.Promised.NOTHING : promises.promised(group.key));
            boolean waits = refusal.isPresent()
                    && note.getSubmissions().getMinCopies() > 0
                    && !key.isEmpty()
                    && !disk.isOn()
                    && store.keyQueues().isMoving(group, key, peers.clock().nowNs());
            if (asks && (refusal.isEmpty() || waits)) {
                promises.add(origin, submission, stated, !waits);
                return TAKEN;
            }
            if (refusal.isPresent() && (waits || !isPromised || !admissions.canKeepPromise(job))) {
                return verdict(
                        waits ? Verdict.Kind.LATER : Verdict.Kind.NO_ROOM,
                        "on the node " + peers.name(peers.self()) + ", " + refusal.get());
            }
            boolean isSoleReceiver = isKeyed || !submission.getShared();
            Admission admission = submission.getRepeated()
                    ? batch.addRepeated(job, isKeyed, isSoleReceiver)
                    : batch.add(job, isKeyed, isSoleReceiver);
            if (submission.getRepeated() && admission != Admission.DROPPED) {
                readmitted.add(job.id());
            }
            return switch (admission) {
                case QUEUED -> TAKEN;
                case UNATTENDED -> UNATTENDED;
                case DISPLACING -> DISPLACING;
                case DROPPED -> verdict(Verdict.Kind.DROPPED, "");
            };
        }

        private void settle(Intake.Confirmation outcome) {
            List<Decision> others = open.get(idGroup);
            others.remove(this);
            if (others.isEmpty()) {
                open.remove(idGroup);
            }
            if (outcome.failure().isEmpty()) {
                replication.twins().add(Twins.Fact.READMITTED, readmitted);
            } else if (!outcome.areKept()) {
                ids.remove(idGroup, entries);
                submissions.forEach(submission -> raiseMark(submission.getSequence(), false));
                ids.store(
                        idGroup,
                        Stream.of(mark()).filter(mark -> mark.low() > 0).toList());
                others.forEach(other -> other.followsFailure |= isKeyed || other.markId.equals(markId));
            }
            for (int i = 0; i < submissions.size(); i++) {
                boolean reliesOnEarlier =
                        submissions.get(i).getRepeated() || verdicts.getJobs(i).getKind() == Verdict.Kind.DUPLICATE;
                if (outcome.failure().isPresent()) {
                    verdicts.setJobs(
                            i,
                            outcome.areKept() || (!isKeyed && submissions.get(i).getSequence() <= begunThrough)
                                    ? IN_DOUBT.toBuilder().setStays(true).build()
                                    : unavailable(outcome.failure().get(), !reliesOnEarlier));
                } else if (reliesOnEarlier && followsFailure) {
                    verdicts.setJobs(i, IN_DOUBT);
                }
            }
            verdicts.setCopies(outcome.copies().nodes())
                    .setDisks(outcome.copies().disks());
            batch.pace(this::answer);
        }

        void answer() {
            send(origin, note.toBuilder().setVerdicts(verdicts));
        }
    }
}
