package io.nexusd.core.session.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.AwaitInterest;
import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.bus.MessageCounts;
import io.nexusd.bus.Routing;
import io.nexusd.core.routing.RouterVerticle;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.FlushListener;
import io.nexusd.core.session.MemorySink;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.ResumeOptions;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.Rounds;
import io.nexusd.testkit.TestSettings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.junit5.Timeout;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Whatever subscribers do, every publish gets a response, and every message is finally delivered or counted as dropped. */
@ExtendWith(VertxExtension.class)
@Timeout(value = 5, timeUnit = TimeUnit.MINUTES)
class SessionsTest {
    private static final int SEEDS = Rounds.of(10);
    private static final int STEPS = 200;
    private static final Caller CALLER = Caller.anonymous("127.0.0.1:1", true);

    @Test
    void shouldAnswerEveryPublishAndAccountForEveryMessage(Vertx vertx, VertxTestContext context) {
        Bus bus = new Bus(vertx);
        Future<Void> done = Future.succeededFuture();
        for (int seed = 1; seed <= SEEDS; seed++) {
            int current = seed;
            done = done.compose(v -> run(vertx, bus, current));
        }
        done.onComplete(context.succeedingThenComplete());
    }

    private static Future<Void> run(Vertx vertx, Bus bus, int seed) {
        Life life = new Life(bus, seed);
        RouterVerticle router = new RouterVerticle(bus, life.settings, new NodeId("n"), 0, life.meters);
        return vertx.deployVerticle(router)
                .compose(routerId -> vertx.deployVerticle(life)
                        .compose(lifeId -> life.done.future().compose(v -> vertx.undeploy(lifeId)))
                        .compose(v -> vertx.undeploy(routerId)));
    }

    /** A frontend with a few subscribers, and a publisher. */
    private static final class Life extends VerticleBase {
        final Promise<Void> done = Promise.promise();
        final SimpleMeterRegistry registry = new SimpleMeterRegistry();
        final Meters meters = new Meters(registry);
        final Bus bus;
        final int seed;
        final Random random;
        final List<MemorySink> sinks = new ArrayList<>();
        final List<Future<?>> publishes = new ArrayList<>();
        Settings settings;
        private Sessions sessions;
        private int ids;

        Life(Bus bus, int seed) {
            this.bus = bus;
            this.seed = seed;
            random = new Random(seed);
            changeSettings();
        }

        @Override
        public Future<?> start() {
            SessionRules rules = new SessionRules(() -> settings, () -> Access.OPEN, new Audit(meters.security()));
            sessions = new Sessions(vertx, bus, new NodeId("n"), meters, rules, new SecureRandom(), FlushListener.NONE);
            sessions.start();
            bus.answer(Membership.AWAIT_INTEREST, this::awaitInterest);
            vertx.runOnContext(v -> step(STEPS));
            return Future.succeededFuture();
        }

        /** The other nodes know a subscription after a few steps. */
        private Future<InformedMembers> awaitInterest(AwaitInterest wait) {
            return vertx.timer(wait.withinMs(), TimeUnit.MILLISECONDS).map(v -> new InformedMembers(1, 1));
        }

        private void step(int left) {
            if (left == 0) {
                finish();
                return;
            }
            try {
                for (int i = random.nextInt(4); i >= 0; i--) {
                    act();
                }
            } catch (RuntimeException | AssertionError e) {
                done.tryFail(e);
                return;
            }
            bus.request(Interests.TOPICS).onSuccess(topics -> step(left - 1)).onFailure(done::tryFail);
        }

        private void act() {
            MemorySink sink = sinks.isEmpty() ? null : sinks.get(random.nextInt(sinks.size()));
            String id = sink == null || sink.notices.isEmpty()
                    ? null
                    : ((Notice.SubscriptionInfo) sink.notices.get(0)).id();
            switch (random.nextInt(14)) {
                case 0, 1, 2, 3, 4 -> publish();
                case 5 -> {
                    String group = random.nextInt(3) == 0 ? "g" : "";
                    List<String> filters = List.of(random.nextBoolean() ? "#" : "t1");
                    sessions.subscribe(CALLER, options(filters, group, random.nextInt(10)), newSink());
                }
                case 6, 7 -> {
                    if (sink != null && sink.slow) {
                        sink.resume();
                    } else if (sink != null) {
                        sink.slow = true;
                    }
                }
                case 8 -> {
                    if (sink != null) {
                        sink.close();
                    }
                }
                case 9 -> {
                    if (id != null) {
                        unsubscribe(id);
                    }
                }
                case 10 -> {
                    if (id != null) {
                        SubscribeOptions options = options(List.of("#"), "g", 0);
                        sessions.resume(
                                CALLER, new ResumeOptions(id, false, List.of(), options, Optional.empty()), newSink());
                    }
                }
                case 11, 12 -> {
                    if (id != null) {
                        report(id, sink.messages);
                    }
                }
                default -> {
                    changeSettings();
                    sessions.applyLimits();
                }
            }
        }

