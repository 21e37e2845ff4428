package io.nexusd.core.jobs.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryPaceTest {
    private static final long MS = 1_000_000;
    private static final NodeId SERVER = new NodeId("server");
    private static final NodeId OTHER = new NodeId("other");

    private final RetryPace pace = new RetryPace(0);

    @Test
    void shouldRepeatADeclinedNoteEverMoreRarely() {
        List<Long> attemptsMs = new ArrayList<>();
        for (long nowMs = 0; nowMs < 20_000; nowMs++) {
            if (pace.isDue(SERVER, nowMs * MS)) {
                attemptsMs.add(nowMs);
                pace.onDeclined(SERVER, nowMs * MS);
            }
        }

        assertThat(attemptsMs)
                .startsWith(0L, 20L, 40L)
                .containsSequence(200L, 220L, 242L)
                .hasSizeLessThan(80);
        assertThat(attemptsMs.getLast() - attemptsMs.get(attemptsMs.size() - 2)).isEqualTo(500);
    }

    @Test
    void shouldNotPauseForAnotherServerOrAfterProgress() {
        pace.onDeclined(SERVER, 0);
        pace.onDeclined(SERVER, 8000 * MS);
        assertThat(pace.isDue(SERVER, 8400 * MS)).isFalse();
        assertThat(pace.isDue(OTHER, 8400 * MS)).isTrue();

        pace.onProgress(8400 * MS);

        assertThat(pace.isDue(SERVER, 8400 * MS)).isTrue();
    }

    @Test
    void shouldAwaitTheAnswerToAQuestionWithoutPolls() {
        pace.onAsked(SERVER, 0);
        assertThat(pace.isDue(SERVER, 999 * MS)).isFalse();
        assertThat(pace.isDue(SERVER, 1000 * MS)).isTrue();
        assertThat(pace.needsPolls(MS)).isFalse();

        pace.onAnswered(SERVER, 2 * MS);

        assertThat(pace.isDue(SERVER, 22 * MS)).isTrue();
        assertThat(pace.needsPolls(22 * MS)).isTrue();
        assertThat(pace.needsPolls(2000 * MS)).isFalse();
    }
}
