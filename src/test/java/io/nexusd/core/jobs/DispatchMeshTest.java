package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.DAY;
import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Jobs;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.operations.MeteredGroups;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.Copies;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseVerdict;
import io.nexusd.proto.jobs.Pause;
import io.nexusd.proto.jobs.WorkerTerms;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.sim.world.Stores;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs between two servers without disks, and what operators see of them. */
class DispatchMeshTest {
    private MeshNode owner;
    private MeshNode standby;
    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {
        mesh.rules.declare(GROUP, "");
        owner = mesh.server("a");
        standby = mesh.server("b");
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    private static JobCommand.Builder pause(long ms) {
        return JobCommand.newBuilder()
                .setVerb(Verb.PAUSE)
                .addPauses(Pause.newBuilder().setGroup("w").setUntil(ms));
    }

    @Test
    void shouldRunJobsOnAnotherNodeAndThenRest() {
        List<String> ids = owner.publish(6);
        assertThat(List.of(owner.node.backlogBytes(), standby.node.copyBytes())).containsOnly(6L * JOB_BYTES);
        assertThat(owner.node.bytes()).isEqualTo(6L * (JOB_BYTES + 100));
        assertThat(standby.work()).isEqualTo(ids);
        mesh.pass(SECOND);
        assertThat(mesh.nodes)
                .allMatch(each ->
                        !each.waits && each.node.bytes() + each.node.copyBytes() == 0 && each.node.copies() == 2);
    }

    @Test
    void shouldStartADelayedJobOnTime() {
        standby.worker(GROUP, 1);
        owner.publish(1, DELAY_MS, "3500");
        mesh.pass(3500);
        assertThat(standby.running()).isEmpty();
        mesh.pass(20);
        assertThat(standby.running()).hasSize(1);
    }

    @Test
    void shouldNotRepeatARunningJobAfterAFailover() {
        MeshNode third = mesh.server("c");
        third.worker(GROUP, 1);
        List<String> ids = owner.publish(3);
        mesh.kill(owner);
        assertThat(standby.work()).isEqualTo(ids.subList(1, 3));
        third.end(Result.DONE, 0);
        assertThat(mesh.open()).isZero();
    }

    /** The owner records a lease only when it has lasted. */
    @ParameterizedTest
    @ValueSource(longs = {0, 2 * SECOND})
    void shouldKeepAPostponementThatHasNotReachedAKilledOwner(long runMs) {
        MeshNode third = mesh.server("c");
        long worker = third.worker(GROUP, 1);
        third.node
                .members()
                .setTerms(worker, WorkerTerms.newBuilder().setClaims(true).build());
        owner.publish(1);
        mesh.pass(runMs);
        owner.isFrozen = true;
        Jobs.LeaseEnd postponed =
                new Jobs.LeaseEnd(third.effects.leases.removeFirst().id(), Result.RETURNED, 0, MINUTE, "");
        third.node.onReported(new Jobs.Reported(Map.of(), List.of(postponed)));
        third.wake();
        mesh.kill(owner);

        mesh.pass(MINUTE - SECOND);
        assertThat(third.running()).isEmpty();
        mesh.pass(2 * SECOND);
        assertThat(third.effects.leases).map(lease -> lease.job().deliveries()).containsExactly(0);
    }

    @Test
    void shouldCountTheAttemptOfAJobThatEndsWithItsOwner() {
        owner.worker(GROUP, 1);
        owner.publish(1);
        mesh.pass(40);
        mesh.kill(owner);
        standby.worker(GROUP, 1);
        mesh.pass(7000);
        assertThat(standby.effects.leases.get(0).job().deliveries()).isOne();
    }

    @Test
    void shouldRedeliverTheJobsOfADeadNode() {
        standby.worker(GROUP, 1);
        List<String> ids = owner.publish(1);
        mesh.kill(standby);
        assertThat(owner.work()).isEqualTo(ids);
        assertThat(owner.figures().getWorkers()).isZero();
    }

    @Test
    void shouldPullFromOthersWhenAnOwnerDiesDuringAPull() {
        standby.worker(GROUP, 1);
        owner.publish(2);
        owner.isFrozen = true;
        standby.end(Result.DONE, 0);
        mesh.kill(owner);
        assertThat(standby.running()).hasSize(1);
    }

    @Test
    void shouldPullFromOthersWhileAnOwnerIsSilent() {
        MeshNode third = mesh.server("c");
        standby.worker(GROUP, 1);
        owner.publish(2);
        List<String> ids = third.publish(1);
        owner.isFrozen = true;
        standby.end(Result.DONE, 0);
        mesh.pass(600);
        assertThat(standby.running()).isEqualTo(ids);
        owner.thaw();
    }

    @Test
    void shouldRecoverLostPullsAndReports() {
        standby.worker(GROUP, 1);
        List<String> ids = owner.publish(2);
        owner.isFrozen = true;
        standby.end(Result.DONE, 0);
        mesh.reset(owner, standby);
        assertThat(standby.running()).containsExactly(ids.get(1));
        assertThat(mesh.open()).isOne();
    }

    @Test
    void shouldRecoverLostReplicasAndRosters() {
        standby.isFrozen = true;
        List<Acceptance> answer = owner.submit("j/1");
        owner.worker("$share/x/x", 1);
        assertThat(answer).isEmpty();
        mesh.reset(standby, owner);
        assertThat(answer).map(Acceptance::copies).containsExactly(new Copies(2, 0));
        assertThat(standby.node.census().here()).hasSize(2);
    }

    @Test
    void shouldGreetANodeThatHasMissedARoster() {
        standby.isFrozen = true;
        owner.worker(OTHER, 1);
        standby.discardNotesOf(owner);
        owner.worker(GROUP, 1);
        standby.thaw();
        assertThat(standby.node.census().here()).hasSize(2);
    }

    @Test
    void shouldRecoverALostHandover() {
        owner.publish(1);
        standby.isFrozen = true;
        mesh.beginDrain(owner);
        assertThat(owner.waits).isTrue();
        assertThat(owner.node.isHandedOver()).isFalse();
        mesh.reset(standby, owner);
        mesh.pass(20);
        assertThat(owner.node.isHandedOver()).isTrue();
    }

    @Test
    void shouldHandOverRunningJobs() {
        standby.worker(GROUP, 1);
        owner.publish(2);
        mesh.drain(owner);
        standby.end(Result.DONE, 0);
        standby.end(Result.DONE, 0);
        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldReleaseADrainingStandbyWhenThereIsAnother() {
        owner.publish(1);
        mesh.beginDrain(standby);
        assertThat(standby.node.isHandedOver()).isFalse();
        MeshNode third = mesh.server("c");
        assertThat(standby.node.isHandedOver()).isTrue();
        assertThat(third.node.copyBytes()).isEqualTo(JOB_BYTES);
    }

    @Test
    void shouldBypassAFrozenHeirInAHurry() {
        MeshNode third = mesh.server("c");
        standby.isFrozen = true;
        owner.node
                .store()
                .admit(
                        new JobCopy(GROUP, Packed.of(owner.message("j/1")), JobStatus.NEW),
                        JobStore.Entry.AT_ONCE,
                        false);
        mesh.beginDrain(owner);
        owner.node.proceed(DrainPhase.LAST_ATTEMPT);
        mesh.pass(2 * SECOND);
        assertThat(third.node.open()).isOne();
    }

    @Test
    void shouldRunAJobOnceAfterAPartitionWithoutWorkers() {
        List<String> ids = owner.publish(2);
        mesh.isolate(owner);
        assertThat(mesh.open()).isEqualTo(4);
        mesh.connect(owner);
        assertThat(standby.node.members().mayMissNodes()).isFalse();
        mesh.pass(SECOND);
        assertThat(standby.work()).isEqualTo(ids);
    }

    @Test
    void shouldKeepTheLeaseOfAPollThroughAFailover() {
        List<Jobs.Polled> poll = standby.poll(1, 5);
        owner.publish(1);
        mesh.check();
        assertThat(owner.figures().getRunning()).isOne();
        owner.isFrozen = true;
        List<LeaseVerdict> verdict = standby.report(poll.get(0).jobs().get(0), LeaseOrder.Verb.ACKNOWLEDGE);
        assertThat(standby.waits).isTrue();
        mesh.kill(owner);
        assertThat(verdict).containsExactly(LeaseVerdict.LEASE_APPLIED);
        mesh.skip(MINUTE);
        assertThat(standby.figures().getWorkers()).isZero();
    }

    @Test
    void shouldRepeatAReportAfterAReset() {
        owner.publish(1);
        Jobs.PolledJob job = standby.poll(1, 1).get(0).jobs().get(0);
        owner.isFrozen = true;
        List<LeaseVerdict> verdict = standby.report(job, LeaseOrder.Verb.ACKNOWLEDGE);
        mesh.reset(owner, standby);
        assertThat(standby.await(verdict)).isEqualTo(LeaseVerdict.LEASE_APPLIED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotLetAPollWaitForALostProbe(boolean isKilled) {
        owner.isFrozen = true;
        List<Jobs.Polled> poll = standby.poll(1, 1);
        standby.node.pollers().onEnded(new Jobs.PollEnded(1, false));
        if (isKilled) {
            mesh.kill(owner);
        } else {
            mesh.reset(owner, standby);
        }
        assertThat(poll).hasSize(1);
    }

    @Test
    void shouldHoldAPauseOnANewNodeUntilItEnds() {
        owner.run(pause(3 * SECOND));
        MeshNode third = mesh.server("c");
        third.worker(GROUP, 1);
        third.publish(1);
        mesh.pass(2 * SECOND);
        assertThat(third.running()).isEmpty();
        assertThat(third.node.attended()).isZero();
        mesh.pass(2 * SECOND);
        assertThat(third.running()).hasSize(1);
    }

    @Test
    void shouldCountOnlyJobsThatAreDue() {
        owner.publish(3);
        owner.publish(1, DELAY_MS, "90000");
        assertThat(owner.node.attended()).isZero();
        owner.worker(GROUP, 0);
        assertThat(owner.node.attended()).isEqualTo(3);
    }

    @Test
    void shouldSumTheFiguresOfAGroup() {
        owner.publish(2);
        owner.work(GROUP, Result.FAILED);
        standby.worker(GROUP, 1);
        owner.publish(1);
        owner.publish(1, DELAY_MS, "1000");
        owner.publish(1, DELAY_MS, "90000");
        mesh.pass(3 * SECOND);
        owner.publish(3, ORDER_KEY, "k");
        Figures figures = standby.figures();
        assertThat(figures)
                .extracting(
                        Figures::getWaiting,
                        Figures::getRunning,
                        Figures::getFailed,
                        Figures::getDelayed,
                        Figures::getBlocked,
                        Figures::getOnNoDisk,
                        Figures::getSingleCopy)
                .containsExactly(5L, 1L, 2L, 1L, 2L, 8L, 0L);
        assertThat(figures.getOldestAgeMs()).isBetween(1990L, 2100L);
        mesh.rules.hasStandby = false;
        owner.node.setRules(mesh.rules.get());
        owner.wake();
        assertThat(owner.figures().getSingleCopy()).isEqualTo(8);
    }

    @Test
    void shouldDeleteOnlyTheNamedGroupAlsoOnSidecars() {
        MeshNode sidecar = mesh.sidecar("s");
        sidecar.worker(GROUP, 0);
        sidecar.work("$share/w/x", Result.DONE);
        owner.publish("x");
        owner.publish(1);
        assertThat(List.of(owner.figures(), sidecar.figures()))
                .map(Figures::getWorkers)
                .containsExactly(1, 1);
        standby.census(Census.newBuilder().setName("other").setAction(Action.PURGE));
        standby.census(Census.newBuilder().setName("w").setFilter("x").setAction(Action.DELETE));
        assertThat(mesh.open()).isOne();
        assertThat(mesh.nodes).allMatch(each -> each.node.census().here().size() == 1);
        standby.census(Census.newBuilder().setAction(Action.PURGE));
        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldNameASilentNodeAfterTwoSeconds() {
        standby.isFrozen = true;
        long before = mesh.nowNs;
        assertThat(owner.census(Census.newBuilder()).silent()).containsExactly("b");
        assertThat((mesh.nowNs - before) / 1_000_000).isBetween(2000L, 2020L);
    }

    @Test
    void shouldMeasureGroupsInUseFirstAndFewIdleOnes() {
        for (int i = 0; i < 13; i++) {
            owner.work("$share/g" + i + "/" + (i < 3 ? "idle" : "x"), Result.DONE);
        }
        owner.publish("x");
        assertThat(foremost(3)).map(Figures::getGroup).containsExactly(GROUP, "$share/g3/x", "$share/g4/x");
        assertThat(foremost(11)).map(Figures::getGroup).hasSize(11).noneMatch(group -> group.endsWith("idle"));
        assertThat(foremost(20)).map(Figures::getGroup).hasSize(13).contains("$share/g0/idle", "$share/g1/idle");
    }

    @Test
    void shouldReadTheFiguresOfAGroupOnlyWhileTheyChange() {
        String other = "$share/other/x";
        MeteredGroups metered = owner.node.metered();
        owner.work(other, Result.DONE);
        assertThat(metered.next(10).figures()).map(Figures::getGroup).containsExactlyInAnyOrder(GROUP, other);
        assertThat(metered.next(10).figures()).isEmpty();

        owner.publish("x");
        metered.next(10);
        mesh.pass(2 * SECOND);
        assertThat(metered.next(10).figures()).singleElement().matches(figures -> figures.getOldestAgeMs() >= SECOND);

        owner.work(other, Result.DONE);
        assertThat(metered.next(10).figures()).map(Figures::getDone).containsExactly(1L);
        assertThat(metered.next(10).figures()).isEmpty();

        mesh.skip(5 * DAY);
        assertThat(metered.next(10).ended()).containsExactly(other);
    }

    /** The figures of the groups that have meters after a start with a limit. */
    private List<Figures> foremost(int limit) {
        GroupTable groups = (GroupTable) Stores.field(owner.node, "groups");
        MeteredGroups metered = new MeteredGroups(groups, owner.node.store(), owner.node.census());
        return metered.next(limit).figures();
    }

    @Test
    void shouldChargeWhatItKeepsBesidesJobs() {
        List<Long> sizes = new ArrayList<>(List.of(0L, owner.node.groupBytes()));
        Runnable measure = () -> sizes.add(owner.node.groupBytes());
        owner.run(pause(0));
        measure.run();
        owner.publish(1, DEDUP_ID, "1");
        measure.run();
        Jobs.PolledJob job = owner.poll(1, 1).get(0).jobs().get(0);
        measure.run();
        owner.report(job, LeaseOrder.Verb.ACKNOWLEDGE);
        measure.run();
        standby.isFrozen = true;
        // The answer waits for the standby only while that lacks a change.
        owner.submit("j/1");
        owner.report(job, LeaseOrder.Verb.ACKNOWLEDGE);
        measure.run();
        assertThat(sizes).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void shouldMakeJobsOfMessagesThatPrecededTheNewsOfTheirGroup() {
        owner.isFrozen = true;
        standby.node.members().addWorker(9, List.of("$share/x/x/#", "$share/x/x/1"), Optional.empty());
        mesh.pass(20);
        owner.effects.log.addAll(
                List.of(Packed.of(owner.message("x/1")), Packed.of(owner.message("x/1", DEDUP_ID, "1"))));
        owner.thaw();
        mesh.pass(100);
        assertThat(mesh.open()).isEqualTo(2);
        assertThat(owner.node.ids()).isOne();
    }

    @Test
    void shouldMakeJobsForAGroupThatTurnsOutToBeOlder() {
        mesh.isolate(owner);
        standby.worker(OTHER, 0);
        mesh.pass(20);
        owner.effects.log.add(Packed.of(owner.message("j/1")));
        owner.worker(OTHER, 0);
        mesh.connect(owner);
        assertThat(mesh.open()).isOne();
    }
}
