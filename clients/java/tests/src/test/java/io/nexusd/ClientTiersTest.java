package io.nexusd;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Tiers;
import org.junit.jupiter.api.Test;

class ClientTiersTest {
    @Test
    void shouldRunEachTestInExactlyOnePart() throws Exception {
        assertThat(Tiers.partsOfTestsBeside(ClientTiersTest.class)).containsOnly("run");
    }
}
