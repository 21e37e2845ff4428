package io.nexusd;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Tiers;
import org.junit.jupiter.api.Test;

class BridgeTiersTest {
    @Test
    void shouldRunEachTestInExactlyOnePart() throws Exception {
        assertThat(Tiers.partsOfTestsBeside(BridgeTiersTest.class))
                .contains("run")
                .isSubsetOf("run", "load");
    }
}
