package io.nexusd.frontend.admin.survey;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Surveys;
import io.nexusd.bus.Surveys.Answer;
import io.nexusd.bus.Surveys.Question;
import io.nexusd.bus.Surveys.Report;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.bus.Surveys.Subject;
import io.nexusd.frontend.admin.inspect.OwnSummary;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.JobNote.Figures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Connects the {@link Surveyor} to the bus. Runs on the event loop of the admin port, and has no timer while nobody asks. */
public final class SurveyService {
    /** Bounds the surveys that any number of consoles of one node cause. */
    private static final long SUMMARIES_KEPT_MS = 2_000;

    private final Vertx vertx;
    private final Bus bus;
    private final OwnSummary summary;
    private final LostMembers lost = new LostMembers();
    private final Surveyor surveyor = new Surveyor(new OverTheBus());
    private final Map<Subject, Future<Result>> shared = new EnumMap<>(Subject.class);

    public SurveyService(Vertx vertx, Bus bus, OwnSummary summary) {
        this.vertx = vertx;
        this.bus = bus;
        this.summary = summary;
    }

    /** Answers the queries on the calling event loop. */
    public void listen() {
        bus.on(Membership.PEER_UP, up -> lost.onUp(up.peer()));
        bus.on(Membership.PEER_DOWN, down -> lost.onDown(down, MonotonicClock.nowMs()));
        bus.answer(Surveys.TAKE, this::take);
        bus.answer(Surveys.ASKED, surveyor::onAsked);
    }

    private Future<Result> take(Subject subject) {
        Future<Result> result = shared.get(subject);
        if (result == null) {
            result = surveyor.take(subject);
            shared.put(subject, result);
            result.onComplete(done -> {
                if (done.succeeded() && subject == Subject.SUMMARY) {
                    vertx.setTimer(SUMMARIES_KEPT_MS, timer -> shared.remove(subject));
                } else {
                    shared.remove(subject);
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
        public Future<Answer> own(Subject subject, Peers members) {
            NodeId self = members.self().id();
            return switch (subject) {
                case SUMMARY ->
                    summary.read(members)
                            .map(own -> answer(new Report(self, Optional.of(own), Optional.empty()), List.of()));
                case CONFIG ->
                    bus.request(Configuration.SHARED)
                            .map(own -> answer(new Report(self, Optional.empty(), Optional.of(own)), List.of()));
                case GROUPS ->
                    bus.request(Jobs.FIGURES)
                            .map(own -> answer(new Report(self, Optional.empty(), Optional.empty()), own.groups()));
            };
        }

        private static Answer answer(Report report, List<Figures> groups) {
            return new Answer(List.of(report), Map.of(), groups);
        }

        @Override
        public Future<Answer> ask(NodeId neighbour, Question question, int limitMs) {
            return bus.request(Surveys.ASK, new Surveys.Ask(neighbour, question))
                    .timeout(limitMs, TimeUnit.MILLISECONDS);
        }
    }
}
