package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.proto.jobs.RememberedIds;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class OwnedIdsTest extends JobFixture {
    private final OwnedIds ids = store.ids();

    private OwnedIds restarted() {
        OwnedIds next = new JobStore(peers, groups, effects, disk, standby).ids();
        disk.rows(Table.JOB_IDS).forEach(row -> next.restore(RowStates.parse(row, RememberedIds.parser())));
        return next;
    }

    @Test
    void shouldRememberAnIdUntilItsEnd() {
        IdTable.Entry id = id(1, MINUTE);
        ids.put(id);
        ids.put(id);
        assertThat(store.memory()).isEqualTo(IdTable.ENTRY_BYTES);
        assertThat(standby.added).contains(id);
        assertAfter(MINUTE, () -> ids.get("w", id.digest()) == null);
        store.tick();
        assertThat(store.memory()).isZero();
        assertThat(ids.table().groups()).isEmpty();
    }

    @Test
    void shouldRemoveAnIdAtOnce() {
        ids.put(id(1, MINUTE));
        ids.remove(id(1, MINUTE));
        assertThat(ids.table().groups()).isEmpty();
        assertThat(store.memory()).isZero();
    }

    @Test
    void shouldAdoptOnlyLaterEntries() {
        ids.put(id(1, 20));
        ids.adopt("w", List.of(id(1, 10), id(1, 20), id(2, 0)));
        assertThat(disk.writes).isZero();
        ids.adopt("w", List.of(id(1, 30)));
        assertThat(standby.added).containsExactly(id(1, 20), id(1, 30));
    }

    @Test
    void shouldStoreIdsInPages() {
        List<IdTable.Entry> all = LongStream.rangeClosed(0, OwnedIds.PAGE)
                .mapToObj(i -> id(i, MINUTE))
                .toList();
        ids.adopt("w", all);
        pass(SECOND);
        assertThat(disk.rows(Table.JOB_IDS)).hasSize(2);
        assertThat(restarted().table().all().toList()).isEqualTo(all);
    }

    @Test
    void shouldKeepAFreedIdFreeAfterARestartOrAMerge() {
        List<IdTable.Entry> all = List.of(id(1, MINUTE), id(2, MINUTE));
        ids.adopt("w", all);
        ids.free("w", new UUID(2, 1)::equals);
        OwnedIds next = restarted();
        next.adopt("w", all);
        assertThat(all).map(id -> next.get("w", id.digest())).containsExactly(null, all.get(1));
    }

    @Test
    void shouldDeleteARowOnlyWhenAllItsIdsHaveEnded() {
        ids.adopt("w", List.of(id(1, 10), id(2, 20)));
        ids.adopt("w", List.of(id(3, 40)));
        for (int rows : List.of(2, 1, 0)) {
            pass(19);
            store.tick();
            assertThat(disk.rows(Table.JOB_IDS)).hasSize(rows);
        }
    }

    @Test
    void shouldWriteNothingWhileNothingChanges() {
        ids.adopt("w", List.of(id(1, MINUTE)));
        store.tick();
        int before = disk.writes;
        store.tick();
        assertThat(disk.writes).isEqualTo(before);
    }

    @Test
    void shouldWithdrawOneRow() {
        ids.store("w", List.of(id(1, 10)));
        ids.deleteRow("w", ids.store("w", List.of(id(2, 10))));
        assertThat(restarted().table().all()).containsExactly(id(1, 10));
    }

    @Test
    void shouldNotConfuseTheBoundariesOfThePartsOfAnId() {
        Digests digests = new Digests();
        assertThat(digests.ofId("g", "ab", "c", "1"))
                .isEqualTo(digests.of("g", "ab", "c", "1"))
                .isNotEqualTo(digests.ofId("g", "a", "bc", "1"));
    }
}
