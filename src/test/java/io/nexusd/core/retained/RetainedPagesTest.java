package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Retention;
import io.nexusd.bus.SharedState;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of the pages and responses of a {@link RetainedStore}. */
class RetainedPagesTest {
    private final RetainedStore store = new RetainedStore(100, 1 << 20);

    private void store(String... topics) {
        Stream.of(topics).forEach(topic -> store.offer(TestValues.message(topic, 1), 0));
    }

    private String page(String filter, String after, int limit, long maxBytes) {
        RetainedStore.Slice page = store.slice(filter, after, limit, maxBytes, true, 0);
        return page.messages().stream().map(Envelope::topic).collect(Collectors.joining(" "))
                + (page.isFull() ? " ..." : "");
    }

    @ParameterizedTest
    @CsvSource({
        "a/1, a, 9, 9999, a/1",
        "a/1, a/1, 9, 9999, ''",
        "a/9, '', 9, 9999, ''",
        "a/#, '', 9, 9999, a a/1 a/2 a/2/x",
        "a/#, a, 9, 9999, a/1 a/2 a/2/x",
        "a/+, a/1, 9, 9999, a/2",
        "a/+, '', 2, 2048, a/1 a/2",
        "a/+, '', 1, 2048, a/1 ...",
        "a/+, '', 2, 2047, a/1 ...",
        "a/+, '', 2, 1, a/1 ..."
    })
    void shouldPageBehindATopicWithinBothLimits(String filter, String after, int limit, long maxBytes, String page) {
        store("0", "a", "a/1", "a/2", "a/2/x", "b");
        assertThat(page(filter, after, limit, maxBytes)).isEqualTo(page);
    }

    @Test
    void shouldFillAResponseUpTo256KiBOrWithOneMessage() {
        store("a", "b");
        store.offer(TestValues.sized("fits", 1, 255 * 1024), 0);
        store.offer(TestValues.sized("large", 1, 257 * 1024), 0);
        assertThat(store.some(List.of("none", "a", "fits", "b"), 0))
                .map(Envelope::topic)
                .containsExactly("a", "fits");
        assertThat(store.some(List.of("large", "a"), 0)).map(Envelope::topic).containsExactly("large");
    }

    @Test
    void shouldWantNoPresentValueOfAGoneHost() {
        Retention.Version value = RetainedStore.version(TestValues.present("host", "client", "t", "x", 1));
        assertThat(store.wants(value)).isTrue();
        store.refuseHosts("host"::equals);
        assertThat(store.wants(value)).isFalse();
        assertThat(store.wants(RetainedStore.version(TestValues.present("host", "client", "t", "", 2))))
                .isTrue();
    }

    @Test
    void shouldVisitManyTopicsInSeveralTurnsAndLetAShortListPass() {
        RetainedStore large = new RetainedStore(100_000, 1 << 30);
        IntStream.range(0, 3 * RetainedReads.VISITS_PER_TURN)
                .forEach(i -> large.offer(
                        TestValues.withPayload("d/" + i + (i % 20_000 == 9 ? "/alarm" : "/state"), 1, 1), 0));
        Queue<Runnable> turns = new ArrayDeque<>();
        RetainedReads reads = new RetainedReads(large, turns::add);
        Future<SharedState.Page> wide = reads.page(new SharedState.Read("d/+/alarm", "", 1000));
        Future<SharedState.Page> narrow = reads.page(new SharedState.Read("d/5/+", "", 1000));
        turns.remove().run();
        assertThat(List.of(wide.isComplete(), narrow.isComplete())).containsExactly(false, true);
        while (!turns.isEmpty()) {
            turns.remove().run();
        }
        assertThat(wide.result().messages())
                .map(Envelope::topic)
                .containsExactly("d/20009/alarm", "d/40009/alarm", "d/9/alarm");
        assertThat(wide.result().more()).isFalse();
    }
}
