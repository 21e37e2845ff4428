package io.nexusd.core.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Recovery.Unheard;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Fact;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AbsencesTest {
    private static final long SECOND_NS = 1_000_000_000L;

    private long nowNs;
    private final MeshClock clock = new MeshClock(() -> nowNs, at(1000));
    private final Absences absences = new Absences(clock, () -> new ReplayLimits(1 << 20, 0, 30 * SECOND_NS));
    private final Origin home = running("home");
    private final Origin origin = running("origin");
    private final Map<String, Origin> known = Map.of("home", home, "origin", origin);

    @ParameterizedTest(name = "floor at {0} s")
    @CsvSource({"1005, false", "1015, true"})
    void shouldDoubtOnlyAFloorThatAMissingHomeHasRaisedAfterItsRemoval(int floor, boolean isDoubted) {
        nowNs = 10 * SECOND_NS;
        remove(home);
        nowNs = 100 * SECOND_NS;

        assertThat(absences.between(origin, home, at(floor)).isPresent()).isEqualTo(isDoubted);
    }

    @Test
    void shouldNotDoubtAnOriginThatIsMissingTogetherWithTheHome() {
        remove(home);
        remove(origin);
        nowNs = 100 * SECOND_NS;

        assertThat(absences.between(origin, home, at(1015))).isEmpty();
    }

    @Test
    void shouldTakeTheSideOfOneMemberOnly() {
        absences.onGreeting(List.of(absent("origin", 800, 900)), known::get);
        absences.onGreeting(List.of(absent("home", 800, 900)), known::get);

        assertThat(absences.between(origin, home, at(850))).contains(new Unheard("origin", at(800), at(900)));
    }

    @Test
    void shouldTakeNoSideInAPartitionThatEndedAfterItsStart() {
        nowNs = 100 * SECOND_NS;

        absences.onGreeting(List.of(absent("origin", 1010, 1090)), known::get);

        assertThat(absences.between(origin, home, at(1015))).isEmpty();
    }

    private void remove(Origin lost) {
        lost.holders.clear();
        lost.lostAt = clock.next();
        lost.endedNs = nowNs;
    }

    private static Origin running(String id) {
        Origin running = new Origin(id, 0);
        running.holders.add(new NodeId(id));
        running.firstAt = at(1);
        return running;
    }

    private static Fact absent(String id, int since, int until) {
        return Fact.newBuilder()
                .setOrigin(id)
                .setAbsentSince(at(since))
                .setAbsentUntil(at(until))
                .build();
    }

    private static long at(int seconds) {
        return seconds * SECOND_NS;
    }
}
