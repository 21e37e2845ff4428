package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.model.JobStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskRoomTest extends JobFixture {
    private final DiskRoom diskRoom = new DiskRoom(clock, groups, store, disk);

    @BeforeEach
    void fillTheShare() {
        disk.full.add(GROUP);
    }

    private boolean reserve(int jobs) {
        return diskRoom.reserve(group(GROUP), bytes(jobs));
    }

    private void abandonOthers() {
        pass(HOUR);
        worker(GROUP);
    }

    @Test
    void shouldRefuseOnlyTheFullGroup() {
        assertThat(reserve(1)).isFalse();
        assertThat(diskRoom.reserve(group(OTHER), 1)).isTrue();
    }

    @Test
    void shouldDropNothingForAFailingDisk() {
        admit(3, GROUP, failed());
        disk.setFailing(true);
        assertThat(reserve(1)).isFalse();
        assertThat(effects.removed).isEmpty();
    }

    @Test
    void shouldDropFailedJobsWhileTheyOutnumberTheOthers() {
        admit(1, GROUP);
        spill(1, GROUP, JobStatus.NEW);
        admit(2, GROUP, failed());
        spill(2, GROUP, failed());
        assertThat(List.of(reserve(1), reserve(1), reserve(1))).containsExactly(true, true, false);
        settle();
        assertThat(effects.removed).isEqualTo(Map.of(Removal.FAILED_OVERFLOW, 2L));
        assertThat(disk.reads).isEmpty();
    }

    @Test
    void shouldDropAsManySpilledJobsAsAreOwed() {
        admit(1, GROUP, failed());
        spill(10, GROUP, failed());
        assertThat(reserve(3)).isTrue();
        assertThat(reserve(3)).isTrue();
        settle();
        assertThat(store.failed(GROUP)).isEqualTo(5);
        assertThat(disk.reads).isEmpty();
        assertThat(reserve(1)).isTrue();
        settle();
        assertThat(effects.removed).isEqualTo(Map.of(Removal.FAILED_OVERFLOW, 7L));
    }

    @Test
    void shouldEmptyTheLargestAbandonedGroupFirst() {
        admit(1, "$share/m/j");
        admit(1, OTHER);
        spill(2, OTHER, JobStatus.NEW);
        pass(HOUR);
        assertThat(reserve(1)).isFalse();
        worker(GROUP);
        assertThat(reserve(3)).isTrue();
        settle();
        assertThat(store.has(OTHER)).isFalse();
        assertThat(List.of(reserve(2), reserve(1))).containsExactly(true, false);
        assertThat(effects.removed).isEqualTo(Map.of(Removal.GROUP_ABANDONED, 4L));
    }

    @Test
    void shouldSpareAGroupOnceItsWorkerHasReturned() {
        spill(5, OTHER, JobStatus.NEW);
        abandonOthers();
        assertThat(reserve(2)).isTrue();
        worker(OTHER);
        assertThat(reserve(1)).isFalse();
        assertThat(stored(OTHER)).hasSize(3);
    }

    @Test
    void shouldNotAcceptAJobForOnesThatMayBeRunning() {
        store.admit(job(OTHER, JobStatus.NEW), JobStore.Entry.UNCERTAIN, false);
        abandonOthers();
        assertThat(reserve(1)).isFalse();
    }
}
