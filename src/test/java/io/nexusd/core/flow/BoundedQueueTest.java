package io.nexusd.core.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.flow.BoundedQueue.Losses;
import io.nexusd.core.flow.BoundedQueue.Offered;
import io.nexusd.model.Settings.BackpressurePolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BoundedQueueTest {
    private static final long NEVER = BoundedQueue.NEVER;
    private static final long BLOCK_NS = 100;

    private record Item(String id, int bytes, long expiresNs) implements BoundedQueue.Element {}

    private final List<String> released = new ArrayList<>();

    @Test
    void shouldKeepTheOrder() {
        BoundedQueue<Item> queue = new BoundedQueue<>(10, 1_000_000);
        offerAll(queue, BackpressurePolicy.DROP_OLDEST, "a", "b", "c");

        assertThat(pollAll(queue, 0)).containsExactly("a", "b", "c");
        assertThat(queue.hasLosses()).isFalse();
        assertThat(queue.size()).isZero();
    }

    @Test
    void shouldDropTheOldest() {
        BoundedQueue<Item> queue = new BoundedQueue<>(2, 1_000_000);

        assertThat(offerAll(queue, BackpressurePolicy.DROP_OLDEST, "a", "b", "c", "d"))
                .containsExactly(Offered.QUEUED, Offered.QUEUED, Offered.DROPPED, Offered.DROPPED);
        assertThat(queue.takeLosses()).isEqualTo(new Losses(2, 0));
        assertThat(queue.takeLosses()).isEqualTo(new Losses(0, 0));
        assertThat(pollAll(queue, 0)).containsExactly("c", "d");
    }

    @Test
    void shouldDropTheNewest() {
        BoundedQueue<Item> queue = new BoundedQueue<>(2, 1_000_000);
        offerAll(queue, BackpressurePolicy.DROP_NEWEST, "a", "b", "c", "d");

        assertThat(queue.dropped()).isEqualTo(2);
        assertThat(pollAll(queue, 0)).containsExactly("a", "b");
    }

    @Test
    void shouldKeepTheByteLimitButAcceptOneElementOfAnySize() {
        int size = 1000;
        BoundedQueue<Item> queue = new BoundedQueue<>(100, 3L * size);
        for (String id : List.of("a", "b", "c", "d")) {
            offer(queue, id, 1000, BackpressurePolicy.DROP_OLDEST, NEVER, 0);
        }
        assertThat(queue.size()).isEqualTo(3);

        offer(queue, "e", 10 * size, BackpressurePolicy.DROP_OLDEST, NEVER, 0);

        assertThat(pollAll(queue, 0)).containsExactly("e");
        assertThat(queue.dropped()).isEqualTo(4);
    }

    @Test
    void shouldAdmitWaitingElementsInOrder() {
        BoundedQueue<Item> queue = new BoundedQueue<>(1, 1_000_000);

        assertThat(offerAll(queue, BackpressurePolicy.BLOCK, "a", "b"))
                .containsExactly(Offered.QUEUED, Offered.BLOCKED);
        assertThat(released).isEmpty();
        assertThat(queue.size()).isEqualTo(2);

        assertThat(pollAll(queue, 0)).containsExactly("a", "b");
        assertThat(released).containsExactly("b:false");
        assertThat(queue.dropped()).isZero();
    }

    @Test
    void shouldDropTheOldestWhenAProducerHasWaitedLongEnough() {
        BoundedQueue<Item> queue = new BoundedQueue<>(1, 1_000_000);
        offerAll(queue, BackpressurePolicy.BLOCK, "a", "b");

        tick(queue, BLOCK_NS - 1);
        assertThat(released).isEmpty();
        tick(queue, BLOCK_NS);

        assertThat(released).containsExactly("b:true");
        assertThat(queue.dropped()).isEqualTo(1);
        assertThat(pollAll(queue, BLOCK_NS)).containsExactly("b");
    }

    @Test
    void shouldLetElementsWaitBeyondItsLimits() {
        BoundedQueue<Item> few = new BoundedQueue<>(2, 1_000_000);
        offerAll(few, BackpressurePolicy.BLOCK, "a", "b", "c", "d", "e");
        assertThat(pollAll(few, 0)).containsExactly("a", "b", "c", "d", "e");
        assertThat(few.dropped()).isZero();
        assertThat(released).containsExactly("c:false", "d:false", "e:false");

        released.clear();
        int size = 1000;
        BoundedQueue<Item> small = new BoundedQueue<>(100, 2L * size);
        for (String id : List.of("a", "b", "c", "d", "e", "f")) {
            offer(small, id, 1000, BackpressurePolicy.BLOCK, NEVER, 0);
        }
        assertThat(pollAll(small, 0)).containsExactly("a", "b", "c", "d", "e", "f");
    }

    @Test
    void shouldDropTheOldestWhenTheProducerCannotWait() {
        BoundedQueue<Item> queue = new BoundedQueue<>(1, 1_000_000);
        queue.offer(new Item("a", 1, NEVER), BackpressurePolicy.BLOCK, BLOCK_NS, null);

        assertThat(queue.offer(new Item("b", 1, NEVER), BackpressurePolicy.BLOCK, BLOCK_NS, null))
                .isEqualTo(Offered.DROPPED);
        assertThat(pollAll(queue, 0)).containsExactly("b");
    }

    @Test
    void shouldNotReturnExpiredElements() {
        BoundedQueue<Item> queue = new BoundedQueue<>(10, 1_000_000);
        offer(queue, "a", 1, BackpressurePolicy.DROP_OLDEST, 50, 0);
        offer(queue, "b", 1, BackpressurePolicy.DROP_OLDEST, NEVER, 0);
        offer(queue, "c", 1, BackpressurePolicy.DROP_OLDEST, 51, 0);

        assertThat(pollAll(queue, 50)).containsExactly("b", "c");
        assertThat(queue.takeLosses()).isEqualTo(new Losses(0, 1));
    }

    @Test
    void shouldRemoveExpiredElementsAlsoWhileTheyWait() {
        BoundedQueue<Item> queue = new BoundedQueue<>(2, 1_000_000);
        offer(queue, "a", 1, BackpressurePolicy.BLOCK, NEVER, 0);
        offer(queue, "b", 1, BackpressurePolicy.BLOCK, 10, 0);
        offer(queue, "c", 1, BackpressurePolicy.BLOCK, 20, 0);
        offer(queue, "d", 1, BackpressurePolicy.BLOCK, NEVER, 0);

        tick(queue, 10);
        assertThat(released).containsExactly("c:false");
        assertThat(queue.size()).isEqualTo(3);
        tick(queue, 20);
        assertThat(released).containsExactly("c:false", "d:false");
        assertThat(queue.expired()).isEqualTo(2);
        assertThat(pollAll(queue, 20)).containsExactly("a", "d");
    }

    @Test
    void shouldDropTheOldestWhenTheLimitsShrink() {
        BoundedQueue<Item> queue = new BoundedQueue<>(10, 1_000_000);
        offerAll(queue, BackpressurePolicy.DROP_OLDEST, "a", "b", "c", "d");
        queue.setLimits(2, 1_000_000);
        assertThat(queue.size()).isEqualTo(4);
        queue.dropExcess();

        assertThat(queue.limit()).isEqualTo(2);
        assertThat(queue.dropped()).isEqualTo(2);
        assertThat(pollAll(queue, 0)).containsExactly("c", "d");
    }

    @Test
    void shouldReleaseWaitingProducersWhenEmptied() {
        BoundedQueue<Item> queue = new BoundedQueue<>(1, 1_000_000);
        offerAll(queue, BackpressurePolicy.BLOCK, "a", "b");

        assertThat(queue.drain()).hasSize(2);
        assertThat(released).containsExactly("b:false");
        assertThat(queue.size()).isZero();
        assertThat(queue.dropped()).isZero();
    }

    @Test
    void shouldCountElementsInFlightUntilTheyAreSettled() {
        BoundedQueue<Item> queue = new BoundedQueue<>(2, 1_000_000);
        offerAll(queue, BackpressurePolicy.DROP_OLDEST, "a", "b");
        queue.peek(0);
        Item a = queue.take();
        assertThat(offerAll(queue, BackpressurePolicy.DROP_NEWEST, "c")).containsExactly(Offered.DROPPED);
        queue.settle(a);
        assertThat(offerAll(queue, BackpressurePolicy.DROP_NEWEST, "c")).containsExactly(Offered.QUEUED);

        queue.peek(0);
        queue.take();
        queue.peek(0);
        queue.take();
        assertThat(offerAll(queue, BackpressurePolicy.DROP_OLDEST, "d"))
                .as("all others are in flight, so the new one is dropped")
                .containsExactly(Offered.DROPPED);
        assertThat(queue.size()).isEqualTo(2);
        assertThat(queue.dropped()).isEqualTo(2);
    }

    @Test
    void shouldAdmitWaitingElementsOnceTheQueueIsEmpty() {
        BoundedQueue<Item> queue = new BoundedQueue<>(1, 1_000_000);
        offerAll(queue, BackpressurePolicy.BLOCK, "a", "b", "c");
        queue.removeIf(item -> item.id().equals("a"));
        assertThat(pollAll(queue, 0)).containsExactly("b", "c");

        offerAll(queue, BackpressurePolicy.BLOCK, "d", "e");
        queue.peek(0);
        queue.settle(queue.take());
        assertThat(queue.peek(0).id()).isEqualTo("e");
        assertThat(released).containsExactly("b:false", "c:false", "e:false");
    }

    @Test
    void shouldNotCountWhatCanBeRecovered() {
        BoundedQueue<Item> queue = new BoundedQueue<>(1, 1_000_000);
        List<String> recovered = new ArrayList<>();
        queue.recoverWith((item, loss) -> item.id().startsWith("r") && recovered.add(item.id()));
        offerAll(queue, BackpressurePolicy.DROP_OLDEST, "r1", "x", "r2", "y");

        assertThat(recovered).containsExactly("r1", "r2");
        assertThat(queue.dropped()).isEqualTo(1);
    }

    private static void tick(BoundedQueue<Item> queue, long nowNs) {
        queue.removeExpired(nowNs);
        queue.admitOverdue(nowNs);
    }

    /** In any order of calls, every element is accounted for, the limits hold, and every producer is released exactly once. */
    @ParameterizedTest
    @EnumSource(BackpressurePolicy.class)
    void shouldAccountForEveryElement(BackpressurePolicy policy) {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        int limit = 1 + random.nextInt(20);
        BoundedQueue<Item> queue = new BoundedQueue<>(limit, 20_000);
        long offered = 0;
        long given = 0;
        int waits = 0;
        Deque<Item> inFlight = new ArrayDeque<>();
        for (long nowNs = 0; nowNs < 5000; nowNs++) {
            int action = random.nextInt(13);
            if (action < 6) {
                long expires = random.nextInt(3) == 0 ? nowNs + random.nextInt(200) : NEVER;
                Offered result = offer(queue, "m", random.nextInt(3000), policy, expires, nowNs);
                waits += result == Offered.BLOCKED ? 1 : 0;
                offered++;
            } else if (action < 9) {
                given += queue.poll(nowNs) == null ? 0 : 1;
            } else if (action == 9) {
                if (queue.peek(nowNs) != null) {
                    inFlight.add(queue.take());
                }
            } else if (action < 12) {
                Item first = inFlight.poll();
                if (first != null && random.nextBoolean()) {
                    queue.settle(first);
                    given++;
                } else if (first != null) {
                    queue.settleExpired(first);
                }
                queue.admit(nowNs);
            } else {
                tick(queue, nowNs);
            }
            assertThat(offered)
                    .as("seed " + seed + " at " + nowNs)
                    .isEqualTo(given + queue.dropped() + queue.expired() + queue.size());
            if (policy != BackpressurePolicy.BLOCK) {
                assertThat(queue.size()).as("seed " + seed).isLessThanOrEqualTo(limit);
                assertThat(queue.bytes()).as("seed " + seed).isLessThanOrEqualTo(20_000);
            }
        }
        long left = inFlight.size() + queue.drain().size();
        assertThat(offered).as("seed " + seed).isEqualTo(given + queue.dropped() + queue.expired() + left);
        assertThat(released).as("seed " + seed).hasSize(waits);
    }

    private List<Offered> offerAll(BoundedQueue<Item> queue, BackpressurePolicy policy, String... ids) {
        List<Offered> results = new ArrayList<>();
        for (String id : ids) {
            results.add(offer(queue, id, 1, policy, NEVER, 0));
        }
        return results;
    }

    private Offered offer(
            BoundedQueue<Item> queue, String id, int bytes, BackpressurePolicy policy, long expiresNs, long nowNs) {
        return queue.offer(
                new Item(id, bytes, expiresNs), policy, nowNs + BLOCK_NS, evicted -> released.add(id + ":" + evicted));
    }

    private static List<String> pollAll(BoundedQueue<Item> queue, long nowNs) {
        List<String> ids = new ArrayList<>();
        for (Item next = queue.poll(nowNs); next != null; next = queue.poll(nowNs)) {
            ids.add(next.id());
        }
        return ids;
    }

    @ParameterizedTest
    @EnumSource(BackpressurePolicy.class)
    void shouldDropNoOtherElementWhileItHasADiscardableOne(BackpressurePolicy policy) {
        BoundedQueue<Item> queue = new BoundedQueue<>(4, 1_000_000);
        queue.discardFirst(item -> item.id().startsWith("-"));

        offerAll(queue, policy, "a", "-1", "b", "-2", "-3", "c", "-4", "d", "-5");
        queue.endWaiting(policy);

        assertThat(pollAll(queue, 0)).containsExactly("a", "b", "c", "d");
        assertThat(queue.takeLosses()).isEqualTo(new Losses(5, 0));
    }

    @ParameterizedTest
    @EnumSource(BackpressurePolicy.class)
    void shouldShedDiscardableElementsFirstAndKeepTheOrder(BackpressurePolicy policy) {
        BoundedQueue<Item> queue = new BoundedQueue<>(10, 1_000_000);
        queue.discardFirst(item -> item.id().startsWith("-"));
        offerAll(queue, policy, "a", "-1", "b", "-2", "c", "-3", "d");

        assertThat(queue.shed(policy, () -> queue.size() <= 5)).isEqualTo(2);
        assertThat(queue.removeIf(item -> item.id().equals("a"))).hasSize(1);
        assertThat(queue.oldest().id()).isEqualTo("b");
        assertThat(queue.drain()).extracting(Item::id).containsExactly("b", "c", "-3", "d");
    }

    @Test
    void shouldExamineAKeptElementOnlyOnce() {
        BoundedQueue<Item> queue = new BoundedQueue<>(3, 1_000_000);
        List<String> examined = new ArrayList<>();
        queue.discardFirst(item -> examined.add(item.id()) && item.id().startsWith("-"));

        offerAll(queue, BackpressurePolicy.DROP_OLDEST, "a", "b", "-1", "-2", "-3", "-4");

        assertThat(examined).containsOnlyOnce("a", "b");
        assertThat(pollAll(queue, 0)).containsExactly("a", "b", "-4");
    }
}
