package io.nexusd.core.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Changes;
import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.Bytes;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PendingChangesTest {
    private static Row row(long number, String state) {
        return new Row(Table.JOBS, "k", number, Bytes.utf8(state), Optional.empty());
    }

    private static Range range(long from, long to) {
        return new Range(Table.JOBS, "k", from, to);
    }

    private static void apply(Changes changes, NavigableMap<Long, Row> rows) {
        changes.deletes()
                .forEach(range ->
                        rows.subMap(range.from(), true, range.to(), true).clear());
        changes.puts().forEach(row -> rows.put(row.number(), row));
    }

    @Test
    void shouldHaveTheEffectOfItsChangesInTheirOrder() {
        for (int seed = 0; seed < 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            NavigableMap<Long, Row> expected = new TreeMap<>();
            for (long number = 0; number < 40; number++) {
                expected.put(number, row(number, "old"));
            }
            NavigableMap<Long, Row> actual = new TreeMap<>(expected);
            PendingChanges pending = new PendingChanges();
            for (int step = 0; step < 15; step++) {
                long number = random.nextInt(40);
                Changes change = random.nextBoolean()
                        ? new Changes(List.of(), List.of(row(number, "v" + step)))
                        : new Changes(List.of(range(number, number + random.nextInt(6))), List.of());
                apply(change, expected);
                pending.add(change);
            }

            apply(pending.changes(), actual);

            assertThat(actual).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @Test
    void shouldNotGrowWithRowsThatComeAndGo() {
        PendingChanges pending = new PendingChanges();
        pending.delete(range(0, 0));
        long bytes = pending.bytes();
        for (long number = 1; number <= 1000; number++) {
            pending.put(row(number, "state"));
            pending.delete(range(number, number));
        }

        assertThat(pending.changes()).isEqualTo(new Changes(List.of(range(0, 1000)), List.of()));
        assertThat(pending.bytes()).isEqualTo(bytes);
    }

    @Test
    void shouldJoinRangesAtTheEndsOfTheNumbers() {
        PendingChanges pending = new PendingChanges();
        pending.delete(range(5, Long.MAX_VALUE));
        pending.delete(range(Long.MIN_VALUE, 4));

        assertThat(pending.changes().deletes()).containsExactly(range(Long.MIN_VALUE, Long.MAX_VALUE));
    }
}
