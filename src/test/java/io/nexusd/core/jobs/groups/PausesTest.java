package io.nexusd.core.jobs.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Pause;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PausesTest extends JobFixture {
    private static final long INDEFINITE = Long.MAX_VALUE;
    private final List<String> resumed = new ArrayList<>();
    private final Pauses pauses = newPauses();
    private final NodeId peer = server("a");
    private final Group group = group(GROUP);

    private Pauses newPauses() {
        return new Pauses(peers, groups, disk, resumed::add);
    }

    private Pause order(String name, long ms) {
        Pause pause =
                pauses.stamp(Pause.newBuilder().setGroup(name).setUntil(ms).build());
        pauses.apply(SELF, List.of(pause));
        return pause;
    }

    private Pauses restarted() {
        Pauses next = newPauses();
        disk.rows(Table.PAUSES).forEach(next::restore);
        return next;
    }

    @Test
    void shouldEndATimedPauseAndReportThatOnce() {
        order("w", MINUTE);
        assertThat(pauses.holds(GROUP)).isTrue();
        assertAfter(MINUTE, () -> {
            pauses.tick();
            return !resumed.isEmpty();
        });
        pauses.tick();
        assertThat(resumed).containsExactly(GROUP);
    }

    @Test
    void shouldFollowTheLaterOfTheOrdersForNameAndFilter() {
        Pause first = order("w", INDEFINITE);
        assertThat(pauses.holds(GROUP)).isTrue();
        order("w/j/#", 0);
        assertThat(resumed).containsExactly(GROUP);
        assertThat(sentTo(peer)).hasSize(2);
        pauses.apply(peer, List.of(first));
        assertThat(sentTo(peer)).isEmpty();
        order("w", INDEFINITE);
        pass(DAY);
        assertThat(pauses.pausedMs(group)).isEqualTo(DAY);
        assertThat(pauses.bytes()).isEqualTo(1000);
    }

    @Test
    void shouldOverrideAPauseFromAClockThatIsAhead() {
        pauses.apply(
                peer,
                List.of(Pause.newBuilder()
                        .setGroup("w")
                        .setVersion(clock.next() + ns(DAY))
                        .setUntil(INDEFINITE)
                        .build()));
        order("w", 0);
        assertThat(pauses.holds(GROUP)).isFalse();
    }

    @Test
    void shouldKeepAgeAndEndOnDiskAndInGreetings() {
        order("w", HOUR);
        pass(MINUTE);
        clock.observe(clock.next() + ns(DAY));
        pauses.greet(peer);
        Pauses restored = restarted();
        Pauses greeted = newPauses();
        greeted.apply(peer, lastTo(peer).getJobControl().getPauses().getPausesList());
        assertThat(List.of(restored.pausedMs(group), greeted.pausedMs(group))).containsOnly(MINUTE);
        assertAfter(59 * MINUTE, () -> !restored.holds(GROUP) || !greeted.holds(GROUP));
        assertThat(restored.holds(GROUP)).isFalse();
        assertThat(greeted.holds(GROUP)).isFalse();
    }

    @Test
    void shouldCorrectARestoredPauseThatSeemsOverASecondTooOld() {
        Pause pause = order("w", HOUR);
        Pauses restored = restarted();
        assertBeyond(SECOND, () -> {
            restored.apply(peer, List.of(pause));
            return restored.pausedMs(group) == 1;
        });
    }

    @Test
    void shouldStopTheRetentionOfPausedGroupsOnly() {
        Group sibling = group("$share/w/x");
        order("w/j/#", INDEFINITE);
        pass(DAY);
        pauses.tick();
        assertThat(group.idleFromNs()).isEqualTo(nowNs);
        assertThat(sibling.idleFromNs()).isEqualTo(nowNs - ns(DAY));
    }

    @Test
    void shouldEvictResumesBeforePauses() {
        order("w", INDEFINITE);
        pauses.apply(
                peer,
                IntStream.range(0, 4096)
                        .mapToObj(i -> Pause.newBuilder()
                                .setGroup("g" + i)
                                .setVersion(clock.next())
                                .build())
                        .toList());
        assertThat(disk.rows(Table.PAUSES))
                .map(Row::key)
                .hasSize(4096)
                .contains("w")
                .doesNotContain("g0");
    }
}
