package io.nexusd.core.jobs.tracking;

import io.nexusd.codec.TrackedStates;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobAnswer;
import io.nexusd.proto.jobs.JobAnswer.Kind;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.StoredOutcome;
import io.nexusd.proto.jobs.TrackedState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Answers the questions about the tracked jobs and outcomes that this node has, and carries out cancellations. An answer never says more than
 * the kill of one node leaves true. Does no I/O. Not thread-safe.
 */
final class Answers {
    /** Each may bring a result into the memory. */
    private static final int MAX_READS = 64;

    /** A job that changes during so many reads is left to the next question. */
    private static final int MAX_READS_OF_ONE = 4;

    private static final int MAX_WAITING = 20_000;
    private static final int QUESTION_BYTES = 400;

    /** What one outcome may cause at once. Further watchers are told to ask again, which their nodes do at their own pace. */
    private static final int MAX_PUSHED_BYTES = 512 * 1024;

    /** A question on its way to an answer. */
    private static final class Asked {
        private final NodeId from;
        private final JobQuestion question;
        private final Map<Place, Item> read = new HashMap<>(0);
        private int reads;

        /** Whether the disk and the replica have its cancellation. */
        private boolean isConfirmed;

        Asked(NodeId from, JobQuestion question) {
            this.from = from;
            this.question = question;
        }
    }

    private final JobParts parts;
    private final NotePeers peers;
    private final JobStore store;
    private final Replication replication;
    private final OpenStates states;
    private final Outbox outbox;
    private final LostServers lostServers;
    private final Watchers watchers;
    private final Deque<Asked> queue = new ArrayDeque<>();

    /** By id, the questions that wait for an outcome to settle. */
    private final Map<String, List<Asked>> parked = new HashMap<>();

    /** By id, the watched jobs that have changed in this turn. */
    private final Map<String, Job> changed = new LinkedHashMap<>();

    private int parkedCount;
    private int confirming;
    private int reading;

    Answers(JobParts parts, OpenStates states, Outbox outbox, LostServers lostServers) {
        this.parts = parts;
        peers = parts.peers();
        store = parts.store();
        replication = parts.replication();
        this.states = states;
        this.outbox = outbox;
        this.lostServers = lostServers;
        watchers = new Watchers(peers.clock());
        store.segments().onJobsLeft(watchers::onChanged);
    }

    void onQuestion(NodeId from, JobQuestion question) {
        if (waiting() < MAX_WAITING) {
            queue.add(new Asked(from, question));
        } else {
            send(from, question, Kind.IN_DOUBT);
        }
    }

    private int waiting() {
        return queue.size() + parkedCount + confirming + reading;
    }

    /** A job in memory has a new state or progress. */
    void onChanged(Job job) {
        if (!watchers.isEmpty() && watchers.has(job.message().messageId())) {
            changed.put(job.message().messageId(), job);
        }
    }

    void onSettled(StoredOutcome outcome) {
        TrackedState state = outcome.getState();
        List<Asked> due = new ArrayList<>(parked.getOrDefault(state.getId(), List.of()));
        parked.remove(state.getId());
        parkedCount -= due.size();
        watchers.take(state.getId()).forEach(watcher -> due.add(new Asked(watcher.node(), watcher.question())));
        long bytes = 0;
        for (Asked asked : due) {
            bytes += state.getResult().getPayload().size();
            if (!mayKnow(asked, outcome.getPublisher())) {
                send(asked.from, asked.question, Kind.FORBIDDEN);
            } else if (bytes > MAX_PUSHED_BYTES) {
                send(asked.from, asked.question, Kind.IN_DOUBT);
            } else {
                send(asked.from, asked.question, Kind.ENDED, state);
            }
        }
    }

    boolean isDue() {
        return !changed.isEmpty() || (!queue.isEmpty() && reading < MAX_READS);
    }

    void advance() {
        changed.forEach(this::push);
        changed.clear();
        while (!queue.isEmpty() && reading < MAX_READS) {
            evaluate(queue.remove());
        }
    }

    private void push(String id, Job job) {
        if (job.isOpen() && !job.isLeaving()) {
            TrackedState state = states.of(job);
            for (Watchers.Watcher watcher : watchers.take(id)) {
                sendOpen(watcher.node(), watcher.question(), job.place(), state, watcher.untilNs());
            }
        } else if (!store.outcomes().isSettling(id)) {
            watchers.take(id).forEach(watcher -> onQuestion(watcher.node(), watcher.question()));
        }
    }

    private void evaluate(Asked asked) {
        String id = asked.question.getId();
        if (store.outcomes().isSettling(id)) {
            parked.computeIfAbsent(id, first -> new ArrayList<>(1)).add(asked);
            parkedCount++;
            return;
        }
        Findings found = new Findings(parts, id, asked.read);
        if (!found.unread.isEmpty()) {
            read(asked, found.unread.getFirst());
        } else if ((found.outcome != null && !mayKnow(asked, found.outcome.getPublisher()))
                || !found.open.stream()
                        .allMatch(one ->
                                mayKnow(asked, Tracked.publisherOf(one.job().message())))) {
            send(asked.from, asked.question, Kind.FORBIDDEN);
        } else if (asked.question.getCancels() && !asked.isConfirmed && !found.open.isEmpty()) {
            cancel(asked, found.open);
        } else if (found.outcome != null
                && (TrackedStates.isFinal(found.outcome.getState()) || (found.open.isEmpty() && !found.hasCopy))) {
            send(asked.from, asked.question, Kind.ENDED, found.outcome.getState());
        } else if (!found.open.isEmpty()) {
            answerOpen(asked, found.open.getFirst());
        } else {
            send(asked.from, asked.question, found.hasCopy || mayLackJobs() ? Kind.IN_DOUBT : Kind.ABSENT);
        }
    }

