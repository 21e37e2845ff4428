package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LocalHeartbeat;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.MessageCounts;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Forward;
import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.core.memory.Holder;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.Rounds;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.Timeout;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/** In any order of changes to links and members, every message for a peer is forwarded, dropped, redelivered or still queued. */
@ExtendWith(VertxExtension.class)
@Timeout(value = 5, timeUnit = TimeUnit.MINUTES)
class ChannelsTest {
    private static final int SEEDS = Rounds.of(1_000);
    private static final int STEPS = 60;
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    /** Marks the end of one run among the redelivered messages. */
    private static final Routing.Redeliver END = new Routing.Redeliver(List.of());

    /** The runs drop many messages, and the log would contain a warning for each. */
    @BeforeAll
    static void beSilent() {
        setLevel(Level.OFF);
    }

    @AfterAll
    static void speakAgain() {
        setLevel(null);
    }

    private static void setLevel(Level level) {
        ((Logger) LoggerFactory.getLogger("io.nexusd.mesh.dialer")).setLevel(level);
    }

    @Test
    void shouldTakeALinkThatBreaksInAWriteForBroken(Vertx vertx, VertxTestContext context) {
        vertx.runOnContext(v -> context.verify(() -> {
            Run run = new Run(vertx, new Bus(vertx), new Random(1));
            FakeLink breaking = run.linkUp(A);
            FakeLink other = run.linkUp(B);
            run.channels.memberUp(A);
            run.channels.memberUp(B);
            breaking.breaksInWrite = true;
            Future<?> queued = run.forward(List.of(A, B), Envelope.NEVER);
            assertThat(queued.succeeded()).isTrue();
            assertThat(run.channels.isLinked(A)).isFalse();
            assertThat(run.channels.waitingFor(A)).isEqualTo(1);
            assertThat(other.lastSent).as("sent to the other one").isEqualTo(1);
            FakeLink next = run.linkUp(A);
            assertThat(next.lastSent).as("sent again").isEqualTo(1);
            next.acknowledge(1);
            other.acknowledge(1);
            assertThat(run.unaccounted()).isZero();
            assertThat(run.channels.waiting()).isZero();
            context.completeNow();
        }));
    }

    @Test
    void shouldSendAWaitingMessageOnceANewLinkHasMadeRoom(Vertx vertx, VertxTestContext context) {
        vertx.runOnContext(v -> context.verify(() -> {
            Run run = new Run(vertx, new Bus(vertx), new Random(1));
            TestSettings settings = new TestSettings();
            settings.outboundQueueLimit = 1;
            settings.policy = BackpressurePolicy.BLOCK;
            run.settings = settings.build();
            run.channels.memberUp(A);
            FakeLink first = run.linkUp(A);
            run.forward(List.of(A), Envelope.NEVER);
            Future<?> waiting = run.forward(List.of(A), Envelope.NEVER);
            assertThat(waiting.isComplete()).isFalse();
            first.broke();
            FakeLink next = run.linkUp(A);
            assertThat(next.lastSent).isEqualTo(2);
            assertThat(waiting.succeeded()).isTrue();
            next.acknowledge(2);
            assertThat(run.unaccounted()).isZero();
            assertThat(run.channels.waiting()).isZero();
            context.completeNow();
        }));
    }

    @Test
    void shouldShareOneBudgetAndLeaveRoomForAPeerThatReads(Vertx vertx, VertxTestContext context) {
        vertx.runOnContext(v -> context.verify(() -> {
            Run run = new Run(vertx, new Bus(vertx), new Random(1));
            TestSettings settings = new TestSettings();
            settings.outboundQueueBytes = 10_000;
            settings.outboundTotalBytes = 50_000;
            run.settings = settings.build();
            run.channels.applyLimits();
            List<NodeId> stalled =
                    IntStream.range(0, 50).mapToObj(i -> new NodeId("s" + i)).toList();
            stalled.forEach(run.channels::memberUp);
            for (int i = 0; i < 600; i++) {
                run.forward(stalled, Envelope.NEVER);
            }
            assertThat(run.channels.bytes()).isBetween(40_000L, 52_000L);

            run.channels.memberUp(A);
            FakeLink reading = run.linkUp(A);
            for (int i = 1; i <= 100; i++) {
                run.forward(List.of(A), Envelope.NEVER);
                reading.acknowledge(i);
            }
            assertThat(reading.lastSent).isEqualTo(100);
            assertThat(run.unaccounted()).isZero();
            stalled.forEach(id -> run.channels.memberDown(id, Optional.empty()));
            assertThat(run.channels.bytes()).isZero();
            context.completeNow();
        }));
    }

