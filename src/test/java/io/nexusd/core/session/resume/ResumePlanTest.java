package io.nexusd.core.session.resume;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Interests.Numbered;
import io.nexusd.bus.Interests.Replayed;
import io.nexusd.bus.Interests.TopicReplay;
import io.nexusd.bus.MessageCounts;
import io.nexusd.core.session.MemorySink;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.ResumeOptions.GapRecovery;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.queue.NoOutlet;
import io.nexusd.core.session.registry.MailboxParts;
import io.nexusd.core.session.registry.Session;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A subscription that is detached and resumed at random moments, compared with a model of the router. Messages and replies are delayed, but
 * stay in order. Each message is delivered once and in order, or reported as missed, and every target is accounted for.
 */
class ResumePlanTest {
    private static final int SEEDS = 5_000;
    private static final int TOPICS = 3;
    private static final Caller CALLER = Caller.anonymous("", true);
    private static final Notice.SubscriptionInfo INFO = new Notice.SubscriptionInfo("s", List.of("#"), false, 0, false);

    /** A model of the router: numbers messages, keeps the last few of each topic, and replies to replay requests. */
    private static final class Router {
        final int kept;
        final Map<String, List<Envelope>> published = new HashMap<>();
        final Queue<Runnable> onTheWay = new ArrayDeque<>();

        Router(int kept) {
            this.kept = kept;
        }

