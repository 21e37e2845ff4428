package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Envelope;
import io.nexusd.model.Sender;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PresentIndexTest {
    private final PresentIndex index = new PresentIndex();
    private final Envelope first = value("a", "t/1", 8);
    private final Envelope second = value("a", "t/2", 8);
    private final long size = first.memoryBytes();

    private static Envelope value(String host, String topic, int payloadBytes) {
        return TestValues.present(host, "client", topic, "x".repeat(payloadBytes), 1);
    }

    private void add(Envelope... values) {
        Stream.of(values).forEach(value -> index.add(value));
    }

    private void remove(Envelope value) {
        index.remove(value);
    }

    @Test
    void shouldKnowAHostAsLongAsItHasValues() {
        add(first, second, value("b", "t/3", 8));
        assertThat(index.topicsOf("a")).containsExactlyInAnyOrder("t/1", "t/2");
        remove(first);
        assertThat(index.topicsOf("a")).containsExactly("t/2");
        remove(second);
        assertThat(index.hosts()).containsExactly("b");
        assertThat(index.size()).isOne();
        assertThat(index.shares().bytesOf("")).isEqualTo(size);
    }

    @Test
    void shouldChargeItsEntriesAndTheirPrincipals() {
        add(first.sentBy(Sender.named("shop")), second.sentBy(Sender.named("shop")));
        assertThat(index.memoryBytes()).isEqualTo(2 * 48 + 2 * (64 + 4) + 240);
    }

    @Test
    void shouldRefuseAFurtherValueAtHalfOfTheMessages() {
        add(first);
        assertThat(index.refusal(second, null, 4, 100 * size)).isEmpty();
        assertThat(index.refusal(second, TestValues.message("t/2", 1), 3, 100 * size)
                        .orElseThrow())
                .startsWith("the mesh has 1 present values, and may have half of retained.max-messages (3)");
        assertThat(index.refusal(first, first, 3, 100 * size)).isEmpty();
    }

    @Test
    void shouldRefuseGrowthBeyondHalfOfTheBytes() {
        add(first);
        assertThat(index.refusal(second, null, 100, 4 * size)).isEmpty();
        assertThat(index.refusal(second, null, 100, 4 * size - 1).orElseThrow())
                .startsWith("present values would take " + 2 * size + " bytes");
        assertThat(index.refusal(first, first, 100, 0)).isEmpty();
        assertThat(index.refusal(value("a", "t/1", 80), first, 100, 2 * size)).isPresent();
    }
}
