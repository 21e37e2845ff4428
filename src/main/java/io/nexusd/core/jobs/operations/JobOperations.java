package io.nexusd.core.jobs.operations;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.core.jobs.groups.Pauses;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobControl;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The commands of operators across the mesh. The node that was asked sends a command to all, and then asks for their progress until each
 * has ended or is silent. So a long task is told apart from a node that does not answer. Does no I/O. Not thread-safe.
 */
public final class JobOperations {
    /** Stands for the silent nodes in the answer of a sidecar that reaches no server. */
    static final String SERVERS = "all servers";

    private static final long REPORT_NS = 500_000_000L;
    private static final long TIMEOUT_NS = 3_000_000_000L;

    /** A result that nobody asks for is kept for this time. */
    private static final long KEPT_NS = 60_000_000_000L;

    private static final int MAX_OPEN = 16;

    /** A command that has begun on this node. */
    private static final class Operation {
        private final JobCommand command;
        private final Set<NodeId> asked = new HashSet<>();
        private final Set<NodeId> busy = new TreeSet<>();
        private final Map<NodeId, JobProgress> latest = new TreeMap<>();

        /** The oldest listed jobs, and the nodes that have not taken part. */
        private final JobProgress.Builder common = JobProgress.newBuilder();

        private final List<Consumer<JobProgress>> callers = new ArrayList<>();
        private boolean reports;
        private boolean isAsking;
        private long askedNs;

        Operation(JobCommand command) {
            this.command = command;
        }
    }

    /** The part of this node in a command, and the question that it has not answered; null for none. */
    private record Part(JobTask task, NodeId author, JobControl question, long askedNs) {}

    private final JobParts parts;
    private final NotePeers peers;
    private final Pauses pauses;
    /** The stopped nodes that may have jobs. */
    private final Supplier<List<String>> away;

    /** The groups that still have rows of format 1. */
    private final Predicate<String> isImporting;

    private final JobChanges changes;
    private final TargetLookups lookups;
    private final Selections selections = new Selections();
    private final Polls<Boolean> polls;
    private final Map<String, Operation> operations = new LinkedHashMap<>();
    private final Map<String, Part> tasks = new LinkedHashMap<>();

    public JobOperations(
            JobParts parts,
            Pauses pauses,
            JobChanges changes,
            Supplier<List<String>> away,
            Predicate<String> isImporting) {
        this.isImporting = isImporting;
        this.away = away;
        this.changes = changes;
        this.parts = parts;
        this.pauses = pauses;
        peers = parts.peers();
        polls = new Polls<>(peers, true, TIMEOUT_NS, MAX_OPEN);
        lookups = new TargetLookups(parts, isImporting, this::isSourceOfMove);
    }

    /** Whether a command or a dry run refers to jobs by their places, so that it would miss a job that gets another place. */
    public boolean holdsPlaces() {
        return tasks.values().stream().anyMatch(part -> !part.task().isEnded())
                || !selections.isEmpty()
                || lookups.isSearching();
    }

    private boolean isSourceOfMove(String group) {
        return tasks.values().stream().anyMatch(part -> part.task().movesFrom(group));
    }

    /** Begins a command under its unique id, or asks for its progress. */
    public void submit(JobCommand command, Consumer<JobProgress> reply) {
        Operation known = operations.get(command.getOperation());
        if (known != null) {
            known.callers.add(reply);
        } else if (command.getVerb() == Verb.CONTINUE) {
            reply.accept(
                    refusal(
                            "this node does not know the operation; it may have restarted, so check the group and repeat the action"));
        } else if (operations.size() >= MAX_OPEN) {
            reply.accept(
                    refusal(MAX_OPEN + " commands on jobs are running on this node, the maximum; try again later"));
        } else {
            Operation begun = new Operation(wrapped(command)
                    .setIssued(peers.clock().next())
                    .clearPauses()
                    .addAllPauses(
                            command.getPausesList().stream().map(pauses::stamp).toList())
                    .build());
            begun.callers.add(reply);
            begun.reports = command.getReports();
            begun.common.setOperation(command.getOperation());
            begun.busy.addAll(peers.placement().jobOwners());
            if (peers.placement().lacksServer()) {
                begun.common.addSilentNodes(SERVERS);
            }
            begun.busy.add(peers.self());
            operations.put(command.getOperation(), begun);
            ask(begun, begun.command.toBuilder());
        }
    }

