package io.nexusd.core.session.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.MessageCounts;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.session.MemorySink;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.queue.NoOutlet;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.Rounds;
import io.nexusd.testkit.TestSettings;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** In any order of events, a message for a subscription is delivered, dropped or still queued. */
class SessionTest {
    private static final int SEEDS = Rounds.of(1_000);
    private static final int STEPS = 80;
    private static final Caller CALLER = Caller.anonymous("127.0.0.1:1", true);

    @Test
    void shouldDetachAStreamThatIsFoundClosedInAWrite() {
        Life life = new Life(new Random(1), false);
        life.open();
        life.arriveAll();
        life.session.mailbox().setLimits(100, 10_000);
        life.publish("a", Envelope.NEVER);
        life.publish("a", Envelope.NEVER);
        life.arriveAll();
        life.sink.slow = false;
        life.sink.breaksInWrite = true;
        life.session.flush(life.nowNs);
        assertThat(life.session.sink()).isNull();
        assertThat(life.session.view(0).getDelivered())
                .as("left with that write")
                .isEqualTo(2);
        life.publish("a", Envelope.NEVER);
        life.arriveAll();
        assertThat(life.session.mailbox().queued()).isEqualTo(1);
        assertThat(life.unaccounted()).isZero();
    }

    @Test
    void shouldAccountForEveryMessage() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Life life = new Life(new Random(seed), seed % 4 == 0);
            life.open();
            for (int step = 0; step < STEPS; step++) {
                life.step();
                assertThat(life.unaccounted()).as("seed %d step %d", seed, step).isZero();
            }
            life.arriveAll();
            life.end();
            assertThat(life.unaccounted()).as("seed %d at its end", seed).isZero();
            assertThat(MessageCounts.droppedByTopic(life.meters))
                    .as("seed %d by topic", seed)
                    .isEqualTo(MessageCounts.of(life.registry, "dropped"));
        }
    }

    /** A session that is opened, resumed, paused and ended on different kinds of sinks, with a router whose messages are delayed. */
    private static final class Life {
        final Random random;
        final boolean shared;
        final SimpleMeterRegistry registry = new SimpleMeterRegistry();
        final Meters meters = new Meters(registry);
        final Queue<Runnable> onTheWay = new ArrayDeque<>();
        Session session;
        MemorySink sink;
        long nowNs = 1_000_000_000L;
        private int ids;
        /** The messages that the session has not received yet. */
        private long coming;

        private long handedOver;

        Life(Random random, boolean shared) {
            this.random = random;
            this.shared = shared;
        }

        void step() {
            nowNs += random.nextInt(1_000_000);
            switch (random.nextInt(14)) {
                case 0, 1, 2, 3 ->
                    publish("t" + random.nextInt(3), random.nextInt(3) > 0 ? Envelope.NEVER : nowNs + someTime());
                case 4, 5 -> arrive();
                case 6 -> session.flush(nowNs);
                case 7 -> session.tick(nowNs);
                case 8 -> {
                    sink.slow = !sink.slow;
                    session.flush(nowNs);
                }
                case 9 -> {
                    if (random.nextBoolean()) {
                        sink.close();
                    } else {
                        sink.breaksInWrite = true;
                    }
                }
                case 10, 11 -> resume();
                case 12 -> {
                    if (random.nextInt(4) == 0) {
                        end();
                        open();
                    } else if (random.nextBoolean()) {
                        session.mailbox().setLimits(1 + random.nextInt(20), 1 + random.nextInt(2_000));
                    } else if (random.nextBoolean()) {
                        MailboxParts.queue(session).releaseProducers(nowNs);
                    } else {
                        pause();
                    }
                }
                default -> {
                    if (session.sink() != null && !shared) {
                        MailboxParts.backlog(session)
                                .add(Envelopes.expiring("r" + ids++, "t1", nowNs + someTime()), Kind.RETAINED);
                    }
                }
            }
        }

        /** Opens a new subscription. It receives messages once the router has replied. */
        void open() {
            TestSettings limits = new TestSettings();
            limits.subscriberQueueLimit = 1 + random.nextInt(random.nextBoolean() ? 5 : 100);
            limits.subscriberQueueBytes = 10_000;
            SubscribeOptions options = new SubscribeOptions(
                    "", List.of("#"), shared ? "g" : "", 0, random.nextBoolean(), random.nextBoolean());
            session = new Session(CALLER, "s", options, limits.build().delivery(), meters, NoOutlet.INSTANCE);
            if (shared || random.nextBoolean()) {
                newSink();
                session.attach(sink, nowNs);
                connect();
                start();
            } else {
                resume();
            }
        }

        void publish(String topic, long expiresNs) {
            Envelope envelope = Envelopes.expiring("m" + ids++, topic, expiresNs);
            meters.targets(1);
            coming++;
            QueuedMessage direct = new QueuedMessage(envelope, 0, Kind.LIVE, random.nextBoolean(), nowNs);
            QueuedMessage message = shared ? direct.assignedWith(new Redelivery(envelope, "share", 0)) : direct;
            Session receiver = session;
            onTheWay.add(() -> {
                coming--;
                offer(receiver, message);
            });
        }

        private void offer(Session receiver, QueuedMessage message) {
            boolean routed = receiver == session && (!shared || receiver.sink() != null);
            if (routed) {
                boolean mayWait = random.nextBoolean();
                receiver.offer(message, rules(), mayWait ? evicted -> {} : null, nowNs);
            } else if (shared) {
                handedOver++;
            } else {
                meters.dropped(Meters.Dropped.DISCONNECTED, message.topic(), 1);
            }
        }

        private Settings.Delivery rules() {
            TestSettings settings = new TestSettings();
            settings.policy = BackpressurePolicy.values()[random.nextInt(BackpressurePolicy.values().length)];
            settings.blockTimeoutMs = random.nextInt(3);
            return settings.build().delivery();
        }

        private long someTime() {
            return random.nextInt(10_000_000);
        }

        private void arrive() {
            Runnable next = onTheWay.poll();
            if (next != null) {
                next.run();
            }
        }

        void arriveAll() {
            while (!onTheWay.isEmpty()) {
                arrive();
            }
        }

        private void newSink() {
            sink = new MemorySink();
            sink.slow = random.nextInt(3) == 0;
        }

        private void connect() {
            Session connected = session;
            MemorySink current = sink;
            current.open(connected.options(), new SubscriberSink.Listener() {

                @Override
                public void onWritable() {
                    connected.flush(nowNs);
                }

                @Override
                public void onClosed() {
                    if (connected == session && connected.sink() == current) {
                        handedOver +=
                                session.linger(random.nextBoolean(), nowNs).size();
                    }
                }
            });
        }

        private void start() {
            session.start(new Notice.SubscriptionInfo("s", List.of("#"), false, 0, false), nowNs);
        }

        private void pause() {
            handedOver += session.pause(Long.MAX_VALUE).size();
        }

        /** Resumes the subscription on another sink, also while the previous sink is open or waits for a reply of the router. */
        private void resume() {
            newSink();
            handedOver += session.resume(sink, CALLER, nowNs).size();
            connect();
            onTheWay.add(whenCurrent(this::start));
        }

        private Runnable whenCurrent(Runnable action) {
            Session asking = session;
            SubscriberSink current = asking.sink();
            return () -> {
                if (asking == session && asking.sink() == current) {
                    action.run();
                }
            };
        }

        void end() {
            handedOver += session.end(Meters.Dropped.DISCONNECTED).size();
        }

        /** The number of targets that are neither delivered, dropped nor queued. */
        long unaccounted() {
            return MessageCounts.of(registry, "targets")
                    - MessageCounts.of(registry, "delivered")
                    - MessageCounts.of(registry, "dropped")
                    - handedOver
                    - coming
                    - session.mailbox().queued();
        }
    }
}