        Replayed replay(Map<String, Long> after, boolean messages) {
            List<TopicReplay> topics = new ArrayList<>();
            after.forEach((topic, last) -> {
                List<Envelope> all = published.getOrDefault(topic, List.of());
                List<Numbered> found = new ArrayList<>();
                for (int i = Math.max(last.intValue(), all.size() - kept); messages && i < all.size(); i++) {
                    found.add(new Numbered(all.get(i), i + 1L));
                }
                topics.add(new TopicReplay(topic, last, found, all.size(), all.size() - last - found.size()));
            });
            return new Replayed(topics, List.of(), true);
        }
    }

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void shouldDeliverEachMessageOnceOrReportItAsMissed() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            registry.clear();
            run(seed);
        }
    }

    private void run(long seed) {
        Random random = new Random(seed);
        Meters meters = new Meters(registry);
        Router router = new Router(1 + random.nextInt(6));
        TestSettings limits = new TestSettings();
        limits.subscriberQueueLimit = 1 + random.nextInt(random.nextBoolean() ? 5 : 100);
        limits.subscriberQueueBytes = 1_000_000;
        limits.policy = seed % 2 == 0 ? BackpressurePolicy.DROP_NEWEST : BackpressurePolicy.DROP_OLDEST;
        Settings.Delivery rules = limits.build().delivery();
        SubscribeOptions options = new SubscribeOptions("", List.of("#"), "", 0, false, false);
        Session session = new Session(CALLER, "s", options, rules, meters, NoOutlet.INSTANCE);
        session.attach(stalled(), 0);
        session.start(INFO, 0);
        Run run = new Run(random, meters, router, session, rules);
        run.live = true;
        for (int step = 0; step < 80; step++) {
            run.step();
        }
        run.settle();
        long published = 0;
        for (Map.Entry<String, List<Envelope>> entry : router.published.entrySet()) {
            List<Long> got = run.received.getOrDefault(entry.getKey(), List.of());
            assertThat(got).as("seed %d %s", seed, entry.getKey()).isSorted().doesNotHaveDuplicates();
            published += entry.getValue().size();
        }
        long received = run.received.values().stream().mapToLong(List::size).sum();
        long reportedDrops = MailboxParts.queue(session).dropped();
        // A message that was reported as dropped may still be in the history, and is then delivered or reported as
        // missed
        // after the resume. So may a message that was dropped as the newest and reported as missed, if an older one
        // still
        // waits when the stream closes.
        long possibleRepeats =
                reportedDrops + (rules.backpressurePolicy() == BackpressurePolicy.DROP_NEWEST ? run.reportedMissed : 0);
        assertThat(received + run.reportedMissed + reportedDrops)
                .as("seed %d", seed)
                .isBetween(published, published + possibleRepeats);
        double targets = registry.counter("nexusd.messages.targets").count();
        double dropped = MessageCounts.of(registry, "dropped");
        assertThat(received + dropped).as("seed %d", seed).isEqualTo(targets);
        assertThat(MessageCounts.droppedByTopic(meters)).as("seed %d", seed).isEqualTo((long) dropped);
    }

    /** A sink that accepts nothing, so that the test reads the messages from the session. */
    private static MemorySink stalled() {
        MemorySink sink = new MemorySink();
        sink.slow = true;
        return sink;
    }

    /** A random sequence of events for one subscription. */
    private static final class Run {
        final Random random;
        final Meters meters;
        final Router router;
        final Session session;
        final Settings.Delivery rules;
        final Map<String, List<Long>> received = new HashMap<>();
        long reportedMissed;
        /** Whether the subscription is attached and has no pending request to the router. */
        boolean live;

        boolean asking;
        Object current;
        int ids;

        Run(Random random, Meters meters, Router router, Session session, Settings.Delivery rules) {
            this.random = random;
            this.meters = meters;
            this.router = router;
            this.session = session;
            this.rules = rules;
        }

        void step() {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> publish();
                case 3, 4 -> arrive();
                case 5 -> read(random.nextInt(4));
                case 6 -> {
                    if (live || (asking && random.nextBoolean())) {
                        leave();
                    }
                }
                default -> {
                    if (!live && !asking) {
                        resume();
                    }
                }
            }
        }

        void settle() {
            if (!live && !asking) {
                resume();
            }
            while (!router.onTheWay.isEmpty()) {
                arrive();
            }
            if (!live) {
                resume();
                arrive();
            }
            read(Integer.MAX_VALUE);
        }

        private void publish() {
            String topic = "t" + random.nextInt(TOPICS);
            Envelope envelope = Envelopes.of(Integer.toString(ids++), topic);
            List<Envelope> all = router.published.computeIfAbsent(topic, t -> new ArrayList<>());
            all.add(envelope);
            long sequence = all.size();
            meters.targets(1);
            QueuedMessage message = new QueuedMessage(envelope, sequence, QueuedMessage.Kind.LIVE, false, 0);
            router.onTheWay.add(() -> session.offer(message, rules, null, 0));
        }

        private void arrive() {
            Runnable next = router.onTheWay.poll();
            if (next != null) {
                next.run();
            }
        }

        private void leave() {
            live = false;
            asking = false;
            session.pause(Long.MAX_VALUE);
        }

        private void resume() {
            asking = true;
            session.resume(stalled(), CALLER, 0);
            Map<String, Long> after = new HashMap<>(session.missed().lastByTopic());
            boolean replay = random.nextInt(4) > 0;
            GapRecovery recovery = replay ? GapRecovery.REPLAY : GapRecovery.NONE;
            Object attempt = new Object();
            current = attempt;
            // Requests are not delayed in this model, only messages for the subscription are.
            Replayed answer = router.replay(after, replay);
            router.onTheWay.add(() -> {
                if (asking && current == attempt) {
                    asking = false;
                    live = true;
                    reportedMissed += session.mailbox()
                            .plan(session.missed(), recovery, answer)
                            .fillBacklog();
                    session.start(INFO, 0);
                }
            });
        }

        private void read(int count) {
            if (!live) {
                return;
            }
            for (int i = 0; i < count && !MailboxParts.backlog(session).isEmpty(); i++) {
                for (SubscriberEvent event : MailboxParts.backlog(session).next(1, 0)) {
                    if (event instanceof QueuedMessage message) {
                        assertThat(message.kind()).isEqualTo(QueuedMessage.Kind.REPLAYED);
                        note(message.topic(), message.sequence());
                    }
                }
            }
            for (int i = 0; i < count && MailboxParts.backlog(session).isEmpty(); i++) {
                List<QueuedMessage> next = new ArrayList<>();
                MailboxParts.queue(session).pollTo(next, 1, 0);
                if (next.isEmpty()) {
                    return;
                }
                next.forEach(message -> note(message.topic(), message.sequence()));
            }
        }

        private void note(String topic, long sequence) {
            received.computeIfAbsent(topic, t -> new ArrayList<>()).add(sequence);
        }
    }
}