    private static JobCommand.Builder wrapped(JobCommand command) {
        boolean isNarrowed = command.getHold()
                || !command.getSelection().isEmpty()
                || !command.getError().isEmpty();
        return isNarrowed
                ? command.toBuilder().setVerb(Verb.NARROWED).setNarrowedVerb(command.getVerb())
                : command.toBuilder();
    }

    private static JobCommand unwrapped(JobCommand command) {
        return command.getVerb() == Verb.NARROWED
                ? command.toBuilder()
                        .setVerbValue(command.getNarrowedVerbValue())
                        .build()
                : command;
    }

    /** The memory of the selections and searches that this node holds. */
    public long bytes() {
        return selections.bytes() + lookups.bytes();
    }

    private static JobProgress refusal(String reason) {
        return JobProgress.newBuilder().setRefusal(reason).build();
    }

    private void ask(Operation operation, JobCommand.Builder command) {
        List<NodeId> asked = List.copyOf(operation.busy);
        operation.asked.addAll(asked);
        operation.busy.clear();
        operation.isAsking = true;
        operation.askedNs = peers.clock().nowNs();
        polls.ask(
                asked.stream().filter(node -> !node.equals(peers.self())).toList(),
                id -> {
                    JobControl question = JobControl.newBuilder()
                            .setPoll(id)
                            .setCommand(command)
                            .build();
                    if (asked.contains(peers.self())) {
                        onCommand(peers.self(), question);
                    } else {
                        polls.onAnswer(peers.self(), id, true);
                    }
                    return Note.newBuilder().setJobControl(question).build();
                },
                Boolean::logicalAnd,
                (any, silent) -> {
                    operation.isAsking = false;
                    operation.common.addAllSilentNodes(silent);
                });
    }

    public void onNote(NodeId from, JobControl note) {
        switch (note.getKindCase()) {
            case COMMAND -> onCommand(from, note);
            case PROGRESS -> onProgress(from, note.getPoll(), note.getProgress());
            case PAUSES -> pauses.apply(from, note.getPauses().getPausesList());
            case FREED_IDS -> changes.onFreed(note.getFreedIds());
            case LOOKUP -> lookups.onLookup(from, note.getLookup());
            case FOUND -> lookups.onFound(from, note.getFound());
            case KIND_NOT_SET -> {}
        }
    }

    /** A command that this node cannot carry out gets no answer, so its author names the node. */
    private void onCommand(NodeId author, JobControl question) {
        JobCommand command = unwrapped(question.getCommand());
        Part known = tasks.get(command.getOperation());
        if (known != null || (tasks.size() < 2 * MAX_OPEN && isValid(command) && !isOutdated(command))) {
            pauses.apply(author, command.getPausesList());
            tasks.put(
                    command.getOperation(),
                    new Part(
                            known == null ? begin(command) : known.task(),
                            author,
                            question,
                            peers.clock().nowNs()));
        }
    }

    private JobTask begin(JobCommand command) {
        return new JobTask(parts, changes, lookups, selections, command, isImporting);
    }

    /** Its author has reported this node as silent, so the operator may have given other commands since. */
    private boolean isOutdated(JobCommand command) {
        return parts.freezes().isThawing() && peers.clock().sinceNs(command.getIssued()) > TIMEOUT_NS;
    }

    private static boolean isValid(JobCommand command) {
        return command.getVerb() != Verb.CONTINUE
                && command.getVerb() != Verb.UNRECOGNIZED
                && command.getVerb() != Verb.NARROWED
                && command.getLimit() >= 0
                && (command.getTopic().isEmpty()
                        || Topic.problemWithFilter(command.getTopic()).isEmpty())
                && command.getTargetsList().stream()
                        .allMatch(key -> SharedFilter.of(key).isPresent());
    }

