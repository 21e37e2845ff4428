package io.nexusd.frontend.admin.survey;

import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.bus.Surveys.Lost;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.codec.GroupFigures;
import io.nexusd.core.cluster.echo.Echo;
import io.nexusd.frontend.admin.inspect.SurveyResults;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.proto.survey.SurveyWire.Question;
import io.nexusd.proto.survey.SurveyWire.Report;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;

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
        Future<Answer> own(Question question, Peers members);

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
    Future<Result> take(Question question) {
        return node.members()
                .compose(members -> attempt(question, FIRST_ATTEMPT_MS, Set.of(), members)
                        .compose(first -> repeatIfFailed(question, first, members))
                        .map(answer -> new Result(
                                System.currentTimeMillis(), members, explained(answer, members), node.lost())));
    }

    private Future<Answer> attempt(Question question, int withinMs, Set<String> excluded, Peers members) {
        long id = ThreadLocalRandom.current().nextLong();
        Promise<Answer> answer = Promise.promise();
        Question first = question.toBuilder()
                .setId(id)
                .setWithinMs(withinMs)
                .addAllExcluded(excluded)
                .build();
        spread(first, members, echo.hearDirectly(id, answer));
        return answer.future();
    }

    /**
     * A node that stalls after it has passed a question on keeps the answers of others, which are then asked around it. If it keeps none,
     * it gets a second chance: the first answer of a busy node is slow, because its code is not loaded yet.
     */
    private Future<Answer> repeatIfFailed(Question question, Answer first, Peers members) {
        Set<String> answered = SurveyResults.answered(first);
        Map<String, String> failures = new HashMap<>(first.getFailuresMap());
        failures.keySet().removeAll(answered);
        if (failures.isEmpty()) {
            return Future.succeededFuture(first);
        }
        boolean isCut = members.peers().stream()
                .filter(Surveyor::canAnswer)
                .map(member -> member.peer().id().value())
                .anyMatch(id -> !answered.contains(id) && !failures.containsKey(id));
        // Sums cannot be merged without counting nodes twice, so the better answer is taken whole.
        return attempt(question, SECOND_ATTEMPT_MS, isCut ? failures.keySet() : Set.of(), members)
                .map(second -> {
                    failures.putAll(second.getFailuresMap());
                    Answer better = second.getReportsCount() > first.getReportsCount() ? second : first;
                    return better.toBuilder()
                            .clearFailures()
                            .putAllFailures(failures)
                            .build();
                });
    }

    /** Answers the question of a neighbour. */
    Future<Answer> onAsked(Question question) {
        if (echo.find(question.getId()).isPresent()) {
            return Future.succeededFuture(Answer.getDefaultInstance());
        }
        if (open >= MAX_OPEN) {
            return Future.failedFuture("it has " + MAX_OPEN + " open surveys, which is the limit");
        }
        Promise<Answer> answer = Promise.promise();
        Echo<Long, Promise<Answer>, Answer>.Branch branch =
                echo.hear(question.getId(), 1, answer).orElseThrow();
        open++;
        return node.members()
                .compose(members -> {
                    spread(question, members, branch);
                    return answer.future();
                })
                .andThen(done -> open--);
    }

    private void spread(Question question, Peers members, Echo<Long, Promise<Answer>, Answer>.Branch branch) {
        List<String> next = members.peers().stream()
                .filter(member -> member.neighbour() && member.linked() && canAnswer(member))
                .filter(any -> !members.self().isRestricted())
                .map(member -> member.peer().id().value())
                .filter(id -> !question.getAskedList().contains(id)
                        && !question.getExcludedList().contains(id))
                .toList();

        int limitMs = Math.max(1, Math.min(question.getWithinMs(), MAX_WITHIN_MS));
        Question passed = question.toBuilder()
                .setWithinMs(limitMs - limitMs / KEPT_PART)
                .clearAsked()
                .addAllAsked(next)
                .addAsked(members.self().id().value())
                .build();
        List<Future<Answer>> parts = new ArrayList<>();
        for (String neighbour : next) {
            parts.add(node.ask(new NodeId(neighbour), passed, limitMs).otherwise(e -> failure(neighbour, e, members)));
        }
        // The answers of the others are passed on even if this node has none, as during its start.
        parts.add(node.own(question, members)
                .otherwise(e -> failure(members.self().id().value(), "it is starting or stopping")));
        branch.expect(parts.size());
        parts.forEach(part -> part.onSuccess(answer -> {
            branch.add(answer);
            echo.flush();
        }));
    }

    private static Answer failure(String neighbour, Throwable e, Peers members) {
        String asker = members.self().name();
        return failure(
                neighbour,
                e instanceof TimeoutException
                        ? asker + " got no answer in time"
                        : asker + " could not ask it: " + e.getMessage());
    }

    private static Answer failure(String id, String reason) {
        return Answer.newBuilder().putFailures(id, reason).build();
    }
    /** Most nodes have the same configuration, so each distinct one is kept once. */
    private static Answer merged(List<Answer> parts) {
        Answer.Builder sum = Answer.newBuilder();
        Map<Config, Integer> indexes = new HashMap<>();
        Map<String, Figures> groups = new TreeMap<>();
        for (Answer part : parts) {
            for (Report report : part.getReportsList()) {
                Report.Builder added = report.toBuilder();
                if (report.hasConfig()) {
                    added.setConfig(indexes.computeIfAbsent(
                            part.getConfigs(report.getConfig()),
                            first -> sum.addConfigs(first).getConfigsCount() - 1));
                }
                sum.addReports(added);
            }
            sum.putAllFailures(part.getFailuresMap())
                    .setResponse(sum.getResponse().concat(part.getResponse()));
            part.getGroupsList().forEach(one -> groups.merge(one.getGroup(), one, GroupFigures::sum));
        }
        return sum.addAllGroups(groups.values()).build();
    }

    /** Gives a reason for each member that should have answered and has not, and for no other node. */
    private static Answer explained(Answer answer, Peers members) {
        Set<String> answered = SurveyResults.answered(answer);
        Map<String, String> failures = new HashMap<>();
        for (PeerView member : members.peers()) {
            String id = member.peer().id().value();
            if (answered.contains(id)) {
                continue;
            }
            if (member.state() == State.SUSPECTED) {
                failures.put(id, "it is suspected to have failed");
            } else {
                failures.put(id, answer.getFailuresMap().getOrDefault(id, "no node that answered has reached it"));
            }
        }
        String self = members.self().id().value();
        if (!answered.contains(self)) {
            failures.put(self, answer.getFailuresMap().getOrDefault(self, "it has no answer"));
        }
        return answer.toBuilder().clearFailures().putAllFailures(failures).build();
    }

    private static boolean canAnswer(PeerView member) {
        return member.state() == State.ALIVE;
    }
}
