package io.nexusd.core.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.model.Position;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CursorTest {
    private final Position start = new Position(0, "home", 10, Map.of(), Map.of(), Set.of());
    private final Cursor cursor = new Cursor(start);

    @Test
    void shouldNotReadAgainWhatItHasRecoveredFromBelowItsFloor() {
        cursor.raiseFloor(1000);
        assertThat(cursor.advance("late", 20)).isTrue();
        cursor.raiseFloor(1005);

        assertThat(cursor.from(new Interrupted("late", List.of("#"), 0, 0))).isEqualTo(20);
        assertThat(cursor.advance("late", 20)).isFalse();
    }

    @Test
    void shouldKeepALostOriginInThePositionForADay() {
        cursor.advance("lost", 20);
        cursor.setReported("lost", 50);

        cursor.raiseFloor(1000);
        assertThat(cursor.position(start).numbers()).isEqualTo(Map.of("lost", 20L));
        cursor.raiseFloor(1000 + Duration.ofDays(1).toNanos());
        assertThat(cursor.position(start).numbers()).isEmpty();
    }

    @Test
    void shouldReadALostOriginFromItsOwnPositionWhateverHasReachedTheNode() {
        Interrupted returned = new Interrupted("origin", List.of("t"), 50, Long.MAX_VALUE);
        cursor.advance("origin", 20);
        assertThat(cursor.from(returned)).isEqualTo(50);

        cursor.setReported("origin", 60);

        assertThat(cursor.from(returned)).isEqualTo(20);
    }

    @Test
    void shouldNotAskForWhatWasPublishedBeforeItsStart() {
        cursor.onPreceding("waiting");
        assertThat(cursor.advance("waiting", 3)).isTrue();
        assertThat(cursor.advance("waiting", 4)).isTrue();
        assertThat(cursor.position(start).numbers()).isEmpty();

        cursor.advance("waiting", 20);
        assertThat(cursor.position(start).numbers()).isEqualTo(Map.of("waiting", 20L));
    }
}
