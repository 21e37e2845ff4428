package io.nexusd.core.jobs.tracking;

import io.nexusd.codec.TrackedStates;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobAnswer;
import io.nexusd.proto.jobs.JobAnswer.Kind;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.proto.jobs.TrackedState.Stage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Asks all nodes that may own jobs about a tracked job, in rounds, until the answers decide. Does no I/O. Not thread-safe. */
final class Lookups {
    /** A watch repeats its question this often, in case an owner has forgotten it. */
    static final long RENEWAL_NS = 30_000_000_000L;

    /** A look-up, with its share of a watch. */
    static final int LOOKUP_BYTES = 700;

    /** Each answer may have a result, so this bounds the memory of the answers. */
    private static final int MAX_ROUNDS = 128;

    /** How long a round waits for the other nodes when one has found the job, and when none has. */
    private static final long STRAGGLER_NS = 250_000_000L;

    private static final long ROUND_NS = 2_000_000_000L;
    private static final long FIRST_RETRY_NS = 10_000_000L;
    private static final long MAX_RETRY_NS = 1_000_000_000L;
    private static final long POLL_NS = 10_000_000L;

    /** An outcome that moves during one round can be missed by all its holders. */
    private static final int ROUNDS_FOR_ABSENCE = 2;

    private static final Comparator<Lookup> FIRST_DUE = (one, other) -> one.atNs == other.atNs
            ? Long.compare(one.question.getSerial(), other.question.getSerial())
            : Long.signum(one.atNs - other.atNs);

    /** The question of one caller. It is in one of the sets of {@link Lookups} at a time. */
    final class Lookup {
        private final Consumer<TrackedState> reply;
        private final long begunNs = peers.clock().nowNs();
        private final Map<NodeId, JobAnswer> answers = new LinkedHashMap<>(4);
        private final Set<NodeId> awaited = new HashSet<>(4);
        private JobQuestion question;

        /** When its round or its watch has begun, or when its pause ends. */
        private long atNs;

        private long retryNs = FIRST_RETRY_NS;
        private int absences;
        private boolean isInDoubt;

        /** The node that tells the changes to a watch; null while none does. */
        private NodeId owner;

        private Lookup(JobQuestion question, Consumer<TrackedState> reply) {
            this.question = question;
            this.reply = reply;
        }
    }

    private final NotePeers peers;
    private final Outbox outbox;
    private final Predicate<NodeId> isOlder;
    private final Map<Long, Lookup> bySerial = new HashMap<>();
    private final SequencedSet<Lookup> ready = new LinkedHashSet<>();
    private final SequencedSet<Lookup> readyWatches = new LinkedHashSet<>();
    private final Set<Lookup> asking = new LinkedHashSet<>();
    private final NavigableSet<Lookup> pausing = new TreeSet<>(FIRST_DUE);
    private final SequencedSet<Lookup> watching = new LinkedHashSet<>();
    private long lastSerial;
    private long polledNs;

    /** Creates the look-ups of a node. The members that are {@code isOlder} have no tracked jobs, and would not answer. */
    Lookups(NotePeers peers, Outbox outbox, Predicate<NodeId> isOlder) {
        this.peers = peers;
        this.outbox = outbox;
        this.isOlder = isOlder;
        polledNs = peers.clock().nowNs();
    }

    /** Begins a look-up. One that watches replies for each change, and outlasts any silence of the servers. */
    Lookup begin(JobQuestion question, Consumer<TrackedState> reply) {
        Lookup lookup = new Lookup(question.toBuilder().setSerial(++lastSerial).build(), reply);
        bySerial.put(lastSerial, lookup);
        enqueue(lookup);
        return lookup;
    }

    private void enqueue(Lookup lookup) {
        watching.remove(lookup);
        lookup.owner = null;
        (lookup.question.getWatches() ? readyWatches : ready).add(lookup);
    }

    void end(Lookup lookup) {
        bySerial.remove(lookup.question.getSerial());
        List.of(ready, readyWatches, asking, pausing, watching).forEach(set -> set.remove(lookup));
    }

    private void ask(Lookup lookup, List<NodeId> owners) {
        lookup.question = lookup.question.toBuilder()
                .setRound(lookup.question.getRound() + 1)
                .build();
        lookup.atNs = peers.clock().nowNs();
        lookup.isInDoubt = mayMissServers();
        asking.add(lookup);
        ask(lookup, peers.self());
        for (NodeId node : owners) {
            if (peers.isReachable(node) && !isOlder.test(node)) {
                ask(lookup, node);
            } else {
                lookup.isInDoubt |= !isOlder.test(node);
            }
        }
    }

    private void ask(Lookup lookup, NodeId node) {
        lookup.awaited.add(node);
        outbox.ask(node, lookup.question);
    }

    private boolean mayMissServers() {
        return !peers.joining().isSettled(false)
                || peers.joining().isMissingItsMesh()
                || peers.placement().lacksServer();
    }

