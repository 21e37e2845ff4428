package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.replication.IdTable.Entry;
import io.nexusd.sim.Seeds;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PackedIdsTest {
    static LongStream seeds() {
        return Seeds.of(12);
    }

    /** The table grows and shrinks in turn, with few or many different digests. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldBehaveLikeAMapInTheOrderOfItsWrites(long seed) {
        Random random = Seeds.random(seed);
        int digests = 2 << (seed % 12);
        PackedIds packed = new PackedIds("w");
        SequencedMap<UUID, Entry> model = new LinkedHashMap<>();
        for (int nowNs = 0; nowNs < 8000; nowNs++) {
            int number = random.nextInt(digests);
            UUID digest = new UUID(number % 7, number / 7);
            int action = random.nextInt(10);
            if (action == 0) {
                packed.expire(nowNs);
                while (!model.isEmpty() && model.firstEntry().getValue().untilNs() <= nowNs) {
                    model.pollFirstEntry();
                }
            } else if (action == 1 || nowNs / 2000 % 2 == 1) {
                packed.delete(digest);
                model.remove(digest);
            } else {
                Entry entry = new Entry("w", digest, random.nextLong(), nowNs, nowNs + random.nextLong(1500), -nowNs);
                packed.put(entry);
                model.putLast(digest, entry);
            }
            assertThat(packed.get(digest)).isEqualTo(model.get(digest));
            if (nowNs % 250 == 0) {
                assertThat(List.copyOf(packed)).isEqualTo(List.copyOf(model.values()));
                assertThat(model.values()).allMatch(entry -> entry.equals(packed.get(entry.digest())));
                assertThat(packed.digests()).hasSize(2 * model.size());
            }
        }
    }
}
