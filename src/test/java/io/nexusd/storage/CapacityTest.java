package io.nexusd.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.Tracked;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CapacityTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;
    private static final Storage.Share SESSIONS = Storage.Share.of(Table.SESSIONS, "any");

    private final Map<Storage.Share, Long> shares = new HashMap<>();

    private static Storage.Share group(String name) {
        return Storage.Share.of(Table.SPILLED_JOBS, name);
    }

    private long used() {
        return shares.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Adds to a share until it is refused, and returns its size in MiB. */
    private long fill(Storage.Share share, long maxBytes, long volumeBytes) {
        while (true) {
            Storage.Room room =
                    Capacity.room(new Database.Usage(used(), volumeBytes - used(), volumeBytes, shares), maxBytes);
            if (room.refusal().isPresent() || room.full().containsKey(share)) {
                return shares.getOrDefault(share, 0L) / MIB;
            }
            shares.merge(share, MIB / 4, Long::sum);
        }
    }

    @ParameterizedTest(name = "limit {0} MiB, volume {1} MiB")
    @CsvSource({"1024, 100000", "100000, 1056"})
    void shouldLeaveRoomBesideManyFullHolders(long limit, long volume) {
        assertThat(fill(group("first"), limit * MIB, volume * MIB)).isEqualTo(768);
        assertThat(fill(group("second"), limit * MIB, volume * MIB)).isEqualTo(109);
        assertThat(fill(SESSIONS, limit * MIB, volume * MIB)).isEqualTo(64);
        for (int i = 0; i < 15; i++) {
            assertThat(fill(group("g" + i), limit * MIB, volume * MIB)).isPositive();
        }
        assertThat(used()).isLessThan(GIB);
    }

    @Test
    void shouldRefuseOnlyTheLargeHolderAfterTheLimitWasLowered() {
        shares.put(group("large"), 3 * GIB);

        assertThat(fill(group("large"), GIB, 100 * GIB)).isEqualTo(3 * 1024);
        assertThat(fill(group("small"), GIB, 100 * GIB)).isEqualTo(14);
    }

    @Test
    void shouldGiveOutcomesAQuarterAndTheResultsOfAcceptedJobsAnother() {
        Storage.Share outcomes = Storage.Share.of(Table.SEGMENT_JOBS, "t1 " + Tracked.OUTCOMES);
        assertThat(fill(outcomes, GIB, 100 * GIB)).isEqualTo(256);
        assertThat(Capacity.room(new Database.Usage(used(), GIB, 100 * GIB, shares), GIB)
                        .full())
                .containsOnlyKeys(outcomes);

        shares.put(outcomes, 512 * MIB);

        assertThat(Capacity.room(new Database.Usage(used(), GIB, 100 * GIB, shares), GIB)
                        .full())
                .containsOnlyKeys(outcomes, Storage.Share.RESULTS);
        assertThat(fill(group("jobs"), GIB, 100 * GIB)).isGreaterThan(256);
    }

    @Test
    void shouldKeepAReserveOnTheFileSystem() {
        assertThat(Capacity.room(new Database.Usage(0, 33 * MIB, GIB, shares), GIB)
                        .refusal())
                .isEmpty();
        assertThat(Capacity.room(new Database.Usage(0, 31 * MIB, GIB, shares), GIB)
                        .refusal())
                .isPresent();
        assertThat(Capacity.room(new Database.Usage(0, 15 * MIB, 16 * MIB, shares), GIB)
                        .refusal())
                .isEmpty();
    }

    @ParameterizedTest(name = "volume {0} MiB")
    @CsvSource({"100000, 1024", "1056, 68"})
    void shouldGiveReplicasAShareBesideANearlyFullGroup(long volume, long replicas) {
        shares.put(group("old"), 700 * MIB);
        assertThat(fill(Storage.Share.of(Table.JOB_REPLICAS, "any"), GIB, volume * MIB))
                .isEqualTo(replicas);
        assertThat(fill(group("old"), GIB, volume * MIB)).isGreaterThan(700);
    }
}
