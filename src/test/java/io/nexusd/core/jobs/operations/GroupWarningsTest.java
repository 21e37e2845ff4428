package io.nexusd.core.jobs.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Jobs;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.proto.jobs.GroupLoad;
import io.nexusd.proto.notes.Wire.Figures;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupWarningsTest extends JobFixture {
    private final GroupWarnings warnings = new GroupWarnings(groups, store);

    private List<String> tick() {
        List<String> lines = new ArrayList<>();
        warnings.tick(lines::add);
        return lines;
    }

    @Test
    void shouldWarnOnceOfOverlappingFiltersWithDifferentWorkers() {
        worker(GROUP, "$share/w/j/1");
        worker("$share/w/x");
        assertThat(tick()).isEmpty();
        worker(GROUP);
        assertThat(tick()).singleElement().asString().contains("'j/#' and 'j/1'");
        worker(GROUP);
        assertThat(tick()).isEmpty();
        assertThat(group(GROUP).overlaps()).containsExactly("j/1");
        groups.expire(group(GROUP));
        tick();
        assertThat(groups.all()).allMatch(group -> group.overlaps().isEmpty());
    }

    @Test
    void shouldWarnOnceOfAPlainMemberOfAGroupInUse() {
        group(GROUP);
        warnings.onPlainMember(1, "stays", List.of(GROUP), effects::warn);
        warnings.onPlainMember(2, "leaves", List.of(GROUP), effects::warn);
        warnings.onLeft(2);
        assertThat(tick()).isEmpty();
        admit(1, OTHER);
        warnings.onPlainMember(3, "late", List.of(OTHER), effects::warn);
        assertThat(effects.events).hasSize(1);
        worker(GROUP);
        assertThat(tick()).singleElement().asString().contains("subscription stays");
        worker(GROUP);
        assertThat(tick()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 1, false, 1, 0", "1, 0, false, 0, 0", "1, 1, false, 0, 1", "1, 0, true, 0, 1", "1, 0, false, 1, 1"})
    void shouldShowAPlainMemberOfAGroupInUse(int plain, int count, boolean isDeclared, int waiting, int shown) {
        assertThat(GroupAdvice.of(
                        Figures.newBuilder()
                                .setGroup(GROUP)
                                .setPlainMembers(plain)
                                .setWorkers(count)
                                .setDeclared(isDeclared)
                                .setWaiting(waiting)
                                .build(),
                        key -> true))
                .hasSize(shown);
    }

    @Test
    void shouldNameOnlyVisibleOverlaps() {
        List<Figures> shown = List.of(
                Figures.newBuilder()
                        .setGroup(GROUP)
                        .addOverlaps("j/1")
                        .addOverlaps("j/secret")
                        .build(),
                Figures.newBuilder().setGroup("$share/w/j/1").build());
        assertThat(GroupViews.rows(new Jobs.GroupTotals(shown, List.of()))
                        .getGroups(0)
                        .getWarningsList())
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0, false, 9", "1, true, 2"})
    void shouldCountOnlyWorkThatWorkersCanDo(long pausedMs, boolean isPartial, long work) {
        Figures figures = Figures.newBuilder()
                .setRunning(2)
                .setWaiting(11)
                .setDelayed(1)
                .setBlocked(3)
                .setPausedMs(pausedMs)
                .build();
        assertThat(GroupViews.load(new Jobs.GroupTotals(List.of(figures), isPartial ? List.of("a") : List.of()), false))
                .extracting(GroupLoad::getWork, GroupLoad::getPaused, GroupLoad::getPartial)
                .containsExactly(work, pausedMs > 0, isPartial);
    }
}
