package io.nexusd.config.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    private static Snapshot with(String text) {
        return Snapshot.none().with(Map.of("keys.json", new NamedFile(text, "", false)));
    }

    @Test
    void shouldRecognizeAFileThatHasBecomeEmpty() {
        assertThat(with("\n").hasEmptied(with("{}"))).isTrue();
        assertThat(with("").hasEmptied(with(""))).isFalse();
        assertThat(with("[]").hasEmptied(with("{}"))).isFalse();
        assertThat(Snapshot.none().hasEmptied(with("{}"))).isFalse();
    }
}
