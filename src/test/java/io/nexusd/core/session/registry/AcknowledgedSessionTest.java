package io.nexusd.core.session.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.MessageCounts;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.MemorySink;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.Subscriber;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.queue.DeliveryFailure;
import io.nexusd.core.session.queue.DetachedOutlet;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Dropped;
import io.nexusd.telemetry.Meters.Redelivered;
import io.nexusd.testkit.Rounds;
import io.nexusd.testkit.TestSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** In any order of events, an acknowledged message is not delivered again, and no other message is lost. */
class AcknowledgedSessionTest {
    private static final List<Settings.Delivery> POLICIES = Stream.of(BackpressurePolicy.values())
            .map(policy -> {
                TestSettings settings = new TestSettings();
                settings.policy = policy;
                return settings.build().delivery();
            })
            .toList();

    private static final int SEEDS = Rounds.of(3_000);
    private static final int STEPS = 120;
    private static final Caller CALLER = Caller.anonymous("127.0.0.1:1", true);
    private static final String SHARED = "$share/g/#";

    @Test
    void shouldDeliverUntilAcknowledged() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Life life = new Life(seed, seed % 3 == 0);
            for (int step = 0; step < STEPS; step++) {
                life.step();
                life.check(step);
            }
            life.acknowledgeTheRest();
            life.end();
        }
    }

    @Test
    void shouldWriteNoMoreThanMayBeInFlight() {
        Life life = new Life(new AcknowledgementRules(3, 0, 0, ""), false);
        for (int i = 0; i < 10; i++) {
            life.publish(Envelope.NEVER);
        }
        life.session.flush(life.nowNs);
        assertThat(life.sink.messages).extracting(QueuedMessage::deliveryId).containsExactly(1L, 2L, 3L);
        assertThat(life.session.mailbox().queued()).isEqualTo(7);

        assertThat(life.acknowledge(List.of(2L), 0, List.of())).isEqualTo(new Acknowledgement.Outcome(1, 0));
        assertThat(life.acknowledge(List.of(2L, 99L), 0, List.of())).isEqualTo(new Acknowledgement.Outcome(0, 2));
        assertThat(life.acknowledge(List.of(), 4, List.of(3L))).isEqualTo(new Acknowledgement.Outcome(3, 0));
        assertThat(life.sink.messages)
                .extracting(message -> message.envelope().messageId() + "/" + message.deliveries())
                .containsExactly("m0/1", "m1/1", "m2/1", "m3/1", "m2/2", "m4/1", "m5/1");
    }

    @Test
    void shouldKeepMessagesWithoutAStream() {
        Life life = new Life(new AcknowledgementRules(2, 0, 0, ""), false);
        life.publish(Envelope.NEVER);
        life.publish(Envelope.NEVER);
        life.session.flush(life.nowNs);
        life.session.linger(false, life.nowNs);
        life.publish(Envelope.NEVER);
        assertThat(life.acknowledge(List.of(1L), 0, List.of()))
                .as("late, but in time")
                .isEqualTo(new Acknowledgement.Outcome(1, 0));

        life.resume();
        assertThat(life.sink.messages)
                .extracting(message -> message.envelope().messageId() + "/" + message.deliveries())
                .containsExactly("m1/2", "m2/1");
    }

    /** A subscription with its application, and the expected state of both. */
    private static final class Life extends DetachedOutlet {
        final int seed;
        final Random random;
        final SimpleMeterRegistry registry = new SimpleMeterRegistry();
        final Meters meters = new Meters(registry);
        final AcknowledgementRules rules;
        final boolean shared;
        final Session session;
        MemorySink sink;
        long nowNs = 1_000_000_000L;
        private int ids;
        private int seen;
        private long lastDeliveryId;
        private int givenUp;
        /** Messages for the group that arrive while its only member has no stream. */
        private final Queue<Redelivery> waiting = new ArrayDeque<>();

        private final Map<String, Integer> deliveries = new HashMap<>();
        private final Set<String> acknowledged = new HashSet<>();
        /** The messages that the application has received and not reported yet, by delivery id. */
        private final TreeMap<Long, String> open = new TreeMap<>();

        Life(int seed, boolean shared) {
            this(seed, new Random(seed), null, shared);
        }

        Life(AcknowledgementRules rules, boolean shared) {
            this(0, new Random(0), rules, shared);
        }

        private Life(int seed, Random random, AcknowledgementRules fixed, boolean shared) {

            this.seed = seed;
            this.random = random;
            this.shared = shared;
            rules = fixed != null
                    ? fixed
                    : new AcknowledgementRules(
                            1 + random.nextInt(8),
                            random.nextInt(3) * 5,
                            random.nextInt(2) * (1 + random.nextInt(3)),
                            "");
            TestSettings limits = new TestSettings();
            limits.subscriberQueueLimit = fixed != null ? 100 : 1 + random.nextInt(30);
            limits.subscriberQueueBytes = fixed != null ? 100_000 : 100 + random.nextInt(10_000);
            SubscribeOptions options = new SubscribeOptions(
                    "", List.of("#"), shared ? "g" : "", 0, false, false, Optional.of(rules), Optional.empty(), 0);
            session = new Session(CALLER, "s", options, limits.build().delivery(), meters, this);
            sink = new MemorySink();
            session.attach(sink, nowNs);
            connect();
            start();
        }

        void step() {
            nowNs += random.nextInt(2_000_000);
            switch (random.nextInt(14)) {
                case 0, 1, 2, 3 -> publish(random.nextInt(4) > 0 ? Envelope.NEVER : nowNs + random.nextInt(9_000_000));
                case 4, 5, 6 -> report();
                case 7, 8 -> session.flush(nowNs);
                case 9 -> session.tick(nowNs);
                case 10 -> {
                    sink.slow = !sink.slow;
                    session.flush(nowNs);
                }
                case 11 -> {
                    if (random.nextInt(3) == 0) {
                        leave();
                    } else {
                        sink.breaksInWrite = true;
                    }
                }
                case 12 -> resume();
                default -> {
                    if (session.sink() != null && !shared) {
                        MailboxParts.backlog(session)
                                .add(Envelopes.expiring("r" + ids++, "t", Envelope.NEVER), Kind.RETAINED);
                    }
                }
            }
            returnWaiting();
        }

        private void leave() {
            if (random.nextBoolean()) {
                sink.close();
            } else {
                reassign(session.pause(Long.MAX_VALUE));
            }
        }

        void publish(long expiresNs) {
            Envelope envelope = Envelopes.expiring("m" + ids++, "t", expiresNs);
            meters.targets(1);
            offer(new Redelivery(envelope, SHARED, 0));
        }

        private void offer(Redelivery message) {
            QueuedMessage direct = new QueuedMessage(message.envelope(), ids, Kind.LIVE, random.nextBoolean(), nowNs);
            if (!shared) {
                session.offer(direct, policy(), null, nowNs);
            } else if (session.sink() == null) {
                waiting.add(message);
            } else {
                session.offer(direct.assignedWith(message), policy(), null, nowNs);
            }
        }

        private void returnWaiting() {
            for (int i = session.sink() == null ? 0 : waiting.size(); i > 0; i--) {
                offer(waiting.remove());
            }
        }

        private Settings.Delivery policy() {
            return POLICIES.get(random.nextInt(POLICIES.size()));
        }

        private void report() {
            read();
            List<Long> known = new ArrayList<>(open.keySet());
            if (known.isEmpty()) {
                return;
            }
            long one = known.get(random.nextInt(known.size()));
            switch (random.nextInt(4)) {
                case 0 -> acknowledge(List.of(), one, List.of());
                case 1 -> acknowledge(List.of(), 0, List.of(one));
                case 2 -> acknowledge(List.of(one), 0, List.of(known.get(0)));
                default -> acknowledge(List.of(one), 0, List.of());
            }
        }

        /** Reports to the session, and updates the expected state accordingly. */
        Acknowledgement.Outcome acknowledge(List<Long> processed, long upTo, List<Long> rejected) {
            read();
            int before = session.mailbox().inFlight();
            List<String> done = new ArrayList<>();
            rejected.forEach(open::remove);
            processed.forEach(id -> Optional.ofNullable(open.remove(id)).ifPresent(done::add));
            done.addAll(open.headMap(upTo, true).values());
            open.headMap(upTo, true).clear();
            long countedBefore = MessageCounts.of(registry, "delivered");
            int delayMs = seed == 0 ? 0 : random.nextInt(3);
            Acknowledgement.Outcome outcome =
                    session.acknowledge(new Acknowledgement("s", processed, upTo, rejected, delayMs), nowNs);
            assertThat(outcome.accepted()).isLessThanOrEqualTo(before);
            long counted = MessageCounts.of(registry, "delivered") - countedBefore;
            if (counted == done.size()) {
                // Deliveries that have timed out or belong to an earlier stream are not counted.
                acknowledged.addAll(done);
            }
            return outcome;
        }

        /** Processes the messages on the stream. */
        private void read() {
            for (QueuedMessage message : sink.messages.subList(seen, sink.messages.size())) {
                String id = message.envelope().messageId();
                assertThat(message.deliveryId()).as("seed %d", seed).isGreaterThan(lastDeliveryId);
                lastDeliveryId = message.deliveryId();
                assertThat(acknowledged).as("seed %d", seed).doesNotContain(id);
                assertThat(deliveries.merge(id, 1, Integer::sum))
                        .as("seed %d %s", seed, id)
                        .isEqualTo(message.deliveries());
                open.put(message.deliveryId(), id);
            }
            seen = sink.messages.size();
        }

        void check(int step) {
            read();
            assertThat(session.mailbox().inFlight())
                    .as("seed %d step %d", seed, step)
                    .isLessThanOrEqualTo(rules.maxInFlight());
            assertThat(unaccounted()).as("seed %d step %d", seed, step).isZero();
        }

        private long unaccounted() {
            return MessageCounts.of(registry, "targets")
                    - MessageCounts.of(registry, "delivered")
                    - MessageCounts.of(registry, "dropped")
                    - session.mailbox().queued()
                    - session.mailbox().inFlight()
                    - waiting.size();
        }

        private void connect() {
            MemorySink current = sink;
            current.open(session.options(), new SubscriberSink.Listener() {

                @Override
                public void onWritable() {
                    session.flush(nowNs);
                }

                @Override
                public void onClosed() {
                    if (session.sink() == current) {
                        reassign(session.linger(random.nextBoolean(), nowNs));
                    }
                }
            });
        }

        private void start() {
            session.start(new Notice.SubscriptionInfo("s", List.of("#"), false, 0, false), nowNs);
        }

        void resume() {
            read();
            open.clear();
            sink = new MemorySink();
            seen = 0;
            reassign(session.resume(sink, CALLER, nowNs));
            connect();
            start();
        }

        /** An application that acknowledges everything receives everything. */
        void acknowledgeTheRest() {
            resume();
            while (session.mailbox().queued() + session.mailbox().inFlight() + waiting.size() > 0) {
                nowNs += 20_000_000;
                returnWaiting();
                session.tick(nowNs);
                read();
                if (!open.isEmpty()) {
                    acknowledge(List.of(), open.lastKey(), List.of());
                }
                check(STEPS);
            }
        }

        void end() {
            assertThat(session.end(Dropped.DISCONNECTED)).isEmpty();
            assertThat(unaccounted()).as("seed %d at its end", seed).isZero();
            assertThat(givenUp).isEqualTo((int) meters.droppedSoFar(Dropped.UNDELIVERABLE));
        }

        @Override
        public void credit(long handle, int jobs) {
            assertThat(jobs).isNotNegative();
        }

        @Override
        public void reassign(List<Redelivery> messages) {
            waiting.addAll(messages);
        }

        @Override
        public void settled(QueuedMessage message, boolean isDelivered) {
            throw new AssertionError("no message has a receipt");
        }

        @Override
        public void giveUp(Subscriber from, QueuedMessage message, DeliveryFailure failure) {
            Redelivered reason = failure.reason();
            assertThat(message.deliveries()).isEqualTo(rules.maxDeliveries());
            givenUp++;
            meters.dropped(Dropped.UNDELIVERABLE, message.topic(), 1);
        }
    }
}
