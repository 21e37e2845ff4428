package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.replication.Twins;
import io.nexusd.model.JobStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobRetentionTest extends JobFixture {
    private final JobRetention retention = new JobRetention(clock, groups, store, effects);

    private boolean hasRemoved(Removal reason) {
        retention.tick(rules.get(), disk.isOn);
        return effects.removed.containsKey(reason);
    }

    @Test
    void shouldEndAGroupWithAllItsRows() {
        admit(2, GROUP);
        spill(3, GROUP, JobStatus.NEW);
        assertAfter(4 * DAY, () -> hasRemoved(Removal.GROUP_EXPIRED));
        assertThat(effects.balance).isZero();
        assertThat(groups.all()).isEmpty();
        settle();
        assertThat(List.of(Table.SEGMENT_JOBS, Table.GROUPS))
                .allMatch(table -> disk.rows(table).isEmpty());
    }

    @Test
    void shouldKeepFailedJobsForTheirRetention() {
        admit(1, GROUP, failed());
        assertAfter(14 * DAY, () -> hasRemoved(Removal.FAILED_EXPIRED));
    }

    @Test
    void shouldEndAFailedJobWhoseTwinIsDone() {
        Job done = store.admit(job(GROUP, failed()), JobStore.Entry.AT_ONCE, false);
        Job replaced = store.admit(job(GROUP, failed()), JobStore.Entry.AT_ONCE, false);
        replication.twins().add(Twins.Fact.READMITTED, List.of(done.id, replaced.id));
        assertThat(hasRemoved(Removal.MOVED)).isFalse();

        replication.twins().add(Twins.Fact.DONE, List.of(done.id));
        pass(MINUTE);

        assertThat(hasRemoved(Removal.MOVED)).isTrue();
        assertThat(store.queue(GROUP).failed()).containsExactly(replaced);
    }

    @Test
    void shouldKeepOldFailedJobsForADayAfterAStart() {
        admit(1, GROUP, JobStatus.failed(1, 20 * DAY, "", nowNs));
        assertAfter(DAY, () -> hasRemoved(Removal.FAILED_EXPIRED));
    }

    @Test
    void shouldKeepGroupsWithScheduledJobs() {
        admit(1, GROUP, delayed(9 * DAY));
        spill(1, OTHER, delayed(9 * DAY));
        pass(5 * DAY);
        assertThat(hasRemoved(Removal.GROUP_EXPIRED)).isFalse();
    }

    @Test
    void shouldEvictOnlyEmptyGroupsWithoutWorkers() {
        worker(GROUP);
        admit(1, OTHER);
        pass(HOUR);
        admit(1, "$share/recent/j");
        IntStream.range(0, 257).forEach(i -> group("$share/g" + i + "/j"));
        pass(1);
        groups.touch(group("$share/g0/j"));
        retention.evictGroups();
        assertThat(groups.named("g0")).hasSize(1);
        retention.evictGroups();
        retention.evictGroups();
        assertThat(effects.events).containsExactly("evicted 256", "evicted 1", "evicted 0");
        assertThat(effects.removed).isEmpty();
        assertThat(groups.all()).hasSize(3);
    }
}
