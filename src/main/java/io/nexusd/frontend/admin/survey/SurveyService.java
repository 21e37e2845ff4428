package io.nexusd.frontend.admin.survey;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Surveys;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.frontend.admin.inspect.OwnSummary;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.proto.admin.DismissNodeResponse;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Question;
import io.nexusd.proto.survey.SurveyWire.Report;
import io.nexusd.proto.survey.SurveyWire.Subject;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Connects the {@link Surveyor} to the bus. Runs on the event loop of the admin port, and has no timer while nobody asks. */
public final class SurveyService {
    /** Bounds the surveys that any number of consoles of one node cause. */
    private static final long SUMMARIES_KEPT_MS = 2_000;

    private final Vertx vertx;
    private final Bus bus;
    private final OwnSummary summary;
    private final Operations operations;
    private final LostMembers lost = new LostMembers();
    private final Surveyor surveyor = new Surveyor(new OverTheBus());
    private final Map<Question, Future<Result>> shared = new HashMap<>();

    public SurveyService(Vertx vertx, Bus bus, OwnSummary summary, Operations operations) {
        this.operations = operations;
        this.vertx = vertx;
        this.bus = bus;
        this.summary = summary;
    }

    /** Answers the queries on the calling event loop. */
    public void listen() {
        bus.on(Membership.PEER_UP, up -> lost.onUp(up.peer(), MonotonicClock.nowMs()));
        bus.on(Membership.PEER_CHANGED, lost::onChanged);
        bus.on(Membership.PEER_DOWN, down -> lost.onDown(down, MonotonicClock.nowMs()));
        bus.answer(Surveys.TAKE, this::take);
        bus.answer(Surveys.DISMISS, request -> {
            shared.values().removeIf(Future::isComplete);
            boolean wasListed = lost.dismiss(request.getName());
            return bus.request(Roaming.DISMISS, request)
                    .map(ofSessions -> DismissNodeResponse.newBuilder()
                            .setFound(wasListed || ofSessions.getFound())
                            .build());
        });
        bus.answer(Surveys.ASKED, surveyor::onAsked);
    }

    private Future<Result> take(Question question) {
        Future<Result> result = shared.get(question);
        if (result == null) {
            result = surveyor.take(question);
            shared.put(question, result);
            result.onComplete(done -> {
                if (done.succeeded() && question.getSubject() == Subject.SUBJECT_SUMMARY) {
                    vertx.setTimer(SUMMARIES_KEPT_MS, timer -> shared.remove(question));
                } else {
                    shared.remove(question);
                }
            });
        }
        return result;
    }

    private final class OverTheBus implements Surveyor.Node {
        @Override
        public Future<Peers> members() {
            return bus.request(Membership.PEERS);
        }

        @Override
        public List<Surveys.Lost> lost() {
            return lost.recent(MonotonicClock.nowMs());
        }

        @Override
        public Future<Answer> own(Question question, Peers members) {
            Answer.Builder answer = Answer.newBuilder();
            Report.Builder report =
                    answer.addReportsBuilder().setNode(members.self().id().value());
            Future<?> filled =
                    switch (question.getSubject()) {
                        case SUBJECT_SUMMARY -> summary.read(members).map(report::setSummary);
                        case SUBJECT_CONFIG ->
                            bus.request(Configuration.SHARED)
                                    .map(answer::addConfigs)
                                    .map(added -> report.setConfig(0));
                        case SUBJECT_GROUPS -> bus.request(Jobs.FIGURES).map(own -> answer.addAllGroups(own.groups()));
                        default ->
                            Future.succeededFuture(question)
                                    .compose(operations::part)
                                    .map(part -> answer.setResponse(part.toByteString()));
                    };
            return filled.map(done -> answer.build());
        }

        @Override
        public Future<Answer> ask(NodeId neighbour, Question question, int limitMs) {
            return bus.request(Surveys.ASK, new Surveys.Ask(neighbour, question))
                    .timeout(limitMs, TimeUnit.MILLISECONDS);
        }
    }
}
