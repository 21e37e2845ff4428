package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StagesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Stages stages = new Stages();
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final CompletableFuture<Void> last = new CompletableFuture<>();

    @AfterEach
    void close() {
        gate.complete(null);
        stages.close();
    }

    @Test
    void shouldKeepTheOrder() {
        List<Integer> seen = new ArrayList<>();
        IntStream.range(0, 1000).forEach(number -> add(() -> seen.add(number)));
        add(() -> last.complete(null));

        assertThat(last).succeedsWithin(LIMIT);
        assertThat(seen).hasSize(1000).isSorted();
    }

    @Test
    void shouldBeFullUntilItReplacesABlockedThread() {
        add(gate::join);
        stages.addAll(Collections.<Runnable>nCopies(100_000, () -> {}));
        add(() -> last.complete(null));
        assertThat(stages.isFull()).isTrue();

        await().atMost(LIMIT).until(() -> {
            stages.check();
            return last.isDone();
        });
        assertThat(stages.isFull()).isFalse();
    }

    @Test
    void shouldCompleteWhatWaitsBehindABlockedCallbackWhenItCloses() {
        add(gate::join);
        add(() -> last.complete(null));

        assertThat(stages.close()).succeedsWithin(LIMIT);
        assertThat(last).succeedsWithin(LIMIT);
    }

    @Test
    void shouldPassACancellationToTheCall() {
        stages.relay(last).cancel(false);

        assertThat(last).isCancelled();
    }

    private void add(Runnable completion) {
        stages.addAll(List.of(completion));
    }
}
