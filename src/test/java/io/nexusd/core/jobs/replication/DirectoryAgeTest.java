package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import org.junit.jupiter.api.Test;

class DirectoryAgeTest extends PartsFixture {
    private final DirectoryAge age = new DirectoryAge(disk);

    private DirectoryAge nextProcess() {
        DirectoryAge next = new DirectoryAge(disk);
        disk.rows(Table.SERVERS).forEach(next::restore);
        return next;
    }

    @Test
    void shouldPassForTheOldestUntilItHasHadJobs() {
        age.onInUse(false);
        assertThat(nextProcess().statedMs()).isEqualTo(Long.MAX_VALUE);
        age.onInUse(true);
        pass(DAY);
        assertThat(nextProcess().statedMs()).isEqualTo(DAY);
    }

    @Test
    void shouldRecordItsUseOnceAnHour() {
        age.onInUse(true);
        assertAfter(HOUR, () -> {
            age.onInUse(true);
            return nextProcess().unusedMs() == 0;
        });
    }

    @Test
    void shouldBeOutdatedIfAnotherServerRanMoreThanThirtyDaysLater() {
        age.onInUse(true);
        pass(40 * DAY);
        DirectoryAge next = nextProcess();
        assertThat(next.unusedMs()).isEqualTo(40 * DAY);
        next.compareWith(10 * DAY);
        assertThat(next.isOutdated()).isFalse();
        next.compareWith(10 * DAY - 1);
        next.compareWith(40 * DAY);
        assertThat(next.isOutdated()).isTrue();
        next.onInUse(true);
        assertThat(next.isOutdated()).isFalse();
        assertThat(next.statedMs()).isZero();
    }
}
