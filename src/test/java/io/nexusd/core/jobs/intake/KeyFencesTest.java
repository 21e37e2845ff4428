package io.nexusd.core.jobs.intake;

import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Routing.Refused.Cause;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import io.nexusd.model.Sender;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyFencesTest extends JobFixture {
    private final KeyFences fences = new KeyFences(clock);
    private final Envelope refused = message(ORDER_KEY, "k", DEDUP_ID, "1");
    private final Envelope next = message(ORDER_KEY, "k", DEDUP_ID, "2");

    @BeforeEach
    void refuse() {
        fences.onRefused(refused, JobOptions.of(refused), new Acceptance.Refusal(Cause.NO_ROOM, "full"));
    }

    private boolean passes(Envelope message) {
        return fences.check(message, JobOptions.of(message)).isEmpty();
    }

    @Test
    void shouldRefuseTheKeyOfOnePrincipalUntilTheJobIsRepeated() {
        assertThat(Stream.of(next, message(ORDER_KEY, "other"), next.sentBy(Sender.named("other")), next, refused, next)
                        .map(this::passes))
                .containsExactly(false, true, true, false, true, true);
    }

    @Test
    void shouldEndAfterAPause() {
        assertThat(fences.bytes()).isEqualTo(1024);
        assertAfter(SECOND, () -> {
            fences.tick();
            return fences.bytes() == 0;
        });
    }

    @Test
    void shouldEndForAPublisherThatIgnoresIt() {
        for (int i = 0; i < 19; i++) {
            pass(500);
            assertThat(passes(next)).isFalse();
        }
        assertAfter(500, () -> passes(next));
    }

    @Test
    void shouldForgetNoKeyHoweverManyAreRefused() {
        for (int key = 0; key < 5000; key++) {
            Envelope other = message(ORDER_KEY, "key" + key, DEDUP_ID, "1");
            fences.onRefused(other, JobOptions.of(other), new Acceptance.Refusal(Cause.NO_ROOM, "full"));
        }
        assertThat(passes(next)).isFalse();
        assertThat(passes(message(ORDER_KEY, "key4999", DEDUP_ID, "2"))).isFalse();
    }
}