    @Test
    void shouldChargeTheMessagesThatItKeepsForARestartedPeer(Vertx vertx, VertxTestContext context) {
        vertx.runOnContext(v -> context.verify(() -> {
            Bus bus = new Bus(vertx);
            Run run = new Run(vertx, bus, new Random(1));
            run.channels.memberUp(A);
            run.forward(List.of(A), Envelope.NEVER);
            long queued = bus.memory().held(Holder.LINKS);

            run.channels.memberDown(A, Optional.of(B));
            assertThat(bus.memory().held(Holder.LINKS)).isPositive().isEqualTo(queued);

            run.channels.memberUp(B);
            run.channels.routed(new Interests.PeerRoutes(B, List.of("#")));
            assertThat(run.channels.waitingFor(B)).isOne();
            assertThat(bus.memory().held(Holder.LINKS)).isEqualTo(queued);
            context.completeNow();
        }));
    }

    @Test
    void shouldLoseALinkThatBreaksWhileAllAreNotified(Vertx vertx, VertxTestContext context) {
        vertx.runOnContext(v -> context.verify(() -> {
            Run run = new Run(vertx, new Bus(vertx), new Random(1));
            run.linkUp(A);
            run.linkUp(B);
            run.channels.links().forEach(link -> ((FakeLink) link).broke());
            assertThat(run.channels.links()).isEmpty();
            context.completeNow();
        }));
    }

    @Test
    void shouldAccountForEveryMessageInAnyOrderOfEvents(Vertx vertx, VertxTestContext context) {
        Bus bus = new Bus(vertx);
        long[] redelivered = {0};
        List<Run> over = new ArrayList<>();
        vertx.runOnContext(v -> {
            bus.on(Routing.REDELIVER, handover -> {
                redelivered[0] += handover.messages().size();
                if (!handover.messages().isEmpty()) {
                    return;
                }
                // All messages of this run were sent before the marker.
                Run run = over.remove(0);
                context.verify(() -> assertThat(run.unaccounted()).as(run.name).isEqualTo(redelivered[0]));
                redelivered[0] = 0;
                if (run.seed == SEEDS) {
                    context.completeNow();
                }
            });
            context.verify(() -> {
                for (int seed = 1; seed <= SEEDS; seed++) {
                    Run run = new Run(vertx, bus, new Random(seed));
                    run.name = "seed " + seed;
                    run.seed = seed;
                    run.groups = seed % 2 == 0;
                    run.perform();
                    over.add(run);
                    bus.publish(Routing.REDELIVER, END);
                }
            });
        });
    }

    /** A random sequence of events for the channels to a few nodes. */
    private static final class Run {
        final Random random;
        final SimpleMeterRegistry registry = new SimpleMeterRegistry();
        final Meters meters = new Meters(registry);
        final Channels channels;
        /** All nodes, including later ones. A successor has a higher number. */
        final List<NodeId> ids =
                IntStream.range(0, 6).mapToObj(i -> new NodeId("n" + i)).toList();
        /** The last sequence number that each node has received, acknowledged or not. */
        final Map<NodeId, Long> taken = new HashMap<>();

        String name = "";
        int seed;
        boolean groups;
        private Settings settings;
        private int messages;

        Run(Vertx vertx, Bus bus, Random random) {
            this.random = random;
            changeSettings();
            channels = new Channels(vertx, bus, meters, () -> settings, (id, reason) -> {});
        }

        void perform() {
            for (int i = 0; i < STEPS; i++) {
                step();
                if (!groups) {
                    assertThat(unaccounted()).as("%s step %d", name, i).isZero();
                }
            }
            ids.forEach(id -> channels.memberDown(id, Optional.empty()));
            channels.reap(Long.MAX_VALUE / 2);
            assertThat(channels.waiting()).as(name).isZero();
            assertThat(channels.bytes()).as(name).isZero();
        }

        private void step() {
            NodeId id = ids.get(random.nextInt(ids.size()));
            FakeLink link = (FakeLink) channels.link(id);
            switch (random.nextInt(13)) {
                case 0, 1, 2, 3 ->
                    forward(
                            ids.stream().filter(to -> random.nextBoolean()).toList(),
                            random.nextInt(5) > 0 ? Envelope.NEVER : System.nanoTime() + random.nextInt(300_000));
                case 4, 5 -> {
                    if (link == null) {
                        linkUp(id);
                    } else {
                        link.acknowledgeSome();
                    }
                }
                case 6 -> channels.memberUp(id);
                case 7 -> {
                    if (link != null && random.nextBoolean()) {
                        link.broke();
                    } else if (link != null) {
                        link.breaksInWrite = true;
                    }
                }
                case 8 -> {
                    NodeId successor = ids.get(random.nextInt(ids.size()));
                    channels.memberDown(
                            id,
                            random.nextBoolean() && !successor.equals(id) ? Optional.of(successor) : Optional.empty());
                }
                case 9 ->
                    channels.routed(new Interests.PeerRoutes(id, List.of(random.nextBoolean() ? "#" : "topic/1")));
                case 10 -> channels.reap(System.nanoTime());
                case 11 -> {
                    changeSettings();
                    channels.applyLimits();
                }
                default -> {
                    if (link != null && random.nextBoolean()) {
                        link.slow = !link.slow;
                        link.listener.onWritable();
                    } else if (random.nextBoolean()) {
                        channels.unlink(id);
                    } else {
                        channels.closeUnverified();
                    }
                }
            }
        }

