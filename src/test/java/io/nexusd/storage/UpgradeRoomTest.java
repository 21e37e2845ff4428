package io.nexusd.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UpgradeRoomTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    @Test
    void shouldNeedTheReserveAndTheGrowthOfEachRow() {
        long neededBytes = 36 * MIB + 60_000_000;

        assertThat(UpgradeRoom.refusal(1_000_000, neededBytes, GIB)).isEmpty();
        assertThat(UpgradeRoom.refusal(1_000_000, neededBytes - 1, GIB).orElseThrow())
                .contains(
                        (neededBytes - 1) + " bytes free",
                        "1000000 rows",
                        "needs " + neededBytes,
                        "enlarge the volume");
    }

    @Test
    void shouldNeedLessOnASmallVolumeAndNothingWithoutJobs() {
        assertThat(UpgradeRoom.refusal(10, 9 * MIB, 16 * MIB)).isEmpty();
        assertThat(UpgradeRoom.refusal(10, 8 * MIB, 16 * MIB)).isPresent();
        assertThat(UpgradeRoom.refusal(0, 0, GIB)).isEmpty();
    }
}
