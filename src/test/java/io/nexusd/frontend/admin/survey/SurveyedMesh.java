package io.nexusd.frontend.admin.survey;

import io.nexusd.bus.Configuration.Shared;
import io.nexusd.bus.Configuration.SharedValue;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.bus.Surveys.Answer;
import io.nexusd.bus.Surveys.Lost;
import io.nexusd.bus.Surveys.Question;
import io.nexusd.bus.Surveys.Report;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.bus.Surveys.Subject;
import io.nexusd.codec.SurveyCodec;
import io.nexusd.model.Capability;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.NodeSummary;
import io.nexusd.model.note.JobNote.Figures;
import io.nexusd.proto.survey.SurveyWire;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** Surveyors with the production codec on a simulated clock and network. Node 0 asks. */
final class SurveyedMesh {
    private static final int RINGS = 4;
    private static final int MAX_DELAY_MS = 20;

    /** Nodes that do nothing. */
    final Set<Integer> hung = new HashSet<>();
    /** Nodes that pass a question on and then do nothing. */
    final Set<Integer> stalling = new HashSet<>();

    final List<NodeIdentity> nodes = new ArrayList<>();
    final int[] calls;
    final long[] bytesReceived;
    long nowMs;

    private record Event(long atMs, long order, Runnable action) {}

    private final Random random;
    private final List<Set<Integer>> neighbours = new ArrayList<>();
    private final List<Surveyor> surveyors = new ArrayList<>();
    private final Map<NodeId, Integer> indexes = new HashMap<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::order));
    private long order;

    /** Up to 32 nodes are a full mesh. */
    SurveyedMesh(int size, long seed) {
        random = new Random(seed);
        calls = new int[size];
        bytesReceived = new long[size];
        List<Integer> ring = new ArrayList<>(IntStream.range(0, size).boxed().toList());
        for (int i : ring) {
            NodeId id = new NodeId(new UUID(random.nextLong(), i).toString());
            Endpoint mesh = new Endpoint("10.0." + i / 250 + "." + (i % 250 + 1), 5671);
            nodes.add(new NodeIdentity(
                    id, "plant", "node-" + i, mesh, 5672, 2, "0.2.0", 1_800_000_000_000L, Capability.ALL));
            indexes.put(id, i);
            neighbours.add(new HashSet<>(size <= 32 ? ring : List.of()));
            neighbours.get(i).remove(i);
            surveyors.add(new Surveyor(new Simulated(i)));
        }
        for (int r = 0; r < RINGS; r++) {
            Collections.shuffle(ring, random);
            for (int i = 0; i < size; i++) {
                neighbours.get(ring.get(i)).add(ring.get((i + 1) % size));
                neighbours.get(ring.get((i + 1) % size)).add(ring.get(i));
            }
        }
    }

    Set<Integer> neighboursOf(int node) {
        return neighbours.get(node);
    }

    Result take(Subject subject) {
        Future<Result> result = surveyors.get(0).take(subject);
        while (!result.isComplete()) {
            Event next = events.remove();
            nowMs = next.atMs();
            next.action().run();
        }
        return result.toCompletionStage().toCompletableFuture().join();
    }

    void after(long ms, Runnable action) {
        events.add(new Event(nowMs + ms, order++, action));
    }

    private final class Simulated implements Surveyor.Node {
        private final int index;

        Simulated(int index) {
            this.index = index;
        }

        /** Only the asking node needs the members that are no neighbours. */
        @Override
        public Future<Peers> members() {
            IntStream known = index == 0
                    ? IntStream.range(1, nodes.size())
                    : neighbours.get(index).stream().mapToInt(Integer::intValue);
            return Future.succeededFuture(
                    new Peers(nodes.get(index), known.mapToObj(this::view).toList()));
        }

        @Override
        public List<Lost> lost() {
            return List.of();
        }

        private PeerView view(int other) {
            boolean isNeighbour = neighbours.get(index).contains(other);
            return new PeerView(
                    nodes.get(other),
                    State.ALIVE,
                    0,
                    0,
                    List.of(),
                    isNeighbour,
                    Optional.empty(),
                    Optional.empty(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    isNeighbour);
        }

        @Override
        public Future<Answer> own(Subject subject, Peers members) {
            Shared config = new Shared(IntStream.range(0, 100)
                    .mapToObj(key -> new SharedValue("some.key-" + key, index == 7 ? "other" : "usual", false))
                    .toList());
            Report report = new Report(
                    nodes.get(index).id(),
                    subject == Subject.SUMMARY ? Optional.of(summary(index)) : Optional.empty(),
                    subject == Subject.CONFIG ? Optional.of(config) : Optional.empty());
            Figures group =
                    new Figures("$share/resize/images/#", 1, 0, 0, index, 0, 0, 2, 0, false, 0, 0, 0, 0, List.of(), 0);
            return Future.succeededFuture(
                    new Answer(List.of(report), Map.of(), subject == Subject.GROUPS ? List.of(group) : List.of()));
        }

        @Override
        public Future<Answer> ask(NodeId neighbour, Question question, int limitMs) {
            int to = indexes.get(neighbour);
            Promise<Answer> reply = Promise.promise();
            calls[index]++;
            after(limitMs, () -> reply.tryFail(new TimeoutException()));
            SurveyWire.Question sent = SurveyCodec.toWire(question);
            bytesReceived[to] += sent.getSerializedSize();
            if (!hung.contains(to)) {
                after(
                        random.nextInt(MAX_DELAY_MS),
                        () -> surveyors
                                .get(to)
                                .onAsked(SurveyCodec.fromWire(sent))
                                .onSuccess(answer -> sendBack(to, SurveyCodec.toWire(answer), reply)));
            }
            return reply.future();
        }

        private void sendBack(int from, SurveyWire.Answer answer, Promise<Answer> reply) {
            if (!stalling.contains(from)) {
                bytesReceived[index] += answer.getSerializedSize();
                after(random.nextInt(MAX_DELAY_MS), () -> reply.tryComplete(SurveyCodec.fromWire(answer)));
            }
        }
    }

    /** Node 7 loses messages. */
    NodeSummary summary(int index) {
        boolean loses = index == 7;
        return new NodeSummary(
                nodes.get(index),
                true,
                nodes.size() - 1,
                loses
                        ? new NodeSummary.Losses(
                                1200,
                                1,
                                OptionalLong.of(500),
                                5000,
                                List.of(new NodeSummary.LosingTopic("a/b", Map.of("queue_full", 5000L))))
                        : new NodeSummary.Losses(0, 0, OptionalLong.empty(), 0, List.of()),
                new NodeSummary.Backlog(3, 2, 1),
                new NodeSummary.Subscribers(
                        20,
                        loses ? 1 : 0,
                        loses
                                ? List.of(new NodeSummary.SlowSubscriber("app", List.of("a/#"), 100, 100, 5000))
                                : List.of()),
                new NodeSummary.Usage(5, 2, 40_000_000, 256_000_000, 120_000_000, 3, 16),
                neighbours.get(index).stream()
                        .map(other -> new NodeSummary.Contact(
                                nodes.get(other).id(),
                                true,
                                false,
                                true,
                                400,
                                0,
                                Optional.of(true),
                                OptionalLong.of(300),
                                OptionalLong.of(-2)))
                        .toList());
    }
}
