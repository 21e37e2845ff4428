package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.FakeDisk;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.sim.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class IdStoreTest extends JobFixture {
    private final List<IdTable.Entry> replicated = new ArrayList<>();
    private final IdStore ids = new IdStore(clock, disk, new IdTable(), replicated::add, this::replicateAll);

    private void replicateAll(String name) {
        replicated.addAll(ids.table().of(name));
    }

    private IdStore restarted() {
        IdStore next = new IdStore(clock, disk, new IdTable(), entry -> {}, name -> {});
        disk.rows(Table.JOB_IDS).forEach(next::restore);
        return next;
    }

    private IdTable.Entry version(long number, long version) {
        return new IdTable.Entry("w", new UUID(1, number), 2, version, nowNs + ns(MINUTE), version);
    }

    @Test
    void shouldRememberAnIdUntilItsEnd() {
        ids.put(id(1, MINUTE));
        IdTable.Entry written = ids.put(id(1, MINUTE));
        assertThat(ids.table().bytes()).isEqualTo(IdTable.ENTRY_BYTES);
        assertThat(replicated).hasSize(2).endsWith(written);
        assertAfter(MINUTE, () -> ids.get("w", written.digest()) == null);
        ids.tick();
        assertThat(ids.table().bytes()).isZero();
        assertThat(ids.table().groups()).isEmpty();
    }

    @Test
    void shouldChargeOnlyTheHolderForItsIds() {
        store.ids().put(id(1, MINUTE));
        assertThat(store.memory()).isZero();
        store.ids().setHeld("w", true);
        assertThat(store.memory()).isEqualTo(IdTable.ENTRY_BYTES);
        store.ids().setHeld("w", false);
        assertThat(store.memory()).isZero();
    }

    @Test
    void shouldMergeOnlyLaterEntries() {
        ids.merge("w", List.of(version(1, 5)));
        int before = disk.writes;
        ids.merge("w", List.of(version(1, 4), version(1, 5), id(1, MINUTE), id(2, 0)));
        assertThat(disk.writes).isEqualTo(before);
        ids.merge("w", List.of(version(1, 6)));
        assertThat(restarted().table().all()).containsExactly(version(1, 6));
    }

    @Test
    void shouldOrderTheEntriesOfOlderNodesByTheirEnds() {
        ids.merge("w", List.of(id(1, 20), id(1, 30), id(1, 10)));
        assertThat(ids.table().all()).containsExactly(id(1, 30));
    }

    @Test
    void shouldPassOnMergedIdsOnlyAsTheHolder() {
        ids.merge("w", List.of(version(1, 1)));
        assertThat(replicated).isEmpty();
        ids.setHeld("w", true);
        ids.setHeld("w", true);
        ids.merge("w", List.of(version(1, 1), version(2, 1)));
        assertThat(replicated).containsExactly(version(1, 1), version(2, 1));
        assertThat(ids.heldCount()).isEqualTo(2);
    }

    @Test
    void shouldWriteAboveAVersionFromAFastClock() {
        long ahead = clock.next() + ns(DAY);
        ids.merge("w", List.of(version(1, ahead)));
        assertThat(ids.put(id(1, MINUTE)).version()).isEqualTo(ahead + 1);
    }

    @Test
    void shouldReportIdsThatItWritesForAnotherHolder() {
        List<IdTable.Entry> strays = new ArrayList<>();
        ids.onStray(strays::add);
        IdTable.Entry stray = ids.put(id(1, MINUTE));
        ids.put(new IdTable.Entry(IdTable.MARKS, new UUID(1, 1), 1, 1, nowNs + 1));
        ids.setHeld("w", true);
        ids.put(id(2, MINUTE));
        assertThat(strays).containsExactly(stray);
    }

    @Test
    void shouldStoreIdsInPages() {
        List<IdTable.Entry> all = LongStream.rangeClosed(0, IdStore.PAGE)
                .mapToObj(i -> version(i, 1))
                .toList();
        ids.merge("w", all);
        pass(SECOND);
        assertThat(disk.rows(Table.JOB_IDS)).hasSize(2);
        assertThat(restarted().table().all().toList()).isEqualTo(all);
    }

    @Test
    void shouldKeepAFreedIdFreeAfterARestartOrAMerge() {
        ids.putAll("w", List.of(id(1, MINUTE), id(2, MINUTE)));
        List<IdTable.Entry> all = List.copyOf(replicated);
        ids.free("w", new UUID(2, 1)::equals);
        IdStore next = restarted();
        next.merge("w", all);
        assertThat(all).map(id -> next.get("w", id.digest())).containsExactly(null, all.get(1));
    }

    @Test
    void shouldKeepATombstoneLongerThanADelayedCopyOfItsId() {
        IdTable.Entry written = ids.put(id(1, MINUTE));
        ids.free("w", any -> true);
        ids.free("w", any -> true);
        assertThat(replicated).hasSize(2);
        pass(MINUTE);
        ids.merge("w", List.of(new IdTable.Entry("w", written.digest(), 2, 1, nowNs + ns(500), written.version())));
        assertThat(ids.get("w", written.digest())).isNull();
    }

    @Test
    void shouldDeleteARowOnlyWhenAllItsIdsHaveEnded() {
        ids.merge("w", List.of(id(1, 10), id(2, 20)));
        ids.merge("w", List.of(id(3, 40)));
        for (int rows : List.of(2, 1, 0)) {
            pass(19);
            ids.tick();
            assertThat(disk.rows(Table.JOB_IDS)).hasSize(rows);
        }
    }

    @Test
    void shouldWriteNothingWhileNothingChanges() {
        ids.merge("w", List.of(id(1, MINUTE)));
        ids.tick();
        int before = disk.writes;
        ids.tick();
        assertThat(disk.writes).isEqualTo(before);
    }

    @Test
    void shouldNotConfuseTheBoundariesOfThePartsOfAnId() {
        Digests digests = new Digests();
        assertThat(digests.ofId("g", "ab", "c", "1"))
                .isEqualTo(digests.of("g", "ab", "c", "1"))
                .isNotEqualTo(digests.ofId("g", "a", "bc", "1"));
    }

    static LongStream seeds() {
        return Seeds.of(50);
    }

    private IdStore merged(List<IdTable.Entry> entries) {
        IdStore copy = new IdStore(clock, new FakeDisk(() -> 0), new IdTable(), entry -> {}, name -> {});
        copy.merge("w", entries);
        return copy;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldMergeToTheLatestWritesInAnyOrderAndGrouping(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 30; i++) {
            long number = random.nextLong(1, 6);
            if (random.nextInt(3) == 0) {
                ids.free("w", new UUID(2, number)::equals);
            } else {
                ids.putAll("w", List.of(id(number, random.nextLong(SECOND, MINUTE))));
            }
        }
        List<IdTable.Entry> notes = new ArrayList<>(replicated);
        notes.addAll(replicated);
        Collections.shuffle(notes, random);
        int cut = random.nextInt(notes.size());
        IdStore grouped = merged(notes.subList(cut, notes.size()));
        grouped.merge("w", merged(notes.subList(0, cut)).table().of("w"));
        for (IdStore copy : List.of(merged(notes), grouped, restarted())) {
            assertThat(copy.table().all())
                    .containsExactlyInAnyOrderElementsOf(ids.table().of("w"));
        }
    }
}
