package io.nexusd.core.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.flow.BoundedQueue.Offered;
import io.nexusd.core.flow.BoundedQueue.WaitingProducer;
import io.nexusd.core.flow.ProducerThrottle.OtherReceivers;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.Rounds;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ProducerThrottleTest {
    private static final long MS = 1_000_000;
    private static final int SEEDS = Rounds.of(200);
    private static final OtherReceivers IDLE = () -> true;

    @Test
    void shouldHoldProducersWhileTheQueueIsFilling() {
        Run run = new Run(100);
        AtomicInteger released = new AtomicInteger();
        run.offer(50);
        assertThat(run.throttle.shouldThrottle(OtherReceivers.NONE, 0)).isFalse();
        run.offer(1);
        assertThat(run.throttle.shouldThrottle(OtherReceivers.NONE, 0)).isTrue();
        run.throttle.hold(released::incrementAndGet, 5_000 * MS, 0);
        assertThat(run.throttle.update(10 * MS)).isTrue();
        assertThat(released).hasValue(0);
        run.queue.poll(0);
        assertThat(run.throttle.update(20 * MS)).isFalse();
        assertThat(released).hasValue(1);
    }

    @Test
    void shouldReleaseEachProducerAtItsOwnTime() {
        Run run = new Run(100);
        AtomicInteger released = new AtomicInteger();
        run.offer(60);
        run.throttle.hold(released::incrementAndGet, 400 * MS, 0);
        run.throttle.hold(released::incrementAndGet, 100 * MS, 0);
        assertThat(run.throttle.update(100 * MS)).isTrue();
        assertThat(released).hasValue(1);
        assertThat(run.throttle.update(400 * MS)).isFalse();
        assertThat(released).hasValue(2);
    }

    @Test
    void shouldReleaseThePartsOfALinkOneByOne() {
        Run run = new Run(100);
        AtomicInteger released = new AtomicInteger();
        run.offer(60);
        for (int part = 0; part < 4; part++) {
            run.throttle.holdInTurn(released::incrementAndGet, 500 * MS, 0);
        }
        assertThat(run.throttle.update(499 * MS)).isTrue();
        assertThat(released).hasValue(0);
        assertThat(run.throttle.update(500 * MS)).isTrue();
        assertThat(run.throttle.update(600 * MS)).isTrue();
        assertThat(released).hasValue(1);
        assertThat(run.throttle.update(1_000 * MS)).isTrue();
        assertThat(released).hasValue(2);
        for (int taken = 0; taken < 10; taken++) {
            run.queue.poll(0);
        }
        assertThat(run.throttle.update(1_001 * MS)).isFalse();
        assertThat(released).hasValue(4);
    }

    @Test
    void shouldNotWaitForAStalledReceiverUntilItTakesSomething() {
        for (OtherReceivers others : new OtherReceivers[] {OtherReceivers.NONE, IDLE}) {
            Run run = new Run(1_000);
            run.others = others;
            run.publishFor(60_000);
            assertThat(run.blockedMs)
                    .isLessThanOrEqualTo(others == IDLE ? 260 : 1_010)
                    .isPositive();
            assertThat(run.queue.dropped()).isPositive();
            run.queue.poll(run.nowNs);
            assertThat(run.throttle.shouldThrottle(others, run.nowNs)).isTrue();
        }
    }

    @Test
    void shouldLoseNothingToALoneReceiverThatMakesProgress() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Random random = new Random(seed);
            Run run = new Run(100 + random.nextInt(10_000));
            run.burst = 1 + random.nextInt(500);
            run.window = 1 + random.nextInt(32);
            // The receiver is fast enough to process the messages of one reply within the longest wait.
            run.takenPerMs = 0.05 + run.burst * run.window / 2_000.0 + random.nextDouble() * 100;
            run.publishFor(5_000);
            assertThat(run.queue.dropped()).as("seed %d", seed).isZero();
            assertThat(run.taken).as("seed %d", seed).isPositive();
        }
    }

    @Test
    @ReleaseRun
    void shouldSlowProducersForOthersOnlyForTheShareOfTime() {
        for (int share : new int[] {0, 10, 50, 90}) {
            Run run = new Run(1_000);
            run.others = IDLE;
            run.throttle.setShare(share);
            run.takenPerMs = 1;
            run.publishFor(200_000);
            // The full allowance of the window is available at the start.
            assertThat(run.blockedMs)
                    .as("share %d", share)
                    .isBetween(share * 1_900L, share * 2_100L + share * (WaitAllowance.WINDOW_NS / MS / 100));
        }
    }

    @Test
    void shouldTakeTimeButNoMessagesWhenAReceiverLagsForASecond() {
        Run run = new Run(1_000);
        run.others = IDLE;
        run.throttle.setShare(50);
        run.takenPerMs = 200;
        run.publishFor(500);
        run.takenPerMs = 1;
        run.publishFor(1_000);
        run.takenPerMs = 200;
        run.publishFor(500);
        assertThat(run.queue.dropped()).isZero();
        assertThat(run.blockedMs).isPositive();
    }

    @Test
    void shouldNotCountTimeWhileTheOthersAreBusyToo() {
        Run run = new Run(1_000);
        run.others = () -> false;
        run.throttle.setShare(1);
        run.takenPerMs = 1;
        run.publishFor(10_000);
        assertThat(run.queue.dropped()).isZero();
    }

    private record Item() implements BoundedQueue.Element {
        @Override
        public int bytes() {
            return 1;
        }

        @Override
        public long expiresNs() {
            return BoundedQueue.NEVER;
        }
    }

    /** A publisher that awaits its replies, and a receiver, on a simulated clock. */
    private static final class Run {
        final BoundedQueue<Item> queue;
        final ProducerThrottle throttle;
        OtherReceivers others = OtherReceivers.NONE;
        int burst = 10;
        /** The number of bursts without a reply at which the publisher waits. */
        int window = 4;

        double takenPerMs;
        long taken;
        long nowNs;
        /** The time for which the publisher could not publish. */
        long blockedMs;

        private double due;
        private int unanswered;

        Run(int limit) {
            queue = new BoundedQueue<>(limit, 1_000_000);
            throttle = new ProducerThrottle(queue);
        }

        void offer(int count) {
            for (int i = 0; i < count; i++) {
                assertThat(queue.offer(new Item(), BackpressurePolicy.DROP_OLDEST, 0, null))
                        .isEqualTo(Offered.QUEUED);
            }
        }

        void publishFor(int durationMs) {
            for (int i = 0; i < durationMs; i++) {
                nowNs += MS;
                blockedMs += unanswered >= window ? 1 : 0;
                for (int bursts = 0; bursts < 10 && unanswered < window; bursts++) {
                    publish();
                }
                due += takenPerMs;
                while (due >= 1 && queue.poll(nowNs) != null) {
                    due--;
                    taken++;
                }
                due = Math.min(due, 1);
                throttle.update(nowNs);
                queue.admitOverdue(nowNs);
            }
        }

        private void publish() {
            unanswered++;
            AtomicInteger delays = new AtomicInteger(1);
            Runnable proceed = () -> unanswered -= delays.decrementAndGet() == 0 ? 1 : 0;
            long untilNs = nowNs + 5_000 * MS;
            for (int i = 0; i < burst; i++) {
                Item item = new Item();
                WaitingProducer producer = queue.accepts(item) ? null : evicted -> proceed.run();
                BackpressurePolicy policy = producer == null
                        ? BackpressurePolicy.DROP_OLDEST
                        : throttle.policyOfWaiting(BackpressurePolicy.DROP_OLDEST, nowNs);
                if (queue.offer(item, policy, untilNs, producer) == Offered.BLOCKED) {
                    delays.incrementAndGet();
                }
            }
            if (throttle.shouldThrottle(others, nowNs)) {
                delays.incrementAndGet();
                throttle.hold(proceed, untilNs, nowNs);
            }
            proceed.run();
        }
    }
}
