package io.nexusd.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class JobHeadersTest {
    @Test
    void shouldReadTheNamesOfOptionsInAnyCaseAndKeepOtherNames() {
        Map<String, String> stated = Map.of("Nexusd-Delay-Ms", "5", "NEXUSD-ORDER-KEY", "Ada", "Nexusd-Unit", "C");

        assertThat(JobHeaders.withFields(stated, false, ""))
                .isEqualTo(Map.of(JobHeaders.DELAY_MS, "5", JobHeaders.ORDER_KEY, "Ada", "Nexusd-Unit", "C"));
    }

    @Test
    void shouldPreferAStatedOptionToOneThatWasCopiedFromAMessage() {
        Map<String, String> copied = AppliedOptions.marked(Map.of(JobHeaders.DEDUP_ID, "old"));
        copied.put("Nexusd-Dedup-Id", "new");

        assertThat(AppliedOptions.withoutCopied(JobHeaders.withLowerCaseOptions(copied)))
                .isEqualTo(Map.of(JobHeaders.DEDUP_ID, "new"));
    }
}
