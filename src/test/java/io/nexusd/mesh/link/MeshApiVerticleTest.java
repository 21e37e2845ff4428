package io.nexusd.mesh.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Links;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Received;
import io.nexusd.client.Collector;
import io.nexusd.codec.MeshProtocol;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Envelope;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.proto.discovery.Beacon;
import io.nexusd.proto.mesh.EnvelopeBatch;
import io.nexusd.proto.mesh.InterestApplied;
import io.nexusd.proto.mesh.LinkFrame;
import io.nexusd.proto.mesh.LinkHeartbeat;
import io.nexusd.proto.mesh.LinkHello;
import io.nexusd.proto.mesh.MembersRequest;
import io.nexusd.proto.mesh.MessageEnvelope;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.proto.mesh.NodeStateRequest;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MeshApiVerticleTest {
    private static final long MINUTE_MS = 60_000;
    private static final NodeId SELF = new NodeId("self");
    private static final NodeIdentity IDENTITY =
            new NodeIdentity(SELF, "default", "me", new Endpoint("127.0.0.1", 1), 2, 2, "v", 3);

    private static final MethodDescriptor<LinkFrame, LinkFrame> LINK =
            method("Link", MethodType.BIDI_STREAMING, LinkFrame.getDefaultInstance(), LinkFrame.getDefaultInstance());
    private static final MethodDescriptor<NodeStateRequest, NodeState> STATE = method(
            "GetNodeState", MethodType.UNARY, NodeStateRequest.getDefaultInstance(), NodeState.getDefaultInstance());

    private final List<Envelope> routed = new CopyOnWriteArrayList<>();
    private final List<Links.PeerConnected> connected = new CopyOnWriteArrayList<>();
    private final AtomicInteger asked = new AtomicInteger();
    private final Queue<Promise<Received>> stalled = new ConcurrentLinkedQueue<>();
    private volatile boolean routerStalls;
    private volatile List<String> filters = List.of("a/#", "b");
    private volatile List<Envelope> retained = List.of(RETAINED);
    private Vertx vertx;
    private Bus bus;
    private ManagedChannel channel;

    private static <Q extends Message, R extends Message> MethodDescriptor<Q, R> method(
            String name, MethodType type, Q request, R response) {
        return MethodDescriptor.<Q, R>newBuilder()
                .setType(type)
                .setFullMethodName("nexusd.mesh.MeshService/" + name)
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
    }

    private static final Envelope RETAINED =
            new Envelope("r", "kept", Bytes.utf8("v"), "", 5, "n", true, "", 0, Map.of(), Envelope.NEVER);

    @BeforeEach
    void deploy() throws Exception {
        vertx = Vertx.vertx();
        bus = new Bus(vertx);
        Promise<Integer> port = Promise.promise();
        bus.on(Lifecycle.LISTENER_BOUND, bound -> port.complete(bound.port()));
        bus.on(Links.PEER_CONNECTED, connected::add);
        bus.answer(Routing.PEER_MESSAGES, messages -> {
            asked.incrementAndGet();
            messages.messages().forEach(message -> routed.add(message.envelope()));
            Promise<Received> taken = Promise.promise();
            if (routerStalls) {
                stalled.add(taken);
            } else {
                taken.complete(Received.WITHOUT_RECEIPTS);
            }
            return taken.future();
        });
        bus.answer(Links.INTEREST, () -> Future.succeededFuture(new Links.NodeInterest(SELF, filters, 77)));
        bus.answer(
                Links.MEMBERS,
                () -> Future.succeededFuture(
                        new Links.KnownMembers(List.of(new Links.KnownMember(SELF, "me", IDENTITY.mesh())))));
        LoadResult loaded = ConfigLoader.parse(
                new String[] {"--bind", "127.0.0.1", "--mesh-port", "0", "--name", "me"}, Map.of(), Path.of("target"));
        Settings settings = ((LoadResult.Loaded) loaded).config().settings();
        vertx.deployVerticle(new MeshApiVerticle(bus, settings, SELF, new Meters(new SimpleMeterRegistry())))
                .toCompletionStage()
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        int bound = port.future().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", bound)
                .usePlaintext()
                .build();
        Heartbeat heartbeat = new Heartbeat(SELF, "default", IDENTITY.mesh(), 2, 77, 0, 1, 2, false);
        bus.publish(Links.LOCAL_HEARTBEAT, new Links.LocalHeartbeat(IDENTITY, heartbeat, 5, 1000, 0, 0));
    }

    @AfterEach
    void close() throws Exception {
        channel.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static LinkFrame hello(String id, String cluster) {
        return LinkFrame.newBuilder()
                .setHello(LinkHello.newBuilder()
                        .setInstanceUuid(id)
                        .setClusterId(cluster)
                        .setName("peer")
                        .setRpcHost("10.0.0.1")
                        .setRpcPort(5671)
                        .setRole(LinkHello.Role.SERVER)
                        .setCapabilities(MeshProtocol.FLAGS)
                        .setProtocolVersion(2))
                .build();
    }

    private static LinkFrame batch(long first, int count) {
        EnvelopeBatch.Builder batch = EnvelopeBatch.newBuilder().setFirstSequence(first);
        for (int i = 0; i < count; i++) {
            batch.addEnvelopes(
                    MessageEnvelope.newBuilder().setMessageId("m" + (first + i)).setTopic("t"));
        }
        return LinkFrame.newBuilder().setBatch(batch).build();
    }

    private StreamObserver<LinkFrame> link(Collector<LinkFrame> answers) {
        return ClientCalls.asyncBidiStreamingCall(channel.newCall(LINK, CallOptions.DEFAULT), answers);
    }

    private static long acknowledged(Collector<LinkFrame> answers) {
        return answers.values().stream()
                .filter(LinkFrame::hasAck)
                .mapToLong(frame -> frame.getAck().getThroughSequence())
                .max()
                .orElse(0);
    }

    private static Status end(Collector<?> answers) {
        Throwable error = answers.awaitEnd();
        return error == null ? Status.OK : Status.fromThrowable(error);
    }

    private List<String> ids() {
        return routed.stream().map(Envelope::messageId).toList();
    }

    @Test
    void shouldAnswerAHelloAndPublishThePeer() {
        Collector<LinkFrame> answers = new Collector<>();
        StreamObserver<LinkFrame> link = link(answers);
        link.onNext(hello("peer-1", "default"));
        answers.awaitValues(2);
        LinkHello hello = answers.values().get(0).getHello();
        assertThat(hello.getInstanceUuid()).isEqualTo("self");
        assertThat(hello.getTopicStateHash()).isEqualTo(77);
        assertThat(hello.getLastSequence()).isZero();
        assertThat(answers.values().get(1).getHeartbeat().getMembersHash()).isEqualTo(5);
        await().until(() -> connected.size() == 1);
        assertThat(connected.get(0).peer().mesh()).isEqualTo(new Endpoint("10.0.0.1", 5671));
        assertThat(connected.get(0).fromIp()).isEqualTo("127.0.0.1");

        link.onNext(LinkFrame.newBuilder()
                .setMembersRequest(MembersRequest.getDefaultInstance())
                .build());
        answers.awaitValues(3);
        assertThat(answers.values().get(2).getMembers().getMembers(0).getInstanceUuid())
                .isEqualTo("self");
        link.onCompleted();
        assertThat(end(answers).isOk()).isTrue();
    }

    @Test
    void shouldPublishThatAPeerHasAppliedTheInterest() {
        List<Links.InterestConfirmed> confirmed = new CopyOnWriteArrayList<>();
        bus.on(Links.INTEREST_CONFIRMED, confirmed::add);
        StreamObserver<LinkFrame> link = link(new Collector<>());
        link.onNext(hello("peer-1", "default"));
        link.onNext(LinkFrame.newBuilder()
                .setInterestApplied(InterestApplied.newBuilder().setInterestRevision(12))
                .build());
        await().until(() -> !confirmed.isEmpty());
        assertThat(confirmed).containsExactly(new Links.InterestConfirmed(new NodeId("peer-1"), 12));
        link.onCompleted();
    }

    @Test
    void shouldRouteEachMessageOnceWhenItIsSentAgainOverANewLink() {
        Collector<LinkFrame> first = new Collector<>();
        StreamObserver<LinkFrame> link = link(first);
        link.onNext(hello("peer-1", "default"));
        link.onNext(batch(1, 100));
        link.onNext(batch(101, 100));
        await().until(() -> acknowledged(first) == 200);
        link.onError(new IllegalStateException("connection lost"));

        Collector<LinkFrame> second = new Collector<>();
        StreamObserver<LinkFrame> again = link(second);
        again.onNext(hello("peer-1", "default"));
        second.awaitValues(1);
        assertThat(second.values().get(0).getHello().getLastSequence()).isEqualTo(200);
        again.onNext(batch(151, 100));
        again.onNext(batch(300, 1));
        await().until(() -> acknowledged(second) == 300);
        List<String> expected = new java.util.ArrayList<>();
        IntStream.rangeClosed(1, 250).forEach(i -> expected.add("m" + i));
        expected.add("m300");
        assertThat(ids()).isEqualTo(expected);
    }

    /** Neither a sender's clock that is an hour ahead nor one that is an hour behind changes the lifetime of messages. */
    @ParameterizedTest
    @ValueSource(longs = {3_600_000, -3_600_000})
    void shouldMeasureLifetimesByTheClockOfTheSender(long aheadMs) {
        Collector<LinkFrame> answers = new Collector<>();
        StreamObserver<LinkFrame> link = link(answers);
        link.onNext(hello("peer-1", "default"));
        answers.awaitValues(2);
        long sentMs = System.currentTimeMillis() + aheadMs;
        link.onNext(aging(1, "unmeasured", sentMs - 4 * MINUTE_MS, sentMs));
        await().until(() -> routed.size() == 1);
        assertRemaining(routed.get(0), 6 * MINUTE_MS);

        // The echo of this node's heartbeat yields the difference of the clocks.
        long echo = answers.values().get(1).getHeartbeat().getSentAtMs();
        link.onNext(LinkFrame.newBuilder()
                .setHeartbeat(LinkHeartbeat.newBuilder()
                        .setBeacon(Beacon.newBuilder()
                                .setInstanceUuid("peer-1")
                                .setClusterId("default")
                                .setRpcIp("10.0.0.1")
                                .setRpcPort(5671)
                                .setProtocolVersion(2))
                        .setSentAtMs(System.currentTimeMillis() + aheadMs)
                        .setEchoSentAtMs(echo))
                .build());
        link.onNext(aging(2, "measured", sentMs - 4 * MINUTE_MS, sentMs));
        link.onNext(aging(3, "expired", sentMs - 10 * MINUTE_MS, sentMs));
        // The sender's clock is set, which invalidates the earlier measurement.
        link.onNext(aging(4, "stepped back", sentMs - 14 * MINUTE_MS, sentMs - 10 * MINUTE_MS));
        link.onNext(aging(5, "stepped forward", sentMs + 6 * MINUTE_MS, sentMs + 10 * MINUTE_MS));
        await().until(() -> routed.size() == 5);
        assertRemaining(routed.get(1), 6 * MINUTE_MS);
        assertThat(routed.get(2).expiredAt(System.nanoTime())).isTrue();
        assertRemaining(routed.get(3), 6 * MINUTE_MS);
        assertRemaining(routed.get(4), 6 * MINUTE_MS);
    }

    private static LinkFrame aging(long sequence, String id, long publishedMs, long sentMs) {
        return LinkFrame.newBuilder()
                .setBatch(EnvelopeBatch.newBuilder()
                        .setFirstSequence(sequence)
                        .setSentAtMs(sentMs)
                        .addEnvelopes(MessageEnvelope.newBuilder()
                                .setMessageId(id)
                                .setTopic("t")
                                .setTimestampMs(publishedMs)
                                .setTtlMs(10 * MINUTE_MS)))
                .build();
    }

    /** Up to a minute may have passed since the message was sent. */
    private static void assertRemaining(Envelope envelope, long remainingMs) {
        long actualMs = (envelope.expiresNs() - System.nanoTime()) / 1_000_000;
        assertThat(actualMs).as(envelope.messageId()).isBetween(remainingMs - MINUTE_MS, remainingMs + MINUTE_MS);
    }

    @Test
    void shouldRefuseInvalidHellosAndOtherClusters() {
        Collector<LinkFrame> foreign = new Collector<>();
        link(foreign).onNext(hello("peer-1", "blue"));
        Status refused = end(foreign);
        assertThat(refused.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(refused.getDescription()).contains("'default'").contains("'blue'");

        Collector<LinkFrame> withoutHello = new Collector<>();
        link(withoutHello).onNext(batch(1, 1));
        assertThat(end(withoutHello).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);

        Collector<LinkFrame> withoutId = new Collector<>();
        link(withoutId).onNext(hello("", "default"));
        assertThat(end(withoutId).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);

        Collector<LinkFrame> unnumbered = new Collector<>();
        StreamObserver<LinkFrame> link = link(unnumbered);
        link.onNext(hello("peer-1", "default"));
        link.onNext(batch(0, 3));
        assertThat(end(unnumbered).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(routed).isEmpty();
    }

    @Test
    void shouldTellAnOlderNodeHowToUpgrade() {
        LinkFrame.Builder older = hello("peer-1", "default").toBuilder();
        older.getHelloBuilder().setVersion("0.5.0").setCapabilities(MeshProtocol.FLAGS & ~0x80L);
        Collector<LinkFrame> answers = new Collector<>();

        link(answers).onNext(older.build());

        assertThat(end(answers).getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(end(answers).getDescription()).contains("0.5.0", "Upgrade all nodes to 0.6 first");
        assertThat(connected).isEmpty();
    }

    @Test
    void shouldAnswerItsOwnHelloWithoutPublishingAPeer() {
        Collector<LinkFrame> answers = new Collector<>();
        link(answers).onNext(hello("self", "default"));
        answers.awaitValues(1);
        Collector<LinkFrame> other = new Collector<>();
        link(other).onNext(hello("peer-2", "default"));
        await().until(() -> connected.size() == 1);
        assertThat(connected.get(0).peer().id()).isEqualTo(new NodeId("peer-2"));
    }

    @Test
    void shouldRefuseLinksWhileDraining() {
        Heartbeat leaving = new Heartbeat(SELF, "default", IDENTITY.mesh(), 2, 77, 0, 1, 2, true);
        bus.publish(Links.LOCAL_HEARTBEAT, new Links.LocalHeartbeat(IDENTITY, leaving, 5, 1000, 0, 0));
        await().until(() -> {
            Collector<LinkFrame> answers = new Collector<>();
            link(answers).onNext(hello("peer-1", "default"));
            await().until(() -> !answers.values().isEmpty() || answers.hasEnded());
            return answers.hasEnded() && end(answers).getCode() == Status.Code.UNAVAILABLE;
        });
    }

    @Test
    void shouldStopReadingALinkWhoseMessagesAreNotRouted() {
        routerStalls = true;
        Collector<LinkFrame> answers = new Collector<>();
        StreamObserver<LinkFrame> link = link(answers);
        link.onNext(hello("peer-1", "default"));
        answers.awaitValues(1);
        int batches = 400;
        for (int i = 0; i < batches; i++) {
            EnvelopeBatch.Builder batch = EnvelopeBatch.newBuilder().setFirstSequence(i + 1);
            batch.addEnvelopes(MessageEnvelope.newBuilder()
                    .setMessageId("m")
                    .setTopic("t")
                    .setPayload(ByteString.copyFrom(new byte[100_000])));
            link.onNext(LinkFrame.newBuilder().setBatch(batch).build());
        }
        // No further batch arrives once the windows of the call and of its stream are full.
        AtomicInteger before = new AtomicInteger();
        await().pollInterval(Duration.ofMillis(300)).until(() -> {
            int now = asked.get();
            return now > 0 && before.getAndSet(now) == now;
        });
        assertThat(asked.get()).isLessThan(40);
        assertThat(acknowledged(answers)).isZero();

        routerStalls = false;
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            for (var taken = stalled.poll(); taken != null; taken = stalled.poll()) {
                taken.complete(Received.WITHOUT_RECEIPTS);
            }
            return acknowledged(answers) == batches;
        });
        assertThat(routed).hasSize(batches);
    }

    @Test
    void shouldStateItsInterest() {
        NodeState state = ClientCalls.blockingUnaryCall(
                channel.newCall(STATE, CallOptions.DEFAULT), NodeStateRequest.getDefaultInstance());
        assertThat(state.getInstanceUuid()).isEqualTo("self");
        assertThat(state.getTopicsList()).containsExactly("a/#", "b");
        assertThat(state.getTopicStateHash()).isEqualTo(77);
        assertThat(state.getClusterId()).isEqualTo("default");
    }
}