    private static boolean mayKnow(Asked asked, String publisher) {
        return asked.question.getOperator() || asked.question.getPublisher().equals(publisher);
    }

    /** Whether a job may be in rows that this node has yet to read, or on a server that nobody can ask. */
    private boolean mayLackJobs() {
        return replication.reader().isScanning()
                || !replication.servers().isCurrent()
                || !replication.whereabouts().away().isEmpty()
                || !lostServers.isEmpty();
    }

    private void read(Asked asked, Place place) {
        if (++asked.reads > MAX_READS_OF_ONE + asked.read.size()) {
            send(asked.from, asked.question, Kind.IN_DOUBT);
            return;
        }
        BitSet slot = new BitSet();
        slot.set(place.slot());
        reading++;
        replication.reader().read(place.segment(), slot, items -> {
            reading--;
            items.ifPresentOrElse(
                    found -> {
                        found.forEach(item -> asked.read.put(place, item));
                        queue.addFirst(asked);
                    },
                    () -> send(asked.from, asked.question, Kind.IN_DOUBT));
        });
    }

    private void answerOpen(Asked asked, Findings.Open open) {
        Place place = open.place();
        if (open.loaded() == null && isAtRest(open) && (isExpired(open) || isCancelled(place))) {
            // Nothing else looks at a job on the disk before its turn has come.
            store.dropUnloaded(open.job(), place, isCancelled(place) ? Removal.CANCELLED : Removal.EXPIRED);
            queue.addFirst(asked);
            return;
        }
        TrackedState state =
                open.loaded() == null ? states.of(open.job(), isCancelled(place)) : states.of(open.loaded());
        sendOpen(asked.from, asked.question, place, state, watchers.nextExpiryNs());
    }

    private static boolean isCancelled(Place place) {
        return place.segment().isCancelled(place.slot());
    }

    private boolean isExpired(Findings.Open open) {
        long expiresNs = open.job().message().expiresNs();
        return expiresNs != Envelope.NEVER && expiresNs - peers.clock().nowNs() <= 0;
    }

    /** Whether no worker can have a job that is only on the disk. */
    private boolean isAtRest(Findings.Open open) {
        return !store.segments().isDoubtful(open.place().segment(), open.place().slot())
                && !open.job().status().hasLease();
    }

    private void cancel(Asked asked, List<Findings.Open> jobs) {
        // The end of a successor must not overtake that of its predecessor, and a publish may still fail.
        if (jobs.stream().anyMatch(one -> one.loaded() != null && one.loaded().state() == Job.State.UNCONFIRMED)) {
            send(asked.from, asked.question, Kind.IN_DOUBT);
            return;
        }
        for (Findings.Open open : jobs) {
            if (open.loaded() != null) {
                store.cancel(open.loaded());
            } else if (isAtRest(open)) {
                store.dropUnloaded(open.job(), open.place(), Removal.CANCELLED);
            } else {
                replication.cancel(
                        open.place().segment(), open.place().slot(), open.job().status());
            }
        }
        if (store.outcomes().isSettling(asked.question.getId())) {
            queue.addFirst(asked);
            return;
        }
        confirming++;
        store.durability().await(Durability.Scope.CHANGES, outcome -> {
            confirming--;
            asked.isConfirmed = outcome.isCommitted();
            if (asked.isConfirmed) {
                queue.add(asked);
            } else {
                send(asked.from, asked.question, Kind.IN_DOUBT);
            }
        });
    }

    private void sendOpen(NodeId to, JobQuestion question, Place place, TrackedState state, long untilNs) {
        send(to, question, Kind.OPEN, state);
        if (question.getWatches() && !TrackedStates.endsWatch(state)) {
            long nowNs = peers.clock().nowNs();
            long delayNs = state.getDueMs() > 0
                    ? TimeUnit.MILLISECONDS.toNanos(
                            state.getDueMs() - parts.disk().wallMs() + 1)
                    : Long.MAX_VALUE;
            long dueNs = nowNs + Math.min(delayNs, untilNs - nowNs);
            watchers.add(new Watchers.Watcher(to, question, place, dueNs, untilNs));
        }
    }

    private void send(NodeId to, JobQuestion question, Kind kind) {
        send(to, question, kind, TrackedState.getDefaultInstance());
    }

    private void send(NodeId to, JobQuestion question, Kind kind, TrackedState state) {
        outbox.answer(
                to,
                JobAnswer.newBuilder()
                        .setSerial(question.getSerial())
                        .setRound(question.getRound())
                        .setKind(kind)
                        .setState(state)
                        .build());
    }

    /** Looks again at the watched jobs whose changes no event tells, because they are only on the disk. To be called about once a second. */
    void tick() {
        watchers.takeIf(this::hasChanged).forEach(watcher -> onQuestion(watcher.node(), watcher.question()));
    }

    private boolean hasChanged(Watchers.Watcher watcher) {
        Segment segment = watcher.place().segment();
        return !store.segments().owns(segment)
                || !store.segments().isOpen(segment, watcher.place().slot())
                || watcher.dueNs() - peers.clock().nowNs() <= 0;
    }

    long bytes() {
        return (long) QUESTION_BYTES * (waiting() + watchers.size()) + watchers.indexBytes();
    }
}
