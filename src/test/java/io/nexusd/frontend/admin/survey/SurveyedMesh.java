package io.nexusd.frontend.admin.survey;

import static io.nexusd.testkit.Messages.parse;

import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Membership.State;
import io.nexusd.bus.Surveys.Lost;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.codec.SurveyRules;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.admin.GetMeshMemoryResponse;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.proto.survey.SurveyWire.NodeSummary;
import io.nexusd.proto.survey.SurveyWire.Question;
import io.nexusd.proto.survey.SurveyWire.Report;
import io.nexusd.proto.survey.SurveyWire.Subject;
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

/** Surveyors with the production rules on a simulated clock and network. Node 0 asks. */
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
            nodes.add(new NodeIdentity(id, "plant", "node-" + i, mesh, 5672, 2, "0.2.0", 1_800_000_000_000L));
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
        Future<Result> result =
                surveyors.get(0).take(Question.newBuilder().setSubject(subject).build());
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
        public Future<Answer> own(Question question, Peers members) {
            Answer.Builder answer = Answer.newBuilder();
            Report.Builder report =
                    answer.addReportsBuilder().setNode(nodes.get(index).id().value());
            switch (question.getSubject()) {
                case SUBJECT_SUMMARY -> report.setSummary(summary(index));
                case SUBJECT_GROUPS ->
                    answer.addGroupsBuilder()
                            .setGroup("$share/resize/images/#")
                            .setWaiting(1)
                            .setOldestAgeMs(index)
                            .setWorkers(2);
                case SUBJECT_CONFIG -> {
                    Config.Builder config = answer.addConfigsBuilder();
                    IntStream.range(0, 100)
                            .forEach(key -> config.addValuesBuilder()
                                    .setKey("some.key-" + key)
                                    .setValue(index == 7 ? "other" : "usual"));
                    report.setConfig(0);
                }
                default ->
                    answer.setResponse(parse(GetMeshMemoryResponse.class, "nodes { name: 'node-" + index + "' }")
                            .toByteString());
            }
            return Future.succeededFuture(answer.build());
        }

        @Override
        public Future<Answer> ask(NodeId neighbour, Question question, int limitMs) {
            int to = indexes.get(neighbour);
            Promise<Answer> reply = Promise.promise();
            calls[index]++;
            after(limitMs, () -> reply.tryFail(new TimeoutException()));

            bytesReceived[to] += question.getSerializedSize();
            if (!hung.contains(to)) {
                after(
                        random.nextInt(MAX_DELAY_MS),
                        () -> surveyors
                                .get(to)
                                .onAsked(SurveyRules.checked(question))
                                .onSuccess(answer -> sendBack(to, answer, reply)));
            }
            return reply.future();
        }

        private void sendBack(int from, Answer answer, Promise<Answer> reply) {
            if (!stalling.contains(from)) {
                bytesReceived[index] += answer.getSerializedSize();
                after(random.nextInt(MAX_DELAY_MS), () -> reply.tryComplete(SurveyRules.checked(answer)));
            }
        }
    }

    /** Node 7 loses messages. */
    NodeSummary summary(int index) {
        NodeSummary.Builder summary = parse(NodeSummary.class, """
    self { cluster_id: "plant" rpc_port: 5671 app_port: 5672 protocol_version: 2 version: "0.2.0" started_at_ms: 1800000000000 }
    ready: true
    backlog { subscribers: 3 links: 2 jobs: 1 }
    subscribers { total: 20 }
    usage { cpu_percent: 5 processors: 2 heap_used_bytes: 40000000 heap_max_bytes: 256000000 resident_bytes: 120000000
            app_connections: 3 mesh_connections: 16 }
    """).toBuilder().setMembers(nodes.size() - 1);
        summary.getSelfBuilder()
                .setName(nodes.get(index).name())
                .setRpcHost(nodes.get(index).mesh().host());
        if (index == 7) {
            summary.mergeFrom(parse(NodeSummary.class, """
    losses { dropped: 1200 gaps: 1 last_ago_ms: 500 dropped_since_start: 5000
             topics { topic: "a/b" dropped { key: "queue_full" value: 5000 } } }
    subscribers { slow: 1 slowest { application: "app" filters: "a/#" queue_depth: 100 queue_limit: 100 dropped: 5000 } }
    """));
        }
        for (int other : neighbours.get(index)) {
            summary.addContactsBuilder()
                    .setNode(nodes.get(other).id().value())
                    .setNeighbour(true)
                    .setLinked(true)
                    .setSilentMs(400)
                    .setEncrypted(true)
                    .setRoundTripUs(300)
                    .setClockAheadMs(-2);
        }
        return summary.build();
    }
}