        private SubscribeOptions options(List<String> filters, String group, int maxQueued) {
            Optional<AcknowledgementRules> acknowledgement = random.nextInt(3) > 0
                    ? Optional.empty()
                    : Optional.of(new AcknowledgementRules(
                            1 + random.nextInt(20),
                            random.nextInt(50),
                            random.nextInt(3),
                            random.nextBoolean() ? "t2" : ""));
            return new SubscribeOptions(
                    "", filters, group, maxQueued, false, false, acknowledgement, Optional.empty(), random.nextInt(4));
        }

        /** Acknowledges or rejects deliveries, including some that are not outstanding. */
        private void report(String id, List<QueuedMessage> received) {
            long last =
                    received.isEmpty() ? 0 : received.get(received.size() - 1).deliveryId();
            Acknowledgement report = random.nextBoolean()
                    ? new Acknowledgement(id, List.of(), last, List.of(), 0)
                    : new Acknowledgement(id, List.of(), 0, List.of(last), random.nextInt(3));
            try {
                sessions.acknowledge(CALLER, report);
            } catch (SessionException e) {
                assertThat(e.reason())
                        .isIn(SessionException.Reason.NOT_FOUND, SessionException.Reason.FAILED_PRECONDITION);
            }
        }

        private void unsubscribe(String id) {
            try {
                sessions.unsubscribe(CALLER, id, random.nextBoolean());
            } catch (SessionException e) {
                assertThat(e.reason()).isEqualTo(SessionException.Reason.NOT_FOUND);
            }
        }

        private MemorySink newSink() {
            MemorySink sink = new MemorySink();
            sink.slow = random.nextInt(3) == 0;
            sinks.add(sink);
            return sink;
        }

        private void publish() {
            List<Envelope> burst = new ArrayList<>();
            for (int i = random.nextInt(20); i >= 0; i--) {
                long expiresNs = random.nextInt(4) > 0 ? Envelope.NEVER : System.nanoTime() + random.nextInt(3_000_000);
                burst.add(message("t" + random.nextInt(3), expiresNs));
            }
            publishes.add(bus.request(Routing.PUBLISH, new Routing.Publish(burst)));
        }

        private Envelope message(String topic, long expiresNs) {
            return new Envelope("m" + ids++, topic, Bytes.EMPTY, "", 0, "n", false, "", 0, Map.of(), expiresNs);
        }

        private void changeSettings() {
            TestSettings changed = new TestSettings();
            changed.subscriberQueueLimit = 1 + random.nextInt(random.nextBoolean() ? 5 : 100);
            changed.policy = BackpressurePolicy.values()[random.nextInt(BackpressurePolicy.values().length)];
            changed.blockTimeoutMs = 1 + random.nextInt(20);
            settings = changed.build();
        }

        /** Streams that stay slow delay publishes for a limited time only. */
        private void finish() {
            Future.all(publishes).onFailure(done::tryFail).onSuccess(all -> {
                sessions.endAll(EndReason.DRAINING);
                vertx.setPeriodic(5, timer -> {
                    if (unaccounted() == 0) {
                        vertx.cancelTimer(timer);
                        checkOrder();
                    }
                });
            });
        }

        private long unaccounted() {
            return MessageCounts.of(registry, "targets")
                    - MessageCounts.of(registry, "delivered")
                    - MessageCounts.of(registry, "dropped")
                    - waitingForMembers();
        }

        /** Messages of a group without members wait for a new member. */
        private long waitingForMembers() {
            return Stream.of("groups", "jobs")
                    .mapToLong(where -> (long) registry.get("nexusd.messages.queued")
                            .tag("where", where)
                            .gauge()
                            .value())
                    .sum();
        }

        private void checkOrder() {
            try {
                for (MemorySink sink : sinks) {
                    Map<String, List<Long>> byTopic = new HashMap<>();
                    for (QueuedMessage message : sink.messages) {
                        if (message.redelivery() == null
                                && message.lease() == 0
                                && message.kind() != Kind.RETAINED
                                && message.deliveries() < 2) {
                            byTopic.computeIfAbsent(message.topic(), topic -> new ArrayList<>())
                                    .add(message.envelope().number());
                        }
                    }
                    byTopic.values()
                            .forEach(got -> assertThat(got)
                                    .as("seed %d", seed)
                                    .isSorted()
                                    .doesNotHaveDuplicates());
                }
                done.tryComplete();
            } catch (AssertionError e) {
                done.tryFail(e);
            }
        }
    }
}
