package io.nexusd.measure.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.measure.Ledger;
import io.nexusd.measure.bridge.CrashRun.Victim;
import io.nexusd.testkit.LongRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short run of {@code scripts/nexusd-bridge-measure crash}. */
@LongRun
@Tag("load")
class CrashIT {
    private static final int MESSAGES_PER_ROUND = 1500;

    @TempDir
    Path directory;

    @Test
    void shouldCarryEveryMessageInOrderWhateverIsKilled() throws Exception {
        long seed = System.nanoTime();
        try (CrashRun run = new CrashRun(new NatsStore(directory), directory, new Random(seed), MESSAGES_PER_ROUND)) {
            run.round(List.of(Victim.BRIDGE, Victim.LINK));
            run.round(List.of(Victim.ENGINE));
            run.round(List.of(Victim.DAEMON));
            for (Ledger.Balance balance : List.of(run.outwards(), run.inwards())) {
                assertThat(List.of(balance.lost(), balance.renamed(), balance.overtaken()))
                        .as("missing, repeated with another id, out of order; seed %d, %s", seed, balance)
                        .containsOnly(0);
            }
            assertThat(run.outwards().repeated())
                    .as("repetitions that JetStream recognizes, seed %d", seed)
                    .isZero();
        }
    }
}
