package io.nexusd.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsTest {
    @Test
    void shouldCountOnlyKillsAndLeaveEquivalentMutantsOut(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("verdicts");
        Results before = new Results(file);
        assertThat(before.report(Map.of(), line -> {})).isFalse();
        for (int i = 0; i < 16; i++) {
            before.add("m" + i, Verdict.KILLED, "");
        }
        for (Verdict verdict : EnumSet.complementOf(EnumSet.of(Verdict.KILLED))) {
            before.add(verdict.name(), verdict, "");
        }
        before.add("same", Verdict.SURVIVED, "");
        Results restarted = new Results(file);
        List<String> lines = new ArrayList<>();
        assertThat(restarted.report(Map.of(), line -> {})).isFalse();
        assertThat(restarted.report(Map.of("same", "a reason"), lines::add)).isTrue();
        assertThat(lines)
                .endsWith("EQUIVALENT same: a reason", "17 of 20 killed (85.0%, required 85%), and 1 equivalent");
    }
}
