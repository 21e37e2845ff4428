package io.nexusd.core.jobs.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Sender;
import io.nexusd.model.Settings.BacklogPolicy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdmissionsTest extends JobFixture {
    private static final JobOptions REQUIRED = new JobOptions(true, "", 0, "", "", "", "");
    private static final JobOptions DELAYED = new JobOptions(false, "", 1, "", "", "", "");
    private static final JobOptions KEYED = new JobOptions(false, "", 0, "id", "", "", "");
    private final Admissions admissions = new Admissions(groups, store, room, effects, disk, rules);
    private Sender sender = Sender.UNKNOWN;

    @BeforeEach
    void useNoDisk() {
        disk.isOn = false;
    }

    private JobPlan plan(JobOptions options) {
        return admissions.plan(message().sentBy(sender), options);
    }

    private JobPlan plan() {
        return plan(JobOptions.NONE);
    }

    private JobPlan submitted(JobOptions options) {
        return admissions.planWithoutRoom(message(), options);
    }

    private String refusal(JobOptions options) {
        return plan(options).refusal().orElse("");
    }

    private void limitTo(long bytes) {
        sender = new Sender("shop", Sender.Allowance.UNLIMITED, new Sender.Allowance(bytes, ""));
    }

    private void addIdleGroups(int count) {
        IntStream.range(0, count).forEach(i -> group("$share/g" + i + "/j/#"));
    }

    @Test
    void shouldMakeNoJobWithoutAGroupThatPulls() {
        assertThat(admissions.isCollected("j/1")).isFalse();
        assertThat(plan().isEmpty()).isTrue();
        worker(GROUP, OTHER);
        assertThat(plan().isEmpty()).isFalse();
        assertThat(JobPlan.refused("").isEmpty()).isFalse();
        assertThat(admissions.groupsOf("j/1")).containsExactly(GROUP, OTHER);
    }

    @Test
    void shouldMakeJobsBesideAPlainMember() {
        worker(GROUP);
        members.addPlain(9, List.of(GROUP));
        assertThat(List.of(plan(), submitted(JobOptions.NONE)))
                .allMatch(plan -> plan.takers().equals(List.of(GROUP)));
        members.remove(1);
        assertThat(plan().takers()).containsExactly(GROUP);
    }

    @Test
    void shouldMakeOneJobForTwoFiltersOfTheSameWorkers() {
        worker(GROUP, "$share/w/j/1", OTHER);
        assertThat(plan().takers()).hasSize(2);
        assertThat(plan().pulling()).hasSize(3);
        assertThat(submitted(KEYED).takers()).containsExactly(OTHER, GROUP);
        worker(GROUP);
        assertThat(plan().takers()).hasSize(3);
    }

    @Test
    void shouldChargeAPrincipalForEachGroup() {
        worker(GROUP, OTHER);
        admit(new JobCopy(GROUP, job().message(), JobStatus.NEW, "shop"));
        limitTo(bytes(3));
        assertThat(plan().takers()).hasSize(2);
        limitTo(bytes(3) - 1);
        assertThat(plan().refusal()).contains("the limit of shop");
    }

    @Test
    void shouldRefuseForAFullGroupAndNameTheCommandThatEndsIt() {
        admit(64, GROUP);
        assertThat(refusal(JobOptions.NONE))
                .contains("'w' on 'j/#' is full", "`nexusd-cli GROUPS DELETE w 'j/#'` if its workers");
        assertThat(refusal(DELAYED)).contains("is full");
        worker(OTHER, GROUP);
        assertThat(refusal(JobOptions.NONE)).contains("is full").doesNotContain("DELETE");
    }

    @Test
    void shouldRefuseJobsOnAServerWithoutAPlace() {
        worker(GROUP);
        rules.lacksPlace = true;
        assertThat(refusal(JobOptions.NONE)).contains("mount a volume", "set data.dir to memory");
        assertThat(admissions.reserve(group(GROUP), job(), false, "", false, Admissions.Promised.NOTHING))
                .contains(refusal(JobOptions.NONE));
    }

    @Test
    void shouldBlameTheMemoryOnlyIfTheBacklogHasRoom() {
        admit(63, GROUP);
        effects.memoryBytes = 0;
        assertThat(refusal(REQUIRED)).isEqualTo("no memory");
        assertThat(submitted(REQUIRED).refusal()).contains("no memory");
        assertThat(submitted(KEYED).refusal()).isEmpty();
        admit(1, GROUP);
        assertThat(refusal(REQUIRED)).contains("is full");
    }

    @Test
    void shouldRefuseWhileTheDiskFails() {
        disk.setFailing(true);
        group(GROUP);
        assertThat(plan().refusal()).contains("broken disk");
    }

    @Test
    void shouldLimitDelayedJobsUnlessTheySpill() {
        admit(47, GROUP, delayed(HOUR));
        assertThat(refusal(DELAYED)).isEmpty();
        admit(1, GROUP, delayed(HOUR));
        assertThat(refusal(DELAYED)).contains("three quarters");
        assertThat(plan().refusal()).isEmpty();
        assertThat(admissions.reserve(
                        group(GROUP), job(GROUP, delayed(1)), false, "", false, Admissions.Promised.NOTHING))
                .contains(refusal(DELAYED));
        disk.isOn = true;
        admit(30, GROUP);
        assertThat(refusal(DELAYED)).isEmpty();
    }

    @Test
    void shouldApplyAPolicyThatDropsOnlyAtTheLimitOfTheBacklog() {
        rules.whenFull = BacklogPolicy.DROP_OLDEST;
        admit(63, GROUP);
        assertThat(plan().takers()).hasSize(1);
        effects.memoryBytes = 0;
        assertThat(plan().refusal()).contains("no memory");
        admit(1, GROUP);
        assertThat(plan().takers()).hasSize(1);
    }

    @Test
    void shouldRefuseARequiredJobThatWouldBeDropped() {
        rules.whenFull = BacklogPolicy.DROP_OLDEST;
        admit(64, GROUP).forEach(job -> store.lease(job, SELF, 0));
        assertThat(refusal(REQUIRED)).contains("is full");
        admit(1, GROUP);
        assertThat(refusal(REQUIRED)).isEmpty();
        assertThat(admissions.reserve(group(GROUP), job(), false, "", true, Admissions.Promised.NOTHING))
                .isEmpty();
        assertThat(admissions.reserve(group(GROUP), job(), true, "", false, Admissions.Promised.NOTHING))
                .isPresent();
        rules.whenFull = BacklogPolicy.DROP_NEWEST;
        assertThat(refusal(REQUIRED)).contains("is full");
    }

    @Test
    void shouldGiveAJobToEachOfManyIdleGroupsOrToNone() {
        addIdleGroups(300);
        rules.backlogBytes = bytes(300);
        assertThat(plan().takers()).hasSize(300);
        assertThat(submitted(KEYED).takers()).hasSize(300);
        disk.full.add("$share/g1/j/#");
        assertThat(plan().refusal()).isPresent();
    }

    @Test
    void shouldKeepTheLastEighthOfTheIdsForOtherGroups() {
        store.ids().setHeld("w", true);
        IntStream.range(0, 13).forEach(i -> store.ids().put(id(i, HOUR)));
        assertThat(admissions.reserve(group(GROUP), job(), true, "", false, Admissions.Promised.NOTHING))
                .isEmpty();
        store.ids().put(id(13, HOUR));
        assertThat(admissions
                        .reserve(group(GROUP), job(), true, "", false, Admissions.Promised.NOTHING)
                        .orElseThrow())
                .contains("has 14 deduplication ids");
        assertThat(admissions.reserve(group(GROUP), job(), false, "", false, Admissions.Promised.NOTHING))
                .isEmpty();
        assertThat(admissions.reserve(group(OTHER), job(), true, "", false, Admissions.Promised.NOTHING))
                .isEmpty();
    }
}