    void onAnswer(NodeId from, JobAnswer answer) {
        Lookup lookup = bySerial.get(answer.getSerial());
        if (lookup == null || answer.getRound() != lookup.question.getRound()) {
            return;
        }
        if (asking.contains(lookup) && (lookup.awaited.remove(from) || lookup.answers.containsKey(from))) {
            // The owner of a watched job may tell a change before the other nodes have answered.
            lookup.answers.put(from, answer);
            if (lookup.awaited.isEmpty()) {
                conclude(lookup);
            }
        } else if (from.equals(lookup.owner)) {
            if (answer.getKind() == Kind.OPEN || answer.getKind() == Kind.ENDED) {
                deliver(lookup, answer.getState());
            } else {
                enqueue(lookup);
            }
        }
    }

    private static Optional<TrackedState> outcomeOf(Lookup lookup) {
        return lookup.answers.values().stream()
                .filter(answer -> answer.getKind() == Kind.ENDED)
                .map(JobAnswer::getState)
                .min(TrackedStates.RANK);
    }

    private static Optional<NodeId> first(Lookup lookup, Kind kind) {
        return lookup.answers.entrySet().stream()
                .filter(answer -> answer.getValue().getKind() == kind)
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static boolean isFound(Lookup lookup) {
        return first(lookup, Kind.OPEN).isPresent()
                || outcomeOf(lookup).filter(TrackedStates::isFinal).isPresent();
    }

    private void conclude(Lookup lookup) {
        asking.remove(lookup);
        Optional<TrackedState> outcome = outcomeOf(lookup);
        Optional<NodeId> owner = first(lookup, Kind.OPEN);
        boolean isInDoubt = lookup.isInDoubt
                || !lookup.awaited.isEmpty()
                || first(lookup, Kind.IN_DOUBT).isPresent();
        lookup.absences = isInDoubt || owner.isPresent() ? 0 : lookup.absences + 1;
        if (outcome.filter(state -> TrackedStates.isFinal(state) || (owner.isEmpty() && !isInDoubt))
                .isPresent()) {
            deliver(lookup, outcome.get());
        } else if (owner.isPresent()) {
            lookup.owner = owner.get();
            lookup.retryNs = FIRST_RETRY_NS;
            lookup.atNs = peers.clock().nowNs();
            watching.add(lookup);
            deliver(lookup, lookup.answers.get(lookup.owner).getState());
        } else if (first(lookup, Kind.FORBIDDEN).isPresent() || lookup.absences >= ROUNDS_FOR_ABSENCE) {
            deliver(lookup, TrackedStates.notFound(lookup.question.getId()));
        } else if (isInDoubt) {
            pause(lookup);
        } else {
            enqueue(lookup);
        }
        lookup.answers.clear();
        lookup.awaited.clear();
    }

    private void pause(Lookup lookup) {
        long nowNs = peers.clock().nowNs();
        if (!lookup.question.getWatches() && nowNs - lookup.begunNs >= NotePeers.PATIENCE_NS) {
            deliver(
                    lookup,
                    TrackedState.newBuilder()
                            .setId(lookup.question.getId())
                            .setStage(Stage.UNAVAILABLE)
                            .build());
            return;
        }
        lookup.atNs = nowNs + lookup.retryNs;
        lookup.retryNs = Math.min(2 * lookup.retryNs, MAX_RETRY_NS);
        pausing.add(lookup);
    }

    private void deliver(Lookup lookup, TrackedState state) {
        if (!lookup.question.getWatches() || TrackedStates.endsWatch(state)) {
            end(lookup);
        }
        lookup.reply.accept(state);
    }

    /** A member is gone, or notes to or from it may have been lost. */
    void onReset(NodeId member) {
        watching.stream().filter(lookup -> member.equals(lookup.owner)).toList().forEach(this::enqueue);
        for (Lookup lookup : List.copyOf(asking)) {
            boolean wasAwaited = lookup.awaited.remove(member);
            lookup.isInDoubt |= lookup.answers.remove(member) != null || wasAwaited;
            if (lookup.awaited.isEmpty()) {
                conclude(lookup);
            }
        }
    }

    boolean isDue() {
        return asking.size() < MAX_ROUNDS && !(ready.isEmpty() && readyWatches.isEmpty());
    }

    /** Returns whether something waits for a timeout. */
    boolean advance() {
        if (bySerial.isEmpty()) {
            return false;
        }
        long nowNs = peers.clock().nowNs();
        if (nowNs - polledNs >= POLL_NS) {
            polledNs = nowNs;
            asking.stream()
                    .filter(lookup -> nowNs - lookup.atNs >= (isFound(lookup) ? STRAGGLER_NS : ROUND_NS))
                    .toList()
                    .forEach(this::conclude);
            while (!pausing.isEmpty() && pausing.first().atNs - nowNs <= 0) {
                enqueue(pausing.removeFirst());
            }
        }
        List<NodeId> owners = isDue() ? peers.placement().jobOwners() : List.of();
        while (isDue()) {
            ask((ready.isEmpty() ? readyWatches : ready).removeFirst(), owners);
        }
        return !asking.isEmpty() || !pausing.isEmpty();
    }

    /** To be called about once a second. */
    void tick() {
        while (!watching.isEmpty() && peers.clock().nowNs() - watching.getFirst().atNs >= RENEWAL_NS) {
            enqueue(watching.getFirst());
        }
    }

    long bytes() {
        return (long) LOOKUP_BYTES * bySerial.size();
    }
}
