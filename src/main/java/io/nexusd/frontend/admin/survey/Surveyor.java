package io.nexusd.frontend.admin.survey;

import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.bus.Surveys.Answer;
import io.nexusd.bus.Surveys.Lost;
import io.nexusd.bus.Surveys.Question;
import io.nexusd.bus.Surveys.Report;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.bus.Surveys.Subject;
import io.nexusd.core.cluster.echo.Echo;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.JobNote.Figures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Surveys by the {@link Echo} algorithm over calls. A call has one response, so a node answers when its neighbours have answered or its time
 * is over, and answers a repeated question with nothing. Does no I/O. Not thread-safe.
 */
final class Surveyor {
    /** Both attempts together end within the default time limit of the command line. */
    static final int FIRST_ATTEMPT_MS = 2_500;

    static final int SECOND_ATTEMPT_MS = 2_000;

    private static final int MAX_WITHIN_MS = 10_000;
    /** A node keeps this part of its time for the way back, so that its neighbours give up before it does. */
    private static final int KEPT_PART = 8;

    private static final int MAX_OPEN = 64;
    private static final int MAX_REMEMBERED = 1024;

    /** What a surveyor needs from its node. */
    interface Node {
        Future<Peers> members();

        List<Lost> lost();

        /** The answer of this node alone. */
        Future<Answer> own(Subject subject, Peers members);

        /** Asks a neighbour. Fails with a {@link TimeoutException} after {@code limitMs}. */
        Future<Answer> ask(NodeId neighbour, Question question, int limitMs);
    }

    private final Node node;
    private final Echo<Long, Promise<Answer>, Answer> echo =
            new Echo<>(MAX_REMEMBERED, Surveyor::merged, (id, caller, answer) -> caller.complete(answer));
    private int open;

    Surveyor(Node node) {
        this.node = node;
    }

    /** Asks all nodes. */
    Future<Result> take(Subject subject) {
        return node.members()
                .compose(members -> attempt(subject, FIRST_ATTEMPT_MS, Set.of(), members)
                        .compose(first -> repeatIfFailed(subject, first, members))
                        .map(answer -> new Result(
                                System.currentTimeMillis(), members, explained(answer, members), node.lost())));
    }

    private Future<Answer> attempt(Subject subject, int withinMs, Set<NodeId> excluded, Peers members) {
        long id = ThreadLocalRandom.current().nextLong();
        Promise<Answer> answer = Promise.promise();
        spread(new Question(id, subject, withinMs, Set.of(), excluded), members, echo.hearDirectly(id, answer));
        return answer.future();
    }

    /**
     * A node that stalls after it has passed a question on keeps the answers of others, which are then asked around it. If it keeps none,
     * it gets a second chance: the first answer of a busy node is slow, because its code is not loaded yet.
     */
    private Future<Answer> repeatIfFailed(Subject subject, Answer first, Peers members) {
        Set<NodeId> answered = answered(first);
        Map<NodeId, String> failures = new HashMap<>(first.failures());
        failures.keySet().removeAll(answered);
        if (failures.isEmpty()) {
            return Future.succeededFuture(first);
        }
        boolean isCut = members.peers().stream()
                .filter(Surveyor::canAnswer)
                .map(member -> member.peer().id())
                .anyMatch(id -> !answered.contains(id) && !failures.containsKey(id));
        // Sums cannot be merged without counting nodes twice, so the better answer is taken whole.
        return attempt(subject, SECOND_ATTEMPT_MS, isCut ? failures.keySet() : Set.of(), members)
                .map(second -> {
                    failures.putAll(second.failures());
                    Answer better = second.reports().size() > first.reports().size() ? second : first;
                    return new Answer(better.reports(), failures, better.groups());
                });
    }

