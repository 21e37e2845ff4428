package io.nexusd.core.jobs.operations;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobControl;
import io.nexusd.proto.jobs.JobLookup;
import io.nexusd.proto.jobs.JobsFound;
import io.nexusd.proto.notes.Wire.Note;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Asks all owners which messages the target of a move has already, and answers such questions with a {@link TargetSearch}. A question is
 * repeated until its answer has ended, so that a long search is told apart from a silent node. Does no I/O. Not thread-safe.
 */
final class TargetLookups {
    private static final long REPEAT_NS = 500_000_000L;
    private static final long TIMEOUT_NS = 3_000_000_000L;

    /** A search keeps what it has learned for the next question of its move. */
    private static final long KEPT_NS = 10_000_000_000L;

    private static final int MAX_SEARCHES = 256;

    /** The kind of job that the target has of a message. */
    enum Found {
        NONE,
        UNTRACKED,
        TRACKED
    }

    /** The messages that the target has, and the names of the owners that have not answered. */
    record Result(Map<String, Found> found, List<String> silent) {}

    private static final class Question {
        private final JobLookup lookup;
        private final Consumer<Result> reply;
        private final Map<String, Found> found = new HashMap<>();

        /** By the owners whose answer has not ended, when they were last heard. */
        private final Map<NodeId, Long> heardNs = new TreeMap<>();

        /** The name of an owner is not known any more once it has left the mesh. */
        private final Map<NodeId, String> names = new HashMap<>();

        private long sentNs;

        Question(JobLookup lookup, Consumer<Result> reply) {
            this.lookup = lookup;
            this.reply = reply;
        }
    }

    private record Asker(NodeId node, String operation) {}

    private record Served(TargetSearch search, long askedNs, boolean isAnswered) {}

    private final JobParts parts;
    private final NotePeers peers;
    private final Predicate<String> isUnsettled;
    private final Predicate<String> isSourceOfMove;

    /** By operation. */
    private final Map<String, Question> questions = new LinkedHashMap<>();

    private final Map<Asker, Served> searches = new LinkedHashMap<>();
    private long serial;

    TargetLookups(JobParts parts, Predicate<String> isImporting, Predicate<String> isSourceOfMove) {
        this.parts = parts;
        this.isSourceOfMove = isSourceOfMove;
        peers = parts.peers();
        isUnsettled = isImporting.or(group -> parts.replication().whereabouts().isMoving(group));
        parts.store().segments().onGrown(segment -> {
            for (Served served : searches.values()) {
                served.search().onGrown(segment);
            }
        });
    }

    /** Asks for messages in the targets of a command. A command has one question at a time. */
    void ask(JobCommand command, Collection<String> messageIds, Consumer<Result> reply) {
        Question question = new Question(
                JobLookup.newBuilder()
                        .setOperation(command.getOperation())
                        .setSerial(++serial)
                        .addAllGroups(command.getTargetsList())
                        .addAllMessageIds(messageIds)
                        .build(),
                reply);
        long nowNs = peers.clock().nowNs();
        peers.placement().jobOwners().stream()
                .filter(owner -> !peers.isRestricted(owner))
                .forEach(owner -> question.heardNs.put(owner, nowNs));
        question.heardNs.put(peers.self(), nowNs);
        question.heardNs.keySet().forEach(owner -> question.names.put(owner, peers.name(owner)));
        questions.put(command.getOperation(), question);
        send(question);
    }

    private void send(Question question) {
        question.sentNs = peers.clock().nowNs();
        for (NodeId owner : List.copyOf(question.heardNs.keySet())) {
            if (owner.equals(peers.self())) {
                onLookup(owner, question.lookup);
            } else {
                peers.send(
                        owner,
                        Note.newBuilder().setJobControl(JobControl.newBuilder().setLookup(question.lookup)));
            }
        }
    }

    void onLookup(NodeId from, JobLookup lookup) {
        Asker asker = new Asker(from, lookup.getOperation());
        Served known = searches.get(asker);
        if (known == null && searches.size() >= MAX_SEARCHES) {
            return;
        }
        TargetSearch search = known == null ? new TargetSearch(parts, isUnsettled, isSourceOfMove) : known.search();
        boolean isRepeated = !search.begin(lookup);
        searches.put(asker, new Served(search, peers.clock().nowNs(), false));
        if (isRepeated && !search.isEnded() && !search.hasFailed()) {
            answer(from, search);
        }
    }

    private void answer(NodeId asker, TargetSearch search) {
        if (asker.equals(peers.self())) {
            onFound(asker, search.answer());
        } else {
            peers.send(
                    asker,
                    Note.newBuilder().setJobControl(JobControl.newBuilder().setFound(search.answer())));
        }
    }

    void onFound(NodeId from, JobsFound answer) {
        Question question = questions.get(answer.getOperation());
        if (question == null || question.lookup.getSerial() != answer.getSerial()) {
            return;
        }
        if (answer.getEnded()) {
            question.heardNs.remove(from);
            answer.getMessageIdsList().forEach(id -> question.found.putIfAbsent(id, Found.UNTRACKED));
            answer.getTrackedIdsList().forEach(id -> question.found.put(id, Found.TRACKED));
        } else {
            question.heardNs.replace(from, peers.clock().nowNs());
        }
    }

    /** Does what the last inputs allow; returns whether anything remains. */
    boolean advance() {
        if (searches.isEmpty() && questions.isEmpty()) {
            return false;
        }
        searches.entrySet().removeIf(this::advanceSearch);
        questions.values().removeIf(this::advanceQuestion);
        return !questions.isEmpty() || searches.values().stream().anyMatch(served -> !served.isAnswered());
    }

    /** Returns whether the search can be forgotten. One that has failed is silent, so its asker names this node. */
    private boolean advanceSearch(Map.Entry<Asker, Served> entry) {
        Served served = entry.getValue();
        // After a freeze, a replica may own the jobs, and may have ended them.
        if (!served.isAnswered()
                && !parts.freezes().isThawing()
                && !parts.replication().isRecovering()) {
            served.search().advance();
            if (served.search().isEnded()) {
                answer(entry.getKey().node(), served.search());
                entry.setValue(new Served(served.search(), served.askedNs(), true));
            }
        }
        return peers.clock().nowNs() - served.askedNs() > KEPT_NS;
    }

    /** Returns whether the question has ended. */
    private boolean advanceQuestion(Question question) {
        long nowNs = peers.clock().nowNs();
        List<String> silent = question.heardNs.entrySet().stream()
                .filter(owner -> nowNs - owner.getValue() > TIMEOUT_NS)
                .map(owner -> question.names.get(owner.getKey()))
                .toList();
        if (question.heardNs.isEmpty() || !silent.isEmpty()) {
            question.reply.accept(new Result(question.found, silent));
            return true;
        }
        if (nowNs - question.sentNs >= REPEAT_NS) {
            send(question);
        }
        return false;
    }

    /** Whether this node is searching its jobs for another node or for itself. */
    boolean isSearching() {
        return searches.values().stream().anyMatch(served -> !served.isAnswered());
    }

    long bytes() {
        long bytes = 0;
        for (Served served : searches.values()) {
            bytes += served.search().bytes();
        }
        return bytes;
    }
}
