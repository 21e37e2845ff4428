package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetainedScansTest {
    private static final int MANY = 2 * RetainedReads.VISITS_PER_TURN + 10;

    private final RetainedStore store = new RetainedStore(100_000, 1 << 30);
    private final ArrayDeque<Runnable> turns = new ArrayDeque<>();
    private final RetainedScans scans = new RetainedScans(store, turns::add);
    private long timestampMs;

    private void retain(String topic, String text) {
        timestampMs++;
        store.offer(Envelopes.of("id-" + timestampMs, topic, text, timestampMs, Envelope.NEVER), System.nanoTime());
    }

    private void fill() {
        IntStream.range(0, MANY).forEach(i -> retain("devices/" + i + "/state", "on"));
    }

    private Future<List<String>> texts(String... filters) {
        return scans.matching(List.of(filters), () -> true)
                .map(found -> found.stream()
                        .map(message -> message.payload().toUtf8String())
                        .toList());
    }

    private int finish() {
        int count = 0;
        for (; !turns.isEmpty(); count++) {
            turns.remove().run();
        }
        return count;
    }

    @Test
    void shouldFindEachMessageOfItsFiltersOnce() {
        List.of("a", "a/b", "a/b/c", "a-b", "ab", "b/b").forEach(topic -> retain(topic, topic));

        assertThat(texts("#").result()).hasSize(6);
        assertThat(texts("a/#").result()).containsExactly("a", "a/b", "a/b/c");
        assertThat(texts("+/b").result()).containsExactly("a/b", "b/b");
        assertThat(texts("a/+").result()).containsExactly("a/b");
        assertThat(texts("a/b/#").result()).containsExactly("a/b", "a/b/c");
        assertThat(texts("b/+", "a/b/#", "a/+", "ab", "a/b", "none").result())
                .containsExactly("ab", "a/b", "a/b/c", "b/b");
    }

    @Test
    void shouldShareItsTurnsAmongWideFiltersAndAnswerANarrowOneAtOnce() {
        fill();
        Future<List<String>> none = texts("devices/+/alarm");
        Future<List<String>> all = texts("devices/#");

        assertThat(texts("devices/7/#").result()).containsExactly("on");
        assertThat(finish()).isEqualTo(5);
        assertThat(none.result()).isEmpty();
        assertThat(all.result()).hasSize(MANY);
    }

    @Test
    void shouldReturnTheStateAtItsEnd() {
        fill();
        retain("devices/0/alarm", "cleared");
        retain("devices/1/alarm", "replaced");
        Future<List<String>> alarms = texts("devices/+/alarm", "flag");
        turns.remove().run();

        retain("devices/0/alarm", "");
        retain("devices/1/alarm", "newer");
        retain("devices/10/alarm", "behind the scan");
        retain("devices/9/alarm", "ahead of the scan");
        retain("devices/0/state", "of another filter");
        retain("flag", "exact");
        finish();

        assertThat(alarms.result()).containsExactlyInAnyOrder("newer", "behind the scan", "ahead of the scan", "exact");
    }

    @Test
    void shouldSkipAScanThatNobodyAwaits() {
        fill();
        Future<List<Envelope>> abandoned = scans.matching(List.of("#"), () -> false);

        assertThat(finish()).isEqualTo(1);
        assertThat(abandoned.result()).isEmpty();
    }
}