    private void onProgress(NodeId from, long poll, JobProgress progress) {
        Operation operation = operations.get(progress.getOperation());
        if (operation != null) {
            JobProgress before = operation.latest.put(
                    from, progress.toBuilder().clearListed().build());
            if (!progress.getEnded()) {
                operation.busy.add(from);
            } else if (before == null || !before.getEnded()) {
                JobListing.trim(operation.common.addAllListed(progress.getListedList()), operation.command.getLimit());
            }
            polls.onAnswer(from, poll, true);
        }
    }

    /** Does what the last inputs allow; returns whether anything remains. */
    public boolean advance() {
        selections.expire(peers.clock().nowNs());
        boolean isLookingUp = lookups.advance();
        if (tasks.isEmpty() && operations.isEmpty()) {
            return isLookingUp;
        }
        tasks.entrySet().removeIf(this::advanceTask);
        polls.advance();
        operations.values().removeIf(this::advanceOperation);
        return true;
    }

    /** Returns whether the task can be forgotten. */
    private boolean advanceTask(Map.Entry<String, Part> entry) {
        Part part = entry.getValue();
        // After a freeze, a replica may own the jobs. One that moved on one side only would stay doubled.
        if (!parts.freezes().isThawing() && !parts.replication().isRecovering()) {
            part.task().advance();
        }
        long waitedNs = peers.clock().nowNs() - part.askedNs();
        if (part.question() == null || (!part.task().isEnded() && waitedNs < REPORT_NS)) {
            return part.task().isEnded() && waitedNs > KEPT_NS;
        }
        JobControl answer = JobControl.newBuilder()
                .setPoll(part.question().getPoll())
                .setProgress(part.task().progress(away.get()))
                .build();
        if (part.author().equals(peers.self())) {
            onNote(peers.self(), answer);
        } else {
            peers.waves()
                    .answer(
                            part.author(),
                            Note.newBuilder().setJobControl(part.question()).build(),
                            Note.newBuilder().setJobControl(answer));
        }
        entry.setValue(new Part(part.task(), part.author(), null, part.askedNs()));
        return part.task().isEnded();
    }

    /** A server that has joined during the command may own jobs by now, which no other node has visited. */
    private boolean asksNewcomers(Operation operation) {
        peers.placement().jobOwners().stream()
                .filter(node -> !operation.asked.contains(node))
                .forEach(operation.busy::add);
        if (operation.busy.isEmpty()) {
            return false;
        }
        ask(operation, operation.command.toBuilder());
        return true;
    }

    /** Returns whether the operation can be forgotten. */
    private boolean advanceOperation(Operation operation) {
        if (operation.isAsking) {
            return false;
        }
        if (operation.busy.isEmpty() && !operation.callers.isEmpty() && asksNewcomers(operation)) {
            return false;
        }
        boolean isEnded = operation.busy.isEmpty();
        boolean isAnswered = !operation.callers.isEmpty() && (isEnded || operation.reports);
        if (isAnswered) {
            JobProgress.Builder sum = operation.common.clone().setEnded(isEnded);
            operation
                    .latest
                    .values()
                    .forEach(one -> sum.setChanged(sum.getChanged() + one.getChanged())
                            .setSkipped(sum.getSkipped() + one.getSkipped())
                            .addAllFoundIds(one.getFoundIdsList())
                            .addAllSilentNodes(one.getSilentNodesList().stream()
                                    .filter(name -> !sum.getSilentNodesList().contains(name))
                                    .toList()));
            ErrorKinds errors = new ErrorKinds();
            operation.latest.values().forEach(errors::add);
            errors.writeTo(sum);
            operation.callers.forEach(caller -> caller.accept(sum.build()));
            operation.callers.clear();
        }
        if (!isEnded) {
            ask(operation, JobCommand.newBuilder().setOperation(operation.common.getOperation()));
        }
        return isEnded && (isAnswered || peers.clock().nowNs() - operation.askedNs > KEPT_NS);
    }
}
