package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OrderedSpillTest extends JobFixture {
    private final OrderedSpill spill = room.ordered();
    private long number;

    @BeforeEach
    void fillOneKey() {
        spill.review();
        assertThat(add(32)).noneMatch(spill::isSurplus);
    }

    private List<Job> add(int jobs) {
        return Stream.generate(() -> admit(ordered("k", ++number))).limit(jobs).toList();
    }

    private long spilled() {
        readPages(false, () -> spill.advance(name -> true));
        return store.spilled(GROUP);
    }

    @Test
    void shouldSpillWholePagesBeyondTheShareOfAKey() {
        Set<String> noted = new HashSet<>();
        store.horizons().onRows(noted::add);
        assertThat(add(7)).allMatch(spill::isSurplus);
        assertThat(spill.advance(name -> true)).isFalse();
        add(1);
        assertThat(spill.advance(name -> true)).isTrue();
        assertThat(spilled()).isEqualTo(8);
        assertThat(noted).containsExactly(GROUP);
        assertThat(store.horizons().get(GROUP).through()).isEqualTo(32);
        assertThat(disk.reads).isEmpty();
        assertThat(room.fitsInMemory(group(GROUP), job())).isTrue();
        assertThat(store.spilledGroups(Table.ORDERED_JOBS)).containsExactly(GROUP);
        assertThat(store.spilledGroups(Table.JOBS)).isEmpty();
        assertThat(disk.rows(Table.ORDERED_JOBS))
                .filteredOn(row -> new SpillPosition(0, 2)
                        .precedes(row.table(), row.number(), store.rows().job(row), new SpillPosition(0, 4)))
                .map(Row::number)
                .containsExactly(35L, 36L);
    }

    @Test
    void shouldBeCongestedWithFourPages() {
        add(31);
        assertThat(spill.isCongested()).isFalse();
        add(1);
        assertThat(spill.isCongested()).isTrue();
        spilled();
        assertThat(spill.isCongested()).isFalse();
    }

    @Test
    void shouldKeepAJobWhoseNumberHasARow() {
        add(8);
        spilled();
        number -= 4;
        add(8);
        assertThat(spilled()).isEqualTo(12);
        assertThat(store.all()).hasSize(36);
        assertThat(disk.reads).containsExactly(8192, 8192, 8192);
    }

    @Test
    void shouldWaitForUnconfirmedJobs() {
        Job first = store.admit(ordered("k", ++number), JobStore.Entry.UNCONFIRMED);
        add(8);
        assertThat(spilled()).isZero();
        store.confirm(first);
        assertThat(spilled()).isEqualTo(9);
    }

    @Test
    void shouldSpillOnlyAsTheHolderAmongNodesThatFetch() {
        add(8);
        spill.advance(name -> false);
        assertThat(spilled()).isZero();
        TestPeers.add(peers, "old", RELEASE_0_4);
        spill.review();
        assertThat(add(1)).noneMatch(spill::isSurplus);
    }

    @Test
    void shouldKeepEightPagesOfMemoryFree() {
        effects.memoryBytes = store.memory() + bytes(66);
        assertThat(Stream.of("a", "b").map(key -> spill.isSurplus(admit(ordered(key, ++number)))))
                .containsExactly(false, true);
    }

    @Test
    void shouldLimitOrderedJobsInMemory() {
        assertThat(room.reserveKeyed(group(GROUP), bytes(32), true)).isTrue();
        assertThat(room.reserveKeyed(group(GROUP), bytes(33), true)).isFalse();
        assertThat(room.reserveKeyed(group(GROUP), bytes(33), false)).isTrue();
        assertThat(room.reserveKeyed(group(OTHER), bytes(40), true)).isTrue();
    }
}
