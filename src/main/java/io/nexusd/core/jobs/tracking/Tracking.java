package io.nexusd.core.jobs.tracking;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.dispatch.Attempts;
import io.nexusd.core.jobs.dispatch.Leases;
import io.nexusd.core.jobs.operations.JobChanges;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Outcomes;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.StoredOutcome;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.proto.jobs.TrackedState.Stage;
import io.nexusd.proto.jobs.TrackingNote;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The part of a node in tracked jobs: it asks for its callers, and answers for the jobs and outcomes that it has. Does no I/O. Not thread-safe. */
public final class Tracking {
    private static final int NAMED_GROUPS = 8;

    private final NotePeers peers;
    private final JobStore store;
    private final JobEffects effects;
    private final Leases leases;
    private final JobChanges changes;
    private final Supplier<JobRules> rules;
    private final Outbox outbox;
    private final OpenStates states;
    private final Cancellations cancellations;
    private final LostServers lostServers;
    private final Answers answers;
    private final Lookups lookups;
    private final Watches watches;

    /** The members that would end a tracked job without an outcome. */
    private final Set<NodeId> older = new LinkedHashSet<>();

    public Tracking(
            JobParts parts, Room room, Attempts attempts, Leases leases, JobChanges changes, Supplier<JobRules> rules) {
        peers = parts.peers();
        store = parts.store();
        effects = parts.effects();
        this.leases = leases;
        this.changes = changes;
        this.rules = rules;
        outbox = new Outbox(peers);
        states = new OpenStates(peers.clock(), parts.disk());
        cancellations = new Cancellations(store, outbox);
        lostServers = new LostServers(peers, rules);
        answers = new Answers(parts, states, outbox, lostServers);
        lookups = new Lookups(peers, outbox, older::contains);
        watches = new Watches(lookups, room::hasMemory);
        store.outcomes().setObserver(new Changes());
        attempts.onProgress((job, progress) -> {
            if (states.setProgress(job, progress)) {
                answers.onChanged(job);
            }
        });
    }

    private final class Changes implements Outcomes.Observer {
        @Override
        public void onMoved(Job job) {
            states.onMoved(job);
            cancellations.onMoved(job);
            answers.onChanged(job);
        }

        @Override
        public long onEnding(JobCopy job, Stage stage) {
            if (stage == Stage.CANCELLED) {
                changes.onDeleted(job);
            }
            return states.startedMs(store.get(job.id()));
        }

        @Override
        public void onSettled(StoredOutcome outcome) {
            answers.onSettled(outcome);
        }
    }

    /** Why a tracked publish for some groups is refused; empty if one of them can have the tracked job. */
    public Optional<String> refusal(Envelope message, List<String> groups) {
        if (!older.isEmpty()) {
            return Optional.of("the node " + peers.name(older.iterator().next())
                    + " runs a release without tracked jobs; upgrade all nodes first, or publish the job untracked");
        }
        if (Tracked.candidates(message, groups).size() == 1) {
            return Optional.empty();
        }
        return Optional.of("a tracked job belongs to one group, and the topic '" + message.topic() + "' has "
                + groups.stream()
                        .limit(NAMED_GROUPS)
                        .map(group -> "'" + SharedFilter.of(group).orElseThrow().declaration() + "'")
                        .collect(Collectors.joining(", "))
                + "; name one of them in " + JobHeaders.KEEP_GROUP);
    }

    /** Gets the state of a job, after its cancellation if the question asks for that. */
    public void lookUp(JobQuestion question, Consumer<TrackedState> reply) {
        lookups.begin(question.toBuilder().setWatches(false).build(), reply);
    }

    public Watches watches() {
        return watches;
    }

    public void onNote(NodeId from, TrackingNote note) {
        note.getQuestionsList().forEach(question -> answers.onQuestion(from, question));
        note.getAnswersList().forEach(answer -> lookups.onAnswer(from, answer));
        note.getStopsList().forEach(job -> leases.stop(new JobId(job.getGroup(), job.getSource(), job.getNumber())));
    }

    public void onUp(NodeId member) {
        lostServers.onUp(member);
        if (peers.isOfPreviousRelease(member)) {
            older.add(member);
        }
    }

    /** Notes to or from a member may have been lost. */
    public void onReset(NodeId member) {
        lookups.onReset(member);
    }

    /** A member is about to be removed. */
    public void onDown(NodeId member) {
        older.remove(member);
        lostServers.onDown(member);
        lookups.onReset(member);
    }

    /** Whether {@link #advance} has something to do at once. */
    public boolean isDue() {
        return !outbox.isEmpty() || answers.isDue() || cancellations.isDue() || lookups.isDue() || watches.isDue();
    }

    /** Does what the last inputs allow; returns whether something waits for a timeout. */
    public boolean advance() {
        cancellations.advance();
        boolean waits = lookups.advance();
        answers.advance();
        changes.flush();
        store.advanceOutcomes();
        outbox.flush(note -> onNote(peers.self(), note));
        watches.advance();
        return waits;
    }

    /** To be called about once a second. */
    public void tick() {
        boolean wasOverrun = store.outcomes().isOverrun();
        store.outcomes().tick(rules.get());
        if (wasOverrun != store.outcomes().isOverrun()) {
            store.changed().addAll(store.queues());
            if (!wasOverrun) {
                effects.warn(
                        "tracked jobs wait until outcomes have expired, because results have taken twice their share;"
                                + " keep outcomes for a shorter time, or give this node more room");
            }
        }
        cancellations.tick();
        answers.tick();
        lookups.tick();
    }

    public long bytes() {
        return states.bytes() + answers.bytes() + lookups.bytes() + watches.bytes();
    }
}
