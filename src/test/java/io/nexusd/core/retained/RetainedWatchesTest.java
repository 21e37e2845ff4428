package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.SharedState;
import io.nexusd.bus.SharedState.Change;
import io.nexusd.bus.SharedState.Changes;
import io.nexusd.bus.SharedState.Handle;
import io.nexusd.bus.SharedState.Kind;
import io.nexusd.bus.SharedState.Limit;
import io.nexusd.bus.SharedState.Opened;
import io.nexusd.bus.SharedState.Progress;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.Topic;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetainedWatchesTest {
    private static final int SIZE = 16 * 1024;
    private static final long WATCH_BYTES = 2048 + Topic.memoryOfFilters(List.of("a/#"));

    private final RetainedStore store = new RetainedStore(100, 1 << 20);
    private final MemoryBudget budget = new MemoryBudget(1_000_000);
    private final List<Runnable> endOfTurn = new ArrayList<>();
    private final RetainedWatches watches = new RetainedWatches(store, budget, endOfTurn::add);

    private Opened open(String principal, long max) {
        return watches.open(new SharedState.Watch("a/#", principal, max));
    }

    private Handle caughtUp(String filter) {
        Handle handle = watches.open(new SharedState.Watch(filter, "", 100)).handle();
        Future<Changes> first = watches.next(handle);
        watches.start(true);
        assertThat(first.result().progress()).isEqualTo(Progress.CAUGHT_UP);
        return handle;
    }

    private void change(String topic, int count, int bytes) {
        Change change = new Change(Kind.SET, TestValues.sized(topic, 1, bytes));
        IntStream.range(0, count).forEach(i -> watches.onChange(change));
    }

    private void endTurn() {
        assertThat(endOfTurn).hasSize(1);
        endOfTurn.remove(0).run();
    }

    private void allowQueues(long bytes) {
        budget.charge(Holder.REQUESTS, budget.allowance(Holder.QUEUES) - bytes);
        assertThat(budget.allowance(Holder.QUEUES)).isEqualTo(bytes);
    }

    @Test
    void shouldLimitTheWatchesOfEachPrincipal() {
        Handle first = open("shop", 2).handle();
        Opened second = open("shop", 2);
        assertThat(second.refusal()).isEmpty();
        assertThat(open("shop", 2).refusal()).contains(new Limit("", true));
        assertThat(open("other", 1).refusal()).isEmpty();
        watches.close(first);
        watches.close(first);
        assertThat(open("shop", 1).refusal()).isPresent();
        watches.close(second.handle());
        assertThat(open("shop", 1).refusal()).isEmpty();
        assertThat(open("shop", 2).refusal()).isEmpty();
        assertThat(budget.held(Holder.SUBSCRIPTIONS)).isEqualTo(3 * WATCH_BYTES);
    }

    @Test
    void shouldRefuseAWatchThatTheMemoryCannotHold() {
        budget.charge(Holder.SUBSCRIPTIONS, budget.room(Holder.SUBSCRIPTIONS) - WATCH_BYTES + 1);
        assertThat(open("", 9).refusal()).contains(new Limit(budget.refusal("a further watch"), false));
        budget.charge(Holder.SUBSCRIPTIONS, -1);
        assertThat(open("", 9).refusal()).isEmpty();
    }

    @Test
    void shouldBeginOnlyWhenTheNodeHasCaughtUp() {
        Future<Changes> first = watches.next(open("", 9).handle());
        change("a/1", 1, SIZE);
        assertThat(endOfTurn).isEmpty();
        assertThat(List.of(watches.areStarting(), first.isComplete())).containsExactly(true, false);
        watches.start(true);
        assertThat(List.of(watches.areStarting(), first.isComplete())).containsExactly(false, true);
    }

    @Test
    void shouldFailTheRequestsOfAClosedWatch() {
        Handle handle = open("", 9).handle();
        Future<Changes> waiting = watches.next(handle);
        watches.close(handle);
        assertThat(waiting.cause()).hasMessage("the watch has ended");
        assertThat(watches.next(handle).cause()).hasMessage("the watch has ended");
        assertThat(watches.areStarting()).isFalse();
    }

    @Test
    void shouldAnswerWithTheMatchingChangesOfEachTurn() {
        Handle handle = caughtUp("a/#");
        for (int turn = 0; turn < 2; turn++) {
            Future<Changes> next = watches.next(handle);
            change("a/1", 2, SIZE);
            change("b/1", 1, SIZE);
            assertThat(next.isComplete()).isFalse();
            endTurn();
            assertThat(next.result().changes()).hasSize(2);
            assertThat(budget.held(Holder.QUEUES)).isZero();
        }
    }

    @Test
    void shouldReleaseTheQueueOfAClosedWatch() {
        Handle closed = caughtUp("a/#");
        caughtUp("#");
        change("a/1", 2, SIZE);
        assertThat(budget.held(Holder.QUEUES)).isEqualTo(4 * SIZE);
        watches.close(closed);
        change("a/1", 1, SIZE);
        endTurn();
        assertThat(budget.held(Holder.QUEUES)).isEqualTo(3 * SIZE);
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "-1, 1"})
    void shouldGiveAPageAnEighthOfTheFreeMemory(long spareBytes, int changes) {
        Handle handle = caughtUp("a/#");
        change("a/1", 5, SIZE);
        allowQueues((5 + 2 * 8) * SIZE + spareBytes);
        assertThat(watches.next(handle).result().changes()).hasSize(changes);
        assertThat(budget.held(Holder.QUEUES)).isEqualTo((5L - changes) * SIZE);
    }

    @Test
    void shouldShrinkTheLongestQueuesUntilAllTakeHalfOfTheAllowance() {
        caughtUp("a/#");
        caughtUp("b/#");
        change("a/1", 4, SIZE);
        change("b/1", 6, SIZE);
        allowQueues(20 * SIZE);
        endTurn();
        assertThat(budget.held(Holder.QUEUES)).isEqualTo(10 * SIZE);
        change("b/1", 1, SIZE);
        allowQueues(10 * SIZE);
        endTurn();
        assertThat(budget.held(Holder.QUEUES)).isEqualTo(5 * SIZE);
    }

    @Test
    void shouldShrinkAQueueBeyondItsOwnLimitAtOnce() {
        caughtUp("a/#");
        change("a/1", (int) (RetainedWatches.MAX_QUEUED_BYTES / SIZE), SIZE);
        assertThat(budget.held(Holder.QUEUES)).isEqualTo(64L << 20);
        change("a/1", 1, SIZE);
        assertThat(budget.held(Holder.QUEUES)).isEqualTo(SIZE);
    }
}