    /** Answers the question of a neighbour. */
    Future<Answer> onAsked(Question question) {
        if (echo.find(question.id()).isPresent()) {
            return Future.succeededFuture(Answer.EMPTY);
        }
        if (open >= MAX_OPEN) {
            return Future.failedFuture("it has " + MAX_OPEN + " open surveys, which is the limit");
        }
        Promise<Answer> answer = Promise.promise();
        Echo<Long, Promise<Answer>, Answer>.Branch branch =
                echo.hear(question.id(), 1, answer).orElseThrow();
        open++;
        return node.members()
                .compose(members -> {
                    spread(question, members, branch);
                    return answer.future();
                })
                .andThen(done -> open--);
    }

    private void spread(Question question, Peers members, Echo<Long, Promise<Answer>, Answer>.Branch branch) {
        List<NodeId> next = members.peers().stream()
                .filter(member -> member.neighbour() && member.linked() && canAnswer(member))
                .map(member -> member.peer().id())
                .filter(id ->
                        !question.asked().contains(id) && !question.excluded().contains(id))
                .toList();
        Set<NodeId> asked = new HashSet<>(next);
        asked.add(members.self().id());
        int limitMs = Math.max(1, Math.min(question.withinMs(), MAX_WITHIN_MS));
        Question passed = new Question(
                question.id(), question.subject(), limitMs - limitMs / KEPT_PART, asked, question.excluded());
        List<Future<Answer>> parts = new ArrayList<>();
        for (NodeId neighbour : next) {
            parts.add(node.ask(neighbour, passed, limitMs).otherwise(e -> failure(neighbour, e, members)));
        }
        // The answers of the others are passed on even if this node has none, as during its start.
        parts.add(node.own(question.subject(), members)
                .otherwise(e -> failure(members.self().id(), "it is starting or stopping")));
        branch.expect(parts.size());
        parts.forEach(part -> part.onSuccess(answer -> {
            branch.add(answer);
            echo.flush();
        }));
    }

    private static Answer failure(NodeId neighbour, Throwable e, Peers members) {
        String asker = members.self().name();
        return failure(
                neighbour,
                e instanceof TimeoutException
                        ? asker + " got no answer in time"
                        : asker + " could not ask it: " + e.getMessage());
    }

    private static Answer failure(NodeId id, String reason) {
        return new Answer(List.of(), Map.of(id, reason), List.of());
    }

    private static Answer merged(List<Answer> parts) {
        List<Report> reports = new ArrayList<>();
        Map<NodeId, String> failures = new HashMap<>();
        Map<String, Figures> groups = new TreeMap<>();
        for (Answer part : parts) {
            reports.addAll(part.reports());
            failures.putAll(part.failures());
            part.groups().forEach(one -> groups.merge(one.group(), one, Figures::plus));
        }
        return new Answer(reports, failures, List.copyOf(groups.values()));
    }

    /** Gives a reason for each member that should have answered and has not, and for no other node. */
    private static Answer explained(Answer answer, Peers members) {
        Set<NodeId> answered = answered(answer);
        Map<NodeId, String> failures = new HashMap<>();
        for (PeerView member : members.peers()) {
            NodeId id = member.peer().id();
            if (answered.contains(id)) {
                continue;
            }
            if (member.state() == State.SUSPECTED) {
                failures.put(id, "it is suspected to have failed");
            } else if (member.peer().has(Capability.SURVEY)) {
                failures.put(id, answer.failures().getOrDefault(id, "no node that answered has reached it"));
            }
        }
        NodeId self = members.self().id();
        if (!answered.contains(self)) {
            failures.put(self, answer.failures().getOrDefault(self, "it has no answer"));
        }
        return new Answer(answer.reports(), failures, answer.groups());
    }

    private static Set<NodeId> answered(Answer answer) {
        return answer.reports().stream().map(Report::node).collect(Collectors.toSet());
    }

    private static boolean canAnswer(PeerView member) {
        return member.state() == State.ALIVE && member.peer().has(Capability.SURVEY);
    }
}
