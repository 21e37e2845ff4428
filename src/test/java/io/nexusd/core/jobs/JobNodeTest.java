package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.DAY;
import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.intake.JobPlan;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.Sender;
import io.nexusd.model.Settings;
import io.nexusd.testkit.TestSettings;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The ticks of a node without peers and disk. */
class JobNodeTest {
    private final JobMesh mesh = new JobMesh();
    private final MeshNode lone = mesh.server("a");

    @BeforeEach
    void beginTheGroup() {
        lone.work();
    }

    @Test
    void shouldEndAGroupAndItsFailedJobsOnlyAtTimesThatAreSet() {
        Settings.Jobs defaults = new TestSettings().build().jobs();
        assertThat(List.of(defaults.groupLingerMs(), defaults.failedRetentionMs()))
                .containsOnly(Settings.NEVER_MS);
        lone.publish(1);
        lone.work(GROUP, Result.FAILED);
        lone.publish(1);
        mesh.skip(4 * DAY - MINUTE);
        assertThat(lone.effects.removed).isEmpty();
        mesh.skip(MINUTE);
        assertThat(lone.effects.removed).isEqualTo(Map.of(Removal.GROUP_EXPIRED, 1L));
        assertThat(lone.node.admissions().isCollected("j/1")).isFalse();
        mesh.skip(10 * DAY - MINUTE);
        assertThat(lone.figures().getFailed()).isOne();
        mesh.skip(MINUTE);
        assertThat(lone.effects.removed).containsEntry(Removal.FAILED_EXPIRED, 1L);
        assertThat(lone.node.census().here()).isEmpty();
    }

    @Test
    void shouldRefuseOnlyThePrincipalThatHasReachedItsLimit() {
        Sender limited = new Sender("shop", Sender.Allowance.UNLIMITED, new Sender.Allowance(3000, "acl.yaml:1"));
        Function<Sender, JobPlan> plan =
                sender -> lone.node.admissions().plan(lone.message("j/1").sentBy(sender), JobOptions.NONE);
        lone.sender = limited;
        lone.publish(2);
        assertThat(plan.apply(limited).refusal()).contains("the limit of shop");
        assertThat(plan.apply(Sender.UNKNOWN).takers()).hasSize(1);
        lone.work();
        assertThat(plan.apply(limited).takers()).hasSize(1);
    }
}
