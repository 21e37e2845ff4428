package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.SharedState;
import io.nexusd.bus.SharedState.Change;
import io.nexusd.bus.SharedState.Changes;
import io.nexusd.bus.SharedState.Kind;
import io.nexusd.bus.SharedState.Progress;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetainedWatchTest {
    private static final int SIZE = 1024;

    private final RetainedStore store = new RetainedStore(100, 1 << 20);
    private final RetainedWatch watch = new RetainedWatch(new SharedState.Watch("#", "", 1));

    private void change(String topic, long version) {
        watch.add(new Change(Kind.SET, TestValues.message(topic, version)));
    }

    private List<String> next(long maxBytes, Progress progress) {
        Changes next = watch.next(store, maxBytes, 0);
        assertThat(next.progress()).isEqualTo(progress);
        return next.changes().stream()
                .map(change -> change.kind() + " " + change.message().messageId())
                .toList();
    }

    @Test
    void shouldQueueOnlyTheChangesOfTopicsThatItHasPassed() {
        Stream.of("a", "b", "c").forEach(topic -> store.offer(TestValues.message(topic, 1), 0));
        assertThat(watch.hasBegun()).isFalse();
        assertThat(next(2 * SIZE, Progress.CONTINUES)).containsExactly("CURRENT a1", "CURRENT b1");
        assertThat(List.of(watch.hasBegun(), watch.hasNext())).containsOnly(true);
        Stream.of("a", "b", "c").forEach(topic -> change(topic, 2));
        assertThat(next(2 * SIZE, Progress.CAUGHT_UP)).containsExactly("CURRENT c1");
        assertThat(next(9 * SIZE, Progress.CONTINUES)).containsExactly("SET a2", "SET b2");
        assertThat(watch.hasNext()).isFalse();
    }

    @Test
    void shouldFillAPageAndNeverLeaveOneEmpty() {
        next(SIZE, Progress.CAUGHT_UP);
        LongStream.rangeClosed(1, 4).forEach(version -> change("a", version));
        assertThat(next(2 * SIZE, Progress.CONTINUES)).hasSize(2);
        assertThat(watch.queuedBytes()).isEqualTo(2 * SIZE);
        assertThat(next(2 * SIZE - 1, Progress.CONTINUES)).hasSize(1);
        assertThat(next(1, Progress.CONTINUES)).containsExactly("SET a4");
    }

    @Test
    void shouldShrinkToTheLastChangeOfEachTopicInTheirOrder() {
        next(SIZE, Progress.CAUGHT_UP);
        change("a", 1);
        change("b", 1);
        change("a", 2);
        watch.shrink(4 * SIZE);
        assertThat(watch.queuedBytes()).isEqualTo(2 * SIZE);
        assertThat(next(9 * SIZE, Progress.CONTINUES)).containsExactly("SET b1", "SET a2");
    }

    @Test
    void shouldEndIfSeveralTopicsFillMoreThanHalfOfTheLimit() {
        next(SIZE, Progress.CAUGHT_UP);
        change("a", 1);
        watch.shrink(0);
        assertThat(watch.queuedBytes()).isEqualTo(SIZE);
        change("b", 1);
        watch.shrink(4 * SIZE - 1);
        change("c", 1);
        assertThat(watch.queuedBytes()).isZero();
        assertThat(watch.hasNext()).isTrue();
        assertThat(next(SIZE, Progress.OVERRUN)).isEmpty();
    }
}