        private void changeSettings() {
            TestSettings changed = new TestSettings();
            changed.outboundQueueLimit = 1 + random.nextInt(random.nextBoolean() ? 5 : 1_000);
            changed.policy = BackpressurePolicy.values()[random.nextInt(BackpressurePolicy.values().length)];
            settings = changed.build();
        }

        FakeLink linkUp(NodeId id) {
            FakeLink link = new FakeLink(this, id);
            channels.linked(link);
            return link;
        }

        Future<?> forward(List<NodeId> to, long expiresNs) {
            String topic = "topic/" + random.nextInt(2);
            Envelope envelope =
                    new Envelope("m" + messages++, topic, Bytes.EMPTY, "", 0, "n", false, "", 0, Map.of(), expiresNs);
            List<Receiver> receivers = to.stream().map(this::receiver).toList();
            meters.targets(receivers.size());
            return channels.forward(new Forward(List.of(new Forwarding(envelope, receivers))));
        }

        private Receiver receiver(NodeId id) {
            List<String> shares = !groups || random.nextInt(3) > 0
                    ? List.of()
                    : random.nextBoolean() ? List.of("$share/g/#") : List.of("$share/g/#", "$share/h/#");
            return new Receiver(id, shares.isEmpty() || random.nextBoolean(), shares, 0);
        }

        /** Returns the number of targets that are neither forwarded, dropped nor queued. */
        long unaccounted() {
            return MessageCounts.of(registry, "targets")
                    - MessageCounts.of(registry, "forwarded")
                    - MessageCounts.of(registry, "dropped")
                    - channels.waiting();
        }
    }

    /** A link to a node that accepts messages until the link breaks, and acknowledges them at random times. */
    private static final class FakeLink implements Link {
        private final Run run;
        private final NodeId id;
        private final long lastReceivedSequence;
        private Listener listener;
        private long lastSent;
        private long lastAcknowledged;
        private boolean breaksInWrite;
        private boolean slow;
        private boolean broken;
        private boolean closed;

        FakeLink(Run run, NodeId id) {
            this.run = run;
            this.id = id;
            this.lastReceivedSequence = run.taken.getOrDefault(id, 0L);
            this.lastAcknowledged = lastReceivedSequence;
        }

        void acknowledgeSome() {
            long through = Math.min(lastSent, run.taken.getOrDefault(id, 0L));
            if (through > lastAcknowledged) {
                acknowledge(through - run.random.nextInt((int) (through - lastAcknowledged)));
            }
        }

        void acknowledge(long through) {
            lastAcknowledged = through;
            listener.onAcknowledged(through);
        }

        void broke() {
            if (!broken && !closed) {
                broken = true;
                listener.onBroken(LinkEnd.failure("broken"));
            }
        }

        @Override
        public NodeIdentity peer() {
            return new NodeIdentity(id, "c", "name", dialed(), 0, 2, "", 0);
        }

        @Override
        public Endpoint dialed() {
            return new Endpoint("h", 1);
        }

        @Override
        public long topicHash() {
            return 0;
        }

        @Override
        public long lastReceivedSequence() {
            return lastReceivedSequence;
        }

        @Override
        public void listen(Listener newListener) {
            listener = newListener;
        }

        @Override
        public boolean writable() {
            return !broken && !slow;
        }

        @Override
        public void send(Outbox.Batch batch) {
            assertThat(broken || closed).as("sent over a dead link").isFalse();
            lastSent = batch.firstSequence() + batch.entries().size() - 1;
            if (!breaksInWrite || run.random.nextBoolean()) {
                run.taken.merge(id, lastSent, Math::max);
            }
            if (breaksInWrite) {
                broke();
            }
        }

        @Override
        public void sendHeartbeat(LocalHeartbeat heartbeat) {}

        @Override
        public void sendIdentity(LocalHeartbeat own) {}

        @Override
        public Future<NodeInterest> fetchInterest() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Future<KnownMembers> fetchMembers() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Future<Config> fetchConfig() {
            return Future.failedFuture("not used");
        }

        @Override
        public Future<Peers> fetchView() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Future<Retention.Digest> fetchRetainedDigest(List<Long> bucketHashes, int fromBucket) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Future<Retention.Messages> fetchRetained(List<String> topics) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long lastMessageMonoMs() {
            return 0;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
