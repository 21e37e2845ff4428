package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.proto.notes.Wire.GroupState;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoomTest extends JobFixture {
    private final Group group = group(GROUP);

    @BeforeEach
    void useNoDisk() {
        disk.isOn = false;
    }

    private static void assertFitsExactly(long bytes, LongPredicate fits) {
        assertThat(fits.test(bytes)).as("at the limit").isTrue();
        assertThat(fits.test(bytes + 1)).as("one byte more").isFalse();
    }

    private void inherit(int count) {
        inherit(Stream.generate(this::job).limit(count).toList());
    }

    private static List<Job> ended(List<Job> jobs) {
        return jobs.stream().filter(job -> !job.isOpen()).toList();
    }

    @Test
    void shouldBeFreeUpToTheLimitAndTheMemory() {
        admit(60, GROUP);
        assertFitsExactly(bytes(4), size -> room.reserve(group, size));
        effects.memoryBytes = bytes(62) + 60 * 100;
        assertFitsExactly(bytes(2), size -> room.reserve(group, size));
    }

    @Test
    void shouldTakeAJobOfAnySizeIntoAnEmptyBacklog() {
        assertThat(room.reserve(group, bytes(1000))).isTrue();
    }

    @Test
    void shouldGiveHalfTheMarginToIdleGroupsAndAllOfItToThoseInUse() {
        admit(57, OTHER);
        admit(7, GROUP);
        assertFitsExactly(bytes(4), size -> room.reserve(group, size));
        worker(GROUP);
        assertFitsExactly(bytes(8), size -> room.reserve(group, size));
        admit(1, GROUP);
        assertThat(room.reserve(group, 1)).isFalse();
    }

    @Test
    void shouldCountAGroupAsSmallDespiteItsFailedAndScheduledJobs() {
        admit(32, GROUP, failed());
        admit(32, GROUP, delayed(HOUR));
        assertFitsExactly(bytes(4), size -> room.reserve(group, size));
        assertThat(effects.removed).isEmpty();
    }

    @Test
    void shouldCountInheritedJobsAgainstAGroupThatRefuses() {
        inherit(20);
        assertThat(room.capacity()).isEqualTo(bytes(84));
        assertFitsExactly(bytes(44), size -> room.reserve(group, size));
        assertFitsExactly(bytes(44), size -> room.reserveKeyed(group, size));
    }

    @Test
    void shouldLeaveAQuarterForJobsThatAreDue() {
        admit(5, GROUP, delayed(HOUR));
        admit(10, GROUP, failed());
        assertFitsExactly(bytes(33), room::maySchedule);
        admit(30, GROUP, failed());
        assertFitsExactly(bytes(11), room::maySchedule);
    }

    @Test
    void shouldKeepAQuarterOfDelayedJobsInMemory() {
        admit(15, GROUP, delayed(HOUR));
        assertThat(room.fitsInMemory(group, job(GROUP, delayed(HOUR)))).isTrue();
        admit(1, GROUP, delayed(HOUR));
        assertThat(room.fitsInMemory(group, job(GROUP, delayed(HOUR)))).isFalse();
    }

    @Test
    void shouldNotLetAJobInMemoryPassSpilledOnes() {
        disk.isOn = true;
        admit(64, OTHER);
        assertThat(room.fitsInMemory(group(OTHER), job())).isFalse();
        assertThat(room.fitsInMemory(group, job())).isTrue();
        spill(1, GROUP, JobStatus.NEW);
        assertThat(room.fitsInMemory(group, job())).isFalse();
    }

    @Test
    void shouldGiveAKeyAsMuchRoomAsRemains() {
        admit(ordered("k"));
        admit(ordered("k"));
        long ofKey = store.bytes();
        admit(10, OTHER);
        rules.backlogBytes = store.bytes() + ofKey;
        assertThat(room.isKeyFull(group, "k")).isFalse();
        rules.backlogBytes--;
        assertThat(room.isKeyFull(group, "k")).isTrue();
        assertThat(room.isKeyFull(group, "other")).isFalse();
    }

    @Test
    void shouldDisplaceTheOldestJobOrDropTheNewOne() {
        rules.whenFull = BacklogPolicy.DROP_OLDEST;
        List<Job> jobs = admit(63, GROUP);
        assertThat(room.displace(group, JOB_BYTES)).isEqualTo(Admission.QUEUED);
        admit(10, GROUP);
        assertThat(room.displace(group, JOB_BYTES)).isEqualTo(Admission.DISPLACING);
        assertThat(ended(jobs)).containsExactly(jobs.get(0));
        rules.whenFull = BacklogPolicy.DROP_NEWEST;
        assertThat(room.displace(group, JOB_BYTES)).isEqualTo(Admission.DROPPED);
        assertThat(effects.removed).isEqualTo(Map.of(Removal.POLICY, 1L));
    }

    @Test
    void shouldTakeRoomFromTheLargestGroupThatDrops() {
        rules.whenFull = BacklogPolicy.DROP_NEWEST;
        admit(20, "$share/m/j");
        List<Job> largest = admit(30, OTHER);
        admit(14, GROUP);
        room.tick();
        assertThat(room.reserve(group, JOB_BYTES)).isTrue();
        assertThat(room.displace(group, 2 * JOB_BYTES)).isEqualTo(Admission.QUEUED);
        assertThat(ended(largest)).containsExactly(largest.get(0), largest.get(1));
        rules.whenFull = BacklogPolicy.REFUSE;
        assertThat(room.reserve(group, bytes(3))).isFalse();
    }

    @Test
    void shouldTakeNoRoomFromAGroupWithAsManyOpenJobs() {
        rules.whenFull = BacklogPolicy.DROP_NEWEST;
        admit(30, OTHER);
        admit(4, OTHER, failed());
        admit(30, GROUP);
        assertThat(room.displace(group(OTHER), JOB_BYTES)).isEqualTo(Admission.DROPPED);
        room.tick();
        assertThat(room.displace(group, JOB_BYTES)).isEqualTo(Admission.DROPPED);
    }

    @Test
    void shouldKnowAGroupThatDropsBeforeTheNextTick() {
        rules.whenFull = BacklogPolicy.DROP_OLDEST;
        admit(50, OTHER);
        room.displace(group(OTHER), JOB_BYTES);
        admit(14, GROUP);
        assertThat(room.reserve(group, JOB_BYTES)).isTrue();
    }

    @Test
    void shouldTakeNoRoomFromIdleGroupsOrFailedJobs() {
        admit(10, "$share/m/j");
        admit(40, OTHER, failed());
        admit(14, GROUP);
        pass(DAY);
        room.tick();
        worker(GROUP);
        assertThat(room.reserve(group, JOB_BYTES)).isFalse();
        assertThat(effects.removed).isEmpty();
    }

    @Test
    void shouldBeTightAboveSevenEighthsForGroupsThatCanMakeRoom() {
        admit(49, OTHER);
        admit(3, "$share/m/j");
        admit(4, GROUP);
        assertThat(room.isTight(group)).isFalse();
        admit(1, OTHER);
        assertThat(room.isTight(group)).isTrue();
        assertThat(room.isTight(group("$share/m/j"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 32", "false, 8, 28", "true, 0, 32"})
    void shouldLoadPagesUpToAThreshold(boolean areFailed, int scheduled, int threshold) {
        disk.isOn = true;
        BooleanSupplier hasRoom = areFailed ? room::hasRoomForFailed : () -> room.hasRoomForPage(GROUP);
        admit(scheduled, OTHER, delayed(HOUR));
        admit(threshold - 1, OTHER);
        assertThat(hasRoom.getAsBoolean()).isTrue();
        admit(1, OTHER);
        assertThat(hasRoom.getAsBoolean()).isFalse();
    }

    @Test
    void shouldLoadFailedJobsUpToAQuarterOfTheirShare() {
        disk.isOn = true;
        admit(3, GROUP, failed());
        assertThat(room.hasRoomForFailed()).isTrue();
        admit(1, GROUP, failed());
        assertThat(room.hasRoomForFailed()).isFalse();
    }

    @Test
    void shouldLoadPagesForWorkersThatRunOut() {
        worker(GROUP);
        admit(80, OTHER);
        assertThat(room.hasRoomForPage(GROUP)).isTrue();
        Job job = admit(job());
        assertThat(room.hasRoomForPage(GROUP)).isFalse();
        store.lease(job, SELF, 0);
        assertThat(room.hasRoomForPage(GROUP)).isTrue();
    }

    @Test
    void shouldNotLetDelayedJobsKeepDueOnesOnTheDisk() {
        admit(10, GROUP, delayed(HOUR));
        admit(45, OTHER);
        assertThat(room.hasRoomForDelayed(GROUP, false)).isTrue();
        admit(1, OTHER);
        assertThat(room.hasRoomForDelayed(GROUP, false)).isFalse();
        admit(25, OTHER);
        assertThat(room.hasRoomForDelayed(GROUP, true)).isTrue();
        admit(1, OTHER);
        assertThat(room.hasRoomForDelayed(GROUP, true)).isFalse();
    }

    @Test
    void shouldLoadWithoutMemoryOnlyIntoAnEmptyStore() {
        effects.memoryBytes = bytes(2);
        assertThat(room.hasRoomForPage(GROUP)).isTrue();
        assertThat(room.hasRoomForDelayed(GROUP, false)).isTrue();
        admit(1, GROUP);
        assertThat(room.hasRoomForPage(GROUP)).isFalse();
        assertThat(room.hasRoomForDelayed(GROUP, false)).isFalse();
    }

    @Test
    void shouldSpillTheNewestFailedJobsUnlessTheDiskFails() {
        disk.isOn = true;
        List<Job> jobs = admit(18, GROUP, failed());
        disk.setFailing(true);
        room.advance();
        assertThat(store.spilled()).isZero();
        disk.setFailing(false);
        readPages(() -> {});
        assertThat(store.all()).containsExactlyElementsOf(jobs.subList(0, 16));
        assertThat(store.failed(GROUP)).isEqualTo(18);
    }

    @ParameterizedTest
    @CsvSource({"3, 0", "4, 1"})
    void shouldSpillALargeFailedJobOnlyIfItWouldNotReturnAtOnce(int smallJobs, int spilled) {
        disk.isOn = true;
        admit(smallJobs, GROUP, failed());
        admit(new JobCopy(GROUP, large(30).message(), failed()));
        room.advance();
        assertThat(store.spilled()).isEqualTo(spilled);
    }

    @Test
    void shouldRefuseWhileTheWorkersAreCutOff() {
        rules.whenFull = BacklogPolicy.DROP_OLDEST;
        NodeId peer = server("a");
        announce(peer, GroupState.newBuilder().setWorkers(1));
        members.onDown(peer, RemovalReason.DEAD);
        assertThat(room.policy(group)).isEqualTo(BacklogPolicy.REFUSE);
    }
}
